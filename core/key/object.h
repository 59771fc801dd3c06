/*  object.h - the whole state of a key: a context, and the siblings that no write has replaced
 *  (Dynamo 4.4). docs/internals/algorithms.md has the rules and their reasons.
 *
 *  Nodes merge whole states, never one sibling. The encoding is canonical, so equal states have
 *  equal bytes and equal hashes. A state without live siblings is a tombstone. A missing state (no
 *  bytes) merges as the empty state.
 *
 *  With `conflict/policy = last-write-wins` versions are *latest* (sibling.h). A merge keeps only
 *  the newest of them by (hlc, dot). The contexts join as usual, so dropped versions count as
 *  replaced. The merge is associative because a write is later than every version that its context
 *  or its minter's state covers. A delete is a version without a value, so it has a time too.
 *
 *  A decoded object_t holds views into its bytes. Results of merge, mint and delete own their lists
 *  and borrow their values: clear them with object_clear before their inputs.
 */
#ifndef CARTWHEEL_OBJECT_H
#define CARTWHEEL_OBJECT_H

#include "ballot.h"
#include "context.h"
#include "object_search.h"
#include "sibling.h"

/*  A sibling is a version of the key's own value, or of the field that it names. All siblings share
 *  one context, so a removed field leaves nothing behind.
 *
 *  A write of one field applies its client's context to that field alone. Its home may know less
 *  than the client, and would otherwise mark values of other fields as replaced without having
 *  their successors. If the client saw any fields, the own value counts as a field too.
 *  Last-write-wins applies only to own values, because a removed field would leave a version
 *  behind.
 */

/*  Decodes a state; no bytes give the empty object. Returns 0, or -1 and the empty object if the
 *  state is incomplete or invalid. A valid state has sorted lists, a context that covers its
 *  siblings, and at most one sibling of last-write-wins. */
[[nodiscard]] int object_decode (bytes_t state, object_t *object);
/*  Decodes a state from a socket or a disk, or one that is made from those, for a caller to whom a
 *  malformed state is an empty one. */
void object_decode_or_empty (bytes_t state, object_t *object);
/*  Decodes a state that this node has encoded from a valid object, or has decoded before. It
 *  asserts that the state is valid. */
void object_decode_valid (bytes_t state, object_t *object);

/*  Whether the object is within the limits of a record (limits.h). Check the result of a merge
 *  before encoding it. */
bool object_fits (const object_t *object);

/*  The canonical encoding of an object that fits, owned by the caller. */
bytes_t object_encode (const object_t *object);

void object_clear (object_t *object);

/*  A copy of the sibling that borrows its bytes. */
sibling_t object_lend (const sibling_t *sibling);
/*  Inserts a sibling in the order of the dots. The list must have room for it. */
void object_insert (sibling_list_t *siblings, sibling_t sibling);
/*  Brings siblings into that order. */
void object_sort (sibling_list_t *siblings);

/*  Whether the context covers the sibling. The end of a key belongs to no field. */
bool object_covers (const context_t *context, const sibling_t *sibling);

/*  Merges two states: the siblings that neither has seen replaced, and the union of the contexts.
 *  Of two forms of one version, that with the greater flags is the later. Commutative, associative
 *  and idempotent. It drops versions whose witness was removed (witness.h). */
void object_merge (const object_t *a, const object_t *b, object_t *result);
/*  The merge of two encoded states, owned. Empty if it equals `a`, is too large, or a state is
 *  invalid. */
bytes_t object_merge_states (bytes_t a, bytes_t b);
/*  Returns true if both encoded states are valid, and `whole` has seen all that `part` has. */
bool object_includes_state (bytes_t whole, bytes_t part);

/*  Adapts a decoded state of another cluster to this one's policy; `latest`: last-write-wins. Drops
 *  the marks of damaged records. */
void object_adapt (object_t *object, bool latest);

/*  Makes a state whose one sibling is of KIND_DAMAGE. It is replicated and merged like any state.
 *  `dot` is fresh. `result` borrows the record's bytes. */
void object_make_damaged (bytes_t record, dot_t dot, object_t *result);
/*  Whether it has such a sibling, and no value beside it. */
bool object_is_damaged (const object_t *object);

/*  The number of siblings that are values, or stand for unreadable ones. 0: a tombstone. */
size_t object_live (const object_t *object);
/*  Bytes of all values together. */
uint64_t object_value_bytes (const object_t *object);
/*  The newest hybrid clock of its siblings, 0 when there are none. */
uint64_t object_hlc (const object_t *object);
/*  Returns true if the state has fields, counters or ballots. */
bool object_typed (const object_t *object);
/*  Returns true if a sibling has one of these kinds. */
bool object_has (const object_t *object, unsigned kinds);
/*  Returns true if a sibling was written under last-write-wins. */
bool object_has_latest (const object_t *object);
/*  Returns true if the state has a renewed value, an expiry version, a mark or a fold. */
bool object_needs_changes (const object_t *object);
/*  Whether a value or a share belongs to a field. */
bool object_has_fields (const object_t *object);
/*  The number of values and shares of that field. */
size_t object_versions (const object_t *object, bytes_t field);
/*  The number of fields. `max` gets the largest number of siblings of a field or the own value. */
size_t object_fields (const object_t *object, size_t *max);
/*  When the first of its values expires, in ms since 1970; UINT64_MAX: none does. */
uint64_t object_ends (const object_t *object);
/*  The state without the values that have expired by `wall_ms`. The context stays, as after a
 *  delete. A version of the key's own value stays without the value. So no older one wins under
 *  last-write-wins, and a renewal that this owner has missed still holds. */
void object_expire (const object_t *object, uint64_t wall_ms, object_t *result);
/*  Returns the number of idle context entries, whose actors have no sibling and no exception. */
size_t object_idle (const object_t *object);
/*  Whether the object covers all dots of the actor up to `dot`, and has none of them as a sibling.
 *  Then no merge can bring one back. */
bool object_outlives (const object_t *object, dot_t dot);
/*  Drops idle entries that reach no further than `dots` (sorted by actor) from `context`. That is
 *  the object's own context or another one of the same key. A tombstone keeps all entries. So does
 *  a state with an open proposal, whose stale versions only these entries cover. */
void object_forget (const object_t *object, const dot_list_t *dots, context_t *context);
/*  The object without its idle entries. replica/purge/pruning.h says when that is allowed. */
void object_compact (const object_t *object, object_t *result);
/*  The sibling of that field with this put_id (16 bytes) and these flags, or NULL. */
const sibling_t *object_find_put (const object_t *object, bytes_t field, bytes_t put_id,
                                  uint8_t flags);
/*  The value or expiry version that has the put_id and the field of `sibling`, or NULL. */
const sibling_t *object_find_twin (const object_t *object, const sibling_t *sibling);

/*  A client's write as a replica carries it out. */
typedef struct {
    const context_t *context; /* the versions that the client has seen */
    bytes_t put_id;           /* 16 bytes, or empty */
    bytes_t value;
    dot_t dot;     /* fresh: never used before */
    uint64_t hlc;  /* later than all that the client and this state have seen, or by backdating.h */
    uint8_t flags; /* of the new sibling */
    uint64_t ends; /* of the new sibling: ms since 1970, or 0 */
    uint64_t note; /* of the new sibling (key_expiry.h) */
    bytes_t field; /* of the new sibling; empty: the key's own value */
    bool saw_fields; /* the client has seen that the key has fields */
    /* A put replaces unseen equal values only if they are older than this. 0 sets no limit. */
    uint64_t spared_hlc;
    bool spares; /* Its value overrules no increments (counter_share.h). */
} write_t;

/*  Returns sibling_t.ends for the write's version. */
uint64_t object_write_ends (const write_t *write);

/*  Fresh dots for a write that needs several: the next is (actor, ++*counter). */
typedef struct {
    uint64_t actor;
    uint64_t *counter;
    dot_t *decided; /* A conditional write's next share follows this dot. NULL in a plain write. */
} dot_source_t;

/*  Whether a sibling is to be dropped. */
typedef bool (object_drops_fn) (const sibling_t *sibling, const void *argument);
/*  The argument is a write_t: whether it replaces the sibling, as object_mint describes. Every
 *  write replaces a damaged one. */
bool object_is_replaced (const sibling_t *sibling, const void *argument);
/*  Lends the siblings that stay to an empty list, with room for one more. Twins go together. */
void object_keep (const object_t *local, object_drops_fn *drops, const void *argument,
                  sibling_list_t *kept);

/*  Makes a new version under the write's dot, and returns whether anything changed. It drops:
 *
 *  - the siblings that the context covers, and their twins (same put_id);
 *  - under last-write-wins, all earlier versions;
 *  - for a field, equal values that expire no later, so that a set element can be added again.
 *
 *  If the write names a field, or its client saw any, only siblings of that field are dropped. If a
 *  sibling already has the put_id, `result` is the unchanged state and the reply is repeated.
 *  `reply` gets the context for the client; the caller clears it. It covers the request's context
 *  and the new version, and no other sibling.
 */
bool object_mint (const object_t *local, const write_t *write, object_t *result, context_t *reply);

/*  Removes the siblings that the context covers, and their twins. It adds nothing, so it needs no
 *  dot. The results are as for object_mint. */
bool object_delete (const object_t *local, const context_t *context, object_t *result,
                    context_t *reply);
/*  Works as object_delete for one field. */
bool object_delete_field (const object_t *local, const context_t *context, bytes_t field,
                          object_t *result, context_t *reply);

#endif
