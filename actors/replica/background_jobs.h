/*  background_jobs.h - the table of background jobs that the replica starts by itself.
 *
 *  A job has two functions. The first returns when the job next has work: 0 means now, and
 *  UINT64_MAX never. The second runs one slice, and returns STORE_OK, STORE_FAILED, or STORE_COLD
 *  if it made no progress because a page is not in memory. All jobs then wait for that read.
 *
 *  Work that other actors request waits in backlog.h instead. budget.h limits both kinds.
 */
#ifndef CARTWHEEL_REPLICA_BACKGROUND_JOBS_H
#define CARTWHEEL_REPLICA_BACKGROUND_JOBS_H

#include "replica_state.h"

/*  Sets the timer for the next slice. At a tick, it first runs a slice of each job that is due. */
void background_jobs_run (replica_t *self, const event_t *event);

#endif
