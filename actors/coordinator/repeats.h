/*  repeats.h - gives witnesses (core/key/witness.h) to a put that may have two versions.
 *
 *  A put is repeated if its client says `again`, or if a second process is asked to mint it while
 *  the first may have. One process remembers its mints, so a slow home alone makes no witness. Nor
 *  does a write with an increment, which only the home of its ticket mints.
 *
 *  The coordinator adds the witnesses, because the first home may still be the one that answers.
 */
#ifndef CARTWHEEL_COORDINATOR_REPEATS_H
#define CARTWHEEL_COORDINATOR_REPEATS_H

#include "coordinator_state.h"

/*  Records a mint that is about to go to `home`, and sets its `state_wanted` and `begun_ms`.
 *  `doubt` says that an earlier mint of this put may have made a version. */
void repeats_describe (const coordinator_t *self, operation_t *operation,
                       const attempt_state_t *home, bool doubt, mint_t *mint);

/*  Adds the witnesses to the minted state and to the reply's context. Returns true if the state has
 *  changed. The home then counts toward w only after it has stored the new state. */
bool repeats_witness (coordinator_t *self, operation_t *operation);

/*  Returns true if a get may show a twin without its witness: fallbacks have made up its quorum, or
 *  the object lacks a part of its floor. */
bool repeats_may_be_hidden (const operation_t *operation, const object_t *object);

#endif
