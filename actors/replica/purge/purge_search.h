/*  purge_search.h - finds the records that are due for a purge (antientropy/purge.h).
 *
 *  The owner of a partition's first filled slot finds all of them. Expired keys and brief
 *  tombstones (records.h) are found by the other owners too, a little later. The first owner may
 *  have missed the key, or may have its tombstone without knowing that it is brief.
 */
#ifndef CARTWHEEL_REPLICA_PURGE_SEARCH_H
#define CARTWHEEL_REPLICA_PURGE_SEARCH_H

#include "actors/replica/replica_state.h"

/*  Runs the next slice of the task's list_tombstones, and sends each reply that is complete.
 *  STORE_OK after the last one, BACKLOG_AGAIN, STORE_COLD or STORE_FAILED. */
int purge_search_slice (replica_t *self, task_t *task, uint64_t wall_ms);

#endif
