/*  redis_options.c - see redis_options.h. */
#include "redis_options.h"

#include <string.h>

#include "messages/bytes.h"

const char *redis_options_check (const options_t *options)
{
    const char *url = options_text (options, "--redis");
    bool user = options_given (options, "--user"), password = options_given (options, "--password");
    if (!url && (options_given (options, "--live") || options_given (options, "--replace")))
        return "--live and --replace require --redis";
    if (!url && options_given (options, "--exclude-key"))
        return "--exclude-key requires --redis";
    if (options_given (options, "--tls-name") &&
        (!url || !bytes_begin (bytes_text (url), bytes_text ("rediss://"))))
        return "--tls-name requires --redis with a URL that begins with rediss://";
    for (size_t i = 1; !url && i < options_given (options, "--prefix"); i++)
        if (strcmp (options_nth (options, "--prefix", i), options_nth (options, "--prefix", 0)) !=
            0)
            return "--prefix can be given only once";
    return !url && (user || password) ? "--user and --password require --redis" : NULL;
}
