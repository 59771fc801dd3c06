/*  hedge.c - see hedge.h. The percentile is estimated: a slower read raises it by 19 steps, and any
 *  other lowers it by one. It settles where one read in 20 is slower.
 */
#include "hedge.h"

#include "messages/minmax.h"

constexpr uint64_t MIN_US = 4'000;
constexpr uint64_t MAX_US = 200'000;
#define SCALE 256u
#define READS 20u       /* one read in so many may be hedged; this also sets the percentile */
#define STEP_SHARE 512u /* a step is this fraction of the estimate */
#define OWED_MAX 1000u  /* allows a burst of 50 hedges, as when a node becomes slow */
#define TIMEOUT_SHARE 16u

uint64_t hedge_begin (hedge_t *self)
{
    self->owed -= self->owed > 0;
    uint64_t usual_us = self->percentile / SCALE;
    return MAX_OF (usual_us, MIN_US);
}

uint64_t hedge_begin_within (hedge_t *self, uint64_t timeout_us)
{
    uint64_t delay_us = hedge_begin (self), max_us = timeout_us / TIMEOUT_SHARE;
    return MIN_OF (delay_us, max_us);
}

void hedge_note (hedge_t *self, uint64_t took_us)
{
    if (self->percentile < (uint64_t) MIN_US * SCALE / 2)
        self->percentile = (uint64_t) MIN_US * SCALE / 2; /* lower values change nothing */
    uint64_t step = self->percentile / STEP_SHARE;
    if (took_us * SCALE <= self->percentile)
        self->percentile -= step;
    else if (self->percentile < (uint64_t) MAX_US * SCALE)
        self->percentile += step * (READS - 1);
}

bool hedge_take (hedge_t *self)
{
    if (self->owed + READS > OWED_MAX)
        return false;
    self->owed += READS;
    return true;
}
