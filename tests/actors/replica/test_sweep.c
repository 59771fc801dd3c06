/*  test_sweep.c - expiry, the search for tombstones and the removal of marks read only what is due,
 *  and each partition gets its turn.
 */
#include "replica_rig.h"

#include <stdio.h>

#include "actors/replica/purge/tombstones.h"

constexpr uint64_t HOUR_MS = 3'600'000;
constexpr uint64_t SECOND_US = 1'000'000;

static replica_t *s_replica (rig_t *rig)
{
    return rig->drive.core;
}

static void s_open (rig_t *rig, uint32_t partitions)
{
    rig_open_wide (rig, DURABILITY_NONE, partitions);
    s_replica (rig)->settings.grace_s = 60;
}

/*  Writes a value that ends at that time (0: never), or a tombstone if `ends_ms` is UINT64_MAX. */
static void s_write (rig_t *rig, place_t place, uint64_t ends_ms)
{
    records_t *records = &s_replica (rig)->records;
    dot_t dot = {.actor = 7, .counter = ++rig->request};
    sibling_t sibling = {.dot = dot, .value = bytes_text ("milk"), .ends = ends_ms};
    object_t object = {.context.vv = {&dot, 1}, .siblings = {&sibling, ends_ms != UINT64_MAX}};
    stored_t before;
    cr_assert_neq (records_load (records, place, &before), STORE_FAILED);
    if (records_save (records, place, &object, &before, rig->drive.wall_ms, NULL) != STORE_OK)
        cr_assert_fail ();
}

/*  The place of a key that is made from the number; valid until the next call. */
static place_t s_place (rig_t *rig, unsigned number)
{
    static char key[16];
    snprintf (key, sizeof key, "k%u", number);
    return place_of (rig->settings.partitions, bytes_text (key));
}

/*  Likewise a place in the first leaf of a partition, whatever the key's hash. */
static place_t s_crowded (rig_t *rig, uint32_t partition, unsigned number)
{
    place_t place = s_place (rig, number);
    place.partition = partition;
    place.hash = merkle_first (rig->settings.partitions, partition, 0, 0) + number / 300;
    return place;
}

/*  Moves the clocks of all members on. */
static void s_pass (rig_t *rig, uint64_t ms)
{
    rig->drive.wall_ms += ms;
    message_t *message = message_new (MESSAGE_peers);
    peer_status_list_t *peers = &message->peers.peers;
    *peers = (peer_status_list_t){.items = memory_new (2, sizeof (peer_status_t)), .count = 2};
    for (unsigned i = 0; i < 2; i++)
        peers->items[i] =
            (peer_status_t){.node = 2 + i, .reachable = true, .wall_ms = rig->drive.wall_ms};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

/*  Lets the walks run until they rest. */
static void s_walk (rig_t *rig)
{
    drive_tick (&rig->drive, SECOND_US);
    while (rig->drive.effects.wake_us <= rig->drive.now_us)
        drive_tick (&rig->drive, 0);
}

/*  A pass of the search, as purge.c makes it: how many tombstones it finds. */
static size_t s_search (rig_t *rig, uint8_t busy)
{
    size_t found = 0;
    const list_tombstones_reply_t *reply = &(list_tombstones_reply_t){.next = 0};
    while (!reply->ended) {
        message_t *message = message_new (MESSAGE_list_tombstones);
        message->list_tombstones.partition = reply->next;
        message->list_tombstones.after = bytes_copy (reply->after.data, reply->after.size);
        message->list_tombstones.busy = bytes_copy (&busy, 1);
        rig_message (rig, 0, ROLE_ANTIENTROPY, message);
        reply = &drive_sent (&rig->drive, MESSAGE_list_tombstones_reply, 0)
                     ->message->list_tombstones_reply;
        found += reply->entries.count;
    }
    return found;
}

Test (sweep, expiry_reads_the_leaves_of_ended_values_once)
{
    rig_t rig;
    s_open (&rig, 256);
    for (unsigned i = 0; i < 100000; i++)
        s_write (&rig, s_place (&rig, i), rig.drive.wall_ms + (i % 50 == 0 ? 1 : 9 * HOUR_MS));
    const expiry_t *expiry = &s_replica (&rig)->expiry;
    s_pass (&rig, HOUR_MS);
    s_walk (&rig);
    uint64_t looked = expiry->sweep.examined;
    cr_assert_eq (expiry->removed, 2000);
    cr_assert_lt (looked, 2400);
    s_pass (&rig, HOUR_MS);
    s_walk (&rig);
    cr_assert_eq (expiry->sweep.examined, looked);
    rig_close (&rig);
}

Test (sweep, the_search_reads_the_leaves_of_old_tombstones)
{
    rig_t rig;
    s_open (&rig, 1);
    for (unsigned i = 0; i < 4000; i++) {
        rig.drive.wall_ms += i == 200 ? HOUR_MS : 0;
        s_write (&rig, s_place (&rig, i), UINT64_MAX);
    }
    const sweep_t *search = &s_replica (&rig)->tombstones.search;
    cr_assert_eq (s_search (&rig, 1), 0, "its purge is under way");
    cr_assert_eq (search->examined, 0);
    cr_assert_eq (s_search (&rig, 0), 200);
    cr_assert_lt (search->examined, 500);
    for (unsigned i = 0; i < 200; i++)
        cr_assert_eq (records_drop (&s_replica (&rig)->records, s_place (&rig, i)), STORE_OK);
    cr_assert_eq (s_search (&rig, 0), 0);
    uint64_t looked = search->examined;
    cr_assert_eq (s_search (&rig, 0), 0);
    cr_assert_eq (search->examined, looked, "the times were raised");
    s_replica (&rig)->settings.grace_s = 1;
    rig.drive.wall_ms += LIMIT_PURGE_AGE_MS;
    cr_assert_eq (s_search (&rig, 0), 3800, "a shorter grace period holds at once");
    rig_close (&rig);
}

Test (sweep, the_search_stops_at_its_limit_of_keys_and_reports_the_purges_needed)
{
    rig_t rig;
    s_open (&rig, 1);
    for (unsigned i = 0; i < 1000; i++)
        s_write (&rig, s_place (&rig, i), i < 900 ? UINT64_MAX : rig.drive.wall_ms + 9 * HOUR_MS);
    rig.drive.wall_ms += HOUR_MS;
    message_t *message = message_new (MESSAGE_list_tombstones);
    message->list_tombstones = (list_tombstones_t){.more = 60, .keys = 200};
    drive_message (&rig.drive, 0, ROLE_ANTIENTROPY, message);
    size_t found = 0;
    list_tombstones_reply_t last = {.goes_on = true};
    for (unsigned step = 0; step < 100 && last.goes_on; step++, drive_tick (&rig.drive, 0))
        for (size_t i = 0; i < drive_sent_count (&rig.drive, MESSAGE_list_tombstones_reply); i++) {
            last = drive_sent (&rig.drive, MESSAGE_list_tombstones_reply, i)
                       ->message->list_tombstones_reply;
            found += last.entries.count;
        }
    cr_assert (found >= 200 && found < 200 + LIMIT_PURGE_COUNT, "%zu keys", found);
    cr_assert (!last.goes_on && !last.ended && !last.disk_low);
    cr_assert_eq (last.needed, 900 + 2 * 100, "one for a tombstone, two for a key that expires");
    rig_close (&rig);
}

Test (sweep, only_the_leaves_with_marks_are_read_to_remove_them)
{
    rig_t rig;
    s_open (&rig, 4);
    records_t *records = &s_replica (&rig)->records;
    for (unsigned i = 0; i < 4000; i++) {
        stored_t record;
        s_write (&rig, s_place (&rig, i), UINT64_MAX);
        if (i < 200 && records_load (records, s_place (&rig, i), &record) == STORE_OK)
            records_set_stable (records, s_place (&rig, i), &record, true);
    }
    s_walk (&rig);
    cr_assert_lt (s_replica (&rig)->tombstones.fixups.examined, 300);
    for (unsigned i = 0; i < 200; i++) {
        stored_t record;
        cr_assert_eq (records_load (records, s_place (&rig, i), &record), STORE_OK);
        cr_assert_eq (record.flags, 0);
    }
    rig_close (&rig);
}

Test (sweep, the_removal_of_marks_ends_even_if_records_follow_the_last_one)
{
    rig_t rig;
    stored_t record;
    s_open (&rig, 1);
    replica_t *replica = s_replica (&rig);
    for (unsigned i = 0; i < 900; i++)
        s_write (&rig, s_crowded (&rig, 0, i), UINT64_MAX);
    cr_assert_eq (records_load (&replica->records, s_crowded (&rig, 0, 0), &record), STORE_OK);
    records_set_stable (&replica->records, s_crowded (&rig, 0, 0), &record, true);
    s_walk (&rig);
    cr_assert_eq (replica->records.stable, 0);
    cr_assert_not (replica->tombstones.fixups.walking);
    rig_close (&rig);
}

/*  The leaf takes many slices, and 300 keys each share a hash. */
Test (sweep, a_write_behind_the_visit_of_a_large_leaf_is_not_forgotten)
{
    rig_t rig;
    s_open (&rig, 1);
    uint64_t start_ms = rig.drive.wall_ms;
    for (unsigned i = 0; i < 900; i++)
        s_write (&rig, s_crowded (&rig, 0, i), start_ms + (i % 9 == 1 ? 1 : 9 * HOUR_MS));
    const expiry_t *expiry = &s_replica (&rig)->expiry;
    s_pass (&rig, HOUR_MS);
    while (expiry->removed == 0)
        drive_tick (&rig.drive, SECOND_US);
    cr_assert (expiry->sweep.walking);
    s_write (&rig, s_crowded (&rig, 0, 0), start_ms + 2 * HOUR_MS);
    s_walk (&rig);
    cr_assert (expiry->removed == 100 && expiry->sweep.examined == 900);
    s_pass (&rig, 2 * HOUR_MS);
    s_walk (&rig);
    cr_assert (expiry->removed == 101 && expiry->sweep.examined == 1800);
    s_pass (&rig, 7 * HOUR_MS);
    s_walk (&rig);
    cr_assert_eq (expiry->removed, 900);
    rig_close (&rig);
}

Test (sweep, partitions_that_are_always_due_leave_the_others_their_turn)
{
    for (uint32_t idle = 0; idle < 4; idle++) {
        rig_t rig;
        s_open (&rig, 4);
        const records_t *records = &s_replica (&rig)->records;
        uint64_t ends_ms = rig.drive.wall_ms + 1;
        s_write (&rig, s_crowded (&rig, idle, 0), ends_ms);
        s_pass (&rig, HOUR_MS);
        for (int turn = 0; turn < 1000 && records->census[idle].ending > 0; turn++) {
            for (uint32_t other = 1; other < 4; other++)
                s_write (&rig, s_crowded (&rig, (idle + other) % 4, 0), ends_ms);
            drive_tick (&rig.drive, SECOND_US);
        }
        cr_assert_eq (records->census[idle].ending, 0);
        rig_close (&rig);
    }
}

static int s_no_room (void *argument, place_t place, const stored_t *header)
{
    (void) argument, (void) place, (void) header;
    return STORE_FULL;
}

/*  Stores 100 values that have ended. Returns a task that finds no room for them. */
static sweep_task_t s_open_ended (rig_t *rig)
{
    s_open (rig, 1);
    for (unsigned i = 0; i < 100; i++)
        s_write (rig, s_place (rig, i), rig->drive.wall_ms + 1);
    s_pass (rig, HOUR_MS);
    return (sweep_task_t){.kind = DUE_ENDS,
                          .span = due_span (rig->drive.wall_ms, UINT64_MAX),
                          .max = 32,
                          .work = s_no_room};
}

Test (sweep, what_does_not_fit_on_the_disk_stays_due)
{
    rig_t rig;
    sweep_task_t task = s_open_ended (&rig);
    sweep_t sweep = {.walking = true};
    cr_assert_eq (sweep_slice (&sweep, &s_replica (&rig)->records, &task), STORE_FULL);
    cr_assert_not (sweep.walking);
    s_walk (&rig);
    cr_assert_eq (s_replica (&rig)->expiry.removed, 100);
    rig_close (&rig);
}

/*  Ends the reads that are under way, and tells the replica. */
static void s_end_reads (rig_t *rig)
{
    while (memory_store_reads (rig->store) > 0)
        memory_store_end_read (rig->store, 0);
    cr_assert_null (replica_role.unpark (rig->drive.core, rig->drive.now_us));
}

Test (sweep, a_slice_asks_for_all_its_leaves_at_once_and_changes_nothing)
{
    rig_t rig;
    sweep_task_t task = s_open_ended (&rig);
    memory_store_set_cold_share (rig.store, 1024, 1);
    sweep_t sweep = {.walking = true};
    cr_assert_eq (sweep_slice (&sweep, &s_replica (&rig)->records, &task), STORE_COLD);
    cr_assert (sweep.walking && store_noted (rig.store) == 32);
    store_forget_noted (rig.store);
    memory_store_set_cold_share (rig.store, 40, 1);
    for (int i = 0; i < 200; i++) {
        drive_tick (&rig.drive, SECOND_US);
        s_end_reads (&rig);
    }
    cr_assert_eq (s_replica (&rig)->expiry.removed, 100);
    cr_assert_eq (s_replica (&rig)->expiry.sweep.examined, 100);
    rig_close (&rig);
}

Test (sweep, a_step_of_a_purge_waits_until_all_its_keys_are_in_memory)
{
    rig_t rig;
    s_open (&rig, 1);
    replica_t *replica = s_replica (&rig);
    message_t *message = message_new (MESSAGE_purge);
    purge_t *purge = &message->purge;
    purge->step = PURGE_PREPARE;
    purge->versions = rig_versions (9, 9, 9);
    purge->entries =
        (purge_entry_list_t){.items = memory_new (50, sizeof (purge_entry_t)), .count = 50};
    for (unsigned i = 0; i < 50; i++) {
        place_t place = s_place (&rig, i);
        s_write (&rig, place, UINT64_MAX);
        purge->entries.items[i] =
            (purge_entry_t){.key = bytes_copy (place.key.data, place.key.size),
                            .idle = {memory_new (1, sizeof (dot_t)), 1}};
    }
    memory_store_set_cold_share (rig.store, 512, 1);
    replica->effects = &rig.drive.effects;
    cr_assert_eq (tombstones_purge (replica, &(event_t){.message = message}), STORE_COLD);
    cr_assert_gt (store_noted (rig.store), 10, "their reads overlap");
    cr_assert_eq (replica->flushes.count, 0);
    store_forget_noted (rig.store);
    memory_store_set_cold_share (rig.store, 0, 1);
    cr_assert_eq (tombstones_purge (replica, &(event_t){.message = message}), STORE_OK);
    cr_assert_eq (replica->flushes.count, 1);
    message_destroy (&message);
    rig_close (&rig);
}

Test (sweep, the_search_ends_whatever_room_its_replies_have_left)
{
    for (unsigned count = 1000; count < 1032; count++) {
        rig_t rig;
        s_open (&rig, 1);
        for (unsigned i = 0; i < 2 * count; i++) {
            rig.drive.wall_ms += i == count ? HOUR_MS : 0;
            s_write (&rig, s_place (&rig, i), UINT64_MAX);
        }
        for (unsigned i = 0; i < count; i += 7) /* Their leaves stay due, so slices find fewer. */
            cr_assert_eq (records_drop (&s_replica (&rig)->records, s_place (&rig, i)), STORE_OK);
        cr_assert_eq (s_search (&rig, 0), count - (count + 6) / 7);
        rig_close (&rig);
    }
}
