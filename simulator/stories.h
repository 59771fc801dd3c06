/*  stories.h - the operator of a cluster with regions, who acts out the plan's `story`.
 *
 *  Checker `near-rebuild`: a disk is replaced while its region is cut off.
 */
#ifndef CARTWHEEL_SIM_STORIES_H
#define CARTWHEEL_SIM_STORIES_H

#include "sim_state.h"

/*  Before the load: gives each region replicas, unless the story does that later. */
void stories_spread (sim_t *sim);

/*  The operator's next step; also asks each member for its lags. The command is `begun` while the
 *  run must not come to rest. Returns the time until the next step; 0: there is none. */
uint64_t stories_act (sim_t *sim, operator_command_t *command);

#endif
