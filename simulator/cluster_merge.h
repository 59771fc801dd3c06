/*  cluster_merge.h - a second cluster of one node, which has acknowledged writes, and whose operator sends it into the first one
 *  (actors/gossip/merger.h).
 *
 *  The writes are put into its store before it starts, and into the history as acknowledged with w = 1: where it has gone
 *  over, `lost-write` wants them there. Until then nothing is asked of it that one node can grant.
 */
#ifndef CARTWHEEL_SIM_CLUSTER_MERGE_H
#define CARTWHEEL_SIM_CLUSTER_MERGE_H

#include "run.h"

/*  The node, which is about to start for the first time, will found a cluster of its own, with data. */
void cluster_merge_prepare (sim_t *sim, node_t *node);
/*  A member of the first cluster, to whom it is sent. */
const node_t *cluster_merge_host (sim_t *sim, const node_t *node);
/*  Whether it has gone over, with what it holds. From then on it knows the others as its seeds. */
bool cluster_merge_is_over (const sim_t *sim, node_t *node);

#endif
