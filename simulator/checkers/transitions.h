/*  transitions.h - checks that the table of an attempt's transitions is complete.
 *
 *  Checker `transition`: a coordinator drops no answer because it fits no transition
 *  (actors/coordinator/attempts.h). A real node only counts such answers.
 */
#ifndef CARTWHEEL_SIM_TRANSITIONS_H
#define CARTWHEEL_SIM_TRANSITIONS_H

#include "simulator/sim_state.h"

/*  Call after each step of the node's coordinator. */
void transitions_check (sim_t *sim, const node_t *self);

#endif
