/*  purge_rig.h - the search and the steps of a purge, for the one key of a replica's rig. */
#ifndef CARTWHEEL_TESTS_PURGE_RIG_H
#define CARTWHEEL_TESTS_PURGE_RIG_H

#include "replica_rig.h"

/*  Runs the search. The caller clears the result. */
static inline purge_entry_t rig_purge_found (rig_t *rig)
{
    message_t *message = message_new (MESSAGE_list_tombstones);
    message->list_tombstones.request = ++rig->request;
    rig_message (rig, 0, ROLE_ANTIENTROPY, message);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_list_tombstones_reply, 0);
    cr_assert_not_null (effect);
    const purge_entry_list_t *entries = &effect->message->list_tombstones_reply.entries;
    purge_entry_t found = {.hash = 0};
    cr_assert_leq (entries->count, 1);
    if (entries->count == 1)
        codec_copy (&purge_entry_schema, &entries->items[0], &found);
    return found;
}

static inline message_t *rig_purge_message (rig_t *rig, purge_step_t step,
                                            const purge_entry_t *entry)
{
    const replica_t *replica = rig->drive.core;
    const ring_t *ring = replica->ring;
    message_t *message = message_new (MESSAGE_purge);
    purge_t *purge = &message->purge;
    purge->request = ++rig->request;
    purge->step = step;
    purge->members = ring_members_hash (ring);
    purge->entries.items = memory_new (1, sizeof *purge->entries.items);
    purge->entries.count = 1;
    codec_copy (&purge_entry_schema, entry, &purge->entries.items[0]);
    purge->versions =
        rig_versions (ring_slot (ring, 0, 0)->version, ring_slot (ring, 0, 1)->version,
                      ring_slot (ring, 0, 2)->version);
    return message;
}

/*  One step: the purge_verdict_t for the key, or -1 if the step is refused. */
static inline int rig_purge_step (rig_t *rig, purge_step_t step, const purge_entry_t *entry)
{
    rig_message (rig, PEER, ROLE_ANTIENTROPY, rig_purge_message (rig, step, entry));
    if (drive_sent_count (&rig->drive, MESSAGE_purge_reply) == 0)
        drive_kind (&rig->drive, EVENT_DRAINED);
    if (drive_sent_count (&rig->drive, MESSAGE_purge_reply) == 0)
        rig_synced (rig, store_sequence (rig->store));
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_purge_reply, 0);
    cr_assert_not_null (effect);
    const purge_reply_t *reply = &effect->message->purge_reply;
    return reply->result == RESULT_STORED ? reply->held.data[0] : -1;
}

#endif
