/*  key_patterns.h - which keys the options --relaxed, --exact, --lazy-renewal and --sessions name.
 *
 *  A value of --sessions is a glob, or the name of a framework that stands for one. It counts as a
 *  pattern of --relaxed and of --lazy-renewal too.
 */
#ifndef CARTWHEEL_KEY_PATTERNS_H
#define CARTWHEEL_KEY_PATTERNS_H

#include "messages/bytes.h"
#include "tools/cli/options.h"

/*  Returns false after printing an error, if a value of --sessions is neither a glob nor a name. */
bool key_patterns_check (const options_t *options);
/*  Returns the i-th pattern of one of these options, or NULL. */
const char *key_patterns_nth (const options_t *options, const char *option, size_t i);
/*  Returns true if a pattern of the option matches the key; with NULL, if one is `*`. */
bool key_patterns_match (const options_t *options, const char *option, const bytes_t *key);
/*  Returns true if one of --relaxed does, and none of --exact; with NULL, if that holds for all
 *  keys. */
bool key_patterns_relax (const options_t *options, const bytes_t *key);
/*  Returns a hash of the relaxed and the exact patterns, which `status` compares between gateways.
 *  Their order and their repeats do not change it. */
uint32_t key_patterns_hash (const options_t *options);

#endif
