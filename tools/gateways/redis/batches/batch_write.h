/*  batch_write.h - writes what the jobs of a batch have changed, and handles each outcome. */
#ifndef CARTWHEEL_BATCH_WRITE_H
#define CARTWHEEL_BATCH_WRITE_H

#include "batch.h"

/*  Writes what the jobs have changed in the copy, or ends the batch if that is nothing. */
void batch_write_begin (batch_t *self);

#endif
