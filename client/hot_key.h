/*  hot_key.h - when a read and a write over it are repeated after `too_many_siblings`.
 *
 *  Other writers have filled the key since the read, and a write over the next read replaces their
 *  values. A key that is full for good gives the same context each time, which ends the tries.
 */
#ifndef CARTWHEEL_HOT_KEY_H
#define CARTWHEEL_HOT_KEY_H

#include "cartwheel.h"

typedef struct {
    uint64_t deadline_ms; /* set by the caller, on the clock of clock.h; the rest is 0 */
    uint64_t context_hash;
    unsigned refusals;
    unsigned unchanged; /* reads in a row that gave the context of the one before */
} hot_key_t;

/*  Takes the status of a write, and the context that it had. If the key is to be read again, pauses
 *  and returns true. */
bool hot_key_retry (hot_key_t *self, cw_status_t status, cw_bytes_t context);

#endif
