/*  replica_rig.h - a replica under test: one of three nodes, with a store in memory, and helpers
 *  for its requests and replies. The test plays the syncer.
 */
#ifndef CARTWHEEL_TEST_REPLICA_RIG_H
#define CARTWHEEL_TEST_REPLICA_RIG_H

#include "tests/core/drive.h"

#include "actors/replica/records.h"
#include "actors/replica/replica_state.h"
#include "core/capabilities.h"
#include "store/memory/memory_store.h"

#define PEER 2u /* the node of the requesting coordinator */
#define KEY "cart"

static const context_t NOTHING;

typedef struct {
    settings_t settings;
    store_t *store;
    drive_t drive;
    uint64_t request; /* the last that was asked */
} rig_t;

static inline void rig_restart (rig_t *rig, uint64_t seed)
{
    drive_open (&rig->drive, &replica_role, &rig->settings, rig->store, seed);
    drive_kind (&rig->drive, EVENT_START);
    while (rig->drive.effects.wake_us <= rig->drive.now_us)
        drive_tick (&rig->drive, 0);
    drive_message (&rig->drive, 0, ROLE_GOSSIP, drive_snapshot (&rig->settings, 3));
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_snapshot_ack), 1);
}

/*  Node 1 of 3 with partitions of 3 slots, of each of which it owns one: of partition 0, slot 0. */
static inline void rig_open_wide (rig_t *rig, durability_t durability, uint32_t partitions)
{
    memset (rig, 0, sizeof *rig);
    rig->settings = drive_settings (partitions, 3, 2, 2);
    rig->settings.durability = durability;
    rig->store = memory_store_new (durability);
    rig->request = 1000;
    rig_restart (rig, 1);
}

/*  The same with one partition. */
static inline void rig_open (rig_t *rig, durability_t durability)
{
    rig_open_wide (rig, durability, 1);
}

static inline void rig_close (rig_t *rig)
{
    drive_close (&rig->drive);
    store_destroy (&rig->store);
}

/* ---- requests ---- */

static inline message_t *rig_read (rig_t *rig, const char *key)
{
    message_t *message = message_new (MESSAGE_read);
    message->read.request = ++rig->request;
    message->read.key = bytes_copy (key, strlen (key));
    return message;
}

static inline message_t *rig_mint (rig_t *rig, const char *value, const context_t *context)
{
    message_t *message = message_new (MESSAGE_mint);
    message->mint.request = ++rig->request;
    message->mint.key = bytes_copy (KEY, strlen (KEY));
    message->mint.value = bytes_copy (value, strlen (value));
    codec_copy (&context_schema, context, &message->mint.context);
    message->mint.state_wanted = true;
    return message;
}

/*  Gives a write that has none a stamp of now, and the patience of a second. */
static inline void rig_stamp (const rig_t *rig, message_t *message)
{
    stamp_t now = {.nonce = DRIVE_NONCE, .clock_ms = rig->drive.now_us / 1000};
    if (message->type == MESSAGE_mint && message->mint.stamp.nonce == 0) {
        message->mint.stamp = now;
        message->mint.patience_ms = 1000;
    } else if (message->type == MESSAGE_replicate && message->replicate.stamp.nonce == 0)
        message->replicate.stamp = now;
}

static inline message_t *rig_replicate (const uint64_t *actors, size_t count, const char *value)
{
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.request = 4;
    message->replicate.key = bytes_copy (KEY, strlen (KEY));
    message->replicate.state = drive_state (actors, count, bytes_text (value));
    return message;
}

/*  Delivers a message from a role of `node`, and lets the backlog run. */
static inline void rig_message (rig_t *rig, uint64_t node, role_id_t role, message_t *message)
{
    drive_message (&rig->drive, node, role, message);
    const replica_t *replica = rig->drive.core;
    while (replica->backlog.count > 0)
        drive_tick (&rig->drive, 0);
}

/*  Sends as the peer's coordinator. */
static inline void rig_ask (rig_t *rig, message_t *message)
{
    rig_stamp (rig, message);
    rig_message (rig, PEER, ROLE_COORDINATOR, message);
}

static inline void rig_synced (rig_t *rig, uint64_t sequence)
{
    message_t *message = message_new (MESSAGE_synced);
    message->synced.sequence = sequence;
    drive_message (&rig->drive, 0, ROLE_SYNCER, message);
}

/*  Persists a row as gossip here does, and lets it come to the disk. */
static inline void rig_persist (rig_t *rig, slot_t row)
{
    message_t *persist = message_new (MESSAGE_persist_rows);
    persist->persist_rows.slots.items = memory_new (1, sizeof (slot_t));
    persist->persist_rows.slots.items[0] = row;
    persist->persist_rows.slots.count = 1;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, persist);
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig_synced (rig, store_sequence (rig->store));
}

/*  The slot versions that a request carries for its partition. */
static inline slot_version_list_t rig_versions (uint64_t first, uint64_t second, uint64_t third)
{
    slot_version_list_t versions = {.items = memory_new (3, sizeof (slot_version_t)), .count = 3};
    versions.items[0].version = first;
    versions.items[1].version = second;
    versions.items[2].version = third;
    return versions;
}

/* ---- replies ---- */

/*  Checks that the step sent one remote message, of this type, to the peer's coordinator. */
static inline const message_t *rig_only (rig_t *rig, message_type_t type)
{
    size_t sent = 0;
    for (size_t i = 0; i < rig->drive.effects.count; i++)
        sent += rig->drive.effects.items[i].kind == EFFECT_SEND &&
                rig->drive.effects.items[i].to.node != 0;
    cr_assert_eq (sent, 1, "%zu messages", sent);
    effect_t *effect = drive_sent (&rig->drive, type, 0);
    cr_assert_not_null (effect);
    cr_assert_eq (effect->to.node, PEER);
    cr_assert_eq (effect->to.role, ROLE_COORDINATOR);
    return effect->message;
}

/*  Asserts that the last step had no effects. A large key may cause the warning that it is near a
 *  limit, which is allowed. */
static inline void rig_silent (rig_t *rig)
{
    size_t allowed = 0;
    for (size_t i = 0; i < rig->drive.effects.count; i++) {
        const effect_t *effect = &rig->drive.effects.items[i];
        allowed += effect->unpublished && strstr (effect->text, "is near a limit");
    }
    cr_assert_eq (rig->drive.effects.count, allowed, "%zu effects", rig->drive.effects.count);
}

/*  Reads the key and gives its state, to be cleared with `frame`. */
static inline result_t rig_state (rig_t *rig, object_t *object, bytes_t *frame)
{
    rig_ask (rig, rig_read (rig, KEY));
    const read_reply_t *reply = &rig_only (rig, MESSAGE_read_reply)->read_reply;
    cr_assert_eq (reply->request, rig->request);
    *frame = bytes_copy (reply->state.data, reply->state.size);
    cr_assert_eq (object_decode (*frame, object), 0);
    return reply->result;
}

static inline size_t rig_siblings (rig_t *rig)
{
    object_t object;
    bytes_t frame;
    rig_state (rig, &object, &frame);
    size_t count = object.siblings.count;
    object_clear (&object);
    bytes_clear (&frame);
    return count;
}

/*  Mints and commits; the reply's context is the caller's. Leaves the batch to be flushed. */
static inline context_t rig_minted (rig_t *rig, message_t *mint)
{
    rig_ask (rig, mint);
    rig_silent (rig);
    drive_kind (&rig->drive, EVENT_DRAINED);
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_mint_reply, 0);
    cr_assert_not_null (effect);
    cr_assert_eq (effect->message->mint_reply.status, STATUS_OK);
    context_t context;
    codec_copy (&context_schema, &effect->message->mint_reply.context, &context);
    return context;
}

static inline void rig_refused (rig_t *rig, message_t *mint, status_t status)
{
    rig_ask (rig, mint);
    const mint_reply_t *reply = &rig_only (rig, MESSAGE_mint_reply)->mint_reply;
    cr_assert_eq (reply->status, status, "%s", status_name (reply->status));
    cr_assert_eq (reply->request, rig->request);
    cr_assert_not (reply->durable);
    cr_assert_eq (reply->state.size, 0);
    drive_kind (&rig->drive, EVENT_DRAINED);
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_mint_reply), 0);
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_replicate_reply), 0);
}

#endif
