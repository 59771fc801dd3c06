/*  join.h - other nodes join the cluster of this one, or are refused; and two clusters of one name
 *  meet.
 */
#ifndef CARTWHEEL_JOIN_H
#define CARTWHEEL_JOIN_H

#include "gossip_state.h"

/*  Another node asks whether there is a cluster, or answers that there is one. `nonce` is of the
 *  sender's process. */
void join_greet (gossip_t *self, const hello_t *hello, uint64_t nonce, effects_t *effects);
void join_greeting (gossip_t *self, const message_t *message, effects_t *effects);

/*  A node asks to join. An unknown node is admitted when it has answered a greeting.
 *
 *  The decision waits for fresh store_stats of the replica. The periodic ones may be a second old,
 *  and miss the cluster's first writes. The new node would then get its slots as READY without
 *  their data (placement_apply.c). The test bootstrap/a_cluster_with_data_takes_who_asks shows
 *  it. */
void join_ask (gossip_t *self, const message_t *message, effects_t *effects);
void join_decide (gossip_t *self, effects_t *effects);
/*  Welcomes the admitted nodes whose rows are in effect. */
void join_welcome (gossip_t *self, effects_t *effects);

#endif
