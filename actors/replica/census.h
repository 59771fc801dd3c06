/*  census.h - keeps the counts and the Merkle trees of records.h equal to the records. */
#ifndef CARTWHEEL_REPLICA_CENSUS_H
#define CARTWHEEL_REPLICA_CENSUS_H

#include "records.h"

/*  Reads a header. A damaged one counts as one key, and gives false. */
bool census_read_header (bytes_t value, stored_t *record);
/*  The parts of a record's key on disk. False: it is none. */
bool census_place (bytes_t key, place_t *place);

/*  Whether the census has passed the key. If so, each change must update the counts. */
bool census_passed (const records_t *self, bytes_t key);
/*  Takes one record out of the counts and the trees (`by` is -1), or puts it in (+1). */
void census_account (records_t *self, place_t place, const stored_t *record, int by);

#endif
