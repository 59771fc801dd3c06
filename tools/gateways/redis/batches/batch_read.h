/*  batch_read.h - reads the key of a batch, and runs its jobs on a copy.
 *
 *  It reads again until the jobs have all that they need, and then begins the write.
 */
#ifndef CARTWHEEL_BATCH_READ_H
#define CARTWHEEL_BATCH_READ_H

#include "batch.h"

/*  Reads the key. On a fast path, the jobs run at once on a copy that presumes a string. */
void batch_read_begin (batch_t *self);

#endif
