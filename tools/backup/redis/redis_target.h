/*  redis_target.h - replaces a page of keys in a Redis.
 *
 *  Each key is written in one MULTI, so no reader sees half of it. An expiry is sent as the time
 *  that is left, so the clock of Redis does not matter.
 */
#ifndef CARTWHEEL_REDIS_TARGET_H
#define CARTWHEEL_REDIS_TARGET_H

#include "redis_source.h"

typedef struct {
    redis_link_t *link; /* borrowed; its failure is the target's */
    const cluster_time_t *time;
    bool expires_fields; /* The server has HPEXPIRE. */
    bool prolonged;      /* A field or a member has lost its own expiry time. */
} redis_target_t;

/*  Asks what the server can do, and fails the link if it takes no writes. */
redis_target_t redis_target_open (redis_source_t *source, const cluster_time_t *time);

/*  Writes or deletes each key that is `due`. That stays set only if it has succeeded. Where Redis
 *  has a type that the gateway lacks, its key stays, and ours gets a refusal. Sorts the page. */
void redis_target_write (redis_target_t *self, redis_page_t *page);

#endif
