/*  key_count.h - counts the keys of each database for INFO, in a worker thread.
 *
 *  Keys lie in the order of their hashes, so the first ones are a random sample. The count lists
 *  10,000 keys or for half a second, and scales the result if there are more.
 */
#ifndef CARTWHEEL_KEY_COUNT_H
#define CARTWHEEL_KEY_COUNT_H

#include "tools/gateways/redis/jobs/job.h"

/*  Updates the service's `keys`, if a node answers. With `waits`, the job is suspended until then.
 *  Otherwise a count starts only if the last one is old. A client with a token gets a count of its
 *  own, and only with `waits`. */
void key_count_start (job_t *job, bool waits);
/*  Returns the keys of each database as the job's user sees them, or NULL if they are unknown. */
const uint64_t *key_count_result (const job_t *job);

#endif
