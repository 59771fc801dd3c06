/*  remote_links.h - what waits for the links between regions, and what crosses them. Checkers:
 *
 *  - `available`: if only those links fail, a local request succeeds. A floor or a ticket may need
 *    another region.
 *  - `local`: it does so sooner than a frame could come back.
 *  - `crosses-once`: without faults, a write is sent to each remote region at most 1.3 times.
 *  - `near-rebuild`: a replaced disk is rebuilt without the remote owners.
 *  - `far-purge`: a purge has asked each member of each region, so a cut keeps tombstones.
 */
#ifndef CARTWHEEL_SIM_REMOTE_LINKS_H
#define CARTWHEEL_SIM_REMOTE_LINKS_H

#include "simulator/sim_state.h"

void remote_links_sent (sim_t *sim, const node_t *self, const node_t *to, const message_t *message);
void remote_links_answered (sim_t *sim, uint32_t attempt, status_t status);
/*  At the end of a run. */
void remote_links_check (sim_t *sim);

/*  Grades the time of a local request for the measure `local`. */
grade_t remote_links_grade (const sim_t *sim, uint64_t took_us);

#endif
