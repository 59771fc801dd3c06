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

/*  A peer's time arrives late. So a node trusts its own clock if that is so near the median. */
#define WALL_CLOCKS_TOLERANCE_MS 5000u

/*  The middle of the peers' clocks. A member that is away counts with its last report. */
typedef struct {
    uint64_t low_ms, high_ms; /* the median lies between them; 0: fewer than two are known */
    uint64_t at_us;
} wall_clocks_t;

wall_clocks_t wall_clocks_read (const ring_t *ring, uint64_t now_us);

/*  The median of the members' known clocks, which a minority of wrong clocks does not move. Of two
 *  in the middle it is the one nearer to `wall_ms`. */
uint64_t wall_clocks_median_ms (const wall_clocks_t *self, uint64_t wall_ms, uint64_t now_us);
/*  The *cluster's time*, which dates writes and judges ends: `wall_ms` within the tolerance, and
 *  else the median. */
uint64_t wall_clocks_time_ms (const wall_clocks_t *self, uint64_t wall_ms, uint64_t now_us);

#endif
