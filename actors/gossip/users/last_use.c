/*  last_use.c - see last_use.h. */
#include "last_use.h"

#include <stdlib.h>
#include <string.h>

#include "actors/gossip/gossip_state.h"
#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t SAVE_MS = 600'000;
constexpr uint64_t TELL_US = 60'000'000;

void last_use_clear (gossip_t *self)
{
    free (self->last_use.items);
    free (self->last_use.answered.items);
    self->last_use = (last_use_t){0};
}

/* ---- times ---- */

static bytes_t s_key (const last_use_entry_t *entry)
{
    return bytes_view (entry->key, sizeof entry->key);
}

static bool s_is_token (const gossip_t *self, bytes_t key)
{
    const user_row_list_t tokens = user_table_tokens (&self->users.table);
    return key.size == CERTIFICATE_KEY_CHARS && user_table_find (&tokens, key) != NULL;
}

/*  Sets `at` to the key's place in the order. Returns true if its entry is there. */
static bool s_search (const last_use_t *own, bytes_t key, size_t *at)
{
    *at = 0;
    for (size_t end = own->count; *at < end;) {
        size_t middle = (*at + end) / 2;
        if (bytes_compare (s_key (&own->items[middle]), key) < 0)
            *at = middle + 1;
        else
            end = middle;
    }
    return *at < own->count && bytes_equal (s_key (&own->items[*at]), key);
}

uint64_t last_use_find (const gossip_t *self, bytes_t key)
{
    size_t at;
    return s_search (&self->last_use, key, &at) ? self->last_use.items[at].used_ms : 0;
}

/*  A time ahead of this node's clock counts as now, or it would hide all later uses. */
static void s_merge (gossip_t *self, bytes_t key, uint64_t used_ms, bool stored)
{
    last_use_t *own = &self->last_use;
    size_t at;
    if (!s_is_token (self, key))
        return;
    if (!s_search (own, key, &at)) {
        own->items = memory_resize (own->items, own->count + 1, sizeof *own->items);
        memmove (own->items + at + 1, own->items + at, (own->count++ - at) * sizeof *own->items);
        own->items[at] = (last_use_entry_t){.used_ms = 0};
        memcpy (own->items[at].key, key.data, key.size);
    }
    last_use_entry_t *entry = &own->items[at];
    used_ms = MIN_OF (used_ms, self->wall_ms);
    if (used_ms <= entry->used_ms)
        return;
    entry->used_ms = used_ms;
    if (stored)
        entry->saved_ms = used_ms;
    own->fresh |= !stored;
}

void last_use_loaded (gossip_t *self, const user_row_list_t *stored)
{
    for (size_t i = 0; i < stored->count; i++)
        if (stored->items[i].kind == USER_USE)
            s_merge (self, stored->items[i].key, stored->items[i].serial, true);
}

/*  Drops the entries of tokens that have ended, and queues the rows that are due. A row's tag is
 *  its key in the store, so it replaces the token's earlier row. */
static void s_save (gossip_t *self)
{
    last_use_t *own = &self->last_use;
    size_t kept = 0;
    for (size_t i = 0; i < own->count; i++) {
        last_use_entry_t entry = own->items[i];
        uint8_t tag[LIMIT_PUBLIC_KEY_BYTES];
        if (!s_is_token (self, s_key (&entry)) || certificate_decode (s_key (&entry), tag) != 0)
            continue;
        if (entry.used_ms - entry.saved_ms >= SAVE_MS) {
            user_rows_append (&self->users.unsaved,
                              &(user_row_t){.kind = USER_USE,
                                            .key = s_key (&entry),
                                            .serial = entry.used_ms,
                                            .tag = bytes_view (tag, sizeof tag)});
            entry.saved_ms = entry.used_ms;
        }
        own->items[kept++] = entry;
    }
    own->count = kept;
}

/* ---- other members ---- */

/*  Sends a question, or else all times. */
static void s_send (gossip_t *self, uint64_t node, token_uses_t said)
{
    const last_use_t *own = &self->last_use;
    message_t *message = message_new (MESSAGE_token_uses);
    size_t count = said.asks == 0 ? own->count : 0;
    said.uses.count = MIN_OF (count, LIMIT_USER_ROWS_COUNT);
    said.uses.items = memory_new (said.uses.count, sizeof (token_use_t));
    for (size_t i = 0; i < said.uses.count; i++)
        said.uses.items[i] =
            (token_use_t){.key = bytes_copy (own->items[i].key, CERTIFICATE_KEY_CHARS),
                          .used_ms = own->items[i].used_ms};
    message->token_uses = said;
    effects_send (EFFECTS (self), (address_t){.node = node, .role = ROLE_GOSSIP}, &message);
}

bool last_use_has_answered (const gossip_t *self, uint64_t node)
{
    for (size_t i = 0; i < self->last_use.answered.count; i++)
        if (self->last_use.answered.items[i].node == node)
            return true;
    return false;
}

void last_use_take (gossip_t *self, const message_t *message)
{
    const token_uses_t *said = &message->token_uses;
    node_id_list_t *answered = &self->last_use.answered;
    uint64_t node = message->from.node;
    for (size_t i = 0; i < said->uses.count; i++)
        s_merge (self, said->uses.items[i].key, said->uses.items[i].used_ms, false);
    if (said->asks != 0)
        s_send (self, node, (token_uses_t){.answers = said->asks});
    if (said->answers == 0 || said->answers != self->last_use.question ||
        last_use_has_answered (self, node))
        return;
    answered->items = memory_grow (answered->items, answered->count, sizeof (node_id_t));
    answered->items[answered->count++].node = node;
}

static void s_repeat (gossip_t *self)
{
    for (size_t i = 0; i < self->detector.count; i++) {
        const watched_peer_t *peer = &self->detector.items[i];
        if (peer->reachable && !last_use_has_answered (self, peer->node))
            s_send (self, peer->node, (token_uses_t){.asks = self->last_use.question});
    }
}

void last_use_ask (gossip_t *self)
{
    free (self->last_use.answered.items);
    self->last_use.answered = (node_id_list_t){0};
    self->last_use.question++;
    s_repeat (self);
}

void last_use_beat (gossip_t *self, bool asks)
{
    last_use_t *own = &self->last_use;
    s_save (self);
    if (asks)
        s_repeat (self);
    if (!own->fresh || self->now_us < own->tell_us || self->detector.count == 0)
        return;
    const watched_peer_t *peer =
        &self->detector.items[rng_below (&self->rng, self->detector.count)];
    if (!peer->reachable)
        return;
    s_send (self, peer->node, (token_uses_t){.asks = 0});
    own->fresh = false;
    own->tell_us = self->now_us + TELL_US;
}
