/*  ring.h - overhears what the roles of a node tell each other about the ring, and who is asked to mint what.
 *
 *  Checkers: `one-owner` (two nodes never go by owning the same slot, a version of a slot has one owner whoever speaks of it,
 *  and in a complete cluster none owns two of a partition and each has its share), `unmoved` (no fault moves a slot of a complete cluster), `kept-ring` (a replica
 *  recalls what it said it had persisted). `two-clusters` (once there is a cluster, no node is in another of its name).
 */
#ifndef CARTWHEEL_SIM_RING_H
#define CARTWHEEL_SIM_RING_H

#include "simulator/run.h"

void witness_start (sim_t *sim);
void witness_clear (sim_t *sim);

/*  A role of the node is about to take the message. */
void witness_taken (sim_t *sim, node_t *self, role_id_t role, const message_t *message);
/*  A role of the node sends the message to `to`, which may be the node itself. */
void witness_said (sim_t *sim, node_t *self, role_id_t role, const node_t *to,
                   const message_t *message);
/*  The process has ended. */
void witness_ended (node_t *self);

/*  The node's folder is not what it was: nothing that it said it had persisted counts any more. */
void witness_forget (sim_t *sim, node_t *self);

#endif
