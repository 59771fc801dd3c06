/*  outcome.h - reports the result of a benchmark (load.h) as a table, JSON, CSV or SVG. */
#ifndef CARTWHEEL_OUTCOME_H
#define CARTWHEEL_OUTCOME_H

#include <stdio.h>

#include "load.h"

/*  A table on standard output. */
void outcome_print (const bench_t *bench, const load_result_t *result);
/*  One document on standard output. */
void outcome_print_json (const bench_t *bench, const load_result_t *result);
/*  A line a second. */
void outcome_write_csv (FILE *file, const load_result_t *result);
/*  Rate and latency over time, and latency by percentile. */
void outcome_write_svg (FILE *file, const bench_t *bench, const load_result_t *result);

#endif
