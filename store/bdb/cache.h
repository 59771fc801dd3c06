/*  cache.h - the size of Berkeley DB's cache, and the thread that watches an automatic one grow.
 *
 *  An automatic cache takes at most a quarter of the memory that the process may use
 *  (host_limits.h). The kernel caches the same files, so a larger share would hold more pages
 *  twice. The cache allocates pages as they are used. Berkeley DB fixes three things at the open:
 *  - The size. Other nodes may fill the memory later. So while less than a quarter of the limit is
 *    available, ballast takes the cache's unused room: huge pages of temporary files. They count
 *    toward the size, but are never touched, and so take no memory. The cache does not shrink.
 *  - The hash table. It is sized for the data that is there, and bounds the size in turn.
 *  - A pool of mutexes, one for each page. It too is sized for the data that is there. An empty
 *    pool grows by half, while a request waits.
 */
#ifndef CARTWHEEL_CACHE_H
#define CARTWHEEL_CACHE_H

#include <db.h>

#include "store/bdb/errors/io_error.h"
#include "store/store.h"

typedef struct cache cache_t;

/*  The size that a store with these options gives its cache. */
uint64_t cache_plan_bytes (const store_options_t *options);

/*  Configures the cache of an environment that is not open yet. The thread's writes report to
 *  `io_error`. Returns 0 or an error; the caller destroys `*self_p` in both cases. */
[[nodiscard]] int cache_new (cache_t **self_p, DB_ENV *env, const store_options_t *options,
                             io_error_t *io_error);
uint64_t cache_bytes (const cache_t *self);
/*  The part of that size which the pages leave to the table of leaf_index.h. */
size_t cache_index_bytes (const cache_t *self);

/*  Watches the growth in place of the thread. Call it between two records of a recovery. */
void cache_recovering (cache_t *self);
/*  Starts the thread, once the databases are open. Returns 0 or an errno. */
[[nodiscard]] int cache_start (cache_t *self);
/*  Ends the thread. Call it before the environment closes, and cache_destroy afterwards. Both
 *  accept NULL. */
void cache_stop (cache_t *self);
void cache_destroy (cache_t **self_p);

#endif
