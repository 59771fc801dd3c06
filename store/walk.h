/*  walk.h - a resumable scan of record headers, in slices that keep each step short. */
#ifndef CARTWHEEL_WALK_H
#define CARTWHEEL_WALK_H

#include "store.h"

/*  Visits at most `most` headers after the key `cursor` (owned; empty: from the start). The cursor
 *  moves to each key before its visit. `ended`: no record is left. Returns STORE_OK or
 *  STORE_FAILED. */
int walk_slice (store_t *store, store_database_t database, bytes_t *cursor, uint32_t most,
                store_visit_fn *visit, void *argument, bool *ended);

#endif
