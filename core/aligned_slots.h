/*  aligned_slots.h - deals each node's slots to its shards (machines.h).
 *
 *  The partition alone decides which of K shards gets a slot. So a shard shares its keys with one
 *  shard of each other node that has K, and the messages between them travel in fuller bundles.
 *  A further shard takes an equal part from each of the others, and no other slot moves.
 */
#ifndef CARTWHEEL_ALIGNED_SLOTS_H
#define CARTWHEEL_ALIGNED_SLOTS_H

#include "messages/codec.h"

/*  `owners` is as in claim_follow, and names only first shards. Replaces each by the shard of that
 *  node which is to own the slot. Only shards that are joining or up get one. */
void aligned_slots_deal (uint32_t partitions, uint8_t n, const member_list_t *members,
                         uint64_t *owners);

#endif
