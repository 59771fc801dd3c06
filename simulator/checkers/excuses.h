/*  excuses.h - tells whether a fault that explains a reply was in effect since the request was
 *  sent. It is not enough that the seed has drawn the fault.
 */
#ifndef CARTWHEEL_SIM_EXCUSES_H
#define CARTWHEEL_SIM_EXCUSES_H

#include "simulator/sim_state.h"

/*  Call after each step of the node. */
void excuses_watch (sim_t *sim, const node_t *self);

bool excuses_full_disk (const sim_t *sim, uint64_t since_us);
/*  Returns true if a disk has failed since `since_us`, if a copy of the key is damaged, or if a
 *  rebuild after damage is under way. */
bool excuses_bad_disk (sim_t *sim, uint32_t key, uint64_t since_us);

/*  Notes that a node serves a request with `time_ms` as the present time. */
void excuses_note_time (sim_t *sim, uint64_t time_ms);
/*  Returns true if such a time was ahead of the true time since `since_us` (wrong_clock.h). */
bool excuses_misled (const sim_t *sim, uint64_t since_us);

#endif
