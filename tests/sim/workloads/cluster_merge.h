/*  cluster_merge.h - a second cluster of one node has acknowledged writes, and its operator merges
 *  it into the first cluster (actors/gossip/join/join_merge.h).
 *
 *  The writes are put into its store before it starts, and into the history as acknowledged with w
 *  = 1. After the merge, the checker `lost-write` requires them. Clients of such a run use no
 *  quorum that one node can meet.
 */
#ifndef CARTWHEEL_SIM_CLUSTER_MERGE_H
#define CARTWHEEL_SIM_CLUSTER_MERGE_H

#include "simulator/operator.h"

/*  The script of a RECONFIG_JOIN with `merges`. */
extern const operator_script_t cluster_merge_script;

#endif
