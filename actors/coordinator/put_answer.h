/*  put_answer.h - the replies to the client of a write. put.c decides which one is due.
 *
 *  Each function sends the operation's only reply. `acks` is the number of acknowledgements that
 *  count toward w.
 */
#ifndef CARTWHEEL_PUT_ANSWER_H
#define CARTWHEEL_PUT_ANSWER_H

#include "coordinator_state.h"

/*  Sends `ok`, with the fields that this kind of write has. */
void put_answer_ok (coordinator_t *self, operation_t *operation, size_t acks);

/*  These send `unknown`, and say how to repeat the write. In the first, no home has confirmed a
 *  mint. In the second, no further node can acknowledge. In the third, the deadline has passed. */
void put_answer_unconfirmed (coordinator_t *self, operation_t *operation);
void put_answer_too_few (coordinator_t *self, operation_t *operation, size_t acks);
void put_answer_late (coordinator_t *self, operation_t *operation, size_t acks);

/*  Tells the client why the write was refused, and that nothing was stored. It asserts that no
 *  mint is awaited or in doubt (home.h). */
void put_answer_unminted (coordinator_t *self, operation_t *operation, status_t status);
/*  Sends `unavailable`, because too few owners have answered the lookup (lookup.h). If the
 *  write does not require that, it sends `overloaded`. */
void put_answer_unread (coordinator_t *self, operation_t *operation);
/*  Sends `not_found` if r owners confirm that the key is absent or has expired. Otherwise it is
 *  like put_answer_unread. */
void put_answer_missing (coordinator_t *self, operation_t *operation);

#endif
