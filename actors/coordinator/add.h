/*  add.h - adds to a count (core/key/counter_share.h): a put that only the home that gave the
 *  ticket may mint.
 *
 *  An add without a ticket first gets one from any home. That home counts the add once, however
 *  often it is asked (core/key/counter_ticket.h), and put.c sends the result to the other slots.
 *  The home has no fallback, because no other node knows which adds it has counted.
 *
 *  Only a coordinator that has not asked the home may reply that nothing was counted. A ticket is
 *  void if its home has restarted or does not hold the key. If the coordinator sees that, its reply
 *  has a new ticket. The home itself replies `unknown`, because its former process may have
 *  counted.
 */
#ifndef CARTWHEEL_COORDINATOR_ADD_H
#define CARTWHEEL_COORDINATOR_ADD_H

#include "coordinator_state.h"

/*  Takes the amount and the ticket. Refuses the request if the ticket is damaged. */
step_t add_open (coordinator_t *self, operation_t *operation, const request_t *request);

/*  Finds the home of the ticket. Refuses the request if that node is stopping or unreachable. */
step_t add_find_home (coordinator_t *self, operation_t *operation);

/*  Whether this home may be asked to mint. True for each home of other writes. */
bool add_may_ask (const coordinator_t *self, const operation_t *operation,
                  const attempt_state_t *home);

/*  Takes a ticket from a home. If the operation continues, that home is to be asked to count. */
step_t add_take_ticket (coordinator_t *self, operation_t *operation, const attempt_state_t *home,
                        mint_reply_t *reply);

/*  Takes the counts and the next ticket for the client. */
void add_note (operation_t *operation, const attempt_state_t *home, mint_reply_t *reply);

/*  Returns the counts of a conditional write's increments in the state that it commits. The caller
 *  owns the list. Such a write has no ticket and no home. */
count_list_t add_read_counts (const coordinator_t *self, const operation_t *operation);

/*  Replies `unknown` if the home was asked to count, and has become unreachable. */
step_t add_fail_if_home_is_down (coordinator_t *self, operation_t *operation);

/*  The answer `ok`. */
void add_answer (coordinator_t *self, operation_t *operation, size_t acks);

/*  If the home has lost its slot, drops the ticket and returns true. Call it only if no home can
 *  have applied the increment. */
bool add_follow_home (coordinator_t *self, operation_t *operation);

#endif
