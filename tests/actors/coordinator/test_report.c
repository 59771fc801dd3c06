/*  test_report.c - a node's reports: ping, ring, status, stats, and the `stats` event. */
#include "coordinator_rig.h"

#include "actors/coordinator/coordinator_state.h"
#include "messages/purge_cause.h"

Test (report, ping_names_node_program_and_protocol)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("ping");
    rig_ask (&rig, &request);
    ping_reply_t pong;
    rig_reply (&rig, &ping_reply_schema, &pong, "ok");
    cr_assert (bytes_equal (pong.node, bytes_text ("node1")));
    cr_assert (bytes_equal (pong.version, bytes_text ("0.1-test")));
    cr_assert_eq (pong.protocol, 1);
    rig_close (&rig);
}

Test (report, ring_is_the_table)
{
    rig_t rig;
    settings_t settings = drive_settings (2, 3, 2, 2);
    rig_open_with (&rig, &settings, 2, 0);
    request_t request = rig_request ("ring");
    rig_ask (&rig, &request);
    ring_reply_t ring;
    rig_reply (&rig, &ring_reply_schema, &ring, "ok");
    cr_assert (bytes_equal (ring.cluster, bytes_text ("demo")));
    cr_assert (bytes_equal (ring.hash, bytes_text ("xxh3-64")));
    cr_assert_eq (ring.partitions, 2);
    cr_assert_eq (ring.n, 3);
    cr_assert_eq (ring.r, 2);
    cr_assert_eq (ring.w, 2);
    cr_assert_eq (ring.version, 2 + 4);
    cr_assert_eq (ring.nodes.count, 2);
    cr_assert (bytes_equal (ring.nodes.items[1].name, bytes_text ("node2")));
    cr_assert (bytes_equal (ring.nodes.items[1].state, bytes_text ("up")));
    /* [[0, 1], [1, 0]]: vacant slots are left out. */
    static const uint8_t owners[] = {0x92, 0x92, 0, 1, 0x92, 1, 0};
    cr_assert (bytes_equal (ring.owners, bytes_view (owners, sizeof owners)));
    codec_clear (&ring_reply_schema, &ring);
    rig_close (&rig);
}

Test (report, members_in_any_order_have_their_own_slots)
{
    rig_t rig;
    settings_t settings = drive_settings (2, 2, 2, 2);
    rig_open_with (&rig, &settings, 0, 0);
    message_t *snapshot = drive_snapshot (&settings, 3); /* owners: 1 and 2, then 2 and 3 */
    member_t *members = snapshot->snapshot.members.items;
    member_t first = members[0];
    members[0] = members[2];
    members[2] = members[1];
    members[1] = first;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, snapshot);
    request_t request = rig_request ("ring");
    rig_ask (&rig, &request);
    ring_reply_t ring;
    rig_reply (&rig, &ring_reply_schema, &ring, "ok");
    static const uint8_t owners[] = {0x92, 0x92, 1, 2, 0x92, 2, 0}; /* nodes 3, 1, 2 */
    cr_assert (bytes_equal (ring.owners, bytes_view (owners, sizeof owners)));
    codec_clear (&ring_reply_schema, &ring);
    request = rig_request ("status");
    rig_ask (&rig, &request);
    rig_store_stats (&rig, 5);
    status_reply_t status;
    rig_reply (&rig, &status_reply_schema, &status, "ok");
    cr_assert_eq (status.members.items[0].slots, 1);
    cr_assert_eq (status.members.items[1].slots, 1);
    cr_assert_eq (status.members.items[2].slots, 2);
    codec_clear (&status_reply_schema, &status);
    rig_close (&rig);
}

Test (report, status_passes_on_the_advice_of_more_shards)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    rig_ring (&rig, 2, 0);
    message_t *host = message_new (MESSAGE_host_stats);
    host->host_stats = (host_stats_t){.advised_shards = 4};
    drive_message (&rig.drive, 0, ROLE_MONITOR, host);
    request_t request = rig_request ("status");
    rig_ask (&rig, &request);
    rig_store_stats (&rig, 5);
    status_reply_t status;
    rig_reply (&rig, &status_reply_schema, &status, "ok");
    cr_assert_eq (status.machines.advised_shards, 4);
    codec_clear (&status_reply_schema, &status);
    rig_close (&rig);
}

Test (report, a_plan_is_made_of_the_ring_and_of_what_is_here)
{
    rig_t rig;
    settings_t settings = drive_settings (4, 3, 2, 2);
    rig_open_with (&rig, &settings, 0, 0);
    rig_outside (&rig, false);
    label_t name = {.name = bytes_text ("node1")};
    request_t plan = rig_request ("plan");
    GIVE_ADMIN (&plan, lose, (label_list_t){.items = &name, .count = 1});
    rig_ask (&rig, &plan);
    rig_failure (&rig, "unavailable"); /* no member */
    rig_ring (&rig, 3, 0);
    message_t *stats = message_new (MESSAGE_store_stats_reply);
    stats->store_stats_reply = (store_stats_reply_t){.request = rig.request, .bytes = 4000};
    rig_from (&rig, 1, stats);
    rig_ask (&rig, &plan);
    plan_reply_t planned;
    rig_reply (&rig, &plan_reply_schema, &planned, "ok");
    cr_assert_eq (planned.moves, 0, "the others have all");
    cr_assert_eq (planned.warnings.count, 1);
    codec_clear (&plan_reply_schema, &planned);

    candidate_t node = {0};
    GIVE (candidate, &node, name, bytes_text ("node4"));
    request_t replace = rig_request ("plan");
    GIVE_ADMIN (&replace, lose, (label_list_t){.items = &name, .count = 1});
    GIVE_ADMIN (&replace, join, (candidate_list_t){.items = &node, .count = 1});
    rig_ask (&rig, &replace);
    rig_reply (&rig, &plan_reply_schema, &planned, "ok");
    cr_assert_eq (planned.moves, 4);
    cr_assert_eq (planned.bytes, 4000);
    codec_clear (&plan_reply_schema, &planned);

    name.name = bytes_text ("node9");
    rig_ask (&rig, &plan);
    error_reply_t failure = rig_failure (&rig, "bad_request");
    cr_assert_eq (memcmp (failure.message.data, "lose: ", 6), 0);
    rig_close (&rig);
}

/*  Whether the node calls itself ready. `status` and `stats` must agree. */
static bool s_ready (rig_t *rig, size_t members)
{
    request_t request = rig_request ("status");
    rig_ask (rig, &request);
    rig_store_stats (rig, 5);
    status_reply_t status;
    rig_reply (rig, &status_reply_schema, &status, "ok");
    cr_assert (bytes_equal (status.node, bytes_text ("node1")));
    cr_assert_eq (status.members.count, members);
    cr_assert_eq (status.keys, 5);
    cr_assert (HAS (status_reply, &status, transfers));
    bool ready = status.ready;
    codec_clear (&status_reply_schema, &status);
    request = rig_request ("stats");
    rig_ask (rig, &request);
    rig_store_stats (rig, 5);
    stats_reply_t stats;
    rig_reply (rig, &stats_reply_schema, &stats, "ok");
    cr_assert (HAS (stats_reply, &stats, ready) && stats.ready == ready);
    codec_clear (&stats_reply_schema, &stats);
    return ready;
}

Test (report, status_tells_whether_it_is_ready)
{
    rig_t rig;
    settings_t settings = drive_settings (2, 3, 2, 2);
    rig_open_with (&rig, &settings, 0, 0);
    rig_outside (&rig, true);
    cr_assert_not (s_ready (&rig, 0), "no ring");
    rig_ring (&rig, 1, 0);
    cr_assert (s_ready (&rig, 1), "two vacant slots that nobody could hold");
    message_t *message = drive_snapshot (&settings, 2);
    message->snapshot.slots.items[3].owner = 0;
    message->snapshot.settled = true;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    cr_assert_not (s_ready (&rig, 2), "a vacant slot that a member could hold");
    message = drive_snapshot (&settings, 3);
    message->snapshot.slots.items[2].owner = 0;
    message->snapshot.slots.items[4].owner = 0;
    message->snapshot.members.items[2].state = MEMBER_LEAVING;
    message->snapshot.settled = true;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    rig_peers (&rig, 3, 0, 100);
    cr_assert (s_ready (&rig, 3), "two that only who leaves could hold");
    message = drive_snapshot (&settings, 2);
    message->snapshot.slots.items[0].phase = SLOT_REBUILD;
    message->snapshot.settled = true;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    cr_assert_not (s_ready (&rig, 2), "a slot of ours that does not answer yet");
    message = drive_snapshot (&settings, 2);
    message->snapshot.members.items[0].state = MEMBER_JOINING;
    message->snapshot.settled = true;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    cr_assert_not (s_ready (&rig, 2), "not up yet");
    rig_ring (&rig, 2, 0);
    cr_assert (s_ready (&rig, 2));
    drive_kind (&rig.drive, EVENT_STOP);
    cr_assert_not (s_ready (&rig, 2), "it stops");
    rig_close (&rig);
}

Test (report, ready_waits_until_the_ring_is_settled)
{
    rig_t rig;
    settings_t settings = drive_settings (2, 2, 1, 1);
    rig_open_with (&rig, &settings, 2, 0);
    cr_assert (s_ready (&rig, 2));
    message_t *message = drive_snapshot (&settings, 2);
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    cr_assert_not (s_ready (&rig, 2), "slots are on their way");
    rig_close (&rig);
}

Test (report, ready_waits_until_each_member_is_heard_from_or_found_down)
{
    for (int heard = 0; heard < 2; heard++) {
        rig_t rig;
        settings_t settings = drive_settings (2, 3, 2, 2);
        rig_open_with (&rig, &settings, 0, 0);
        rig_ring (&rig, 3, NODE (2));
        cr_assert_not (s_ready (&rig, 3), "nothing is known of node 2");
        if (heard)
            rig_peers (&rig, 3, NODE (2), 100); /* it spoke, and then it went */
        else
            rig.drive.now_us += 4900 * MS;
        cr_assert_eq (s_ready (&rig, 3), heard);
        rig.drive.now_us += 200 * MS;
        cr_assert (s_ready (&rig, 3), "it had its time");
        rig_close (&rig);
    }
}

Test (report, a_pause_explains_overdue_purges_unless_they_are_blocked)
{
    static const struct {
        purge_cause_t cause;
        bool paused;
        const char *said;
    } cases[] = {{PURGE_CAUSE_HINTS, false, "hints"},
                 {PURGE_CAUSE_HINTS, true, "paused"},
                 {PURGE_CAUSE_DOWN, true, "down"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        rig_t rig;
        rig_open (&rig, 2, 1, 1);
        ((coordinator_t *) rig.drive.core)->allowance.anti_entropy_paused = cases[i].paused;
        request_t request = rig_request ("status");
        rig_ask (&rig, &request);
        message_t *message = message_new (MESSAGE_store_stats_reply);
        message->store_stats_reply = (store_stats_reply_t){.request = rig.request,
                                                           .purge_overdue = 900,
                                                           .purge_cause = (uint8_t) cases[i].cause,
                                                           .purge_member = 2,
                                                           .disk_lasts = 60};
        rig_from (&rig, 1, message);
        status_reply_t status;
        rig_reply (&rig, &status_reply_schema, &status, "ok");
        cr_expect (status.purge_overdue == 900 && status.disk_lasts == 60);
        cr_expect (bytes_equal (status.purge_cause, bytes_text (cases[i].said)));
        cr_expect (bytes_equal (status.purge_member, bytes_text (i == 1 ? "" : "node2")));
        codec_clear (&status_reply_schema, &status);
        rig_close (&rig);
    }
}

Test (report, hints_are_the_replicas_to_count)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("stats");
    rig_ask (&rig, &request);
    message_t *message = message_new (MESSAGE_store_stats_reply);
    message->store_stats_reply = (store_stats_reply_t){.request = rig.request,
                                                       .hints = 4,
                                                       .hint_oldest = 9,
                                                       .hints_stored = 7,
                                                       .hints_delivered = 3};
    rig_from (&rig, 1, message);
    stats_reply_t stats;
    rig_reply (&rig, &stats_reply_schema, &stats, "ok");
    cr_assert_eq (stats.hints, 4);
    cr_assert_eq (stats.hint_oldest, 9);
    cr_assert_eq (stats.hints_stored, 7);
    cr_assert_eq (stats.hints_delivered, 3);
    codec_clear (&stats_reply_schema, &stats);
    request = rig_request ("status");
    rig_ask (&rig, &request);
    rig_store_stats (&rig, 1);
    status_reply_t status;
    rig_reply (&rig, &status_reply_schema, &status, "ok");
    cr_assert_eq (status.hints, 0);
    codec_clear (&status_reply_schema, &status);
    rig_close (&rig);
}

Test (report, status_lists_members)
{
    rig_t rig;
    settings_t settings = drive_settings (4, 2, 1, 1);
    rig_open_with (&rig, &settings, 3, NODE (1) | NODE (3));
    rig.drive.now_us += (90000 - LATER_MS) * MS;
    request_t request = rig_request ("status");
    rig_ask (&rig, &request);
    rig_store_stats (&rig, 0);
    status_reply_t status;
    rig_reply (&rig, &status_reply_schema, &status, "ok");
    cr_assert_eq (status.uptime, 90);
    cr_assert_eq (status.version, 3 + 8);
    uint64_t slots = 0;
    for (size_t i = 0; i < 3; i++) {
        const member_status_t *member = &status.members.items[i];
        cr_assert_eq (member->name.data[4], '1' + i);
        cr_assert (bytes_equal (member->state, bytes_text ("up")));
        cr_assert_eq (member->reachable, i != 2, "one always reaches oneself");
        slots += member->slots;
    }
    cr_assert_eq (slots, 8);
    codec_clear (&status_reply_schema, &status);
    rig_close (&rig);
}

/*  Whether `status` reports a monitor stream, which must be the configured one. */
static bool s_tells_stream (const settings_t *settings)
{
    rig_t rig;
    rig_open_with (&rig, settings, 1, 0);
    request_t request = rig_request ("status");
    rig_ask (&rig, &request);
    rig_store_stats (&rig, 0);
    status_reply_t status;
    rig_reply (&rig, &status_reply_schema, &status, "ok");
    bool told = HAS (status_reply, &status, monitor);
    cr_assert (bytes_equal (status.monitor, bytes_text (settings->monitor)));
    codec_clear (&status_reply_schema, &status);
    rig_close (&rig);
    return told;
}

Test (report, status_tells_where_the_monitor_stream_is)
{
    settings_t settings = drive_settings (1, 1, 1, 1);
    cr_assert_not (s_tells_stream (&settings));
    memcpy (settings.monitor, "tcp://0.0.0.0:4", 16);
    cr_assert (s_tells_stream (&settings));
}

Test (report, stats_is_the_event_field_by_field_and_whole)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("stats");
    rig_ask (&rig, &request);
    rig_store_stats (&rig, 9);
    stats_reply_t stats_reply;
    rig_reply (&rig, &stats_reply_schema, &stats_reply, "ok");
    stats_t stats;
    cr_assert_eq (codec_decode (&stats_schema, stats_reply.stats, &stats, NULL), 0);
    cr_assert_eq (stats_reply.keys, 9);
    cr_assert_eq (stats.keys, 9);
    cr_assert_eq (stats_reply.in_flight, 1);
    cr_assert_eq (stats.in_flight, stats_reply.in_flight);
    cr_assert_eq (stats.bytes_in, stats_reply.bytes_in);
    codec_clear (&stats_schema, &stats);
    codec_clear (&stats_reply_schema, &stats_reply);
    rig_close (&rig);
}

Test (report, a_replica_that_is_slow_is_quoted)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    cr_assert (s_ready (&rig, 1));
    request_t request = rig_request ("status");
    rig_ask (&rig, &request);
    drive_tick (&rig.drive, 499 * MS);
    cr_assert_not (rig_answered (&rig));
    drive_tick (&rig.drive, 1 * MS);
    status_reply_t status;
    rig_reply (&rig, &status_reply_schema, &status, "ok");
    cr_assert_eq (status.keys, 5, "as it said last");
    codec_clear (&status_reply_schema, &status);
    rig_store_stats (&rig, 6);
    rig_silent (&rig);
    rig.drive.now_us += 30000 * MS;
    rig_ask (&rig, &request);
    drive_tick (&rig.drive, 500 * MS);
    cr_assert_not (rig_answered (&rig), "its disk may be dead");
    rig_close (&rig);
}

Test (report, a_replica_that_never_spoke_is_a_timeout)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    request_t request = rig_request ("status");
    GIVE (request, &request, timeout, 100);
    rig_ask (&rig, &request);
    drive_tick (&rig.drive, 100 * MS);
    rig_failure (&rig, "timeout");
    rig_close (&rig);
}

/* ---- the stats event ---- */

/*  Decodes the event that this step published. */
static stats_t s_published (rig_t *rig)
{
    effect_t *effect = drive_sent (&rig->drive, MESSAGE_publish, 0);
    cr_assert_not_null (effect);
    cr_assert_eq (effect->to.node, 0);
    cr_assert_eq (effect->to.role, ROLE_MONITOR);
    cr_assert (bytes_equal (effect->message->publish.topic, bytes_text ("stats")));
    stats_t stats;
    cr_assert_eq (codec_decode (&stats_schema, effect->message->publish.event, &stats, NULL), 0);
    for (size_t i = 0; i < stats_schema.count; i++)
        cr_assert (stats.has_words[i / 64] >> i % 64 & 1, "all fields are there");
    cr_assert_eq (stats.spreads.count, 5, "get, put, settle, delete and add");
    stats_t owner = {.spreads = stats.spreads};
    codec_clear (&stats_schema, &owner);
    stats.spreads = owner.spreads;
    return stats;
}

Test (report, stats_are_published_each_interval)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 1, 1, 1);
    settings.monitor_ms = 500;
    rig_open_with (&rig, &settings, 0, 0);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_store_stats), 1, "at the start");
    for (uint64_t round = 0; round < 5; round++) {
        cr_assert_eq (rig.drive.effects.wake_us, rig.drive.now_us + 500 * MS);
        rig_store_stats (&rig, round);
        stats_t stats = s_published (&rig);
        cr_assert_eq (stats.keys, round);
        cr_assert_eq (stats.tombstones, 3);
        cr_assert_eq (stats.time, rig.drive.wall_ms);
        cr_assert (bytes_equal (stats.node, bytes_text ("node1")));
        rig_store_stats (&rig, round);
        rig_silent (&rig);
        drive_tick (&rig.drive, 499 * MS);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_store_stats), 0);
        drive_tick (&rig.drive, 1 * MS);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_store_stats), 1);
        rig_note (&rig);
    }
    rig_close (&rig);
}

Test (report, a_slow_replica_delays_no_event_and_makes_none_twice)
{
    rig_t rig;
    rig_open (&rig, 1, 1, 1);
    drive_tick (&rig.drive, 1000 * MS);
    rig_note (&rig);
    rig_store_stats (&rig, 7);
    cr_assert_eq (s_published (&rig).keys, 7);
    drive_tick (&rig.drive, 1000 * MS);
    drive_tick (&rig.drive, 1000 * MS);
    rig_note (&rig);
    cr_assert_eq (s_published (&rig).keys, 7, "as it said last");
    rig_store_stats (&rig, 8);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_publish), 0, "this second has its event");
    drive_tick (&rig.drive, 1000 * MS);
    rig_note (&rig);
    rig_store_stats (&rig, 9);
    cr_assert_eq (s_published (&rig).keys, 9);
    rig_close (&rig);
}

Test (report, a_survey_that_is_lost_stops_nothing)
{
    rig_t rig;
    settings_t settings = drive_settings (1, 1, 1, 1);
    settings.in_flight_count = 1; /* a table of three */
    rig_open_with (&rig, &settings, 1, 0);
    for (int i = 0; i < 50; i++) {
        drive_tick (&rig.drive, 1000 * MS);
        cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_store_stats), 1, "interval %d", i);
        cr_assert_not (rig_answered (&rig), "nobody asked");
    }
    drive_tick (&rig.drive, 100000 * MS); /* the machine slept */
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_store_stats), 1, "one for all of that");
    cr_assert_eq (rig.drive.effects.wake_us, rig.drive.now_us + 1000 * MS);
    rig_close (&rig);
}

Test (report, the_event_ends_the_replicas_interval_and_has_its_figures)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    rig_store_stats (&rig, 0);
    request_t request = rig_request ("stats");
    rig_ask (&rig, &request);
    cr_assert_not (drive_sent (&rig.drive, MESSAGE_store_stats, 0)->message->store_stats.turn);
    rig_store_stats (&rig, 0);
    drive_tick (&rig.drive, 1000 * MS);
    cr_assert (drive_sent (&rig.drive, MESSAGE_store_stats, 0)->message->store_stats.turn);
    rig_note (&rig);
    message_t *message = message_new (MESSAGE_store_stats_reply);
    message->store_stats_reply = (store_stats_reply_t){
        .request = rig.request, .cache_hits = 1, .disk_waiting = 2, .disk_p999 = 3};
    rig_from (&rig, 1, message);
    stats_t stats = s_published (&rig);
    cr_assert (stats.cache_hits == 1 && stats.disk_waiting == 2 && stats.disk_p999 == 3);
    rig_close (&rig);
}

Test (report, counters_count_and_latencies_are_the_last_intervals)
{
    rig_t rig;
    rig_open (&rig, 2, 2, 2);
    rig_store_stats (&rig, 0);
    rig_ring (&rig, 2, 0);
    message_t *host = message_new (MESSAGE_host_stats);
    host->host_stats = (host_stats_t){.rss = 111, .disk = 222, .disk_free = 333};
    drive_message (&rig.drive, 0, ROLE_MONITOR, host);
    static const uint64_t ten[] = {10}, eleven[] = {11};
    request_t get = rig_about ("get"), wrong = rig_request ("dance"), put = rig_put ("milk");
    rig_ask (&rig, &get);
    rig.drive.now_us += 40;
    rig_absent (&rig, 1);
    rig_absent (&rig, 2);
    rig_ask (&rig, &get);
    rig.drive.now_us += 50;
    rig_found (&rig, 1, drive_state (ten, 1, bytes_text ("milk")));
    rig_found (&rig, 2, drive_state (eleven, 1, bytes_text ("eggs")));
    rig_ask (&rig, &wrong);
    rig_ask (&rig, &wrong);
    rig_ask (&rig, &put); /* goes on */
    drive_tick (&rig.drive, 1000 * MS);
    rig_note (&rig);
    rig_store_stats (&rig, 12);
    stats_t stats = s_published (&rig);
    cr_assert_eq (stats.gets, 2);
    cr_assert_eq (stats.puts, 1);
    cr_assert_eq (stats.deletes, 0);
    cr_assert_eq (stats.not_found, 1);
    cr_assert_eq (stats.conflicts, 1);
    cr_assert_eq (stats.read_repairs, 1);
    cr_assert_eq (stats.errors.bad_request, 2);
    cr_assert_eq (stats.errors.timeout, 0);
    cr_assert_eq (stats.get_p50, 40);
    cr_assert_eq (stats.get_max, 50);
    cr_assert_eq (stats.get_mean, 45);
    cr_assert_eq (stats.put_max, 0);
    cr_assert_eq (stats.peers_up, 1);
    cr_assert_eq (stats.peers_down, 0);
    cr_assert_eq (stats.keys, 12);
    cr_assert_eq (stats.rss, 111);
    cr_assert_eq (stats.disk, 222);
    cr_assert_eq (stats.disk_free, 333);
    cr_assert_eq (stats.in_flight_limit, rig.settings.in_flight_count);
    cr_assert (stats.allowance > 0 && stats.allowance < LIMIT_SLICES_COUNT, "a client waits");
    cr_assert_gt (stats.bytes_in, 0);
    cr_assert_gt (stats.bytes_out, 0);
    uint64_t bytes_in = stats.bytes_in;
    rig_ring (&rig, 2, NODE (2));
    drive_tick (&rig.drive, 1000 * MS);
    rig_note (&rig);
    rig_store_stats (&rig, 12);
    stats = s_published (&rig);
    cr_assert_eq (stats.gets, 2, "counters stay");
    cr_assert_eq (stats.get_max, 0, "latencies are of an interval in which there was none");
    cr_assert_eq (stats.errors.unknown, 1, "the put's time was over");
    cr_assert_eq (stats.peers_down, 1);
    cr_assert_eq (stats.bytes_in, bytes_in);
    rig_close (&rig);
}

Test (report, a_node_that_was_paused_counts_no_spares_until_it_hears_them)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    for (unsigned turn = 0; turn < 3; turn++) {
        if (turn == 1)
            drive_tick (&rig.drive, 4500 * MS);
        else
            rig_peers (&rig, 3, 0, 10000 * (turn + 1));
        request_t request = rig_request ("status");
        rig_ask (&rig, &request);
        rig_store_stats (&rig, 0);
        status_reply_t reply;
        rig_reply (&rig, &status_reply_schema, &reply, "ok");
        cr_assert_eq (reply.spare_reads, turn != 1, "turn %u", turn);
        codec_clear (&status_reply_schema, &reply);
    }
    rig_close (&rig);
}

Test (report, expired_values_wait_for_no_member_that_is_back)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    for (unsigned is_back = 0; is_back < 2; is_back++) {
        rig_peers (&rig, 3, is_back ? 0 : 1u << 3, 10000 * (is_back + 1));
        request_t request = rig_request ("status");
        rig_ask (&rig, &request);
        message_t *message = message_new (MESSAGE_store_stats_reply);
        message->store_stats_reply.request = rig.request;
        message->store_stats_reply.expiry_waits = 3;
        rig_from (&rig, 1, message);
        status_reply_t reply;
        rig_reply (&rig, &status_reply_schema, &reply, "ok");
        cr_assert_eq (reply.expiry_waits.size == 0, is_back);
        codec_clear (&status_reply_schema, &reply);
    }
    rig_close (&rig);
}

Test (report, a_zone_may_fail_if_no_partition_has_a_majority_there)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    message_t *message = drive_snapshot (&rig.settings, 6);
    for (size_t i = 0; i < 6; i++) {
        bytes_clear (&message->snapshot.members.items[i].zone);
        message->snapshot.members.items[i].zone = bytes_copy (&"abcabb"[i], 1);
    }
    for (size_t i = 0; i < message->snapshot.slots.count; i++) /* nodes 1, 3 and 4 */
        message->snapshot.slots.items[i].owner = i % 3 == 0 ? 1 : i % 3 + 2;
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    rig_peers (&rig, 6, 0, 10000);
    request_t request = rig_request ("status");
    rig_ask (&rig, &request);
    rig_store_stats (&rig, 0);
    status_reply_t reply;
    rig_reply (&rig, &status_reply_schema, &reply, "ok");
    cr_assert_eq (reply.spare_votes, 1);
    cr_assert_eq (reply.spare_zones.count, 2);
    cr_assert (bytes_equal (reply.spare_zones.items[0].name, bytes_text ("b")));
    codec_clear (&status_reply_schema, &reply);
    rig_close (&rig);
}
