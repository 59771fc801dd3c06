/*  crossing.h - sends a write's state across a link (ring_is_distant) at most once, unless the
 *  client waits for that owner.
 *
 *  While a link is *clear*, the state goes at once. One owner of each remote region passes it on
 *  (replica/relay.h). If an answer is a second late, or many bytes are unanswered, the link is not
 *  clear, and nothing is added to its queue. A state that is not sent, is refused, or has no answer
 *  in five seconds becomes a hint. For another region that is one entry in this node's outbox,
 *  whatever its number of owners (handoff/routes.h).
 *
 *  A time-out alone repeats no state for a distant owner, and no large message for any peer. A ping
 *  goes instead. The connection keeps its order, so the ping's answer shows that the message is no
 *  longer on its way (like the tail loss probe of RFC 8985).
 */
#ifndef CARTWHEEL_CROSSING_H
#define CARTWHEEL_CROSSING_H

#include "coordinator_state.h"

#define CROSSING_LARGE_BYTES 8192u /* smaller states are part of the usual response time */

/*  Gives up the distant owners that are to get the state from a hint. Returns whether it did. */
bool crossing_give_up (coordinator_t *self, operation_t *operation, uint64_t now_us);
/*  Whether the state is kept from an owner behind a full link, since the others may suffice. */
bool crossing_defers (const coordinator_t *self, const operation_t *operation,
                      const attempt_state_t *attempt, uint64_t now_us);

/*  The attempt's message has gone. With its answer, it has so many bytes of states. */
void crossing_note (coordinator_t *self, const operation_t *operation, attempt_state_t *attempt,
                    uint64_t bytes);
/*  Returns true if that message must not be repeated yet. It may send a ping instead. */
bool crossing_withholds (const coordinator_t *self, attempt_state_t *attempt, effects_t *effects);
/*  Takes a roots_reply. */
void crossing_take_ping (coordinator_t *self, const message_t *message);
/*  A peer has answered a request. */
void crossing_hear (unanswered_t *link, uint64_t request);

/*  If the attempt's only copy may be on its way: when to look again. Else 0. */
uint64_t crossing_wait_us (const coordinator_t *self, const operation_t *operation,
                           const attempt_state_t *attempt, uint64_t now_us);
/*  Whether an answered write outlasts its deadline for such a copy, or the hint in its place. */
bool crossing_lingers (const coordinator_t *self, operation_t *operation, uint64_t now_us);

/*  A bit for each remote slot whose entry in the outbox has one of `results` (QUORUM_RESULT). */
unsigned crossing_outbox (const coordinator_t *self, const operation_t *operation,
                          unsigned results);

#endif
