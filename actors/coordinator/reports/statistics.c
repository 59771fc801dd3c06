/*  statistics.c - see statistics.h. */
#include "statistics.h"

#include <assert.h>
#include <string.h>

#include "messages/memory.h"

/*  The bounds of the histograms, in us. 300 ms is that of the Dynamo paper's SLA. */
static const uint64_t s_bounds_us[STATISTICS_STEPS] = {
    100,   200,    500,    1000,   2000,   5000,    10000,   20000,
    50000, 100000, 200000, 300000, 500000, 1000000, 2000000, 5000000,
};

void statistics_init (statistics_t *self)
{
    memset (self, 0, sizeof *self);
}

void statistics_note_write (statistics_t *self, op_t op, uint64_t took_us)
{
    latencies_t *all = &self->filling;
    histogram_add (op == OP_PUT ? &all->put : op == OP_DELETE ? &all->delete : &all->add, took_us);
}

static void s_accumulate (durations_t *durations, const histogram_t *latency)
{
    uint64_t below[STATISTICS_STEPS];
    histogram_below (latency, s_bounds_us, STATISTICS_STEPS, below);
    for (size_t i = 0; i < STATISTICS_STEPS; i++)
        durations->below[i] += below[i];
    durations->count += latency->count;
    durations->sum_us += latency->sum_us;
}

void statistics_end_interval (statistics_t *self)
{
    self->last = self->filling;
    s_accumulate (&self->get, &self->last.get);
    s_accumulate (&self->put, &self->last.put);
    s_accumulate (&self->settle, &self->last.settle);
    s_accumulate (&self->delete, &self->last.delete);
    s_accumulate (&self->add, &self->last.add);
    memset (&self->filling, 0, sizeof self->filling);
}

static void s_errors (const statistics_t *self, errors_t *errors)
{
#define ERRORS_OF(upper, lower) GIVE (errors, errors, lower, self->errors[STATUS_##upper]);
    ERRORS_OF (BAD_REQUEST, bad_request)
    ERRORS_OF (BAD_CONTEXT, bad_context)
    ERRORS_OF (TOO_LARGE, too_large)
    ERRORS_OF (TOO_MANY_SIBLINGS, too_many_siblings)
    ERRORS_OF (UNAVAILABLE, unavailable)
    ERRORS_OF (TIMEOUT, timeout)
    ERRORS_OF (UNKNOWN, unknown)
    ERRORS_OF (OVERLOADED, overloaded)
    ERRORS_OF (READ_ONLY, read_only)
    ERRORS_OF (FORBIDDEN, forbidden)
    ERRORS_OF (INTERNAL, internal)
#undef ERRORS_OF
}

void statistics_report (const statistics_t *self, stats_t *stats)
{
    memset (stats, 0, sizeof *stats);
    stats->gets = self->gets;
    stats->puts = self->puts;
    stats->deletes = self->deletes;
    stats->adds = self->adds;
    stats->not_found = self->not_found;
    s_errors (self, &stats->errors);
    stats->conflicts = self->conflicts;
    stats->read_repairs = self->read_repairs;
    stats->bytes_in = self->bytes_in;
    stats->bytes_out = self->bytes_out;
#define LATENCY_OF(op)                                              \
    stats->op##_mean = histogram_mean (&self->last.op);             \
    stats->op##_p50 = histogram_percentile (&self->last.op, 50);    \
    stats->op##_p99 = histogram_percentile (&self->last.op, 99);    \
    stats->op##_p999 = histogram_percentile (&self->last.op, 99.9); \
    stats->op##_max = histogram_max (&self->last.op);
    LATENCY_OF (get)
    LATENCY_OF (put)
#undef LATENCY_OF
    stats->settle_p50 = histogram_percentile (&self->last.settle, 50);
    stats->settle_p99 = histogram_percentile (&self->last.settle, 99);
    for (size_t i = 0; i < stats_schema.count; i++)
        codec_mark (stats, i);
    OMIT (stats, stats, started);
    OMIT (stats, stats, spreads);
    OMIT (stats, stats, no_cluster);
    OMIT (stats, stats, stood_still);
}

static void s_spread (const durations_t *durations, const char *op, latency_histogram_t *spread)
{
    bucket_list_t buckets = {.items = memory_new (STATISTICS_STEPS + 1, sizeof (bucket_t)),
                             .count = STATISTICS_STEPS + 1};
    for (size_t i = 0; i < STATISTICS_STEPS; i++) {
        GIVE (bucket, &buckets.items[i], most, s_bounds_us[i]);
        GIVE (bucket, &buckets.items[i], count, durations->below[i]);
    }
    GIVE (bucket, &buckets.items[STATISTICS_STEPS], count, durations->count);
    GIVE (latency_histogram, spread, op, bytes_text (op));
    GIVE (latency_histogram, spread, sum, durations->sum_us);
    GIVE (latency_histogram, spread, buckets, buckets);
}

latency_histogram_list_t statistics_durations (const statistics_t *self, size_t count)
{
    static const char *const ops[] = {"get", "put", "settle", "delete", "add"};
    const durations_t *all[] = {&self->get, &self->put, &self->settle, &self->delete, &self->add};
    assert (count <= sizeof all / sizeof *all);
    latency_histogram_list_t spreads = {memory_new (count, sizeof (latency_histogram_t)), count};
    for (size_t i = 0; i < count; i++)
        s_spread (all[i], ops[i], &spreads.items[i]);
    return spreads;
}
