/*  script_op.h - the op `script`, by which Redis gateways share the sources of their scripts.
 *
 *  Each member keeps them in memory (replica/script_store.h). They are no keys, so they take no
 *  name from the users, and no listing, export or backup has to hide them. Nothing repairs them
 *  either: a client that misses a script loads it again, as after a restart of Redis.
 *
 *  `load` and `flush` go to all reachable members. `get` asks this
 *  node, and after a miss all others. The coordinator computes the digest itself, so no client can
 *  put a source under another one's name.
 */
#ifndef CARTWHEEL_COORDINATOR_SCRIPT_OP_H
#define CARTWHEEL_COORDINATOR_SCRIPT_OP_H

#include "coordinator_state.h"

/*  Asks the members, or refuses the request. It has views into `operation->request`. */
step_t script_op_begin (coordinator_t *self, operation_t *operation, const request_t *request);
step_t script_op_reply (coordinator_t *self, operation_t *operation, message_t *message);
step_t script_op_tick (coordinator_t *self, operation_t *operation);

#endif
