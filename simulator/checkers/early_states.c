/*  early_states.c - see early_states.h. */
#include "early_states.h"

#include <stdlib.h>

#include "core/hash.h"
#include "core/key/object.h"
#include "inventory.h"
#include "messages/memory.h"

/*  Returns the key, if the message is a step whose write counts only after its flush. */
static bytes_t s_key (const message_t *message)
{
    if (message->type == MESSAGE_dry_mint && message->dry_mint.accept_until_us != 0)
        return message->dry_mint.mint.key;
    bool decides = message->type == MESSAGE_replicate && message->replicate.step == SHORT_DECIDE;
    return decides ? message->replicate.key : (bytes_t){0};
}

uint64_t early_states_before (const sim_t *sim, const node_t *self, const message_t *message)
{
    bytes_t key = s_key (message), state = {0};
    if (key.size == 0 || inventory_read (sim, self->store, key, INVENTORY_OWN, &state) != STORE_OK)
        return 0;
    return hash_bytes (state);
}

void early_states_after (sim_t *sim, node_t *self, const message_t *message, uint64_t before)
{
    object_t object;
    if (early_states_before (sim, self, message) == before ||
        !inventory_load (sim, self->store, s_key (message), INVENTORY_OWN, &object))
        return;
    early_states_t *list = &self->early;
    list->items = memory_resize (list->items, list->count + 1, sizeof *list->items);
    list->items[list->count++] = (early_state_t){.ballot_id = object.accepted_id,
                                                 .sequence = store_sequence (self->store) + 1,
                                                 .decided = message->type == MESSAGE_replicate};
    sim->score.short_steps++;
    object_clear (&object);
}

static void s_check (sim_t *sim, const node_t *self, bytes_t state)
{
    object_t object;
    object_decode_or_empty (state, &object);
    for (size_t i = 0; i < self->early.count; i++) {
        const early_state_t *early = &self->early.items[i];
        /* A peer may have got the home's flushed proposal by repair. */
        if (early->ballot_id == object.accepted_id && object.accepted_us != 0 &&
            !(early->decided && object.proposal.size > 0))
            sim_fail (sim, "shown-early", "node%zu shows %s before its flush", self->index + 1,
                      early->decided ? "a decided write" : "its proposal");
    }
    object_clear (&object);
}

void early_states_sent (sim_t *sim, const node_t *self, const message_t *message)
{
    if (self->early.count == 0)
        return;
    /* Other roles pass on only what some replica has sent them. */
    if (message->from.role != ROLE_REPLICA && s_key (message).size == 0)
        return;
    switch (message->type) {
    case MESSAGE_read_reply: s_check (sim, self, message->read_reply.state); break;
    case MESSAGE_mint_reply: s_check (sim, self, message->mint_reply.state); break;
    case MESSAGE_replicate: s_check (sim, self, message->replicate.state); break;
    case MESSAGE_replicate_reply: s_check (sim, self, message->replicate_reply.state); break;
    case MESSAGE_fetch_reply:
        for (size_t i = 0; i < message->fetch_reply.copies.count; i++)
            s_check (sim, self, message->fetch_reply.copies.items[i].state);
        break;
    case MESSAGE_hint_page_reply:
        for (size_t i = 0; i < message->hint_page_reply.hints.count; i++)
            s_check (sim, self, message->hint_page_reply.hints.items[i].state);
        break;
    default: break;
    }
}

void early_states_forget (node_t *self, uint64_t sequence)
{
    early_states_t *list = &self->early;
    size_t kept = 0;
    for (size_t i = 0; i < list->count; i++)
        if (list->items[i].sequence > sequence)
            list->items[kept++] = list->items[i];
    list->count = kept;
    if (kept == 0) {
        free (list->items);
        list->items = NULL;
    }
}
