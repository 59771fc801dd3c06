/*  excuses.h - whether a fault that explains a reply was in effect since a request was sent. That a
 *  seed has drawn the fault explains nothing.
 */
#ifndef CARTWHEEL_SIM_EXCUSES_H
#define CARTWHEEL_SIM_EXCUSES_H

#include "simulator/sim_state.h"

/*  Call after each step of the node. */
void excuses_watch (sim_t *sim, const node_t *self);

bool excuses_full_disk (const sim_t *sim, uint64_t since_us);
bool excuses_wrong_clock (const sim_t *sim, uint64_t since_us);
/*  A disk has failed, or a copy of the key is damaged or being rebuilt after damage. */
bool excuses_bad_disk (sim_t *sim, uint32_t key, uint64_t since_us);

/*  A node serves a request by this time. */
void excuses_note_time (sim_t *sim, uint64_t time_ms);
/*  Whether such a time was ahead since then. wrong_clock.h says when that may be. */
bool excuses_misled (const sim_t *sim, uint64_t since_us);

#endif
