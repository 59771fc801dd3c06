/*  own_context.h - the home's part of a write with `replace` (coordinator/overwrite.h).
 *
 *  The home mints as if the client had just read the key from it, and from the owners of the
 *  coordinator's lookup.
 */
#ifndef CARTWHEEL_OWN_CONTEXT_H
#define CARTWHEEL_OWN_CONTEXT_H

#include "minting.h"

/*  If the mint's lease allows it, points minting->mint to `copy`, which has the home's context. If
 *  another try is stored, removes at most what is older than that try. It sets `replaced` in the
 *  reply if nothing older is left. Returns STATUS_OK, or a refusal such as STATUS_CHANGED. */
status_t own_context_take (replica_t *self, minting_t *minting, mint_t *copy, mint_reply_t *reply);
/*  Frees the copy. Call it only if own_context_take has pointed minting->mint to it. */
void own_context_clear (mint_t *copy);

#endif
