/*  key_diff.h - the difference between two states of a key, as a backup stores it.
 *
 *  The *parts* of a state are the versions of each field, those of the key's own value, and its
 *  expiry versions. A *diff* has the new context, and each part that changed. If the old state has
 *  one of its values, the diff has only that value's hash. So a renewal stores no value, and a new
 *  member of a set stores no other member.
 *
 *  A diff replaces whole parts. If an earlier diff is lost, each field therefore still gets a state
 *  that it once had. docs/internals/backup-formats.md has the bytes.
 */
#ifndef CARTWHEEL_KEY_DIFF_H
#define CARTWHEEL_KEY_DIFF_H

#include "object.h"

/*  An outline has the hashes of a state's parts and larger values, so that the writer of a diff
 *  need not keep that state. */
typedef struct {
    size_t removed; /* parts, by all diffs since the last full state; the writer resets it */
    size_t count;
    struct key_outline_item {
        uint64_t name;   /* The items are sorted by it. */
        uint64_t digest; /* of a part's versions; 0: `name` stands for a value */
    } items[];
} key_outline_t;

/*  Returns the outline of a state. The caller frees it. */
key_outline_t *key_diff_outline (const object_t *object);

/*  Returns the diff from the state with the outline `before` to `object`, whose outline is `after`
 *  and whose encoding is `state`. Sets `after->removed`. The caller owns the result. It is empty if
 *  it would be too large, alone or joined with the earlier ones. */
bytes_t key_diff_make (const key_outline_t *before, key_outline_t *after, const object_t *object,
                       bytes_t state);

/*  Returns one diff that does what both do, or nothing if one is malformed. The caller owns it. */
bytes_t key_diff_join (bytes_t older, bytes_t newer);

/*  Applies a diff to an encoded state, which may be empty. Returns true if the result is exactly
 *  the state for which the diff was made. Otherwise `state` gets the nearest valid state, which may
 *  be empty. The caller owns it. */
bool key_diff_apply (bytes_t base, bytes_t diff, bytes_t *state);

#endif
