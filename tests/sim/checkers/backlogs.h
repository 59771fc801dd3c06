/*  backlogs.h - steady puts in one region or zone use a part of a narrow link. Early in the run the
 *  link is cut, or a remote node is away, for BACKLOGS_AWAY_US. Checkers, when the puts end:
 *
 *  - `catches-up`: no node has hints of more than the last few seconds.
 *  - `crosses-once`: the missed writes have crossed at most 1.5 times, and the others once.
 */
#ifndef CARTWHEEL_SIM_BACKLOGS_H
#define CARTWHEEL_SIM_BACKLOGS_H

#include "simulator/sim_state.h"

constexpr uint64_t BACKLOGS_LOAD_US = 75'000'000;
constexpr uint64_t BACKLOGS_AWAY_US = 12'000'000;

/*  Adds these measures to the run. */
void backlogs_begin (sim_t *sim);
/*  Takes them. Call this when the load is over. */
void backlogs_check (sim_t *sim);

#endif
