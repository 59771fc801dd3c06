/*  merging.h - the merge of a received state with this node's record, for merge_handler.c.
 *
 *  Two cases need no new list of siblings, and no encoding of it. A promise or a proposal brings no
 *  data, so the result has the record's. A successor of the record (core/key/fast_forward.h) has
 *  the result's data itself. Only the ballots are merged then.
 */
#ifndef CARTWHEEL_MERGING_H
#define CARTWHEEL_MERGING_H

#include "core/key/object_data.h"
#include "actors/replica/replica_state.h"

/*  The caller zeroes it, decodes `theirs`, and loads `record`. */
typedef struct {
    object_t theirs;
    bytes_t their_data;
    stored_t record;
    object_t local; /* The object in `record`. */
    object_t merged;
    encoding_t encoding; /* what is known of the encoding of `merged` */
    bool borrows;        /* `merged` has the lists of `local` or of `theirs`. */
    bool same;           /* `merged` equals the record. */
} merging_t;

/*  Sets the result and returns true, if one of the two cases applies. `local` then lacks its
 *  siblings, and after a vote so does `merged`. `hash` is that of the received state. */
bool merging_try_fast_path (replica_t *self, place_t place, const replicate_t *replicate,
                            uint64_t hash, merging_t *merging);

/*  Sets the result in any case, after the caller has decoded `local`. */
void merging_merge (replica_t *self, place_t place, bool vote, merging_t *merging);

void merging_clear (merging_t *merging);

#endif
