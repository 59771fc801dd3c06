/*  changes.h - one write with several changes of a key: puts, deletes, adds and the key's end.
 *
 *  The changes make one new state. Replicas exchange whole states, so a reader sees all of them or
 *  none. Each *edit* follows the rule of its single write (object.h, counter_share.h), but the
 *  state is passed over once for all of them. The key's own value always counts as a field.
 */
#ifndef CARTWHEEL_CHANGES_H
#define CARTWHEEL_CHANGES_H

#include "lifetime.h"

/*  edit_t.kind. A delete without a field is of the whole key. */
typedef enum edit_kind : uint8_t { EDIT_DELETE, EDIT_PUT, EDIT_ADD } edit_kind_t;

/*  An edit with the field and kind of another one, or NULL. Changes must have none. */
const edit_t *changes_repeated (const changes_t *self);

/*  Whether there is an edit of this kind. */
bool changes_has (const changes_t *self, edit_kind_t kind);

/*  Whether an edit is a delete of the whole key. */
bool changes_delete_key (const changes_t *self);
/*  Returns true if a put takes the expiry time of the values that it finds. */
bool changes_keep_ends (const changes_t *self);

/*  Whether the sibling is a live version that a write with this put_id has made. */
bool changes_made (const sibling_t *sibling, bytes_t put_id);
/*  Returns the owned put_id of the expiry version that a write with `put_id` (16 bytes) makes. */
bytes_t changes_expiry_id (bytes_t put_id);
/*  Whether the object has such a version of these changes. A put_id may serve other fields too. */
bool changes_are_in (const changes_t *self, const object_t *object, bytes_t put_id);
/*  Whether witnesses show that another try of these changes was stored, although its versions may
 *  be gone. A further try would only set its expiry time again, on the values of later writes. */
bool changes_were_in (const changes_t *self, const object_t *object, bytes_t put_id);
/*  Leaves the witness of a repeated renewal in its result, if the context has room. */
void changes_witness_renewal (object_t *result, bytes_t put_id);
/*  If a write has removed an expiry version of a repeated write from `local`, lets `result` say so,
 *  if its context has room. Each merge then drops the twins of that version (witness.h). */
void changes_witness_expiries (const object_t *local, object_t *result);
/*  Whether the object says so about the expiry version of these changes. */
bool changes_expiry_is_removed (const changes_t *self, const object_t *object, bytes_t put_id);

/*  How a home carries changes out. */
typedef struct {
    const context_t *context; /* the versions that the client has seen */
    bytes_t shares;           /* that `context` carries (counter_mark.h) */
    bytes_t put_id;           /* 16 bytes */
    uint64_t spared_hlc;      /* as in write_t */
    bool spares;              /* as in write_t */
    dot_source_t dots;
    uint64_t hlc;     /* after all that client and state have seen, or by backdating.h */
    uint64_t wall_ms; /* values that have ended by then are not renewed */
    bool last_write_wins;
    uint64_t asked_ms;          /* when the coordinator took the request */
    const key_writer_t *writer; /* NULL: no version gets a note */
} changer_t;

/*  Makes the new state, which borrows from all arguments. The caller clears it in any case. Returns
 *  false if a share or the context would be over its limit.
 *
 *  A new expiry time replaces older ones (lifetime_replaces), and the `ttl` of the key's own
 *  values. With `keep_ttl`, a put expires with the present values of its field. The edit's own
 *  expiry time then holds only if there are none, and the key has no expiry time. `keeps` does the
 *  same for one put, but its own time then holds unless it is that of the key. */
bool changes_apply (const changes_t *changes, const changer_t *changer, const object_t *local,
                    object_t *result);

/*  The context for the client, which the caller clears. It covers `seen` and the values and end of
 *  this put_id, and no other sibling of the state. */
void changes_reply (const object_t *state, const context_t *seen, bytes_t put_id, context_t *reply);

#endif
