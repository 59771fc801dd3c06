/*  key_limits.h - how far a client's write may grow a key (docs/reference/protocol.md, Fields).
 *
 *  A write that makes a key no larger is always allowed. The limits are a fraction of those of a
 *  record, so the states of separated homes always merge. Values that have ended do not count.
 */
#ifndef CARTWHEEL_KEY_LIMITS_H
#define CARTWHEEL_KEY_LIMITS_H

#include "minting.h"

/*  STATUS_OK, or the reason to refuse the mint's result. A key with many siblings first loses the
 *  fields that the next sweep would remove (expiry.h). Sets `key_full` if the refusal is for
 *  the bytes of a key without siblings, so that no merge would help. */
status_t key_limits_check (replica_t *self, minting_t *minting, bool *key_full);

/*  Counts an accepted write that grows its key near a limit, and logs one such key a minute. */
void key_limits_warn (replica_t *self, const minting_t *minting);

/*  Returns write_t.spared_hlc for the mint. A put replaces equal values, but a late retry spares
 *  those written after its first try, because its own version may be removed with its witness.
 *  Returns 0, which spares none, if they could fill the field or the key. */
uint64_t key_limits_spared (const replica_t *self, const minting_t *minting);

#endif
