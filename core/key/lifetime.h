/*  lifetime.h - how a write treats the expiry time of its key. key_expiry.h has the reader's part,
 *  and docs/internals/algorithms.md the rules and their reasons.
 *
 *  A writer acts on the key's lifetime as it has seen it (lifetime_t). That view comes from the
 *  client's context, or else from the home's state. Either may have missed a renewal. So a write to
 *  an expired key begins a new lifetime beside the old one, and removes nothing.
 */
#ifndef CARTWHEEL_LIFETIME_H
#define CARTWHEEL_LIFETIME_H

#include "key_expiry.h"

/*  Returns the lifetime that a reader of the state sees at `time_ms`. */
lifetime_t lifetime_view (const object_t *object, uint64_t time_ms);

/*  Returns true if the next write removes the whole state: the key is empty, and its newest expiry
 *  time has yet to pass. */
bool lifetime_is_void (const object_t *object, uint64_t time_ms);

/*  Returns true if the key has fields. A put of its own value then keeps them and the expiry time.
 *  Fields that `seen` covers are ignored; `seen` may be NULL. While an expiry time has yet to pass,
 *  expired fields are ignored too, so the answer does not depend on their removal from the disk. */
bool lifetime_has_fields (const object_t *object, const context_t *seen, uint64_t time_ms);

/*  Returns true if the client has seen this expiry version. After a read of one field, the context
 *  has it in that field's scope. */
bool lifetime_knows_expiry (const context_t *context, const sibling_t *end);

/*  Returns the lifetime on which a write acts. That is `carried`, from the client's context, unless
 *  the home has an expiry version that the client has not seen. */
lifetime_t lifetime_choose (const object_t *local, const context_t *context, lifetime_t carried,
                            uint64_t time_ms);

/*  A home keeps these facts about a key's expiry while it mints a write. */
typedef struct {
    lifetime_t seen;        /* from lifetime_choose */
    uint64_t time_ms;       /* Expiry times are compared with this time. */
    uint64_t note;          /* the expiry time that new values and shares note, or 0 */
    key_expiries_t ends;    /* of the home's state */
    const context_t *known; /* of that state; it covers no new version. May be NULL. */
} key_writer_t;

/*  Returns true if a value or a share is alive both for the writer and by its home's state. */
bool lifetime_includes (const key_writer_t *writer, const sibling_t *version);

/*  Returns true if an increment continues this share, its actor's newest. `writer` may be NULL. */
bool lifetime_continues (const key_writer_t *writer, const sibling_t *share);

/*  Returns true if a new expiry version replaces this older one. One that has passed stays, because
 *  it hides the versions of its lifetime. `writer` may be NULL. */
bool lifetime_replaces (const key_writer_t *writer, const sibling_t *end);

/*  Returns true if the sibling belongs to the lifetime before the last one. A write that sets an
 *  expiry time removes such siblings, so a key that is too busy for a purge holds about two
 *  lifetimes. This is an object_drops_fn, and `writer` is a key_writer_t. */
bool lifetime_is_outlived (const sibling_t *sibling, const void *writer);

/*  If the write has removed an expiry version, copies its time into the notes of the older versions
 *  that stay. With `renews`, it skips live versions, which get the new expiry time. */
void lifetime_hand_down (const key_writer_t *writer, bool renews, object_t *result);

#endif
