/*  bare.h - the storage engine without a node: gets and puts on the calling thread, with Berkeley
 *  DB configured as in a replica.
 */
#ifndef CARTWHEEL_BENCH_BARE_H
#define CARTWHEEL_BENCH_BARE_H

#include "drive.h"
#include "store/store.h"

/*  Opens a new store in a folder in TMPDIR; durability is `periodic`. */
store_t *bare_open (void);
/*  Like `drive`, but ignores `servers`, `clients` and `depth`. Each put is one commit. */
void bare_drive (store_t *store, const drive_t *load, outcome_t *outcome);

#endif
