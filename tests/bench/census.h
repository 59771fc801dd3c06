/*  census.h - counts the messages that whole idle nodes send to other nodes, in the simulator.
 *
 *  The nodes have all five roles, 1,024 partitions, five zones and otherwise the default settings.
 *  They resume as a settled cluster (`prepared` of scenario.h), write and read 1,000 keys, and then
 *  rest for 1.1 times repair/interval. So anti-entropy compares each pair of slots in that time.
 *
 *  Two shortcuts save minutes of CPU time at the start, as in crowd.h. The nodes share one claim,
 *  and no node asks each other one for its table.
 */
#ifndef CARTWHEEL_BENCH_CENSUS_H
#define CARTWHEEL_BENCH_CENSUS_H

#include "messages/message.h"

/*  Rates are messages a second of one node. */
typedef struct {
    double mean[ROLE_COUNT]; /* by the role that sends */
    double max[ROLE_COUNT];  /* likewise: of the node where the role sends most */
    double mean_all;
    double min_all; /* of the quietest node */
    double max_all; /* of the busiest node */
    double cpu_ms;  /* a second of one node, with the simulator's own work */
    uint32_t repair_s;
    uint32_t rest_s;
} census_t;

/*  `repair_s` is repair/interval; 0: the default. If a request fails, or a node does not reach all
 *  others, it prints the reason and ends the process. */
census_t census_take (uint32_t nodes, uint32_t repair_s);

#endif
