/*  verb.c - see verb.h. */
#include "verb.h"

#include <errno.h>
#include <inttypes.h>
#include <stdckdint.h>
#include <stdlib.h>

#include "core/bytes_map.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/redis_layout.h"

const verb_t *verb_find (const verb_t *table, bytes_t name)
{
    for (; table->name; table++)
        if (resp_is (name, table->name))
            return table;
    return NULL;
}

const verb_t *verb_find_for_data (bytes_t name)
{
    static const verb_t *const tables[] = {on_strings, on_hashes_and_sets, on_expiry,
                                           on_several, on_scores,          on_ranks};
    const verb_t *verb = NULL;
    for (size_t i = 0; !verb && i < sizeof tables / sizeof *tables; i++)
        verb = verb_find (tables[i], name);
    return verb;
}

bool verb_takes (const verb_t *self, size_t words)
{
    return self->arity < 0 ? words >= (size_t) -self->arity : words == (size_t) self->arity;
}

void action_run (action_t *self, key_copy_t *key)
{
    if (self->verb->type == KEY_NONE || self->verb->checks_type ||
        action_check_type (self, key, self->verb->type))
        self->verb->run (self, key);
}

const bytes_t *action_key (const action_t *self, size_t i)
{
    verb_keys_t keys = self->verb->keys;
    if (keys == KEYS_COUNTED) {
        int64_t count;
        bool valid =
            resp_read_integer (self->words[2], &count) && (size_t) count <= self->count - 3;
        return valid && count > 0 && i == 0 ? &self->words[3] : NULL;
    }
    if (keys == KEYS_SECOND)
        return i == 0 ? &self->words[2] : NULL;
    size_t word = 1 + (keys == KEYS_PAIRS ? 2 * i : i);
    bool has = keys == KEYS_FIRST ? i == 0 : keys == KEYS_EACH || keys == KEYS_PAIRS;
    return has && word + (keys == KEYS_PAIRS) < self->count ? &self->words[word] : NULL;
}

bool action_has_several_keys (const action_t *self)
{
    const bytes_t *first = action_key (self, 0), *key;
    for (size_t i = 1; first && (key = action_key (self, i)); i++)
        if (!bytes_equal (*first, *key))
            return true;
    return false;
}

bool action_only_reads (const action_t *self)
{
    return self->verb->class == VERB_READS ||
           (self->count == 2 && resp_is (self->words[0], "getex"));
}

bool action_is_conditional (const action_t *self)
{
    for (size_t i = 3; i < self->count && resp_is (self->words[0], "set"); i++)
        if (resp_is (self->words[i], "nx") || resp_is (self->words[i], "xx") ||
            resp_is (self->words[i], "get") || resp_is (self->words[i], "ifeq"))
            return true;
    return self->verb->class == VERB_CONDITIONAL;
}

/*  Returns true if a SET has no option but an expiry time. */
static bool s_only_sets (const action_t *self)
{
    const bytes_t *option = &self->words[3];
    return self->count == 3 || self->verb->arity > 0 ||
           (self->count == 5 && (resp_is (*option, "ex") || resp_is (*option, "px") ||
                                 resp_is (*option, "exat") || resp_is (*option, "pxat")));
}

action_class_t action_class (const action_t *self)
{
    if (self->verb->class == VERB_READS)
        return ACTION_READ;
    if (self->count <= self->verb->renews)
        return action_only_reads (self) ? ACTION_READ : ACTION_RENEWAL;
    return self->verb->fast_path == FAST_PATH_REPLACE && s_only_sets (self) ? ACTION_SET
                                                                            : ACTION_CHANGE;
}

static bool s_is (const action_t *self, const char *name)
{
    return self->verb->name && self->count > 0 && resp_is (self->words[0], name);
}

static bool s_is_set_with (const action_t *self, const char *option)
{
    for (size_t i = 3; i < self->count && s_is (self, "set"); i++)
        if (resp_is (self->words[i], option) && !resp_is (self->words[i - 1], "ifeq"))
            return true;
    return false;
}

bool action_reads (const action_t *self)
{
    return self->verb->class == VERB_READS || s_is (self, "getex") || s_is (self, "getdel") ||
           s_is (self, "getset") || s_is_set_with (self, "get");
}

bool action_replaces (const action_t *self, bool *deleted)
{
    *deleted |= s_is (self, "del") || s_is (self, "unlink");
    if (self->verb->fast_path == FAST_PATH_REPLACE)
        return !s_is_set_with (self, "nx");
    return s_is (self, "mset") || s_is (self, "getset") || (*deleted && self->verb->creates);
}

bool action_read_database (action_t *self, size_t word, unsigned *database)
{
    int64_t number;
    if (!action_read_integer (self, word, &number))
        return false;
    if ((uint64_t) number >= REDIS_LAYOUT_DATABASES_COUNT)
        return resp_error (&self->reply, "ERR DB index is out of range");
    *database = (unsigned) number;
    return true;
}

void action_follow_select (const action_t *self, unsigned *database)
{
    int64_t number;
    if (self->count == 2 && resp_is (self->words[0], "select") &&
        resp_read_integer (self->words[1], &number) &&
        (uint64_t) number < REDIS_LAYOUT_DATABASES_COUNT)
        *database = (unsigned) number;
}

void action_show (action_t *self, const item_t *item)
{
    uint8_t room[RESP_DIGITS_BYTES];
    if (item)
        resp_bulk (&self->reply, key_copy_show (item, room));
    else
        resp_null (&self->reply);
}

void action_add (action_t *self, key_copy_t *key, key_type_t type, bytes_t name, int64_t amount)
{
    uint8_t room[RESP_DIGITS_BYTES];
    const item_t *item = key_copy_find (key, name);
    int64_t sum = 0;
    if (item && !resp_read_integer (key_copy_show (item, room), &sum))
        resp_error (&self->reply,
                    type == KEY_HASH ? "ERR hash value is not an integer" : RESP_NO_INTEGER);
    else if (ckd_add (&sum, sum, amount))
        resp_error (&self->reply, "ERR increment or decrement would overflow");
    else if (amount > LIMIT_COUNT_MAX || amount < -LIMIT_COUNT_MAX)
        resp_error (&self->reply, RESP_REFUSED "an increment is at most 2^53 (%lld), either way",
                    LIMIT_COUNT_MAX);
    else {
        key_copy_add (key, type, name, amount);
        resp_integer (&self->reply, sum);
    }
}

bool action_check_type (action_t *self, const key_copy_t *key, key_type_t type)
{
    return key_copy_serves (key, type) ||
           resp_error (&self->reply,
                       "WRONGTYPE Operation against a key holding the wrong kind of value");
}

bool action_check_names (action_t *self, const key_copy_t *key, key_type_t type, size_t word)
{
    size_t count = key->count + key->omitted;
    bool fits = true;
    bytes_map_t fresh;
    bytes_map_init (&fresh, MIN_OF (self->count, LIMIT_FIELDS_COUNT + 1));
    for (size_t i = word; i < self->count && fits; i += type == KEY_SET ? 1 : 2) {
        bytes_t name = self->words[i];
        if (!key_copy_name_fits (type, name))
            fits = resp_error (&self->reply,
                               RESP_REFUSED "a field's name has at most %" PRIu64
                                            " bytes, and a member 2 fewer; "
                                            "this one has %zu",
                               LIMIT_FIELD_BYTES, name.size);
        else if (!key_copy_find (key, name) && *bytes_map_add (&fresh, name, i) == i &&
                 ++count > LIMIT_FIELDS_COUNT)
            fits = resp_error (&self->reply,
                               RESP_REFUSED "a key has at most %u fields or members; use several "
                                            "keys; `cartwheel hotkeys` shows the largest",
                               LIMIT_FIELDS_COUNT);
    }
    bytes_map_clear (&fresh);
    return fits;
}

bool action_check_size (action_t *self, size_t value_bytes)
{
    return value_bytes <= self->value_bytes ||
           resp_error (&self->reply,
                       RESP_REFUSED
                       "the value has %zu bytes, but the setting limits/value allows only %" PRIu64,
                       value_bytes, self->value_bytes);
}

bool action_check_flush_mode (action_t *self, size_t word)
{
    bytes_t last = self->words[self->count - 1];
    return self->count == word ||
           (self->count == word + 1 && (resp_is (last, "sync") || resp_is (last, "async"))) ||
           resp_error (&self->reply, RESP_SYNTAX);
}

bool action_read_integer (action_t *self, size_t word, int64_t *number)
{
    return resp_read_integer (self->words[word], number) ||
           resp_error (&self->reply, RESP_NO_INTEGER);
}

bool action_read_time (action_t *self, const key_copy_t *key, size_t word, int variant, int64_t min,
                       int64_t *ends_ms)
{
    if (!action_read_integer (self, word, ends_ms))
        return false;
    if (*ends_ms < min || ckd_mul (ends_ms, *ends_ms, variant & TIME_MS ? 1 : 1000) ||
        ckd_add (ends_ms, *ends_ms, variant & TIME_AT ? 0 : key->now_ms))
        return resp_error (&self->reply, "ERR invalid expire time in '%s' command",
                           self->verb->name);
    return true;
}

bool action_read_cursor (action_t *self, size_t word, uint64_t *cursor)
{
    char *text = memory_text (self->words[word].data, self->words[word].size), *end;
    errno = 0;
    *cursor = strtoull (text, &end, 10);
    bool valid = !*end && !errno && !strspn (text, " \t\r\n");
    free (text);
    return valid || resp_error (&self->reply, "ERR invalid cursor");
}

bool action_read_pattern (action_t *self, size_t word, bytes_t *pattern)
{
    *pattern = self->words[word];
    return pattern->size <= LIMIT_REDIS_PATTERN_BYTES ||
           resp_error (&self->reply, RESP_REFUSED "a pattern has at most %" PRIu64 " bytes",
                       LIMIT_REDIS_PATTERN_BYTES);
}

bool action_read_scan (action_t *self, size_t word, scan_options_t *options)
{
    *options = (scan_options_t){.pattern = bytes_text ("*"), .count = 10};
    for (; word + 1 < self->count && options->count > 0; word += 2) {
        bytes_t name = self->words[word];
        if (resp_is (name, "count")) {
            if (!action_read_integer (self, word + 1, &options->count))
                return false;
        } else if (resp_is (name, "match")) {
            if (!action_read_pattern (self, word + 1, &options->pattern))
                return false;
        } else if (resp_is (name, "type") && self->verb->keys == KEYS_ANY)
            options->type = &self->words[word + 1];
        else
            break;
    }
    return (word == self->count && options->count > 0) || resp_error (&self->reply, RESP_SYNTAX);
}

bool action_begin_scan (action_t *self, const key_copy_t *key, key_type_t type,
                        scan_options_t *options)
{
    *options = (scan_options_t){0};
    if (!action_read_cursor (self, 2, &(uint64_t){0}) || !action_check_type (self, key, type) ||
        (key->count > 0 && !action_read_scan (self, 3, options)))
        return false;
    resp_array (&self->reply, 2);
    resp_text (&self->reply, "0");
    return true;
}
