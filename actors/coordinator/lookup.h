/*  lookup.h - reads a key before a write that depends on the key's expiry time.
 *
 *  One home may have missed the key or its renewal. So `expire`, `persist` and `keep_ttl` first
 *  read r owners. The mint carries the merged state, and the home judges by that and its own. As in
 *  a get, one owner sends a large state, and the others send its hash (digests.h).
 *  Owners beyond the first r are asked after the delay of hedge.h.
 *
 *  Unless the write is strict, it goes on with the owners that are reachable, or that have answered
 *  in half of its time.
 */
#ifndef CARTWHEEL_LOOKUP_H
#define CARTWHEEL_LOOKUP_H

#include "coordinator_state.h"

/*  Takes a read_reply. */
void lookup_take (coordinator_t *self, operation_t *operation, const message_t *message,
                  uint64_t now_us);

/*  Asks the owners whose answers are due. Returns whether the lookup has ended. */
bool lookup_advance (coordinator_t *self, operation_t *operation, uint64_t now_us,
                     effects_t *effects);

/*  Whether r owners have answered, so that a missing key is `not_found`. */
bool lookup_is_quorum (const operation_t *operation);

/*  Whether the operation is a renewal, and r owners have no such key. No home is asked then: if
 *  it were slow, the outcome would be `unknown`. */
bool lookup_finds_nothing_to_renew (const operation_t *operation);

/*  Takes a renewal that finds no key. If it is a resend, its earlier tries that are still reading
 *  find none either. It leaves no witness, so they would otherwise renew a key that is made after
 *  its reply. */
void lookup_overtake (coordinator_t *self, const operation_t *resend);

#endif
