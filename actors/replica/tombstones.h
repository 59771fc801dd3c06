/*  tombstones.h - the replica's part in purges: it finds tombstones that are old enough, and
 *  carries out the steps that the owner of the partition's first filled slot requests (purge.h has
 *  the steps, and why).
 *
 *  LOOK compares a record with the tombstone, and removes the mark of an earlier try. PREPARE marks
 *  an unchanged tombstone STABLE: it leaves the Merkle tree, so replicas with and without it do not
 *  differ. Any change of the record removes the mark. CLEAR checks that no hint and no other copy
 *  of the key is here or on its way. REMOVE deletes the record if it is still STABLE.
 *
 *  Each answer waits for a flush, in every durability: a deleted hint that returns after a crash
 *  would restore what the tombstone covered. Unused marks go after two minutes, and at once before
 *  a rebuild or a move.
 */
#ifndef CARTWHEEL_TOMBSTONES_H
#define CARTWHEEL_TOMBSTONES_H

#include "replica_state.h"

/*  Answer a purge, and aged. STORE_OK; or, without an answer, STORE_FAILED or STORE_COLD. After
 *  STORE_COLD no record has changed. */
int tombstones_purge (replica_t *self, const event_t *event, effects_t *effects);
int tombstones_list (replica_t *self, const event_t *event, effects_t *effects);

/*  Whether the partition's tree omits STABLE tombstones that a rebuild or a move must see. */
bool tombstones_hidden (const replica_t *self, uint32_t partition);

/*  These two run the removal of the tombstones' purge flags as a job (jobs.h). */
uint64_t tombstones_due_us (const replica_t *self);
int tombstones_walk (replica_t *self, uint64_t wall_ms, effects_t *effects);

void tombstones_clear (tombstones_t *self);

#endif
