/*  wrong_clock.h - `cluster-time`: a node's time is off by at most 50 ms and a round trip, unless
 *  half of the clocks that it knows are wrong. That time dates writes and decides expiry, so the
 *  other checkers use it.
 */
#ifndef CARTWHEEL_SIM_WRONG_CLOCK_H
#define CARTWHEEL_SIM_WRONG_CLOCK_H

#include "simulator/sim_state.h"

/*  Call when the node's coordinator has answered a request. */
void wrong_clock_check (sim_t *sim, const node_t *node);

/*  Returns how far the coordinator's time was ahead in its present step, or behind if that is
 *  negative. An error beyond the promise counts only up to the promise. */
int64_t wrong_clock_excused_ms (const sim_t *sim, const node_t *node);

#endif
