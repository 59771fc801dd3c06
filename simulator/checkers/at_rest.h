/*  at_rest.h - the end of a run: the faults stop, the cluster settles, and its data is compared
 *  with the history.
 *
 *  Checkers: `lost-write`, `false-siblings`, `resurrection`, `invented`, `equal-replicas`,
 *  `converge`, `tree`, `listing`, `answered`.
 */
#ifndef CARTWHEEL_SIM_AT_REST_H
#define CARTWHEEL_SIM_AT_REST_H

#include "simulator/sim_state.h"

void at_rest_check (sim_t *sim);

#endif
