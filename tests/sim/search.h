/*  search.h - runs new seeds on all cores, and judges each measure by its share of misses.
 *
 *  Each run is a process of its own. So a run that crashes or never ends fails under its seed, and
 *  the search goes on. After every 50 seeds, each story of overload gets one more.
 */
#ifndef CARTWHEEL_SIM_SEARCH_H
#define CARTWHEEL_SIM_SEARCH_H

#include "runner.h"

void search_run (const options_t *options, totals_t *totals);

/*  Prints how often each exemption has applied. */
void search_print_exemptions (const totals_t *totals);
/*  Prints the share of each measure that was taken. Returns false if one is above its max. */
bool search_judge_measures (const totals_t *totals);

#endif
