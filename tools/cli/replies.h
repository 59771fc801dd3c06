/*  replies.h - the members' decoded replies to one op, at most one for each member.
 *
 *  `status`, `top` and the dashboard all judge a cluster from such a list. A reply counts for the
 *  member that it names in its field `node`, because another node may have a member's address.
 */
#ifndef CARTWHEEL_REPLIES_H
#define CARTWHEEL_REPLIES_H

#include "client/answer.h"

/*  Initialise with {0}. */
typedef struct {
    answer_t *items; /* An item whose frame is a view is borrowed. */
    size_t count;
} replies_t;

/*  Appends the answer, and leaves it empty. An answer stays with the caller if it names no node, or
 *  if the list has one of that node. */
void replies_take (replies_t *self, answer_t *answer);
/*  Works like replies_take, but borrows the answer, which must outlive the list. */
void replies_borrow (replies_t *self, const answer_t *answer);
/*  Borrows the answer as the first item, in place of any other one of its node. */
void replies_lead (replies_t *self, const answer_t *answer);
void replies_clear (replies_t *self);

/*  Returns the reply of the named member, or NULL. */
const answer_t *replies_find (const replies_t *self, bytes_t node);

#endif
