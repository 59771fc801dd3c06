/*  redis_import.h - `import --redis`: copies the keys of a running Redis into the cluster.
 *
 *  Without further options it scans Redis once, keeps no table, and deletes nothing. --live and
 *  --replace are in live_import.h, --verify is in redis_verify.h, and --dry-run in redis_look.h.
 */
#ifndef CARTWHEEL_REDIS_IMPORT_H
#define CARTWHEEL_REDIS_IMPORT_H

#include "tools/cli/command.h"

/*  Returns a usage error of --redis and of the options that go with it, or NULL. */
const char *redis_import_check (const options_t *options);
command_exit_t redis_import_run (const options_t *options, cw_client_t *client);

#endif
