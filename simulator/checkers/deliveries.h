/*  deliveries.h - checks that a write needs no repair to reach its owners.
 *
 *  Checker `delivered`: an acknowledged put reaches each owner through its coordinator or a hint.
 *  A slot is exempt if a copy for it was refused or dropped. So is a slot that the coordinator did
 *  not know, if it opened before an owner had the put. All slots are exempt if the coordinator
 *  stopped or lost messages during the put, or if a disk has lost the put or a hint of it.
 */
#ifndef CARTWHEEL_SIM_DELIVERIES_H
#define CARTWHEEL_SIM_DELIVERIES_H

#include "simulator/sim_state.h"

/*  If a hint or a coordinator's own copy is dropped, no further hint makes up for it. If the
 *  message is such a copy, this function adds `step` to `dropped` of each put in it. */
void deliveries_count (sim_t *sim, const node_t *self, const message_t *message, int step);
/*  Call before the replica's step with the message. */
void deliveries_arrive (sim_t *sim, const message_t *message);
/*  Call at the put's first `ok`. */
void deliveries_acknowledged (sim_t *sim, const node_t *coordinator, past_write_t *put);
/*  Call after the replica's step with the message, which it may have refused. */
void deliveries_stored (sim_t *sim, const node_t *self, const message_t *message);
/*  Notes that the node's coordinator cannot finish the puts that it is working on. */
void deliveries_interrupt (sim_t *sim, const node_t *self);

/*  Call when all hints are delivered, before any read. */
void deliveries_check (sim_t *sim);

#endif
