/*  redis_info.h - what a move learns of a Redis from its reply to INFO; pure.
 *
 *  A hosted service may leave any line out. Its field is 0 then.
 */
#ifndef CARTWHEEL_REDIS_INFO_H
#define CARTWHEEL_REDIS_INFO_H

#include <stdint.h>

typedef struct {
    const char *refusal; /* why no move can use the server, as words behind its address; or NULL */
    bool transient;      /* The `refusal` may end. */
    bool is_replica;
    bool counts_memory;       /* Such a server has MEMORY USAGE, unless that is forbidden. */
    bool counts_field_expiry; /* Such a server has HPTTL, unless that is forbidden. */
    bool may_evict;           /* It does not say that it has no limit on its memory. */
    uint64_t replicas;
    uint64_t evicted; /* the number of keys since its start */
    uint64_t epoch; /* changes with each restart, flush and SWAPDB, if the reply is to `INFO all` */
} redis_info_t;

redis_info_t redis_info_read (const char *text);

#endif
