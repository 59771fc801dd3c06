/*  contents.h - what readers see of a key: its values, counters and expiry times, without versions.
 *
 *  Purges and pruning make it unsafe to merge an old state. So a restore removes all versions
 *  that it has read, and writes the old contents as new ones. Times are ms since 1970, and whatever
 *  has expired by `now_ms` is no part of the contents.
 */
#ifndef CARTWHEEL_CONTENTS_H
#define CARTWHEEL_CONTENTS_H

#include "import_plan.h"

/*  Returns a hash of the contents, which is 0 if there are none. */
uint64_t contents_hash (const object_t *object, uint64_t now_ms);
/*  Returns the number of values and counters. */
size_t contents_count (const object_t *object, uint64_t now_ms);

/*  Makes the requests that change a key from the state `present` to the contents of `wanted`. A
 *  write that `present` lacks survives them. The new versions follow from the two states, so two
 *  concurrent restores write nothing twice. Returns -1 if the contents exceed the limits. */
int contents_replace (const object_t *present, const object_t *wanted, import_rules_t rules,
                      state_draft_parts_t *parts);

/*  Makes the requests that give a field this count, by a share of its own. That serves counts which
 *  increments cannot reach. `present` is the key's encoded state. Returns -1 if that is malformed
 *  or too large. */
int contents_set_count (bytes_t present, bytes_t name, int64_t count, state_draft_limits_t limits,
                        uint64_t now_ms, state_draft_parts_t *parts);

#endif
