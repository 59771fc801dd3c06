/*  put.h - writes or deletes a key (Dynamo 4.5, 5): one home mints, and the others merge its state.
 *
 *  This node mints if it is a home; otherwise a reachable home that is neither suspected nor slow.
 *  Its replica drops the versions that the context covers, adds the new one, and returns the state.
 *  fanout.c sends that to the other slots. The client's reply needs w durable acknowledgements from
 *  distinct nodes.
 *
 *  Each put has a put_id, the client's or a random one, so a mint can be repeated after a time-out.
 *  If its home is down or times out three times, another home mints with the same put_id. At worst
 *  the version then has a twin (repeats.h). If no home is reachable, a fallback mints
 *  into its hint. A write that may have been stored is never reported as failed.
 *
 *  Each function returns whether the operation is over and may be destroyed.
 */
#ifndef CARTWHEEL_PUT_H
#define CARTWHEEL_PUT_H

#include "coordinator_state.h"

bool put_begin (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects);
/*  Of a mint_reply, a replicate_reply, or a read_reply (lookup.h). */
bool put_reply (coordinator_t *self, operation_t *operation, message_t *message, uint64_t now_us,
                effects_t *effects);
bool put_tick (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects);

#endif
