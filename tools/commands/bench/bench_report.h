/*  bench_report.h - reports the result of a benchmark (bench_load.h) as a table, JSON, CSV or
 *  SVG. */
#ifndef CARTWHEEL_BENCH_REPORT_H
#define CARTWHEEL_BENCH_REPORT_H

#include <stdio.h>

#include "bench_load.h"

/*  A table on standard output. */
void bench_report_print (const bench_t *bench, const bench_load_result_t *result);
/*  One document on standard output. */
void bench_report_print_json (const bench_t *bench, const bench_load_result_t *result);
/*  A line a second. */
void bench_report_write_csv (FILE *file, const bench_load_result_t *result);
/*  Rate and latency over time, and latency by percentile. */
void bench_report_write_svg (FILE *file, const bench_t *bench, const bench_load_result_t *result);

#endif
