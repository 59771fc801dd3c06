/*  test_older_copy.c - an unconfirmed node acknowledges only writes that it is sure to keep. */
#include "replica_rig.h"

#include "actors/replica/metadata_store.h"
#include "actors/replica/older_copy.h"
#include "core/capabilities.h"
#include "core/hlc.h"
#include "core/key/changes.h"
#include "core/key/counter_mark.h"
#include "core/key/counter_share.h"

constexpr uint64_t HOUR_MS = 3'600'000;

/*  Stores the state, and an hour later gives the replica the ring of an unconfirmed start. */
static void s_open (rig_t *rig, const object_t *state)
{
    rig_open (rig, DURABILITY_BATCH);
    message_t *copy = rig_replicate (&state->siblings.items[0].dot.actor, 1, "");
    bytes_clear (&copy->replicate.state);
    copy->replicate.state = object_encode (state);
    rig_ask (rig, copy);
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig->drive.wall_ms = (object_hlc (state) >> 16) + HOUR_MS;
    message_t *ring = drive_snapshot (&rig->settings, 3);
    ring->snapshot.identity.used = CAPABILITIES_KNOWN;
    ring->snapshot.identity.unconfirmed_ms = rig->drive.wall_ms;
    ring->snapshot.unconfirmed = true;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, ring);
}

/*  Mints for the node's own coordinator, the only one that an unconfirmed replica answers. */
static const mint_reply_t *s_mint (rig_t *rig, message_t *mint)
{
    rig_message (rig, 0, ROLE_COORDINATOR, mint);
    if (drive_sent_count (&rig->drive, MESSAGE_mint_reply) == 0)
        drive_kind (&rig->drive, EVENT_DRAINED);
    return &drive_sent (&rig->drive, MESSAGE_mint_reply, 0)->message->mint_reply;
}

static message_t *s_renewal (rig_t *rig)
{
    message_t *message = rig_mint (rig, "", &NOTHING);
    changes_t changes = {.ends = rig->drive.wall_ms + 9 * HOUR_MS};
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_VALUE_BYTES);
    cr_assert_eq (codec_encode (&changes_schema, &changes, &buffer), 0);
    bytes_clear (&message->mint.value);
    message->mint.value = buffer_take (&buffer);
    message->mint.several = true;
    message->mint.put_id = context_dot_as_id ((dot_t){1, 1});
    message->mint.hlc = hlc_at (rig->drive.wall_ms, 0);
    return message;
}

Test (older_copy, a_renewal_is_refused_only_if_it_changes_an_old_value)
{
    const uint64_t written_ms = 1800000000000;
    for (int has_ttl = 0; has_ttl < 2; has_ttl++) {
        rig_t rig;
        sibling_t value = {.dot = {77, 1},
                           .hlc = hlc_at (written_ms, 0),
                           .value = bytes_text ("old"),
                           .ends = has_ttl ? written_ms + 2 * HOUR_MS : 0};
        s_open (&rig, &(object_t){.context.vv = {&value.dot, 1}, .siblings = {&value, 1}});
        cr_assert_eq (s_mint (&rig, s_renewal (&rig))->status,
                      has_ttl ? STATUS_UNAVAILABLE : STATUS_OK);
        rig_close (&rig);
    }
}

Test (older_copy, the_mark_of_a_deleted_share_is_dated_so_that_it_stays)
{
    rig_t rig;
    object_t state, left;
    addition_t other = {.dot = {77, 1}, .amount = 5, .hlc = hlc_at (1800000000000, 0)};
    cr_assert (counter_share_add (&(object_t){0}, &other, &state));
    s_open (&rig, &state);
    message_t *removal = rig_mint (&rig, "", &state.context);
    removal->mint.remove = true;
    removal->mint.shares = counter_mark_carry (&state, NULL);
    cr_assert_eq (object_decode (s_mint (&rig, removal)->state, &left), 0);
    cr_assert (object_has (&left, KIND_MARK));
    cr_assert_geq (object_hlc (&left), hlc_at (rig.drive.wall_ms, 0));
    object_clear (&left);
    object_clear (&state);
    rig_close (&rig);
}

/*  A delete of a missing key sends the same empty state, and must leave no tombstone. */
Test (older_copy, only_repair_stores_the_empty_state_that_is_left_of_an_old_ballot)
{
    bytes_t promised = object_encode (&(object_t){.promise_us = 5000, .promise_id = 7});
    bytes_t left = older_copy_recent (promised, 6), empty = object_encode (&(object_t){0});
    cr_assert (bytes_equal (left, empty));
    for (int repairs = 0; repairs < 2; repairs++) {
        rig_t rig;
        rig_open (&rig, DURABILITY_BATCH);
        message_t *copy = rig_replicate (&(uint64_t){77}, 1, "");
        bytes_clear (&copy->replicate.state);
        copy->replicate.state = bytes_copy (left.data, left.size);
        rig_stamp (&rig, copy);
        rig_message (&rig, PEER, repairs ? ROLE_ANTIENTROPY : ROLE_COORDINATOR, copy);
        drive_kind (&rig.drive, EVENT_DRAINED);
        const replica_t *replica = rig.drive.core;
        cr_assert_eq (replica->records.tombstones, repairs ? 1 : 0, "after a %s",
                      repairs ? "repair" : "delete");
        rig_close (&rig);
    }
    bytes_clear (&empty);
    bytes_clear (&left);
    bytes_clear (&promised);
}

/*  A node that owns a partition alone decides conditional writes, whose actors have no brand. */
Test (older_copy, the_brand_counts_only_beside_another_owner)
{
    for (member_state_t state = MEMBER_LEAVING; state <= MEMBER_LEFT; state++) {
        store_t *store = memory_store_new (DURABILITY_BATCH);
        member_t other = {.node = 2, .state = state, .name = bytes_text ("two"), .version = 1};
        slot_t slots[] = {{.slot = 0, .version = 1, .owner = 1},
                          {.slot = 1, .version = 1, .owner = 2}};
        persist_rows_t rows = {
            .identity = {.cluster = 9, .node = 1, .partitions = 1, .n = 2, .brand = 5},
            .members = {&other, 1},
            .slots = {slots, 2}};
        cr_assert_eq (metadata_store_persist (store, &rows), STORE_OK);
        cr_assert_eq (older_copy_brand (store), state == MEMBER_LEAVING ? 5 : 0);
        store_destroy (&store);
    }
}
