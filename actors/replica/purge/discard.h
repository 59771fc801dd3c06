/*  discard.h - lists and deletes the records of partitions in which this node has no slot.
 *
 *  Anti-entropy requests the deletion (cleanup.h) once an owner has all of those records.
 */
#ifndef CARTWHEEL_DISCARD_H
#define CARTWHEEL_DISCARD_H

#include "actors/replica/replica_state.h"

/*  These answer list_orphans and discard from this node's anti-entropy. They return STORE_OK, or
 *  STORE_COLD or STORE_FAILED without an answer. */
int discard_list (replica_t *self, const message_t *message);
int discard_partition (replica_t *self, const message_t *message);

#endif
