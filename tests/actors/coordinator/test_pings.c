/*  test_pings.c - a late message is repeated only after the proof of its loss. */
#include "put_rig.h"

/*  Lets this time pass. Returns the nodes that got such a message, and counts the pings of node 3. */
static unsigned s_pass (rig_t *rig, unsigned ms, message_type_t type, unsigned *pings)
{
    unsigned nodes = 0;
    for (unsigned i = 0; i < ms; i++) {
        drive_tick (&rig->drive, MS);
        nodes |= rig_asked (rig, type);
        for (size_t k = 0; k < drive_sent_count (&rig->drive, MESSAGE_roots); k++)
            *pings += drive_sent (&rig->drive, MESSAGE_roots, k)->to.node == 3;
    }
    return nodes;
}

static void s_put_patiently (rig_t *rig)
{
    request_t request = rig_put ("milk");
    GIVE (request, &request, w, 3);
    GIVE (request, &request, timeout, 20000);
    rig_ask (rig, &request);
}

Test (pings, a_state_is_repeated_when_no_queue_holds_it)
{
    rig_t rig;
    unsigned pings = 0;
    rig_open (&rig, 3, 2, 2);
    s_put_patiently (&rig);
    put_minted (&rig, 1, true);
    uint64_t sent_us = rig.drive.now_us;
    cr_assert_eq (s_pass (&rig, 500, MESSAGE_replicate, &pings), 0, "not even to this node");
    cr_assert_gt (pings, 0);
    rig_pong (&rig, 3, sent_us - 1, 0);
    cr_assert_eq (s_pass (&rig, 10, MESSAGE_replicate, &pings), 0, "that ping was sent earlier");
    rig_pong (&rig, 3, rig.drive.now_us, rig.request);
    cr_assert_eq (s_pass (&rig, 10, MESSAGE_replicate, &pings), 0, "it waits for a flush");
    rig_pong (&rig, 3, rig.drive.now_us, rig.request + 1);
    cr_assert_eq (s_pass (&rig, 1, MESSAGE_replicate, &pings), NODE (3));
    rig_pong (&rig, 1, rig.drive.now_us, 0);
    cr_assert_eq (s_pass (&rig, 1, MESSAGE_replicate, &pings), NODE (1));
    rig_close (&rig);
}

Test (pings, many_late_requests_share_one_ping)
{
    rig_t rig;
    unsigned pings = 0;
    rig_open (&rig, 3, 3, 3);
    for (int i = 0; i < 50; i++) {
        rig_get (&rig);
        s_pass (&rig, 1, MESSAGE_read, &pings);
    }
    cr_assert_eq (s_pass (&rig, 800, MESSAGE_read, &pings), 0);
    cr_assert (pings > 1 && pings < 10, "%u pings; they may be lost too", pings);
    rig_close (&rig);
}

Test (pings, a_read_for_a_late_node_has_a_deadline)
{
    rig_t rig;
    unsigned pings = 0;
    rig_open (&rig, 3, 3, 3);
    rig_peers (&rig, 3, 0, 70000);
    rig_get (&rig);
    cr_assert_eq (drive_sent (&rig.drive, MESSAGE_read, 2)->message->read.until_ms, 0);
    s_pass (&rig, 100, MESSAGE_read, &pings);
    rig_get (&rig);
    const effect_t *sent = drive_sent (&rig.drive, MESSAGE_read, 2);
    cr_assert_eq (sent->message->read.until_nonce, 1000 + sent->to.node);
    cr_assert_geq (sent->message->read.until_ms, 70000 + 100 + rig.settings.timeout_ms);
    rig_close (&rig);
}

static void s_put_large (rig_t *rig)
{
    static char value[100000];
    memset (value, 'x', sizeof value - 1);
    request_t request = rig_put (value);
    GIVE (request, &request, timeout, 2000);
    rig_ask (rig, &request);
}

/*  Node 3 reports this `flush_us` and freezes. Returns the ms until a small write is hinted. */
static unsigned s_hint_ms (uint32_t flush_us)
{
    rig_t rig;
    uint64_t fallbacks[2];
    rig_open_five (&rig, 0, fallbacks);
    coordinator_t *coordinator = rig.drive.core;
    for (int i = 0; i < 20; i++)
        peer_health_answer (&coordinator->peer_health, 3, PEER_HEALTH_FLUSH, MS);
    pings_t *pings = &peer_health_entry (&coordinator->peer_health, 3)->pings;
    pings->sent_us = pings->heard_us = rig.drive.now_us;
    pings->flush_us = flush_us;
    put_begun (&rig, 3);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    unsigned ms = 0;
    for (; ms < 1000 && rig_hinted (&rig, MESSAGE_replicate, 2) == 0; ms++)
        drive_tick (&rig.drive, MS);
    rig_close (&rig);
    return ms;
}

Test (pings, a_small_write_does_not_wait_for_a_frozen_node)
{
    cr_expect_lt (s_hint_ms (0), 200);
    cr_expect_eq (s_hint_ms (50), s_hint_ms (0), "a short flush is no queue");
    cr_expect_leq (s_hint_ms (400 * MS), 300, "a queue counts only while the node is alive");
}

Test (pings, a_home_whose_read_hangs_leaves_time_for_another)
{
    for (int stores = 0; stores <= 1; stores++) {
        rig_t rig;
        unsigned pings = 0, homes = 0;
        rig_open (&rig, 3, 2, 2);
        coordinator_t *coordinator = rig.drive.core;
        s_put_large (&rig);
        for (int ms = 0; ms < 1500; ms += 10) {
            homes |= s_pass (&rig, 10, MESSAGE_mint, &pings);
            peer_entry_t *home = peer_health_entry (&coordinator->peer_health, 1);
            home->pings.stored_us = stores ? rig.drive.now_us : 0;
            rig_pong (&rig, 1, rig.drive.now_us, rig.request);
        }
        cr_expect_neq (homes & ~NODE (1), 0, "it stores other keys: %d", stores);
        rig_close (&rig);
    }
}

Test (pings, an_answered_large_write_waits_for_an_owner_that_stalls)
{
    rig_t rig;
    unsigned pings = 0, ms = 0;
    rig_open (&rig, 3, 2, 2);
    s_put_large (&rig);
    put_minted (&rig, 1, true);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    put_written (&rig, 2);
    s_pass (&rig, 10, MESSAGE_replicate, &pings);
    rig_pong (&rig, 3, rig.drive.now_us, rig.request);
    for (; ms < 5000 && rig_hinted (&rig, MESSAGE_replicate, 2) == 0; ms++)
        drive_tick (&rig.drive, MS);
    cr_expect (ms >= 1000 && ms < 1500, "%u ms", ms);
    rig_close (&rig);
}

Test (pings, a_stop_keeps_the_hint_for_a_loaded_owner)
{
    rig_t rig;
    unsigned pings = 0;
    rig_open (&rig, 3, 2, 2);
    s_put_large (&rig);
    put_minted (&rig, 1, true);
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    put_written (&rig, 2);
    s_pass (&rig, 500, MESSAGE_replicate, &pings);
    drive_kind (&rig.drive, EVENT_STOP);
    cr_expect_eq (rig_hinted (&rig, MESSAGE_replicate, 2), 1);
    rig_close (&rig);
}
