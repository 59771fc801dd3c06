/*  rtt.c - see rtt.h. The gains are Jacobson's: an eighth of the error for the mean, a quarter for
 *  the deviation.
 *
 *  The mean is in whole microseconds, so it may stay a few of them off. */
#include "rtt.h"

#include <assert.h>

#include "messages/minmax.h"

#define GAIN_MEAN 8
#define GAIN_DEVIATION 4
#define DEVIATIONS 4
#define FARTHER_SHARE 8u
constexpr uint64_t FARTHER_US = 5'000;
constexpr uint64_t TOOK_US_MAX = (uint64_t) 1 << 40; /* twelve days: no sum of these overflows */

void rtt_answer (rtt_t *self, uint64_t took_us)
{
    self->misses = 0;
    if (took_us > TOOK_US_MAX)
        took_us = TOOK_US_MAX;
    if (took_us == 0)
        took_us = 1; /* a mean of 0 stands for none */
    if (self->mean_us == 0) {
        self->mean_us = took_us;
        self->deviation_us = took_us / 2;
        return;
    }
    int64_t error = (int64_t) took_us - (int64_t) self->mean_us;
    int64_t size = error < 0 ? -error : error;
    int64_t mean = (int64_t) self->mean_us + error / GAIN_MEAN;
    int64_t deviation = (int64_t) self->deviation_us;
    self->mean_us = mean > 0 ? (uint64_t) mean : 1;
    self->deviation_us = (uint64_t) (deviation + (size - deviation) / GAIN_DEVIATION);
}

void rtt_miss (rtt_t *self)
{
    if (self->misses < UINT32_MAX)
        self->misses++;
}

uint64_t rtt_timeout (const rtt_t *self, uint64_t min_us, uint64_t max_us)
{
    assert (min_us <= max_us);
    if (self->mean_us == 0)
        return max_us;
    uint64_t margin_us = DEVIATIONS * self->deviation_us;
    uint64_t timeout_us = self->mean_us + MAX_OF (margin_us, min_us);
    return MIN_OF (timeout_us, max_us);
}

bool rtt_is_farther (uint64_t one_us, uint64_t other_us)
{
    return one_us > other_us && one_us - other_us > other_us / FARTHER_SHARE + FARTHER_US;
}
