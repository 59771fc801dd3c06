/*  permission.h - decides which operations a client's certificate allows (docs/security.md).
 *
 *  With CURVE, each request has the key of its connection. The main thread sends the accepted keys
 *  at the start and after each reload. A connection can outlive its certificate, so each request is
 *  checked. Without CURVE, all operations are allowed.
 */
#ifndef CARTWHEEL_PERMISSION_H
#define CARTWHEEL_PERMISSION_H

#include "messages/request.h"
#include "coordinator_state.h"

/*  Moves the keys out of the message. */
void permission_learn (coordinator_t *self, allowed_keys_t *allowed_keys);

/*  Whether the operation is allowed. If not, the client has its refusal. */
bool permission_given (coordinator_t *self, op_t op, const request_t *request, const event_t *event,
                       effects_t *effects);

#endif
