/*  ownership.h - observes a node's messages about the ring, and requests to mint. Checkers:
 *
 *  - `one-owner`: no two nodes act as owner of one slot. In a complete cluster each node has its
 *    share, and at most one slot of a partition.
 *  - `unmoved`: no fault moves a slot.
 *  - `kept-ring`: a replica loads the rows that it has persisted.
 *  - `two-clusters`: once there is a cluster, no node is in another one of its name.
 */
#ifndef CARTWHEEL_SIM_OWNERSHIP_H
#define CARTWHEEL_SIM_OWNERSHIP_H

#include "simulator/sim_state.h"

void ownership_start (sim_t *sim);
void ownership_clear (sim_t *sim);

/*  A role of the node is about to take the message. */
void ownership_taken (sim_t *sim, node_t *self, role_id_t role, const message_t *message);
/*  A role of the node sends the message to `to`, which may be the node itself. */
void ownership_said (sim_t *sim, node_t *self, role_id_t role, const node_t *to,
                     const message_t *message);
/*  The process has ended. */
void ownership_ended (node_t *self);

/*  The node's folder was replaced: forgets the rows that the node had persisted. */
void ownership_forget (sim_t *sim, node_t *self);

#endif
