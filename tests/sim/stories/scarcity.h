/*  scarcity.h - a burst of writes on the nodes of burst.h, while one resource is short.
 *
 *  A seed draws the size of the values, from 100 bytes to 1 MB. It draws what is short: the CPU,
 *  the disks, the links between the nodes, or those from the gateways. It draws the way: native,
 *  by HTTP or by Redis. The burst is an open loop, or a pool of workers that wait for their
 *  replies. A few patient workers measure the capacity first. If the burst is served far faster
 *  than that, it is repeated with that rate as the capacity. Checkers:
 *
 *  - `goodput`: under three times its capacity, the cluster completes 70 % of it in time.
 *  - `names-shortage`: of the nodes that name a resource in `status`, most name the short one. If
 *    native requests are refused, some node does.
 *  - `recovers`, `recovery-time`: after the burst, a light load is served again (burst.h).
 *  - `needless-merge`: no command merges, because all nodes are up.
 */
#ifndef CARTWHEEL_SIM_SCARCITY_H
#define CARTWHEEL_SIM_SCARCITY_H

#include "simulator/sim_state.h"

/*  Directs the story `scarcity`. */
bool scarcity_direct (scenario_t *plan);

/*  Gives a plan the nodes of that story, without its workload. Returns false if they do not suit
 *  it. */
bool scarcity_plan (scenario_t *plan);

#endif
