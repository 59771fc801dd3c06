/*  rtt.h - how long to wait for a peer: a time-out from its former response times (Jacobson 1988:
 *  the mean plus four deviations), and the number of time-outs in a row.
 */
#ifndef CARTWHEEL_RTT_H
#define CARTWHEEL_RTT_H

#include <stdint.h>

typedef struct {
    uint64_t mean_us; /* of the response time, exponentially weighted; 0: none yet */
    uint64_t deviation_us;
    unsigned misses; /* time-outs in a row since the last answer */
} rtt_t;

/*  An answer came after `took_us`. */
void rtt_answer (rtt_t *self, uint64_t took_us);
/*  An answer did not come in time. */
void rtt_miss (rtt_t *self);
/*  The time-out: the mean and a margin of 4 deviations, or of `min_us` if that is more. A distant
 *  peer pauses as long as a near one. At most `max_us`, which also holds before any answer. */
uint64_t rtt_timeout (const rtt_t *self, uint64_t min_us, uint64_t max_us);

/*  Whether a round trip is so much longer than another that distance is the cause, and not
 *  chance: by an eighth and 5 ms. */
bool rtt_is_farther (uint64_t one_us, uint64_t other_us);

#endif
