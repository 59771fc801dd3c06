/*  due.h - for each leaf of the Merkle trees, the earliest time at which a record in it needs work.
 *
 *  With these times, expiry and purges read only the leaves that have something due. A write lowers
 *  a leaf's time, and only a visit of the whole leaf raises it. So a time is never later than that
 *  of any record in its leaf, and a time that is too early costs one visit.
 *
 *  Times are seconds of the wall clock, rounded up, so that rounding never causes a visit in vain.
 *  A partition takes 4 bytes a leaf for each kind of record that it has.
 */
#ifndef CARTWHEEL_REPLICA_DUE_H
#define CARTWHEEL_REPLICA_DUE_H

#include "store/record.h"

typedef enum {
    DUE_ENDS,   /* the first end of a value */
    DUE_AGED,   /* when a tombstone or a WIDE record was first seen; without the grace period */
    DUE_FIXUPS, /* DUE_AT_ONCE if a record is STABLE; else due_reversed of a dead key's date */
    DUE_KEYS,   /* since when an expired key or a brief tombstone is dead */
    DUE_KINDS
} due_kind_t;

#define DUE_NEVER 0u /* the time of a leaf without such records */
#define DUE_AT_ONCE 1u
#define DUE_SET 1600000000u /* September 2020. An earlier time is from an unset clock. */

/*  The times of one kind in one partition. */
typedef struct {
    uint32_t *times; /* The time of each leaf, or NULL if all are DUE_NEVER. The array is owned. */
    uint32_t min;    /* No leaf's time is earlier than this. */
    uint32_t max;    /* No leaf's time is later than this. */
} due_row_t;

/*  The leaf that is being visited. */
typedef struct {
    bool open;
    uint32_t partition;
    uint32_t leaf;
    uint32_t time; /* The earliest time to which the leaf was lowered since the visit began. */
} due_visit_t;

typedef struct {
    uint32_t partitions;
    unsigned depth;  /* The depth of the leaves in a Merkle tree. */
    uint32_t leaves; /* The number of leaves in a partition. */
    due_row_t *rows; /* A row for each partition and kind. The array is owned. */
    due_visit_t visits[DUE_KINDS];
    uint32_t min[DUE_KINDS]; /* For each kind, a bound: no time of any partition is earlier. */
} due_t;

/*  A leaf is due if its time is `until` or earlier, or later than `beyond`. */
typedef struct {
    uint32_t until;
    uint32_t beyond;
} due_span_t;

void due_init (due_t *self, uint32_t partitions);
void due_clear (due_t *self);

/*  The time for a moment of the wall clock; never DUE_NEVER. */
uint32_t due_time (uint64_t wall_ms);
/*  A time that is lower for a later moment. With it, a leaf keeps the latest date of its brief
 *  tombstones and postponed keys, so those that a wrong clock has dated are found without a
 *  scan. */
uint32_t due_reversed (uint64_t wall_ms);
/*  The time to which a write of this record lowers its leaf; DUE_NEVER: it is of another kind. */
uint32_t due_time_of (due_kind_t kind, const stored_t *header);
/*  Works like due_time_of, for a header from the disk, where each expiring key may be a postponed
 *  one. */
uint32_t due_time_of_stored (due_kind_t kind, const stored_t *header);
/*  The earlier of two times; DUE_NEVER is the latest. */
uint32_t due_earlier (uint32_t one, uint32_t other);
/*  The times of moments up to `until_ms`, and of those after `beyond_ms`. */
due_span_t due_span (uint64_t until_ms, uint64_t beyond_ms);
bool due_is (uint32_t time, due_span_t span);

/*  Begins to load the times of a key's leaf into the processor's cache. */
void due_prefetch (const due_t *self, uint32_t partition, uint64_t key_hash);
/*  Lowers one time. DUE_NEVER changes nothing. */
void due_lower (due_t *self, due_kind_t kind, uint32_t partition, uint32_t leaf, uint32_t time);

/*  Raises one time, to the earliest of the leaf's records. The caller has read them all in this
 *  step, so it needs no visit, and disturbs none. */
void due_raise (due_t *self, due_kind_t kind, uint32_t partition, uint32_t leaf, uint32_t time);

/*  A partition's `leaves` times, as a view until the next change; NULL: all are DUE_NEVER. */
const uint32_t *due_read (const due_t *self, due_kind_t kind, uint32_t partition);
/*  Replaces a partition's times by a copy of `times`, which may be NULL. */
void due_put (due_t *self, due_kind_t kind, uint32_t partition, const uint32_t *times);

/*  No time in the partition is earlier than this one. */
uint32_t due_first (const due_t *self, due_kind_t kind, uint32_t partition);
/*  Whether a leaf of the partition may be due. Takes constant time. */
bool due_any (const due_t *self, due_kind_t kind, uint32_t partition, due_span_t span);
/*  The first due leaf from `leaf` on; `leaves` if there is none. */
uint32_t due_find (const due_t *self, due_kind_t kind, uint32_t partition, uint32_t leaf,
                   due_span_t span);
/*  Makes `min` that of the partitions again. */
void due_gather (due_t *self, due_kind_t kind);
/*  Makes due_any exact again after visits, and frees the times if all are DUE_NEVER. */
void due_settle (due_t *self, due_kind_t kind, uint32_t partition);

/*  A visit may take many steps, with writes between them. The visitor calls due_lower for each
 *  record that stays. due_end then raises the leaf to the earliest time that it was lowered to
 *  since due_begin. A visit that is not ended changes nothing. Each kind has one at a time. */
void due_begin (due_t *self, due_kind_t kind, uint32_t partition, uint32_t leaf);
void due_end (due_t *self, due_kind_t kind);

#endif
