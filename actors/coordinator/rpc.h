/*  rpc.h - an operation's requests to replicas: their nodes, time-outs and stamps.
 *
 *  This module sends the tries of attempts (attempts.h), and decides when they have timed out.
 *
 *  A try counts even if its message is withheld (pings.h), so a silent node is given up after the
 *  same time. A node that gossip finds far away is not late while a large state is on its link, for
 *  up to half of a client's time. Nor is a replica that works through the queue before a write.
 */
#ifndef CARTWHEEL_RPC_H
#define CARTWHEEL_RPC_H

#include "coordinator_state.h"

/*  Returns the end of a refusal that advises a smaller quorum, or "" if none is possible. */
const char *rpc_advice (const operation_t *operation);

/*  Fills the operation's quorum with the slots of its partition, in the order in which to ask them.
 *  If fewer than `need` nodes are reachable, it ends the operation as `unavailable`.
 *  Fallbacks count unless the operation is strict. */
step_t rpc_open (coordinator_t *self, operation_t *operation);

/*  Sends a message to the replica of a node. Takes it. */
void rpc_send (coordinator_t *self, uint64_t node, message_t **message_p);
/*  Sends a message to the node of an attempt, and starts the attempt's time-out. Takes it. */
void rpc_ask (coordinator_t *self, operation_t *operation, attempt_state_t *attempt,
              message_t **message_p);
/*  Starts the time-out like rpc_ask, but sends nothing: `relay` passes the message on. */
void rpc_ask_through (coordinator_t *self, operation_t *operation, attempt_state_t *attempt,
                      const message_t *message, uint64_t relay);
/*  Call after the answer to a ping. Ends the time-outs of the messages that it shows as lost. */
void rpc_release (const coordinator_t *self, operation_t *operation);
/*  A read has found a state of this size. Those yet to answer probably send the same. */
void rpc_expect (coordinator_t *self, operation_t *operation, uint64_t bytes);
/*  Restarts the time-out of an attempt whose node is alive. */
void rpc_wait (const coordinator_t *self, operation_t *operation, attempt_state_t *attempt);

/*  Whether an answer to the attempt is likely: its node is up and not suspected, it has not
 *  refused, and it has not missed several time-outs. */
bool rpc_counts_on (const coordinator_t *self, const attempt_state_t *attempt);

/*  A time on the clock of `node` from before the operation began. It bounds the age of all that the
 *  operation reads or writes. `patience_ms`, unless NULL, gets how long the client waits from
 *  then. */
stamp_t rpc_stamp (const coordinator_t *self, const operation_t *operation, uint64_t node,
                   uint32_t *patience_ms);

/*  Fills in the deadline of a read or a vote, if the node is late. Other messages stay short. */
void rpc_set_deadline (const coordinator_t *self, const operation_t *operation, uint64_t node,
                       uint64_t *until_ms, uint64_t *until_nonce);

/*  Returns a new `read` of the key, or of its hint, for the attempt's slot. */
message_t *rpc_read (const coordinator_t *self, const operation_t *operation,
                     const attempt_state_t *attempt);
/*  Returns a new `replicate` of the key for `node`, with a stamp and without a fence. */
message_t *rpc_replicate (const coordinator_t *self, const operation_t *operation, uint64_t node,
                          uint8_t slot, bytes_t state);
/*  Replaces the message's state by the patch, if the receiver may have the patch's base. Only
 *  another owner may, and not one that was asked to mint, which changes its record. */
void rpc_use_patch (const coordinator_t *self, attempt_state_t *attempt, bytes_t patch,
                    replicate_t *replicate);

/*  Returns the attempt that takes a reply about `slot`, and notes the reply's time there. Returns
 *  NULL if the reply is late or a duplicate, or fits no transition; the coordinator counts those
 *  in `misfit_answers`. */
attempt_state_t *rpc_find (coordinator_t *self, operation_t *operation, const message_t *message,
                           uint8_t slot);

/*  Learns the time of an answer, unless it has come by a bypass (bypass.h). */
void rpc_learn (coordinator_t *self, const attempt_state_t *attempt, peer_health_kind_t kind,
                const message_t *reply);

/*  A node has answered a request, whose operation may be over. */
void rpc_hear (coordinator_t *self, uint64_t node, uint64_t request);

/*  Lets gossip probe a node that has left a request unanswered, unless it is this node. */
void rpc_suspect (coordinator_t *self, uint64_t node);

/*  Ends or prolongs the attempt's time-out, if that is due. Returns true if it has ended. The
 *  attempt is then late, and the miss counts against its node (peer_health.h). */
bool rpc_time_out (coordinator_t *self, const operation_t *operation, attempt_state_t *attempt);
/*  Calls rpc_time_out for all attempts of an operation. */
void rpc_note_overdue (coordinator_t *self, operation_t *operation);

#endif
