/*  witness.h - lets one delete remove all versions of a write that was tried more than once.
 *
 *  Two homes may each mint a version of one put. A client's context covers only one of these twins,
 *  so the other would return after a delete. A repeated write therefore gets a witness in each
 *  field: a sibling without a value, whose dot follows from the put_id and the field. Contexts
 *  cover it like any version. A version goes if its witness is covered and absent. That stays
 *  true in every later merge, so the merge keeps its laws.
 *
 *  Code that removes a witness thus removes its value on all nodes. An expiry version may outlive
 *  the values of its write, so it does not go with their witnesses. The write that removes one twin
 *  of it adds a dot to the context, and the other twins then go.
 *
 *  The folders of all releases hold witnesses in one form: with another flag beside
 *  SIBLING_DELETED, and without a put_id.
 */
#ifndef CARTWHEEL_WITNESS_H
#define CARTWHEEL_WITNESS_H

#include "core/hash.h"
#include "object.h"

#define WITNESS_FLAGS (SIBLING_DELETED | SIBLING_RENEWED)
#define WITNESS_IDS_COUNT 32u       /* A put tries at most this many put_ids (witness_next_id). */
#define WITNESS_ENTRIES_COUNT 2048u /* No witness is added to a context beyond this size. */

/*  No removal presumes a witness in a context of this size. Pruning begins well below it, when more
 *  than 32 entries belong to no live value.
 *
 *  A key's context grows by one entry with each retry, and with each delete of a value or field.
 *  Replacing an expiry time that a retried write has set adds another. Such an entry stays for at
 *  least `delete/grace`, or until the key has expired. A node's first write of the key after a
 *  restart adds an entry too.
 *
 *  If both attempts of a retried write were stored, the number of entries decides whether a later
 *  write removes both:
 *  - From 32 entries on, one attempt may survive a put whose client has read the value from
 *    fallbacks. Its expiry time may survive any write.
 *  - From 64 entries on, it may survive a delete, in the same cases in which it may survive a put.
 *  - With over 2,048 entries, it may survive any write. */
#define WITNESS_REMOVED_COUNT (2 * LIMIT_IDLE_COUNT)

/*  Returns the dot of a put's witness. Its actor is a hash of the put_id (16 bytes) and counter. */
dot_t witness_dot (bytes_t put_id, bytes_t field);

/*  Returns the dot which says that the expiry versions with this put_id (16 bytes) were removed. */
dot_t witness_expiry_dot (bytes_t put_id);

/*  Returns true if the context covers a witness of `put_id` (16 bytes), in any field. */
bool witness_is_known (const context_t *context, bytes_t put_id);

/*  Returns true if the sibling may have a witness: it is the value of a put, expired or not. */
bool witness_applies (const sibling_t *sibling);

/*  Adds a witness for each value of that put_id, only in `field` unless that is NULL, and makes
 *  `reply` cover them. Returns the owned state, or empty bytes if nothing changes. Values under
 *  last-write-wins get no witness: a merge that could drop the newest would not be associative. */
bytes_t witness_add (bytes_t state, bytes_t put_id, const bytes_t *field, context_t *reply);

/*  If the context covers a witness of `put_id`, derives the next put_id in place and returns true.
 *  The client has then read the key since an earlier try. Under the old put_id, the new version
 *  would be removed at once, along with all that the client has read. */
bool witness_next_id (const context_t *context, uint8_t put_id[LIMIT_PUT_ID_BYTES]);

/*  Makes the object's context with the witnesses that its values may have elsewhere. A write with
 *  that context removes their twins too. The context grows to LIMIT_IDLE_COUNT entries at most, so
 *  that it stays small during a long outage. The caller clears `context`. */
void witness_presume (const object_t *object, context_t *context);

/*  Lets `result` cover the witnesses of the values that a write has removed from `local`. Neither
 *  its home nor its client can know whether a twin waits in a hint, together with its witness.
 *  Fields into which the write puts a value of `put_id` are left out: each update would otherwise
 *  add an entry to the context. */
void witness_presume_removed (const object_t *local, bytes_t put_id, object_t *result);

/*  Like context_includes, but it ignores the floor's witnesses, which may be only presumed. */
bool witness_meets_floor (const context_t *context, const context_t *floor);

/*  Returns true if the witness of the put's value in this field is covered and absent. */
bool witness_is_removed (const object_t *object, bytes_t put_id, bytes_t field);

/*  Returns true if the object has a version of this put that witness_filter would drop. */
bool witness_drops (const object_t *object, bytes_t put_id);

/*  Drops the versions whose witness was removed. */
void witness_filter (object_t *object);

/*  Works as witness_filter after a mint, and also removes the witnesses whose value is gone. They
 *  stay while the context has exceptions, because one of those may be the value. */
void witness_settle (object_t *object);

#endif
