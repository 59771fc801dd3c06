/*  clocks.h - the wall clocks of the nodes, which FAULT_CLOCK sets wrong, and their bounds. */
#ifndef CARTWHEEL_SIM_CLOCKS_H
#define CARTWHEEL_SIM_CLOCKS_H

#include "sim_state.h"

/*  The time on the node's clock, in ms since 1970. */
uint64_t clocks_now_ms (const sim_t *sim, const node_t *node);
/*  The cluster's time, as the node's coordinator or replica takes it to be. */
uint64_t clocks_used_ms (const sim_t *sim, const node_t *node, role_id_t role);
/*  The number of clocks that have ever been wrong. */
size_t clocks_wrong_count (const sim_t *sim);
/*  Sets the clock's offset from the true time. */
void clocks_set (node_t *node, int64_t off_ms);

/*  Bounds on the latest time that a clock has shown, even if it was set back later: every clock has
 *  passed the first, and no clock the second. The first counts only those who have
 *  always been members. */
uint64_t clocks_passed_ms (const sim_t *sim);
uint64_t clocks_reached_ms (const sim_t *sim);

#endif
