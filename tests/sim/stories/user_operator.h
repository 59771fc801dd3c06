/*  user_operator.h - an operator who adds, rotates and removes users at random nodes, under faults.
 */
#ifndef CARTWHEEL_USER_OPERATOR_H
#define CARTWHEEL_USER_OPERATOR_H

#include "simulator/sim_state.h"

/*  Turns the plan into the story `users`. Returns false if the plan does not suit it. */
bool user_operator_direct (scenario_t *plan);

/*  The rest is for a workload that builds on this one. This function gives a plan the story's
 *  faults. */
bool user_operator_plan (scenario_t *plan);
/*  Adds the keys and the checker. With `secrets`, the nodes begin with the former secret, or
 *  none. */
void user_operator_begin (sim_t *sim, bool secrets);
/*  Runs the simulation through `count` changes of users, up to TOKENS_CHANGES_COUNT in all. */
void user_operator_play (sim_t *sim, size_t count);
/*  Lets the nodes compare their tables of users after the faults, and checks them. */
void user_operator_conclude (sim_t *sim);

#endif
