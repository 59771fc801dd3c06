/*  get.h - reads a key (Dynamo 4.5): asks r owners, replies after r answers, and repairs replicas.
 *  get.c describes the states.
 */
#ifndef CARTWHEEL_GET_H
#define CARTWHEEL_GET_H

#include "coordinator_state.h"

/*  These three run a get that is not decided. They begin it, take a read_reply, and handle its
 *  time-outs. */
step_t get_begin (coordinator_t *self, operation_t *operation);
step_t get_on_reply (coordinator_t *self, operation_t *operation, message_t *message);
step_t get_tick (coordinator_t *self, operation_t *operation);

/*  `inspect` and decided gets share the following steps. */

/*  Asks a replica to read the key, or its hint of it. */
void get_ask (coordinator_t *self, operation_t *operation, attempt_state_t *attempt);

/*  Takes a read_reply. False if it is late, a duplicate, or matches no attempt. */
bool get_take (coordinator_t *self, operation_t *operation, message_t *message);

/*  Merges all received states, also those of catch_up.h. The object borrows from them and from
 *  `merged`, so clear it first. An undecodable state counts as a refusal. */
void get_merge (coordinator_t *self, operation_t *operation, object_t *object, bytes_t *merged);
/*  Sends the merged state to each owner whose own differs. */
void get_repair (coordinator_t *self, operation_t *operation);

#endif
