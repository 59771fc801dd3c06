/*  redis_options.h - the options of import and export that go with --redis.
 *
 *  A build without the gateways has no ../redis/, but still knows these options and refuses them.
 */
#ifndef CARTWHEEL_REDIS_OPTIONS_H
#define CARTWHEEL_REDIS_OPTIONS_H

#include "tools/cli/options.h"

/*  The options that both commands list beside --redis. */
#define REDIS_OPTIONS                                                                             \
    {"--live", .help = "with --redis, go on copying each change; at SIGTERM or Ctrl-C, copy the " \
                       "last ones and exit"},                                                     \
        {"--replace", .help = "with --redis, overwrite or delete the keys that the target has"},  \
        {"--exclude-key", "KEY", .help = "with --redis, leave out this one key; repeatable"},     \
        {"--password", "FILE", "with --redis, read the password from FILE", .non_empty = true},   \
        {"--user", "NAME", "with --redis, log in as this user", .non_empty = true},               \
    {                                                                                             \
        "--tls-name", "NAME",                                                                     \
            "with --redis, expect this name in the certificate, instead of the host",             \
            .non_empty = true                                                                     \
    }

/*  Returns a usage error if an option lacks the --redis that it requires, or NULL. */
const char *redis_options_check (const options_t *options);

#endif
