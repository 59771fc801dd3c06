/*  redis_info.h - what a move learns of a Redis from its reply to INFO; pure.
 *
 *  A hosted service may leave any line out. Its field is 0 then.
 */
#ifndef CARTWHEEL_REDIS_INFO_H
#define CARTWHEEL_REDIS_INFO_H

#include <stdint.h>

#include "tools/common/redis_layout.h"

typedef struct {
    const char *refusal; /* why no move can use the server, as words behind its address; or NULL */
    bool transient;      /* The `refusal` may end. */
    bool is_replica;
    bool counts_memory;       /* Such a server has MEMORY USAGE, unless that is forbidden. */
    bool counts_field_expiry; /* Such a server has HPTTL, unless that is forbidden. */
    bool counts_commands;     /* It has the section commandstats. */
    bool may_evict;           /* It does not say that it has no limit on its memory. */
    uint64_t replicas;
    uint64_t evicted; /* the number of keys since its start */
    uint64_t epoch;   /* changes with each restart, flush and SWAPDB */
    uint64_t run;     /* a hash of the id of its process */
    uint64_t history; /* a hash of the id of its replication, which its master's restart changes */
    /* CONFIG RESETSTAT sets these to 0. `flushes` includes SWAPDB. */
    uint64_t flushes, infos, commands, connections;
    uint64_t reset; /* a hash of the statistics of the last CONFIG RESETSTAT; from Redis 7 on */
    uint64_t keys[REDIS_LAYOUT_DATABASES_COUNT + 1]; /* by database; the last has all higher ones */
} redis_info_t;

typedef enum {
    REDIS_LOSS_NONE,
    REDIS_LOSS_SEEN,     /* a restart, also of a replica's master; a flush; or SWAPDB */
    REDIS_LOSS_UNCOUNTED /* The statistics were reset or are missing, and may hide a loss. */
} redis_loss_t;

/*  Reads the reply to `INFO all`. */
redis_info_t redis_info_read (const char *text);
/*  Takes the next line "dbN:keys=COUNT,..." after `*text`. Returns false if there is none. */
bool redis_info_next_database (const char **text, unsigned *database, uint64_t *keys);

/*  Tells what has happened between two different replies of one address. */
redis_loss_t redis_info_compare (const redis_info_t *before, const redis_info_t *after);
/*  Returns true if a swap of two databases that have keys explains their new sizes at least as well
 *  as writes do. */
bool redis_info_may_have_swapped (const redis_info_t *before, const redis_info_t *after);

#endif
