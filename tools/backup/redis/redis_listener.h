/*  redis_listener.h - learns the names of the keys that change in a Redis.
 *
 *  It uses CLIENT TRACKING, which is meant for the caches of clients. Hosted services refuse SYNC
 *  and CONFIG, and keyspace notifications miss a flush. Redis sends a name before it acknowledges
 *  the write, so the reply to a PING follows the names of all earlier writes.
 *
 *  A name lacks its database. SWAPDB sends nothing, but shows in INFO.
 */
#ifndef CARTWHEEL_REDIS_LISTENER_H
#define CARTWHEEL_REDIS_LISTENER_H

#include "tools/backup/shared/key_table.h"
#include "redis_source.h"

/*  A zeroed listener is closed. */
typedef struct {
    redis_link_t *link; /* Its failure is the listener's. NULL: Redis refuses the tracking. */
    const redis_choice_t *choice; /* Other names are dropped. */
    key_table_t names;            /* that have arrived; the caller takes them */
    bool only_flushes;            /* No names are asked for. The caller sets it. */
    bool missed;                  /* Keys have changed without a name. The caller resets it. */
    bool flushed;                 /* Redis has announced a flush. It stays set after a close. */
} redis_listener_t;

/*  Connects, and begins to listen. If Redis refuses that, it returns its words, which the caller
 *  frees. Otherwise it returns NULL. `writer` may be a link whose own writes are not named. The
 *  listener then hears only as long as that link lasts. */
char *redis_listener_open (redis_listener_t *self, const redis_source_options_t *options,
                           redis_link_t *writer);
void redis_listener_close (redis_listener_t *self);

/*  Takes the names that have arrived. Redis closes a connection that leaves too many unread. */
void redis_listener_drain (redis_listener_t *self);
/*  Takes the names of all writes that Redis has acknowledged so far. Without a link, it sets
 *  `missed`. */
void redis_listener_catch_up (redis_listener_t *self);

#endif
