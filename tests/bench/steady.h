/*  steady.h - the shop's mix in its steady state, in which keys go as fast as they are made.
 *
 *  A short round leaves out what the end of a key costs: its expiry, and in Cartwheel its purge some
 *  minutes later. Here a key lives as long as a round, so none expires in the first. The rounds go on
 *  until the number of stored keys no longer grows. Stores cannot take turns, because their purges
 *  would go on meanwhile. So the figures include the drift of the machine's speed.
 */
#ifndef CARTWHEEL_BENCH_STEADY_H
#define CARTWHEEL_BENCH_STEADY_H

#include "run.h"

/*  Runs each selected load for `options->rounds` at most, and prints a table in Markdown. Returns
 *  the program's exit status. */
int steady_print (const run_options_t *options, const load_t *loads, size_t count);

#endif
