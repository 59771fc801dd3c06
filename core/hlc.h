/*  hlc.h - the hybrid logical clock of versions (Kulkarni et al. 2014). The upper 48 bits are ms
 *  since 1970. The lower bits count on while the wall clock stops or goes back.
 */
#ifndef CARTWHEEL_HLC_H
#define CARTWHEEL_HLC_H

#include <stdint.h>

/*  The hybrid clock for a new event: after `seen`, and at or after the wall clock. */
uint64_t hlc_next (uint64_t wall_ms, uint64_t seen);
/*  Rounds a clock up to one that no other slot gets. That adds less than LIMIT_N ticks. */
uint64_t hlc_of_slot (uint64_t hlc, unsigned slot);
/*  The hybrid clock for a wall-clock time. The microseconds fill the lower bits. */
uint64_t hlc_at (uint64_t wall_ms, unsigned wall_us);
/*  Whether its time is so far ahead of the wall clock that one of the two clocks is wrong. */
bool hlc_is_ahead (uint64_t hlc, uint64_t wall_ms);

#endif
