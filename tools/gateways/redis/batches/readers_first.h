/*  readers_first.h - lets the readers of a large key pass its writers, for a bounded time.
 *
 *  A write of one item costs the whole key, and a read of an unchanged key costs little. If each
 *  batch took all commands, each read would wait for a write, and few writers would share one. So
 *  after a write, the *readers' time* begins, and lasts as long as that write has taken. Only reads
 *  run in it, and only those that follow no write of their own connection. The writes that they
 *  pass are concurrent with them, so no promise changes.
 *
 *  That time ends early when only writers wait. It is shorter or absent if the writers have waited
 *  long. Small keys, exact keys and keys without readers have none. A gateway keeps the key's turn
 *  meanwhile (key_turn.h), because another one's write would make the reads dear again.
 */
#ifndef CARTWHEEL_READERS_FIRST_H
#define CARTWHEEL_READERS_FIRST_H

#include "batch.h"

/*  Takes the `ok` of the batch's write. */
void readers_first_note_write (const batch_t *batch);
/*  Like ordering_plan, but in the readers' time it plans only reads. It may also set a rest. */
size_t readers_first_plan (job_queue_t *queue, method_t *method);

#endif
