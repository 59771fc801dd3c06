/*  redis_import.h - `import --redis`: copies the keys of a running Redis into the cluster.
 *
 *  Each key is read, and then replaced as a whole, with its end. So a second run leaves the same
 *  data, also if a hash has lost fields or a key has another type by then. The loader of text files
 *  differs in that: it keeps the fields that its input does not name.
 */
#ifndef CARTWHEEL_REDIS_IMPORT_H
#define CARTWHEEL_REDIS_IMPORT_H

#include "redis_source.h"
#include "tools/cli/command.h"

/*  `from` has the address, the user and the prefix. `password_file` may be NULL. */
command_exit_t redis_import (const options_t *options, cw_client_t *client,
                             redis_source_options_t from, const char *password_file);

#endif
