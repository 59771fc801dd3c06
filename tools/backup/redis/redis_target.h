/*  redis_target.h - replaces a page of keys in a Redis.
 *
 *  The keys are read under WATCH first, and written in one MULTI. So no reader sees half a key, and
 *  no write replaces what the caller has not seen. An expiry is sent as the time that is left, so
 *  the clock of Redis does not matter.
 */
#ifndef CARTWHEEL_REDIS_TARGET_H
#define CARTWHEEL_REDIS_TARGET_H

#include "redis_source.h"

#define REDIS_TARGET_CHANGED "another client has changed it in Redis, so it is left as it is"

/*  Gets the keys of the cluster, and the same ones of Redis. It sets `due` or a refusal in `ours`,
 *  and is asked again if Redis's keys change before the write. */
typedef void redis_judge_fn (void *argument, redis_page_t *ours, redis_page_t *theirs);

typedef struct {
    redis_source_t *source; /* borrowed */
    redis_link_t *link;     /* that of the source; its failure is the target's */
    const cluster_time_t *time;
    bool expires_fields; /* The server has HPEXPIRE. */
    bool prolonged;      /* A field or a member has lost its own expiry time. */
} redis_target_t;

/*  Asks what the server can do, and fails the link if it takes no writes. */
redis_target_t redis_target_open (redis_source_t *source, const cluster_time_t *time);

/*  Writes or deletes each key that the judge makes `due`. After a failure of the link, such a key
 *  may or may not be written. Sorts the page, and removes expiry times that Redis cannot keep. */
void redis_target_write (redis_target_t *self, redis_page_t *page, redis_judge_fn *judge,
                         void *argument);

#endif
