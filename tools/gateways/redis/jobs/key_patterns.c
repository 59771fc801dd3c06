/*  key_patterns.c - see key_patterns.h. */
#include "key_patterns.h"

#include <stdlib.h>

#include "core/hash.h"
#include "messages/memory.h"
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
    for (size_t i = 0; (glob = s_expand (options_nth (options, "--sessions", i))); i++)
        if (!s_has_wildcard (glob)) {
            command_say ("--sessions must be express, django, rails, php, opencart or a pattern "
                         "with a wildcard, such as 'session:*', not \"%s\"",
                         glob);
            return false;
        }
    return true;
}

void key_patterns_init (key_patterns_t *self, const options_t *options)
{
    static const char *const names[] = {[PATTERNS_RELAXED] = "--relaxed",
                                        [PATTERNS_EXACT] = "--exact",
                                        [PATTERNS_LAZY] = "--lazy-renewal"};
    for (patterns_kind_t kind = 0; kind < PATTERNS_KINDS; kind++) {
        size_t own = kind == PATTERNS_SESSIONS ? 0 : options_given (options, names[kind]);
        self->counts[kind] =
            own + (kind == PATTERNS_EXACT ? 0 : options_given (options, "--sessions"));
        self->globs[kind] = memory_new (self->counts[kind], sizeof (const char *));
        for (size_t i = 0; i < self->counts[kind]; i++)
            self->globs[kind][i] = i < own
                                       ? options_nth (options, names[kind], i)
                                       : s_expand (options_nth (options, "--sessions", i - own));
    }
}

void key_patterns_clear (key_patterns_t *self)
{
    for (patterns_kind_t kind = 0; kind < PATTERNS_KINDS; kind++)
        free (self->globs[kind]);
    *self = (key_patterns_t){0};
}

bool key_patterns_match (const key_patterns_t *self, patterns_kind_t kind, const bytes_t *key)
{
    const char **globs = self->globs[kind];
    for (size_t i = 0; i < self->counts[kind]; i++)
        if (key ? pattern_matches (bytes_text (globs[i]), *key) : !strcmp (globs[i], "*"))
            return true;
    return false;
}

bool key_patterns_relax (const key_patterns_t *self, const bytes_t *key)
{
    return key_patterns_match (self, PATTERNS_RELAXED, key) &&
           !(key ? key_patterns_match (self, PATTERNS_EXACT, key)
                 : self->counts[PATTERNS_EXACT] > 0);
}

static uint64_t s_hash (const key_patterns_t *self, patterns_kind_t kind)
{
    const char **globs = self->globs[kind];
    uint64_t sum = 0;
    for (size_t i = 0; i < self->counts[kind]; i++) {
        size_t first = 0;
        while (strcmp (globs[first], globs[i]) != 0)
            first++;
        sum += first == i ? hash_bytes (bytes_text (globs[i])) : 0;
    }
    return sum;
}

uint32_t key_patterns_hash (const key_patterns_t *self)
{
    return (uint32_t) (s_hash (self, PATTERNS_RELAXED) + 3 * s_hash (self, PATTERNS_EXACT));
}
