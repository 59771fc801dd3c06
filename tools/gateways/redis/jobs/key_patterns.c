/*  key_patterns.c - see key_patterns.h. */
#include "key_patterns.h"

#include "core/hash.h"
#include "tools/cli/command.h"
#include "tools/gateways/redis/commands/pattern.h"

static const char *s_expand (const char *value)
{
    static const struct {
        const char *name, *glob;
    } frameworks[] = {
        {"express", "sess:*"},
        {"django", "*:django.contrib.sessions.cache*"},
        {"rails", "_session_id:*"},
        {"php", "PHPREDIS_SESSION:*[^K]"}, /* The name of a lock ends in _LOCK. */
        {"opencart", "*.session.*"},
    };
    for (size_t i = 0; value && i < sizeof frameworks / sizeof *frameworks; i++)
        if (strcmp (value, frameworks[i].name) == 0)
            return frameworks[i].glob;
    return value;
}

static bool s_has_wildcard (const char *glob)
{
    while (*glob && !strchr ("*?[", *glob))
        glob += *glob == '\\' && glob[1] ? 2 : 1;
    return *glob != '\0';
}

bool key_patterns_check (const options_t *options)
{
    const char *glob;
    for (size_t i = 0; (glob = key_patterns_nth (options, "--sessions", i)); i++)
        if (!s_has_wildcard (glob)) {
            command_say ("--sessions must be express, django, rails, php, opencart or a pattern "
                         "with a wildcard, such as 'session:*', not \"%s\"",
                         glob);
            return false;
        }
    return true;
}

const char *key_patterns_nth (const options_t *options, const char *option, size_t i)
{
    size_t own = strcmp (option, "--sessions") == 0 ? 0 : options_given (options, option);
    if (i < own || strcmp (option, "--exact") == 0)
        return options_nth (options, option, i);
    return s_expand (options_nth (options, "--sessions", i - own));
}

bool key_patterns_match (const options_t *options, const char *option, const bytes_t *key)
{
    const char *glob;
    for (size_t i = 0; (glob = key_patterns_nth (options, option, i)); i++)
        if (key ? pattern_matches (bytes_text (glob), *key) : !strcmp (glob, "*"))
            return true;
    return false;
}

bool key_patterns_relax (const options_t *options, const bytes_t *key)
{
    return key_patterns_match (options, "--relaxed", key) &&
           !(key ? key_patterns_match (options, "--exact", key)
                 : options_given (options, "--exact"));
}

static uint64_t s_hash (const options_t *options, const char *option)
{
    uint64_t sum = 0;
    const char *glob;
    for (size_t i = 0; (glob = key_patterns_nth (options, option, i)); i++) {
        size_t first = 0;
        while (strcmp (key_patterns_nth (options, option, first), glob) != 0)
            first++;
        sum += first == i ? hash_bytes (bytes_text (glob)) : 0;
    }
    return sum;
}

uint32_t key_patterns_hash (const options_t *options)
{
    return (uint32_t) (s_hash (options, "--relaxed") + 3 * s_hash (options, "--exact"));
}
