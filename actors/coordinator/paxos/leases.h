/*  leases.h - lets the gateways read and write a hot key one after another, instead of defeating
 *  each other. The op `turn` gives a *turn*, an advisory lease: nothing is stored, and no request
 *  needs one.
 *
 *  One owner is the key's *keeper*, and has its line (lease_queue.h). That is the first owner that
 *  answers, in an order that all regions share. In a single region, it is the node at which the
 *  gateways gather (client/routing/owners.h). Any other node passes a request on, through the
 *  keeper's replica. It repeats an ask until the answer comes, so a message or the whole line may
 *  be lost.
 *
 *  An ask ends without a turn at its deadline, if the line is full, if no owner can be the keeper,
 *  or if the key has no majority.
 */
#ifndef CARTWHEEL_LEASES_H
#define CARTWHEEL_LEASES_H

#include "actors/coordinator/coordinator_state.h"

/*  Copies the arguments of a `turn`. */
void leases_read (operation_t *operation, const request_t *request);

/*  Begins a `turn`, or handles its tick. */
step_t leases_advance (coordinator_t *self, operation_t *operation);

/*  Takes a MESSAGE_turn from the replica here. */
void leases_take (coordinator_t *self, const turn_t *turn);

/*  Returns true if a conditional write has to let the lessee's go first. It then gets a tick. */
bool leases_defer (coordinator_t *self, operation_t *write);

#endif
