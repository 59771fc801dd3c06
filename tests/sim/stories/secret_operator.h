/*  secret_operator.h - an operator who secures an open cluster, or changes its secret.
 *
 *  The operator follows security.md while clients work, users change and faults strike. It may
 *  run `secret finish` too early, and interrupt it. Nodes lose power just after their replies.
 *
 *  The checker `secret` fails if a member serves a former client after it has acknowledged its
 *  switch, if it has not finished when the command has, or if the command fails without faults.
 */
#ifndef CARTWHEEL_SECRET_OPERATOR_H
#define CARTWHEEL_SECRET_OPERATOR_H

#include "simulator/sim_state.h"

/*  Turns the plan into the story `secret`. Returns false if the plan does not suit it. */
bool secret_operator_direct (scenario_t *plan);

#endif
