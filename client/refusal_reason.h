/*  refusal_reason.h - reads the reason of a node's refusal (messages/reason.h).
 *
 *  Nodes of 0.6.0 send no reason. Their sentences cannot change any more, so a table here
 *  translates them. No other C code searches a node's message. The table stays while the clients
 *  serve 0.6.0. "refusals of 0.6.0" in tests/client/cases.json has the sentences.
 */
#ifndef CARTWHEEL_REFUSAL_REASON_H
#define CARTWHEEL_REFUSAL_REASON_H

#include "messages/reason.h"

/*  Returns the reason of an encoded reply. That is REASON_NONE also if the reason is unknown, or
 *  belongs to another status. `limit` may be NULL. It gets the limit of REASON_SIBLINGS_LIMIT, and
 *  otherwise 0. */
reason_t refusal_reason (bytes_t reply, uint64_t *limit);

/*  Returns true if an encoded reply has `late`. */
bool refusal_reason_is_late (bytes_t reply);

/*  Returns true if a node of 0.6.0 has refused the increment of a conditional write. Its status is
 *  `bad_request`, but it means REASON_OLDER_MEMBER. */
bool refusal_reason_lacks_adds (bytes_t message);

#endif
