/*  merged_read.h - merges this node's record of a key and its hints for all slots into one state.
 *
 *  If several owners are down, a fallback may be asked for another slot than that of its hint. The
 *  hint is still an acknowledged write. So a get returns the merged state, and a new version
 *  follows all of it. Only anti-entropy and `inspect` read a single slot.
 */
#ifndef CARTWHEEL_MERGED_READ_H
#define CARTWHEEL_MERGED_READ_H

#include "replica_state.h"

/*  Whether this node may hold more of a key than the requested record or hint. */
bool merged_read_is_due (const replica_t *self, bool hint);

/*  Merges the rest with `own`, the encoded state of that slot or hint, which must not borrow from
 *  the store. `all` gets the result, which the caller owns; it is empty if equal to `own`. Damaged
 *  records are skipped, because other nodes have them. So are states that would make the result too
 *  large. STORE_OK or STORE_FAILED. */
int merged_read_merge (replica_t *self, place_t place, uint8_t slot, bool hint, bytes_t own,
                       bytes_t *all);

/*  Applies merged_read_merge to the answer to a get. STORE_OK or STORE_FAILED. */
int merged_read_answer (replica_t *self, place_t place, const read_t *read, read_reply_t *reply);

#endif
