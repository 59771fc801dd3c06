/*  key_patterns.c - see key_patterns.h. */
#include "key_patterns.h"

#include <stdlib.h>

#include "core/hash.h"
#include "messages/memory.h"
#include "tools/cli/command.h"
#include "tools/gateways/redis/commands/pattern.h"

typedef struct {
    const char *glob;
    bool guarded;
} sessions_t;

/*  Parses a value of --sessions: NAME, NAME=GLOB or GLOB. */
static sessions_t s_parse_sessions (const char *value)
{
    /* Only OpenCart stores a session that it has failed to read. With the others, a guard would
     * only drop the writes of pages whose own read has succeeded. */
    static const struct {
        const char *name, *glob;
        bool guarded;
    } frameworks[] = {
        {"express", "sess:*", false},
        {"django", "*:django.contrib.sessions.cache*", false},
        {"rails", "_session_id:*", false},
        {"php", "PHPREDIS_SESSION:*[^_]????", false}, /* A lock ends in _LOCK; no id has a `_`. */
        {"opencart", "*.session.*", true},
    };
    size_t size = strcspn (value, "=");
    for (size_t i = 0; i < sizeof frameworks / sizeof *frameworks; i++)
        if (strlen (frameworks[i].name) == size && strncmp (value, frameworks[i].name, size) == 0)
            return (sessions_t){value[size] ? value + size + 1 : frameworks[i].glob,
                                frameworks[i].guarded};
    return (sessions_t){value, true};
}

static bool s_has_wildcard (const char *glob)
{
    while (*glob && !strchr ("*?[", *glob))
        glob += *glob == '\\' && glob[1] ? 2 : 1;
    return *glob != '\0';
}

bool key_patterns_check (const options_t *options)
{
    const char *value;
    for (size_t i = 0; (value = options_nth (options, "--sessions", i)); i++)
        if (!s_has_wildcard (s_parse_sessions (value).glob)) {
            command_say ("--sessions must be express, django, rails, php, opencart or a pattern "
                         "with a wildcard, such as 'session:*' or 'express=shop:*', not \"%s\"",
                         value);
            return false;
        }
    return true;
}

static void s_add (key_patterns_t *self, patterns_kind_t kind, const char *glob)
{
    self->globs[kind] =
        memory_resize (self->globs[kind], self->counts[kind] + 1, sizeof (const char *));
    self->globs[kind][self->counts[kind]++] = glob;
}

void key_patterns_init (key_patterns_t *self, const options_t *options)
{
    static const char *const names[] = {[PATTERNS_RELAXED] = "--relaxed",
                                        [PATTERNS_EXACT] = "--exact",
                                        [PATTERNS_LAZY] = "--lazy-renewal"};
    *self = (key_patterns_t){0};
    const char *value;
    for (patterns_kind_t kind = 0; kind < sizeof names / sizeof *names; kind++)
        for (size_t i = 0; (value = options_nth (options, names[kind], i)); i++)
            s_add (self, kind, value);
    for (size_t i = 0; (value = options_nth (options, "--sessions", i)); i++) {
        sessions_t sessions = s_parse_sessions (value);
        s_add (self, PATTERNS_SESSIONS, sessions.glob);
        s_add (self, PATTERNS_RELAXED, sessions.glob);
        s_add (self, PATTERNS_LAZY, sessions.glob);
        if (sessions.guarded)
            s_add (self, PATTERNS_GUARDED, sessions.glob);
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

bool key_patterns_is_session (const key_patterns_t *self, const bytes_t *key)
{
    return key_patterns_match (self, PATTERNS_SESSIONS, key);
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
