/*  key_pace.c - see key_pace.h. */
#include "key_pace.h"

#include "messages/limits.h"
#include "messages/minmax.h"

#define BASE_KEYS 96u  /* a second on a node's disk, ... */
#define SLICE_KEYS 64u /* ... and so many more for each slice */
#define FLOOR_PERCENT 150u
#define KEY_TOKENS INT64_C (1000000)         /* So a rate in keys a second is one in tokens a us. */
constexpr uint64_t FILL_US_MAX = 60'000'000; /* Any bucket is full after this time. */
constexpr uint64_t BUSY_US = 3'000'000;      /* longer than the time between two reports */

/*  The bucket holds the keys of a second, and at least one batch. */
static int64_t s_capacity (const key_pace_t *self)
{
    return (int64_t) MAX_OF (self->rate, LIMIT_PURGE_COUNT) * KEY_TOKENS;
}

static void s_add (key_pace_t *self, int64_t tokens)
{
    int64_t capacity = s_capacity (self);
    self->tokens += tokens;
    if (self->tokens > capacity)
        self->tokens = capacity;
    if (self->tokens < -capacity) /* Work at full speed leaves no long debt. */
        self->tokens = -capacity;
}

static void s_fill (key_pace_t *self, uint64_t now_us)
{
    uint64_t passed_us = now_us - self->filled_us;
    if (self->tokens < 0)
        self->busy_us = now_us + BUSY_US;
    s_add (self, (int64_t) (self->rate * MIN_OF (passed_us, FILL_US_MAX)));
    self->filled_us = now_us;
}

void key_pace_set (key_pace_t *self, uint32_t slices, uint64_t demand, uint32_t share,
                   uint64_t now_us)
{
    bool first = self->rate == 0;
    s_fill (self, now_us);
    self->limited = slices > 0;
    /* Without a limit, the bucket only tells whether the work needs more than the first slice. */
    uint64_t keys =
        demand * FLOOR_PERCENT / 100 + BASE_KEYS + (slices > 0 ? slices : 1) * SLICE_KEYS;
    self->rate = keys * share / KEY_PACE_WHOLE_SHARE + 1;
    if (first)
        self->tokens = s_capacity (self);
}

uint32_t key_pace_keys (key_pace_t *self, uint64_t now_us)
{
    s_fill (self, now_us);
    if (!self->limited)
        return UINT32_MAX;
    return self->tokens < 0 ? 0 : (uint32_t) (self->tokens / KEY_TOKENS) + 1;
}

void key_pace_charge (key_pace_t *self, size_t keys, uint64_t now_us)
{
    s_fill (self, now_us);
    s_add (self, -(int64_t) keys * KEY_TOKENS);
}

void key_pace_refund (key_pace_t *self, size_t keys)
{
    s_add (self, (int64_t) keys * KEY_TOKENS);
}

bool key_pace_is_busy (const key_pace_t *self, uint64_t now_us)
{
    return now_us < self->busy_us;
}

uint64_t key_pace_ready_us (const key_pace_t *self)
{
    if (!self->limited || self->tokens >= 0)
        return 0;
    return self->filled_us + ((uint64_t) -self->tokens + self->rate - 1) / self->rate;
}
