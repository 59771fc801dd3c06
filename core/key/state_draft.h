/*  state_draft.h - the next state of a key, as an import writes it with the op `restore`.
 *
 *  Each write of a field stores the whole key, so a put for each field would cost the square of the
 *  key's size. A draft collects all changes instead, and goes out in as few requests as a node's
 *  limits allow: nearly always one.
 *
 *  New versions get an actor of their own, which is a hash of their content. So two imports that
 *  add the same at the same time make the same dots, and a count is not doubled.
 */
#ifndef CARTWHEEL_STATE_DRAFT_H
#define CARTWHEEL_STATE_DRAFT_H

#include "object.h"
#include "messages/status.h"

/*  The settings of the cluster that bound a write. */
typedef struct {
    uint64_t value_bytes;  /* limits/value */
    size_t siblings_count; /* limits/siblings; SIZE_MAX until a node has named it */
} state_draft_limits_t;

/*  The limits that a reply to `ping` reports. */
state_draft_limits_t state_draft_limits (const ping_reply_t *pong);
/*  Lowers `siblings_count` to the `limit` of a node's refusal of a `restore`; 0 means none. A draft
 *  that was made for a higher one is then to be made again. */
void state_draft_limits_learn (state_draft_limits_t *self, uint64_t limit);

/*  Encoded states, to be restored in this order. Only the last one removes versions. */
typedef struct {
    bytes_t *items; /* owned */
    size_t count;
} state_draft_parts_t;

void state_draft_parts_clear (state_draft_parts_t *self);

typedef struct {
    state_draft_limits_t limits;
    const object_t *base;
    sibling_list_t sorted; /* those of the base, by field */
    bool *dropped;         /* for each sibling in `sorted` */
    sibling_list_t added;  /* owned */
    uint64_t wall_ms;
    size_t fields;  /* that have not expired by `wall_ms` */
    uint64_t bytes; /* of all values */
    uint64_t salt;  /* changes the actor of the new versions, unless one is a share */
} state_draft_t;

/*  Borrows `base`, until state_draft_clear. */
void state_draft_init (state_draft_t *self, const object_t *base, state_draft_limits_t limits,
                       uint64_t wall_ms);
void state_draft_clear (state_draft_t *self);
/*  Gives the draft another base, of which nothing is dropped. The added versions stay. */
void state_draft_rebase (state_draft_t *self, const object_t *base);

/*  The base's siblings of one field, dropped ones too, as an object that is not to be cleared. */
object_t state_draft_field (const state_draft_t *self, bytes_t field);

/*  Replaces a sibling that state_draft_field has returned. */
void state_draft_drop (state_draft_t *self, const sibling_t *sibling);
/*  Adds a version, and takes the bytes that it owns. Its dot is set later. The versions of one
 *  field must be added in a row.
 *
 *  A share with a dot keeps the counter. Its actor is a tag, to which the draft's actor is added.
 *  A mark names that share by the same tag. */
void state_draft_add (state_draft_t *self, sibling_t sibling);

/*  The status with which a node would refuse a put or an add, after which the field has `siblings`
 *  versions and the key `bytes` of values. STATUS_OK: none. */
status_t state_draft_check (const state_draft_t *self, bytes_t field, size_t siblings,
                            uint64_t bytes);

/*  Makes the requests that change the cluster's state `present` into the draft: none if they are
 *  equal. Returns -1, and no parts, if the key is too large for a record or a request. */
int state_draft_finish (state_draft_t *self, const object_t *present, state_draft_parts_t *parts);

#endif
