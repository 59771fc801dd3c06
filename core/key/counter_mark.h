/*  counter_mark.h - lets a write remove exactly the adds that its client has read.
 *
 *  An add replaces its actor's share by a larger one, which the client's context does not cover. So
 *  the context also carries the dot and sum of each share that was read, and the write leaves them
 *  as a *mark*: a sibling of KIND_MARK. A reader subtracts it from a later form of that share
 *  (counter_share_net). A context covers the marks that were read too, so it carries them likewise.
 *
 *  A *trace* is a mark of no share. It stays in a tombstone, and names a field whose removal has
 *  emptied the key. So a restore can tell that from a delete of the key. The next write drops it.
 *
 *  This is an observed-reset counter (Weidner and Almeida 2022). algorithms.md has the rules.
 */
#ifndef CARTWHEEL_COUNTER_MARK_H
#define CARTWHEEL_COUNTER_MARK_H

#include "counter_share.h"

#define COUNTER_MARK_TRACES_COUNT 16u /* A delete that names more fields leaves no trace. */

/*  Encodes the shares and marks of a field as a `read_shares`; NULL: of all fields. The caller owns
 *  the bytes, which are empty if there are none. Beyond LIMIT_READ_SHARES_BYTES the oldest are left
 *  out: their actors are the least likely to add again. */
bytes_t counter_mark_carry (const object_t *object, const bytes_t *field);

/*  Encodes the shares for the reply to a write: the request's `carried`, and the result's marks.
 *  The reply's context covers the older marks, so without the new ones a stale home would drop
 *  those and leave none. Returns empty bytes if `carried` suffices. */
bytes_t counter_mark_carry_on (bytes_t carried, const object_t *result, const context_t *reply);

/*  The version for a mark. It owns its value, and borrows its field. */
sibling_t counter_mark_make (const read_share_t *read, dot_t dot, uint64_t hlc);

/*  The marks that one write leaves. */
typedef struct {
    bytes_t carried;          /* from counter_mark_carry; malformed bytes carry nothing */
    object_drops_fn *removes; /* whether the write removes a carried share */
    const void *argument;     /* of `removes` */
    dot_source_t dots;        /* of the home */
    uint64_t hlc;             /* later than all that the client and the state have seen */
} marking_t;

/*  Adds them to the write's result, which then borrows from `carried`. It drops the marks that a
 *  later one outdates, and those of the writer's actors that fit no share: only such an actor could
 *  make that share. It also drops a fold (counter_fold.h) if the write removes all its parts.
 *  Returns whether the object has changed. */
bool counter_mark_leave (object_t *object, const marking_t *marking);

/*  Adds a trace of this field to the write's result, which then borrows the name. */
void counter_mark_leave_trace (object_t *object, bytes_t field, dot_t dot, uint64_t hlc);
bool counter_mark_is_trace (const sibling_t *sibling);

#endif
