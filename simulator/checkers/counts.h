/*  counts.h - whether a count has each add as often as its answers said.
 *
 *  Checker: `counted`. An add that was answered `ok` is in the count once. One that was refused at
 *  each try is not in it. Any other is in it once at most.
 */
#ifndef CARTWHEEL_SIM_COUNTS_H
#define CARTWHEEL_SIM_COUNTS_H

#include "simulator/run.h"

/*  An add was answered. */
void counts_answer (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame);

/*  Judges a key's count. It must have each strict add that was acknowledged before `since_us`, and
 *  with COUNTS_AT_REST each acknowledged add. */
#define COUNTS_AT_REST UINT64_MAX
void counts_check (sim_t *sim, uint32_t key, int64_t count, uint64_t since_us);

#endif
