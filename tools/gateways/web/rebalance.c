/*  rebalance.c - see rebalance.h. */
#include "rebalance.h"

#include <math.h>

#include "messages/minmax.h"

/*  The parts of slots that the transfers have copied, added up. */
static double s_copied (moving_slots_t transfers)
{
    double slots = 0;
    for (size_t i = 0; i < transfers.count; i++) {
        const transfer_t *transfer = transfers.items[i].transfer;
        if (transfer->total > 0)
            slots += fmin (1, (double) transfer->done / (double) transfer->total);
    }
    return slots;
}

void rebalance_note (rebalance_t *self, uint64_t now_ms, uint64_t moves,
                     const status_reply_t *status, moving_slots_t transfers)
{
    uint64_t left = MAX_OF (status->steps, moves);
    for (size_t i = 0; i < status->members.count; i++)
        left += status->members.items[i].rebuilding;
    if (left < transfers.count) /* They come from other replies than `status`. */
        left = transfers.count;
    if (!left) {
        *self = (rebalance_t){0};
        return;
    }
    if (!self->total)
        self->began_ms = now_ms;
    if (left > self->total) { /* more work has arrived, so earlier samples are useless */
        self->total = left;
        self->count = 0;
    }
    self->left = left;
    self->samples[self->count++ % REBALANCE_SAMPLES_COUNT] =
        (rebalance_sample_t){.time_ms = now_ms, .left = (double) left - s_copied (transfers)};
}

json_t *rebalance_json (const rebalance_t *self)
{
    if (!self->total)
        return json_null ();
    size_t oldest =
        self->count < REBALANCE_SAMPLES_COUNT ? 0 : self->count % REBALANCE_SAMPLES_COUNT;
    const rebalance_sample_t *first = &self->samples[oldest];
    const rebalance_sample_t *last = &self->samples[(self->count - 1) % REBALANCE_SAMPLES_COUNT];
    double done = first->left - last->left;
    double took_s = (double) (last->time_ms - first->time_ms) / 1000;
    json_t *left_s = done > 0 ? json_real (ceil (last->left * took_s / done)) : NULL;
    return json_pack ("{s:I,s:I,s:I,s:o?}", "total", (json_int_t) self->total, "left",
                      (json_int_t) self->left, "seconds",
                      (json_int_t) (last->time_ms - self->began_ms) / 1000, "seconds_left", left_s);
}
