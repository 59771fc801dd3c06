/*  user_operator.h - an operator who adds, rotates and removes users at random nodes, under faults.
 */
#ifndef CARTWHEEL_USER_OPERATOR_H
#define CARTWHEEL_USER_OPERATOR_H

#include "sim_state.h"

/*  The story `users`. */
bool user_operator_direct (scenario_t *plan);
/*  Makes sim->tokens, which free () frees. */
void user_operator_init (sim_t *sim);
/*  Makes so many changes while time passes, up to TOKENS_CHANGES_COUNT in all. */
void user_operator_play (sim_t *sim, size_t count);
/*  After the faults: lets the nodes compare their tables, and checks them. */
void user_operator_conclude (sim_t *sim);

#endif
