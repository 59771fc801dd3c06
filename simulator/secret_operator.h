/*  secret_operator.h - an operator who secures an open cluster, or changes its secret.
 *
 *  The operator follows docs/security.md while clients work, users change and faults strike. It may
 *  run `secret finish` too early, and interrupt it. Nodes lose power just after their replies.
 *
 *  The checker `secret` fails if a member serves a former client after it has acknowledged its
 *  switch, if it has not finished when the command has, or if the command fails without faults.
 */
#ifndef CARTWHEEL_SECRET_OPERATOR_H
#define CARTWHEEL_SECRET_OPERATOR_H

#include "sim_state.h"

/*  The story `secret`. */
bool secret_operator_direct (scenario_t *plan);
/*  Makes the whole change while time passes. */
void secret_operator_play (sim_t *sim);

/*  Whether the connection is this operator's; and a reply on it. */
bool secret_operator_has (bytes_t connection);
void secret_operator_answer (sim_t *sim, bytes_t connection, bytes_t frame);

#endif
