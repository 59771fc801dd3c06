/*  deliveries.c - see deliveries.h. */
#include "deliveries.h"

#include "actors/coordinator/coordinator_state.h"
#include "core/key/object.h"
#include "exemptions.h"
#include "inventory.h"
#include "membership.h"
#include "simulator/names.h"
#include "slot_table.h"
#include "ttl.h"

/*  Returns, as bits, the slots that the node's copy for `slot` has to reach. A copy in an outbox is
 *  for all slots of the remote region. */
static unsigned s_slots (sim_t *sim, const node_t *self, uint32_t key, uint8_t slot)
{
    size_t place = (size_t) slot_table_partition (sim, key) * sim->plan.settings.n + slot;
    if (sim->plan.settings.n < LIMIT_N ||
        sim->observed.now[place].region == membership_region (self))
        return 1u << slot;
    return ((1u << LIMIT_REGION_REPLICAS) - 1) << (slot - slot % LIMIT_REGION_REPLICAS);
}

static bool s_is_own (const node_t *self, const message_t *message)
{
    return message->from.node == 0 || message->from.node == self->view.node;
}

static void s_strike (past_write_t *put, unsigned slots, int step)
{
    for (unsigned slot = 0; slot < LIMIT_N; slot++)
        put->struck[slot] += slots >> slot & 1 ? step : 0;
}

void deliveries_count (sim_t *sim, const node_t *self, const message_t *message, int step)
{
    object_t object;
    bool own = s_is_own (self, message);
    if (message->type != MESSAGE_replicate || !(message->replicate.hint || own) ||
        object_decode (message->replicate.state, &object) != 0)
        return;
    for (size_t i = 0; i < object.siblings.count; i++) {
        uint32_t put = history_put (&sim->history, object.siblings.items[i].value);
        if (put == NO_CHANGE)
            continue;
        past_write_t *change = &sim->history.changes[put];
        s_strike (change, s_slots (sim, self, change->key, message->replicate.slot), step);
    }
    object_clear (&object);
}

/*  A full disk may refuse the coordinator's own copy as a mint too. */
static void s_note_mint (sim_t *sim, const mint_t *mint)
{
    for (size_t i = 0; i < sim->effects.count; i++) {
        const message_t *reply = sim->effects.items[i].message;
        if (!reply || reply->type != MESSAGE_mint_reply ||
            reply->mint_reply.request != mint->request ||
            reply->mint_reply.status != STATUS_READ_ONLY)
            continue;
        uint32_t put = history_put (&sim->history, mint->value);
        if (put != NO_CHANGE)
            sim->history.changes[put].struck[mint->slot]++;
    }
}

static void s_note_owned (sim_t *sim, bytes_t value)
{
    uint32_t put = history_put (&sim->history, value);
    if (put != NO_CHANGE && sim->history.changes[put].owned_us == 0)
        sim->history.changes[put].owned_us = sim->now_us;
}

void deliveries_arrive (sim_t *sim, const message_t *message)
{
    if (sim->plan.first_n == 0)
        return;
    object_t object = {0};
    if (message->type == MESSAGE_mint && !message->mint.hint)
        s_note_owned (sim, message->mint.value);
    if (message->type == MESSAGE_replicate && !message->replicate.hint)
        object_decode_or_empty (message->replicate.state, &object);
    for (size_t i = 0; i < object.siblings.count; i++)
        s_note_owned (sim, object.siblings.items[i].value);
    object_clear (&object);
}

void deliveries_acknowledged (sim_t *sim, const node_t *coordinator, past_write_t *put)
{
    size_t first = (size_t) slot_table_partition (sim, put->key) * sim->plan.settings.n;
    for (unsigned slot = 0; slot < sim->plan.settings.n; slot++)
        put->unknown |= (unsigned) (row_server (&coordinator->view.slots[first + slot]) == 0)
                        << slot;
}

static bool s_is_request_of (const past_write_t *put, uint64_t request)
{
    bool found = false;
    for (size_t t = 0; t < HISTORY_TRIES; t++)
        found = found || put->requests[t] == request;
    return found && request != 0;
}

/*  The operation may end before its own replica has flushed the copy. */
static void s_note_kept (sim_t *sim, const node_t *self, const replicate_t *replicate)
{
    for (uint32_t i = 0; i < sim->history.changes_count; i++) {
        past_write_t *put = &sim->history.changes[i];
        if (s_is_request_of (put, replicate->request)) {
            put->keepers |= 1u << self->index;
            put->kept |= s_slots (sim, self, put->key, replicate->slot);
        }
    }
}

static void s_note_flushed (sim_t *sim, const node_t *self, uint64_t request, uint8_t slot)
{
    for (uint32_t i = 0; i < sim->history.changes_count; i++) {
        past_write_t *put = &sim->history.changes[i];
        if (!s_is_request_of (put, request))
            continue;
        put->flushed |= 1u << slot;
        if (put->keepers == 1u << self->index)
            put->kept &= ~s_slots (sim, self, put->key, slot);
    }
}

/*  Notes a request to a fallback. */
static void s_note_fallback (sim_t *sim, const message_t *message)
{
    bytes_t key = {0};
    if (message->type == MESSAGE_replicate && message->replicate.hint)
        key = message->replicate.key;
    else if (message->type == MESSAGE_mint && message->mint.hint)
        key = message->mint.key;
    else if (message->type == MESSAGE_read && message->read.hint)
        key = message->read.key;
    uint32_t number = key.size > 0 ? names_key_number (sim, key) : UINT32_MAX;
    if (number < sim->history.keys_count)
        sim->history.fallback_us[number] = sim->now_us;
}

void deliveries_sent (sim_t *sim, const node_t *self, const node_t *to, const message_t *message)
{
    if (message->from.role == ROLE_COORDINATOR)
        s_note_fallback (sim, message);
    const replicate_reply_t *stored = &message->replicate_reply;
    const mint_reply_t *minted = &message->mint_reply;
    if (message->type == MESSAGE_replicate && to == self && message->from.role == ROLE_COORDINATOR)
        s_note_kept (sim, self, &message->replicate);
    else if (message->type == MESSAGE_replicate_reply && stored->result == RESULT_STORED)
        s_note_flushed (sim, self, stored->request, stored->slot);
    else if (message->type == MESSAGE_mint_reply && minted->status == STATUS_OK && minted->durable)
        s_note_flushed (sim, self, minted->request, minted->slot);
}

void deliveries_stored (sim_t *sim, const node_t *self, const message_t *message)
{
    if (message->type == MESSAGE_mint && s_is_own (self, message))
        s_note_mint (sim, &message->mint);
    for (size_t i = 0; message->type == MESSAGE_replicate && i < sim->effects.count; i++) {
        const message_t *reply = sim->effects.items[i].message;
        if (reply && reply->type == MESSAGE_replicate_reply &&
            reply->replicate_reply.request == message->replicate.request &&
            reply->replicate_reply.result == RESULT_REFUSED)
            deliveries_count (sim, self, message, 1);
    }
}

void deliveries_interrupt (sim_t *sim, const node_t *self)
{
    const coordinator_t *coordinator = self->actors[ROLE_COORDINATOR].core;
    past_write_t *puts = sim->history.changes, *end = puts + sim->history.changes_count;
    for (size_t i = 0; coordinator && i < coordinator->capacity; i++)
        for (past_write_t *put = puts; coordinator->table[i] && put < end; put++)
            if (s_is_request_of (put, coordinator->table[i]->id))
                s_strike (put, ~0u, 1);
    for (past_write_t *put = puts; put < end; put++)
        if (put->keepers >> self->index & 1)
            s_strike (put, put->kept, 1);
}

/*  Returns true if a crash or a refusal has struck before the copy for the slot was flushed. If
 *  rows have changed since the put, data may have moved between slots, so any strike counts. */
static bool s_was_struck (const sim_t *sim, const past_write_t *put, uint32_t slot)
{
    bool any = false;
    for (uint32_t other = 0; other < sim->plan.settings.n; other++)
        any |= put->struck[other] > 0;
    if (sim->observed.written_us > put->sent_us)
        return any;
    return put->struck[slot] > 0 && !(put->flushed >> slot & 1);
}

/*  Returns true if the coordinator did not know the slot, which opened before an owner had the put.
 *  The slot's rebuild could not find the put then. */
static bool s_was_unknown (sim_t *sim, const past_write_t *put, uint32_t slot)
{
    size_t place = (size_t) slot_table_partition (sim, put->key) * sim->plan.settings.n + slot;
    uint64_t opened_us = sim->observed.slots[place].opened_us;
    bool unknown =
        put->acked_us < opened_us || (put->acked_us < put->owned_us && (put->unknown >> slot & 1));
    return unknown && opened_us < put->owned_us;
}

/*  Returns true if the node owns a slot of the put's key, and must have got the put for it. */
static bool s_is_owed (sim_t *sim, const past_write_t *put, const node_t *node)
{
    uint32_t partition = slot_table_partition (sim, put->key);
    for (uint32_t slot = 0; slot < sim->plan.settings.n; slot++)
        if (slot_table_owner (sim, partition, slot) == node &&
            !exemptions_apply (sim, EXEMPT_LOST_COPY, put->lost > 0 || put->hint_lost) &&
            !exemptions_apply (sim, EXEMPT_STRUCK_BEFORE_FLUSH, s_was_struck (sim, put, slot)) &&
            !exemptions_apply (sim, EXEMPT_UNKNOWN_SLOT, s_was_unknown (sim, put, slot)))
            return true;
    return false;
}

void deliveries_check (sim_t *sim)
{
    const history_t *history = &sim->history;
    history_touch (&sim->history);
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++) {
        inventory_t *inventory = inventory_new (sim, node);
        bool damaged = exemptions_apply (sim, EXEMPT_DAMAGED_RECORD, inventory->damaged > 0);
        for (uint32_t i = 0; i < history->changes_count && !damaged; i++) {
            const past_write_t *put = &history->changes[i];
            /* A put without a minter came from another cluster. */
            if (!put->remove && history_is_promised (put) && !set_has (history->touched, i) &&
                !ttl_is_gone (sim, put) && put->minter != 0 && s_is_owed (sim, put, node) &&
                !set_has (inventory->owned, i))
                sim_fail (sim, "delivered",
                          "put %u of key-%u was acknowledged, and neither its coordinator nor a "
                          "hint has brought it to node%zu",
                          i, put->key, node->index + 1);
        }
        inventory_destroy (&inventory);
    }
}
