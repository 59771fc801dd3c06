/*  budgets.h - performance budgets, as ratios that hold on any machine, and their check. */
#ifndef CARTWHEEL_BENCH_BUDGETS_H
#define CARTWHEEL_BENCH_BUDGETS_H

#include "run.h"

/*  Measures the budgets that match `options->only`, and prints a Markdown table. */
void budgets_print (const run_options_t *options);

#endif
