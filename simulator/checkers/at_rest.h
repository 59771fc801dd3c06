/*  at_rest.h - the end of a run: the faults stop, everything settles, and what is left is held against the history.
 *
 *  Checkers: `lost-write`, `false-siblings`, `resurrection`, `invented`, `equal-replicas`, `converge`, `tree`, `listing`, `answered`.
 */
#ifndef CARTWHEEL_SIM_AT_REST_H
#define CARTWHEEL_SIM_AT_REST_H

#include "simulator/run.h"

void at_rest_check (sim_t *sim);

#endif
