/*  contents.h - what readers see of a key: its values, counters and expiry times, without versions.
 *
 *  Purges and pruning make it unsafe to merge an old state. So a restore removes all versions
 *  that it has read, and writes the old contents as new ones. Times are ms since 1970, and whatever
 *  has expired by `now_ms` is no part of the contents.
 */
#ifndef CARTWHEEL_CONTENTS_H
#define CARTWHEEL_CONTENTS_H

#include "import_limits.h"

/*  This is the decoded reply to a get with `whole`. It points into the reply's frame. */
typedef struct {
    get_reply_t reply;
    object_t object;
    uint64_t digest; /* as in the ops `keys` and `changes` */
} whole_key_t;

/*  Returns the `given` r, raised if needed so that r + w > n. 0 stands for the cluster's r. */
unsigned contents_read_quorum (const status_reply_t *view, unsigned given);
/*  Returns -1 if the frame is malformed. The caller clears the result in any case. */
int contents_decode (bytes_t frame, whole_key_t *result);
void contents_clear (whole_key_t *self);

/*  Returns a hash of the contents, which is 0 if there are none. */
uint64_t contents_hash (const object_t *object, uint64_t now_ms);
/*  Returns the number of values and counters. */
size_t contents_count (const object_t *object, uint64_t now_ms);

/*  Makes the requests that change a key from the state `present` to the contents of `wanted`. A
 *  write that `present` lacks survives them. The new versions follow from the two states, so two
 *  concurrent restores write nothing twice. Returns -1 if the contents exceed the limits. */
int contents_replace (const object_t *present, const object_t *wanted,
                      const import_limits_t *limits, uint64_t now_ms, state_draft_parts_t *parts);

#endif
