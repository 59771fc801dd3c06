/*  deliveries.c - see deliveries.h. */
#include "deliveries.h"

#include "actors/coordinator/coordinator_state.h"
#include "core/key/object.h"
#include "inventory.h"
#include "membership.h"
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
        unsigned slots = s_slots (sim, self, change->key, message->replicate.slot);
        for (unsigned slot = 0; slot < LIMIT_N; slot++)
            change->dropped[slot] += slots >> slot & 1 ? step : 0;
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
            sim->history.changes[put].dropped[mint->slot]++;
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
        object_decode (message->replicate.state, &object);
    for (size_t i = 0; i < object.siblings.count; i++)
        s_note_owned (sim, object.siblings.items[i].value);
    object_clear (&object);
}

void deliveries_acknowledged (sim_t *sim, const node_t *coordinator, past_write_t *put)
{
    size_t first = (size_t) slot_table_partition (sim, put->key) * sim->plan.settings.n;
    for (unsigned slot = 0; slot < sim->plan.settings.n; slot++)
        put->unknown |= (unsigned) (coordinator->view.slots[first + slot].owner == 0) << slot;
}

static bool s_is_request_of (const past_write_t *put, uint64_t request)
{
    bool found = false;
    for (size_t t = 0; t < HISTORY_TRIES; t++)
        found = found || put->requests[t] == request;
    return found;
}

/*  An operation ends when it sends its last hint to its own node, before that hint is committed. */
static void s_note_own_hint (sim_t *sim, const replicate_t *replicate)
{
    for (uint32_t k = 0; k < sim->history.changes_count; k++)
        if (s_is_request_of (&sim->history.changes[k], replicate->request))
            sim->history.changes[k].hinted_us = sim->now_us;
}

void deliveries_stored (sim_t *sim, const node_t *self, const message_t *message)
{
    if (message->type == MESSAGE_mint && s_is_own (self, message))
        s_note_mint (sim, &message->mint);
    if (message->type == MESSAGE_replicate && message->replicate.hint && s_is_own (self, message))
        s_note_own_hint (sim, &message->replicate);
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
    for (size_t i = 0; coordinator && i < coordinator->capacity; i++) {
        const operation_t *operation = coordinator->table[i];
        for (uint32_t k = 0; operation && k < sim->history.changes_count; k++) {
            past_write_t *put = &sim->history.changes[k];
            put->interrupted |= s_is_request_of (put, operation->id);
        }
    }
    for (uint32_t k = 0; k < sim->history.changes_count; k++) /* A batch takes no time. */
        sim->history.changes[k].interrupted |= sim->history.changes[k].hinted_us == sim->now_us;
}

/*  Returns true if the node owns a slot of the put's key, and no copy for that slot was dropped. If
 *  rows have changed since the put, data may have moved between slots, so any drop counts. */
static bool s_is_owed (sim_t *sim, const past_write_t *put, const node_t *node)
{
    uint32_t partition = slot_table_partition (sim, put->key);
    bool owns = false;
    for (uint32_t slot = 0; slot < sim->plan.settings.n; slot++) {
        bool own = slot_table_owner (sim, partition, slot) == node;
        if (put->dropped[slot] > 0 && (own || sim->observed.written_us > put->sent_us))
            return false;
        uint64_t opened_us = sim->observed.slots[partition * sim->plan.settings.n + slot].opened_us;
        bool unknown = put->acked_us < opened_us ||
                       (put->acked_us < put->owned_us && (put->unknown >> slot & 1));
        owns |= own && !(unknown && opened_us < put->owned_us);
    }
    return owns;
}

void deliveries_check (sim_t *sim)
{
    const history_t *history = &sim->history;
    history_touch (&sim->history);
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++) {
        inventory_t *inventory = inventory_new (sim, node);
        for (uint32_t i = 0; i < history->changes_count && inventory->damaged == 0; i++) {
            const past_write_t *put = &history->changes[i];
            /* A put without a minter came from another cluster. */
            if (!put->remove && history_is_promised (put) && !set_has (history->touched, i) &&
                !set_has (inventory->owned, i) && !ttl_is_gone (sim, put) && put->minter != 0 &&
                put->lost == 0 && !put->interrupted && s_is_owed (sim, put, node))
                sim_fail (sim, "delivered",
                          "put %u of key-%u was acknowledged, and neither its coordinator nor a "
                          "hint has brought it to node%zu",
                          i, put->key, node->index + 1);
        }
        inventory_destroy (&inventory);
    }
}
