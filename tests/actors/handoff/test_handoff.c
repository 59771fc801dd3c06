/*  test_handoff.c - delivery of hints: when a walk begins, where hints are sent, and which are
 *  dropped or kept. The test plays the replicas.
 */
#include "handoff_rig.h"

#include "core/rate_limit.h"

/* ---- sending ---- */

Test (handoff, hints_are_delivered_at_start_to_the_owners_of_their_slots)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 2, 10);
    rig_keep (&rig, 0, 2, 1, 10);
    rig_keep (&rig, 1, 1, 1, 10);
    rig_start (&rig);
    static const uint64_t owners[] = {2, 2, 3, 3};
    cr_assert_eq (rig.sent_count, 4);
    for (size_t i = 0; i < 4; i++) {
        const replicate_t *replicate = &rig.sent[i]->replicate;
        cr_assert_eq (rig.to[i], owners[i]);
        cr_assert_eq (replicate->slot, rig.kept[i].slot);
        cr_assert_not (replicate->hint, "into the slot itself");
        cr_assert (bytes_equal (replicate->key, bytes_text (rig.kept[i].key)));
        cr_assert_eq (replicate->state.size, 10);
        cr_assert_eq (replicate->stamp.nonce, 70 + owners[i]);
        cr_assert_eq (replicate->stamp.clock_ms, rig.drive.now_us / 1000 + owners[i]);
    }
    cr_assert_eq (rig.events, 0, "not before they are stored");
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    cr_assert_eq (rig.events, 2, "one for each peer");
    cr_assert_eq (rig.delivered, 4);
    cr_assert_eq (rig.left, 0);
    rig_close (&rig);
}

Test (handoff, no_more_than_the_limit_are_on_their_way)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 700, 10);
    rig_keep (&rig, 1, 1, 200, 10);
    rig_start (&rig);
    cr_assert_eq (rig.sent_count, OUTSTANDING);
    cr_assert_eq (rig_answer_all (&rig), OUTSTANDING);
    cr_assert_eq (rig_held (&rig), 0);
    cr_assert_eq (rig.delivered, 900);
    rig_close (&rig);
}

Test (handoff, refused_hints_hold_back_none_of_a_later_partition)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 2, 300, 10);
    rig_keep (&rig, 1, 1, 5, 10); /* Node 3 owns both slots. */
    rig_start (&rig);
    for (unsigned second = 0; second < 4; second++) {
        while (rig.sent_count > 0)
            rig_answer (&rig, rig.sent[0]->replicate.slot == 1, 0);
        rig_drained (&rig);
        rig_tick (&rig, 1000 * MS);
    }
    cr_assert_eq (rig_held (&rig), 300);
    rig_close (&rig);
}

Test (handoff, large_states_wait_for_each_other)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 20, RATE_LIMIT_BYTES / 4);
    rig_keep (&rig, 0, 2, 3, RATE_LIMIT_BYTES * 2);
    rig_start (&rig);
    cr_assert_eq (rig.sent_count, 1, "the link's width is not known yet");
    cr_assert_eq (rig_answer_all (&rig), 4);
    cr_assert_eq (rig_held (&rig), 0, "also those that are larger than the room");
    rig_close (&rig);
}

Test (handoff, the_stamp_is_from_before_the_page_was_asked_for)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, OUTSTANDING + 1, 10);
    rig_start (&rig);
    uint64_t clock_ms = rig.sent[0]->replicate.stamp.clock_ms;
    rig.drive.now_us += 500 * MS;
    rig_peers (&rig);
    rig_answer (&rig, true, 0);
    cr_assert_eq (rig.sent_count, OUTSTANDING);
    cr_assert_eq (rig.sent[OUTSTANDING - 1]->replicate.stamp.clock_ms, clock_ms,
                  "the state was read before that news came");
    rig_close (&rig);
}

Test (handoff, what_has_become_our_own_goes_to_our_own_replica)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 3, 10);
    rig_ring (&rig, 1);
    rig_tick (&rig, 0);
    cr_assert_eq (rig.sent_count, 3);
    cr_assert_eq (rig.to[0], 0);
    cr_assert_eq (rig.sent[0]->replicate.stamp.nonce, 0);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

/* ---- the allowance ---- */

Test (handoff, no_more_are_on_their_way_than_is_allowed)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 300, 10);
    rig_allow (&rig, 32, false);
    rig_start (&rig);
    cr_assert_eq (rig.sent_count, 64);
    rig_answer (&rig, true, 0);
    cr_assert_eq (rig.sent_count, 64, "one for one");
    rig_allow (&rig, LIMIT_SLICES_COUNT, false);
    cr_assert_eq (rig.sent_count, OUTSTANDING);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

/*  Answers each hint at once. Returns the virtual ms until all are delivered, and closes the rig. */
static uint64_t s_finish_ms (rig_t *rig)
{
    uint64_t began_us = rig->drive.now_us;
    for (;;) {
        while (rig->sent_count > 0)
            rig_answer (rig, true, 0);
        rig_drained (rig);
        if (rig_held (rig) == 0)
            break;
        cr_assert_lt (rig->drive.effects.wake_us, UINT64_MAX);
        rig_tick (rig, rig->drive.effects.wake_us - rig->drive.now_us);
    }
    uint64_t took_ms = (rig->drive.now_us - began_us) / MS;
    rig_close (rig);
    return took_ms;
}

/*  The virtual ms in which 100 hints of 64 KB are delivered with one slice. */
static uint64_t s_deliver_ms (uint64_t rate)
{
    rig_t rig;
    rig_open (&rig);
    rig.rate = rate;
    rig_keep (&rig, 0, 1, 100, 64u << 10);
    rig_allow (&rig, 1, false);
    rig_start (&rig);
    return s_finish_ms (&rig);
}

/*  The virtual ms in which one of two senders delivers 1,000 small hints to one node. */
static uint64_t s_paced_ms (uint32_t hint_slices, uint64_t writes, uint64_t rate)
{
    rig_t rig;
    rig_open (&rig);
    rig.rate = rate;
    rig.hint_slices = hint_slices;
    rig.writes = writes;
    rig_keep (&rig, 0, 1, 1000, 10);
    rig_start (&rig);
    rig_allow (&rig, 1, false);
    return s_finish_ms (&rig);
}

Test (handoff, small_hints_yield_to_clients_by_their_number)
{
    uint64_t took_ms = s_paced_ms (1, 0, 32u << 20);
    cr_assert (took_ms > 9000 && took_ms < 12500, "80 a second, not %u ms", (unsigned) took_ms);
    took_ms = s_paced_ms (11, 0, 32u << 20);
    cr_assert (took_ms > 1200 && took_ms < 2500, "400 a second, not %u ms", (unsigned) took_ms);
}

Test (handoff, hints_go_half_as_fast_again_as_clients_write)
{
    uint64_t took_ms = s_paced_ms (1, 400, 32u << 20);
    cr_assert (took_ms > 1400 && took_ms < 2700, "380 a second, not %u ms", (unsigned) took_ms);
}

Test (handoff, hints_have_no_pace_without_a_load_or_with_a_high_rate)
{
    cr_assert_lt (s_paced_ms (0, 0, 32u << 20), 100);
    cr_assert_lt (s_paced_ms (1, 0, 40u << 20), 100);
}

Test (handoff, between_bursts_there_are_pauses)
{
    uint64_t took_ms = s_deliver_ms (0);
    cr_assert (took_ms > 18000 && took_ms < 22000, "sent and deleted in 200 ms, not %u ms in all",
               (unsigned) took_ms);
}

Test (handoff, hints_go_at_the_rate_of_the_floor)
{
    uint64_t took_ms = s_deliver_ms (100u << 16);
    cr_assert (took_ms > 900 && took_ms < 1100, "%u ms", (unsigned) took_ms);
}

Test (handoff, the_floor_does_not_flood_a_slow_receiver)
{
    rig_t rig;
    rig_open (&rig);
    rig.rate = LIMIT_RATE_BYTES;
    rig_keep (&rig, 0, 1, 20, 1u << 20);
    rig_allow (&rig, 1, false);
    rig_start (&rig);
    rig_tick (&rig, 1000 * MS);
    cr_assert (rig.sent_count > 0 && rig.sent_count <= 4, "%zu MB", rig.sent_count);
    rig_close (&rig);
}

Test (handoff, a_huge_hint_causes_no_pause_that_outlasts_a_stamp)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 2, 12u << 20);
    rig_allow (&rig, 1, false);
    rig_start (&rig);
    rig_answer (&rig, true, 0);
    rig_drained (&rig);
    cr_assert_eq (rig.sent_count, 0);
    rig_tick (&rig, LIMIT_MESSAGE_AGE_MS / 2 * MS);
    cr_assert_eq (rig.sent_count, 1);
    rig_close (&rig);
}

Test (handoff, paused_nothing_is_sent_and_resumed_all_of_it)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 300, 10);
    rig_start (&rig);
    rig_allow (&rig, LIMIT_SLICES_COUNT, true);
    size_t pages = rig.pages;
    cr_assert_eq (rig_answer_all (&rig), OUTSTANDING, "only what was on its way");
    rig_tick (&rig, 10000 * MS);
    rig_peers (&rig);
    rig_tick (&rig, 10000 * MS);
    cr_assert_eq (rig.sent_count, 0);
    cr_assert_eq (rig.pages, pages);
    cr_assert_eq (rig.left, 128 - OUTSTANDING, "of the page");
    rig_allow (&rig, LIMIT_SLICES_COUNT, false);
    cr_assert_eq (rig.sent_count, OUTSTANDING, "at once");
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

/* ---- dropping ---- */

Test (handoff, only_what_is_stored_with_the_same_hash_is_dropped)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 3, 10);
    rig_start (&rig);
    rig_answer (&rig, true, 1);
    rig_answer (&rig, false, 0);
    rig_answer (&rig, true, 0);
    cr_assert_eq (rig_held (&rig), 3, "the replica is told at the end of the batch");
    rig_drained (&rig);
    cr_assert (rig.kept[0].held);
    cr_assert (rig.kept[1].held);
    cr_assert_not (rig.kept[2].held);
    cr_assert_eq (rig.delivered, 1);
    cr_assert_eq (rig.left, 2);
    /* It got on, so the rest does not wait for a minute. */
    rig_tick (&rig, 2000 * MS);
    cr_assert_eq (rig.sent_count, 2);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

Test (handoff, an_answer_that_is_nobodys_drops_nothing)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 1, 10);
    rig_start (&rig);
    for (int i = 0; i < 3; i++) {
        message_t *reply = message_new (MESSAGE_replicate_reply);
        reply->replicate_reply.request = i == 1 ? 0 : rig.sent[0]->replicate.request + (i == 0);
        reply->replicate_reply.result = RESULT_STORED;
        reply->replicate_reply.hash = rig_state_hash (&rig.kept[0]);
        drive_message (&rig.drive, i == 2 ? 3 : 2, ROLE_REPLICA, reply);
        rig_react (&rig);
        rig_drained (&rig);
        cr_assert_eq (rig_held (&rig), 1, "%d", i);
    }
    rig_close (&rig);
}

Test (handoff, what_is_not_answered_is_left_for_the_next_walk)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 1, 10);
    rig_start (&rig);
    uint64_t wake_us = rig.drive.effects.wake_us;
    cr_assert_eq (wake_us, rig.drive.now_us + 2000 * MS);
    rig_tick (&rig, 2000 * MS);
    rig_answer (&rig, true, 0); /* too late: it may be another state by now */
    rig_drained (&rig);
    cr_assert_eq (rig_held (&rig), 1);
    cr_assert_eq (rig.events, 0, "nothing was delivered");
    /* The pause grows, so that a silent owner is not sent all its hints each second. */
    for (uint64_t pause_ms = 1000; pause_ms <= 60000;
         pause_ms = pause_ms < 32000 ? pause_ms * 2 : 60000) {
        cr_assert_eq (rig.drive.effects.wake_us, rig.drive.now_us + pause_ms * MS);
        rig_tick (&rig, pause_ms * MS - 1);
        cr_assert_eq (rig.sent_count, 0);
        rig_tick (&rig, 1);
        cr_assert_eq (rig.sent_count, 1);
        if (pause_ms == 60000)
            break;
        message_destroy (&rig.sent[--rig.sent_count]);
        rig_tick (&rig, 2000 * MS);
    }
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

Test (handoff, an_owner_that_fails_again_and_again_is_passed_over)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 500, 10);
    rig_keep (&rig, 0, 2, 5, 10);
    rig_start (&rig);
    size_t refused = 0;
    for (; rig.sent_count > 0 && rig.to[0] == 2; refused++)
        rig_answer (&rig, false, 0);
    cr_assert (refused >= OUTSTANDING && refused < 3 * OUTSTANDING, "%zu", refused);
    cr_assert_eq (rig.sent_count, 5, "the other owner gets its own");
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 500);
    rig_close (&rig);
}

Test (handoff, an_owner_that_answers_few_in_time_does_not_hold_up_the_others)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 900, 10);
    rig_keep (&rig, 0, 2, 5, 10);
    rig_start (&rig);
    size_t seconds = 0;
    for (; rig.to[rig.sent_count - 1] == 2; seconds++) {
        rig_lose (&rig, rig.sent_count - 8);
        for (size_t i = 0; i < 8; i++)
            rig_answer (&rig, true, 0);
        rig_tick (&rig, 1000 * MS);
    }
    cr_assert_leq (seconds, 6, "%zu", seconds);
    rig_close (&rig);
}

/*  The receiver answers all states at once: after `flush_ms`, and `state_ms` for each of them.
 *  Returns the most states in flight, and their round trips in `rounds`. */
static size_t s_deliver (size_t bytes, uint64_t flush_ms, uint64_t state_ms, size_t *rounds)
{
    rig_t rig;
    size_t max = 0;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 640, bytes);
    rig_start (&rig);
    for (*rounds = 0; rig.sent_count > 0; ++*rounds) {
        size_t count = rig.sent_count;
        max = *rounds > 5 && count > max ? count : max;
        rig_tick (&rig, flush_ms * MS);
        for (size_t i = 0; i < count; i++) {
            rig_tick (&rig, state_ms * MS);
            rig_answer (&rig, true, 0);
        }
    }
    rig_drained (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
    return max;
}

Test (handoff, a_narrow_link_gets_a_short_queue)
{
    size_t rounds;
    cr_assert_leq (s_deliver (100000, 0, 150, &rounds), 4);
    cr_assert_leq (s_deliver (200, 0, 10, &rounds), 24);
}

Test (handoff, a_wide_link_is_filled_whatever_a_flush_takes)
{
    size_t rounds;
    for (uint64_t flush_ms = 1; flush_ms <= 1000; flush_ms *= 10) {
        cr_assert_eq (s_deliver (200, flush_ms, 0, &rounds), OUTSTANDING);
        cr_assert_eq (rounds, 640 / OUTSTANDING);
        cr_assert_eq (s_deliver (10000, flush_ms, 0, &rounds), OUTSTANDING);
        cr_assert_leq (rounds, 640 / OUTSTANDING + 6);
    }
}

Test (handoff, a_silent_owner_of_large_states_does_not_hold_up_the_others)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 100, 50000);
    rig_keep (&rig, 0, 2, 5, 10);
    rig_start (&rig);
    size_t seconds = 0;
    for (; rig.sent_count == 0 || rig.to[rig.sent_count - 1] == 2; seconds++) {
        rig_lose (&rig, rig.sent_count);
        rig_tick (&rig, 1000 * MS);
    }
    cr_assert_leq (seconds, 8, "%zu", seconds);
    rig_close (&rig);
}

Test (handoff, a_second_try_has_time_for_a_narrow_link)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 1, 200000);
    rig_start (&rig);
    for (unsigned second = 0; second < 14; second++)
        rig_tick (&rig, 1000 * MS);
    cr_assert_eq (rig.sent_count, 2);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

Test (handoff, a_large_state_has_time_to_arrive)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 1, 16u << 20);
    rig_start (&rig);
    rig_tick (&rig, 10000 * MS);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

/* ---- when ---- */

Test (handoff, who_is_out_of_reach_costs_a_look_and_is_served_when_it_is_back)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 300, 10);
    rig_keep (&rig, 0, 2, 1, 10);
    rig.reachable = 1u << 3;
    rig_start (&rig);
    cr_assert_eq (rig.sent_count, 1);
    cr_assert_eq (rig.to[0], 3);
    rig_answer_all (&rig);
    cr_assert_leq (rig.pages, 20);
    rig.reachable |= 1u << 2;
    rig_peers (&rig);
    cr_assert_eq (rig.sent_count, OUTSTANDING, "at once");
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

Test (handoff, one_that_goes_during_the_delivery_is_sent_no_more)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 300, 10);
    rig_start (&rig);
    rig.reachable = 1u << 3;
    rig_peers (&rig);
    for (size_t i = 0; i < 10; i++)
        rig_answer (&rig, true, 0);
    cr_assert_eq (rig.sent_count, OUTSTANDING - 10);
    rig_tick (&rig, 2000 * MS);
    rig_drained (&rig);
    cr_assert_eq (rig_held (&rig), 290);
    cr_assert_eq (rig.delivered, 10);
    cr_assert_geq (rig.left, 118, "of the page");
    rig_close (&rig);
}

Test (handoff, a_new_process_of_a_peer_and_a_new_owner_begin_a_walk)
{
    rig_t rig;
    rig_open (&rig);
    rig_start (&rig);
    rig_keep (&rig, 0, 1, 1, 10);
    rig_peers (&rig);
    cr_assert_eq (rig.sent_count, 0, "nothing is new");
    rig.nonce++;
    rig_peers (&rig);
    cr_assert_eq (rig.sent_count, 1);
    rig_answer (&rig, false, 0);
    rig_ring (&rig, 2);
    rig_tick (&rig, 0);
    cr_assert_eq (rig.sent_count, 0, "nothing is new");
    rig_ring (&rig, 3);
    rig_tick (&rig, 0);
    cr_assert_eq (rig.sent_count, 1);
    cr_assert_eq (rig.to[0], 3);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

Test (handoff, a_change_during_a_walk_begins_another_after_it)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 1, 10);
    rig_keep (&rig, 0, 2, 1, 10);
    rig.reachable = 1u << 3;
    rig_start (&rig);
    cr_assert_eq (rig.sent_count, 1);
    rig.reachable |= 1u << 2;
    rig_peers (&rig);
    cr_assert_eq (rig.sent_count, 1, "the walk has passed that slot");
    rig_answer (&rig, true, 0);
    rig_drained (&rig);
    rig_tick (&rig, 0);
    cr_assert_eq (rig.sent_count, 1);
    cr_assert_eq (rig.to[0], 2);
    rig_close (&rig);
}

Test (handoff, a_slow_page_is_requested_once)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 1, 10);
    drive_message (&rig.drive, 0, ROLE_GOSSIP, drive_snapshot (&rig.settings, 3));
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_hint_page), 1);
    message_t *request = message_copy (drive_sent (&rig.drive, MESSAGE_hint_page, 0)->message);
    drive_tick (&rig.drive, 60000 * MS);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_hint_page), 0);
    effects_send_here (&rig.drive.effects, ROLE_REPLICA, &request); /* it arrives at last */
    rig_react (&rig);
    rig_peers (&rig);
    rig_tick (&rig, 0);
    rig_answer_all (&rig);
    cr_assert_eq (rig_held (&rig), 0);
    rig_close (&rig);
}

Test (handoff, after_stop_nothing_new_is_sent)
{
    rig_t rig;
    rig_open (&rig);
    rig_keep (&rig, 0, 1, 100, 10);
    rig_start (&rig);
    drive_kind (&rig.drive, EVENT_STOP);
    rig_react (&rig);
    rig_answer (&rig, true, 0);
    cr_assert_eq (rig.sent_count, OUTSTANDING - 1);
    rig_drained (&rig);
    cr_assert_eq (rig_held (&rig), 99, "but what is delivered is dropped");
    rig_close (&rig);
}
