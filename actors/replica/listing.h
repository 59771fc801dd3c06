/*  listing.h - answers a coordinator's `scan` with the keys of a partition, a slice at a time.
 *
 *  A page ends at its limit of keys, after LIMIT_SCAN_RECORDS, or when it has taken long. So a slow
 *  disk makes pages short, and no request for one times out.
 */
#ifndef CARTWHEEL_LISTING_H
#define CARTWHEEL_LISTING_H

#include "replica_state.h"

/*  The next slice. STORE_OK once it has answered; else BACKLOG_AGAIN, STORE_COLD or
 *  STORE_FAILED. */
int listing_slice (replica_t *self, task_t *task);

#endif
