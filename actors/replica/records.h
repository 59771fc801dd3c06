/*  records.h - the keys that this node holds, as records in its store, how many there are, and the hash trees over them.
 *
 *  A state that cannot be read is DAMAGED, which is not absence: the caller refuses the request and nothing is written
 *  over it (algorithm rule: a read error taken for "not found" loses data).
 *  The census (keys, tombstones, trees) is exact once a walk over the headers, done in slices after start, has come to its
 *  end; until then it counts what the walk has passed. A record whose header is damaged counts as a key, and its tree is equal
 *  to no other one, so that whoever compares finds it.
 */
#ifndef CARTWHEEL_REPLICA_RECORDS_H
#define CARTWHEEL_REPLICA_RECORDS_H

#include "store/record.h"
#include "store/store.h"
#include "core/object.h"
#include "core/merkle.h"

enum { RECORDS_DAMAGED = 2 }; /* beside STORE_OK, STORE_ABSENT and STORE_FAILED */

/*  Where a key lives. */
typedef struct {
    uint32_t partition;
    uint64_t hash;
    bytes_t key;
} place_t;

place_t place_of (uint32_t partitions, bytes_t key);

/*  What the census knows of a partition, for purges (tombstones.h). */
typedef struct {
    uint32_t tombstones;
    uint32_t wide;    /* records that are WIDE */
    uint32_t stable;  /* of both; with a damaged header counted at random */
    uint64_t due_ms;  /* wall clock: none of them is old enough to be purged before */
    uint32_t ending;  /* records with a value that ends (expiry.h); */
    uint64_t ends_ms; /* none of them does before */
} graves_t;

typedef struct {
    store_t *store; /* the node's */
    uint64_t keys;
    uint64_t tombstones;
    uint64_t bytes;  /* of all these records, about: states and headers, without their keys */
    bytes_t cursor;  /* the last record that the census has passed */
    bool counted;    /* it has passed all */
    buffer_t buffer; /* the record being written */
    merkle_t
        merkle; /* over the hashes of the states, of what the census has passed and is not STABLE */
    graves_t *graves; /* by partition; owned */
    uint64_t stable;  /* records, in all partitions */
    uint64_t wide;    /* likewise */
    uint64_t ending;  /* likewise, with a value that ends */
    size_t idle_most; /* entries of a context that no sibling needs; one with more is WIDE */
} records_t;

/*  Encodes an object where its record is made: in `buffer`, behind room for the header, which record_head then writes. `record`
 *  gets what the object says, with a view of it. -1 when that is more than the buffer may hold. */
int records_encode (const object_t *object, buffer_t *buffer, stored_t *record);

void records_init (records_t *self, store_t *store, uint32_t partitions);
void records_clear (records_t *self);

/*  The key's encoded state, a view until the next call on the store, with its hash and header. STORE_OK, STORE_ABSENT
 *  (`record` is then empty), STORE_FAILED, RECORDS_DAMAGED. */
int records_load (records_t *self, place_t place, stored_t *record);

/*  Writes a state into the open batch over `before`, which records_load gave (the view of its object may be stale by now). STORE_OK or STORE_FAILED.
 *  `state`, unless that is NULL, gets the encoded state, owned. */
int records_save (records_t *self, place_t place, const object_t *object, const stored_t *before,
                  uint64_t wall_ms, bytes_t *state);

/*  Deletes what is stored there, however damaged it is, in the open batch. STORE_OK or STORE_FAILED. */
int records_drop (records_t *self, place_t place);

/*  Writes object_make_damaged in the place of a record that cannot be read, in the open batch. STORE_OK or STORE_FAILED. */
int records_wreck (records_t *self, place_t place, dot_t dot);

/*  Deletes at most `most` records of a partition in the open batch; `done`: none is left. STORE_OK or STORE_FAILED. */
int records_discard (records_t *self, uint32_t partition, uint32_t most, bool *done);
/*  Marks a record that is whole as STABLE, or takes the mark away, in the open batch. As records_save. */
int records_mark (records_t *self, place_t place, const stored_t *before, bool stable);
/*  Gives such a record another time at which it was first seen. As records_save. */
int records_date (records_t *self, place_t place, const stored_t *before, uint64_t seen_ms);
/*  Deletes a tombstone that is whole, or drops the entries of a context that no sibling needs, in the open batch. STORE_OK
 *  or STORE_FAILED. */
int records_purge (records_t *self, place_t place, const stored_t *before);

/*  Called for each record with its header (NULL: it is damaged) and views that end with the call; returns false to stop.
 *  It must not call the store. */
typedef bool (records_visit_fn) (void *argument, place_t place, const stored_t *header);
/*  Visits the records of one partition whose keys' hashes are from `first_hash` to `last_hash`, in their order. STORE_OK or
 *  STORE_FAILED. */
int records_visit (records_t *self, uint64_t first_hash, uint64_t last_hash,
                   records_visit_fn *visit, void *argument);

/*  Live keys of a partition that begin with `prefix`, after `after` (empty: from the beginning) in the order of (hash, key), at
 *  most `limit`, looking at LIMIT_SCAN_RECORDS at most. `next` is owned: the last key looked at, empty when the partition
 *  ended. */
int records_list (records_t *self, uint32_t partition, bytes_t after, bytes_t prefix,
                  uint32_t limit, name_list_t *keys, bytes_t *next);

/*  Whether no record of the partition is stored. STORE_OK or STORE_FAILED. */
int records_empty (records_t *self, uint32_t partition, bool *empty);

/*  One slice of the census. STORE_OK or STORE_FAILED. */
int records_count (records_t *self);

#endif
