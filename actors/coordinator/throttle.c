/*  throttle.c - see throttle.h. */
#include "throttle.h"

#include <string.h>

#include "messages/limits.h"

#define FIRST_SLICES 4u     /* at each begin of background work */
#define LEAST_US 5000u      /* clients do not notice less */
#define MOST_US 100000u     /* the highest threshold */
#define QUIET_PERCENT 150u  /* of the measured latency without background work */
#define ROOM_PERCENT 80u    /* of the threshold: below this, a slice is added */
#define QUIET_SAMPLES 50u   /* fewer samples are ignored */
#define SECOND_SAMPLES 200u /* with so many, a single second can halve the slices */
#define QUIET_SECONDS 60u   /* after which older samples count half */
#define UNTOLD_SECONDS 8u   /* until the next slice, if no client's latency is known */
#define PERCENTILE 99u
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
static uint64_t s_percentile (const uint32_t *buckets)
{
    uint64_t count = s_count (buckets);
    uint64_t rank = (count * PERCENTILE + 99) / 100;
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
    waits_t *waits = &self->waits[kind];
    unsigned bucket = s_bucket (took_us);
    waits->seconds[self->at][bucket]++;
    waits->window[bucket]++;
}

uint64_t throttle_threshold (const throttle_t *self, foreground_t kind)
{
    const uint32_t *quiet = self->waits[kind].quiet;
    uint64_t usual = s_count (quiet) >= QUIET_SAMPLES ? s_percentile (quiet) : 0;
    uint64_t threshold = usual * QUIET_PERCENT / 100;
    return threshold < LEAST_US ? LEAST_US : threshold > MOST_US ? MOST_US : threshold;
}

/*  Adds the past second to the samples without background work. */
static void s_learn (throttle_t *self)
{
    bool fade = ++self->quiets == QUIET_SECONDS;
    for (unsigned kind = 0; kind < FOREGROUND_COUNT; kind++) {
        waits_t *waits = &self->waits[kind];
        for (unsigned i = 0; i < THROTTLE_BUCKETS; i++) {
            uint32_t before = fade ? waits->quiet[i] / 2 : waits->quiet[i];
            waits->quiet[i] = before + waits->seconds[self->at][i];
        }
    }
    if (fade)
        self->quiets = 0;
}

/*  Moves on to the row of the second a minute ago, and clears it. */
static void s_advance (throttle_t *self)
{
    self->at = (self->at + 1) % THROTTLE_SECONDS;
    for (unsigned kind = 0; kind < FOREGROUND_COUNT; kind++) {
        waits_t *waits = &self->waits[kind];
        for (unsigned i = 0; i < THROTTLE_BUCKETS; i++)
            waits->window[i] -= waits->seconds[self->at][i];
        memset (waits->seconds[self->at], 0, sizeof waits->seconds[self->at]);
    }
    self->arrived = 0;
}

uint32_t throttle_turn (throttle_t *self, bool idle)
{
    bool over = false, room = true, told = false;
    if (idle || self->slices == 1)
        s_learn (self);
    for (unsigned kind = 0; kind < FOREGROUND_COUNT; kind++) {
        uint64_t waited = s_percentile (self->waits[kind].window);
        uint64_t lately = s_percentile (self->waits[kind].seconds[self->at]);
        uint64_t threshold = throttle_threshold (self, (foreground_t) kind);
        bool telling = s_count (self->waits[kind].seconds[self->at]) >= SECOND_SAMPLES;
        over = over || waited > threshold || (telling && lately > threshold);
        room = room && (waited > lately ? waited : lately) * 100 < threshold * ROOM_PERCENT;
        told = told || waited > 0;
    }
    self->untold = told ? 0 : self->untold + 1;
    if (idle)
        self->slices = FIRST_SLICES; /* the right number is unknown without background work */
    else if (self->arrived > 0 && over)
        self->slices = self->slices > 1 ? self->slices / 2 : 1;
    else if (self->arrived > 0 && room && self->untold % UNTOLD_SECONDS == 0 &&
             self->slices < LIMIT_SLICES_COUNT)
        self->slices++;
    uint32_t allowed = self->arrived > 0 ? self->slices : LIMIT_SLICES_COUNT;
    s_advance (self);
    return allowed;
}
