/*  outlier.c - see outlier.h. */
#include "outlier.h"

#include "messages/minmax.h"

#define FACTOR 3u /* A late reply takes so many times the quickest other node's mean, ... */
constexpr uint64_t MARGIN_MS = 100; /* ... and this time more. */
#define STRIKES_COUNT 4u
constexpr uint64_t FORGIVE_MS = 5'000; /* So long a time without a late reply clears the strikes. */

bool outlier_is_slow (const outlier_t *self, uint64_t now_ms)
{
    return now_ms < self->slow_until_ms;
}

bool outlier_was_slow (const outlier_t *self, uint64_t now_ms)
{
    return self->slow_until_ms > 0 && now_ms < self->slow_until_ms + FORGIVE_MS;
}

void outlier_mark_slow (outlier_t *self, uint64_t now_ms)
{
    self->slow_until_ms = self->struck_ms = now_ms + OUTLIER_SLOW_MS;
    self->strikes = STRIKES_COUNT - 1;
}

void outlier_forgive (outlier_t *self)
{
    self->slow_until_ms = self->struck_ms = self->strikes = 0;
}

void outlier_match (outlier_t *self, const outlier_t *other)
{
    for (size_t i = 0; i < OUTLIER_CLASSES; i++)
        self->mean_ms[i] = MAX_OF (self->mean_ms[i], other->mean_ms[i]);
}

bool outlier_take (outlier_t *self, outlier_t *const *others, size_t count, unsigned class,
                   uint32_t took_ms, uint64_t now_ms)
{
    uint32_t *mean_ms = &self->mean_ms[class];
    took_ms = MAX_OF (took_ms, 1);
    *mean_ms = *mean_ms > 0 ? (3 * *mean_ms + took_ms) / 4 : took_ms;
    outlier_t *best = NULL;
    for (size_t i = 0; i < count; i++) {
        outlier_t *other = others[i];
        if (!outlier_is_slow (other, now_ms)) /* Its mean may be from a slow time long ago. */
            other->mean_ms[class] = MIN_OF (other->mean_ms[class], FACTOR * *mean_ms);
        if (!best || other->mean_ms[class] < best->mean_ms[class])
            best = other;
    }
    /* Requests that have waited together count once, because one pause may explain them all. */
    uint64_t sent_ms = now_ms - took_ms;
    if (!best || took_ms <= MARGIN_MS + FACTOR * best->mean_ms[class] || sent_ms < self->struck_ms)
        return false;
    self->strikes = sent_ms <= self->struck_ms + FORGIVE_MS ? self->strikes + 1 : 1;
    self->struck_ms = now_ms;
    if (self->strikes < STRIKES_COUNT)
        return false;
    outlier_mark_slow (self, now_ms);
    if (outlier_is_slow (best, now_ms))
        outlier_forgive (best);
    return true;
}
