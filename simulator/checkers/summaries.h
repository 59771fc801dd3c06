/*  summaries.h - compares the summary that a starting replica will load with its records.
 *
 *  Checker `summary`: counts and trees are those of a census, and no due time is too late.
 */
#ifndef CARTWHEEL_SIM_SUMMARIES_H
#define CARTWHEEL_SIM_SUMMARIES_H

#include "simulator/sim_state.h"

/*  Before a process starts. */
void summaries_check (sim_t *sim, const node_t *self);

#endif
