/*  test_wall_clocks.c - the slowest and the median of the members' clocks. */
#include "drive.h"

#include "core/wall_clocks.h"

/*  Node 1 of 4. The others have these clocks, and node 4 may be away. */
static ring_t *s_ring (uint64_t second, uint64_t third, uint64_t fourth, bool away)
{
    settings_t settings = drive_settings (4, 3, 2, 2);
    message_t *message = drive_snapshot (&settings, 4);
    ring_t *ring = ring_new (&message->snapshot);
    message_destroy (&message);
    peer_status_t peers[] = {{.node = 2, .reachable = true, .wall_ms = second},
                             {.node = 3, .reachable = true, .wall_ms = third},
                             {.node = 4, .reachable = !away, .wall_ms = fourth}};
    ring_apply_peers (ring, &(peers_t){.peers = {peers, 3}}, 0);
    return ring;
}

static wall_clocks_t s_clocks (uint64_t second, uint64_t third, uint64_t fourth, bool away)
{
    ring_t *ring = s_ring (second, third, fourth, away);
    wall_clocks_t clocks = wall_clocks_read (ring, 0);
    ring_destroy (&ring);
    return clocks;
}

Test (wall_clocks, the_median_is_of_all_known_clocks)
{
    wall_clocks_t clocks = s_clocks (100, 200, 300, false);
    cr_assert_eq (wall_clocks_median_ms (&clocks, 1, 0), 100, "the nearer of two in the middle");
    cr_assert_eq (wall_clocks_median_ms (&clocks, 9000, 0), 300);
    cr_assert_eq (wall_clocks_median_ms (&clocks, 9000, 5000), 305, "the clocks run on");
    clocks = s_clocks (0, 200, 300, true);
    cr_assert_eq (wall_clocks_median_ms (&clocks, 9000, 0), 300, "a member that is away counts");
    clocks = s_clocks (0, 0, 300, true);
    cr_assert_eq (wall_clocks_median_ms (&clocks, 9000, 0), 9000);
}

Test (wall_clocks, a_node_trusts_its_clock_near_the_median)
{
    const struct {
        uint64_t rtt_us, wall_ms, time_ms;
    } cases[] = {{20000, 100070, 100070}, {20000, 100071, 100000}, {20000, 99950, 99950},
                 {20000, 99949, 100000},  {0, 105050, 105050},     {0, 105051, 100000}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        ring_t *ring = s_ring (0, 0, 0, false);
        peer_status_t peers[] = {{.node = 2, .wall_ms = 100000, .rtt_us = 1000},
                                 {.node = 3, .wall_ms = 100000, .rtt_us = cases[i].rtt_us}};
        ring_apply_peers (ring, &(peers_t){.peers = {peers, 2}}, 0);
        wall_clocks_t clocks = wall_clocks_read (ring, 0);
        cr_assert_eq (wall_clocks_time_ms (&clocks, cases[i].wall_ms, 0), cases[i].time_ms,
                      "case %zu", i);
        ring_destroy (&ring);
    }
}

Test (wall_clocks, the_clocks_run_on_while_their_message_waits)
{
    ring_t *ring = s_ring (0, 0, 0, false);
    peer_status_t peer = {.node = 2, .wall_ms = 100};
    ring_apply_peers (ring, &(peers_t){.peers = {&peer, 1}, .at_us = 1000}, 60001000);
    cr_assert_eq (ring_wall_ms (ring, 2, 0, 60001000), 60100);
    ring_destroy (&ring);
}

Test (wall_clocks, the_slowest_is_of_all_members)
{
    const member_t *slow;
    ring_t *ring = s_ring (200, 300, 100, true);
    cr_assert (wall_clocks_slowest_ms (ring, 400, 0, &slow) == 100 && slow->node == 4);
    cr_assert (wall_clocks_slowest_ms (ring, 50, 0, &slow) == 50 && slow->node == 1);
    ring_destroy (&ring);
    ring = s_ring (200, 0, 100, false);
    cr_assert_eq (wall_clocks_slowest_ms (ring, 400, 0, &slow), 0);
    ring_destroy (&ring);
}
