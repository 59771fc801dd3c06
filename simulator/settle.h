/*  settle.h - the client that asks before the load and after it, and takes no for no answer.
 *
 *  Checkers: `ready` (nodes that are left in peace become a cluster, and one again after any fault; each says so in
 *  `status`), `hints-drained` (then no node holds a hint), `stuck` (and each slot answers reads), `answered` (at rest every request succeeds).
 */
#ifndef CARTWHEEL_SIM_SETTLE_H
#define CARTWHEEL_SIM_SETTLE_H

#include "random_clients.h"

/*  Sends the request to one node after the other until one answers (sim->answer). Returns false
 *  if none does, or if the key's only copy is damaged. */
bool settle_ask (sim_t *sim, request_spec_t *spec);

/*  Lets the nodes find each other, in a network that may lose, double and reorder. */
void settle_await_cluster (sim_t *sim);

/*  Asks each node that answers to compare no replicas, so that reads alone mend them. */
void settle_pause (sim_t *sim);
/*  Asks each node to go on with all background work. */
void settle_resume (sim_t *sim);

/*  Faults are over: lets them find each other again, and deliver their hints. */
void settle_await_peace (sim_t *sim);

#endif
