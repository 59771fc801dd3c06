/*  census.h - keeps the counts, Merkle trees and due times of records.h equal to the records.
 *
 *  A start takes the census from its summary (summary.h). Without one, a walk over all headers
 *  counts the records, and until it ends the census covers only those that it has passed. With one,
 *  the same walk is a check: it counts each partition anew, and corrects what differs.
 *
 *  A record with a damaged header counts as a key. It makes its tree differ from all others, so
 *  that a comparison finds it.
 */
#ifndef CARTWHEEL_REPLICA_CENSUS_H
#define CARTWHEEL_REPLICA_CENSUS_H

#include "actors/replica/records.h"

/*  Reads a header. A damaged one counts as one key, and gives false. */
bool census_read_header (bytes_t value, stored_t *record);
/*  The parts of a record's key on disk. False: it is none. */
bool census_place (bytes_t key, place_t *place);

/*  Whether the census covers the key. */
bool census_passed (const records_t *self, bytes_t key);
/*  The record under `key` has changed from `before` to `after`; NULL: there is none. */
void census_change (records_t *self, bytes_t key, place_t place, const stored_t *before,
                    const stored_t *after);
/*  The record was deleted, and may have been counted with another header than `header`. The other
 *  records of its leaf have `leaf_hash`. */
void census_drop (records_t *self, bytes_t key, place_t place, const stored_t *header,
                  uint64_t leaf_hash);

/*  Resets the counts and the tree of a partition that has no records left. Records with damaged
 *  headers would otherwise stay counted. */
void census_vacate (records_t *self, uint32_t partition);

/*  Applies a delta, and adds it to the journal. After damage it may take out more than was counted,
 *  and is then cut. */
void census_enter (records_t *self, delta_t delta);
/*  Applies a delta, and does not add it to the journal. */
void census_apply (records_t *self, const delta_t *delta);
/*  Whether the partition has no records. */
bool census_is_empty (const records_t *self, uint32_t partition);
/*  Appends the deltas that lead from an empty partition to this one. */
void census_describe (const records_t *self, uint32_t partition, deltas_t *deltas);

/*  One slice of the walk, unless `walked`. Returns as walk_slice. */
int census_walk (records_t *self);
/*  The share of the walk that is done, below 100. */
uint8_t census_percent (const records_t *self);

#endif
