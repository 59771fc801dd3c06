/*  wrong_clock.h - `cluster-time`: one wrong clock does not move the time of a node that has heard
 *  two other members. That time dates writes and decides expiry, so the other checkers use it.
 */
#ifndef CARTWHEEL_SIM_WRONG_CLOCK_H
#define CARTWHEEL_SIM_WRONG_CLOCK_H

#include "simulator/sim_state.h"

/*  Call when the node's coordinator has answered a request. */
void wrong_clock_check (sim_t *sim, const node_t *node);

#endif
