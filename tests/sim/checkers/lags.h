/*  lags.h - checks the lags in `status` against the stores.
 *
 *  Checker `lag`: if the members of a region report no lag, the other regions have each put, delete
 *  and increment that it had acknowledged before. If all members do, `status` says "no region
 *  lags". Then each region has each acknowledged write that is left anywhere. Only that claim
 *  covers the writes of a region without replicas, because the region that stores them reports
 *  their lag.
 *
 *  Checker `silence`: if only links fail, the reply says since when a region is out of reach. That
 *  time is no later than its last frame, since `remove` calls the writes from then on unknown.
 *
 *  As in tools/cli/region_report.h, a member that knows no replicas of a region makes its lag
 *  unknown.
 */
#ifndef CARTWHEEL_SIM_LAGS_H
#define CARTWHEEL_SIM_LAGS_H

#include "simulator/sim_state.h"

/*  Adds this checker to the run. */
void lags_begin (sim_t *sim);

/*  Returns when all nodes of the region at once last reported no lag, or 0. */
uint64_t lags_crossed_us (const sim_t *sim, uint8_t region);
/*  Returns true if a write was acknowledged or a disk lost since all members reported no lag. */
bool lags_are_open (const sim_t *sim);

#endif
