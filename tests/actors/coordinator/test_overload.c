/*  test_overload.c - which queues make a node refuse requests. tests/sim/stories/burst.h has the bursts. */
#include "coordinator_rig.h"

#include "actors/coordinator/load/overload.h"

#define ALL (NODE (1) | NODE (2) | NODE (3))

/*  Returns true if a get with this time-out is refused. */
static bool s_is_refused (rig_t *rig, uint32_t timeout_ms)
{
    request_t request = rig_about ("get");
    GIVE (request, &request, timeout, timeout_ms);
    rig_ask (rig, &request);
    if (rig_answered (rig))
        rig_failure (rig, "overloaded");
    return rig_answered (rig);
}

/*  For 600 ms, requests arrive and none ends. The `busy` replicas answer earlier requests, the
 *  `prompt` ones answer pings, and the others pause. */
static void s_load (rig_t *rig, unsigned busy, unsigned prompt)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    settings.in_flight_count = 4096;
    rig_open_with (rig, &settings, 3, 0);
    for (int i = 0; i < 60; i++) {
        rig->drive.now_us += 10 * MS;
        s_is_refused (rig, 1000);
        rig->request = 0;
        for (uint64_t node = 1; node <= 3; node++)
            if (busy & NODE (node))
                rig_absent (rig, node);
            else if (prompt & NODE (node))
                rig_pong (rig, node, rig->drive.now_us, 0);
    }
}

static shortage_t s_shortage (const rig_t *rig)
{
    const coordinator_t *coordinator = rig->drive.core;
    return overload_shortage (&coordinator->overload, coordinator->now_us);
}

Test (overload, queues_at_a_quorum_refuse_what_cannot_wait)
{
    rig_t rig;
    s_load (&rig, NODE (1) | NODE (3), NODE (2));
    cr_assert (s_is_refused (&rig, 1000));
    cr_assert_not (s_is_refused (&rig, LIMIT_TIMEOUT_MS), "a batch that can wait is served");
    cr_assert_eq (s_shortage (&rig), SHORTAGE_CPU);
    request_t ping = rig_request ("ping");
    rig_ask (&rig, &ping);
    error_reply_t head;
    rig_reply (&rig, &error_reply_schema, &head, "ok");
    rig_close (&rig);
}

Test (overload, a_queue_for_pages_blames_the_disk)
{
    rig_t rig;
    s_load (&rig, 0, ALL);
    for (uint64_t node = 2; node <= 3; node++) {
        message_t *pong = message_new (MESSAGE_roots_reply);
        pong->roots_reply = (roots_reply_t){.request = rig.drive.now_us, .parked_us = 400 * MS};
        rig_from (&rig, node, pong);
    }
    cr_assert (s_is_refused (&rig, 1000));
    cr_assert_eq (s_shortage (&rig), SHORTAGE_DISK);
    rig_close (&rig);
}

Test (overload, a_queue_of_bytes_at_the_disks_refuses_only_writes)
{
    rig_t rig;
    s_load (&rig, 0, ALL);
    for (uint64_t node = 2; node <= 3; node++) {
        message_t *pong = message_new (MESSAGE_roots_reply);
        pong->roots_reply = (roots_reply_t){.request = rig.drive.now_us, .flush_us = 400 * MS};
        rig_from (&rig, node, pong);
    }
    cr_assert_not (s_is_refused (&rig, 1000));
    request_t put = rig_about ("put");
    GIVE (request, &put, value, bytes_text ("milk"));
    GIVE (request, &put, timeout, 1000);
    rig_ask (&rig, &put);
    rig_failure (&rig, "overloaded");
    cr_assert_eq (s_shortage (&rig), SHORTAGE_DISK);
    rig_close (&rig);
}

Test (overload, one_queue_of_another_kind_does_not_change_the_blame)
{
    rig_t rig;
    s_load (&rig, NODE (1) | NODE (3), NODE (2));
    cr_assert (s_is_refused (&rig, 1000));
    for (uint64_t node = 1; node <= 3; node++) {
        message_t *pong = message_new (MESSAGE_roots_reply);
        pong->roots_reply = (roots_reply_t){.request = rig.drive.now_us, .parked_us = 900 * MS};
        rig_from (&rig, node, pong);
    }
    rig.drive.now_us += 50 * MS;
    for (int i = 0; i < 100; i++)
        cr_assert (s_is_refused (&rig, 1000));
    cr_assert_eq (s_shortage (&rig), SHORTAGE_CPU);
    for (int i = 0; i < 16; i++) {
        rig.drive.now_us += 50 * MS;
        cr_assert (s_is_refused (&rig, 1000));
    }
    cr_assert_eq (s_shortage (&rig), SHORTAGE_DISK);
    rig_close (&rig);
}

Test (overload, two_large_writes_are_enough_to_look_at_the_queues)
{
    static const char value[OVERLOAD_LARGE_BYTES];
    rig_t rig;
    settings_t settings = drive_settings (1, 3, 2, 2);
    settings.value_bytes = sizeof value;
    rig_open_with (&rig, &settings, 3, 0);
    request_t put = rig_about ("put");
    GIVE (request, &put, value, bytes_view (value, sizeof value));
    GIVE (request, &put, timeout, 1000);
    for (int i = 0; i < 2; i++) {
        rig_ask (&rig, &put);
        cr_assert_not (rig_answered (&rig));
    }
    for (uint64_t node = 2; node <= 3; node++) {
        message_t *pong = message_new (MESSAGE_roots_reply);
        pong->roots_reply = (roots_reply_t){.request = rig.drive.now_us, .flush_us = 700 * MS};
        rig_from (&rig, node, pong);
    }
    rig_ask (&rig, &put);
    rig_failure (&rig, "overloaded");

    rig.drive.now_us += 300 * MS;
    for (uint64_t node = 1; node <= 3; node++)
        rig_pong (&rig, node, rig.drive.now_us, 0);
    rig_ask (&rig, &put);
    rig_failure (&rig, "overloaded");
    cr_assert_eq (s_shortage (&rig), SHORTAGE_DISK, "a queue keeps its cause while it is empty");
    rig_close (&rig);
}

Test (overload, slow_flushes_a_pause_and_one_slow_node_are_none)
{
    const unsigned cases[][2] = {{0, ALL}, {0, 0}, {NODE (1), NODE (2) | NODE (3)}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        rig_t rig;
        s_load (&rig, cases[i][0], cases[i][1]);
        rig_absent (&rig, 2); /* A pause ends. */
        rig_absent (&rig, 3);
        cr_assert_not (s_is_refused (&rig, 1000));
        cr_assert_eq (s_shortage (&rig), SHORTAGE_NONE);
        rig_close (&rig);
    }
}
