/*  time_series.c - see time_series.h. */
#include "time_series.h"

/*  One point of a ring is the incomplete step, so one step less is shown. */
static const struct {
    unsigned step_ms, count;
} s_spans[HISTORY_SPANS_COUNT] = {{5000, 120}, {30000, 121}, {600000, HISTORY_STEPS_COUNT}};

unsigned history_step_ms (history_span_t span)
{
    return s_spans[span].step_ms;
}

/*  Empties the points up to that of `now_ms`, and returns it. */
static history_point_t *s_advance (history_ring_t *ring, history_span_t span, uint64_t now_ms)
{
    uint64_t step = now_ms / s_spans[span].step_ms, count = s_spans[span].count;
    if (step > ring->step + count)
        ring->step = step - count;
    while (ring->step < step)
        ring->points[++ring->step % count] = (history_point_t){0};
    return &ring->points[step % count];
}

void history_add (history_t *self, uint64_t now_ms, history_series_t series, double value)
{
    for (history_span_t span = 0; span < HISTORY_SPANS_COUNT; span++) {
        history_point_t *point = s_advance (&self->rings[span], span, now_ms);
        if (series < HISTORY_READ)
            point->sum[series] += value;
        else if (value > point->sum[series])
            point->sum[series] = value;
        point->count[series] = series < HISTORY_ERRORS ? point->count[series] + 1 : 1;
    }
}

json_t *history_json (const history_t *self, history_span_t span, uint64_t now_ms)
{
    static const char *const names[HISTORY_COUNT] = {"reads",    "writes",    "cpu",   "errors",
                                                     "read_p99", "write_p99", "hints", "memory"};
    const history_ring_t *ring = &self->rings[span];
    uint64_t count = s_spans[span].count, end = now_ms / s_spans[span].step_ms;
    json_t *json = json_object ();
    for (size_t series = 0; series < HISTORY_COUNT; series++) {
        json_t *values = json_array ();
        for (uint64_t back = count - 1; back > 0; back--) {
            uint64_t step = end - back;
            const history_point_t *point = &ring->points[step % count];
            bool known = end >= back && step <= ring->step && step + count > ring->step &&
                         point->count[series];
            json_array_append_new (
                values, known ? json_integer (
                                    (json_int_t) (point->sum[series] / point->count[series] + 0.5))
                              : json_null ());
        }
        json_object_set_new (json, names[series], values);
    }
    return json;
}
