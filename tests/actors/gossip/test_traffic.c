/*  test_traffic.c - the messages that a node sends each second, by the size of the cluster and the
 *  delay of answers. The clusters run on virtual time (tests/bench/crowd.h, census.h).
 */
#include <criterion/criterion.h>

#include "tests/bench/census.h"
#include "tests/bench/crowd.h"

constexpr uint64_t MS = 1'000;
constexpr uint64_t SECOND = 1'000 * MS;
#define PARTITIONS 64u
#define CHANCE 1.02 /* greetings of seeds are drawn at random */

static crowd_t *s_open (size_t nodes)
{
    crowd_t *crowd = crowd_new (nodes, PARTITIONS);
    crowd_calm (crowd);
    return crowd;
}

/*  Lets time pass. Returns the messages a second of the average node. */
static double s_rate (crowd_t *crowd, unsigned seconds)
{
    crowd_count_anew (crowd);
    crowd_pass (crowd, seconds * SECOND);
    return (double) crowd->counts.frames / (double) crowd->count / seconds;
}

/*  Whether, within that time, each running node reaches exactly the other running nodes. */
static bool s_detects (crowd_t *crowd, uint64_t us)
{
    for (uint64_t spent = 0; spent < us && !crowd_detected (crowd); spent += 100 * MS)
        crowd_pass (crowd, 100 * MS);
    return crowd_detected (crowd);
}

/* tier: release, sanitized: never */
Test (traffic, no_node_of_a_large_cluster_sends_more_than_a_node_of_ten)
{
    crowd_t *small = s_open (10), *large = s_open (300);
    s_rate (large, 3);
    cr_assert_leq (crowd_busiest (large), s_rate (small, 10));
    cr_assert (crowd_detected (large));
    crowd_destroy (&small);
    crowd_destroy (&large);
}

/*  The large cluster compares its replicas 30 times as often as the small one. */
/* tier: release, sanitized: never */
Test (traffic, no_whole_node_of_a_large_cluster_sends_more_than_a_whole_node_of_ten)
{
    census_t small = census_take (10, 0), large = census_take (60, 20);
    cr_assert_gt (small.mean[ROLE_ANTIENTROPY], 0);
    cr_assert_gt (large.mean[ROLE_ANTIENTROPY], 0);
    cr_assert_leq (large.max_all, small.min_all, "%.1f messages a second, not %.1f", large.max_all,
                   small.min_all);
}

/*  Delays the answers to probes, or all frames by half as much (`both_ways`). Before the first late
 *  answer, slow peers look dead. The count begins when the messages of that time are answered. */
static void s_check_late_answers (size_t nodes, bool both_ways)
{
    const uint64_t delays_ms[] = {240, 1000, 3000, 6000, 20000};
    for (size_t i = 0; i < sizeof delays_ms / sizeof *delays_ms; i++) {
        crowd_t *crowd = s_open (nodes);
        double timely = s_rate (crowd, 20);
        if (both_ways)
            crowd->frame_us = delays_ms[i] * MS / 2;
        else
            crowd->answer_us = delays_ms[i] * MS;
        crowd_pass (crowd, 3 * delays_ms[i] * MS + 5 * SECOND);
        double late = s_rate (crowd, 20);
        cr_assert_leq (late, timely * CHANCE, "%u ms late: %.2f messages a second, not %.2f",
                       (unsigned) delays_ms[i], late, timely);
        cr_assert (delays_ms[i] > 3000 || crowd_detected (crowd), "a slow peer is not down");
        crowd->answer_us = crowd->frame_us = 0;
        cr_assert (s_detects (crowd, 3 * SECOND), "%u ms late", (unsigned) delays_ms[i]);
        crowd_destroy (&crowd);
    }
}

Test (traffic, late_answers_cost_a_small_cluster_no_more_than_timely_ones)
{
    s_check_late_answers (10, false);
    s_check_late_answers (10, true);
}

/* tier: release, sanitized: never */
Test (traffic, late_answers_cost_a_large_cluster_no_more_than_timely_ones)
{
    s_check_late_answers (60, false);
    s_check_late_answers (60, true);
}

Test (traffic, one_slow_node_costs_no_more_than_a_timely_one)
{
    const uint64_t delays_ms[] = {3000, 6000, 20000};
    for (size_t i = 0; i < sizeof delays_ms / sizeof *delays_ms; i++) {
        crowd_t *crowd = s_open (30);
        double timely = s_rate (crowd, 20);
        crowd->nodes[5].answer_us = delays_ms[i] * MS;
        crowd_pass (crowd, 90 * SECOND);
        cr_assert_leq (s_rate (crowd, 20), timely * CHANCE, "%u ms", (unsigned) delays_ms[i]);
        crowd_destroy (&crowd);
    }
}

Test (traffic, all_find_a_tenth_of_a_hundred_down_after_five_seconds)
{
    crowd_t *crowd = s_open (100);
    for (size_t i = 0; i < 10; i++)
        crowd_kill (crowd, i);
    cr_assert (s_detects (crowd, 5100 * MS));
    crowd_destroy (&crowd);
}

Test (traffic, dead_nodes_are_found_while_answers_are_late)
{
    crowd_t *crowd = s_open (60);
    crowd->answer_us = SECOND;
    crowd_pass (crowd, 5 * SECOND);
    for (size_t i = 0; i < 6; i++)
        crowd_kill (crowd, i);
    cr_assert (s_detects (crowd, 11 * SECOND));
    crowd_destroy (&crowd);
}
