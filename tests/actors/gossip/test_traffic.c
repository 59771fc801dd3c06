/*  test_traffic.c - the messages that a node sends each second, by the size of the cluster and the
 *  delay of answers. The clusters run on virtual time (tests/bench/crowd.h).
 */
#include <criterion/criterion.h>

#include "tests/bench/crowd.h"

#define MS 1000ull
#define SECOND (1000 * MS)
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

Test (traffic, no_node_of_a_large_cluster_sends_more_than_a_node_of_ten)
{
    crowd_t *small = s_open (10), *large = s_open (300);
    s_rate (large, 3);
    cr_assert_leq (crowd_busiest (large), s_rate (small, 10));
    cr_assert (crowd_detected (large));
    crowd_destroy (&small);
    crowd_destroy (&large);
}
