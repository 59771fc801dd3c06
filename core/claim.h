/*  claim.h - which node should own which slot. This is a pure function of the members, so every
 *  node computes the same target by itself (Dynamo 6.2, strategy 3; algorithms.md has the
 *  alternatives).
 *
 *  The members are folded in the order in which they joined. Each step moves as few slots as it
 *  can, and gives every node its share by weight as far as that is feasible. While there are enough
 *  zones, the replicas of a partition stay in distinct zones. Once the cluster spreads them over
 *  machines (machines.h), the same holds for those. Zones come first, and weights last.
 *
 *  The fold knows only the first shard of a node. Its slots are then dealt to all its shards.
 */
#ifndef CARTWHEEL_CLAIM_H
#define CARTWHEEL_CLAIM_H

#include "messages/codec.h"

/*  An incremental claim. If the membership log only grew at its end, as after a join or a leave,
 *  each new entry costs O(partitions * n + members * log (members)). Otherwise a call costs
 *  O(members * (partitions * n + members * log (members))). */
typedef struct claim claim_t;

claim_t *claim_new (uint32_t partitions, uint8_t n);
void claim_destroy (claim_t **self_p);
/*  Fills `owners` (partitions * n, at partition * n + slot) with node ids. With fewer than n
 *  members some slots get 0. Only members that are joining or up hold slots. */
void claim_follow (claim_t *self, const member_list_t *members, uint64_t *owners);

#endif
