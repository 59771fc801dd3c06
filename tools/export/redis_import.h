/*  redis_import.h - `import --redis`: copies the keys of a running Redis into the cluster.
 *
 *  Each key is read, and then replaced as a whole, with its end. So a second run leaves the same
 *  data, also if a hash has lost fields or a key has another type by then. The loader of text files
 *  differs in that: it keeps the fields that its input does not name.
 */
#ifndef CARTWHEEL_REDIS_IMPORT_H
#define CARTWHEEL_REDIS_IMPORT_H

#include "tools/cli/command.h"

/*  A mistake in the use of --redis, --user or --password; or NULL. */
const char *redis_import_check (const options_t *options);
command_exit_t redis_import (const options_t *options, cw_client_t *client);

#endif
