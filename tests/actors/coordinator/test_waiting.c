/*  test_waiting.c - requests in the first moment of a start wait for it, within their time-outs. */
#include "coordinator_rig.h"

constexpr uint64_t TIMEOUT_MS = 8'000;

/*  Node 1 of three, before its first ring. */
static void s_open (rig_t *rig)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    settings.timeout_ms = TIMEOUT_MS;
    settings.in_flight_count = 4;
    rig_open_with (rig, &settings, 0, 0);
}

static void s_pass (rig_t *rig, uint64_t ms)
{
    drive_tick (&rig->drive, ms * MS);
}

/*  Asks, and checks that nothing follows for a while. */
static void s_ask_in_vain (rig_t *rig, request_t request)
{
    rig_ask (rig, &request);
    rig_silent (rig);
    s_pass (rig, 100);
    cr_assert_not (rig_answered (rig));
    cr_assert_eq (rig_asked (rig, MESSAGE_read) | rig_asked (rig, MESSAGE_mint), 0);
}

static void s_check_refused (rig_t *rig, const char *words, const char *reason)
{
    error_reply_t failure = rig_failure (rig, "unavailable");
    cr_assert (bytes_equal (failure.reason, bytes_text (reason)), "not the reason `%s`", reason);
    char *why = memory_text (failure.message.data, failure.message.size);
    cr_assert_not_null (strstr (why, words), "%s", why);
    free (why);
    codec_clear (&error_reply_schema, &failure);
}

Test (waiting, each_op_begins_when_the_ring_has_come)
{
    request_t keys = rig_request ("keys");
    GIVE (request, &keys, partition, 0);
    const struct {
        request_t request;
        message_type_t sends; /* MESSAGE_COUNT: the reply */
    } ops[] = {{rig_about ("get"), MESSAGE_read},      {rig_put ("milk"), MESSAGE_read},
               {rig_about ("inspect"), MESSAGE_read},  {keys, MESSAGE_scan},
               {rig_request ("leave"), MESSAGE_admin}, {rig_request ("join"), MESSAGE_admin},
               {rig_request ("ring"), MESSAGE_COUNT},  {rig_request ("plan"), MESSAGE_COUNT}};
    for (size_t i = 0; i < sizeof ops / sizeof *ops; i++) {
        rig_t rig;
        s_open (&rig);
        s_ask_in_vain (&rig, ops[i].request);
        rig_ring (&rig, 3, 0);
        s_pass (&rig, 10);
        error_reply_t head;
        if (ops[i].sends == MESSAGE_COUNT)
            rig_reply (&rig, &error_reply_schema, &head, "ok");
        else
            cr_assert_gt (drive_sent_count (&rig.drive, ops[i].sends), 0, "op %zu", i);
        rig_close (&rig);
    }
}

Test (waiting, the_refusal_comes_in_time_and_says_what_is_so)
{
    for (int outside = 0; outside < 2; outside++) {
        rig_t rig;
        s_open (&rig);
        if (outside)
            rig_outside (&rig, true);
        uint64_t began_us = rig.drive.now_us;
        s_ask_in_vain (&rig, rig_put ("milk"));
        uint64_t took_ms = rig_wait (&rig, began_us) / MS;
        cr_assert (took_ms > TIMEOUT_MS * 3 / 4 && took_ms < TIMEOUT_MS);
        s_check_refused (&rig, outside ? "not a member of a cluster" : "is starting",
                         "ask_another");
        rig_close (&rig);
    }
}

Test (waiting, status_waits_only_briefly)
{
    rig_t rig;
    s_open (&rig);
    rig_store_stats (&rig, 0);
    uint64_t began_us = rig.drive.now_us;
    s_ask_in_vain (&rig, rig_request ("status"));
    cr_assert_leq (rig_wait (&rig, began_us), 500 * MS);
    error_reply_t head;
    rig_reply (&rig, &error_reply_schema, &head, "ok");
    rig_close (&rig);
}

Test (waiting, a_stop_ends_it)
{
    rig_t rig;
    s_open (&rig);
    s_ask_in_vain (&rig, rig_about ("get"));
    drive_kind (&rig.drive, EVENT_STOP);
    s_pass (&rig, 10);
    s_check_refused (&rig, "is stopping", "ask_another");
    rig_close (&rig);
}

Test (waiting, limits_in_flight_bounds_those_that_wait)
{
    rig_t rig;
    s_open (&rig);
    request_t request = rig_about ("get");
    for (int i = 0; i < 4; i++)
        s_ask_in_vain (&rig, request);
    rig_ask (&rig, &request);
    rig_failure (&rig, "overloaded");
    rig_close (&rig);
}

Test (waiting, a_write_does_not_begin_after_its_until)
{
    rig_t rig;
    s_open (&rig);
    request_t request = rig_put ("milk");
    GIVE (request, &request, until, rig.drive.now_us / MS + 50);
    s_ask_in_vain (&rig, request);
    rig_ring (&rig, 3, 0);
    s_pass (&rig, 10);
    s_check_refused (&rig, "has just started", "");
    rig_close (&rig);
}

/*  Otherwise a gateway would take the refusal for a lost majority, and merge an increment. */
Test (waiting, a_request_that_times_out_before_it_begins_is_only_late)
{
    rig_t rig;
    s_open (&rig);
    s_ask_in_vain (&rig, rig_about ("get"));
    rig_ring (&rig, 3, 0);
    s_pass (&rig, TIMEOUT_MS);
    cr_assert (rig_failure (&rig, "unavailable").late);
    rig_close (&rig);
}

Test (waiting, a_founder_waits_for_the_nodes_that_join)
{
    rig_t rig;
    s_open (&rig);
    s_ask_in_vain (&rig, rig_put ("milk"));
    rig_ring (&rig, 1, 0);
    s_pass (&rig, 1000);
    cr_assert_not (rig_answered (&rig));
    rig_ring (&rig, 2, 0);
    s_pass (&rig, 10);
    rig_end_lookup (&rig);
    cr_assert_neq (rig_asked (&rig, MESSAGE_mint), 0);
    rig_close (&rig);
}

Test (waiting, a_read_waits_for_slots_in_doubt_only_at_the_start)
{
    rig_t rig;
    s_open (&rig);
    rig_change (&rig, 0, 1, SLOT_DOUBT);
    rig_change (&rig, 1, 2, SLOT_DOUBT);
    rig_learn (&rig, 3);
    s_ask_in_vain (&rig, rig_about ("get"));
    rig_change (&rig, 0, 1, SLOT_READY);
    rig_learn (&rig, 3);
    s_pass (&rig, 10);
    cr_assert_eq (rig_asked (&rig, MESSAGE_read), NODE (1) | NODE (3));
    s_pass (&rig, TIMEOUT_MS);
    rig_change (&rig, 0, 1, SLOT_DOUBT);
    rig_learn (&rig, 3);
    rig_get (&rig);
    s_check_refused (&rig, "not being rebuilt", "");
    rig_close (&rig);
}

Test (waiting, a_read_that_began_on_outdated_rows_waits_too)
{
    request_t requests[] = {rig_about ("get"), rig_request ("keys")};
    GIVE (request, &requests[1], partition, 0);
    for (size_t i = 0; i < 2; i++) {
        rig_t rig;
        s_open (&rig);
        rig_learn (&rig, 3);
        rig_ask (&rig, &requests[i]);
        rig_change (&rig, 0, 1, SLOT_DOUBT);
        rig_change (&rig, 1, 2, SLOT_DOUBT);
        rig_change (&rig, 2, 3, SLOT_DOUBT);
        rig_learn (&rig, 3);
        s_pass (&rig, 10);
        cr_assert_not (rig_answered (&rig));
        rig_change (&rig, 0, 1, SLOT_READY);
        rig_change (&rig, 1, 2, SLOT_READY);
        rig_learn (&rig, 3);
        s_pass (&rig, 10);
        cr_assert_eq (rig_asked (&rig, i == 0 ? MESSAGE_read : MESSAGE_scan), NODE (1) | NODE (2));
        rig_close (&rig);
    }
}

Test (waiting, a_write_is_dated_by_the_clocks_that_it_has_waited_for)
{
    rig_t rig;
    s_open (&rig);
    request_t request = rig_put ("milk");
    GIVE (request, &request, ttl, 60);
    s_ask_in_vain (&rig, request);
    message_t *message = drive_snapshot (&rig.settings, 3);
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    uint64_t true_ms = rig.drive.wall_ms + 3600000;
    message = message_new (MESSAGE_peers);
    message->peers.peers = (peer_status_list_t){memory_new (2, sizeof (peer_status_t)), 2};
    for (size_t i = 0; i < 2; i++)
        message->peers.peers.items[i] =
            (peer_status_t){.node = 2 + i, .reachable = true, .stamp.nonce = 1, .wall_ms = true_ms};
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    s_pass (&rig, 10);
    rig_end_lookup (&rig);
    cr_assert_eq (drive_sent (&rig.drive, MESSAGE_mint, 0)->message->mint.ends, true_ms + 60010);
    rig_close (&rig);
}

/*  Node 1 is a further shard of node 2 in that state. It has no slot, and no ping has passed. */
static void s_open_shard (rig_t *rig, member_state_t state)
{
    s_open (rig);
    message_t *message = drive_snapshot (&rig->settings, 4);
    member_t *own = &message->snapshot.members.items[0];
    own->state = state;
    own->shard = 1;
    own->shard_of = bytes_text ("node2");
    for (size_t i = 0; i < message->snapshot.slots.count; i++)
        message->snapshot.slots.items[i].owner = i + 2;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

Test (waiting, a_shard_whose_ports_may_be_closed_coordinates_no_write)
{
    for (member_state_t state = MEMBER_JOINING; state <= MEMBER_LEAVING; state++) {
        rig_t rig;
        s_open_shard (&rig, state);
        request_t put = rig_put ("milk");
        rig_ask (&rig, &put);
        if (state == MEMBER_UP)
            cr_assert_gt (drive_sent_count (&rig.drive, MESSAGE_mint), 0);
        else
            s_check_refused (&rig, "this shard is joining or leaving", "ask_another");
        rig_close (&rig);
    }
}
