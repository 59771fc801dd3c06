/*  counts.h - compares counts with the replies to their adds.
 *
 *  Checker `counted`: an add that was answered `ok` is in the count once. An add that was refused
 *  at each try is not in it. Any other add is in it at most once. So is an add that has lost w
 *  disks (lost_disks.h).
 */
#ifndef CARTWHEEL_SIM_COUNTS_H
#define CARTWHEEL_SIM_COUNTS_H

#include "simulator/sim_state.h"

/*  Checks and records the reply to an add. */
void counts_answer (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame);

/*  Judges a key's count. It must have each strict add that was acknowledged before `since_us` and
 *  meets the read's scope; with COUNTS_AT_REST, each acknowledged add. */
#define COUNTS_AT_REST UINT64_MAX
void counts_check (sim_t *sim, uint32_t key, int64_t count, uint64_t since_us, locality_t scope);

/*  Notes that a disk has lost the key's increments whose digits are set in `adds`. `unnoticed` has
 *  the LOSS_ bits (lost_disks.h) by which the disk's node may still answer reads. */
void counts_lose (sim_t *sim, uint32_t key, uint64_t adds, uint8_t unnoticed);
/*  The owners of the key are equal: earlier losses do not count any more. */
void counts_settle (sim_t *sim, uint32_t key);
/*  Whether a loss counts against some add. */
bool counts_at_risk (const sim_t *sim);

#endif
