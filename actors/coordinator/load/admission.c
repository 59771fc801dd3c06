/*  admission.c - see admission.h. */
#include "admission.h"

#include "messages/minmax.h"

constexpr uint64_t INTERVAL_US = 100'000;
constexpr uint64_t OVERLOAD_US = 1'000'000;
#define RISE_SHARE 8u    /* it rises by an eighth */
#define MANY_REQUESTS 8u /* a client with so many in progress leaves ... */
#define OTHERS_SHARE 4u  /* ... a fourth to others */

void admission_init (admission_t *self, uint64_t max)
{
    *self = (admission_t){.max = max, .limit = max, .min_us = UINT64_MAX};
}

void admission_note (admission_t *self, uint64_t took_us)
{
    if (took_us < self->min_us)
        self->min_us = took_us;
}

/*  The limit for the next tenth of a second. */
static uint64_t s_next (const admission_t *self)
{
    if (self->min_us == UINT64_MAX || self->min_us <= ADMISSION_TARGET_US) {
        uint64_t more = self->limit + self->limit / RISE_SHARE + 1;
        return MIN_OF (more, self->max);
    }
    uint64_t fitting = self->peak * ADMISSION_TARGET_US / self->min_us;
    uint64_t min = MIN_OF (ADMISSION_MIN, self->max);
    return MAX_OF (fitting, min);
}

uint64_t admission_limit (const admission_t *self, uint64_t now_us)
{
    return now_us < self->overload_us ? self->limit : self->max;
}

/*  The limit for a client with `own` requests in progress. */
static uint64_t s_share (const admission_t *self, uint32_t own, uint64_t now_us)
{
    uint64_t limit = admission_limit (self, now_us);
    return own >= MANY_REQUESTS && limit < self->max ? limit - limit / OTHERS_SHARE : limit;
}

bool admission_admit (admission_t *self, size_t in_progress, uint32_t own, uint64_t now_us)
{
    if (now_us >= self->until_us) {
        self->limit = s_next (self);
        self->peak = 0;
        self->min_us = UINT64_MAX;
        self->until_us = now_us + INTERVAL_US;
    }
    if (in_progress > self->peak)
        self->peak = in_progress;
    if (in_progress == 0) /* the overload is over */
        self->overload_us = 0;
    bool allowed = in_progress < s_share (self, own, now_us);
    if (!allowed)
        self->overload_us = now_us + OVERLOAD_US;
    return allowed;
}
