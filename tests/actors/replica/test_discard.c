/*  test_discard.c - the replica deletes the keys of a slot that has moved away, one slice at a
 *  time. It lists and deletes them only while it owns no slot of the partition. Counts and trees
 *  are exact afterwards.
 */
#include <stdio.h>

#include "actors/replica/replica_state.h"
#include "damage.h"
#include "replica_rig.h"

#include "core/merkle.h"

#define PARTITIONS 4u /* of which slot s is with node (partition + s) % 4 + 1 */
#define LEFT 1u       /* a partition without a slot of this node */
#define OURS 2u
#define LEFT_COUNT 200u

static bytes_t s_key (uint32_t partition, unsigned index, char text[32])
{
    for (unsigned i = index * 1000;; i++) {
        snprintf (text, 32, "key%u", i);
        if (ring_partition (PARTITIONS, hash_bytes (bytes_text (text))) == partition)
            return bytes_text (text);
    }
}

static void s_ring (rig_t *rig)
{
    drive_message (&rig->drive, 0, ROLE_GOSSIP, drive_snapshot (&rig->settings, 4));
}

/*  Slot 0 of the partition that is left has this row. */
static void s_row (rig_t *rig, uint64_t version, uint64_t owner, uint64_t pending)
{
    rig_persist (
        rig, (slot_t){.partition = LEFT, .version = version, .owner = owner, .pending = pending});
}

static void s_store (rig_t *rig, uint32_t partition, uint8_t slot, unsigned index, bool removed)
{
    char text[32];
    uint64_t actor = 7;
    bytes_t key = s_key (partition, index, text);
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.request = 4;
    message->replicate.slot = slot;
    message->replicate.key = bytes_copy (key.data, key.size);
    if (!removed)
        message->replicate.state = drive_state (&actor, 1, bytes_text ("v"));
    else {
        dot_t seen = {.actor = actor, .counter = 1};
        object_t tombstone = {.context = {.vv = {.items = &seen, .count = 1}}};
        message->replicate.state = object_encode (&tombstone);
    }
    rig_ask (rig, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
    rig_synced (rig, store_sequence (rig->store));
    cr_assert_eq (
        drive_sent (&rig->drive, MESSAGE_replicate_reply, 0)->message->replicate_reply.result,
        RESULT_STORED);
}

/*  Stores records of a cancelled move, every tenth a tombstone, and some of an owned partition. */
static void s_open (rig_t *rig, unsigned count)
{
    rig_open_wide (rig, DURABILITY_BATCH, PARTITIONS);
    s_ring (rig);
    s_row (rig, 2, 2, 1);
    for (unsigned i = 0; i < count; i++)
        s_store (rig, LEFT, 0, i, i % 10 == 9);
    for (unsigned i = 0; i < 30; i++)
        s_store (rig, OURS, 2, i, i % 10 == 9);
    s_row (rig, 3, 2, 0);
}

static store_stats_reply_t s_store_stats (rig_t *rig)
{
    drive_message (&rig->drive, 0, ROLE_COORDINATOR, message_new (MESSAGE_store_stats));
    return drive_sent (&rig->drive, MESSAGE_store_stats_reply, 0)->message->store_stats_reply;
}

static uint64_t s_tree (const rig_t *rig, uint32_t partition)
{
    const replica_t *replica = rig->drive.core;
    return merkle_hash (&replica->records.merkle, partition, 0, 0);
}

/*  The partitions that the replica lists, in a bit each. */
static uint64_t s_list (rig_t *rig, uint32_t from)
{
    message_t *message = message_new (MESSAGE_list_orphans);
    message->list_orphans.request = 8;
    message->list_orphans.partition = from;
    rig_message (rig, 0, ROLE_ANTIENTROPY, message);
    const list_orphans_reply_t *reply =
        &drive_sent (&rig->drive, MESSAGE_list_orphans_reply, 0)->message->list_orphans_reply;
    cr_assert_eq (reply->request, 8);
    cr_assert_eq (reply->next, 0);
    uint64_t partitions = 0;
    for (size_t i = 0; i < reply->partitions.count; i++)
        partitions |= (uint64_t) 1 << reply->partitions.items[i].number;
    return partitions;
}

/*  Deletes a slice. Whether that was all. */
static bool s_discard (rig_t *rig, uint32_t partition)
{
    message_t *message = message_new (MESSAGE_discard);
    message->discard.request = 9;
    message->discard.partition = partition;
    rig_message (rig, 0, ROLE_ANTIENTROPY, message);
    const discard_reply_t *reply =
        &drive_sent (&rig->drive, MESSAGE_discard_reply, 0)->message->discard_reply;
    cr_assert_eq (reply->request, 9);
    bool done = reply->done;
    cr_assert (done || reply->deleted == LIMIT_DISCARD_RECORDS);
    drive_kind (&rig->drive, EVENT_DRAINED);
    return done;
}

/*  The replica of a new process over the same store counts as this one does. */
static void s_check_counts (rig_t *rig)
{
    store_stats_reply_t before = s_store_stats (rig);
    uint64_t trees[PARTITIONS];
    for (uint32_t p = 0; p < PARTITIONS; p++)
        trees[p] = s_tree (rig, p);
    drive_close (&rig->drive);
    rig_restart (rig, 2);
    while (!((const replica_t *) rig->drive.core)->records.counted)
        drive_tick (&rig->drive, 0);
    store_stats_reply_t after = s_store_stats (rig);
    cr_assert_eq (after.keys, before.keys);
    cr_assert_eq (after.tombstones, before.tombstones);
    for (uint32_t p = 0; p < PARTITIONS; p++)
        cr_assert_eq (s_tree (rig, p), trees[p]);
}

Test (discard, what_is_left_is_deleted_in_slices)
{
    rig_t rig;
    s_open (&rig, LEFT_COUNT);
    uint64_t ours = s_tree (&rig, OURS);
    cr_assert_neq (s_tree (&rig, LEFT), 0);
    cr_assert_eq (s_store_stats (&rig).keys, 180 + 27);
    cr_assert_eq (s_store_stats (&rig).tombstones, 20 + 3);
    unsigned slices = 0;
    bool done = false;
    for (; !done; slices++) {
        store_stats_reply_t before = s_store_stats (&rig);
        done = s_discard (&rig, LEFT);
        store_stats_reply_t after = s_store_stats (&rig);
        cr_assert_leq (before.keys + before.tombstones - after.keys - after.tombstones,
                       LIMIT_DISCARD_RECORDS);
    }
    cr_assert_eq (slices, (LEFT_COUNT + LIMIT_DISCARD_RECORDS - 1) / LIMIT_DISCARD_RECORDS);
    cr_assert_eq (s_store_stats (&rig).keys, 27);
    cr_assert_eq (s_store_stats (&rig).tombstones, 3);
    cr_assert_eq (s_tree (&rig, LEFT), 0);
    cr_assert_eq (s_tree (&rig, OURS), ours);
    s_check_counts (&rig);
    rig_close (&rig);
}

Test (discard, as_many_as_a_slice_are_one)
{
    rig_t rig;
    s_open (&rig, LIMIT_DISCARD_RECORDS);
    cr_assert (s_discard (&rig, LEFT));
    cr_assert_eq (s_store_stats (&rig).keys, 27);
    cr_assert (s_discard (&rig, LEFT), "nothing is as good as done");
    rig_close (&rig);
}

Test (discard, the_reply_tells_the_deleted_bytes)
{
    rig_t rig;
    s_open (&rig, 10);
    uint64_t before = s_store_stats (&rig).bytes;
    message_t *message = message_new (MESSAGE_discard);
    message->discard.partition = LEFT;
    rig_message (&rig, 0, ROLE_ANTIENTROPY, message);
    uint64_t told = drive_sent (&rig.drive, MESSAGE_discard_reply, 0)->message->discard_reply.bytes;
    cr_assert_gt (told, 0);
    cr_assert_eq (told, before - s_store_stats (&rig).bytes);
    rig_close (&rig);
}

/*  Such a header does not say whether its record was counted as a key or as a tombstone. A node
 *  that counts a record does not leave the cluster. */
Test (discard, a_damaged_header_leaves_no_count_behind)
{
    rig_t rig;
    char text[32];
    s_open (&rig, 10);
    damage_record (rig.store, place_of (PARTITIONS, s_key (LEFT, 9, text)), true);
    cr_assert (s_discard (&rig, LEFT));
    cr_assert_eq (s_list (&rig, 0), 0);
    cr_assert_eq (s_store_stats (&rig).keys, 27);
    cr_assert_eq (s_store_stats (&rig).tombstones, 3);
    rig_close (&rig);
}

Test (discard, a_damaged_hash_leaves_nothing_in_the_tree)
{
    rig_t rig;
    char text[32];
    uint8_t data[RECORD_KEY_BYTES];
    s_open (&rig, 10);
    place_t place = place_of (PARTITIONS, s_key (LEFT, 1, text));
    bytes_t key = record_key (data, place.partition, place.hash, place.key), value;
    cr_assert_eq (store_get (rig.store, STORE_DATA, key, &value), STORE_OK);
    value = bytes_copy (value.data, value.size);
    ((uint8_t *) value.data)[8] ^= 1; /* The header still decodes. */
    cr_assert_eq (store_put (rig.store, STORE_DATA, key, value), STORE_OK);
    bytes_clear (&value);
    cr_assert (s_discard (&rig, LEFT));
    const replica_t *replica = rig.drive.core;
    cr_assert_eq (merkle_hash (&replica->records.merkle, LEFT, 0, 0), 0);
    rig_close (&rig);
}

Test (discard, never_what_is_ours)
{
    rig_t rig;
    s_open (&rig, 100);
    store_stats_reply_t before = s_store_stats (&rig);
    cr_assert (s_discard (&rig, OURS));
    cr_assert (s_discard (&rig, PARTITIONS), "there is no such partition");
    cr_assert_eq (s_store_stats (&rig).keys, before.keys);
    rig_close (&rig);
}

/*  Between two slices, a new row moves the slot to this node, or makes this node its owner. */
Test (discard, never_what_has_become_ours_meanwhile)
{
    for (int pending = 0; pending < 2; pending++) {
        rig_t rig;
        s_open (&rig, LEFT_COUNT);
        cr_assert_not (s_discard (&rig, LEFT));
        uint64_t keys = s_store_stats (&rig).keys;
        s_row (&rig, 4, pending ? 2 : 1, pending ? 1 : 0);
        cr_assert (s_discard (&rig, LEFT), "it is over");
        cr_assert_eq (s_store_stats (&rig).keys, keys);
        cr_assert_eq (s_list (&rig, 0), 0);
        s_check_counts (&rig);
        rig_close (&rig);
    }
}

Test (discard, only_what_is_left_is_listed)
{
    rig_t rig;
    s_open (&rig, 0);
    cr_assert_eq (s_list (&rig, 0), 0, "what is empty is not left");
    rig_close (&rig);
    s_open (&rig, 1);
    cr_assert_eq (s_list (&rig, 0), 1u << LEFT);
    cr_assert_eq (s_list (&rig, LEFT), 1u << LEFT);
    cr_assert_eq (s_list (&rig, LEFT + 1), 0);
    s_row (&rig, 4, 2, 1);
    cr_assert_eq (s_list (&rig, 0), 0, "it comes to us again");
    s_row (&rig, 5, 1, 0);
    cr_assert_eq (s_list (&rig, 0), 0, "it is ours");
    s_row (&rig, 6, 3, 0);
    cr_assert_eq (s_list (&rig, 0), 1u << LEFT);
    rig_close (&rig);
}

/*  If the list exceeds one reply, the reply says where to continue. */
Test (discard, a_long_list_is_told_in_parts)
{
    rig_t rig;
    rig_open_wide (&rig, DURABILITY_BATCH, 512);
    s_ring (&rig);
    uint64_t actor = 7;
    unsigned left = 0;
    for (unsigned i = 0; i < 4000; i++) {
        char text[32];
        snprintf (text, sizeof text, "key%u", i);
        uint32_t partition = ring_partition (512, hash_bytes (bytes_text (text)));
        if (partition % 4 != LEFT || left == 3 * LIMIT_LEFTOVERS_COUNT / 2)
            continue;
        const slot_t *row = ring_slot (((const replica_t *) rig.drive.core)->ring, partition, 0);
        if (row->version > 1)
            continue;
        rig_persist (&rig,
                     (slot_t){.partition = partition, .version = 2, .owner = 2, .pending = 1});
        message_t *message = rig_replicate (&actor, 1, "v");
        bytes_clear (&message->replicate.key);
        message->replicate.key = bytes_copy (text, strlen (text));
        rig_ask (&rig, message);
        rig_persist (&rig, (slot_t){.partition = partition, .version = 3, .owner = 2});
        left++;
    }
    cr_assert_eq (left, 3 * LIMIT_LEFTOVERS_COUNT / 2);
    uint32_t from = 0;
    for (unsigned part = 0; part == 0 || from != 0; part++) {
        message_t *message = message_new (MESSAGE_list_orphans);
        message->list_orphans.partition = from;
        rig_message (&rig, 0, ROLE_ANTIENTROPY, message);
        const list_orphans_reply_t *reply =
            &drive_sent (&rig.drive, MESSAGE_list_orphans_reply, 0)->message->list_orphans_reply;
        cr_assert_leq (reply->partitions.count, LIMIT_LEFTOVERS_COUNT);
        left -= (unsigned) reply->partitions.count;
        cr_assert (reply->next == 0 || reply->next > from);
        from = reply->next;
    }
    cr_assert_eq (left, 0, "each once");
    rig_close (&rig);
}

/*  Without a ring, the replica does not know the slots' owners. */
Test (discard, nothing_without_a_ring)
{
    rig_t rig;
    s_open (&rig, 10);
    drive_close (&rig.drive);
    drive_open (&rig.drive, &replica_role, &rig.settings, rig.store, 3);
    drive_kind (&rig.drive, EVENT_START);
    while (!((const replica_t *) rig.drive.core)->records.counted)
        drive_tick (&rig.drive, 0);
    uint64_t keys = s_store_stats (&rig).keys;
    cr_assert_eq (s_list (&rig, 0), 0);
    cr_assert (s_discard (&rig, LEFT));
    cr_assert_eq (s_store_stats (&rig).keys, keys);
    rig_close (&rig);
}

/*  A discard may arrive while a new process is still counting its keys. */
Test (discard, it_may_come_before_all_is_counted)
{
    rig_t rig;
    s_open (&rig, LEFT_COUNT);
    drive_close (&rig.drive);
    (void) store_put (rig.store, STORE_MEMBERS, bytes_text ("voids"), bytes_text ("the summary"));
    drive_open (&rig.drive, &replica_role, &rig.settings, rig.store, 3);
    s_ring (&rig);
    cr_assert_not (((const replica_t *) rig.drive.core)->records.counted);
    cr_assert_not (s_discard (&rig, LEFT));
    drive_kind (&rig.drive, EVENT_START);
    cr_assert_not (s_discard (&rig, LEFT));
    while (!((const replica_t *) rig.drive.core)->records.counted)
        drive_tick (&rig.drive, 0);
    s_check_counts (&rig);
    rig_close (&rig);
}

/*  The actor under which a new key of the partition gets its version. */
static uint64_t s_actor (rig_t *rig, uint32_t partition, uint8_t slot, unsigned index)
{
    char text[32];
    bytes_t key = s_key (partition, 100 + index, text);
    message_t *mint = rig_mint (rig, "v", &NOTHING);
    bytes_clear (&mint->mint.key);
    mint->mint.key = bytes_copy (key.data, key.size);
    mint->mint.slot = slot;
    context_t context = rig_minted (rig, mint);
    uint64_t actor = context.vv.items[0].actor;
    context_clear (&context);
    return actor;
}

/*  Discarding a partition loses its counters, so it needs a new actor. Other partitions keep their
 *  actor: a new one for each slice would add an entry to each of their contexts. */
Test (discard, an_actor_is_as_old_as_its_memory)
{
    rig_t rig;
    s_open (&rig, LEFT_COUNT);
    uint64_t before = s_actor (&rig, OURS, 2, 0);
    cr_assert_eq (s_actor (&rig, OURS, 2, 1), before);
    for (unsigned i = 2; !s_discard (&rig, LEFT); i++)
        cr_assert_eq (s_actor (&rig, OURS, 2, i), before, "nothing of this partition is forgotten");
    s_row (&rig, 4, 1, 0);
    uint64_t regained = s_actor (&rig, LEFT, 0, 0);
    cr_assert_neq (regained, before);
    cr_assert_eq (s_actor (&rig, LEFT, 0, 1), regained);
    cr_assert_eq (s_actor (&rig, OURS, 2, 9), before);
    rig_close (&rig);
}

Test (discard, a_request_limits_its_slice)
{
    rig_t rig;
    s_open (&rig, 20);
    message_t *message = message_new (MESSAGE_discard);
    message->discard = (discard_t){.partition = LEFT, .limit = 8};
    rig_message (&rig, 0, ROLE_ANTIENTROPY, message);
    const discard_reply_t *reply =
        &drive_sent (&rig.drive, MESSAGE_discard_reply, 0)->message->discard_reply;
    cr_assert_eq (reply->deleted, 8);
    cr_assert_not (reply->done);
    rig_close (&rig);
}
