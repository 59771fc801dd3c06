/*  key_end.h - the end of a whole key. docs/algorithms.md has the rules and their reasons.
 *
 *  The end is a version of its own, a sibling with SIBLING_END. So a renewal writes no value, and
 *  cannot bring back a deleted one. Of several ends the newest counts, by (hlc, dot). An end is no
 *  value: a key that has nothing else is a tombstone.
 *
 *  Times are ms since 1970, and UINT64_MAX is never.
 */
#ifndef CARTWHEEL_KEY_END_H
#define CARTWHEEL_KEY_END_H

#include "object.h"

/*  The end that counts: its version or NULL, and its time. */
const sibling_t *key_end_find (const object_t *object);
uint64_t key_end_time (const object_t *object);

/*  When the last value or count of the field ends, by its own end or the key's. NULL: of the whole
 *  key. 0: there is none. A reader finds something exactly before that time. */
uint64_t key_end_last (const object_t *object, const bytes_t *field);

/*  Whether the key has an end, and shows nothing at `wall_ms`. The next write begins a new key. */
bool key_end_is_over (const object_t *object, uint64_t wall_ms);

/*  The version for an end. It owns its value. */
sibling_t key_end_make (dot_t dot, uint64_t hlc, uint64_t ends_ms);

/*  Gives a version that borrows its value its last form, which has none. */
void key_end_empty (sibling_t *version);

/*  The state without all versions that `context` covers, joined with that context. Under
 *  last-write-wins the version stays without its value, so that no older one wins. It leaves no
 *  marks (mark.h). The result borrows from the object. */
void key_end_remove (const object_t *object, const context_t *context, object_t *result);

#endif
