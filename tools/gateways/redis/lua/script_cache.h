/*  script_cache.h - the sources of scripts by their SHA-1, for EVALSHA.
 *
 *  A full cache drops the script that was unused for longest. If the nodes lack it too
 *  (shared_scripts.h), its clients get NOSCRIPT, and load it again, as after a restart of Redis.
 */
#ifndef CARTWHEEL_SCRIPT_CACHE_H
#define CARTWHEEL_SCRIPT_CACHE_H

#include "messages/limits.h"
#include "sandbox.h"

typedef struct {
    char text[41]; /* The digits are hexadecimal, in lower case. */
} script_digest_t;

typedef struct {
    script_digest_t digest;
    bytes_t source;
    uint64_t shared_ms; /* for shared_scripts.h: when the nodes last got it; at first 0 */
} cached_script_t;

/*  A zeroed cache is empty. The script that was used last comes first. */
typedef struct {
    cached_script_t scripts[LIMIT_SCRIPTS_COUNT];
    size_t count, bytes;
    sandbox_t sandbox; /* It keeps compiled scripts, within a limit of its own. */
} script_cache_t;

script_digest_t script_cache_digest (bytes_t source);
/*  Returns NULL if there is no such script. The result is valid until the next call, and
 *  bytes_share keeps its source for longer. */
cached_script_t *script_cache_find (script_cache_t *self, bytes_t digest);
/*  Copies a source of LIMIT_SCRIPT_BYTES at most, which the cache does not have. */
cached_script_t *script_cache_add (script_cache_t *self, bytes_t source);
void script_cache_clear (script_cache_t *self);

#endif
