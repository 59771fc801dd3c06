/*  window.c - see window.h. */
#include "window.h"

#include "messages/minmax.h"

#define MIN_COUNT 2.0   /* after refusals */
#define SLOW_COUNT 16.0 /* after time-outs */
/* A reply has waited if it takes this, beyond twice the quickest. */
constexpr uint64_t QUEUE_MS = 100;
#define LARGE_SHARE 3u /* of its time, which a large write may wait likewise */

void window_init (window_t *self, size_t max)
{
    *self = (window_t){.size = (double) max, .max = (double) max};
}

size_t window_places (size_t count, uint64_t bytes)
{
    return MAX_OF (count, (size_t) (bytes / WINDOW_PLACE_BYTES));
}

bool window_has_room (const window_t *self, size_t flying)
{
    return (double) flying + 1 <= self->size;
}

static void s_grow (window_t *self, uint64_t bytes, uint64_t took_ms, uint64_t limit_ms)
{
    double step = 4 * took_ms <= limit_ms ? 1 : 2 * took_ms <= limit_ms ? 0.125 : 0;
    double places = (double) window_places (1, bytes);
    self->size =
        MIN_OF (self->size + places * MAX_OF (step, MIN_OF (places / self->size, 1)), self->max);
}

static void s_shrink (window_t *self, const window_sample_t *sample, double min)
{
    if (sample->began_ms < self->shrunk_ms)
        return;
    self->size =
        MIN_OF (self->size, MAX_OF (MIN_OF (self->size, (double) sample->flying) / 2, min));
    self->shrunk_ms = sample->ended_ms + 1;
}

/*  A reply that has waited in a queue for over `queue_ms` shrinks the window. */
static void s_take_wait (window_t *self, const window_sample_t *sample, uint64_t queue_ms)
{
    uint64_t took_ms = 1 + sample->ended_ms - sample->began_ms;
    uint64_t *quick_ms = &self->quick_ms[sample->write];
    *quick_ms = *quick_ms > 0 ? MIN_OF (*quick_ms, took_ms) : took_ms;
    uint64_t bound_ms = 2 * *quick_ms + queue_ms;
    size_t own = window_places (1, sample->bytes);
    if (took_ms <= bound_ms)
        s_grow (self, sample->bytes, took_ms - *quick_ms, bound_ms - *quick_ms);
    else if ((double) sample->flying > MIN_COUNT && sample->flying >= 2 * own)
        s_shrink (self, sample, MIN_COUNT);
    else /* This client has made no queue, so the cluster has become slower. */
        *quick_ms += (took_ms - *quick_ms) / 4;
}

void window_take (window_t *self, window_outcome_t outcome, const window_sample_t *sample)
{
    if (outcome == WINDOW_REFUSAL || outcome == WINDOW_TIMEOUT)
        s_shrink (self, sample, outcome == WINDOW_REFUSAL ? MIN_COUNT : SLOW_COUNT);
    else if (outcome == WINDOW_DELAY)
        s_take_wait (self, sample, QUEUE_MS);
    else if (sample->write && window_places (1, sample->bytes) > 1)
        s_take_wait (self, sample, sample->limit_ms / LARGE_SHARE);
    else
        s_grow (self, sample->bytes, sample->ended_ms - sample->began_ms, sample->limit_ms);
}
