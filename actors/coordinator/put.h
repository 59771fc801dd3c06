/*  put.h - writes or deletes a key (Dynamo 4.5, 5): one home mints, and the others merge its state.
 *  put.c describes the phases.
 */
#ifndef CARTWHEEL_PUT_H
#define CARTWHEEL_PUT_H

#include "coordinator_state.h"

/*  Begins a put, a delete or an add without a condition. The node must have a ring. */
step_t put_begin (coordinator_t *self, operation_t *operation);
/*  Sends out a `write.state` that no home has minted: that of a restore, or the commit of a
 *  conditional write. The quorum must be open. */
step_t put_replicate (coordinator_t *self, operation_t *operation);
/*  Takes a mint_reply, a replicate_reply, or a read_reply (lookup.h). It ignores other messages. */
step_t put_reply (coordinator_t *self, operation_t *operation, message_t *message);
/*  Handles the time-outs of attempts, and the client's deadline. */
step_t put_tick (coordinator_t *self, operation_t *operation);

#endif
