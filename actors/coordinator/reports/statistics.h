/*  statistics.h - the figures of a coordinator, and the `stats` event that it makes of them
 *  (docs/reference/protocol.md, The monitor stream).
 *
 *  Counters start at 0 with the process. Latencies are those of the last whole interval: one set of
 *  histograms fills while the other is read. The durations of all requests since the start are
 *  counted too, in a few steps, so that a scraper with a long interval misses none.
 */
#ifndef CARTWHEEL_STATISTICS_H
#define CARTWHEEL_STATISTICS_H

#include "messages/request.h"
#include "core/histogram.h"

typedef struct {
    histogram_t get;
    histogram_t put;
    histogram_t settle;
    histogram_t delete;
    histogram_t add;
} latencies_t;

/*  The histograms of the event, and of the reply to `stats`, whose readers take no more. */
#define STATISTICS_EVENT_HISTOGRAMS 5u
#define STATISTICS_REPLY_HISTOGRAMS 3u
#define STATISTICS_STEPS 16u

/*  The durations of requests since the process started. */
typedef struct {
    /* For each step, the number of requests that took up to the step's bound. */
    uint64_t below[STATISTICS_STEPS];
    uint64_t count;
    uint64_t sum_us;
} durations_t;

typedef struct {
    uint64_t gets;
    uint64_t puts;
    uint64_t deletes;
    uint64_t adds;
    uint64_t not_found;
    uint64_t conflicts;
    uint64_t read_repairs;
    uint64_t bytes_in;
    uint64_t bytes_out;
    uint64_t errors[STATUS_COUNT];
    latencies_t filling;
    latencies_t last; /* The latencies of the last whole interval. */
    durations_t get;  /* The durations of all gets, up to the end of the last whole interval. */
    durations_t put;
    durations_t settle;
    durations_t delete;
    durations_t add;
} statistics_t;

void statistics_init (statistics_t *self);

/*  Counts the duration of a write that has succeeded. */
void statistics_note_write (statistics_t *self, op_t op, uint64_t took_us);

/*  An interval has ended: the histograms that were filled are now `last`. */
void statistics_end_interval (statistics_t *self);

/*  Fills the counters and latencies of `stats`. All fields count as given, except those that
 *  only the event has. The caller sets the gauges, which are 0 here. */
void statistics_report (const statistics_t *self, stats_t *stats);
/*  Returns the first `count` histograms of requests, from the start of the process to the last
 *  interval's end. The caller owns the list's items. */
latency_histogram_list_t statistics_durations (const statistics_t *self, size_t count);

#endif
