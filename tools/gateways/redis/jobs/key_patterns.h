/*  key_patterns.h - which keys the options --relaxed, --exact, --lazy-renewal and --sessions name.
 *
 *  A value of --sessions is a glob, the name of a framework that stands for one, or NAME=GLOB for a
 *  framework with another prefix. It counts as a pattern of --relaxed and of --lazy-renewal too.
 */
#ifndef CARTWHEEL_KEY_PATTERNS_H
#define CARTWHEEL_KEY_PATTERNS_H

#include "messages/bytes.h"
#include "tools/cli/options.h"

typedef enum {
    PATTERNS_RELAXED,
    PATTERNS_EXACT,
    PATTERNS_LAZY,
    PATTERNS_SESSIONS,
    PATTERNS_GUARDED, /* for session_guard.h: those of --sessions without a name, and opencart's */
    PATTERNS_KINDS
} patterns_kind_t;

/*  A zeroed one has no patterns. */
typedef struct {
    const char **globs[PATTERNS_KINDS]; /* The arrays are owned, and the texts are the options'. */
    size_t counts[PATTERNS_KINDS];
} key_patterns_t;

/*  Returns false after printing an error, if a pattern of --sessions has no wildcard. */
bool key_patterns_check (const options_t *options);
void key_patterns_init (key_patterns_t *self, const options_t *options);
void key_patterns_clear (key_patterns_t *self);
/*  Returns true if a pattern of this kind matches the key; with NULL, if one is `*`. */
bool key_patterns_match (const key_patterns_t *self, patterns_kind_t kind, const bytes_t *key);
/*  Returns true if a relaxed one does, and no exact one; with NULL, if that holds for all keys. */
bool key_patterns_relax (const key_patterns_t *self, const bytes_t *key);
/*  Returns true if the key belongs to --sessions, whether it is guarded or not. */
bool key_patterns_is_session (const key_patterns_t *self, const bytes_t *key);
/*  Returns a hash of the relaxed and the exact patterns, which `status` compares between gateways.
 *  Their order and their repeats do not change it. */
uint32_t key_patterns_hash (const key_patterns_t *self);

#endif
