/*  batch.h - writes many fields of one key at once, as a draft (tools/export/draft.h).
 *
 *  The result is that of the loader's single writes. A count gets the difference as a share that
 *  all text imports have in common, so repeated imports leave one share and not one each.
 */
#ifndef CARTWHEEL_TEXT_BATCH_H
#define CARTWHEEL_TEXT_BATCH_H

#include "entry.h"
#include "draft.h"

/*  Whether the entries of a key, as the spool sorts them, name enough fields for a batch. */
bool batch_is_due (const entries_t *entries);

/*  Makes the requests that write the entries over `present`, the key's state from `get`. Sets
 *  `batched` in each entry that they hold. Left to single writes are the key's own value, values
 *  that have expired, and fields that are beyond a limit. Returns -1 if `present` is malformed. */
int batch_make (entries_t *entries, bytes_t present, draft_limits_t limits, draft_parts_t *parts);

/*  Leaves all entries to single writes. */
void batch_cancel (entries_t *entries);

#endif
