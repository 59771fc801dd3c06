/*  key_expiry.h - the expiry time of a whole key, as a reader finds it. lifetime.h has the writer's
 *  part, and docs/internals/algorithms.md the rules and their reasons.
 *
 *  The time is stored as an *expiry version*, a sibling of KIND_EXPIRY. So a renewal writes no
 *  value, and cannot bring back a deleted one. A key that has no other sibling is a tombstone.
 *
 *  A write to an expired key removes nothing, because another node may have a renewal. So a state
 *  may have expired versions beside live ones. A reader computes the expiry time of each from the
 *  expiry versions and from its *note*, which is the key's expiry time as its writer saw it. The
 *  *since* of an expiry version is the hybrid clock from which its writer saw versions alive.
 *  version.h decodes both.
 *
 *  Times are ms since 1970, and UINT64_MAX is never.
 */
#ifndef CARTWHEEL_KEY_EXPIRY_H
#define CARTWHEEL_KEY_EXPIRY_H

#include "object.h"
#include "version.h"

#define KEY_EXPIRIES_COUNT 32u /* A reader considers this many expiry versions, the newest ones. */

/*  The expiry versions of a state by (hlc, dot), the newest first. They point into the object. */
typedef struct {
    size_t count;
    const sibling_t *items[KEY_EXPIRIES_COUNT];
} key_expiries_t;

void key_expiry_collect (const object_t *object, key_expiries_t *ends);
/*  Returns the time that an expiry version stores. */
uint64_t key_expiry_read (const sibling_t *end);

/*  Returns the key's expiry time as it applies to this value or share. */
uint64_t key_expiry_of (const key_expiries_t *ends, const sibling_t *version);
/*  Returns when readers stop seeing the version: at key_expiry_of, or earlier by its own `ttl`. */
uint64_t key_expiry_visible_until (const key_expiries_t *ends, const sibling_t *version);

/*  Returns true if the state has an expiry version or a note. */
bool key_expiry_any (const object_t *object);
/*  Returns the newest expiry version, or NULL. */
const sibling_t *key_expiry_find (const object_t *object);
/*  Returns the earliest key_expiry_of among the values and shares. */
uint64_t key_expiry_first (const object_t *object);
/*  Returns the latest key_expiry_of. Without values or shares, it returns the newest expiry
 *  time. */
uint64_t key_expiry_time (const object_t *object);

/*  Returns the latest key_expiry_visible_until among the values and shares of a field, or 0 if
 *  there are none. If `field` is NULL, it considers the whole key. */
uint64_t key_expiry_last (const object_t *object, const bytes_t *field);

/*  Returns true if a value or share is visible at `first_ms`, and no longer at `last_ms`. */
bool key_expiry_falls_between (const object_t *object, uint64_t first_ms, uint64_t last_ms);
/*  Returns true if the key has an expiry time, and no version is visible at `wall_ms`. */
bool key_expiry_is_over (const object_t *object, uint64_t wall_ms);

/*  Returns an expiry version that applies to all older versions. It owns its value. */
sibling_t key_expiry_make (dot_t dot, uint64_t hlc, uint64_t ends_ms);

/*  Gives a version that borrows its value its last form, which has none. */
void key_expiry_empty (sibling_t *version);

/*  The next three functions remove versions, and leave no marks (counter_mark.h). Under
 *  last-write-wins a version stays without its value, so that no older one wins. The result borrows
 *  from the object.
 */

/*  Removes the siblings for which `drops` returns true. Their twins stay. */
void key_expiry_drop (const object_t *object, object_drops_fn *drops, const void *argument,
                      object_t *result);
/*  Removes all versions that `context` covers, and joins that context into the result. As in a
 *  merge, a version also goes if the context covers only its witness (witness.h). */
void key_expiry_remove (const object_t *object, const context_t *context, object_t *result);
/*  Removes the values and shares for which the key has expired by `wall_ms`. Expiry versions and
 *  marks are removed with the last of them. */
void key_expiry_expire (const object_t *object, uint64_t wall_ms, object_t *result);

#endif
