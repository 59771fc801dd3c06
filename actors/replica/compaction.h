/*  compaction.h - gives the space of deleted records back to the file system, by store_compact.
 *
 *  A compaction begins at an operator's `compact`. It also begins by itself, once deletes have
 *  slowed down: if half of a database's records are gone, or if some are gone and the disk is still
 *  full. In the first case it copies less than was deleted. It also waits for the end of a delivery
 *  of hints then, because it would copy hints that are about to go.
 *
 *  A copy also compresses or expands the records (store_compression). If the disk has no room for
 *  an expanded one, the compaction counts as failed, so that a script does not go on to downgrade.
 */
#ifndef CARTWHEEL_COMPACTION_H
#define CARTWHEEL_COMPACTION_H

#include "replica_state.h"

/*  A delegated `compact`: begins a compaction unless it only watches, and tells the progress. */
void compaction_delegated (replica_t *self, const message_t *message);
/*  Begins a compaction if one is worth it. Call it after each batch. */
void compaction_consider (replica_t *self);

/*  These two run a compaction as a job (background_jobs.h). */
uint64_t compaction_due_us (const replica_t *self);
int compaction_walk (replica_t *self, uint64_t wall_ms);

#endif
