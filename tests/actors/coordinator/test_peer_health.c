/*  test_peer_health.c - when the coordinator suspects a peer, and how that changes its requests. */
#include "tests/core/drive.h"

#include "actors/coordinator/load/peer_health.h"

#define PEER 7u
constexpr uint64_t NOW_US = 100'000 * MS;

Test (peer_health, three_time_outs_one_after_another)
{
    peer_health_t health = {0};
    uint64_t now_us = 1000 * MS;
    for (unsigned i = 1; i <= 3; i++) {
        cr_assert_not (peer_health_suspects (&health, PEER));
        bool tell = peer_health_miss (&health, PEER, now_us, now_us + 20 * MS);
        cr_assert_eq (tell, i == 3);
        for (int k = 0; k < 5; k++) /* sent in the meantime: the same pause */
            cr_assert_not (peer_health_miss (&health, PEER, now_us + 10 * MS, now_us + 25 * MS));
        now_us += 20 * MS;
    }
    cr_assert (peer_health_suspects (&health, PEER));
    cr_assert_not (peer_health_suspects (&health, PEER + 1));
    cr_assert (peer_health_miss (&health, PEER, now_us, now_us + 1000 * MS), "told again");
    peer_health_heard (&health, PEER);
    cr_assert_not (peer_health_suspects (&health, PEER));
    peer_health_clear (&health);
    peer_health_clear (&health);
}

Test (peer_health, who_is_back_is_forgiven)
{
    peer_health_t health = {0};
    for (uint64_t i = 1; i <= 3; i++)
        peer_health_miss (&health, PEER, i * MS, i * MS);
    cr_assert (peer_health_suspects (&health, PEER));
    peer_health_reset (&health, PEER);
    cr_assert_not (peer_health_suspects (&health, PEER));
    peer_health_reset (&health, PEER + 1);
    peer_health_clear (&health);
}

Test (peer_health, time_outs_are_learned_within_bounds)
{
    peer_health_t health = {0};
    cr_assert_eq (peer_health_timeout (&health, PEER, PEER_HEALTH_QUICK, 123), 123);
    for (int i = 0; i < 50; i++)
        peer_health_answer (&health, PEER, PEER_HEALTH_QUICK, 300);
    cr_assert_eq (peer_health_timeout (&health, PEER, PEER_HEALTH_QUICK, 123), 20 * MS + 300);
    for (int i = 0; i < 50; i++)
        peer_health_answer (&health, PEER, PEER_HEALTH_QUICK, 100 * MS);
    uint64_t timeout_us = peer_health_timeout (&health, PEER, PEER_HEALTH_QUICK, 123);
    cr_assert_geq (timeout_us, 90 * MS);
    cr_assert_leq (timeout_us, 300 * MS);
    for (int i = 0; i < 50; i++)
        peer_health_answer (&health, PEER, PEER_HEALTH_QUICK, 60000 * MS);
    cr_assert_eq (peer_health_timeout (&health, PEER, PEER_HEALTH_QUICK, 123), 2000 * MS);
    peer_health_clear (&health);
}

Test (peer_health, a_slow_disk_is_not_measured_by_quick_reads)
{
    peer_health_t health = {0};
    for (int i = 0; i < 100; i++) {
        for (int k = 0; k < 9; k++)
            peer_health_answer (&health, PEER, PEER_HEALTH_QUICK, 300);
        peer_health_answer (&health, PEER, PEER_HEALTH_FLUSH, 60 * MS);
    }
    cr_assert_eq (peer_health_timeout (&health, PEER, PEER_HEALTH_QUICK, 123), 20 * MS + 300);
    cr_assert_geq (peer_health_timeout (&health, PEER, PEER_HEALTH_FLUSH, 123), 80 * MS);
    peer_health_clear (&health);
}

/*  The order of a quorum with nodes 1 to 4 at slots 0 to 3, as a number of four digits. */
static unsigned s_order_with (const peer_health_t *health, uint64_t own, uint64_t favourite)
{
    quorum_t quorum = {0};
    for (uint8_t slot = 0; slot < 4; slot++)
        quorum_add (&quorum, slot, slot + 1u, false);
    peer_health_order (health, own, favourite, &quorum, NOW_US);
    unsigned order = 0;
    cr_assert_eq (quorum.count, 4);
    for (size_t i = 0; i < 4; i++) {
        cr_assert_eq (quorum.items[i].slot + 1u, quorum.items[i].node);
        order = order * 10 + (unsigned) quorum.items[i].node;
    }
    return order;
}

static unsigned s_order (const peer_health_t *health, uint64_t own)
{
    return s_order_with (health, own, 0);
}

Test (peer_health, the_favourite_follows_this_node_while_it_is_healthy)
{
    peer_health_t health = {0};
    cr_assert_eq (s_order_with (&health, 1, 3), 1324);
    cr_assert_eq (s_order_with (&health, 9, 3), 3124);
    peer_health_answer (&health, 2, PEER_HEALTH_QUICK, 1 * MS);
    peer_health_answer (&health, 3, PEER_HEALTH_QUICK, 80 * MS);
    cr_assert_eq (s_order_with (&health, 1, 3), 1243);
    peer_health_clear (&health);
}

Test (peer_health, suspects_are_last_and_the_slow_before_them)
{
    peer_health_t health = {0};
    cr_assert_eq (s_order (&health, 1), 1234);
    peer_health_answer (&health, 1, PEER_HEALTH_QUICK, 90 * MS);
    peer_health_answer (&health, 2, PEER_HEALTH_QUICK, 80 * MS);
    peer_health_answer (&health, 3, PEER_HEALTH_QUICK, 1 * MS);
    peer_health_answer (&health, 4, PEER_HEALTH_QUICK, 2 * MS);
    cr_assert_eq (s_order (&health, 1), 1342, "this node is first, however busy it is");
    cr_assert_eq (s_order (&health, 9), 3421);
    for (uint64_t i = 1; i <= 3; i++)
        peer_health_miss (&health, 3, i * MS, i * MS);
    cr_assert_eq (s_order (&health, 1), 1423);
    for (uint64_t i = 1; i <= 3; i++)
        peer_health_miss (&health, 1, i * MS, i * MS);
    cr_assert_eq (s_order (&health, 1), 4213);
    peer_health_clear (&health);
}

Test (peer_health, far_peers_are_asked_by_their_distance)
{
    peer_health_t health = {0};
    peer_health_answer (&health, 1, PEER_HEALTH_QUICK, 300);
    peer_health_answer (&health, 2, PEER_HEALTH_QUICK, 80 * MS);
    peer_health_answer (&health, 3, PEER_HEALTH_QUICK, 48 * MS);
    peer_health_answer (&health, 4, PEER_HEALTH_QUICK, 45 * MS);
    cr_assert_eq (s_order_with (&health, 1, 2), 1342, "3 and 4 share the load");
    cr_assert_eq (s_order (&health, 9), 1432, "also behind a near owner");
    for (int i = 0; i < 50; i++)
        peer_health_late (&health, 2, 4 * MS);
    cr_assert_eq (s_order (&health, 1), 1342, "an early hedge brings no peer nearer");
    peer_health_clear (&health);
}

Test (peer_health, a_far_peer_is_asked_after_those_that_have_never_answered)
{
    peer_health_t health = {0};
    peer_health_answer (&health, 1, PEER_HEALTH_QUICK, 80 * MS);
    cr_assert_eq (s_order (&health, 9), 2341);
    peer_health_answer (&health, 2, PEER_HEALTH_QUICK, 1 * MS);
    cr_assert_eq (s_order (&health, 9), 2341, "a near one keeps its place");
    peer_health_clear (&health);
}

Test (peer_health, a_distant_owner_is_last_before_it_has_ever_answered)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    message_t *message = drive_snapshot (&settings, 3);
    ring_t *ring = ring_new (&message->snapshot);
    message_destroy (&message);
    peer_status_t items[] = {{.node = 2, .reachable = true, .rtt_us = 160 * MS},
                             {.node = 3, .reachable = true, .rtt_us = 1 * MS}};
    ring_apply_peers (ring, &(peers_t){.peers = {.items = items, .count = 2}}, NOW_US);
    peer_health_t health = {0};
    for (int measured = 0; measured < 2; measured++) {
        quorum_t quorum = {0};
        quorum_init (&quorum, ring, 0, 0);
        peer_health_order (&health, 9, 2, &quorum, NOW_US);
        cr_assert_eq (quorum.count, 3);
        cr_assert_eq (quorum.items[2].node, 2, "even as the favourite");
        peer_health_answer (&health, 1, PEER_HEALTH_QUICK, 1 * MS);
        peer_health_answer (&health, 3, PEER_HEALTH_QUICK, 1 * MS);
    }
    peer_health_clear (&health);
    ring_destroy (&ring);
}

Test (peer_health, who_was_away_is_asked_after_those_who_were_there)
{
    peer_health_t health = {0};
    peer_health_back (&health, 1, NOW_US - 1000 * MS);
    peer_health_back (&health, 3, NOW_US - 60000 * MS);
    cr_assert_eq (s_order (&health, 1), 2341, "not even this node; but node 3 has caught up");
    peer_health_clear (&health);
}

Test (peer_health, those_that_are_not_ready_stand_between_the_slow_and_the_suspects)
{
    peer_health_t health = {0};
    peer_health_answer (&health, 3, PEER_HEALTH_QUICK, 1 * MS);
    peer_health_answer (&health, 4, PEER_HEALTH_QUICK, 80 * MS);
    for (uint64_t i = 1; i <= 3; i++)
        peer_health_miss (&health, 2, i * MS, i * MS);
    quorum_t quorum = {0};
    for (uint8_t slot = 0; slot < 4; slot++)
        quorum_add (&quorum, slot, slot + 1u, false)->unready = slot == 0;
    peer_health_order (&health, 1, 0, &quorum, NOW_US);
    static const uint64_t order[] = {3, 4, 1, 2};
    for (size_t i = 0; i < 4; i++)
        cr_assert_eq (quorum.items[i].node, order[i]);
    peer_health_clear (&health);
}

Test (peer_health, strangers_are_forgotten)
{
    settings_t settings = drive_settings (1, 1, 1, 1);
    message_t *message = drive_snapshot (&settings, 3);
    ring_t *ring = ring_new (&message->snapshot);
    message_destroy (&message);
    peer_health_t health = {0};
    for (uint64_t node = 1; node <= 6; node++)
        peer_health_answer (&health, node, PEER_HEALTH_QUICK, 1000 * node);
    peer_health_follow (&health, ring);
    cr_assert_eq (health.count, 3);
    cr_assert_eq (peer_health_entry (&health, 2)->rtt[PEER_HEALTH_QUICK].mean_us, 2000);
    peer_health_clear (&health);
    ring_destroy (&ring);
}
