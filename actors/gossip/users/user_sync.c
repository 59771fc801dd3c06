/*  user_sync.c - see user_sync.h. */
#include "user_sync.h"

#include <stdlib.h>

#include "actors/gossip/gossip_state.h"
#include "messages/certificate.h"
#include "messages/memory.h"
#include "actors/gossip/detector/neighbours.h"
#include "core/secret_change.h"

constexpr uint64_t ANSWERED_US = 2'000'000;
/* The time between two urgent comparisons; the pause grows up to a second. */
constexpr uint64_t PAUSE_MIN_US = 20'000;

enum user_sync_step : uint8_t { STEP_ASK, STEP_ANSWER, STEP_PUSH };

static void s_forget_agreed (user_sync_t *users)
{
    free (users->agreed.items);
    users->agreed = (node_id_list_t){0};
}

void user_sync_clear (gossip_t *self)
{
    user_sync_t *users = &self->users;
    codec_clear (&keyring_schema, &users->keyring);
    user_table_clear (&users->table);
    user_rows_shift (&users->unsaved, users->unsaved.count);
    user_rows_shift (&users->foreign, users->foreign.count);
    s_forget_agreed (users);
}

/* ---- rows ---- */

static void s_merge (user_sync_t *users, const user_row_t *row, bool stored)
{
    if (!user_table_merge (&users->table, row))
        return;
    users->access_due = true;
    if (!stored)
        user_rows_append (&users->unsaved, row);
}

static void s_write (gossip_t *self, user_row_t row, bytes_t row_key)
{
    user_row_t own; /* `row` may point into the table */
    codec_copy (&user_row_schema, &row, &own);
    bytes_clear (&own.tag);
    user_row_sign (&own, row_key);
    if (own.kind == USER_STAGE)
        user_rows_append (&self->users.unsaved, &own);
    else
        s_merge (&self->users, &own, false);
    codec_clear (&user_row_schema, &own);
}

/*  Signs a user's removal again with the new secret. The user keeps its id through the change, and
 *  a node that missed the removal may have issued a new token. Serial 1 says that the row was
 *  carried over, so that the next change drops it. */
static void s_carry_over (gossip_t *self, const user_row_t *former)
{
    if (former->kind == USER_REMOVAL && former->key.size == 0 && former->serial == 0)
        s_write (self, (user_row_t){.kind = USER_REMOVAL, .user = former->user, .serial = 1},
                 self->users.keyring.row_key);
}

void user_sync_write (gossip_t *self, user_row_t row)
{
    const keyring_t *keyring = &self->users.keyring;
    s_write (self, row, keyring->row_key);
    if (row.kind != USER_REMOVAL || keyring->stage != KEYS_OFFERED ||
        keyring->former_row_key.size == 0)
        return;
    /* A removal must also hold on members without the new secret, and if the change is given up. */
    s_write (self, row, keyring->former_row_key);
    s_carry_over (self, &row);
}

/*  Merges the rows that are validly signed. The former secret counts until the ports switch. */
static void s_merge_all (gossip_t *self, const user_row_list_t *rows, bool stored)
{
    const keyring_t *keyring = &self->users.keyring;
    for (size_t i = 0; i < rows->count; i++) {
        const user_row_t *row = &rows->items[i];
        bool former = user_row_is_signed (row, keyring->former_row_key);
        if (former)
            s_carry_over (self, row);
        if (former ? keyring->stage == KEYS_OFFERED : user_row_is_signed (row, keyring->row_key))
            s_merge (&self->users, row, stored);
    }
}

void user_sync_restore (gossip_t *self, const user_row_list_t *rows)
{
    s_merge_all (self, rows, false);
}

/*  Checks all rows' signatures again, after the keys or the stage have changed. */
static void s_review (gossip_t *self)
{
    user_table_t before = self->users.table;
    self->users.table = (user_table_t){.revoked = before.revoked};
    self->users.access_due = true;
    s_merge_all (self, &before.rows, true);
    user_table_clear (&before);
}

void user_sync_configure (gossip_t *self, const keyring_t *keyring)
{
    codec_clear (&keyring_schema, &self->users.keyring);
    codec_copy (&keyring_schema, keyring, &self->users.keyring);
    s_review (self);
    s_merge_all (self, &self->users.foreign, true);
}

void user_sync_loaded (gossip_t *self, const user_row_list_t *stored)
{
    const keyring_t *keyring = &self->users.keyring;
    s_merge_all (self, stored, true);
    for (size_t i = 0; i < stored->count; i++)
        if (stored->items[i].kind != USER_USE &&
            !user_row_is_signed (&stored->items[i], keyring->row_key))
            user_rows_append (&self->users.foreign, &stored->items[i]);
    if (keyring->stage > user_rows_stage (stored, keyring->row_key))
        user_sync_write (self, secret_change_row (keyring, keyring->stage));
    for (size_t i = 0; i < stored->count; i++)
        self->users.switched |= stored->items[i].kind == USER_STAGE &&
                                stored->items[i].serial == KEYS_SWITCHED &&
                                user_row_is_signed (&stored->items[i], keyring->row_key);
}

void user_sync_advance (gossip_t *self, key_stage_t stage)
{
    keyring_t *keyring = &self->users.keyring;
    uint8_t key[LIMIT_PUBLIC_KEY_BYTES];
    if (stage <= keyring->stage)
        return;
    keyring->stage = (uint8_t) stage;
    self->users.switched = true;
    s_review (self);
    if (certificate_decode (keyring->node_key, key) == 0)
        incarnation_rekey (self, bytes_view (key, sizeof key));
}

void user_sync_persisted (gossip_t *self, const user_row_list_t *saved)
{
    user_rows_shift (&self->users.unsaved, saved->count);
    user_sync_advance (self, user_rows_stage (saved, self->users.keyring.row_key));
}

/* ---- other members ---- */

static bool s_is_on (const gossip_t *self)
{
    return self->users.keyring.stage != KEYS_NONE && gossip_cluster (self) != 0;
}

static void s_send (gossip_t *self, uint64_t node, user_rows_t said)
{
    message_t *message = message_new (MESSAGE_user_rows);
    said.digest = self->users.table.digest;
    said.saved = self->users.unsaved.count == 0;
    said.confirmed = self->users.confirmed;
    codec_copy (&user_rows_schema, &said, &message->user_rows);
    effects_send (EFFECTS (self), (address_t){.node = node, .role = ROLE_GOSSIP}, &message);
}

static void s_push (gossip_t *self, uint64_t node)
{
    s_send (self, node, (user_rows_t){.step = STEP_PUSH, .rows = self->users.table.rows});
}

bool user_sync_agrees (const gossip_t *self, uint64_t node)
{
    for (size_t i = 0; i < self->users.agreed.count; i++)
        if (self->users.agreed.items[i].node == node)
            return true;
    return false;
}

void user_sync_take (gossip_t *self, const message_t *message)
{
    user_sync_t *users = &self->users;
    const user_rows_t *said = &message->user_rows;
    uint64_t node = message->from.node;
    if (!s_is_on (self))
        return;
    s_merge_all (self, &said->rows, false);
    bool same = said->digest == users->table.digest;
    if (said->step == STEP_ASK) {
        user_rows_t answer = {.step = STEP_ANSWER, .asker = message->origin.nonce};
        if (!same)
            answer.rows = users->table.rows;
        s_send (self, node, answer);
    }
    if (said->step != STEP_ANSWER || said->asker != self->nonce)
        return;
    if (!same)
        s_push (self, node);
    uint64_t confirm_us = self->now_us + (said->confirmed ? 0 : ANSWERED_US);
    if (confirm_us < users->confirm_us)
        users->confirm_us = confirm_us;
    if ((!users->confirmed || (same && said->saved)) && !user_sync_agrees (self, node)) {
        users->agreed.items =
            memory_grow (users->agreed.items, users->agreed.count, sizeof (node_id_t));
        users->agreed.items[users->agreed.count++].node = node;
    }
}

void user_sync_spread (gossip_t *self)
{
    s_forget_agreed (&self->users);
    self->users.pause_us = PAUSE_MIN_US;
    self->users.ask_us = self->now_us + PAUSE_MIN_US;
    for (size_t i = 0; i < self->detector.count; i++)
        if (self->detector.items[i].reachable)
            s_push (self, self->detector.items[i].node);
}

static void s_ask (gossip_t *self, bool urgent)
{
    uint64_t *nodes = memory_new (self->detector.count, sizeof *nodes);
    size_t count = 0;
    for (size_t i = 0; i < self->detector.count; i++) {
        const watched_peer_t *peer = &self->detector.items[i];
        if (peer->reachable && !(urgent && user_sync_agrees (self, peer->node)))
            nodes[count++] = peer->node;
    }
    if (!urgent)
        count = neighbours_select (self->node, self->detector.count, nodes, count);
    if (!urgent && count > 0) {
        nodes[0] = nodes[rng_below (&self->rng, count)];
        count = 1;
    }
    for (size_t i = 0; i < count; i++)
        s_send (self, nodes[i], (user_rows_t){.step = STEP_ASK});
    free (nodes);
    uint64_t pause_us = PAUSE_MIN_US + (count > 0 ? self->users.pause_us * 3 / 2 : 0);
    self->users.pause_us = urgent && pause_us < GOSSIP_SECOND_US ? pause_us : GOSSIP_SECOND_US;
    self->users.ask_us = self->now_us + self->users.pause_us;
}

/* ---- this node ---- */

/*  Each actor with a socket needs the stage. Only the coordinator gets the tokens. */
static void s_announce (user_sync_t *users, effects_t *effects)
{
    static const role_id_t roles[] = {ROLE_COORDINATOR, ROLE_MONITOR, ROLE_REPLICA, ROLE_HANDOFF,
                                      ROLE_ANTIENTROPY};
    for (size_t i = 0; i < sizeof roles / sizeof *roles; i++) {
        access_t access = {.keyring = users->keyring,
                           .confirmed = users->confirmed,
                           .revoked = users->table.revoked};
        if (users->confirmed && roles[i] == ROLE_COORDINATOR)
            access.tokens = user_table_tokens (&users->table);
        message_t *message = message_new (MESSAGE_access);
        codec_copy (&access_schema, &access, &message->access);
        effects_send_here (effects, roles[i], &message);
    }
    users->access_due = users->table.revoked = false;
}

static void s_confirm (gossip_t *self)
{
    user_sync_t *users = &self->users;
    if (users->confirm_us == 0)
        users->confirm_us = self->now_us + USER_SYNC_ALONE_US;
    if (self->now_us < users->confirm_us && users->agreed.count < self->detector.count)
        return;
    users->confirmed = users->access_due = true;
    if (users->agreed.count == 0 && self->detector.count > 0 && users->table.tokens > 0)
        effects_log (EFFECTS (self), LEVEL_WARNING,
                     "no member has confirmed the list of users; a user that was removed meanwhile "
                     "has access here until one answers");
}

void user_sync_tick (gossip_t *self, bool urgent)
{
    if (s_is_on (self) && !self->users.confirmed)
        s_confirm (self);
    if (s_is_on (self) && self->now_us >= self->users.ask_us)
        s_ask (self, urgent || !self->users.confirmed);
    if (self->users.access_due)
        s_announce (&self->users, EFFECTS (self));
}

uint64_t user_sync_wake (const gossip_t *self)
{
    return s_is_on (self) ? self->users.ask_us : UINT64_MAX;
}
