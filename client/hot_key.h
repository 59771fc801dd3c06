/*  hot_key.h - when a read and a write over it are repeated after `too_many_siblings`.
 *
 *  Other writers have filled the key since the read, and a write over the next read replaces their
 *  values. A key that is full for good gives the same context each time, which ends the tries.
 *  If the refusal is slow, the node has asked twice, and answers `unknown` instead.
 */
#ifndef CARTWHEEL_HOT_KEY_H
#define CARTWHEEL_HOT_KEY_H

#include "call.h"

typedef struct {
    /* Set by the caller: */
    uint64_t deadline_ms; /* on the clock of clock.h */
    bool repeatable; /* to write twice does no harm, so `unknown` is followed by a few more tries */
                     /* Internal: */
    uint64_t context_hash;
    unsigned refusals;
    unsigned unchanged; /* reads in a row that gave the context of the one before */
    unsigned doubts;
} hot_key_t;

/*  Takes the status of a write, and the context that it had. If the key is to be read again, pauses
 *  and returns true. */
bool hot_key_retry (hot_key_t *self, cw_status_t status, cw_bytes_t context);
/*  The status of all tries, from that of the last read or write. */
cw_status_t hot_key_conclude (const hot_key_t *self, cw_client_t *client, cw_status_t status);

#endif
