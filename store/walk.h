/*  walk.h - a resumable scan of record headers, in slices that keep each step short. */
#ifndef CARTWHEEL_WALK_H
#define CARTWHEEL_WALK_H

#include "store.h"

/*  Visits at most `max` headers after the key `cursor` (owned; empty: from the start). The cursor
 *  moves to each key before its visit. `ended`: no record is left. It does not wait for the disk,
 *  and returns STORE_OK, STORE_FAILED, or STORE_COLD if it has visited nothing. */
[[nodiscard]] int walk_slice (store_t *store, store_database_t database, bytes_t *cursor,
                              uint32_t max, store_visit_fn *visit, void *argument, bool *ended);

/*  The first records of a range. */
typedef struct {
    size_t count;        /* at most; not 0 */
    size_t bytes;        /* they end with the one that reaches so many */
    size_t shared_bytes; /* all their keys begin with the same so many bytes */
} walk_extent_t;

/*  As store_probe, for all those records, so that their reads overlap. */
[[nodiscard]] int walk_probe (store_t *store, store_database_t database, bytes_t first, bytes_t end,
                              const walk_extent_t *extent);

#endif
