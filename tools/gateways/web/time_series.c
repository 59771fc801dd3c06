/*  time_series.c - see time_series.h. */
#include "time_series.h"

void history_add (history_t *self, uint64_t now_ms, history_series_t series, double value)
{
    uint64_t step = now_ms / HISTORY_STEP_MS;
    if (step > self->step + HISTORY_STEPS_COUNT)
        self->step = step - HISTORY_STEPS_COUNT;
    while (self->step < step)
        self->points[++self->step % HISTORY_STEPS_COUNT] = (history_point_t){0};
    history_point_t *point = &self->points[step % HISTORY_STEPS_COUNT];
    if (series < HISTORY_READ)
        point->sum[series] += value;
    else if (value > point->sum[series])
        point->sum[series] = value;
    point->count[series] = series < HISTORY_ERRORS ? point->count[series] + 1 : 1;
}

json_t *history_json (const history_t *self, uint64_t now_ms)
{
    static const char *const names[HISTORY_COUNT] = {"reads",    "writes",    "errors",
                                                     "read_p99", "write_p99", "hints"};
    uint64_t end = now_ms / HISTORY_STEP_MS; /* this step is incomplete */
    json_t *json = json_object ();
    for (size_t series = 0; series < HISTORY_COUNT; series++) {
        json_t *values = json_array ();
        /* One point of the ring is the incomplete step, so one step less is available. */
        for (uint64_t back = HISTORY_STEPS_COUNT - 1; back > 0; back--) {
            uint64_t step = end - back;
            const history_point_t *point = &self->points[step % HISTORY_STEPS_COUNT];
            bool known = end > back && step <= self->step &&
                         step + HISTORY_STEPS_COUNT > self->step && point->count[series];
            json_array_append_new (
                values, known ? json_integer (
                                    (json_int_t) (point->sum[series] / point->count[series] + 0.5))
                              : json_null ());
        }
        json_object_set_new (json, names[series], values);
    }
    return json;
}
