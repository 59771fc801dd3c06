/*  split_brain.h - during a partition, an operator on each side removes running members of the
 *  other side. Then the sides meet (actors/gossip/removal_conflicts.h has the rule).
 *
 *  No other fault occurs. Until the sides agree, checkers that require one owner are off. Writes
 *  that either side acknowledged must remain.
 *
 *  Checker `one-side`: all members of one side stay.
 */
#ifndef CARTWHEEL_SIM_SPLIT_BRAIN_H
#define CARTWHEEL_SIM_SPLIT_BRAIN_H

#include "simulator/sim_state.h"

/*  Directs the story `split-brain`. */
bool split_brain_direct (scenario_t *plan);

/*  Returns true if the plan is one of this story. */
bool split_brain_is_in (const scenario_t *plan);

#endif
