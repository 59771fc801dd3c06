/*  doubtful_read.h - which commands of a merging batch run although its read lacks r owners.
 *
 *  A read that finds nothing needs r owners, but a new cart must not. So if the refusal tells that
 *  the key seems absent (messages/absence.h), the batch runs on an empty copy. Its write has no
 *  context, and so replaces nothing. The level of that absence chooses the commands:
 *
 *  - Without an owner, only a plain SET runs. A newer string hides all that the read has missed,
 *    but another type or a delete does not. This also holds if fallbacks have found such a type.
 *  - With an owner, each command runs that creates a key and has no condition.
 *  - If the absence is likely, reads run too. On a relaxed key all commands do, in any order.
 *
 *  Renewals and reads may follow such a write in its MULTI, and deletes may not. The batch ends
 *  after its first write, so that later commands find the key.
 */
#ifndef CARTWHEEL_DOUBTFUL_READ_H
#define CARTWHEEL_DOUBTFUL_READ_H

#include "batch.h"

/*  Returns true if the batch's read may end in doubt. The options may demand a full quorum. */
bool doubtful_read_is_allowed (const batch_t *batch);

/*  Takes a read that has failed. Returns true if the batch goes on with an empty `read`. */
bool doubtful_read_take_refusal (batch_t *batch);
/*  Takes a failed read that doubtful_read_take_refusal has declined. Returns true if it is to be
 *  repeated with r = 1, because fewer nodes than it has needed would take a waiting write. */
bool doubtful_read_lower (batch_t *batch);
/*  Takes a read that has succeeded. */
void doubtful_read_take_reply (batch_t *batch);

/*  Call it when the copy is made. Returns true if the read is doubtful. */
bool doubtful_read_take_copy (batch_t *batch);
/*  Fails the jobs that a doubtful read cannot serve, and shortens the batch. Returns false if no
 *  job is left; the batch has ended then. */
bool doubtful_read_admit (batch_t *batch);
/*  Call it after the jobs have run. Returns why their outcome must be dropped, or NULL. */
const char *doubtful_read_check (const batch_t *batch);

#endif
