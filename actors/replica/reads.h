/*  reads.h - reads of the replica's records, and what happens when a record is damaged.
 *
 *  If other nodes own slots of the partition, this node rebuilds the slot from them, and drops the
 *  damaged record once the rebuild has begun (damage.h). Until then it refuses requests for the
 *  record, and never reports it as absent.
 *
 *  If no other node has a copy, a state that reports the loss replaces the record
 *  (object_make_damaged). A get of the key fails, a put or delete replaces that state, and it moves
 *  with the slot.
 *
 *  If all other owners are being rebuilt, both happen. A get ignores the state as soon as there is
 *  a value.
 */
#ifndef CARTWHEEL_REPLICA_READS_H
#define CARTWHEEL_REPLICA_READS_H

#include "replica_state.h"

/*  Reads the record of a key in slot `slot`, or its hint. Returns as records_load does; for a
 *  damaged record, as reads_damaged does. */
int reads_load (replica_t *self, place_t place, uint8_t slot, bool hint, stored_t *record);

/*  Calls reads_load for this node's slot of the partition. If the node has none, damage is not
 *  handled, because cleanup drops the record anyway. */
int reads_load_own (replica_t *self, place_t place, stored_t *record);

/*  Handles a damaged record. RECORDS_DAMAGED: refuse the request; gossip was told. STORE_ABSENT:
 *  the record was deleted, because another node has it or the slot is being rebuilt. STORE_OK:
 *  `record` is the state that replaces it. STORE_FAILED. */
int reads_damaged (replica_t *self, place_t place, uint8_t slot, bool hint, stored_t *record);

/*  Deletes damaged hints. The slot's owner gets the keys from other replicas, or a report of the
 *  loss if there are none. Takes the list. Returns STORE_OK or STORE_FAILED. */
int reads_lose_hints (replica_t *self, damaged_hints_t *damaged);

/*  Drops damaged records of slots whose rebuild has begun. Returns STORE_OK or STORE_FAILED. */
int reads_settle (replica_t *self);

#endif
