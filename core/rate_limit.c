/*  rate_limit.c - see rate_limit.h. */
#include "rate_limit.h"

#include <assert.h>

#include "messages/minmax.h"

#define SLICES_FIRST 2u
constexpr uint64_t SLICE_BYTES = 64 * 1024; /* of states, in SLICE_US */
constexpr uint64_t SLICE_US = 100'000;
#define SLICE_RATE ((uint64_t) SLICE_BYTES * (1000000 / SLICE_US)) /* bytes a second */
constexpr uint64_t BURST_US = 3'000;
constexpr uint64_t BURST_BYTES = 8192; /* the least burst: each one wakes several threads */
#define FEW_STATES 64u                 /* on their way while clients wait, ... */
#define SLICE_WINDOW 8u /* ... or so many for each slice: a flush must not set the pace */
#define SLICE_STATES 4u /* in one request while clients wait, ... */
#define BATCH_MIN 8u    /* ... and at least so many */
/* In a longer pause, the stamps of waiting states would grow too old. */
constexpr uint64_t PAUSE_MAX_US = 10'000'000;
constexpr uint64_t ANSWER_US = 2'000'000;

void rate_limit_init (rate_limit_t *self, size_t max)
{
    *self = (rate_limit_t){.slices = SLICES_FIRST, .max = max};
}

void rate_limit_set (rate_limit_t *self, uint32_t slices)
{
    self->slices = slices == 0 ? 1 : MIN_OF (slices, LIMIT_SLICES_COUNT);
    if (self->slices == LIMIT_SLICES_COUNT)
        self->free_us = 0;
}

uint32_t rate_limit_floor (uint32_t slices, uint64_t rate)
{
    uint64_t needed = (rate + SLICE_RATE - 1) / SLICE_RATE;
    if (needed > LIMIT_SLICES_COUNT)
        return LIMIT_SLICES_COUNT;
    return needed > slices ? (uint32_t) needed : slices;
}

uint64_t rate_limit_min (uint64_t rate)
{
    return MAX_OF (rate, SLICE_RATE);
}

/*  Whether clients wait. */
static bool s_is_narrow (const rate_limit_t *self)
{
    return self->slices < LIMIT_SLICES_COUNT;
}

/*  The time in which the slices allow so many bytes. */
static uint64_t s_time_us (const rate_limit_t *self, size_t bytes)
{
    return (uint64_t) bytes * SLICE_US / ((uint64_t) self->slices * SLICE_BYTES);
}

bool rate_limit_is_free (const rate_limit_t *self, uint64_t now_us)
{
    uint64_t min_us = s_time_us (self, BURST_BYTES);
    return self->free_us <= now_us + MAX_OF (min_us, BURST_US);
}

/*  `max`, or fewer while clients wait (rate_limit.h). */
static size_t s_states (const rate_limit_t *self, size_t max)
{
    size_t few = MAX_OF (self->slices * SLICE_WINDOW, FEW_STATES);
    return s_is_narrow (self) && max > few ? few : max;
}

bool rate_limit_has_room (const rate_limit_t *self, size_t bytes, uint64_t now_us)
{
    if (!rate_limit_is_free (self, now_us))
        return false;
    size_t max = s_states (self, self->max);
    return self->states == 0 || (self->states < max && self->bytes + bytes <= RATE_LIMIT_BYTES);
}

void rate_limit_spend (rate_limit_t *self, size_t bytes, uint64_t now_us)
{
    if (!s_is_narrow (self))
        return;
    if (self->free_us < now_us)
        self->free_us = now_us;
    self->free_us += s_time_us (self, bytes);
    if (self->free_us > now_us + PAUSE_MAX_US)
        self->free_us = now_us + PAUSE_MAX_US;
}

void rate_limit_take (rate_limit_t *self, size_t bytes, uint64_t now_us)
{
    self->states++;
    self->bytes += bytes;
    rate_limit_spend (self, bytes + RATE_LIMIT_STATE_BYTES, now_us);
}

uint64_t rate_limit_due_us (const rate_limit_t *self, uint64_t now_us)
{
    return now_us + ANSWER_US + self->bytes / 1024 * LIMIT_LINK_KIB_US;
}

void rate_limit_give_back (rate_limit_t *self, size_t bytes)
{
    assert (self->states > 0 && self->bytes >= bytes);
    self->states--;
    self->bytes -= bytes;
}

size_t rate_limit_batch (const rate_limit_t *self, size_t max)
{
    size_t states = self->slices * SLICE_STATES;
    if (states < BATCH_MIN)
        states = BATCH_MIN;
    if (states > FEW_STATES)
        states = FEW_STATES;
    return s_is_narrow (self) && states < max ? states : max;
}

size_t rate_limit_concurrency (const rate_limit_t *self, size_t max)
{
    size_t partitions = (self->slices + 1) / 2;
    return MIN_OF (partitions, max);
}

uint64_t rate_limit_wake_us (const rate_limit_t *self, uint64_t now_us)
{
    return rate_limit_is_free (self, now_us) ? UINT64_MAX : self->free_us;
}
