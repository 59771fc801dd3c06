/*  batcher.h - runs the commands of each key in their order, many at a time.
 *
 *  A key with waiting jobs has one *batch* under way. It reads the key, runs on a copy the
 *  jobs that came before that read, writes the difference in one request, and then finishes them.
 *  So a hot key costs two requests however many clients want it, and one by fast_path.h. README.md
 *  has the further rules.
 */
#ifndef CARTWHEEL_BATCHER_H
#define CARTWHEEL_BATCHER_H

#include "tools/gateways/redis/jobs/job.h"
#include "tools/gateways/shared/multiplexer.h"

typedef struct batcher batcher_t;

batcher_t *batcher_new (service_t *service, multiplexer_t *multiplexer);
/*  No job may wait, and all callers are forgotten. */
void batcher_destroy (batcher_t **self_p);

/*  Starts a job of any kind, whose keys fit the store. Jobs of one root that are started together
 *  on one key share a batch. */
void batcher_start_job (job_t *job);
/*  Sends the reads for the jobs that have started, or refuses those jobs (lanes.h). */
void batcher_send (batcher_t *self);
/*  Returns the time until batcher_send is due, and `max_ms` at most. */
long batcher_wait_ms (const batcher_t *self, long max_ms);

/*  The job has reserved the key. Its next batch waits for the key's turn, and it keeps that
 *  turn. */
void batcher_keep_turn (job_t *job, bytes_t key);
/*  Frees a key that a child of this job has reserved, if one has. */
void batcher_release (job_t *job, bytes_t key);
/*  Goes on with jobs that had to wait until the client reads, or for its next slice. */
void batcher_resume (caller_t *caller);
/*  Returns true if a key of the job's database is in use, or among a connection's last writes. */
bool batcher_knows (const job_t *job, bytes_t key);
/*  Drops the floors and the guard of a connection that ends. */
void batcher_forget (caller_t *caller);

#endif
