/*  lifetime.h - what a write does about the end of its key. key_end.h has the reader's part, and
 *  docs/algorithms.md the rules and their reasons.
 *
 *  A writer acts on the key's lifetime as it has seen it (lifetime_t): by its read, whose context
 *  carries it, or else by the home's state. Either may have missed a renewal. So a write to an
 *  ended key begins a new lifetime beside the old one, and removes nothing.
 *
 *  These rules need CAPABILITY_LIFETIMES. Without it a write removes an ended key, as 0.5.0 does.
 */
#ifndef CARTWHEEL_LIFETIME_H
#define CARTWHEEL_LIFETIME_H

#include "key_end.h"

/*  The lifetime that a reader of the state sees at `time_ms`. */
lifetime_t lifetime_view (const object_t *object, uint64_t time_ms);

/*  Whether the next write removes the whole state: the key is empty, and its newest end has yet to
 *  pass. Unless the cluster has the capability (`capable`), also if that end has passed. */
bool lifetime_is_over (const object_t *object, uint64_t time_ms, bool capable);

/*  Whether the key has fields, so that a put of its own value leaves them and the end. While an end
 *  has yet to pass, the fields of earlier lifetimes do not count. Nor do those that `seen` covers,
 *  unless that is NULL. */
bool lifetime_has_fields (const object_t *object, const context_t *seen, uint64_t time_ms);

/*  The lifetime on which a write acts. `carried` is that of the client's context. It counts unless
 *  the home has an end of which the client did not know. */
lifetime_t lifetime_choose (const object_t *local, const context_t *context, lifetime_t carried,
                            uint64_t time_ms);

/*  A write at its home. */
typedef struct {
    lifetime_t seen;  /* from lifetime_choose */
    uint64_t time_ms; /* by which it judges ends */
    uint64_t note;    /* of its values and shares */
    key_ends_t ends;  /* of the home's state */
} key_writer_t;

/*  Whether a value or a share is alive both for the writer and by its home's state. */
bool lifetime_includes (const key_writer_t *writer, const sibling_t *version);

/*  Whether an add goes on with this share, its actor's newest. `writer` may be NULL. */
bool lifetime_continues (const key_writer_t *writer, const sibling_t *share);

/*  Whether a new end replaces this older one. An end that has passed stays, because it hides the
 *  versions of its lifetime. `writer` may be NULL. */
bool lifetime_replaces (const key_writer_t *writer, const sibling_t *end);

/*  An object_goes_fn for a key_writer_t that sets an end: whether the sibling is of the lifetime
 *  before the last. So a busy key, which no purge finds unchanged, holds about two lifetimes. */
bool lifetime_is_outlived (const sibling_t *sibling, const void *writer);

/*  If the write has removed an end and left a version that is older, that version notes its end.
 *  `renews`: the write has set a new end, which holds for the live ones. */
void lifetime_hand_down (const key_writer_t *writer, bool renews, object_t *result);

#endif
