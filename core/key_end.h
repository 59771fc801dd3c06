/*  key_end.h - the end of a whole key, as a reader finds it. lifetime.h has the writer's part, and
 *  docs/algorithms.md the rules and their reasons.
 *
 *  The end is a version of its own, a sibling with SIBLING_END. So a renewal writes no value, and
 *  cannot bring back a deleted one. An end is no value: a key that has nothing else is a tombstone.
 *
 *  A write to an ended key removes nothing, because another node may have a renewal. So a state may
 *  have ended versions beside live ones, and a reader computes the end of each from the ends and
 *  from `sibling_t.note`. The note of a value or a share is the key's end as its writer saw it, or
 *  0. The note of an end is its *since*: the hybrid clock from which its writer saw versions alive.
 *
 *  Times are ms since 1970, and UINT64_MAX is never.
 */
#ifndef CARTWHEEL_KEY_END_H
#define CARTWHEEL_KEY_END_H

#include "object.h"

#define KEY_ENDS_COUNT 32u /* only so many ends of a state count, the newest */

/*  The ends of a state by (hlc, dot), the newest first. They point into the object. */
typedef struct {
    size_t count;
    const sibling_t *items[KEY_ENDS_COUNT];
} key_ends_t;

void key_end_collect (const object_t *object, key_ends_t *ends);
/*  The time that an end names. */
uint64_t key_end_read (const sibling_t *end);

/*  When the key ends for this value or share. */
uint64_t key_end_of (const key_ends_t *ends, const sibling_t *version);
/*  The earlier of that and the version's own end. A reader finds it exactly before that time. */
uint64_t key_end_expiry (const key_ends_t *ends, const sibling_t *version);

/*  Whether the state has an end or a note. */
bool key_end_any (const object_t *object);
/*  The newest end, or NULL. */
const sibling_t *key_end_find (const object_t *object);
/*  The earliest key_end_of all values and shares. */
uint64_t key_end_first (const object_t *object);
/*  The latest one. If there are no values or shares, the time of the newest end. */
uint64_t key_end_time (const object_t *object);

/*  Whether the newest end holds for all values and shares, as release 0.5.0 assumes. */
bool key_end_is_single (const object_t *object);

/*  The latest key_end_expiry of the values and shares of a field. NULL: of the whole key. 0: there
 *  are none. */
uint64_t key_end_last (const object_t *object, const bytes_t *field);

/*  Whether the key has an end, and shows nothing at `wall_ms`. */
bool key_end_is_over (const object_t *object, uint64_t wall_ms);

/*  The version for an end, which holds for all older versions. It owns its value. */
sibling_t key_end_make (dot_t dot, uint64_t hlc, uint64_t ends_ms);

/*  Gives a version that borrows its value its last form, which has none. */
void key_end_empty (sibling_t *version);

/*  The next three functions remove versions, and leave no marks (mark.h). Under last-write-wins a
 *  version stays without its value, so that no older one wins. The result borrows from the object.
 */

/*  The state without the siblings that `goes` names. Their twins stay. */
void key_end_drop (const object_t *object, object_goes_fn *goes, const void *argument,
                   object_t *result);
/*  The state without all versions that `context` covers, joined with that context. */
void key_end_remove (const object_t *object, const context_t *context, object_t *result);
/*  The state without the values and shares for which the key has ended by `wall_ms`. Ends and marks
 *  go with the last of them. */
void key_end_expire (const object_t *object, uint64_t wall_ms, object_t *result);

#endif
