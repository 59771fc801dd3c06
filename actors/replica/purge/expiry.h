/*  expiry.h - removes values that have ended, with no message between nodes.
 *
 *  A coordinator hides values that have ended by its own clock (core/key/view.h). The owners
 *  remove them by the slowest clock of all members. Otherwise one node whose clock is an hour ahead
 *  would end all sessions early. The context stays, so all owners make the same delete, and a
 *  tombstone remains. They remove values at each full period of that clock, so their Merkle trees
 *  differ only briefly. Nothing is removed until each member has reported its time, or from a
 *  partition that moves or is rebuilt. If a member that is away causes this, the log and `status`
 *  name it.
 */
#ifndef CARTWHEEL_REPLICA_EXPIRY_H
#define CARTWHEEL_REPLICA_EXPIRY_H

#include "actors/replica/replica_state.h"

constexpr uint64_t EXPIRY_PERIOD_MS = 60'000;

/*  Returns the time up to which expired keys may be removed: one period before the slowest clock. A
 *  purge removes them (purge.h), because an owner may have missed a renewal. */
uint64_t expiry_keys_until_ms (const replica_t *self, uint64_t wall_ms);
/*  The last step of that purge, at an owner whose key still has the entry's state. STORE_OK or
 *  STORE_FAILED. */
int expiry_end_key (replica_t *self, const purge_task_t *task);

/*  These two run the removal of expired values as a job (background_jobs.h). */
uint64_t expiry_due_us (const replica_t *self);
int expiry_walk (replica_t *self, uint64_t wall_ms);

#endif
