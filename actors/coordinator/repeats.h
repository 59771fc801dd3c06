/*  repeats.h - gives witnesses (core/witness.h) to a put that may have two versions.
 *
 *  A put is repeated if its client says `again`, or if a second process is asked to mint it while
 *  the first may have. One process remembers its mints, so a slow home alone makes no witness. Nor
 *  does a write with an add, which only the home of its ticket mints.
 *
 *  The coordinator adds the witnesses, because the first home may still be the one that answers.
 *  They need all members to know CAPABILITY_LIFETIMES, but do not bring it into use.
 */
#ifndef CARTWHEEL_COORDINATOR_REPEATS_H
#define CARTWHEEL_COORDINATOR_REPEATS_H

#include "coordinator_state.h"

/*  Notes and completes a mint that is about to go to `home`. `doubt`: an earlier one may make a
 *  version. */
void repeats_describe (const coordinator_t *self, operation_t *operation,
                       const attempt_state_t *home, bool doubt, mint_t *mint);

/*  Adds the witnesses to the minted state and to the reply's context. Returns whether the state has
 *  changed: its home then counts only when it has stored that. */
bool repeats_witness (coordinator_t *self, operation_t *operation);

/*  Returns true if a get may show a twin without its witness: fallbacks have made up its quorum, or
 *  the object lacks a part of its floor. */
bool repeats_may_be_hidden (const coordinator_t *self, const operation_t *operation,
                            const object_t *object);

#endif
