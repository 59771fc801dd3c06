/*  test_fanout.c - writes while nodes are down, silent, or about to lose their slots: the choice of
 *  fallbacks, the acknowledgements that count, and the targets of hints.
 */
#include "put_rig.h"

#define STATES MESSAGE_replicate

/* ---- the choice of fallbacks ---- */

Test (fanout, fallbacks_stand_in_for_the_down_in_order_and_count)
{
    for (int strict = 0; strict < 2; strict++) {
        rig_t rig;
        uint64_t fallbacks[2];
        rig_open_five (&rig, NODE (2) | NODE (3), fallbacks);
        if (strict)
            put_strict (&rig, 1);
        else
            put_ask (&rig, 3);
        cr_assert_not (rig_answered (&rig), "three can be had");
        put_mint (&rig, 1);
        put_minted (&rig, 1, true);
        cr_assert_eq (put_spread (&rig), 0, "the down are not asked");
        cr_assert_eq (rig_hinted (&rig, STATES, 1), fallbacks[0], "at once");
        cr_assert_eq (rig_hinted (&rig, STATES, 2), fallbacks[1]);
        rig_stored_for (&rig, fallbacks[0], 1, STATUS_OK);
        rig_stored_for (&rig, fallbacks[1], 2, STATUS_OK);
        cr_assert_not (rig_answered (&rig), "two of three, or no owner");
        rig_stored (&rig, 1, STATUS_OK);
        if (!strict)
            rig_fail_bypasses (&rig);
        put_written (&rig, strict ? 1 : 3);
        cr_assert_eq (rig.drive.effects.count, 1);
        rig_stored_for (&rig, fallbacks[1], 2, STATUS_OK);
        rig_silent (&rig);
        rig_close (&rig);
    }
}

Test (fanout, strict_writes_count_owners_alone)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, NODE (2) | NODE (3), fallbacks);
    put_strict (&rig, 2);
    rig_failure (&rig, "unavailable");
    cr_assert_eq (rig.drive.effects.count, 1, "before anything is stored");
    rig_ring (&rig, 5, NODE (3));
    put_strict (&rig, 2);
    put_minted (&rig, 1, true);
    cr_assert_eq (put_spread (&rig), NODE (2));
    cr_assert_eq (rig_hinted (&rig, STATES, 2), fallbacks[0], "it is kept all the same");
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored_for (&rig, fallbacks[0], 2, STATUS_OK);
    cr_assert_not (rig_answered (&rig));
    rig_stored (&rig, 2, STATUS_OK);
    put_written (&rig, 2);
    rig_close (&rig);
}

Test (fanout, a_strict_write_asks_an_owner_again_although_a_fallback_has_a_hint)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    rig.loses = true;
    put_strict (&rig, 3);
    put_minted (&rig, 1, true);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    while (rig_hinted (&rig, STATES, 2) != fallbacks[0]) {
        cr_assert_not (rig_answered (&rig));
        rig_tick (&rig);
    }
    rig_stored_for (&rig, fallbacks[0], 2, STATUS_OK);
    while (put_spread (&rig) != NODE (3)) {
        cr_assert_not (rig_answered (&rig));
        rig_tick (&rig);
    }
    rig_stored (&rig, 3, STATUS_OK);
    put_written (&rig, 3);
    rig_close (&rig);
}

Test (fanout, a_hint_here_does_not_replace_an_owner_that_the_client_needs)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    rig.loses = true;
    rig_ring (&rig, 5, 1u << fallbacks[0] | 1u << fallbacks[1]);
    request_t request = rig_put ("milk");
    GIVE (request, &request, w, 3);
    GIVE (request, &request, timeout, 20000);
    rig_ask (&rig, &request);
    put_minted (&rig, 1, true);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    while (rig_hinted (&rig, STATES, 2) != 1) {
        cr_assert_not (rig_answered (&rig));
        rig_tick (&rig);
    }
    rig_stored_for (&rig, 1, 2, STATUS_OK);
    while (put_spread (&rig) != NODE (3)) {
        cr_assert_not (rig_answered (&rig));
        rig_tick (&rig);
    }
    rig_stored (&rig, 3, STATUS_OK);
    put_written (&rig, 3);
    rig_close (&rig);
}

Test (fanout, unavailable_at_once_counts_who_could_stand_in)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, NODE (2) | NODE (3), fallbacks);
    rig_ring (&rig, 5, NODE (2) | NODE (3) | 1u << fallbacks[0]);
    put_ask (&rig, 3);
    rig_failure (&rig, "unavailable");
    cr_assert_eq (rig.drive.effects.count, 1);
    put_begun (&rig, 2);
    cr_assert_eq (rig_hinted (&rig, STATES, 1), fallbacks[1], "the next that is reachable");
    cr_assert_eq (rig_hinted (&rig, STATES, 2), 1, "none is left: here");
    rig_close (&rig);
}

Test (fanout, with_three_nodes_the_hint_is_kept_here_and_does_not_count)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 3, 2, 2);
    rig_open_with (&rig, &settings, 3, NODE (3));
    put_ask (&rig, 3);
    rig_failure (&rig, "unavailable");
    put_begun (&rig, 2);
    cr_assert_eq (put_spread (&rig), NODE (2));
    cr_assert_eq (rig_hinted (&rig, STATES, 2), 1);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored_for (&rig, 1, 2, STATUS_OK);
    cr_assert_not (rig_answered (&rig), "the same node twice");
    rig_stored (&rig, 2, STATUS_OK);
    put_written (&rig, 2);
    rig_tick (&rig);
    cr_assert_eq (drive_sent_count (&rig.drive, STATES), 0, "it is over");
    rig_close (&rig);
}

Test (fanout, a_fallback_that_refuses_is_passed_over)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, NODE (3), fallbacks);
    put_begun (&rig, 3);
    rig_stored_for (&rig, fallbacks[0], 2, STATUS_OVERLOADED);
    cr_assert_eq (rig_hinted (&rig, STATES, 2), fallbacks[1]);
    rig_stored_for (&rig, fallbacks[1], 2, STATUS_OVERLOADED);
    cr_assert_eq (rig_hinted (&rig, STATES, 2), 1);
    rig_stored_for (&rig, 1, 2, STATUS_OVERLOADED);
    rig_silent (&rig);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    cr_assert_eq (rig_failure (&rig, "unknown").acks, 2, "nobody is left");
    rig_close (&rig);
}

Test (fanout, an_owner_with_a_full_disk_is_stood_in_for)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    put_begun (&rig, 3);
    cr_assert_eq (put_spread (&rig), NODE (2) | NODE (3));
    cr_assert_eq (rig_hinted (&rig, STATES, 1) + rig_hinted (&rig, STATES, 2), 0, "all is well");
    rig_stored (&rig, 2, STATUS_READ_ONLY);
    cr_assert_eq (rig_hinted (&rig, STATES, 1), fallbacks[0]);
    rig_close (&rig);
}

/* ---- time ---- */

/*  A put that each owner answers after 2 ms, so that time-outs are as short as they get. */
static void s_warm (rig_t *rig)
{
    for (int i = 0; i < 20; i++) {
        put_begun (rig, 3);
        rig->drive.now_us += 2 * MS;
        for (uint64_t node = 1; node <= 3; node++)
            rig_stored (rig, node, STATUS_OK);
        put_written (rig, 3);
    }
}

Test (fanout, a_silent_owner_has_its_whole_time_out_first)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    rig.loses = true;
    s_warm (&rig);
    put_begun (&rig, 3);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    uint64_t waited_us = put_until (&rig, STATES);
    cr_assert_geq (waited_us, 20 * MS, "counting stand-ins early makes reads stale");
    cr_assert_leq (waited_us, 60 * MS);
    cr_assert_eq (put_spread (&rig), NODE (3), "it is sent to again");
    cr_assert_eq (rig_hinted (&rig, STATES, 2), fallbacks[0]);
    rig_stored_for (&rig, fallbacks[0], 2, STATUS_OK);
    rig_fail_bypasses (&rig);
    put_written (&rig, 3);
    rig_stored (&rig, 3, STATUS_OK);
    rig_silent (&rig);
    rig_close (&rig);
}

Test (fanout, a_slow_disk_next_to_quick_reads_is_not_taken_for_silence)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    for (int i = 0; i < 20; i++) {
        for (int k = 0; k < 9; k++) { /* reads take 300 us, an acknowledgement 60 ms */
            request_t request = rig_about ("get");
            GIVE (request, &request, r, 3);
            rig_ask (&rig, &request);
            rig.drive.now_us += 300;
            for (uint64_t node = 1; node <= 3; node++)
                rig_absent (&rig, node);
            cr_assert (rig_answered (&rig));
        }
        put_ask (&rig, 3);
        rig.drive.now_us += 300;
        put_minted (&rig, 1, true);
        uint64_t flushed_us = rig.drive.now_us + 60 * MS;
        while (rig.drive.effects.wake_us < flushed_us) {
            rig_tick (&rig);
            cr_assert_eq (drive_sent_count (&rig.drive, STATES), 0, "put %d", i);
        }
        rig.drive.now_us = flushed_us;
        for (uint64_t node = 1; node <= 3; node++)
            rig_stored (&rig, node, STATUS_OK);
        put_written (&rig, 3);
    }
    rig_close (&rig);
}

Test (fanout, after_three_time_outs_it_is_suspected_accused_and_not_waited_for)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    s_warm (&rig);
    size_t suspected = 0;
    for (int i = 0; i < 3; i++) { /* node 3 stays silent */
        put_begun (&rig, 3);
        cr_assert_eq (rig_hinted (&rig, STATES, 2), 0, "put %d", i);
        rig_stored (&rig, 1, STATUS_OK);
        rig_stored (&rig, 2, STATUS_OK);
        put_until (&rig, STATES);
        suspected += drive_sent_count (&rig.drive, MESSAGE_suspect);
        cr_assert_eq (suspected, i == 2);
        rig_stored_for (&rig, fallbacks[0], 2, STATUS_OK);
        rig_fail_bypasses (&rig);
        put_written (&rig, 3);
    }
    put_begun (&rig, 3);
    cr_assert_eq (put_spread (&rig), NODE (2) | NODE (3), "it may be back");
    cr_assert_eq (rig_hinted (&rig, STATES, 2), fallbacks[0], "and is not waited for");
    rig_stored (&rig, 3, STATUS_OK);
    put_begun (&rig, 3);
    cr_assert_eq (rig_hinted (&rig, STATES, 2), 0, "any answer clears it");
    rig_close (&rig);
}

Test (fanout, requests_that_wait_together_miss_together)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    s_warm (&rig);
    for (int i = 0; i < 10; i++) {
        put_begun (&rig, 2);
    }
    put_until (&rig, STATES);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_suspect), 0, "it was one pause");
    rig_close (&rig);
}

Test (fanout, our_own_sleep_accuses_nobody)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    s_warm (&rig);
    put_begun (&rig, 2);
    drive_tick (&rig.drive, 500 * MS); /* the answers are in the mailbox behind this */
    cr_assert_eq (drive_sent_count (&rig.drive, STATES), 0);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    put_written (&rig, 2);
    rig_close (&rig);
}

Test (fanout, who_is_found_down_is_not_waited_for_any_longer)
{
    rig_t rig;
    uint64_t fallbacks[2];
    put_open_lacking (&rig, 0, fallbacks);
    rig_peers (&rig, 5, 0, 100);
    cr_assert_gt (rig.drive.effects.wake_us, rig.drive.now_us);
    rig_peers (&rig, 5, NODE (3), 100);
    cr_assert_leq (rig.drive.effects.wake_us, rig.drive.now_us);
    drive_tick (&rig.drive, 0);
    cr_assert_eq (put_spread (&rig), 0);
    cr_assert_eq (rig_hinted (&rig, STATES, 2), fallbacks[0]);
    rig_stored_for (&rig, fallbacks[0], 2, STATUS_OK);
    rig_fail_bypasses (&rig);
    put_written (&rig, 3);
    rig_close (&rig);
}

Test (fanout, at_the_deadline_a_slot_with_neither_gets_a_hint_here)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    put_begun (&rig, 3);
    rig_stored (&rig, 1, STATUS_OK);
    /* One tick skips the whole time-out, so no fallback has been asked before it. */
    drive_tick (&rig.drive, rig.settings.timeout_ms * MS);
    cr_assert_eq (rig_failure (&rig, "unknown").acks, 1);
    cr_assert_eq (rig_hinted (&rig, STATES, 0), 0, "this one has it");
    cr_assert_eq (rig_hinted (&rig, STATES, 1), 1);
    cr_assert_eq (rig_hinted (&rig, STATES, 2), 1);
    cr_assert_eq (put_spread (&rig), 0);
    rig_stored_for (&rig, 1, 1, STATUS_OK);
    rig_silent (&rig);
    rig_close (&rig);
}

Test (fanout, at_the_deadline_this_replica_gets_the_state_if_it_has_not_minted)
{
    rig_t rig;
    rig_open (&rig, 2, 1, 1);
    rig.loses = true;
    put_ask (&rig, 1);
    while (rig_asked (&rig, MESSAGE_mint) != (NODE (1) | NODE (2))) {
        cr_assert_not (rig_answered (&rig));
        rig_tick (&rig);
    }
    put_minted (&rig, 2, true);
    cr_assert_eq (put_spread (&rig), 0, "its answer is not overdue yet");
    rig_stored (&rig, 2, STATUS_OK);
    drive_tick (&rig.drive, rig.settings.timeout_ms * MS);
    cr_assert_eq (put_spread (&rig), NODE (1));
    cr_assert_eq (rig_hinted (&rig, STATES, 0), 0);
    rig_close (&rig);
}

Test (fanout, when_all_is_silent_each_slot_ends_with_a_hint_here)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    put_begun (&rig, 3);
    rig_stored (&rig, 1, STATUS_OK);
    unsigned here = 0, elsewhere = 0;
    while (!rig_answered (&rig)) {
        rig_tick (&rig);
        for (size_t i = 0; i < drive_sent_count (&rig.drive, STATES); i++) {
            const effect_t *effect = drive_sent (&rig.drive, STATES, i);
            const replicate_t *sent = &effect->message->replicate;
            here |= sent->hint && effect->to.node == 0 ? 1u << sent->slot : 0;
            elsewhere |= sent->hint && effect->to.node != 0 ? 1u << sent->slot : 0;
        }
    }
    cr_assert_eq (elsewhere, 6, "fallbacks were tried");
    cr_assert_eq (here, 6);
    cr_assert_eq (rig_failure (&rig, "unknown").acks, 1);
    rig_close (&rig);
}

/* ---- owners that change ---- */

/*  A ring of five in which slot 2 is node `owner`'s. */
static void s_ring_moved (rig_t *rig, uint64_t owner)
{
    rig_change (rig, 2, owner, SLOT_READY);
    rig_learn (rig, 5);
}

Test (fanout, a_refused_attempt_follows_the_slots_new_owner)
{
    for (int late = 0; late < 2; late++) {
        rig_t rig;
        uint64_t fallbacks[2];
        put_open_lacking (&rig, 0, fallbacks);
        if (late) { /* the refusal arrives before the new ring */
            rig_stored (&rig, 3, STATUS_UNAVAILABLE);
            cr_assert_eq (drive_sent_count (&rig.drive, STATES), 0, "as if it had been lost");
            s_ring_moved (&rig, 4);
            put_until (&rig, STATES);
        } else {
            s_ring_moved (&rig, 4);
            rig_tick (&rig);
        }
        cr_assert (put_spread (&rig) & NODE (4));
        cr_assert_not (rig_answered (&rig));
        rig_stored_for (&rig, 4, 2, STATUS_OK);
        put_written (&rig, 3);
        rig_close (&rig);
    }
}

Test (fanout, a_fallback_that_becomes_the_owner_gets_the_state_as_such)
{
    rig_t rig;
    uint64_t fallbacks[2];
    put_open_lacking (&rig, NODE (3), fallbacks);
    s_ring_moved (&rig, fallbacks[0]);
    rig_tick (&rig);
    cr_assert_eq (put_spread (&rig), 1u << fallbacks[0]);
    rig_stored_for (&rig, fallbacks[0], 2, STATUS_OK);
    put_written (&rig, 3);
    rig_close (&rig);
}

/* ---- stamps ---- */

Test (fanout, each_message_has_a_moment_of_its_receivers_clock)
{
    rig_t rig;
    char key[6];
    rig_open_apart (&rig, 0, key);
    rig_peers (&rig, 5, 0, 60000);
    rig.drive.now_us += 300 * MS;
    request_t request = rig_put ("milk");
    request.key = bytes_text (key);
    GIVE (request, &request, timeout, 700);
    rig_ask (&rig, &request);
    const effect_t *effect = drive_sent (&rig.drive, MESSAGE_mint, 0);
    const mint_t *mint = &effect->message->mint;
    uint64_t minter = effect->to.node;
    uint8_t slot = mint->slot;
    cr_assert_eq (mint->stamp.nonce, 1000 + minter);
    cr_assert_eq (mint->stamp.clock_ms, 60000);
    cr_assert_geq (mint->patience_ms, 1000, "what is left, and the stamp's age");
    cr_assert_leq (mint->patience_ms, 3000);
    /* Stamps that came since must not make what was minted any younger than it is. */
    rig.drive.now_us += 40 * MS;
    rig_peers (&rig, 5, 0, 60340);
    put_minted_for (&rig, minter, slot, 10, true);
    cr_assert_eq (drive_sent_count (&rig.drive, STATES), 2);
    for (size_t i = 0; i < 2; i++) {
        effect = drive_sent (&rig.drive, STATES, i);
        cr_assert_eq (effect->message->replicate.stamp.nonce, 1000 + effect->to.node);
        cr_assert_leq (effect->message->replicate.stamp.clock_ms, 60300);
        cr_assert_geq (effect->message->replicate.stamp.clock_ms, 60290);
    }
    rig_close (&rig);
}

Test (fanout, this_nodes_own_replica_needs_no_stamp)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    rig_peers (&rig, 3, 0, 60000);
    put_ask (&rig, 2);
    cr_assert_eq (put_mint (&rig, 1)->stamp.nonce, 0);
    rig_close (&rig);
}

Test (fanout, explain_names_fallbacks_and_hints)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, NODE (3), fallbacks);
    request_t request = rig_put ("milk");
    GIVE (request, &request, explain, true);
    GIVE (request, &request, w, 3);
    rig_ask (&rig, &request);
    put_minted (&rig, 1, true);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    rig_stored_for (&rig, fallbacks[0], 2, STATUS_OK);
    rig_fail_bypasses (&rig);
    write_reply_t written;
    rig_reply (&rig, &write_reply_schema, &written, "ok");
    cr_assert_eq (written.explain.count, 4);
    static const char *const results[] = {"stored", "stored", "down", "hinted"};
    for (size_t i = 0; i < 4; i++) {
        const attempt_t *attempt = &written.explain.items[i];
        cr_assert (bytes_equal (attempt->result, bytes_text (results[i])));
        cr_assert (bytes_equal (attempt->role, bytes_text (i == 3 ? "fallback" : "owner")));
    }
    cr_assert_eq (written.explain.items[3].slot, 2);
    cr_assert_eq (written.explain.items[3].node.data[4], '0' + (int) fallbacks[0]);
    codec_clear (&write_reply_schema, &written);
    rig_close (&rig);
}
