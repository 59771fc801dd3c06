/*  test_slow_requests.c - which requests are kept as slow, their causes, the bounds, and pauses. */
#include "put_rig.h"

#include "actors/coordinator/reports/slow_requests.h"
#include "core/key/paxos.h"

static void s_open (rig_t *rig, uint8_t members, uint8_t quorum)
{
    settings_t settings = drive_settings (1, members, quorum, quorum);
    settings.slow_ms = 100;
    rig_open_with (rig, &settings, members, 0);
}

/*  Lets time pass with punctual ticks, so that the node sees no pause. */
static void s_pass (rig_t *rig, uint64_t ms)
{
    uint64_t until_us = rig->drive.now_us + ms * MS;
    while (rig->drive.effects.wake_us < until_us)
        drive_tick (&rig->drive, rig->drive.effects.wake_us > rig->drive.now_us
                                     ? rig->drive.effects.wake_us - rig->drive.now_us
                                     : 0);
    rig->drive.now_us = until_us;
}

/*  Decodes the step's event of the topic, which the caller clears. Returns false without one. */
static bool s_event (rig_t *rig, const char *topic, const schema_t *schema, void *event)
{
    for (size_t i = 0; i < drive_sent_count (&rig->drive, MESSAGE_publish); i++) {
        const publish_t *notice = &drive_sent (&rig->drive, MESSAGE_publish, i)->message->publish;
        if (bytes_equal (notice->topic, bytes_text (topic)))
            return codec_decode (schema, notice->event, event, NULL) == 0;
    }
    return false;
}

static slow_reply_t s_list (rig_t *rig)
{
    slow_reply_t reply;
    request_t request = rig_request ("slow");
    rig_send (rig, &request);
    rig_reply (rig, &slow_reply_schema, &reply, "ok");
    return reply;
}

static void s_expect_text (bytes_t text, const char *expected)
{
    cr_expect (bytes_equal (text, bytes_text (expected)), "`%.*s`, not `%s`", (int) text.size,
               (const char *) text.data, expected);
}

/*  Checks the newest entry of a short list, and closes the rig. */
static void s_expect_last (rig_t *rig, const char *status, const char *cause, const char *sentence)
{
    slow_reply_t list = s_list (rig);
    cr_assert_gt (list.requests.count, 0);
    const slow_request_t *last = &list.requests.items[list.requests.count - 1];
    s_expect_text (last->key, KEY);
    s_expect_text (last->status, status);
    s_expect_text (last->cause, cause);
    s_expect_text (last->message, sentence);
    codec_clear (&slow_reply_schema, &list);
    rig_close (rig);
}

/*  A get at a lone node, whose replica answers after that time. */
static void s_get (rig_t *rig, uint64_t ms)
{
    request_t request = rig_about ("get");
    rig_send (rig, &request);
    s_pass (rig, ms);
    rig_absent (rig, 1);
    cr_assert (rig_answered (rig));
}

static void s_flushed (rig_t *rig, uint64_t node, uint64_t flush_ms)
{
    message_t *message = message_new (MESSAGE_replicate_reply);
    message->replicate_reply = (replicate_reply_t){.request = rig->request,
                                                   .slot = (uint8_t) (node - 1),
                                                   .version = 1,
                                                   .result = RESULT_STORED,
                                                   .flush_us = flush_ms * MS};
    rig_from (rig, node, message);
}

Test (slow_requests, only_a_request_over_the_setting_is_kept)
{
    rig_t rig;
    s_open (&rig, 1, 1);
    s_get (&rig, 100);
    cr_assert_eq (s_list (&rig).count, 0);
    s_get (&rig, 101);
    s_expect_last (&rig, "not_found", "queue",
                   "It waited 101 ms in the queue of node1, behind other work or its disk.");
}

Test (slow_requests, a_short_time_out_is_kept_and_names_the_silent_replicas)
{
    rig_t rig;
    s_open (&rig, 3, 3);
    request_t request = rig_about ("get");
    GIVE (request, &request, timeout, 10);
    rig_send (&rig, &request);
    rig_absent (&rig, 1);
    rig_wait (&rig, 0);
    s_expect_last (&rig, "timeout", "replica",
                   "It waited 10 ms for an answer from node2 and node3.");
}

Test (slow_requests, the_receipt_tells_when_each_replica_was_asked_and_the_event_has_no_key)
{
    rig_t rig;
    s_open (&rig, 2, 2);
    put_ask (&rig, 2);
    s_pass (&rig, 5);
    put_minted (&rig, 1, true);
    rig_stored (&rig, 1, STATUS_OK);
    s_pass (&rig, 300);
    rig_stored (&rig, 2, STATUS_OK);
    slow_request_t event;
    cr_assert (s_event (&rig, "slow", &slow_request_schema, &event));
    cr_expect_not (HAS (slow_request, &event, key));
    s_expect_text (event.op, "put");
    cr_expect_eq (event.took, 305 * MS);
    cr_assert_eq (event.explain.count, 2);
    s_expect_text (event.explain.items[1].result, "stored");
    cr_expect_eq (event.explain.items[1].asked, 5 * MS);
    cr_expect_eq (event.explain.items[1].took, 300 * MS);
    codec_clear (&slow_request_schema, &event);
    s_expect_last (&rig, "ok", "replica", "It waited 300 ms for an answer from node2.");
}

Test (slow_requests, flushes_side_by_side_count_once)
{
    rig_t rig;
    s_open (&rig, 3, 3);
    put_begun (&rig, 3);
    rig_stored (&rig, 1, STATUS_OK);
    s_pass (&rig, 300);
    s_flushed (&rig, 2, 290);
    s_pass (&rig, 10);
    s_flushed (&rig, 3, 290);
    s_expect_last (&rig, "ok", "flush",
                   "It waited 300 ms for a flush to the disk of node2 and node3.");
}

Test (slow_requests, a_long_flush_counts_whole_around_a_short_one)
{
    rig_t rig;
    s_open (&rig, 3, 3);
    put_begun (&rig, 3);
    rig_stored (&rig, 1, STATUS_OK);
    s_pass (&rig, 300);
    s_flushed (&rig, 2, 30);
    s_pass (&rig, 10);
    s_flushed (&rig, 3, 305);
    s_expect_last (&rig, "ok", "flush", "It waited 305 ms for a flush to the disk of node3.");
}

Test (slow_requests, a_late_read_before_the_write_names_its_owner)
{
    rig_t rig;
    s_open (&rig, 2, 2);
    request_t request = rig_put ("milk");
    rig_send (&rig, &request);
    rig_absent (&rig, 1);
    s_pass (&rig, 90);
    rig_absent (&rig, 2);
    put_minted (&rig, 1, true);
    rig_stored (&rig, 2, STATUS_OK);
    s_pass (&rig, 20);
    s_flushed (&rig, 1, 20);
    s_expect_last (&rig, "ok", "replica", "It waited 90 ms for an answer from node2.");
}

Test (slow_requests, a_conditional_write_behind_another_one_has_a_conflict)
{
    rig_t rig;
    s_open (&rig, 3, 2);
    request_t request = rig_put ("milk");
    GIVE (request, &request, if_unchanged,
          paxos_encode_tag (paxos_tag (&(object_t){0}, hash_bytes (request.key), 0)));
    rig_send (&rig, &request);
    GIVE (request, &request, timeout, 200);
    rig_send (&rig, &request);
    bytes_clear (&request.if_unchanged);
    rig_wait (&rig, 0);
    s_expect_last (&rig, "unavailable", "conflict",
                   "It waited 200 ms for other conditional writes of the key.");
}

Test (slow_requests, a_flood_keeps_the_worst_and_the_latest_and_few_events)
{
    rig_t rig;
    s_open (&rig, 1, 1);
    s_get (&rig, 900);
    s_pass (&rig, 1000);
    uint64_t events = 0, rounds = 8, each = 50;
    slow_request_t event;
    for (uint64_t round = 0; round < rounds; round++) {
        request_t request = rig_about ("get");
        uint64_t ids[50];
        for (size_t i = 0; i < each; i++) {
            rig_send (&rig, &request);
            ids[i] = rig.request;
        }
        s_pass (&rig, 110 - round);
        for (size_t i = 0; i < each; i++) {
            rig.request = ids[i];
            rig_absent (&rig, 1);
            if (s_event (&rig, "slow", &slow_request_schema, &event)) {
                events++;
                codec_clear (&slow_request_schema, &event);
            }
        }
    }
    cr_expect_eq (events, SLOW_REQUESTS_EVENTS_COUNT);
    s_get (&rig, 400);
    cr_assert (s_event (&rig, "slow", &slow_request_schema, &event));
    cr_expect_eq (event.omitted, rounds * each - events);
    codec_clear (&slow_request_schema, &event);
    slow_reply_t list = s_list (&rig);
    cr_expect_eq (list.count, rounds * each + 2);
    cr_assert_eq (list.requests.count, SLOW_REQUESTS_LATEST_COUNT + SLOW_REQUESTS_SLOWEST_COUNT);
    size_t worst = 0, latest = 0;
    for (size_t i = 0; i < list.requests.count; i++) {
        worst += list.requests.items[i].took == 900 * MS;
        latest += list.requests.items[i].took == (111 - rounds) * MS;
    }
    cr_expect (worst == 1 && latest == each, "%zu of the worst, %zu of the latest", worst, latest);
    codec_clear (&slow_reply_schema, &list);
    rig_close (&rig);
}

Test (slow_requests, an_old_incident_gives_way_to_quicker_requests)
{
    rig_t rig;
    s_open (&rig, 1, 1);
    size_t places = SLOW_REQUESTS_LATEST_COUNT + SLOW_REQUESTS_SLOWEST_COUNT;
    for (size_t i = 0; i < places; i++)
        s_get (&rig, 120);
    rig.drive.wall_ms += SLOW_REQUESTS_FRESH_MS + 1;
    for (size_t i = 0; i < places; i++)
        s_get (&rig, 110);
    slow_reply_t list = s_list (&rig);
    cr_assert_eq (list.requests.count, places);
    for (size_t i = 0; i < places; i++)
        cr_assert_eq (list.requests.items[i].took, 110 * MS);
    codec_clear (&slow_reply_schema, &list);
    rig_close (&rig);
}

Test (slow_requests, a_pause_is_an_entry_and_no_replica_is_blamed_for_it)
{
    rig_t rig;
    s_open (&rig, 2, 2);
    put_begun (&rig, 2);
    rig_stored (&rig, 1, STATUS_OK);
    rig.drive.now_us = rig.drive.effects.wake_us + 700 * MS;
    rig_stored (&rig, 2, STATUS_OK);
    slow_request_t event;
    cr_assert (s_event (&rig, "slow", &slow_request_schema, &event));
    s_expect_text (event.cause, "pause");
    cr_expect (event.took == 700 * MS && !HAS (slow_request, &event, op));
    s_expect_last (&rig, "ok", "queue", "It waited 700 ms while node1 stood still.");
}

/*  Returns `stood_still` of the next `stats` event. */
static uint64_t s_stood_still_us (rig_t *rig)
{
    stats_t stats;
    do {
        rig_tick (rig);
        rig_note (rig);
        if (drive_sent_count (&rig->drive, MESSAGE_store_stats) > 0) {
            message_t *message = message_new (MESSAGE_store_stats_reply);
            message->store_stats_reply.request = rig->request;
            rig_from (rig, 1, message);
        }
    } while (!s_event (rig, "stats", &stats_schema, &stats));
    uint64_t stood_still_us = stats.stood_still;
    codec_clear (&stats_schema, &stats);
    return stood_still_us;
}

Test (slow_requests, a_node_with_clients_times_a_pause_and_an_idle_one_sleeps)
{
    rig_t rig;
    s_open (&rig, 1, 1);
    cr_expect_eq (s_stood_still_us (&rig), 0);
    cr_expect_gt (rig.drive.effects.wake_us, rig.drive.now_us + PAUSES_PULSE_US);
    s_get (&rig, 0);
    drive_tick (&rig.drive, 400 * MS);
    cr_expect_eq (s_stood_still_us (&rig), 400 * MS - PAUSES_PULSE_US);
    cr_expect_eq (s_stood_still_us (&rig), 0);
    s_pass (&rig, PAUSES_ACTIVE_US / MS);
    s_stood_still_us (&rig);
    cr_expect_gt (rig.drive.effects.wake_us, rig.drive.now_us + PAUSES_PULSE_US);
    rig_close (&rig);
}
