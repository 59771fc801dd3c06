/*  digests.h - in a get or a vote, one owner sends a large state, and the others send its hash.
 *
 *  That owner is the source: the first one asked, which is this node if it owns the key. A digest
 *  is no answer until a state with that hash has arrived. It then counts as if its owner had sent
 *  that state. If no such state can be expected any more, the owner is asked for its own.
 *
 *  A get that expects a kept state (kept_states.h) begins without a source.
 *
 *  Owners send small states whole, so small keys never need a second round trip. Fallbacks send
 *  all states whole.
 */
#ifndef CARTWHEEL_DIGESTS_H
#define CARTWHEEL_DIGESTS_H

#include "coordinator_state.h"

/*  Call it before each read of an attempt. Returns true if a digest suffices. */
bool digests_ask (const operation_t *operation, attempt_state_t *attempt);

/*  Gives up on the sources that have yet to answer. The next owner asked becomes one. */
void digests_hedge (operation_t *operation);

/*  Counts the digests whose state has arrived. Returns an attempt that must be asked again, or
 *  NULL. */
attempt_state_t *digests_resolve (coordinator_t *self, operation_t *operation);

#endif
