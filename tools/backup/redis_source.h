/*  redis_source.h - reads the keys of a running Redis, a page at a time.
 *
 *  It sends only commands that read, through hiredis. A page takes five round trips: SCAN, the
 *  types, the sizes, the contents with their expiry times, and those of fields. So a key that is
 *  too large stays unread.
 */
#ifndef CARTWHEEL_REDIS_SOURCE_H
#define CARTWHEEL_REDIS_SOURCE_H

#include "cluster_time.h"
#include "entry.h"
#include "messages/endpoint.h"

typedef struct redis_source redis_source_t;

typedef struct {
    const char *address;  /* HOST:PORT, which redis_source_parse has passed */
    const char *user;     /* or NULL */
    const char *password; /* or NULL */
    const char *prefix;   /* of the keys to read, as the user typed it; or NULL */
    unsigned timeout_ms;  /* of each wait for Redis */
    uint64_t value_bytes; /* limits/value */
    const cluster_time_t *time;
} redis_source_options_t;

/*  A key has `entries` or a `refusal`. With neither, it has gone since the scan. */
typedef struct {
    bytes_t name;      /* in Redis */
    entries_t entries; /* under the names of tools/common/redis_layout.h, each with the key's end */
    char *refusal;     /* why the cluster cannot store it */
    const struct redis_source_type *type; /* while it is being read */
} redis_source_key_t;

/*  Owns its keys. */
typedef struct {
    unsigned database;
    redis_source_key_t *keys;
    size_t count;
} redis_source_page_t;

/*  False if the address is not HOST:PORT. */
bool redis_source_parse (const char *address, endpoint_t *endpoint);

/*  Connects, and borrows the options. See redis_source_error for a failure. */
redis_source_t *redis_source_new (const redis_source_options_t *options);
void redis_source_destroy (redis_source_t **self_p);

/*  The keys of all databases at the start. */
uint64_t redis_source_total (const redis_source_t *self);
/*  The next page, which may be empty and is valid until the next call. NULL at the end or after a
 *  failure. A key may come twice if Redis shrinks meanwhile. */
redis_source_page_t *redis_source_next (redis_source_t *self);
/*  The first failure, as words that follow "Redis at ADDRESS"; or NULL. */
const char *redis_source_error (const redis_source_t *self);

#endif
