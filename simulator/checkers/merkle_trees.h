/*  merkle_trees.h - asks each replica for the roots of its trees, and recomputes them from its
 *  store.
 *
 *  Checker `tree`: the trees that a replica compares with others match its records.
 */
#ifndef CARTWHEEL_SIM_MERKLE_TREES_H
#define CARTWHEEL_SIM_MERKLE_TREES_H

#include "simulator/sim_state.h"

/*  At rest: asks all replicas, and waits for their replies. */
void merkle_trees_check (sim_t *sim);
/*  Checks a replica's reply. */
void merkle_trees_judge (sim_t *sim, node_t *self, const roots_reply_t *reply);

#endif
