/*  left_out.c - takes the place of the gateways, and of --redis of import and export, in a build
 *  with --disable-gateways. Each of them explains how to get it.
 */
#include <assert.h>

#include "tools/backup/redis/redis_export.h"
#include "tools/backup/redis/redis_import.h"
#include "tools/backup/shared/redis_options.h"

#define ADVICE                                                                               \
    " is not in this build, which was made without the gateways; to get it, run `configure " \
    "--enable-gateways`, install the libraries that it names, and build again"

/*  A command without `run` prints its `help` as an error. */
#define LEFT_OUT(word)                                      \
    {.name = word,                                          \
     .summary = "Not in this build, which has no gateways", \
     .help = "`" word "`" ADVICE,                           \
     .example = "  cartwheel " word "\n",                   \
     .local = true}

const command_t command_http = LEFT_OUT ("http");
const command_t command_redis = LEFT_OUT ("redis");
const command_t command_web = LEFT_OUT ("web");

const char *redis_import_check (const options_t *options)
{
    return options_given (options, "--redis") ? "--redis" ADVICE : redis_options_check (options);
}

const char *redis_export_check (const options_t *options)
{
    return redis_import_check (options);
}

command_exit_t redis_import_run (const options_t *options, cw_client_t *client)
{
    (void) client;
    assert (!options_given (options, "--redis")); /* the check has refused it */
    return COMMAND_USAGE;
}

command_exit_t redis_export_run (const options_t *options, cw_client_t *client)
{
    return redis_import_run (options, client);
}
