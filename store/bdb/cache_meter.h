/*  cache_meter.h - the figures of Berkeley DB's cache, for operators.
 *
 *  The statistics of the whole cache visit each bucket of its hash table, which would stall the
 *  replica. Those of the files are a few counters. They lack the number of cached pages, so the use
 *  is an estimate: no page of an open file leaves the cache until it is full.
 */
#ifndef CARTWHEEL_CACHE_METER_H
#define CARTWHEEL_CACHE_METER_H

#include <db.h>

#include "store/store.h"

/*  Zeroed at first. */
typedef struct {
    store_cache_t figures;
    uint64_t hits; /* of the open files, at the last update */
    uint64_t misses;
} cache_meter_t;

/*  After an error of Berkeley DB, the figures stay as they were. It needs the list of cached files
 *  (checkpoint_try_file_list). */
void cache_meter_update (cache_meter_t *self, DB_ENV *env, uint64_t size_bytes);

#endif
