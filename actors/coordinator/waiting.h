/*  waiting.h - begins a checked operation, and holds it back in the first moment of a start.
 *
 *  A node's port opens before gossip has read the folder, or has found a cluster. Then the other
 *  members have yet to answer, and slots may be vacant or in doubt. A client cannot tell that from
 *  a lasting fault, so the node waits for all clients alike.
 *
 *  A waiting operation has its place in the table, so limits/in_flight and the memory budget bound
 *  them. A write has asked no replica yet. warmup.h has the conditions that concern the owners.
 *
 *  A request waits for up to 7/8 of its `timeout`, a `status` for 0.25 s at most, and a `ping` not
 *  at all. The start includes up to 6 s in which the node waits for the other owners. A new node
 *  also waits up to 10 s to find its cluster.
 */
#ifndef CARTWHEEL_COORDINATOR_WAITING_H
#define CARTWHEEL_COORDINATOR_WAITING_H

#include "coordinator_state.h"

/*  Starts the op's own state machine, refuses the operation, or postpones it. An operation in
 *  PHASE_WAITING comes here again when it is due. */
step_t waiting_begin (coordinator_t *self, operation_t *operation);

/*  Takes gossip's report that this node is in no cluster. */
void waiting_no_cluster (coordinator_t *self, const no_cluster_t *news);

#endif
