/*  forward.h - gets `status`, `stats` or `slow` of the member that a client names in `node`.
 *
 *  Only the peer and gossip ports are open between regions. So the question and its answer each go
 *  to the other node's replica, which hands them to its coordinator. Nothing is cached: an answer
 *  is younger than its request, as the lag needs (lag.h).
 *
 *  If a link is cut, these requests wait until their time-out. So limits/in_flight refuses no other
 *  request because of them.
 */
#ifndef CARTWHEEL_COORDINATOR_FORWARD_H
#define CARTWHEEL_COORDINATOR_FORWARD_H

#include "actors/coordinator/coordinator_state.h"

/*  Returns true for one of these ops that names another node than this one. */
bool forward_is_needed (const coordinator_t *self, const operation_t *operation,
                        const request_t *request);

/*  These ask the member, and give its answer to the client. */
step_t forward_begin (coordinator_t *self, operation_t *operation, bytes_t name);
step_t forward_take (coordinator_t *self, operation_t *operation, const forwarded_t *answer);
step_t forward_tick (coordinator_t *self, operation_t *operation);

#endif
