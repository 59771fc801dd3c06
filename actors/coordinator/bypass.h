/*  bypass.h - lets fallbacks count toward r or w only when too few owners can answer.
 *
 *  Two quorums overlap only in owners. So a request that has its quorum only with fallbacks first
 *  waits for the owners that are within their time-outs. If those are too few, it asks each missing
 *  owner once more, through a node that has answered (replica/write/relay.h): the fault may be on
 *  this node's links. That is a *bypass*. Only reads and minted states take one, so no write is
 *  made twice.
 *
 *  Fallbacks count when the other node does not reach the owners either, or the bypasses time out,
 *  or half of the client's time is over. A frozen owner costs one time-out: the next requests do
 *  not wait for their bypasses to it, until it answers one.
 */
#ifndef CARTWHEEL_COORDINATOR_BYPASS_H
#define CARTWHEEL_COORDINATOR_BYPASS_H

#include "coordinator_state.h"

/*  Call when a get or a minted write has its quorum. Returns true if the reply must wait for
 *  owners. The operation then gets a reply or a tick when that may have changed. */
bool bypass_wait_for_owners (coordinator_t *self, operation_t *operation);

/*  Takes the answer to a bypass. `operation` is NULL if it is over. Returns the owner's reply,
 *  which the caller owns, or NULL if there is none for the operation. */
message_t *bypass_take (coordinator_t *self, operation_t *operation, const bypass_t *bypass);

#endif
