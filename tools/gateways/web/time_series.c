/*  time_series.c - see time_series.h. */
#include "time_series.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"

struct history_node {
    char *name;
    uint64_t opened_ms; /* the last time that figures were added */
    history_t history;
};

/*  One point of a ring is for a step that has just begun, so one step less is shown. */
static const struct {
    unsigned step_ms, count;
} s_spans[HISTORY_SPANS_COUNT] = {{5000, 121}, {30000, 121}, {600000, HISTORY_STEPS_COUNT}};

static const char *const s_names[HISTORY_COUNT] = {"reads",    "writes",    "cpu",   "errors",
                                                   "read_p99", "write_p99", "hints", "memory"};

unsigned history_step_ms (history_span_t span)
{
    return s_spans[span].step_ms;
}

/*  Returns the newest step that is shown. Within HISTORY_MINUTES' step, each node is polled. */
static uint64_t s_last_step (history_span_t span, uint64_t now_ms)
{
    return (now_ms - MIN_OF (now_ms, s_spans[HISTORY_MINUTES].step_ms)) / s_spans[span].step_ms;
}

int64_t history_age_ms (history_span_t span, uint64_t now_ms)
{
    return (int64_t) now_ms - (int64_t) ((s_last_step (span, now_ms) + 1) * s_spans[span].step_ms);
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

/*  Returns the figure of the step that is `back` steps before the newest one, or null. */
static json_t *s_figure (const history_t *self, history_span_t span, uint64_t now_ms,
                         history_series_t series, uint64_t back)
{
    const history_ring_t *ring = &self->rings[span];
    uint64_t count = s_spans[span].count, end = s_last_step (span, now_ms), step = end - back;
    const history_point_t *point = &ring->points[step % count];
    if (end < back || step > ring->step || step + count <= ring->step || !point->count[series])
        return json_null ();
    return json_integer ((json_int_t) (point->sum[series] / point->count[series] + 0.5));
}

json_t *history_json (const history_t *self, history_span_t span, uint64_t now_ms)
{
    json_t *json = json_object ();
    for (history_series_t series = 0; series < HISTORY_COUNT; series++) {
        json_t *values = json_array ();
        for (uint64_t back = s_spans[span].count - 1; back-- > 0;)
            json_array_append_new (values, s_figure (self, span, now_ms, series, back));
        json_object_set_new (json, s_names[series], values);
    }
    return json;
}

/* ---- all nodes ---- */

static struct history_node *s_find (const history_table_t *self, const char *name)
{
    for (size_t i = 0; i < self->count; i++)
        if (!strcmp (self->nodes[i]->name, name))
            return self->nodes[i];
    return NULL;
}

static void s_remove (history_table_t *self, size_t index)
{
    free (self->nodes[index]->name);
    free (self->nodes[index]);
    self->nodes[index] = self->nodes[--self->count];
}

history_t *history_table_open (history_table_t *self, const char *name, uint64_t now_ms)
{
    struct history_node *node = s_find (self, name);
    if (!node && self->count == HISTORY_NODES_COUNT) {
        size_t oldest = 0;
        for (size_t i = 1; i < self->count; i++)
            if (self->nodes[i]->opened_ms < self->nodes[oldest]->opened_ms)
                oldest = i;
        s_remove (self, oldest);
    }
    if (!node) {
        node = self->nodes[self->count++] = memory_new (1, sizeof *node);
        node->name = memory_string (name);
    }
    node->opened_ms = now_ms;
    return &node->history;
}

void history_table_clear (history_table_t *self)
{
    while (self->count > 0)
        s_remove (self, 0);
}

json_t *history_table_json (const history_table_t *self, history_span_t span, uint64_t now_ms)
{
    json_t *json = json_object ();
    uint64_t span_ms = (uint64_t) s_spans[span].count * s_spans[span].step_ms;
    for (size_t i = 0; i < self->count; i++)
        if (now_ms < self->nodes[i]->opened_ms + span_ms)
            json_object_set_new (json, self->nodes[i]->name,
                                 history_json (&self->nodes[i]->history, span, now_ms));
    return json;
}

json_t *history_table_latest (const history_table_t *self, const char *name, uint64_t now_ms)
{
    const struct history_node *node = s_find (self, name);
    json_t *json = json_object ();
    for (history_series_t series = 0; node && series < HISTORY_COUNT; series++)
        json_object_set_new (json, s_names[series],
                             s_figure (&node->history, HISTORY_MINUTES, now_ms, series, 0));
    return json;
}
