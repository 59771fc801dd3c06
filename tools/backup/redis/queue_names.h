/*  queue_names.h - recognises a job queue by the names of its keys; pure.
 *
 *  A queue is more than its list. Its jobs, schedules and counters have types that could move, but
 *  have to stay with the list.
 */
#ifndef CARTWHEEL_QUEUE_NAMES_H
#define CARTWHEEL_QUEUE_NAMES_H

#include "redis_key.h"

/*  A queue has the keys that begin with `stem` and one of the `endings`. */
typedef struct {
    bytes_t stem;               /* a view of the key's name */
    const char *const *endings; /* ends with NULL; NULL if the key shows no queue */
    bool certain;               /* These are the names of a known library. */
} queue_names_t;

/*  Returns the queue that this key of Redis is a sign of. */
queue_names_t queue_names_find (const redis_key_t *key);
/*  Returns true if only a queue has such a key. That shows a queue whose lists are empty. */
bool queue_names_is_proof (const redis_key_t *key);

#endif
