/*  unconfirmed.h - grades a get that fails because too few owners have answered
 *  (messages/absence.h).
 *
 *  An acknowledged write is on w nodes, and the get has asked the fallbacks for their hints too. So
 *  while a node reaches most members, a key that they all lack is most likely absent. On the small
 *  side of a network partition it may have been written on the other side.
 */
#ifndef CARTWHEEL_UNCONFIRMED_H
#define CARTWHEEL_UNCONFIRMED_H

#include "coordinator_state.h"

/*  Completes the refusal `unavailable` of any operation. It adds nothing unless that is a plain get
 *  without `strict`, and nothing if the owners are only slow or overloaded. */
void unconfirmed_describe (const coordinator_t *self, const operation_t *operation,
                           error_reply_t *refusal);

#endif
