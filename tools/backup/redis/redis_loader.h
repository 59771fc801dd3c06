/*  redis_loader.h - reads and replaces a page of Redis's keys in the cluster.
 *
 *  Each key is read, and then replaced as a whole, with its expiry time. So a second write leaves
 *  the same data, also if a hash has lost fields or a key has another type by then. The loader of
 *  text files differs in that: it keeps the fields that its input does not name.
 *
 *  No request is in flight between two pages, so none times out while Redis is slow.
 */
#ifndef CARTWHEEL_REDIS_LOADER_H
#define CARTWHEEL_REDIS_LOADER_H

#include "tools/backup/shared/import_limits.h"
#include "redis_key.h"
#include "tools/cli/pipeline.h"

#define REDIS_LOADER_CONNECTIONS 4u
#define REDIS_LOADER_DEPTH 32u

typedef struct {
    pipeline_t *pipeline; /* with the connections and the depth above */
    import_limits_t limits;
    /* After a failure: */
    status_t status;
    const redis_key_t *failed; /* Its refusal says why. */
} redis_loader_t;

/*  A key that the cluster cannot hold or read gets a refusal. These return false if the cluster has
 *  failed in another way, which leaves the page incomplete. */

/*  Gives each key of the page what the gateway shows of it. */
bool redis_loader_read (redis_loader_t *self, redis_page_t *page);
/*  Writes or deletes each key that is `due`. That stays set only if it has succeeded. */
bool redis_loader_write (redis_loader_t *self, redis_page_t *page);

#endif
