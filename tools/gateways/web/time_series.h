/*  time_series.h - each node's last ten minutes, hour and day, in a fixed 45 KB for a node. */
#ifndef CARTWHEEL_TIME_SERIES_H
#define CARTWHEEL_TIME_SERIES_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#define HISTORY_STEPS_COUNT 145u /* of the longest ring */
#define HISTORY_NODES_COUNT 512u /* present and former ones */

typedef enum { HISTORY_MINUTES, HISTORY_HOUR, HISTORY_DAY, HISTORY_SPANS_COUNT } history_span_t;

typedef enum {
    HISTORY_READS,  /* per second; a step has the mean */
    HISTORY_WRITES, /* per second; a step has the mean */
    HISTORY_CPU,    /* percent of one processor; a step has the mean */
    HISTORY_ERRORS, /* replies; a step has the sum, so that a single one shows */
    /* The code relies on the order: the series that keep the largest come last. */
    HISTORY_READ,   /* us, 99th percentile; a step has the largest */
    HISTORY_WRITE,  /* us, 99th percentile; a step has the largest */
    HISTORY_HINTS,  /* A step has the largest. */
    HISTORY_MEMORY, /* bytes; a step has the largest */
    HISTORY_COUNT
} history_series_t;

typedef struct {
    double sum[HISTORY_COUNT];
    unsigned count[HISTORY_COUNT]; /* 0: not known */
} history_point_t;

typedef struct {
    uint64_t step; /* the newest, in steps since the clock's beginning */
    history_point_t points[HISTORY_STEPS_COUNT]; /* step n at n modulo the span's steps */
} history_ring_t;

/*  Initialise with {0}. */
typedef struct {
    history_ring_t rings[HISTORY_SPANS_COUNT];
} history_t;

/*  The histories of nodes by name. They outlast a node's membership, so that the past does not
 *  change. Initialise with {0}. */
typedef struct {
    struct history_node *nodes[HISTORY_NODES_COUNT];
    size_t count;
} history_table_t;

unsigned history_step_ms (history_span_t span);

/*  Adds a value to the step of `now_ms` in each span. */
void history_add (history_t *self, uint64_t now_ms, history_series_t series, double value);

/*  Returns the time since the last step of history_json ended. It is negative while that lasts. */
int64_t history_age_ms (history_span_t span, uint64_t now_ms);

/*  A map of arrays that cover the span up to 5 s before `now_ms`. So the last step of an hour or a
 *  day is usually incomplete. Gaps are null. */
json_t *history_json (const history_t *self, history_span_t span, uint64_t now_ms);

/*  Returns the history to which the named node's figures of `now_ms` are added. In a full table, a
 *  new node replaces the one that has been silent for longest. */
history_t *history_table_open (history_table_t *self, const char *name, uint64_t now_ms);
void history_table_clear (history_table_t *self);

/*  Returns a map from each node with figures in the span to its history_json. */
json_t *history_table_json (const history_table_t *self, history_span_t span, uint64_t now_ms);
/*  Returns a map with each figure of the node's last complete step of HISTORY_MINUTES. */
json_t *history_table_latest (const history_table_t *self, const char *name, uint64_t now_ms);

#endif
