/*  clocks.h - the wall clocks of the nodes, which FAULT_CLOCK sets wrong, and their bounds. */
#ifndef CARTWHEEL_SIM_CLOCKS_H
#define CARTWHEEL_SIM_CLOCKS_H

#include "sim_state.h"

/*  The time on the node's clock, in ms since 1970. */
uint64_t clocks_now_ms (const sim_t *sim, const node_t *node);
/*  Returns the cluster's time, as the node's coordinator or replica estimates it. */
uint64_t clocks_used_ms (const sim_t *sim, const node_t *node, role_id_t role);
/*  Returns the number of clocks that have ever been wrong. */
size_t clocks_wrong_count (const sim_t *sim);
/*  Sets the clock's offset from the true time. */
void clocks_set (node_t *node, int64_t off_ms);

/*  These functions bound the latest time that a clock has shown, even if it was set back later. The
 *  clock of each founder that is still a member has passed the first, and no clock the second. */
uint64_t clocks_passed_ms (const sim_t *sim);
uint64_t clocks_reached_ms (const sim_t *sim);

#endif
