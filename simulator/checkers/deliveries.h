/*  deliveries.h - checks that a write needs no repair to reach its owners.
 *
 *  Checker `delivered`: an acknowledged put reaches each owner through its coordinator or a hint.
 *  A slot is exempt if a copy for it was refused or dropped. All slots are if the coordinator ended
 *  or lost mail during the put, or a disk that had the put was lost. So is a slot that opened while
 *  only fallbacks had the put.
 */
#ifndef CARTWHEEL_SIM_DELIVERIES_H
#define CARTWHEEL_SIM_DELIVERIES_H

#include "simulator/sim_state.h"

/*  No hint stands in for a hint, or for a coordinator's own copy. If the message is one of these,
 *  adds `step` to the `dropped` copies of each put in it. */
void deliveries_count (sim_t *sim, const node_t *self, const message_t *message, int step);
/*  Call before the replica's step with the message. */
void deliveries_arrive (sim_t *sim, const message_t *message);
/*  Call after the replica's step with the message, which it may have refused. */
void deliveries_stored (sim_t *sim, const node_t *self, const message_t *message);
/*  The node's coordinator cannot finish the puts that it is working on. */
void deliveries_interrupt (sim_t *sim, const node_t *self);

/*  Call when all hints are delivered, before any read. */
void deliveries_check (sim_t *sim);

#endif
