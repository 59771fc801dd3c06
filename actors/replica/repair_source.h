/*  repair_source.h - serves anti-entropy with Merkle hashes, the keys of leaves, and states (Dynamo
 *  4.7; core/merkle.h).
 *
 *  It serves this node's slots, once the census has built the trees. A slot that is being rebuilt
 *  is served too, so that rebuilds cannot wait for each other in a circle. Each answer is bounded;
 *  the requester asks again for the rest. A `branches` may carry a fence (metadata.h). The hashes
 *  are then read after the fence applies, and sent after it is on disk.
 */
#ifndef CARTWHEEL_REPAIR_SOURCE_H
#define CARTWHEEL_REPAIR_SOURCE_H

#include "replica_state.h"

void repair_source_roots (replica_t *self, const message_t *message);
void repair_source_branches (replica_t *self, const message_t *message);
/*  Returns STORE_OK, or STORE_COLD or STORE_FAILED without an answer. */
int repair_source_leaves (replica_t *self, const message_t *message);
/*  Returns like repair_source_leaves, or BACKLOG_AGAIN: it copies a few states in each call, and
 *  the task keeps them. */
int repair_source_fetch (replica_t *self, task_t *task);

#endif
