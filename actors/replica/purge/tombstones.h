/*  tombstones.h - a replica's four steps of a purge in steps (antientropy/purge.h), and the tests
 *  that a purge by age shares with them.
 *
 *  LOOK and PREPARE check that each owner can prune the key's context (pruning.h), or fold its
 *  counts (folding.h). After LIMIT_PURGE_WAIT_MS, all earlier messages are too old. CLEAR then
 *  checks on each member that no hint and no other copy of the key is there or on its way. REMOVE
 *  changes the record. Each answer waits for a flush, in every durability: a deleted hint that
 *  returns after a crash would restore what the context covered.
 *
 *  Folders before 0.8.0 may have tombstones that such a purge has flagged STABLE. This node removes
 *  the flags, because a STABLE record is in no Merkle tree.
 */
#ifndef CARTWHEEL_TOMBSTONES_H
#define CARTWHEEL_TOMBSTONES_H

#include "actors/replica/replica_state.h"

constexpr uint64_t TOMBSTONES_STEP_BYTES = 512; /* of log, for the step of one key */

/*  Answers a purge. STORE_OK; or, without an answer, STORE_FAILED or STORE_COLD. After STORE_COLD
 *  no record has changed. */
int tombstones_purge (replica_t *self, const event_t *event);

/*  Whether the partition is calm and the sender's ring is current, so that a step is allowed. */
bool tombstones_may_step (const replica_t *self, const purge_t *purge);
/*  Sets `clear` if nothing of the key is here but its record in `slot`, which is -1 on a node that
 *  is no owner. STORE_OK or STORE_FAILED. */
int tombstones_has_no_copy (replica_t *self, place_t place, int slot, bool *clear);

/*  Whether the partition's tree omits STABLE tombstones that a rebuild or a move must see. */
bool tombstones_hidden (const replica_t *self, uint32_t partition);

/*  These two run the *fix-ups*, which remove STABLE flags and wrong dates, as a job
 *  (background_jobs.h). If a brief tombstone is dated more than `delete/grace` ahead, the clocks
 *  were wrong. It becomes an ordinary one, whose grace begins anew. A key that was postponed so far
 *  gets its expiry time back. */
uint64_t tombstones_due_us (const replica_t *self);
int tombstones_walk (replica_t *self, uint64_t wall_ms);

void tombstones_clear (tombstones_t *self);

#endif
