/*  membership.h - checks that the cluster has exactly the members that its operators intend, and
 *  that they own the right slots.
 *
 *  Checker `one-owner`: in a complete cluster each partition has the owners that the claim names,
 *  as many as possible, and each node has its share.
 */
#ifndef CARTWHEEL_SIM_MEMBERSHIP_H
#define CARTWHEEL_SIM_MEMBERSHIP_H

#include "simulator/sim_state.h"

/*  Whether the node is meant to be a member. */
bool membership_has (const node_t *node);
/*  The number of such nodes. */
uint32_t membership_count (const sim_t *sim);
/*  Here and in membership_near, the shards of a node count once. */
uint32_t membership_nodes (const sim_t *sim);
/*  The number of members in the node's region. */
uint32_t membership_near (const sim_t *sim, const node_t *node);
/*  The node's region_id. */
uint32_t membership_region (const node_t *node);
/*  A random node among those that membership_count counts. */
node_t *membership_draw (sim_t *sim, rng_t *rng);
/*  The first node among those that membership_count counts. */
const node_t *membership_first (const sim_t *sim);

/*  Whether the slot has no owner, or its owner has left or was removed. */
bool membership_vacant (const sim_t *sim, size_t place);

/*  Whether the members know exactly each other, all as up, their tables are equal, and no slot
 *  moves. */
bool membership_complete (const sim_t *sim);
/*  Returns a slot that is not ready in the view of some member, or NULL. */
const slot_t *membership_unready (const sim_t *sim);
/*  Whether the cluster is complete, and each slot answers reads in a version from after its last
 *  loss. */
bool membership_whole (const sim_t *sim);
/*  Whether each member knows, for each slot, a version from after its last loss. */
bool membership_renewed (const sim_t *sim);
/*  Whether the gossip of each member reaches all others. */
bool membership_united (const sim_t *sim);
/*  Whether each partition has the owners that the claim names. After the members change, a slot
 *  with records waits some seconds before it moves. */
bool membership_shared (const sim_t *sim);

/*  Records the complete cluster, before the load begins. */
void membership_found (sim_t *sim);
/*  Checks owners and shares in a complete cluster. */
void membership_check_shares (sim_t *sim);

/*  The n that the first member wants. */
uint8_t membership_replicas (const sim_t *sim);

#endif
