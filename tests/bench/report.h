/*  report.h - the results of a run: a table, and JSON. */
#ifndef CARTWHEEL_BENCH_REPORT_H
#define CARTWHEEL_BENCH_REPORT_H

#include <stdio.h>

#include "run.h"

/*  Prints a line about the machine and its other load: `2026-11-23, version ...`. */
void report_machine (FILE *file);
void report_print (const run_t *run);
/*  Prints the guarantees of each place that has any. */
void report_promises (const run_t *run);
/*  To the file of that path, or to the end of the benchmark with a sentence. */
void report_write_json (const run_t *run, const char *path);

#endif
