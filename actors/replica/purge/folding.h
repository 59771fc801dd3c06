/*  folding.h - the replica's part in folds of counts (core/key/counter_fold.h).
 *
 *  Each step of a fold is one purge (purge.h). At LOOK the owners name their actors, so all others
 *  are past. At PREPARE and CLEAR they have equal shares and marks of past actors, and no member
 *  has a hint. So no later form of such a share exists. At REMOVE each owner that still has them
 *  takes the step. Adds go on meanwhile, because they change only shares of present actors, or of
 *  the newest decider (core/key/decider.h).
 */
#ifndef CARTWHEEL_REPLICA_FOLDING_H
#define CARTWHEEL_REPLICA_FOLDING_H

#include "actors/replica/replica_state.h"

/*  Sets how many shares a counter may have, by the number of its owners. Call it at the start, and
 *  with each new ring: `cartwheel replicas` and regions give a key more owners than cluster/n. */
void folding_follow (replica_t *self);

/*  These two are a job (background_jobs.h). It makes the records WIDE that the census has found
 *  nearly full (records.h), if they want a fold. A full key refuses increments, so no write would
 *  do that. */
uint64_t folding_due_us (const replica_t *self);
int folding_walk (replica_t *self, uint64_t wall_ms);

/*  Whether a step is due for the key; `entry` then gets all but the key. `wait_ms` gets the time
 *  until the next look at an unchanged key, at most `delete/grace`. */
bool folding_look (replica_t *self, const object_t *object, uint64_t wall_ms, purge_entry_t *entry,
                   uint64_t *wait_ms);

/*  A step of the purge, at an owner. `held` gets whether it may continue. STORE_OK or
 *  STORE_FAILED. */
int folding_step (replica_t *self, purge_task_t *task, bool *held);

#endif
