/*  hedge.h - decides when a read asks one more owner because another is late (Dean and Barroso
 *  2013, The Tail at Scale).
 *
 *  The delay is the 95th percentile of read times, and at least 4 ms. At most one read in 20 is
 *  hedged, so that a slow cluster gets little extra load. A time-out (peer_health.h) is longer, and
 *  means that an answer is lost.
 */
#ifndef CARTWHEEL_HEDGE_H
#define CARTWHEEL_HEDGE_H

#include <stdint.h>

/*  Zeroed: nothing is known yet. */
typedef struct {
    uint64_t percentile; /* The 95th percentile of the read times, in 1/256 microseconds. */
    /* The debt that limits hedges: each hedge adds 20, and each read subtracts 1. */
    uint32_t owed;
} hedge_t;

/*  A read begins. Returns how long it should wait before it asks another owner, in us. */
uint64_t hedge_begin (hedge_t *self);
/*  Works like hedge_begin, for a request that makes several round trips. The delay is at most a
 *  small part of `timeout_us`. */
uint64_t hedge_begin_within (hedge_t *self, uint64_t timeout_us);
/*  A read was answered after so long. */
void hedge_note (hedge_t *self, uint64_t took_us);
/*  Whether one more read may be hedged. If so, it is counted. */
bool hedge_take (hedge_t *self);

#endif
