/*  throttle.c - see throttle.h. */
#include "throttle.h"

#include <string.h>

#include "messages/limits.h"
#include "messages/minmax.h"

#define FIRST_SLICES 1u                /* at each begin of background work */
constexpr uint64_t MIN_US = 500;       /* clients do not notice less */
constexpr uint64_t MAX_US = 100'000;   /* the highest threshold */
constexpr uint64_t UNKNOWN_US = 5'000; /* the threshold before the first quiet period */
#define QUIET_PERCENT 150u             /* of the measured latency without background work */
#define ROOM_PERCENT 80u               /* of the threshold: below this, a slice is added */
#define PERIOD_SAMPLES 200u            /* so many end a period, ... */
constexpr uint64_t PERIOD_SECONDS = 4; /* ... and so does this time */
#define QUIET_PERIODS 64u              /* with so many, all count half */
constexpr uint64_t UNTOLD_SECONDS = 8; /* until the next slice, if no client's latency is known */
#define PERCENTILE 99u
#define MEDIAN 50u
#define OCTAVE 8u     /* buckets to a power of two */
#define FIRST_BITS 6u /* up to 64 us there is one bucket */

static unsigned s_bucket (uint64_t us)
{
    if (us >> FIRST_BITS == 0)
        return 0;
    unsigned exponent = 63u - (unsigned) __builtin_clzll (us);
    unsigned eighth = (unsigned) (us >> (exponent - 3)) & (OCTAVE - 1);
    unsigned bucket = 1 + (exponent - FIRST_BITS) * OCTAVE + eighth;
    return bucket < THROTTLE_BUCKETS ? bucket : THROTTLE_BUCKETS - 1;
}

/*  The largest value of the bucket. */
static uint64_t s_ceiling (unsigned bucket)
{
    if (bucket == 0)
        return ((uint64_t) 1 << FIRST_BITS) - 1;
    unsigned exponent = (bucket - 1) / OCTAVE + FIRST_BITS;
    uint64_t eighth = (bucket - 1) % OCTAVE;
    return ((OCTAVE + eighth + 1) << (exponent - 3)) - 1;
}

static uint64_t s_count (const uint32_t *buckets)
{
    uint64_t count = 0;
    for (unsigned i = 0; i < THROTTLE_BUCKETS; i++)
        count += buckets[i];
    return count;
}

/*  0 if there are no values. */
static uint64_t s_percentile (const uint32_t *buckets, unsigned percent)
{
    uint64_t count = s_count (buckets);
    uint64_t rank = (count * percent + 99) / 100;
    uint64_t seen = 0;
    for (unsigned i = 0; i < THROTTLE_BUCKETS && count > 0; i++) {
        seen += buckets[i];
        if (seen >= rank)
            return s_ceiling (i);
    }
    return 0;
}

void throttle_init (throttle_t *self)
{
    memset (self, 0, sizeof *self);
    self->slices = FIRST_SLICES;
}

void throttle_arrived (throttle_t *self)
{
    self->arrived++;
}

void throttle_note (throttle_t *self, foreground_t kind, uint64_t took_us)
{
    self->waits[kind].period[s_bucket (took_us)]++;
}

uint64_t throttle_threshold (const throttle_t *self, foreground_t kind)
{
    uint64_t threshold = s_percentile (self->waits[kind].quiet, MEDIAN) * QUIET_PERCENT / 100;
    if (threshold == 0)
        return UNKNOWN_US;
    return threshold < MIN_US ? MIN_US : MIN_OF (threshold, MAX_US);
}

/*  Adds the last period to those without background work. */
static void s_learn (waits_t *waits)
{
    if (s_count (waits->quiet) >= QUIET_PERIODS)
        for (unsigned i = 0; i < THROTTLE_BUCKETS; i++)
            waits->quiet[i] /= 2;
    waits->quiet[s_bucket (waits->last_us)]++;
}

/*  Whether the period would be above the threshold even if fast requests filled it. */
static bool s_is_lost (const waits_t *waits, uint64_t threshold)
{
    uint64_t slow = 0;
    for (unsigned i = 0; i < THROTTLE_BUCKETS; i++)
        slow += s_ceiling (i) > threshold ? waits->period[i] : 0;
    return slow * 100 > (uint64_t) PERIOD_SAMPLES * (100 - PERCENTILE);
}

/*  Counts a second of the period. Returns whether it has ended above the threshold. */
static bool s_judge (waits_t *waits, uint64_t threshold, bool disturbed)
{
    waits->disturbed = waits->disturbed || disturbed;
    if (++waits->seconds < PERIOD_SECONDS && s_count (waits->period) < PERIOD_SAMPLES &&
        !(disturbed && s_is_lost (waits, threshold)))
        return false;
    waits->last_us = s_percentile (waits->period, PERCENTILE);
    if (waits->last_us > 0 && !waits->disturbed)
        s_learn (waits);
    memset (waits->period, 0, sizeof waits->period);
    waits->seconds = 0;
    waits->disturbed = false;
    return waits->last_us > threshold;
}

/*  The slices of a node without a load of its own: no more than the other nodes allow. */
static uint32_t s_follow (const throttle_t *self)
{
    uint32_t max = self->withheld_elsewhere < LIMIT_SLICES_COUNT
                       ? LIMIT_SLICES_COUNT - self->withheld_elsewhere
                       : 1;
    return MIN_OF (self->slices, max);
}

uint32_t throttle_fewest (const throttle_t *self, bool loaded)
{
    return loaded || self->withheld_elsewhere > 0 ? s_follow (self) : LIMIT_SLICES_COUNT;
}

uint8_t throttle_withheld (const throttle_t *self, bool idle)
{
    bool measured = !idle && self->slices < LIMIT_SLICES_COUNT;
    return measured ? (uint8_t) (LIMIT_SLICES_COUNT - self->slices) : 1;
}

uint32_t throttle_tick (throttle_t *self, bool idle)
{
    bool over = false, room = true, told = false;
    for (foreground_t kind = 0; kind < FOREGROUND_COUNT; kind++) {
        waits_t *waits = &self->waits[kind];
        uint64_t threshold = throttle_threshold (self, kind);
        over = s_judge (waits, threshold, !idle && self->slices > 1) || over;
        room = room && waits->last_us * 100 < threshold * ROOM_PERCENT;
        told = told || waits->last_us > 0 || s_count (waits->period) > 0;
    }
    self->unmeasured_s = told ? 0 : self->unmeasured_s + 1;
    bool clients = self->arrived > 0 || self->withheld_elsewhere > 0;
    if (idle)
        self->slices = FIRST_SLICES; /* the right number is unknown without background work */
    else if (self->arrived > 0 && over)
        self->slices = self->slices > 1 ? self->slices / 2 : 1;
    else if (clients && room && self->unmeasured_s % UNTOLD_SECONDS == 0 &&
             self->slices < LIMIT_SLICES_COUNT)
        self->slices++;
    bool loaded = told && self->arrived >= THROTTLE_LOAD_REQUESTS;
    self->arrived = 0;
    if (!clients)
        return LIMIT_SLICES_COUNT;
    return loaded ? self->slices : s_follow (self);
}
