/*  idle.c - the messages a second of a whole idle node among 10, 100 and 1,000 (census.h,
 *  README.md).
 *
 *  idle [NODES REPAIR_INTERVAL]
 *
 *  Without arguments it prints a row for each size. It fails if a node of a larger cluster sends
 *  more than the quietest of 10. With 1,000 nodes the default interval takes too long. A shorter
 *  one only adds messages.
 */
#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>

#include "census.h"

constexpr uint64_t SHORT_S = 20;

static census_t s_print_row (uint32_t nodes, uint32_t repair_s)
{
    const role_id_t roles[] = {ROLE_GOSSIP, ROLE_ANTIENTROPY, ROLE_REPLICA, ROLE_COORDINATOR,
                               ROLE_HANDOFF};
    census_t census = census_take (nodes, repair_s);
    printf ("| %u | %u s | %u s | %.1f | %.1f | %.1f |", nodes, census.repair_s, census.rest_s,
            census.min_all, census.mean_all, census.max_all);
    for (size_t i = 0; i < sizeof roles / sizeof *roles; i++)
        printf (" %.2f (%.2f) |", census.mean[roles[i]], census.max[roles[i]]);
    printf (" %.2f |\n", census.cpu_ms);
    fflush (stdout);
    return census;
}

int main (int argc, char **argv)
{
    mallopt (M_MMAP_THRESHOLD, 128 * 1024); /* the unused part of a large table takes no memory */
    printf ("| nodes | repair/interval | rest | quietest | mean | busiest | gossip | anti-entropy "
            "| replica | coordinator | handoff | CPU, ms/s |\n"
            "| --: | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: | --: |\n");
    if (argc == 3) {
        s_print_row ((uint32_t) strtoul (argv[1], NULL, 10),
                     (uint32_t) strtoul (argv[2], NULL, 10));
        return 0;
    }
    double bound = s_print_row (10, 0).min_all;
    bool holds = s_print_row (100, 0).max_all <= bound;
    holds &= s_print_row (1000, SHORT_S).max_all <= bound;
    if (!holds)
        fprintf (stderr, "bench-idle: a node of a larger cluster sends more than a node of 10\n");
    return !holds;
}
