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

/*  A node trusts its own clock if it is this near the median. A report is never early, and late by
 *  at most a probe's round trip. So a clock that is ahead gets that time in addition. */
constexpr uint64_t WALL_CLOCKS_TOLERANCE_MS = 50;
/*  This stands for the round trip to a member that has answered no probe yet. */
constexpr uint64_t WALL_CLOCKS_UNTIMED_MS = 5'000;

/*  The middle of the peers' clocks. A member that is away counts with its last report. */
typedef struct {
    uint64_t low_ms, high_ms; /* the median lies between them; 0: fewer than two are known */
    uint64_t latest_ms;       /* `high_ms`, if each report was as late as it can be */
    uint64_t at_us;
} wall_clocks_t;

wall_clocks_t wall_clocks_read (const ring_t *ring, uint64_t now_us);

/*  Returns the median of the members' known clocks, which a minority of wrong clocks does not move.
 *  If two clocks are in the middle, it takes the one nearer to `wall_ms`. */
uint64_t wall_clocks_median_ms (const wall_clocks_t *self, uint64_t wall_ms, uint64_t now_us);
/*  Returns the *cluster's time*, which dates writes and decides what has expired. That is `wall_ms`
 *  if it is within the tolerance of the median, and otherwise the median. */
uint64_t wall_clocks_time_ms (const wall_clocks_t *self, uint64_t wall_ms, uint64_t now_us);

#endif
