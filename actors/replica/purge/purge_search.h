/*  purge_search.h - finds the records that are due for a purge (antientropy/purge.h).
 *
 *  The owner of a partition's first filled slot finds all of them. Expired keys and brief
 *  tombstones (records.h) are found by the other owners too, a little later. The first owner may
 *  have missed the key, or may have its tombstone without knowing that it is brief.
 *
 *  - The grace counts from the time at which a node first saw the tombstone, by its own clock. If
 *    that time is in the future or before 2020, the grace begins again.
 *  - Expiry times count by the slowest clock of all members.
 *  - If all clocks were ahead when a key with an expiry time was deleted or expired, its tombstone
 *    stays until that time has come. If that time is over `delete/grace` ahead, the grace begins
 *    again.
 *  - If an owner has missed a change of the expiry time before the delete, the later time counts.
 */
#ifndef CARTWHEEL_REPLICA_PURGE_SEARCH_H
#define CARTWHEEL_REPLICA_PURGE_SEARCH_H

#include "actors/replica/replica_state.h"

/*  Runs the next slice of the task's list_tombstones, and sends each reply that is complete.
 *  STORE_OK after the last one, BACKLOG_AGAIN, STORE_COLD or STORE_FAILED. */
int purge_search_slice (replica_t *self, task_t *task, uint64_t wall_ms);

#endif
