/*  selection.h - the versions from which the reply to a get is made.
 *
 *  A get with `only` shows the named fields and those of its `ranks`, and counts the others. It
 *  works on a part of the state (core/key/field_map.h), and so does each get from a kept state
 *  (kept_states.h).
 */
#ifndef CARTWHEEL_SELECTION_H
#define CARTWHEEL_SELECTION_H

#include "kept_states.h"

typedef struct {
    const object_t *whole;
    const object_t *shown; /* The versions that the reply shows: `whole`, or else `part`. */
    kept_state_t *kept;    /* The kept state that has the versions of `whole`, or NULL. */
    /* Internal, and valid only if `shown` is the part: */
    object_t part;
    request_t request;
    field_map_t own_map;
    const field_map_t *map;
    field_order_t own_order;
    field_order_t *order; /* The order of the fields, or NULL if the get has no `ranks`. */
} selection_t;

/*  `time_ms` is the time of the get, at which the facts of `kept` hold. */
void selection_open (selection_t *self, const operation_t *operation, const object_t *whole,
                     kept_state_t *kept, uint64_t time_ms);
void selection_close (selection_t *self);

/*  Returns key_expiry_last of the whole key. */
uint64_t selection_last_ms (const selection_t *self);

/*  Fills `fields` and `omitted` of `got` for a get with `only`. The fields borrow from the state.
 *  Removes the key's own value from `got`, unless `only` has an empty name. Returns true if
 *  anything was left out. */
bool selection_show (const selection_t *self, reader_view_t *view, get_reply_t *got);

/*  Returns true if the get has a `limit`, and leaves out more shares and marks than that. */
bool selection_exceeds_limit (const selection_t *self);
/*  Returns counter_mark_carry of the whole key. The caller clears it. */
bytes_t selection_carry_all (const selection_t *self);

#endif
