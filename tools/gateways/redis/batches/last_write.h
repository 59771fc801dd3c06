/*  last_write.h - keeps what later batches need of a key's last write, so that they see it. */
#ifndef CARTWHEEL_LAST_WRITE_H
#define CARTWHEEL_LAST_WRITE_H

#include "batch.h"

/*  Takes the `ok` of the batch's write. The key stays in the table while that write is among the
 *  last ones of a connection. */
void last_write_remember (batch_t *batch, const write_reply_t *written);

#endif
