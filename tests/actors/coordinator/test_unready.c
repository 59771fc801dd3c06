/*  test_unready.c - slots that are being rebuilt or in doubt take writes and answer no reads. */
#include "fence_rig.h"

Test (unready, reads_do_not_go_to_slots_that_are_not_ready)
{
    for (slot_phase_t phase = SLOT_REBUILD; phase <= SLOT_DOUBT; phase++) {
        rig_t rig;
        rig_open (&rig, 3, 2, 2);
        rig_change (&rig, 0, 1, phase);
        rig_learn (&rig, 3);
        request_t request = rig_about ("get"), keys = rig_request ("keys");
        GIVE (request, &request, explain, true);
        rig_ask (&rig, &request);
        cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (2) | NODE (3));
        rig_found (&rig, 2, fence_milk ());
        rig_found (&rig, 3, fence_milk ());
        get_reply_t got;
        rig_reply (&rig, &get_reply_schema, &got, "ok");
        cr_assert_eq (got.explain.count, 3);
        for (size_t i = 0; i < 3; i++)
            cr_assert (
                bytes_equal (got.explain.items[i].result,
                             bytes_text (got.explain.items[i].slot == 0 ? "refused" : "found")));
        codec_clear (&get_reply_schema, &got);
        GIVE (request, &request, r, 3);
        GIVE (request, &request, strict, true);
        rig_ask (&rig, &request);
        error_reply_t failure = rig_failure (&rig, "unavailable"); /* at once */
        codec_clear (&error_reply_schema, &failure);
        GIVE (request, &keys, partition, 0);
        rig_ask (&rig, &keys);
        cr_assert_eq (rig_asked (&rig, MESSAGE_scan), NODE (2) | NODE (3));
        rig_close (&rig);
    }
}

Test (unready, a_stand_in_reads_for_a_slot_that_is_not_ready)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    rig_change (&rig, 2, 3, SLOT_REBUILD);
    rig_learn (&rig, 5);
    request_t request = rig_about ("get");
    GIVE (request, &request, r, 3);
    rig_ask (&rig, &request);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (1) | NODE (2));
    cr_assert_eq (rig_hinted (&rig, MESSAGE_read, 2), fallbacks[0]);
    rig_close (&rig);
}

Test (unready, a_slot_that_gets_ready_is_asked)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    rig_change (&rig, 0, 1, SLOT_REBUILD);
    rig_learn (&rig, 3);
    fence_get (&rig, 2, NODE (2) | NODE (3));
    rig_found (&rig, 3, fence_milk ());
    rig_change (&rig, 0, 1, SLOT_READY);
    rig_learn (&rig, 3);
    rig_refused (&rig, 2, STATUS_INTERNAL);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (1));
    rig_found (&rig, 1, fence_milk ());
    fence_got (&rig, "ok");
    rig_close (&rig);
}

Test (unready, a_ready_home_mints)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    rig_change (&rig, 0, 1, SLOT_REBUILD);
    rig_learn (&rig, 3);
    put_ask (&rig, 2);
    uint64_t minter = rig_asked (&rig, MESSAGE_mint) == NODE (2) ? 2 : 3;
    put_mint (&rig, minter);
    put_minted (&rig, minter, true);
    cr_assert_eq (put_spread (&rig), (NODE (1) | NODE (2) | NODE (3)) & ~NODE (minter),
                  "it takes writes");
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, minter, STATUS_OK);
    put_written (&rig, 2); /* and they count */
    for (uint8_t slot = 1; slot < 3; slot++)
        rig_change (&rig, slot, slot + 1u, SLOT_DOUBT);
    rig_learn (&rig, 3);
    put_ask (&rig, 2);
    put_mint (&rig, 1); /* where none is ready, any mints */
    rig_close (&rig);
}

Test (unready, inspect_lists_the_owner_of_a_slot_that_does_not_say)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    rig_change (&rig, 1, 2, SLOT_REBUILD);
    rig_learn (&rig, 2);
    request_t request = rig_about ("inspect");
    rig_ask (&rig, &request);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (1));
    rig_found_hint (&rig, 1, 1, bytes_view (NULL, 0));
    rig_found_hint (&rig, 2, 0, bytes_view (NULL, 0));
    fence_behind (&rig, 1, MESSAGE_read_reply); /* doubled from before: nothing is known by it */
    rig_found (&rig, 1, fence_milk ());
    inspect_reply_t inspected;
    rig_reply (&rig, &inspect_reply_schema, &inspected, "ok");
    cr_assert_eq (inspected.replicas.count, 2);
    const replica_status_t *replica = &inspected.replicas.items[1];
    cr_assert_eq (replica->slot, 1);
    cr_assert (replica->reachable);
    cr_assert_eq (replica->digest.data[0], 0xc0, "nil");
    cr_assert_eq (inspected.replicas.items[0].digest.data[0], 0xc4);
    codec_clear (&inspect_reply_schema, &inspected);
    rig_close (&rig);
}

Test (unready, inspect_asks_again_where_it_is_behind)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_about ("inspect");
    rig_ask (&rig, &request);
    rig_change (&rig, 0, 1, SLOT_READY);
    fence_behind (&rig, 1, MESSAGE_read_reply);
    cr_assert_not (rig_answered (&rig));
    rig_learn (&rig, 1);
    rig_tick (&rig);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (1));
    rig_found (&rig, 1, fence_milk ());
    inspect_reply_t inspected;
    rig_reply (&rig, &inspect_reply_schema, &inspected, "ok");
    codec_clear (&inspect_reply_schema, &inspected);
    rig_close (&rig);
}
