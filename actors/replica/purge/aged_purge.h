/*  aged_purge.h - a replica's steps of a purge by age (antientropy/purge.h).
 *
 *  CONFIRM changes no record. A member confirms a key if it has no hint of it and none in flight
 *  (aging.h). An owner must also have had this very state long enough, or have no record at all. A
 *  member that is no owner must have no record. It is first asked without keys, and confirms the
 *  whole partition if it has nothing of it.
 *
 *  DROP deletes a tombstone, ends an expired key or compacts a context, if the state is unchanged.
 *  Its answer waits for no flush: after a crash, the record only needs another purge.
 *
 *  An owner that has missed a renewal dates a brief tombstone too early. If another owner's date is
 *  still ahead (PURGE_NOT_DUE), the leader sends itself DEFER, which dates its tombstone anew. So
 *  it asks again after a minute, and does not report the key as overdue.
 */
#ifndef CARTWHEEL_REPLICA_AGED_PURGE_H
#define CARTWHEEL_REPLICA_AGED_PURGE_H

#include "actors/replica/replica_state.h"

/*  Takes the step for the next few keys of the task's `purge`, and answers after the last one.
 *  STORE_OK, BACKLOG_AGAIN, STORE_COLD or STORE_FAILED. */
int aged_purge_slice (replica_t *self, task_t *task, uint64_t wall_ms);

#endif
