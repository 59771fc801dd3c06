/*  redis_export.h - `export --redis`: makes a Redis equal to what the gateway shows.
 *
 *  A follower (follower.h) reports each key once, and then each change. A mirror (redis_mirror.h)
 *  writes them. After a lost connection the follower begins anew, because changes were dropped.
 */
#ifndef CARTWHEEL_REDIS_EXPORT_H
#define CARTWHEEL_REDIS_EXPORT_H

#include "tools/cli/command.h"

/*  Returns a usage error of --redis and of the options that go with it, or NULL. */
const char *redis_export_check (const options_t *options);
command_exit_t redis_export_run (const options_t *options, cw_client_t *client);

#endif
