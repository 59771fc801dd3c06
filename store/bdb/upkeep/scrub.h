/*  scrub.h - reads each page of the databases from the disk, to find damage before a request does.
 *
 *  A cache would hide what the disk holds, and a scrub would evict what clients use. So a thread
 *  reads a slice of the file past both caches, and verifies its pages. It takes no lock: a page
 *  that fails may also be new, or in the middle of a write. The replica's thread therefore fetches
 *  that page as a request would. If memory has it whole, it is marked as dirty and written again.
 *  That may be the only good copy, which a salvage would discard. Otherwise the store fails.
 *
 *  Only the replica's thread calls these functions.
 */
#ifndef CARTWHEEL_SCRUB_H
#define CARTWHEEL_SCRUB_H

#include "store/bdb/log/checkpoint.h"
#include "store/store.h"

typedef struct scrub scrub_t;

/*  The parts of the store; borrowed. */
typedef struct {
    store_t *store;
    DB *const *databases;
    checkpoint_t *pages;
} scrub_source_t;

/*  Runs the next slice of `job`. Creates `*self_p` at the first one, and destroys it after the
 *  last. Returns 0 or an error of the store. */
[[nodiscard]] int scrub_slice (scrub_t **self_p, const scrub_source_t *source, store_scrub_t *job);
/*  Discards the running read, because its file may have been replaced. `self` may be NULL. */
void scrub_discard_read (scrub_t *self);
void scrub_destroy (scrub_t **self_p);

/*  Returns when the folder's last scrub ended, in s since 1970, or 0. */
uint64_t scrub_last_end (const char *folder);

#endif
