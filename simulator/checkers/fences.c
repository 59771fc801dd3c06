/*  fences.c - see fences.h. */
#include "fences.h"

#include <string.h>

#include "core/hash.h"
#include "actors/replica/replica_state.h"
#include "core/ring.h"
#include "slot_rows.h"
#include "read_quorum.h"
#include "slot_table.h"
#include "inventory.h"

/*  Whether the message has older versions of the slots than the node. */
static bool s_is_behind (const sim_t *sim, const node_t *self, const message_t *message)
{
    const node_view_t *view = &self->view;
    const settings_t *settings = &sim->plan.settings;
    const slot_version_list_t *versions;
    bytes_t key;
    switch (message->type) {
    case MESSAGE_read: versions = &message->read.versions, key = message->read.key; break;
    case MESSAGE_mint: versions = &message->mint.versions, key = message->mint.key; break;
    case MESSAGE_replicate:
        versions = &message->replicate.versions, key = message->replicate.key;
        break;
    default: return false;
    }
    uint32_t partition = ring_partition (settings->partitions, hash_bytes (key));
    for (size_t i = 0; view->cluster != 0 && versions->count > 0 && i < settings->n; i++)
        if (view->slots[(size_t) partition * settings->n + i].version >
            (i < versions->count ? versions->items[i].version : 0))
            return true;
    return false;
}

/*  Whether the message is for a slot that the node neither owns nor is about to get. Background
 *  messages are exempt, because they may wait and be answered later. */
static bool s_is_anothers (const sim_t *sim, const node_t *self, const message_t *message)
{
    const node_view_t *view = &self->view;
    slot_t row;
    bytes_t key;
    bool hint, stores = message->type == MESSAGE_replicate;
    switch (message->type) {
    case MESSAGE_read:
        key = message->read.key, row.slot = message->read.slot, hint = message->read.hint;
        break;
    case MESSAGE_mint:
        key = message->mint.key, row.slot = message->mint.slot, hint = message->mint.hint;
        break;
    case MESSAGE_replicate:
        key = message->replicate.key, row.slot = message->replicate.slot;
        hint = message->replicate.hint;
        break;
    default: return false;
    }
    row.partition = ring_partition (sim->plan.settings.partitions, hash_bytes (key));
    if (hint || view->cluster == 0 || !slot_table_fit (sim, &row) ||
        (stores && message->from.role != ROLE_COORDINATOR && message->from.role != ROLE_REPLICA))
        return false;
    const slot_t *known = &view->slots[slot_table_place (sim, &row)];
    row.version = known->version;
    row.force = known->force;
    return known->owner != view->node && !(stores && slot_rows_await (sim, &row, view->node));
}

/*  Returns true if the message reads a record that is damaged on this disk. A read of a digest is
 *  exempt: it may touch only the header, and its answer brings no data to anybody. */
static bool s_is_damaged (const sim_t *sim, const node_t *self, const message_t *message)
{
    const replica_t *replica = self->actors[ROLE_REPLICA].core;
    bytes_t state;
    return message->type == MESSAGE_read && !message->read.hint && replica->probed_digest == 0 &&
           inventory_read (sim, self->store, message->read.key, INVENTORY_OWN, &state) ==
               RECORDS_DAMAGED;
}

/*  Whether the replica has carried this mint out before. A refusal would have it made twice, so a
 *  former owner does not answer it. */
static bool s_was_made (const node_t *self, const message_t *message)
{
    const replica_t *replica = self->actors[ROLE_REPLICA].core;
    for (size_t i = 0;
         message->type == MESSAGE_mint && i < RECENT_MINTS_BUCKETS * RECENT_MINTS_WAYS; i++)
        if (replica->recent_mints[i].request == message->mint.request &&
            replica->recent_mints[i].node == message->from.node &&
            replica->recent_mints[i].status == STATUS_OK)
            return true;
    return false;
}

const char *fences_before (const sim_t *sim, const node_t *self, const message_t *message)
{
    if (s_is_anothers (sim, self, message) && !s_was_made (self, message))
        return "retired";
    if (s_is_behind (sim, self, message))
        return "fence";
    if (read_quorum_too_early (sim, self, message))
        return "rebuilt-too-early";
    return sim->plan.on[FAULT_DAMAGE] && s_is_damaged (sim, self, message) ? "damage" : NULL;
}

/*  Whether the state reports a lost record (object_make_damaged). */
static bool s_is_damaged_state (bytes_t state)
{
    object_t object;
    if (state.size == 0 || object_decode (state, &object) != 0)
        return false;
    bool damaged = object_is_damaged (&object);
    object_clear (&object);
    return damaged;
}

/*  1 if `reply` refuses the message, 0 if it accepts it, -1 if it is no reply to it. */
static int s_refuses (const message_t *message, const message_t *reply, bool is_damaged)
{
    if (message->type == MESSAGE_read && reply->type == MESSAGE_read_reply &&
        reply->read_reply.request == message->read.request)
        return reply->read_reply.result == RESULT_REFUSED ||
               (reply->read_reply.digest != 0 && is_damaged) || /* see s_is_damaged */
               s_is_damaged_state (reply->read_reply.state);
    if (message->type == MESSAGE_replicate && reply->type == MESSAGE_replicate_reply &&
        reply->replicate_reply.request == message->replicate.request)
        return reply->replicate_reply.result == RESULT_REFUSED;
    if (message->type == MESSAGE_mint && reply->type == MESSAGE_mint_reply &&
        reply->mint_reply.request == message->mint.request)
        return reply->mint_reply.status != STATUS_OK;
    return -1;
}

void fences_after (sim_t *sim, const node_t *self, const char *checker, const message_t *message,
                   const effects_t *effects)
{
    bool refused = false, is_damaged = strcmp (checker, "damage") == 0;
    for (size_t i = 0; i < effects->count; i++)
        if (effects->items[i].kind == EFFECT_SEND && effects->items[i].message)
            refused = refused || s_refuses (message, effects->items[i].message, is_damaged) == 1;
    /* A refusal that carries rows waits until they are on disk. */
    const replica_t *replica = self->actors[ROLE_REPLICA].core;
    for (size_t i = 0; replica && i < replica->flushes.count; i++)
        refused = refused ||
                  s_refuses (message, replica->flushes.items[replica->flushes.first + i].message,
                             is_damaged) == 1;
    /* An unconfirmed replica ignores other nodes, which is as good as a refusal. */
    bool ignored = message->from.node != 0 && replica && replica->ring &&
                   ring_unconfirmed (replica->ring) && effects->count == 0;
    if (!refused && !ignored)
        sim_fail (sim, checker, "node%zu does not refuse a message that it must refuse",
                  self->index + 1);
}
