/*  test_rebuild.c - own slots that have lost their data: their sources, their waits, and the rows
 *  that the sources get first.
 */
#include "antientropy_rig.h"

/*  Three nodes and one partition; slot 0 is this node's. Nodes 2 and 3 hold own and shared keys. */
static void s_open (rig_t *rig, slot_phase_t phase, unsigned count)
{
    rig_open (rig, 1, 3, 3);
    for (unsigned i = 0; i < count; i++) {
        if (i % 3 != 0)
            rig_write (rig, 2, i, 1);
        if (i % 3 != 1)
            rig_write (rig, 3, i, i % 3 == 2 ? 3 : 1);
    }
    rig_phase (rig, 0, 0, phase);
}

static bool s_has (const rig_t *rig, uint64_t node, unsigned index, size_t siblings)
{
    char text[32];
    const item_t *item = fake_find (&rig->nodes[node], fake_key (index, text));
    if (item == NULL)
        return false;
    object_t object;
    cr_assert_eq (object_decode (item->state, &object), 0);
    size_t count = object.siblings.count;
    object_clear (&object);
    return count == siblings;
}

static void s_check_whole (const rig_t *rig, unsigned count)
{
    cr_assert_eq (rig->nodes[1].count, count);
    for (unsigned i = 0; i < count; i++)
        cr_assert (s_has (rig, 1, i, i % 3 == 2 ? 2 : 1), "key%u", i);
}

/*  Until gossip is told, or the time is over. */
static void s_run (rig_t *rig, unsigned seconds)
{
    for (unsigned i = 0; i < seconds && rig->rebuilt.count == 0; i++) {
        rig_peers (rig);
        rig_run (rig, 1 * SECOND);
    }
}

/*  In that time gossip is told, and all is here. */
static void s_check_rebuilt (rig_t *rig, unsigned seconds, unsigned count)
{
    s_run (rig, seconds);
    cr_assert_gt (rig->rebuilt.count, 0);
    s_check_whole (rig, count);
}

Test (rebuild, a_slot_merges_from_all_others_before_it_is_rebuilt)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 900);
    rig_write (&rig, 1, 5000, 1); /* a write that came since */
    rig_start (&rig);
    s_run (&rig, 1);
    cr_assert_gt (rig.rebuilt.count, 0, "without a rest");
    cr_assert_eq (rig.rebuilt.items[0].id.partition, 0);
    cr_assert_eq (rig.rebuilt.items[0].id.slot, 0);
    cr_assert_eq (rig.rebuilt.items[0].version, 2);
    cr_assert (s_has (&rig, 1, 5000, 1));
    cr_assert_eq (rig.nodes[1].count, 901);
    for (unsigned i = 0; i < 900; i++)
        cr_assert (s_has (&rig, 1, i, i % 3 == 2 ? 2 : 1));
    cr_assert_eq (rig.nodes[2].replicates + rig.nodes[3].replicates, 0, "one way");
    rig_close (&rig);
}

Test (rebuild, what_both_have_is_fetched_once)
{
    rig_t rig;
    rig_open (&rig, 1, 3, 3);
    fake_fill (&rig.nodes[2], 2000);
    fake_fill (&rig.nodes[3], 2000);
    rig_phase (&rig, 0, 0, SLOT_REBUILD);
    rig_start (&rig);
    s_run (&rig, 1);
    cr_assert_eq (rig.nodes[1].replicates, 2000);
    cr_assert (rig_equal (&rig, 1, 2));
    cr_assert (rig.nodes[2].asked[MESSAGE_fetch] == 0 || rig.nodes[3].asked[MESSAGE_fetch] == 0);
    rig_close (&rig);
}

Test (rebuild, a_source_has_the_rows_before_it_shows_anything)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 30);
    rig_start (&rig);
    s_run (&rig, 1);
    for (uint64_t node = 2; node <= 3; node++) {
        const slot_list_t *rows = &rig.nodes[node].rows;
        cr_assert_eq (rows->count, 3, "all of the partition");
        cr_assert_eq (rows->items[0].slot, 0);
        cr_assert_eq (rows->items[0].version, 2);
        cr_assert_eq (rows->items[0].phase, SLOT_REBUILD);
    }
    rig_close (&rig);
}

/*  Starts the rig. The slot is reported as complete only after the replica here has flushed. */
static void s_check_waits_for_flush (rig_t *rig)
{
    rig->nodes[1].writes = true;
    rig_start (rig);
    s_run (rig, 10);
    cr_assert_eq (rig->rebuilt.count, 0);
    rig->nodes[1].writes = false;
    s_run (rig, 5);
    cr_assert_gt (rig->rebuilt.count, 0);
}

Test (rebuild, what_was_found_equal_is_on_our_disk_first)
{
    rig_t rig;
    rig_open (&rig, 1, 3, 3);
    for (uint64_t node = 1; node <= 3; node++)
        fake_fill (&rig.nodes[node], 100); /* ours came by other ways, and is not flushed yet */
    rig_phase (&rig, 0, 0, SLOT_REBUILD);
    s_check_waits_for_flush (&rig);
    rig_close (&rig);
}

/*  The giver drops its records when the slot is reported as complete. */
Test (rebuild, a_moving_slot_is_complete_only_after_the_flush)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 2);
    rig_slot (&rig, 0, 0)->owner = 2;
    rig_slot (&rig, 0, 0)->pending = 1;
    for (uint64_t node = 1; node <= 2; node++)
        fake_fill (&rig.nodes[node], 100);
    s_check_waits_for_flush (&rig);
    rig_close (&rig);
}

Test (rebuild, one_that_is_being_rebuilt_itself_is_a_source)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 300);
    rig_phase (&rig, 0, 1, SLOT_REBUILD);
    rig_phase (&rig, 0, 2, SLOT_DOUBT);
    rig_start (&rig);
    s_check_rebuilt (&rig, 1, 300);
    rig_close (&rig);
}

Test (rebuild, it_waits_for_an_owner_that_is_away)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 300);
    rig.reachable = 1u << 2;
    rig_start (&rig);
    s_run (&rig, 60);
    cr_assert_eq (rig.rebuilt.count, 0);
    cr_assert_eq (rig.nodes[1].count, 200, "what the other has it has taken");
    rig.reachable = 1u << 2 | 1u << 3;
    s_check_rebuilt (&rig, 2, 300);
    rig_close (&rig);
}

Test (rebuild, in_doubt_it_does_not)
{
    rig_t rig;
    s_open (&rig, SLOT_DOUBT, 300);
    rig.reachable = 1u << 2;
    rig_start (&rig);
    s_run (&rig, 2);
    cr_assert_gt (rig.rebuilt.count, 0);
    cr_assert_eq (rig.nodes[1].count, 200);
    rig_close (&rig);
}

Test (rebuild, in_doubt_it_merges_from_those_in_reach)
{
    rig_t rig;
    s_open (&rig, SLOT_DOUBT, 300);
    rig.nodes[3].refuses = true;
    rig_start (&rig);
    s_run (&rig, 30);
    cr_assert_eq (rig.rebuilt.count, 0, "its trees are not built yet");
    rig.nodes[3].refuses = false;
    s_check_rebuilt (&rig, 2, 300);
    rig_close (&rig);
}

Test (rebuild, in_doubt_it_listens_a_while_before_it_takes_anyone_for_away)
{
    rig_t rig;
    s_open (&rig, SLOT_DOUBT, 300);
    rig.ring->snapshot.heard = false;
    rig.reachable = 0;
    rig_start (&rig);
    s_run (&rig, 3);
    cr_assert_eq (rig.rebuilt.count, 0, "it has just started");
    s_run (&rig, 5);
    cr_assert_gt (rig.rebuilt.count, 0);
    rig_close (&rig);
}

Test (rebuild, a_vacant_slot_counts_once_all_have_been_heard)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 300);
    rig_slot (&rig, 0, 2)->owner = 0;
    rig_slot (&rig, 0, 2)->version++;
    rig.ring->snapshot.heard = false;
    rig_start (&rig);
    s_run (&rig, 30);
    cr_assert_eq (rig.rebuilt.count, 0, "it may be filled in a table that we have not seen");
    cr_assert_eq (rig.nodes[3].asked[MESSAGE_branches], 0);
    rig.ring->snapshot.heard = true;
    rig_snapshot (&rig);
    s_run (&rig, 2);
    cr_assert_gt (rig.rebuilt.count, 0);
    cr_assert_eq (rig.nodes[1].count, 200);
    rig_close (&rig);
}

Test (rebuild, a_full_table_needs_not_be_heard)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 300);
    rig.ring->snapshot.heard = false;
    rig_start (&rig);
    s_check_rebuilt (&rig, 2, 300);
    rig_close (&rig);
}

Test (rebuild, a_slot_of_one_that_has_left_is_vacant)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 300);
    rig.ring->snapshot.members.items[2].state = MEMBER_REMOVED;
    rig_start (&rig);
    s_run (&rig, 2);
    cr_assert_gt (rig.rebuilt.count, 0);
    cr_assert_eq (rig.nodes[3].asked[MESSAGE_branches], 0);
    rig_close (&rig);
}

/*  Node 3 has vacated its slot, and hands its records over after this node has merged from node
 *  2. */
Test (rebuild, it_waits_for_what_a_leaving_member_had)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 300);
    rig_slot (&rig, 0, 2)->owner = 0;
    rig_slot (&rig, 0, 2)->version++;
    rig.ring->snapshot.members.items[2].state = MEMBER_LEAVING;
    rig_start (&rig);
    s_run (&rig, 30);
    cr_assert_eq (rig.rebuilt.count, 0, "it has not left");
    cr_assert_eq (rig.nodes[1].count, 200, "what the other has it has taken");
    for (unsigned i = 0; i < 300; i++)
        if (i % 3 != 1)
            rig_write (&rig, 2, i, i % 3 == 2 ? 3 : 1);
    rig.ring->snapshot.members.items[2].state = MEMBER_LEFT;
    rig_snapshot (&rig);
    s_check_rebuilt (&rig, 2, 300);
    rig_close (&rig);
}

Test (rebuild, alone_it_is_rebuilt_at_once)
{
    rig_t rig;
    rig_open (&rig, 4, 3, 1);
    rig.reachable = 0;
    rig_phase (&rig, 2, 0, SLOT_DOUBT);
    rig_start (&rig);
    rig_run (&rig, 100 * MS);
    cr_assert_eq (rig.rebuilt.count, 1);
    cr_assert_eq (rig.rebuilt.items[0].id.partition, 2);
    rig_close (&rig);
}

Test (rebuild, gossip_is_told_each_second_until_the_ring_shows_it)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 30);
    rig_start (&rig);
    rig_run (&rig, 5500 * MS);
    cr_assert_eq (rig.rebuilt.count, 6);
    rig_phase (&rig, 0, 0, SLOT_READY);
    rig_snapshot (&rig);
    rig_run (&rig, 5 * SECOND);
    cr_assert_eq (rig.rebuilt.count, 6);
    cr_assert_eq (rig.progress->repair_progress.slots.count, 0);
    rig_close (&rig);
}

Test (rebuild, another_version_begins_anew)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 300);
    rig.reachable = 1u << 2;
    rig_start (&rig);
    s_run (&rig, 10);
    rig_write (&rig, 2, 301, 1);
    rig.reachable = 1u << 2 | 1u << 3;
    rig_phase (&rig, 0, 0, SLOT_REBUILD);
    rig_snapshot (&rig);
    s_run (&rig, 2);
    cr_assert_gt (rig.rebuilt.count, 0);
    cr_assert_eq (rig.rebuilt.items[0].version, 3);
    cr_assert (s_has (&rig, 1, 301, 1), "what was merged under the former does not count");
    rig_close (&rig);
}

/*  The slot is lost again while its states are under way. */
static void s_lose_again (void *argument)
{
    rig_t *rig = argument;
    rig_phase (rig, 0, 0, SLOT_REBUILD);
}

Test (rebuild, another_version_in_the_middle_begins_anew)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 300);
    rig.nodes[2].before_fetch = s_lose_again;
    rig_start (&rig);
    rig_snapshot (&rig);
    for (unsigned i = 0; i < 3; i++)
        rig_run (&rig, 1 * SECOND);
    cr_assert_eq (rig.rebuilt.items[rig.rebuilt.count - 1].version, 3);
    s_check_whole (&rig, 300);
    rig_close (&rig);
}

Test (rebuild, lost_answers_and_refusals_are_made_up_for)
{
    for (size_t one_in = 2; one_in <= 11; one_in += 3) {
        rig_t rig;
        s_open (&rig, SLOT_REBUILD, 600);
        rig.nodes[1].loses_one_in = rig.nodes[2].loses_one_in = one_in;
        rig.nodes[3].refuses = true;
        rig_start (&rig);
        s_run (&rig, 30);
        cr_assert_eq (rig.rebuilt.count, 0);
        rig.nodes[1].loses_one_in = rig.nodes[2].loses_one_in = one_in + 9;
        rig.nodes[3].refuses = false;
        s_run (&rig, 300);
        cr_assert_gt (rig.rebuilt.count, 0, "%zu", one_in);
        s_check_whole (&rig, 600);
        rig_close (&rig);
    }
}

Test (rebuild, a_source_that_goes_in_the_middle_is_taken_up_again)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 3000);
    rig.nodes[1].holds = true;
    rig_start (&rig);
    rig_run (&rig, 500 * MS);
    cr_assert_gt (rig.held_count, 0);
    rig.reachable = 0;
    rig_peers (&rig);
    rig.nodes[1].holds = false;
    rig_release (&rig);
    rig_run (&rig, 5 * SECOND);
    cr_assert_eq (rig.rebuilt.count, 0);
    rig.reachable = 1u << 2 | 1u << 3;
    s_check_rebuilt (&rig, 3, 3000);
    rig_close (&rig);
}

Test (rebuild, the_next_states_are_fetched_while_the_last_are_being_stored)
{
    rig_t rig;
    rig_open (&rig, 1, 2, 2);
    fake_fill (&rig.nodes[2], 5000);
    rig_phase (&rig, 0, 0, SLOT_REBUILD);
    rig.nodes[1].holds = true;
    rig_start (&rig);
    cr_assert_geq (rig.nodes[2].asked[MESSAGE_fetch], 1);
    cr_assert_gt (rig.held_count, 100);
    rig.nodes[1].holds = false;
    rig_release (&rig);
    rig_run (&rig, 1 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2));
    cr_assert_leq (rig.held_max, 512);
    rig_close (&rig);
}

/*  Sets the phase of each slot of node 1, in a cluster of two. */
static void s_phase_all (rig_t *rig, uint32_t partitions, uint8_t phase)
{
    for (uint32_t p = 0; p < partitions; p++)
        rig_phase (rig, p, rig_slot (rig, p, 0)->owner == 1 ? 0 : 1, phase);
}

Test (rebuild, with_few_slices_large_slots_are_copied_one_by_one_in_small_steps)
{
    rig_t rig;
    rig_open (&rig, 4, 2, 2);
    fake_fill (&rig.nodes[2], 2000);
    s_phase_all (&rig, 4, SLOT_REBUILD);
    rig_allow (&rig, 1, false, false);
    rig_start (&rig);
    while (rig.rebuilt.count == 0)
        rig_run (&rig, 1 * MS);
    cr_assert_lt (rig.nodes[1].count, 700, "%zu are not about a quarter", rig.nodes[1].count);
    cr_assert_geq (rig.nodes[2].asked[MESSAGE_fetch], rig.nodes[1].count / 8);
    rig_run (&rig, 3 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2));
    rig_close (&rig);
}

Test (rebuild, a_finished_slot_is_reported_while_too_many_others_run)
{
    rig_t rig;
    rig_open (&rig, 4, 2, 2);
    for (unsigned i = 0; i < 8000; i++) {
        char text[32];
        if (i < 400 || ring_partition (4, hash_bytes (fake_key (i, text))) != 0)
            rig_write (&rig, 2, i, 1);
    }
    s_phase_all (&rig, 4, SLOT_REBUILD);
    rig_allow (&rig, 8, false, false);
    rig_start (&rig);
    rig_allow (&rig, 1, false, false);
    while (rig.rebuilt.count == 0)
        rig_run (&rig, 1 * MS);
    cr_assert_lt (rig.nodes[1].count, rig.nodes[2].count / 2);
    rig_close (&rig);
}

/*  Of 64 slots in this phase, the first `large` lack 500 keys each, and the last one lacks
 *  three. */
static void s_check_overtaking (slot_phase_t phase, uint32_t large)
{
    rig_t rig;
    rig_open (&rig, 64, 2, 2);
    for (unsigned i = 0, few = 0; i < 64 * 500; i++) {
        char text[32];
        uint32_t partition = ring_partition (64, hash_bytes (fake_key (i, text)));
        if (partition < large || (partition == 63 && few++ < 3))
            rig_write (&rig, 2, i, 1);
    }
    s_phase_all (&rig, 64, (uint8_t) phase);
    rig_allow (&rig, 1, false, false);
    rig_start (&rig);
    rig_run (&rig, 100 * MS);
    cr_assert_eq (rig.rebuilt.count, 64 - large);
    for (size_t i = 0; i < rig.rebuilt.count; i++)
        cr_assert_geq (rig.rebuilt.items[i].id.partition, large);
    rig_run (&rig, 15 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2), "those that were put off follow");
    rig_close (&rig);
}

Test (rebuild, slots_that_lack_little_do_not_wait_behind_large_copies)
{
    s_check_overtaking (SLOT_DOUBT, 1);
    s_check_overtaking (SLOT_DOUBT, 30);
    s_check_overtaking (SLOT_REBUILD, 2);
}

/*  With one slice, each of these values uses up the rate limit for 1.5 s. */
Test (rebuild, large_values_give_way_to_small_copies)
{
    rig_t rig;
    rig_open (&rig, 64, 2, 2);
    bytes_t value = bytes_own (memory_new (1000000, 1), 1000000);
    for (unsigned i = 0, large = 0; large < 12; i++) {
        char text[32];
        bytes_t key = fake_key (i, text);
        if (ring_partition (64, hash_bytes (key)) == 0) {
            bytes_t state = drive_state (&(uint64_t){10}, 1, value);
            fake_merge (&rig.nodes[2], key, state);
            bytes_clear (&state);
            large++;
        } else if (i < 200)
            rig_write (&rig, 2, i, 1);
    }
    bytes_clear (&value);
    s_phase_all (&rig, 64, SLOT_DOUBT);
    rig_allow (&rig, 1, false, false);
    rig_start (&rig);
    rig_run (&rig, 5 * SECOND);
    uint64_t rebuilt = 0;
    for (size_t i = 0; i < rig.rebuilt.count; i++)
        rebuilt |= (uint64_t) 1 << rig.rebuilt.items[i].id.partition;
    cr_assert_eq (rebuilt, ~(uint64_t) 1);
    rig_run (&rig, 20 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2));
    rig_close (&rig);
}

/*  The comparisons that begin at once, after many slots that lacked nothing or were refused. Eight
 *  of them are trials. */
static size_t s_side_by_side (uint32_t slices, bool refused)
{
    rig_t rig;
    rig_open (&rig, 256, 2, 2);
    s_phase_all (&rig, 256, SLOT_DOUBT);
    rig_allow (&rig, slices, false, false);
    rig.nodes[2].refuses = refused;
    rig_start (&rig);
    cr_assert_eq (rig.rebuilt.count, refused ? 0 : 256);
    rig.nodes[2].loses = true;
    size_t before = rig.posted;
    s_phase_all (&rig, 256, SLOT_DOUBT);
    rig_snapshot (&rig);
    size_t requests = rig.posted - before;
    rig_close (&rig);
    return requests / 2; /* each side gets one */
}

Test (rebuild, slots_that_lack_nothing_are_compared_side_by_side)
{
    cr_assert_eq (s_side_by_side (1, false), 16 + 8);
    cr_assert_eq (s_side_by_side (LIMIT_SLICES_COUNT, false), 64 + 8);
    cr_assert_eq (s_side_by_side (LIMIT_SLICES_COUNT, true), 16 + 8);
}

Test (rebuild, many_slots_are_rebuilt_soon)
{
    rig_t rig;
    rig_open (&rig, 8192, 3, 3);
    for (unsigned i = 0; i < 3000; i++)
        rig_write (&rig, 2 + i % 2, i, 1);
    for (uint32_t p = 0; p < 8192; p++)
        for (uint8_t slot = 0; slot < 3; slot++)
            if (rig_slot (&rig, p, slot)->owner == 1)
                rig_phase (&rig, p, slot, SLOT_REBUILD);
    rig_start (&rig);
    rig_run (&rig, 1 * SECOND);
    cr_assert_eq (rig.nodes[1].count, 3000);
    cr_assert_geq (rig.rebuilt.count, 8192, "%zu", rig.rebuilt.count);
    cr_assert_eq (rig.progress->repair_progress.slots.count, 8192);
    rig_close (&rig);
}

Test (rebuild, paused_it_waits_and_resumed_it_goes_on)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 600);
    rig_allow (&rig, LIMIT_SLICES_COUNT, false, true);
    rig_start (&rig);
    s_run (&rig, 30);
    cr_assert_eq (rig.nodes[1].count, 0);
    rig_allow (&rig, 1, true, false);
    s_check_rebuilt (&rig, 30, 600);
    rig_close (&rig);
}

Test (rebuild, it_says_how_far_it_has_come)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 300);
    rig.nodes[1].holds = true;
    rig_start (&rig);
    rig_run (&rig, 1500 * MS);
    const rebuilding_list_t *slots = &rig.progress->repair_progress.slots;
    cr_assert_eq (slots->count, 1);
    cr_assert (slots->items[0].from == 2 || slots->items[0].from == 3);
    cr_assert_eq (slots->items[0].done, 0);
    cr_assert_gt (slots->items[0].total, 0);
    rig.nodes[1].holds = false;
    rig_release (&rig);
    rig_run (&rig, 2 * SECOND);
    slots = &rig.progress->repair_progress.slots;
    cr_assert_eq (slots->items[0].done, 400, "two thirds of them from each");
    cr_assert_eq (slots->items[0].total, 400);
    rig_phase (&rig, 0, 0, SLOT_READY);
    rig_snapshot (&rig);
    cr_assert_eq (strncmp (rig.transfers, "rebuild node", 12), 0, "%s", rig.transfers);
    cr_assert_not_null (strstr (rig.transfers, "done node"), "%s", rig.transfers);
    cr_assert_not_null (strstr (rig.transfers, " 400/400;"), "%s", rig.transfers);
    rig_close (&rig);
}

Test (rebuild, the_only_replica_of_a_region_merges_from_each_other_region)
{
    rig_t rig;
    s_open (&rig, SLOT_REBUILD, 30);
    for (uint8_t slot = 1; slot < 3; slot++)
        rig_slot (&rig, 0, slot)->region = slot;
    rig_start (&rig);
    s_check_rebuilt (&rig, 3, 30);
    rig_close (&rig);
}
