/*  region_operator.h - the operator of a cluster with regions, who acts out the plan's `plot`.
 *
 *  Checker `near-rebuild`: a disk is replaced while its region is cut off.
 */
#ifndef CARTWHEEL_SIM_REGION_OPERATOR_H
#define CARTWHEEL_SIM_REGION_OPERATOR_H

#include "sim_state.h"

/*  Gives each region replicas before the load, unless the plot does that later. */
void region_operator_spread (sim_t *sim);

/*  The operator's next step; also asks each member for its lags. The command is `begun` while the
 *  run must not come to rest. Returns the time until the next step; 0: there is none. */
uint64_t region_operator_act (sim_t *sim, operator_command_t *command);

/*  Lets the load begin, and then cuts the distant zone off (checkers/backlogs.h). */
void region_operator_cut_zone (sim_t *sim);

#endif
