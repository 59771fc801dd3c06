/*  user_operator.h - an operator who adds, rotates and removes users at random nodes, under faults.
 */
#ifndef CARTWHEEL_USER_OPERATOR_H
#define CARTWHEEL_USER_OPERATOR_H

#include "sim_state.h"

/*  Turns the plan into the story `users`. Returns false if the plan does not suit it. */
bool user_operator_direct (scenario_t *plan);
/*  Allocates sim->tokens, which the caller frees. */
void user_operator_init (sim_t *sim);
/*  Runs the simulation through `count` changes of users, up to TOKENS_CHANGES_COUNT in all. */
void user_operator_play (sim_t *sim, size_t count);
/*  Lets the nodes compare their tables of users after the faults, and checks them. */
void user_operator_conclude (sim_t *sim);

#endif
