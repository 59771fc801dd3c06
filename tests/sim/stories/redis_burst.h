/*  redis_burst.h - a peak day behind Redis gateways (gateways.h), on the nodes of burst.h.
 *
 *  First a pool of workers, half of whom write, keeps the nodes busy through one gateway. Each
 *  waits for its reply, for 0.3 to 0.6 s. For two seconds, five times as many come, and more if
 *  those are too few for an overload. Next, readers alone arrive at three times the capacity for
 *  5 s. Then native puts arrive at several times the capacity, beside a sale through three
 *  gateways. Checkers:
 *
 *  - `no-overload`, `session-waits`: before the burst no command fails, and no read ever does.
 *  - `recovers`, `recovery-time`: after the pool's burst, no command fails any more (burst.h).
 *    After that of the readers, a light load is served promptly.
 *  - `needless-merge`: no command merges, because all nodes are up.
 *  - `one-redis`: no two buyers get the same number.
 */
#ifndef CARTWHEEL_SIM_REDIS_BURST_H
#define CARTWHEEL_SIM_REDIS_BURST_H

#include "simulator/sim_state.h"

/*  Directs the story `redis-burst`. */
bool redis_burst_direct (scenario_t *plan);

#endif
