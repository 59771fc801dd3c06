/*  patch.h - the difference between two runs of bytes, for a small change to a large state.
 *
 *  A patch is a sequence of steps, each of which appends new bytes and then a part of the base. A
 *  step has three big-endian numbers of 4 bytes: the count of the new bytes, and the offset and the
 *  size of that part. The new bytes follow.
 *
 *  A patch does not identify its base, so the caller must verify the result by a hash.
 */
#ifndef CARTWHEEL_PATCH_H
#define CARTWHEEL_PATCH_H

#include "bytes.h"

/*  Returns an owned patch that makes `target` from `base`; both are smaller than 4 GiB. It is empty
 *  if no patch of at most `max_bytes` was found. The time is linear in the sizes, but unrelated
 *  inputs cost several passes over `base`. */
bytes_t patch_make (bytes_t base, bytes_t target, size_t max_bytes);

/*  Appends the target to `result`. Returns 0, or -1 if the patch is malformed, reaches beyond
 *  `base`, or makes more than the buffer's maximum. `result` is then unchanged. */
[[nodiscard]] int patch_apply (bytes_t base, bytes_t patch, buffer_t *result);

/*  Returns the size of the longest prefix of both runs. */
size_t patch_common (bytes_t a, bytes_t b);

typedef struct {
    bytes_t fresh; /* the new bytes, as a view */
    size_t offset; /* The part of the base begins here. It may be empty. */
    size_t size;
} patch_step_t;

/*  Takes the first step off the view `patch`. Returns false if there is no valid one. */
bool patch_read (size_t base_bytes, bytes_t *patch, patch_step_t *step);

#endif
