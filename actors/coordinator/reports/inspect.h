/*  inspect.h - reports each replica's state of a key, and each hint for one of its slots. The reply
 *  has nil for replicas that did not answer.
 */
#ifndef CARTWHEEL_INSPECT_H
#define CARTWHEEL_INSPECT_H

#include "actors/coordinator/coordinator_state.h"

step_t inspect_begin (coordinator_t *self, operation_t *operation);
step_t inspect_reply (coordinator_t *self, operation_t *operation, message_t *message);
step_t inspect_tick (coordinator_t *self, operation_t *operation);

#endif
