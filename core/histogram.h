/*  histogram.h - latencies in microseconds, counted in log-linear buckets as in HdrHistogram. It is
 *  exact to 1/64 of the value, from 0 to about 19 hours, in a fixed 9 KB. Percentiles come from all
 *  values, not from samples.
 *
 *  Debian 12 has no package of that library.
 */
#ifndef CARTWHEEL_HISTOGRAM_H
#define CARTWHEEL_HISTOGRAM_H

#include <stddef.h>
#include <stdint.h>

#define HISTOGRAM_BUCKETS 2048

typedef struct {
    uint32_t buckets[HISTOGRAM_BUCKETS];
    uint64_t count;
    uint64_t sum_us;
    uint64_t max_us;
} histogram_t;

void histogram_init (histogram_t *self);
void histogram_clear (histogram_t *self);
void histogram_add (histogram_t *self, uint64_t us);
void histogram_merge (histogram_t *self, const histogram_t *other);
/*  The smallest value that at least `percent` of all values do not exceed (to 1/64). 0 for an empty
 *  histogram. */
uint64_t histogram_percentile (const histogram_t *self, double percent);
/*  Counts the values that do not exceed each of these ascending bounds (to 1/64). */
void histogram_below (const histogram_t *self, const uint64_t *bounds_us, size_t count,
                      uint64_t *below);
uint64_t histogram_mean (const histogram_t *self);
uint64_t histogram_max (const histogram_t *self);

#endif
