/*  sibling.h - the ten kinds of version that the state of a key (object.h) can hold.
 *
 *  Every kind is stored as a sibling_t under a dot, so one merge, one context and one repair serve
 *  them all. A kind is stored as a mix of flags, whose bytes disk-format.md fixes. Only
 *  core/key/ reads or sets those flags; other code asks for the kind.
 *
 *  A version belongs to the field that it names, or else to the key's own value. version.h decodes
 *  each kind, and view.h computes what a reader sees of all versions together.
 */
#ifndef CARTWHEEL_SIBLING_H
#define CARTWHEEL_SIBLING_H

#include "core/hash.h"
#include "messages/codec.h"

/*  Each kind is one bit, so that a set of kinds is their sum. */
typedef enum {
    /*  The bytes that a client has put. `ends` is the value's own expiry time, or 0. `put_id` names
     *  the put, so that the *twins* which a resend leaves at two homes count as one value. A value
     *  is *renewed* once the key's expiry time has replaced its own. See also SIBLING_SPARES. */
    KIND_VALUE = 1 << 0,

    /*  The key's own value after its own expiry time. It keeps the dot, and has no bytes. An owner
     *  may have missed a renewal. The renewed form then still wins the merge, which it could not
     *  if the version had gone. An expired value of a field leaves nothing. */
    KIND_EXPIRED = 1 << 1,

    /*  A delete under last-write-wins. It has a time and no bytes, so an older value loses against
     *  it. A value that expires under that policy becomes one too. Other deletes leave no version:
     *  the context covers what they have removed. */
    KIND_DELETE = 1 << 2,

    /*  The substitute for an unreadable record that has no other copy. It holds the record's bytes,
     *  up to the size of a value. It counts neither as a value nor as an absence, so a get reports
     *  the damage. Every put or delete replaces it, whatever the context. */
    KIND_DAMAGE = 1 << 3,

    /*  The sum of all increments that one actor has added to a counter. Only that actor replaces
     *  it, so no increment counts twice. Its `put_id` is the dot of its first increment
     *  (counter_share.h). */
    KIND_SHARE = 1 << 4,

    /*  How much of a share a write has removed: the sum and the dot that its client had read. A
     *  reader subtracts it from a later form of that share. So a delete removes no increment that
     *  it has not seen (counter_mark.h). */
    KIND_MARK = 1 << 5,

    /*  One share in place of several shares of past actors, which keeps a busy counter small. It
     *  holds their sum and their dots, and counts like any share (counter_fold.h). */
    KIND_FOLD = 1 << 6,

    /*  The first step toward a fold. It has the fold's bytes, but does not count yet, and its
     *  shares are still there. After `delete/grace` it becomes the fold, under the same dot. */
    KIND_FOLD_PLAN = 1 << 7,

    /*  The expiry time of the whole key. It belongs to no field. As a version of its own, it lets a
     *  renewal write no value, so a renewal cannot bring back a deleted one (key_expiry.h). */
    KIND_EXPIRY = 1 << 8,

    /*  The companion of a put that was tried more than once. It has no bytes, and its dot follows
     *  from the put_id, so all homes make the same. A write that removes it removes every twin of
     *  that put, also those that it has not seen (witness.h). */
    KIND_WITNESS = 1 << 9
} sibling_kind_t;

/*  A value, and the forms in which it stays without its bytes. */
#define KINDS_OF_PUTS (KIND_VALUE | KIND_EXPIRED | KIND_DELETE)
/*  The kinds whose sums make a count. */
#define KINDS_COUNTED (KIND_SHARE | KIND_FOLD)
/*  All kinds that belong to a counter. */
#define KINDS_OF_COUNTERS (KINDS_COUNTED | KIND_MARK | KIND_FOLD_PLAN)
/*  A state without these is a tombstone. A live version may still be hidden by an expiry time. */
#define KINDS_LIVE (KIND_VALUE | KIND_DAMAGE | KINDS_COUNTED)
/*  The kinds that are not live, but hold bytes. */
#define KINDS_METADATA (KIND_MARK | KIND_FOLD_PLAN | KIND_EXPIRY)

/* ---- how a kind is stored ---- */

/*  sibling_t.flags. Of two forms of one version, that with the greater flags is the later. */
#define SIBLING_LATEST 1u   /* written under last-write-wins */
#define SIBLING_DELETED 2u  /* not live */
#define SIBLING_DAMAGED 4u  /* KIND_DAMAGE */
#define SIBLING_SHARE 8u    /* KIND_SHARE */
#define SIBLING_MARK 16u    /* with DELETED: KIND_MARK */
#define SIBLING_EXPIRY 32u  /* with DELETED: KIND_EXPIRY */
#define SIBLING_RENEWED 64u /* a renewed value; with DELETED and a witness's dot: KIND_WITNESS */
#define SIBLING_FOLD 128u   /* with SHARE: KIND_FOLD; with DELETED: KIND_FOLD_PLAN */

/*  sibling_t.ends of a value that never expires, and overrules no increments (counter_share.h). */
#define SIBLING_SPARES UINT64_MAX

/*  The sizes of sibling_t.value. All numbers are big-endian. */
constexpr uint64_t SHARE_BYTES = 8;  /* a signed sum */
constexpr uint64_t MARK_BYTES = 24;  /* the share's sum, actor and counter */
constexpr uint64_t EXPIRY_BYTES = 8; /* ms since 1970, or UINT64_MAX for never */
constexpr uint64_t FOLD_BYTES = 16;  /* of the sum and time, and of each dot after them */

#define WITNESS_COUNTER_BITS 62u /* This bit is set only in the counter of a witness's dot. */

/*  Returns true if a dot, or an entry of a context, is that of a witness. */
static inline bool sibling_is_witness_dot (dot_t dot)
{
    return dot.counter >> WITNESS_COUNTER_BITS == 1;
}

/*  Any flags give a kind. If the sibling is sound, its value has the size for that kind. */
static inline sibling_kind_t sibling_kind (const sibling_t *sibling)
{
    unsigned flags = sibling->flags;
    if (!(flags & SIBLING_DELETED)) {
        if (flags & SIBLING_DAMAGED)
            return KIND_DAMAGE;
        if (!(flags & SIBLING_SHARE))
            return KIND_VALUE;
        return flags & SIBLING_FOLD ? KIND_FOLD : KIND_SHARE;
    }
    if (flags & SIBLING_EXPIRY)
        return KIND_EXPIRY;
    if (flags & SIBLING_MARK)
        return KIND_MARK;
    if (flags & SIBLING_FOLD)
        return KIND_FOLD_PLAN;
    if (flags & SIBLING_LATEST)
        return KIND_DELETE;
    return sibling_is_witness_dot (sibling->dot) ? KIND_WITNESS : KIND_EXPIRED;
}

/*  Returns true if the sibling has one of these kinds. */
static inline bool sibling_is (const sibling_t *sibling, unsigned kinds)
{
    return (sibling_kind (sibling) & kinds) != 0;
}

/*  Returns true for a value or a delete that was written under last-write-wins. A merge keeps only
 *  the newest of those. */
static inline bool sibling_is_latest (const sibling_t *sibling)
{
    return (sibling->flags & SIBLING_LATEST) != 0;
}

/*  Returns the flags for such a value, or for such a delete. */
uint8_t sibling_latest_flags (bool deletes);

/*  Returns true if the sizes of the value and of the put_id fit the flags. */
bool sibling_is_sound (const sibling_t *sibling);

/*  Returns a version of KIND_DAMAGE, which borrows the record's bytes. */
sibling_t sibling_make_damage (bytes_t record, dot_t dot);

/*  Returns the dot counter that all witnesses of a field share. */
static inline uint64_t sibling_witness_counter (bytes_t field)
{
    return UINT64_C (1) << WITNESS_COUNTER_BITS | hash_bytes (field) >> (64 - WITNESS_COUNTER_BITS);
}

/*  Returns one of 64 bits for a field's name. The bits of a few names rule out most other names,
 *  for far less than a comparison. */
static inline uint64_t sibling_field_bit (bytes_t field)
{
    size_t size = field.size;
    return UINT64_C (1) << (size < 2 ? size : field.data[size - 1] + 10u * field.data[size - 2]) %
                               64;
}

#endif
