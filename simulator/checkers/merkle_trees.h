/*  merkle_trees.h - asks each replica for the roots of its trees, and counts them up again from its store.
 *
 *  Checker: `tree` (what a replica compares with others is what it holds).
 */
#ifndef CARTWHEEL_SIM_MERKLE_TREES_H
#define CARTWHEEL_SIM_MERKLE_TREES_H

#include "simulator/run.h"

/*  At rest: asks all of them, and waits for what they say. */
void merkle_trees_check (sim_t *sim);
/*  A replica answers. */
void merkle_trees_judge (sim_t *sim, node_t *self, const roots_reply_t *reply);

#endif
