/*  last_write_wins.h - checks runs with that policy.
 *
 *  The winner depends on clocks, which jump. So the times of writes are read from the stores,
 *  and history.h says which write had seen which.
 *
 *  Checkers: `newest`: at rest a key has its newest acknowledged write, by clock and dot, or a
 *  newer unacknowledged one. `overtaken`: no write wins over an acknowledged write that had seen
 *  it, whatever the clocks say.
 */
#ifndef CARTWHEEL_SIM_LAST_WRITE_WINS_H
#define CARTWHEEL_SIM_LAST_WRITE_WINS_H

#include "simulator/sim_state.h"

/*  The change of a mint: a put, or under last-write-wins also a delete. NO_CHANGE if it is
 *  unknown. */
uint32_t last_write_wins_change (const sim_t *sim, const mint_t *mint);

/*  At rest: checks the values of the key. */
void last_write_wins_check (sim_t *sim, uint32_t key, const uint64_t *values);

#endif
