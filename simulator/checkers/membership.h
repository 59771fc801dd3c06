/*  membership.h - whether the cluster is what its operators made of it: the nodes that are to be members are, and no others, and
 *  the table of slots is as it should be among them.
 *
 *  Checker: `one-owner` (in a complete cluster each partition has the owners that the claim gives it, as many as there can
 *  be, and each node has its share).
 */
#ifndef CARTWHEEL_SIM_MEMBERSHIP_H
#define CARTWHEEL_SIM_MEMBERSHIP_H

#include "simulator/run.h"

/*  Whether the node is to be a member. */
bool membership_has (const node_t *node);
/*  How many are. */
uint32_t membership_count (const sim_t *sim);
/*  One of them, drawn. */
node_t *membership_draw (sim_t *sim, rng_t *rng);
/*  The first of them. */
const node_t *membership_first (const sim_t *sim);

/*  Whether nobody has the slot: its owner, if it has one, has left or is removed. */
bool membership_vacant (const sim_t *sim, size_t place);

/*  Whether they know each other as members that are up, and nobody else, all their tables are equal, and no slot is on its way. */
bool membership_complete (const sim_t *sim);
/*  Whether that is so, and each slot answers reads, in a version that is not older than its last loss asks for. */
bool membership_whole (const sim_t *sim);
/*  Whether each of them knows of each slot a version that is not older. */
bool membership_renewed (const sim_t *sim);
/*  Whether the gossip of each reaches every other. */
bool membership_united (const sim_t *sim);
/*  Whether each partition has the owners that the claim gives it: a slot that holds records waits some seconds, after its
 *  members have changed, before it begins to move. */
bool membership_shared (const sim_t *sim);

/*  From now on the cluster is complete: the load begins. */
void membership_found (sim_t *sim);
/*  In a complete cluster. */
void membership_check_shares (sim_t *sim);

#endif
