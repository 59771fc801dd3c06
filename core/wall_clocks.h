/*  wall_clocks.h - compares the wall clocks that the members report in their probes.
 *
 *  `wall_ms` is this node's wall clock, and `now_us` its steady clock at the same moment.
 */
#ifndef CARTWHEEL_WALL_CLOCKS_H
#define CARTWHEEL_WALL_CLOCKS_H

#include "ring.h"

/*  The time on the slowest clock of all members, or 0 if a clock is unknown. `slow` gets the member
 *  with that clock. */
uint64_t wall_clocks_slowest_ms (const ring_t *ring, uint64_t wall_ms, uint64_t now_us,
                                 const member_t **slow);

/*  The median of the known clocks of the reachable members: the cluster's time, which a minority of
 *  wrong clocks does not move. Of two in the middle it is the one nearer to `wall_ms`. */
uint64_t wall_clocks_median_ms (const ring_t *ring, uint64_t wall_ms, uint64_t now_us);

#endif
