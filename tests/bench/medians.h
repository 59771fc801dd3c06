/*  medians.h - summaries of several rounds: the median, and the median of the rounds' ratios. The
 *  latter is least affected by drift in the machine's speed.
 */
#ifndef CARTWHEEL_BENCH_MEDIANS_H
#define CARTWHEEL_BENCH_MEDIANS_H

#include <stddef.h>

#define MEDIANS_MAX 101

double medians_of (const double *values, size_t count);
/*  Of values[i] / base[i]. */
double medians_ratio (const double *values, const double *base, size_t count);

#endif
