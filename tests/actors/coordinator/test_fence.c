/*  test_fence.c - the fence, tested through the coordinator: owners that know a newer ring, and
 *  outdated replies.
 */
#include "fence_rig.h"

/*  Three nodes, and a get that has asked the first two. */
static void s_open_get (rig_t *rig)
{
    rig_open (rig, 3, 2, 2);
    fence_get (rig, 2, NODE (1) | NODE (2));
}

/*  Three nodes, and a put that node 1 has minted, of which w owners must have it. */
static void s_open_put (rig_t *rig, uint32_t w)
{
    rig_open (rig, 3, 2, 2);
    put_strict (rig, w);
    put_minted (rig, 1, true);
}

/*  The coordinator learns a slot's new row, and acts on it. */
static void s_hear (rig_t *rig, uint8_t slot, uint64_t owner, slot_phase_t phase, size_t members)
{
    rig_change (rig, slot, owner, phase);
    rig_learn (rig, members);
    rig_tick (rig);
}

/* ---- messages sent ---- */

Test (fence, what_counts_carries_the_versions_of_all_slots)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, NODE (3), fallbacks);
    for (uint8_t slot = 0; slot < 3; slot++)
        rig.slots[slot].version = 10 + slot;
    rig_learn (&rig, 5);
    rig_peers (&rig, 5, NODE (3), 60000);
    put_ask (&rig, 2);
    fence_shown (&rig, MESSAGE_mint);
    put_minted (&rig, 1, true);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 2, "one is for a hint");
    cr_assert_neq (rig_hinted (&rig, MESSAGE_replicate, 2), 0);
    fence_shown (&rig, MESSAGE_replicate);
    request_t get = rig_about ("get"), keys = rig_request ("keys");
    GIVE (request, &get, r, 3);
    rig_ask (&rig, &get);
    cr_assert_neq (rig_hinted (&rig, MESSAGE_read, 2), 0);
    fence_shown (&rig, MESSAGE_read);
    GIVE (request, &keys, partition, 0);
    rig_ask (&rig, &keys);
    fence_shown (&rig, MESSAGE_scan);
    rig_close (&rig);
}

Test (fence, read_repair_is_not_counted_and_carries_none)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    fence_get (&rig, 2, NODE (1) | NODE (2));
    rig_found (&rig, 1, fence_milk ());
    rig_absent (&rig, 2);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (2));
    cr_assert_eq (drive_sent (&rig.drive, MESSAGE_replicate, 0)->message->replicate.versions.count,
                  0);
    fence_got (&rig, "ok");
    rig_close (&rig);
}

/* ---- refusals for being behind ---- */

Test (fence, a_refusal_with_rows_goes_to_gossip_and_is_asked_again)
{
    rig_t rig;
    s_open_get (&rig);
    rig_found (&rig, 1, fence_milk ());
    rig_change (&rig, 2, 3, SLOT_REBUILD);
    fence_behind (&rig, 2, MESSAGE_read_reply);
    fence_passed_on (&rig);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_read), 0, "no other is asked in its place");
    cr_assert_not (rig_answered (&rig));
    rig_learn (&rig, 3);
    rig_tick (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (2), "what node 1 said still counts");
    fence_shown (&rig, MESSAGE_read);
    rig_found (&rig, 2, fence_milk ());
    fence_got (&rig, "ok");
    rig_close (&rig);
}

Test (fence, what_the_ring_has_by_then_is_asked_at_once)
{
    rig_t rig;
    s_open_get (&rig);
    rig_change (&rig, 2, 3, SLOT_REBUILD);
    rig_learn (&rig, 3);
    fence_behind (&rig, 2, MESSAGE_read_reply);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_rows), 0);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (2));
    fence_shown (&rig, MESSAGE_read);
    fence_behind (&rig, 2, MESSAGE_read_reply); /* the same refusal once more, doubled on its way */
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_read), 0);
    rig_found (&rig, 1, fence_milk ());
    rig_found (&rig, 2, fence_milk ());
    fence_got (&rig, "ok");
    rig_close (&rig);
}

Test (fence, gossip_is_told_once_what_many_operations_hear)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    rig_change (&rig, 2, 3, SLOT_REBUILD);
    size_t told = 0;
    for (int i = 0; i < 10; i++) {
        fence_get (&rig, 2, NODE (1) | NODE (2));
        fence_behind (&rig, 2, MESSAGE_read_reply);
        told += drive_sent_count (&rig.drive, MESSAGE_rows);
    }
    cr_assert_eq (told, 1);
    rig.drive.now_us += 50 * MS; /* it may have been lost */
    fence_get (&rig, 2, NODE (1) | NODE (2));
    fence_behind (&rig, 2, MESSAGE_read_reply);
    fence_passed_on (&rig);
    rig_close (&rig);
}

Test (fence, rows_of_another_partition_are_no_rows)
{
    rig_t rig;
    s_open_get (&rig);
    rig.slots[0].partition = 77;
    fence_behind (&rig, 2, MESSAGE_read_reply);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_rows), 0);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (3), "an ordinary refusal");
    rig_close (&rig);
}

Test (fence, without_a_snapshot_it_is_asked_again_more_and_more_rarely)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    fence_get (&rig, 2, NODE (1) | NODE (2));
    uint64_t began_us = rig.drive.now_us, last_us = began_us;
    rig_found (&rig, 1, fence_milk ());
    rig_change (&rig, 0, 1, SLOT_READY);
    static const uint64_t waits[] = {20 * MS, 40 * MS, 80 * MS, 160 * MS};
    for (size_t i = 0; i < 4; i++) {
        fence_behind (&rig, 2, MESSAGE_read_reply);
        fence_passed_on (&rig);
        cr_assert_eq (put_until (&rig, MESSAGE_read), waits[i]);
        cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (2));
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_suspect), 0);
        cr_assert_gt (rig.drive.now_us, last_us);
        last_us = rig.drive.now_us;
    }
    fence_behind (&rig, 2, MESSAGE_read_reply);
    cr_assert_not (rig_answered (&rig), "never unavailable for that");
    while (!rig_answered (&rig)) {
        rig_tick (&rig);
        if (drive_sent_count (&rig.drive, MESSAGE_read) > 0)
            fence_behind (&rig, 2, MESSAGE_read_reply);
    }
    cr_assert_eq (rig_failure (&rig, "timeout").acks, 1);
    cr_assert_eq (rig.drive.now_us - began_us, 1000 * MS);
    rig_close (&rig);
}

Test (fence, a_scan_is_asked_again_likewise)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    request_t keys = rig_request ("keys");
    GIVE (request, &keys, partition, 0);
    rig_ask (&rig, &keys);
    cr_assert_eq (rig_asked (&rig, MESSAGE_scan), NODE (1) | NODE (2));
    rig_change (&rig, 0, 1, SLOT_READY);
    fence_behind (&rig, 2, MESSAGE_scan_reply);
    fence_passed_on (&rig);
    rig_learn (&rig, 2);
    rig_tick (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_scan), NODE (1) | NODE (2), "slot 0 has changed");
    fence_shown (&rig, MESSAGE_scan);
    for (uint64_t node = 1; node <= 2; node++) {
        message_t *page = message_new (MESSAGE_scan_reply);
        page->scan_reply.request = rig.request;
        page->scan_reply.slot = (uint8_t) (node - 1);
        page->scan_reply.version = rig.slots[node - 1].version;
        page->scan_reply.result = RESULT_FOUND;
        rig_from (&rig, node, page);
    }
    keys_reply_t listed;
    rig_reply (&rig, &keys_reply_schema, &listed, "ok");
    codec_clear (&keys_reply_schema, &listed);
    rig_close (&rig);
}

/* ---- a new owner that has not heard of its slot ---- */

/*  Node 2 refuses a read or a scan, with the version 0 of a slot that it does not own. */
static void s_lag (rig_t *rig, message_type_t asked)
{
    message_t *message =
        message_new (asked == MESSAGE_read ? MESSAGE_read_reply : MESSAGE_scan_reply);
#define REFUSAL .request = rig->request, .slot = 1, .result = RESULT_REFUSED
    if (asked == MESSAGE_read)
        message->read_reply = (read_reply_t){REFUSAL, .status = STATUS_UNAVAILABLE};
    else
        message->scan_reply = (scan_reply_t){REFUSAL, .status = STATUS_UNAVAILABLE};
#undef REFUSAL
    rig_from (rig, 2, message);
}

static void s_await_repeat (rig_t *rig, message_type_t asked)
{
    while (!rig_answered (rig) && !(rig_asked (rig, asked) & NODE (2)))
        rig_tick (rig);
    cr_assert_not (rig_answered (rig));
}

Test (fence, an_owner_that_lags_is_asked_again)
{
    static const char *const ops[] = {"get", "inspect", "keys"};
    for (size_t i = 0; i < 3; i++) {
        rig_t rig;
        rig_open (&rig, 2, 2, 2);
        message_type_t asked = i < 2 ? MESSAGE_read : MESSAGE_scan;
        request_t request = asked == MESSAGE_read ? rig_about (ops[i]) : rig_request (ops[i]);
        if (asked == MESSAGE_scan)
            GIVE (request, &request, partition, 0);
        rig_ask (&rig, &request);
        s_lag (&rig, asked);
        cr_assert_eq (rig_asked (&rig, asked), 0, "%s pauses first", ops[i]);
        s_await_repeat (&rig, asked);
        if (i == 0) {
            rig_found (&rig, 1, fence_milk ());
            rig_found (&rig, 2, fence_milk ());
            fence_got (&rig, "ok");
        }
        rig_close (&rig);
    }
}

Test (fence, a_spare_owner_answers_for_one_that_lags)
{
    rig_t rig;
    s_open_get (&rig);
    rig_found (&rig, 1, fence_milk ());
    s_lag (&rig, MESSAGE_read);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (3));
    rig_found (&rig, 3, fence_milk ());
    fence_got (&rig, "ok");
    rig_close (&rig);
}

Test (fence, an_owner_that_keeps_lagging_fails_a_get_in_good_time)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    uint64_t began_us = rig.drive.now_us;
    fence_get (&rig, 2, NODE (1) | NODE (2));
    rig_found (&rig, 1, fence_milk ());
    for (s_lag (&rig, MESSAGE_read); !rig_answered (&rig); s_lag (&rig, MESSAGE_read))
        s_await_repeat (&rig, MESSAGE_read);
    cr_assert_leq (rig.drive.now_us - began_us, rig.settings.timeout_ms * MS / 2);
    fence_got (&rig, "unavailable");
    rig_close (&rig);
}

Test (fence, inspect_repeats_a_read_whose_answer_does_not_count)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    rig_change (&rig, 1, 2, SLOT_READY);
    rig_learn (&rig, 2);
    request_t request = rig_about ("inspect");
    rig_ask (&rig, &request);
    rig.slots[1].version--;
    rig_found (&rig, 2, fence_milk ());
    s_await_repeat (&rig, MESSAGE_read);
    rig_close (&rig);
}

/* ---- answers that do not count any more ---- */

Test (fence, an_answer_under_another_version_is_none)
{
    rig_t rig;
    s_open_get (&rig);
    rig_found (&rig, 1, fence_milk ());
    rig_change (&rig, 1, 2, SLOT_READY);
    rig_found (&rig, 2, fence_milk ());
    cr_assert_not (rig_answered (&rig));
    rig.slots[1].version = 0;
    rig_absent (&rig, 2);
    cr_assert_not (rig_answered (&rig));
    rig.slots[1].version = 1;
    rig_found (&rig, 2, fence_milk ());
    fence_got (&rig, "ok");
    rig_close (&rig);
}

Test (fence, what_a_slot_that_changed_has_read_is_forgotten)
{
    rig_t rig;
    s_open_get (&rig);
    rig_found (&rig, 1, fence_milk ());
    s_hear (&rig, 0, 1, SLOT_REBUILD, 3);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (3), "slot 0 answers no reads now");
    rig_absent (&rig, 2);
    cr_assert_not (rig_answered (&rig));
    rig_absent (&rig, 3);
    fence_got (&rig, "not_found"); /* what was forgotten is in no answer */
    rig_close (&rig);
}

Test (fence, a_read_goes_to_the_slots_new_owner)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 2, 2, 2);
    rig_open_with (&rig, &settings, 3, 0);
    fence_get (&rig, 2, NODE (1) | NODE (2));
    rig_found (&rig, 2, fence_milk ());
    s_hear (&rig, 1, 3, SLOT_READY, 3);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (3));
    rig_found (&rig, 1, fence_milk ());
    cr_assert_not (rig_answered (&rig), "node 2 has no slot any more");
    rig_found_hint (&rig, 3, 1, fence_milk ());
    fence_got (&rig, "ok");
    rig_close (&rig);
}

Test (fence, an_acknowledgement_of_a_slot_that_changed_before_the_reply_does_not_count)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 3, 2, 2);
    rig_open_with (&rig, &settings, 4, 0);
    put_strict (&rig, 2);
    put_minted (&rig, 1, true);
    rig_stored (&rig, 2, STATUS_OK);
    s_hear (&rig, 1, 4, SLOT_REBUILD, 4);
    cr_assert_eq (put_spread (&rig), NODE (4));
    fence_shown (&rig, MESSAGE_replicate);
    rig_stored (&rig, 1, STATUS_OK);
    cr_assert_not (rig_answered (&rig), "node 2's was of a slot that it has no more");
    rig_stored_for (&rig, 4, 1, STATUS_OK);
    put_written (&rig, 2); /* a slot that is rebuilt counts for writes */
    rig_close (&rig);
}

Test (fence, late_acknowledgements_under_the_former_version_do_not_count)
{
    rig_t rig;
    s_open_put (&rig, 2);
    s_hear (&rig, 1, 2, SLOT_DOUBT, 3);
    cr_assert_eq (put_spread (&rig), NODE (2));
    rig.slots[1].version = 1;
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    cr_assert_not (rig_answered (&rig));
    rig.slots[1].version = 2;
    rig_stored (&rig, 2, STATUS_OK);
    put_written (&rig, 2);
    rig_close (&rig);
}

Test (fence, a_state_that_was_refused_is_sent_again_on_the_newer_ring)
{
    rig_t rig;
    s_open_put (&rig, 3);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 3, STATUS_OK);
    rig_change (&rig, 2, 3, SLOT_REBUILD);
    fence_behind (&rig, 2, MESSAGE_replicate_reply);
    fence_passed_on (&rig);
    rig_learn (&rig, 3);
    rig_tick (&rig);
    cr_assert_eq (put_spread (&rig), NODE (2) | NODE (3));
    rig_stored (&rig, 2, STATUS_OK);
    cr_assert_not (rig_answered (&rig), "what slot 2 had is forgotten");
    rig_stored (&rig, 3, STATUS_OK);
    put_written (&rig, 3);
    rig_close (&rig);
}

Test (fence, hints_stay_when_a_slot_changes)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, NODE (3), fallbacks);
    put_begun (&rig, 3);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored_for (&rig, fallbacks[0], 2, STATUS_OK);
    s_hear (&rig, 2, 3, SLOT_REBUILD, 5);
    cr_assert_eq (put_spread (&rig), 0, "the hint is for whoever owns the slot");
    rig_stored (&rig, 2, STATUS_OK);
    rig_fail_bypasses (&rig);
    put_written (&rig, 3);
    rig_close (&rig);
}

Test (fence, after_the_reply_it_goes_on)
{
    rig_t rig;
    rig_open (&rig, 3, 1, 1);
    put_begun (&rig, 1);
    rig_stored (&rig, 1, STATUS_OK);
    put_written (&rig, 1);
    rig_stored (&rig, 2, STATUS_OK);
    rig_change (&rig, 0, 1, SLOT_REBUILD);
    s_hear (&rig, 1, 2, SLOT_REBUILD, 3);
    cr_assert_eq (put_spread (&rig), NODE (1) | NODE (2), "node 3 was asked already");
    fence_shown (&rig, MESSAGE_replicate);
    fence_behind (&rig, 3, MESSAGE_replicate_reply);
    cr_assert_eq (put_spread (&rig), NODE (3));
    for (uint64_t node = 1; node <= 3; node++)
        rig_stored (&rig, node, STATUS_OK);
    cr_assert_eq (((coordinator_t *) rig.drive.core)->operations_count, 1, "nothing but the stats");
    rig_close (&rig);
}

/* ---- mints ---- */

Test (fence, a_mint_that_was_refused_is_asked_of_the_same_home_again)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    put_ask (&rig, 2);
    bytes_t id = bytes_copy (put_mint (&rig, 1)->put_id.data, LIMIT_PUT_ID_BYTES);
    rig_change (&rig, 2, 3, SLOT_REBUILD);
    fence_behind (&rig, 1, MESSAGE_mint_reply);
    fence_passed_on (&rig);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_mint), 0);
    rig_learn (&rig, 3);
    rig_tick (&rig);
    cr_assert (bytes_equal (put_mint (&rig, 1)->put_id, id));
    fence_shown (&rig, MESSAGE_mint);
    put_minted (&rig, 1, true);
    cr_assert_eq (put_spread (&rig), NODE (2) | NODE (3));
    bytes_clear (&id);
    rig_close (&rig);
}

Test (fence, a_mint_goes_to_the_slots_new_owner)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 1, 1, 1);
    rig_open_with (&rig, &settings, 2, 0);
    put_ask (&rig, 1);
    rig_change (&rig, 0, 2, SLOT_REBUILD);
    fence_behind (&rig, 1, MESSAGE_mint_reply);
    rig_learn (&rig, 2);
    rig_tick (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_mint), NODE (2));
    put_minted_for (&rig, 2, 0, 10, false);
    put_written (&rig, 1);
    rig_close (&rig);
}

Test (fence, what_was_refused_for_being_behind_was_not_written)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    put_ask (&rig, 2);
    uint64_t began_us = rig.drive.now_us;
    rig_change (&rig, 2, 3, SLOT_REBUILD);
    rig.drive.now_us += 990 * MS; /* it took its time, and there is none left */
    fence_behind (&rig, 1, MESSAGE_mint_reply);
    rig_wait (&rig, began_us);
    rig_failure (&rig, "unavailable");
    cr_assert_eq (rig.drive.now_us - began_us, 1000 * MS, "not before its time");
    rig_close (&rig);
}

Test (fence, one_refusal_is_no_word_about_two_mints)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    put_ask (&rig, 2);
    uint64_t began_us = rig.drive.now_us;
    rig_change (&rig, 2, 3, SLOT_REBUILD);
    fence_behind (&rig, 1, MESSAGE_mint_reply);
    put_until (&rig, MESSAGE_mint);
    rig.drive.now_us = began_us + 999 * MS;
    fence_behind (&rig, 1, MESSAGE_mint_reply); /* of this mint, or of the former one once more? */
    rig_wait (&rig, began_us);
    rig_failure (&rig, "unknown");
    rig_close (&rig);
}

Test (fence, a_minter_whose_slot_changed_gets_the_state)
{
    for (int acknowledged = 0; acknowledged < 2; acknowledged++) {
        rig_t rig;
        s_open_put (&rig, 2);
        if (acknowledged)
            rig_stored (&rig, 1, STATUS_OK);
        s_hear (&rig, 0, 1, SLOT_REBUILD, 3);
        cr_assert_eq (put_spread (&rig), NODE (1));
        rig_stored (&rig, 2, STATUS_OK);
        cr_assert_not (rig_answered (&rig));
        rig_stored (&rig, 1, STATUS_OK);
        put_written (&rig, 2);
        rig_close (&rig);
    }
}

Test (fence, what_was_minted_under_the_former_version_goes_to_the_new_owner)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 3, 2, 2);
    rig_open_with (&rig, &settings, 4, 0);
    put_strict (&rig, 2);
    s_hear (&rig, 0, 4, SLOT_REBUILD, 4);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_mint), 0, "what came of it is not known");
    rig.slots[0].owner = 1;
    rig.slots[0].version = 1;
    put_minted (&rig, 1, true);
    cr_assert_eq (put_spread (&rig), NODE (2) | NODE (3) | NODE (4));
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    cr_assert_not (rig_answered (&rig), "the minter's own does not count");
    rig_stored (&rig, 3, STATUS_OK);
    put_written (&rig, 2);
    rig_close (&rig);
}

Test (fence, the_only_home_is_asked_to_mint_anew)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    put_ask (&rig, 1);
    bytes_t id = bytes_copy (put_mint (&rig, 1)->put_id.data, LIMIT_PUT_ID_BYTES);
    s_hear (&rig, 0, 1, SLOT_READY, 1);
    rig.slots[0].version = 1;
    put_minted (&rig, 1, false);
    cr_assert_not (rig_answered (&rig));
    cr_assert (bytes_equal (put_mint (&rig, 1)->put_id, id), "it finds its version again");
    rig.slots[0].version = 2;
    put_minted (&rig, 1, false);
    put_written (&rig, 1);
    bytes_clear (&id);
    rig_close (&rig);
}
