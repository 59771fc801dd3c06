/*  put.h - writes or deletes a key (Dynamo 4.5, 5): one home mints, and the others merge its state.
 *
 *      WAITING -> LOOKUP -> TICKET -> MINT -> REPLICATE -> SETTLE        (operation_phase_t)
 *
 *  A write skips the phases that it does not need: a plain put begins at MINT, and a restore at
 *  REPLICATE. Two events lead back. If the home finds the key expired, the write returns to LOOKUP.
 *  If the home of a ticket loses its slot, the write returns to TICKET. As in Riak's put_fsm, put.c
 *  has one section for each phase, in this order.
 *
 *  The home (home.h) drops the versions that the context covers, adds the new one, and returns the
 *  state. fanout.h sends that to the other slots. The client's reply needs w acknowledgements from
 *  distinct nodes. A write that may have been stored is never reported as failed.
 *
 *  Each function returns whether the operation is over and may be destroyed.
 */
#ifndef CARTWHEEL_PUT_H
#define CARTWHEEL_PUT_H

#include "coordinator_state.h"

bool put_begin (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects);
/*  Goes on with a write whose quorum is open, and whose `write.state` was made elsewhere. */
bool put_replicate (coordinator_t *self, operation_t *operation, uint64_t now_us,
                    effects_t *effects);
/*  Of a mint_reply, a replicate_reply, or a read_reply (lookup.h). */
bool put_reply (coordinator_t *self, operation_t *operation, message_t *message, uint64_t now_us,
                effects_t *effects);
bool put_tick (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects);

#endif
