/*  doubtful_read.h - which commands of a merging round run although its read lacks r owners.
 *
 *  A read that finds nothing needs r owners, but a new cart must not. So if the refusal tells that
 *  the key seems absent (messages/absence.h), the round runs on an empty copy. Its write has no
 *  context, and so replaces nothing. The level of that absence chooses the commands:
 *
 *  - Without an owner, only a plain SET runs. A newer string hides all that the read has missed,
 *    but another type or a delete does not. This also holds if fallbacks have found such a type.
 *  - With an owner, each command runs that creates a key and has no condition.
 *  - If the absence is likely, reads run too. On a relaxed key all commands do, in any order.
 *
 *  Renewals and reads may follow such a write in its MULTI, and deletes may not. The round ends
 *  after its first write, so that later commands find the key.
 */
#ifndef CARTWHEEL_DOUBTFUL_READ_H
#define CARTWHEEL_DOUBTFUL_READ_H

#include "flight.h"

/*  Returns true if the round's read may end in doubt. The options may demand a full quorum. */
bool doubtful_read_is_allowed (const flight_t *flight);

/*  Takes a read that has failed. Returns true if the round goes on with an empty `read`. */
bool doubtful_read_take_refusal (flight_t *flight);
/*  Otherwise this returns true if the read is to be repeated with r = 1, because fewer nodes than
 *  it has needed would take a waiting write. */
bool doubtful_read_lower (flight_t *flight);
/*  Takes a read that has succeeded. */
void doubtful_read_take_reply (flight_t *flight);

/*  Call it when the copy is made. It fails the jobs that the read cannot serve, and shortens the
 *  round. Returns false if no job is left; the flight has landed then. */
bool doubtful_read_admit (flight_t *flight);
/*  Call it after the jobs have run. Returns why their outcome must be dropped, or NULL. */
const char *doubtful_read_check (const flight_t *flight);

#endif
