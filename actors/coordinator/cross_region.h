/*  cross_region.h - sends a write's state across a link (ring_is_distant) at most once, unless the
 *  client waits for that owner.
 *
 *  While a link is *clear*, the state goes at once. One owner of each remote region passes it on
 *  (replica/write/relay.h). If an answer is a second late, or many bytes are unanswered, the link
 *  is not clear, and nothing is added to its queue. A state that is not sent, is refused, or has no
 *  answer in five seconds becomes a hint. For another region that is one entry in this node's
 *  outbox, whatever its number of owners (handoff/routes.h).
 *
 *  A write crosses a link more than once if two remote owners do not reach each other. It also does
 *  if an outbox has reached limits/hints or is lost with its disk: anti-entropy then sends the
 *  missing keys to each remote owner separately.
 */
#ifndef CARTWHEEL_CROSS_REGION_H
#define CARTWHEEL_CROSS_REGION_H

#include "coordinator_state.h"

/* Smaller states are part of the usual response time. */
constexpr uint64_t CROSS_REGION_LARGE_BYTES = 8192;

/*  Sets RESULT_DOWN for each distant owner that should get the state from a hint instead. Returns
 *  true if there was one. */
bool cross_region_give_up (coordinator_t *self, operation_t *operation);
/*  Call it when `node` has a new process. The states that were on their way to the old one become
 *  hints at once, so that the new one learns what it lacks (catch_up.h). */
void cross_region_note_restart (coordinator_t *self, uint64_t node);
/*  Returns true if the state should not go to this owner yet, because its link is not clear and the
 *  other owners can make the quorum. */
bool cross_region_defers (const coordinator_t *self, const operation_t *operation,
                          const attempt_state_t *attempt);

/*  Records that the attempt's message was sent. `bytes` is the size of the states in that message
 *  and in its expected answer. */
void cross_region_note (coordinator_t *self, const operation_t *operation, attempt_state_t *attempt,
                        uint64_t bytes);
/*  Records that the peer at the other end of `link` has answered `request`. */
void cross_region_hear (unanswered_t *link, uint64_t request);

/*  Returns when to check the attempt again, if its state may still be crossing the link and no
 *  client waits for it. Otherwise returns 0. */
uint64_t cross_region_wait_us (const coordinator_t *self, const operation_t *operation,
                               const attempt_state_t *attempt);
/*  Returns true if a write should wait on for an owner of any distance, because it is behind other
 *  bytes there (pings_show_loaded). Once it is answered, it waits as long as for a link. */
bool cross_region_is_behind (const coordinator_t *self, const operation_t *operation,
                             const attempt_state_t *attempt);
/*  Lets an answered write outlive its deadline if a distant or loaded owner has not stored the
 *  state yet, and no hint for that owner has. Returns true if it has set that later tick. */
bool cross_region_prolong (const coordinator_t *self, operation_t *operation);

/*  Returns a bit for each remote slot whose outbox entry has one of `results` (QUORUM_RESULT). */
unsigned cross_region_outbox (const coordinator_t *self, const operation_t *operation,
                              unsigned results);

#endif
