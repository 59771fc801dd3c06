/*  edits.h - turns a request into the changes that one mint carries out (core/key/changes.h).
 *
 *  That is how `write`, `expire` and `persist` run, and a put or an add that concerns the key's
 *  end. The encoded changes take the place of the operation's value, so the rest is as in put.c.
 */
#ifndef CARTWHEEL_EDITS_H
#define CARTWHEEL_EDITS_H

#include "coordinator_state.h"

/*  Whether the request is such a write. */
bool edits_are_needed (op_t op, const request_t *request);

/*  The op as which a request runs. A write with an add needs a ticket, so it is an add. One that
 *  only deletes is a delete, which a full disk takes. Other writes are puts. */
op_t edits_op (op_t op, const request_t *request);

/*  Puts the changes into the operation, whose context is open. Refuses the request if they
 *  contradict it or each other. */
step_t edits_take (coordinator_t *self, operation_t *operation, const request_t *request);

#endif
