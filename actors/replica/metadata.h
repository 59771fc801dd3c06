/*  metadata.h - the rows of ring and membership that the replica writes down and applies at once:
 *  rows that gossip persists, slots that are given away, and fences.
 *
 *  A fence is the set of newer rows that a node sends when it rebuilds a slot of the partition. The
 *  replica applies them and writes them to disk before it sends its data. So it refuses later
 *  requests that use older rows, and the copy misses none of their writes. Rows that no snapshot
 *  has yet are remembered: an older snapshot or row does not replace them.
 */
#ifndef CARTWHEEL_METADATA_H
#define CARTWHEEL_METADATA_H

#include "replica_state.h"

/*  Each handles the message of that name from this node's gossip. */
void metadata_load (replica_t *self, const message_t *message);
void metadata_persist (replica_t *self, const message_t *message);
void metadata_snapshot (replica_t *self, const message_t *message);

/*  Applies the partition's rows that are newer than the ring's, except rows of this node's slots,
 *  which only its gossip writes. The rows are in the open batch; a reply that depends on them waits
 *  for the flush (commit_queue_add). Returns STORE_OK or STORE_FAILED. */
int metadata_fence (replica_t *self, uint32_t partition, const slot_list_t *rows);

#endif
