/*  settle.h - a client that waits for the cluster before and after the load. Checkers:
 *
 *  - `ready`: without faults the nodes form one cluster, and each reports that in `status`.
 *  - `hints-drained`: then no node holds a hint.
 *  - `stuck`: then each slot answers reads.
 *  - `answered`: at rest every request succeeds.
 */
#ifndef CARTWHEEL_SIM_SETTLE_H
#define CARTWHEEL_SIM_SETTLE_H

#include "random_clients.h"

/*  Sends the request to the node once. Returns the status, or STATUS_COUNT if no answer comes. */
status_t settle_try (sim_t *sim, request_spec_t *spec, const node_t *node);

/*  Sends the request to one node after the other until one answers (sim->answer). Returns false
 *  if none does, or if the key's only copy is damaged. */
bool settle_ask (sim_t *sim, request_spec_t *spec);

/*  Asks a node for its `status`, which the caller clears. Returns false if that fails. */
bool settle_status (sim_t *sim, const node_t *node, status_reply_t *status);

/*  Waits until the nodes form a cluster. Frames may still be lost, doubled and reordered. */
void settle_await_cluster (sim_t *sim);

/*  Pauses anti-entropy on each node that answers, so that only reads repair replicas. */
void settle_pause (sim_t *sim);
/*  Resumes all background work on each node. */
void settle_resume (sim_t *sim);

/*  After the faults: waits until the nodes reach each other and have delivered their hints. */
void settle_await_peace (sim_t *sim);

#endif
