/*  test_antientropy.c - comparisons cost little if nothing differs, and make replicas equal. They
 *  survive lost and refused answers, peers that go, and pauses.
 */
#include "antientropy_rig.h"

/*  Both nodes get `count` keys in the same state. */
static void s_fill (rig_t *rig, unsigned count)
{
    fake_fill (&rig->nodes[1], count);
    fake_fill (&rig->nodes[2], count);
}

static size_t s_asked (const rig_t *rig, message_type_t type)
{
    size_t asked = 0;
    for (size_t node = 0; node < RIG_NODES; node++)
        asked += rig->nodes[node].asked[type];
    return asked;
}

static void s_forget_asked (rig_t *rig)
{
    for (size_t node = 0; node < RIG_NODES; node++)
        memset (rig->nodes[node].asked, 0, sizeof rig->nodes[node].asked);
    rig->bytes = 0;
}

/* ---- what it costs ---- */

Test (antientropy, equal_trees_cost_one_question_to_each_side)
{
    rig_t rig;
    rig_open (&rig, 16, 2, 2);
    s_fill (&rig, 1000);
    rig_start (&rig);
    rig_run (&rig, 5 * SECOND);
    cr_assert_eq (rig.nodes[1].asked[MESSAGE_roots], 1, "all partitions at once");
    cr_assert_eq (rig.nodes[2].asked[MESSAGE_roots], 1);
    cr_assert_eq (rig.posted, 2, "and nothing else");
    cr_assert_eq (rig.progress->repair_progress.exchanges, 16);
    cr_assert_eq (rig.progress->repair_progress.repairs, 0);
    cr_assert_eq (rig.repairs, 0);
    rig_close (&rig);
}

Test (antientropy, the_cost_goes_with_the_differences)
{
    rig_t rig;
    rig_open (&rig, 1, 2, 2);
    s_fill (&rig, 50000);
    for (unsigned i = 0; i < 10; i++)
        rig_write (&rig, 1 + i % 2, i * 4999, 3);
    uint64_t data = 0;
    for (size_t i = 0; i < rig.nodes[1].count; i++)
        data += rig.nodes[1].items[i].key.size + rig.nodes[1].items[i].state.size;
    uint64_t began_us = rig.drive.now_us;
    rig_start (&rig);
    while (!rig_equal (&rig, 1, 2)) {
        cr_assert_lt (rig.drive.now_us - began_us, 3 * SECOND);
        rig_run (&rig, 100 * MS);
    }
    rig_run (&rig, 1 * SECOND);
    cr_assert_lt (rig.bytes, data / 100, "%u of %u bytes", (unsigned) rig.bytes, (unsigned) data);
    cr_assert_eq (rig.progress->repair_progress.repairs, 10);
    cr_assert_eq (rig.progress->repair_progress.exchanges, 1);
    cr_assert_eq (rig.repairs, 1);
    cr_assert_eq (rig.repaired, 10);
    rig_close (&rig);
}

Test (antientropy, many_partitions_take_no_slow_steps)
{
    rig_t rig;
    rig_open (&rig, 65536, 3, 3);
    rig_start (&rig);
    rig_run (&rig, 10 * SECOND);
    cr_assert_eq (rig.progress->repair_progress.exchanges, 2 * 65536);
    cr_assert_eq (rig.posted, 2 * 2 * 65536 / LIMIT_ROOTS_COUNT, "full messages");
    size_t posted = rig.posted;
    rig_run (&rig, 500 * SECOND);
    cr_assert_eq (rig.posted, posted, "nothing before the interval is over");
    rig_run (&rig, 200 * SECOND);
    cr_assert_eq (rig.progress->repair_progress.exchanges / (2 * 65536), 2);
    rig_close (&rig);
}

/* ---- what it mends ---- */

/*  Keys that differ in each way: only here, only there, newer here, newer there, and concurrent. */
static void s_scatter (rig_t *rig, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        unsigned kind = i % 7;
        if (kind != 1)
            rig_write (rig, 1, i, kind == 2 ? 3 : kind == 4 ? 5 : 1);
        if (kind != 0)
            rig_write (rig, 2, i, kind == 3 ? 3 : kind == 4 ? 9 : 1);
    }
}

/*  The number of those keys. */
static unsigned s_scattered (unsigned count)
{
    unsigned differ = 0;
    for (unsigned i = 0; i < count; i++)
        differ += i % 7 < 5;
    return differ;
}

/*  Two replicas that differ in so many keys, more or less. */
static void s_open_scattered (rig_t *rig, uint32_t partitions, unsigned count)
{
    rig_open (rig, partitions, 2, 2);
    s_scatter (rig, count);
}

/*  The same, and a comparison of them is under way. */
static void s_open_comparing (rig_t *rig, uint32_t partitions, unsigned count)
{
    s_open_scattered (rig, partitions, count);
    rig_start (rig);
    rig_run (rig, 1200 * MS);
    cr_assert_gt (s_asked (rig, MESSAGE_branches), 0);
}

/*  Checks that no node gets a request for so long. */
static void s_check_silent (rig_t *rig, uint64_t seconds)
{
    s_forget_asked (rig);
    rig_run (rig, seconds * SECOND);
    cr_assert_eq (s_asked (rig, MESSAGE_roots) + s_asked (rig, MESSAGE_branches) +
                      s_asked (rig, MESSAGE_leaves),
                  0);
}

static void s_check_mended (rig_t *rig, unsigned count, uint64_t seconds)
{
    for (uint64_t i = 0; i < seconds && !rig_equal (rig, 1, 2); i++) {
        rig_peers (rig);
        rig_run (rig, 1 * SECOND);
    }
    rig_run (rig, 2 * SECOND);
    cr_assert (rig_equal (rig, 1, 2));
    cr_assert_eq (rig->nodes[1].count, count);
}

Test (antientropy, replicas_that_differ_end_equal)
{
    static const uint32_t partitions[] = {1, 4, 1024, 2048, 32768};
    for (size_t i = 0; i < sizeof partitions / sizeof *partitions; i++) {
        rig_t rig;
        s_open_scattered (&rig, partitions[i], 2000);
        rig_start (&rig);
        s_check_mended (&rig, 2000, 200);
        cr_assert_eq (rig.progress->repair_progress.repairs, s_scattered (2000), "%u",
                      partitions[i]);
        cr_assert_eq (rig.repaired, s_scattered (2000));
        rig_close (&rig);
    }
}

Test (antientropy, only_what_a_side_lacks_is_sent_to_it)
{
    rig_t rig;
    s_open_scattered (&rig, 1, 700);
    rig_start (&rig);
    s_check_mended (&rig, 700, 20);
    cr_assert_eq (rig.nodes[1].replicates, 300, "there alone, newer there, both");
    cr_assert_eq (rig.nodes[2].replicates, 300);
    rig_close (&rig);
}

Test (antientropy, answers_that_cover_little_are_asked_on_from)
{
    rig_t rig;
    s_open_scattered (&rig, 1, 400);
    rig.nodes[1].covers = 7;
    rig.nodes[2].covers = 3;
    rig_start (&rig);
    s_check_mended (&rig, 400, 20);
    cr_assert_eq (rig.progress->repair_progress.repairs, s_scattered (400));
    rig_close (&rig);
}

Test (antientropy, a_write_on_its_way_is_not_taken_for_a_difference)
{
    rig_t rig;
    rig_open (&rig, 1, 2, 2);
    s_fill (&rig, 1000);
    rig_write (&rig, 1, 7, 3);
    rig_start (&rig);
    rig_run (&rig, 1500 * MS);
    cr_assert_gt (s_asked (&rig, MESSAGE_branches), 0);
    rig_write (&rig, 2, 7, 3); /* it arrives during the rest */
    rig_write (&rig, 1, 8, 3); /* and another has begun elsewhere */
    rig_run (&rig, 3 * SECOND);
    cr_assert_eq (s_asked (&rig, MESSAGE_leaves), 0);
    cr_assert_eq (rig.progress->repair_progress.exchanges, 1);
    cr_assert_eq (rig.progress->repair_progress.repairs, 0);
    rig_close (&rig);
}

/*  Writes to keys that were listed, and to others. */
static void s_write_on (void *argument)
{
    rig_t *rig = argument;
    for (unsigned i = 0; i < 50; i++) {
        rig_write (rig, 1, i, 0x31);
        rig_write (rig, 2, i, 0x53);
        rig_write (rig, 1, 5000 + i, 1);
        rig_write (rig, 2, 5000 + i, 1);
    }
}

Test (antientropy, keys_that_are_written_meanwhile_lose_nothing)
{
    rig_t rig;
    s_open_scattered (&rig, 1, 500);
    rig.nodes[2].before_fetch = s_write_on;
    rig_start (&rig);
    s_check_mended (&rig, 550, 700); /* later writes wait for the next comparison */
    object_t object;
    cr_assert_eq (object_decode (fake_find (&rig.nodes[1], bytes_text ("key0"))->state, &object),
                  0);
    cr_assert_eq (object.siblings.count, 5, "of both, each of them");
    object_clear (&object);
    rig_close (&rig);
}

Test (antientropy, large_states_are_fetched_a_few_at_a_time)
{
    rig_t rig;
    rig_open (&rig, 1, 2, 2);
    uint64_t actor = 1;
    for (unsigned i = 0; i < 12; i++) {
        char key[32];
        snprintf (key, sizeof key, "key%u", i);
        bytes_t value = bytes_own (memory_new (1u << 20, 1), 1u << 20);
        fake_set (&rig.nodes[2], bytes_text (key), drive_state (&actor, 1, value));
        bytes_clear (&value);
    }
    rig.nodes[1].holds = true;
    rig_start (&rig);
    rig_run (&rig, 3 * SECOND);
    cr_assert_eq (rig.held_count, 3, "4 MB are on their way at most");
    rig_release (&rig);
    rig.nodes[1].holds = false;
    s_check_mended (&rig, 12, 10);
    rig_close (&rig);
}

/* ---- what goes wrong ---- */

Test (antientropy, lost_answers_are_made_up_for)
{
    for (size_t one_in = 2; one_in <= 11; one_in += 3) {
        rig_t rig;
        s_open_scattered (&rig, 4, 300);
        rig.nodes[1].loses_one_in = rig.nodes[2].loses_one_in = one_in;
        rig_start (&rig);
        for (unsigned i = 0; i < 20; i++) {
            rig_peers (&rig);
            rig_run (&rig, 5 * SECOND);
        }
        rig.nodes[1].loses_one_in = rig.nodes[2].loses_one_in = 0;
        s_check_mended (&rig, 300, 100);
        rig_close (&rig);
    }
}

Test (antientropy, a_peer_that_refuses_is_asked_ever_more_seldom)
{
    rig_t rig;
    s_open_scattered (&rig, 4, 100);
    rig.nodes[2].refuses = true;
    rig_start (&rig);
    rig_run (&rig, 10 * SECOND);
    size_t first = rig.nodes[2].asked[MESSAGE_roots];
    cr_assert (first >= 3 && first <= 5 * 4, "%zu", first);
    rig_run (&rig, 90 * SECOND);
    rig.nodes[2].asked[MESSAGE_roots] = 0;
    rig_run (&rig, 100 * SECOND);
    cr_assert_leq (rig.nodes[2].asked[MESSAGE_roots], 4 * 2);
    cr_assert_eq (s_asked (&rig, MESSAGE_branches), 0, "without a root there is nothing to do");
    rig.nodes[2].refuses = false;
    s_check_mended (&rig, 100, 100);
    rig_close (&rig);
}

Test (antientropy, a_peer_that_goes_is_left_alone_and_served_when_it_is_back)
{
    rig_t rig;
    s_open_comparing (&rig, 4, 300);
    rig.reachable = 0;
    rig_peers (&rig);
    s_check_silent (&rig, 700);
    cr_assert_not (rig_equal (&rig, 1, 2));
    rig.reachable = 1u << 2;
    rig_peers (&rig);
    rig_run (&rig, 4 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2), "at once");
    rig_close (&rig);
}

Test (antientropy, a_peer_in_another_life_is_compared_with_at_once)
{
    rig_t rig;
    rig_open (&rig, 4, 2, 2);
    s_fill (&rig, 100);
    rig_start (&rig);
    rig_run (&rig, 5 * SECOND);
    rig_write (&rig, 2, 500, 1);
    rig.ring->snapshot.members.items[1].nonce++;
    rig_snapshot (&rig);
    rig_run (&rig, 4 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2));
    rig_close (&rig);
}

Test (antientropy, a_peer_without_a_stamp_gets_nothing)
{
    rig_t rig;
    s_open_scattered (&rig, 4, 100);
    rig_snapshot (&rig); /* it is reachable there, and no word of its stamp */
    rig_run (&rig, 5 * SECOND);
    cr_assert_eq (s_asked (&rig, MESSAGE_replicate), 0);
    s_check_mended (&rig, 100, 20);
    rig_close (&rig);
}

/*  The news of a later moment come before the states do. */
static void s_hear_of_later (void *argument)
{
    rig_t *rig = argument;
    rig->drive.now_us += 500 * MS;
    rig_peers (rig);
}

Test (antientropy, the_stamp_is_from_before_the_states_were_asked_for)
{
    rig_t rig;
    rig_open (&rig, 1, 2, 2);
    rig_write (&rig, 1, 1, 1);
    rig_start (&rig);
    rig.nodes[1].before_fetch = s_hear_of_later;
    uint64_t stamp_ms = rig.stamp_ms;
    rig_run (&rig, 4 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2));
    cr_assert_eq (rig.stamps_min_ms, stamp_ms);
    rig_close (&rig);
}

Test (antientropy, damaged_answers_do_no_harm)
{
    rig_t rig;
    s_open_scattered (&rig, 1, 50);
    for (unsigned kind = 0; kind < 4; kind++) {
        rig_start (&rig);
        rig.nodes[2].refuses = true;
        rig_run (&rig, 900 * MS);
        static const message_type_t types[] = {MESSAGE_roots_reply, MESSAGE_branches_reply,
                                               MESSAGE_leaves_reply, MESSAGE_fetch_reply};
        message_t *message = message_new (types[kind]);
        drive_message (&rig.drive, 2, ROLE_REPLICA, message);
        rig_collect (&rig);
    }
    rig.nodes[2].refuses = false;
    s_check_mended (&rig, 50, 100);
    rig_close (&rig);
}

/* ---- who and when ---- */

Test (antientropy, the_lower_id_begins)
{
    rig_t rig;
    s_open_scattered (&rig, 4, 100);
    snapshot_t *snapshot = &rig.ring->snapshot;
    snapshot->members.items[1].node = 3;
    snapshot->identity.node = 3;
    for (size_t i = 0; i < snapshot->slots.count; i++)
        snapshot->slots.items[i].owner = snapshot->slots.items[i].owner == 1 ? 3 : 1;
    snapshot->members.items[0].node = 1;
    rig_start (&rig);
    rig_run (&rig, 20 * SECOND);
    cr_assert_eq (rig.posted, 0);
    /* The peer may not know that it was away: it was paused, or its frames were lost. */
    const bool reachable[] = {true, false, true};
    for (size_t i = 0; i < 3; i++) {
        cr_assert_eq (rig.posted, 0);
        message_t *peers = message_new (MESSAGE_peers);
        peers->peers.peers.items = memory_new (1, sizeof (peer_status_t));
        peers->peers.peers.items[peers->peers.peers.count++] = (peer_status_t){
            .node = 1, .reachable = reachable[i], .stamp = {.nonce = 1, .clock_ms = 1}};
        drive_message (&rig.drive, 0, ROLE_GOSSIP, peers);
        rig_run (&rig, i < 2 ? 10 * SECOND : 2 * SECOND);
    }
    cr_assert_eq (rig.posted, 0, "the other has the first go");
    rig_run (&rig, 3 * SECOND);
    cr_assert_gt (rig.posted, 0);
    rig_close (&rig);
}

Test (antientropy, slots_that_are_not_ready_are_not_compared_until_they_are)
{
    rig_t rig;
    s_open_scattered (&rig, 1, 100);
    rig_phase (&rig, 0, 1, SLOT_REBUILD);
    rig_start (&rig);
    rig_run (&rig, 20 * SECOND);
    cr_assert_eq (rig.posted, 0);
    rig_phase (&rig, 0, 1, SLOT_READY);
    rig_snapshot (&rig);
    rig_run (&rig, 3 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2), "at once");
    rig_close (&rig);
}

Test (antientropy, the_last_of_rings_that_come_together_counts)
{
    rig_t rig;
    s_open_scattered (&rig, 1, 100);
    rig_phase (&rig, 0, 1, SLOT_REBUILD);
    rig_start (&rig);
    rig_snapshot (&rig);
    rig_phase (&rig, 0, 1, SLOT_READY);
    rig_snapshot (&rig);
    rig_run (&rig, 3 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2));
    rig_close (&rig);
}

Test (antientropy, one_that_loses_its_slot_meanwhile_is_left_alone)
{
    rig_t rig;
    s_open_comparing (&rig, 1, 100);
    rig_phase (&rig, 0, 1, SLOT_DOUBT);
    rig_snapshot (&rig);
    s_check_silent (&rig, 20);
    cr_assert_not (rig_equal (&rig, 1, 2));
    rig_close (&rig);
}

Test (antientropy, another_cluster_may_be_smaller)
{
    rig_t rig;
    s_open_comparing (&rig, 64, 300);
    settings_t settings = drive_settings (1, 1, 1, 1);
    message_t *other = drive_snapshot (&settings, 1);
    drive_message (&rig.drive, 0, ROLE_GOSSIP, other);
    rig_collect (&rig);
    s_check_silent (&rig, 20);
    rig_close (&rig);
}

Test (antientropy, each_pair_is_compared_every_interval)
{
    rig_t rig;
    rig_open (&rig, 8, 2, 2);
    rig_start (&rig);
    rig_run (&rig, 530 * SECOND);
    cr_assert_eq (rig.progress->repair_progress.exchanges, 8);
    rig_write (&rig, 2, 1, 1);
    rig_run (&rig, 140 * SECOND);
    cr_assert_eq (rig.progress->repair_progress.exchanges, 16);
    cr_assert (rig_equal (&rig, 1, 2));
    rig_close (&rig);
}

/* ---- what is allowed ---- */

Test (antientropy, no_more_are_on_their_way_than_is_allowed)
{
    static const uint32_t slices[] = {1, 5, 10};
    for (size_t i = 0; i < 3; i++) {
        rig_t rig;
        rig_open (&rig, 4, 2, 2);
        rig_allow (&rig, slices[i], false, false);
        s_scatter (&rig, 400);
        rig.nodes[1].holds = rig.nodes[2].holds = true;
        rig_start (&rig);
        for (unsigned k = 0; k < 400 && !rig_equal (&rig, 1, 2); k++) {
            rig_run (&rig, 500 * MS);
            rig_release (&rig);
        }
        cr_assert (rig_equal (&rig, 1, 2));
        cr_assert_eq (rig.held_max, slices[i] > 8 ? 80 : 64, "few, while clients are in front");
        rig_close (&rig);
    }
}

Test (antientropy, between_bursts_there_are_pauses)
{
    rig_t rig;
    rig_open (&rig, 1, 2, 2);
    rig_allow (&rig, 1, false, false);
    uint64_t actor = 1;
    bytes_t value = bytes_own (memory_new (64u << 10, 1), 64u << 10);
    for (unsigned i = 0; i < 100; i++) {
        char key[32];
        snprintf (key, sizeof key, "key%u", i);
        fake_set (&rig.nodes[2], bytes_text (key), drive_state (&actor, 1, value));
    }
    bytes_clear (&value);
    uint64_t began_us = rig.drive.now_us;
    rig_start (&rig);
    while (!rig_equal (&rig, 1, 2)) {
        cr_assert_lt (rig.drive.now_us - began_us, 60 * SECOND);
        rig_run (&rig, 100 * MS);
    }
    uint64_t took_ms = (rig.drive.now_us - began_us) / MS;
    cr_assert (took_ms > 10000 && took_ms < 14000, "64 KB in 100 ms, not %u ms in all",
               (unsigned) took_ms);
    rig_close (&rig);
}

Test (antientropy, paused_nothing_is_compared_and_resumed_all_of_it)
{
    rig_t rig;
    s_open_comparing (&rig, 4, 300);
    rig_allow (&rig, LIMIT_SLICES_COUNT, true, false);
    s_check_silent (&rig, 30);
    rig_peers (&rig);
    s_check_silent (&rig, 800);
    cr_assert_not (rig_equal (&rig, 1, 2));
    rig_allow (&rig, LIMIT_SLICES_COUNT, false, true);
    rig_run (&rig, 4 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2));
    rig_close (&rig);
}

Test (antientropy, a_stop_ends_it)
{
    rig_t rig;
    s_open_comparing (&rig, 4, 300);
    drive_kind (&rig.drive, EVENT_STOP);
    rig_collect (&rig);
    rig_settle (&rig);
    s_check_silent (&rig, 10);
    rig_close (&rig);
}

/*  The virtual ms in which 8,000 keys are copied with one slice. */
static unsigned s_copy_ms (uint64_t rate, bool rebuilds)
{
    rig_t rig;
    rig_open (&rig, 4, 2, 2);
    fake_fill (&rig.nodes[2], 8000);
    for (uint32_t p = 0; rebuilds && p < 4; p++)
        rig_phase (&rig, p, rig_slot (&rig, p, 0)->owner == 1 ? 0 : 1, SLOT_REBUILD);
    rig.rate = rate;
    rig_allow (&rig, 1, false, false);
    rig_start (&rig);
    while (rig.nodes[1].count == 0)
        rig_run (&rig, 10 * MS);
    unsigned ms = 0;
    for (; rig.nodes[1].count < 8000; ms += 10)
        rig_run (&rig, 10 * MS);
    rig_close (&rig);
    return ms;
}

Test (antientropy, the_floor_sets_the_pace_while_clients_wait)
{
    unsigned without = s_copy_ms (0, true), with = s_copy_ms (16u << 20, true);
    cr_assert_lt (with * 15, without, "%u and %u ms", with, without);
    cr_assert_gt (with * 40, without, "%u and %u ms", with, without);
}

Test (antientropy, routine_comparisons_have_no_floor)
{
    cr_assert_eq (s_copy_ms (16u << 20, false), s_copy_ms (0, false));
}
