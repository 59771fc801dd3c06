/*  entry.c - see entry.h. */
#include "entry.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "timestamp.h"
#include "tools/common/print.h"

/*  2001. A smaller `expires` is a duration, or a spreadsheet's number of a day. */
#define EARLIEST_S 1000000000

const char *const entry_columns[] = {"key",     "value",      "base64",       "field", "count",
                                     "expires", "key_base64", "field_base64", "ttl",   NULL};

/*  An object is a line, an item of `fields`, or an item of `siblings`. */
typedef enum { LEVEL_KEY, LEVEL_FIELD, LEVEL_SIBLING } level_t;

static const struct {
    const char *name;
    level_t deepest;
} s_members[] = {
    {"key", LEVEL_KEY},         {"key_base64", LEVEL_KEY},     {"fields", LEVEL_KEY},
    {"field", LEVEL_FIELD},     {"field_base64", LEVEL_FIELD}, {"count", LEVEL_FIELD},
    {"siblings", LEVEL_FIELD},  {"value", LEVEL_SIBLING},      {"base64", LEVEL_SIBLING},
    {"expires", LEVEL_SIBLING}, {"ttl", LEVEL_SIBLING},
};

void entries_add (entries_t *self, const entry_t *entry)
{
    self->items = memory_grow (self->items, self->count, sizeof *self->items);
    entry_t *copy = &self->items[self->count++];
    *copy = *entry;
    copy->key = bytes_share (entry->key);
    copy->field = bytes_share (entry->field);
    copy->value = bytes_share (entry->value);
}

void entries_clear (entries_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        bytes_clear (&self->items[i].key);
        bytes_clear (&self->items[i].field);
        bytes_clear (&self->items[i].value);
    }
    free (self->items);
    *self = (entries_t){0};
}

/* ---- members ---- */

/*  A member that is null counts as missing: jq writes null for a missing input. */
static json_t *s_member (const json_t *object, const char *name)
{
    json_t *member = json_object_get (object, name);
    return json_is_null (member) ? NULL : member;
}

static char *s_wrong (const char *name, const json_t *found, const char *wanted)
{
    char *text = json_dumps (found, JSON_ENCODE_ANY | JSON_COMPACT | JSON_REAL_PRECISION (15));
    char *error = print_format ("%s has to be %s, not %.40s", name, wanted, text ? text : "this");
    free (text);
    return error;
}

static char *s_check_members (json_t *object, level_t level)
{
    static const char *const names[] = {"a line", "an item of fields", "a sibling"};
    if (!json_is_object (object))
        return s_wrong (names[level], object, "an object");
    for (void *at = json_object_iter (object); at; at = json_object_iter_next (object, at)) {
        const char *name = json_object_iter_key (at);
        bool known = false;
        for (size_t i = 0; i < sizeof s_members / sizeof *s_members && !known; i++)
            known = level <= s_members[i].deepest && !strcmp (name, s_members[i].name);
        if (!known)
            return print_format ("%s cannot have \"%.40s\"; see `cartwheel import --help`",
                                 names[level], name);
    }
    return NULL;
}

/*  A string as it is, anything else as JSON. Fractions get the fewest digits that keep them. */
static bytes_t s_text (const json_t *json)
{
    if (json_is_string (json))
        return bytes_view (json_string_value (json), json_string_length (json));
    for (size_t digits = 15;; digits++) {
        char *text =
            json_dumps (json, JSON_ENCODE_ANY | JSON_COMPACT | JSON_REAL_PRECISION (digits));
        json_t *again = json_loads (text, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
        bool equal = json_equal (json, again);
        json_decref (again);
        if (equal || digits == 17)
            return bytes_own (text, strlen (text));
        free (text);
    }
}

/*  Reads bytes that are given as `name`, or in base64. The caller clears them in any case. */
static char *s_read_bytes (const json_t *plain, const json_t *coded, const char *name,
                           bytes_t *bytes)
{
    if (plain && coded)
        return print_format ("the %s is given twice, as text and in base64", name);
    if (json_object_size (plain) == 1) /* as `get --json` and HTTP have it */
        coded = s_member (plain, "base64");
    if (!coded) {
        *bytes = plain ? s_text (plain) : bytes_view (NULL, 0);
        return NULL;
    }
    size_t size = json_string_length (coded);
    *bytes = bytes_own (memory_new (size + 1, 1), size + 1);
    if (!json_is_string (coded) ||
        sodium_base642bin (bytes->data, size, json_string_value (coded), size, " \r\n",
                           &bytes->size, NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
        return s_wrong (name, coded, "base64 with its padding");
    return NULL;
}

/*  Likewise for a key or the name of a field. */
static char *s_read_name (const json_t *plain, const json_t *coded, const char *name,
                          size_t max_bytes, bytes_t *bytes)
{
    if (plain && !json_is_string (plain) && !json_is_integer (plain) && !s_member (plain, "base64"))
        return s_wrong (name, plain, "a string");
    char *error = s_read_bytes (plain, coded, name, bytes);
    if (!error && bytes->size == 0)
        return print_format ("the %s is missing or empty", name);
    if (!error && bytes->size > max_bytes)
        return print_format ("the %s has %zu bytes, and the limit is %zu", name, bytes->size,
                             max_bytes);
    return error;
}

/*  An integer, also in a string. "5.0" and "5,00" are 5; "5.000" may be 5000, and is refused. */
static bool s_read_integer (const json_t *json, int64_t least, int64_t most, int64_t *number)
{
    bytes_t bytes = s_text (json);
    char *text = memory_text (bytes.data, bytes.size), *end;
    *number = strtoll (text, &end, 10);
    bool whole = end != text;
    if ((*end == '.' || *end == ',') && end[1] == '0')
        end += end[2] == '0' ? 3 : 2;
    whole = whole && end + strspn (end, " ") == text + bytes.size;
    free (text);
    bytes_clear (&bytes);
    return whole && *number >= least && *number <= most;
}

/*  An object without an expiry keeps that of the object around it. */
static char *s_read_expiry (const json_t *object, entry_t *entry)
{
    const json_t *ttl = s_member (object, "ttl"), *expires = s_member (object, "expires");
    int64_t seconds;
    if (ttl && expires)
        return memory_string ("ttl and expires are both given; keep one");
    if (ttl) {
        if (!s_read_integer (ttl, -1, LIMIT_TTL_S, &seconds))
            return s_wrong ("ttl", ttl, "whole seconds, at most ten years");
        entry->ttl_s = seconds > 0 ? (uint32_t) seconds : 0;
        entry->expires_ms = 0;
    } else if (expires) {
        entry->ttl_s = 0;
        if (s_read_integer (expires, EARLIEST_S, UINT32_MAX, &seconds))
            entry->expires_ms = (uint64_t) seconds * 1000;
        else if (!json_is_string (expires) ||
                 !timestamp_parse (json_string_value (expires), &entry->expires_ms))
            return s_wrong ("expires", expires,
                            "a time with its zone (2030-01-31T12:00:00Z) or seconds since 1970");
        if (entry->expires_ms / 1000 > timestamp_now_ms () / 1000 + LIMIT_TTL_S)
            return s_wrong ("expires", expires, "within ten years");
    }
    return NULL;
}

/* ---- objects ---- */

static char *s_add_value (entries_t *self, const json_t *plain, const json_t *coded, entry_t entry)
{
    if (!plain && !coded)
        return memory_string ("the value is missing");
    char *error = s_read_bytes (plain, coded, "value", &entry.value);
    if (!error)
        entries_add (self, &entry);
    bytes_clear (&entry.value);
    return error;
}

static char *s_add_sibling (entries_t *self, json_t *sibling, entry_t entry)
{
    if (json_is_string (sibling))
        return s_add_value (self, sibling, NULL, entry);
    char *error = s_check_members (sibling, LEVEL_SIBLING);
    if (!error)
        error = s_read_expiry (sibling, &entry);
    return error ? error
                 : s_add_value (self, s_member (sibling, "value"), s_member (sibling, "base64"),
                                entry);
}

/*  The values and the count of one field, or the key's own. */
static char *s_add_content (entries_t *self, const json_t *object, entry_t entry)
{
    const json_t *plain = s_member (object, "value"), *coded = s_member (object, "base64");
    const json_t *siblings = s_member (object, "siblings"), *count = s_member (object, "count");
    bool nested = siblings || s_member (object, "fields");
    if (siblings && json_array_size (siblings) == 0)
        return s_wrong ("siblings", siblings, "an array of values");
    char *error =
        plain || coded || (!nested && !count) ? s_add_value (self, plain, coded, entry) : NULL;
    for (size_t i = 0; !error && i < json_array_size (siblings); i++)
        error = s_add_sibling (self, json_array_get (siblings, i), entry);
    if (error || !count)
        return error;
    if (!plain && !coded && !nested && (entry.ttl_s || entry.expires_ms))
        return memory_string ("a count cannot expire");
    if (!s_read_integer (count, -LIMIT_COUNT_MOST, LIMIT_COUNT_MOST, &entry.count))
        return s_wrong ("count", count, "a whole number from -2^53 to 2^53, without separators");
    entry.is_count = true;
    entry.expires_ms = entry.ttl_s = 0;
    entries_add (self, &entry);
    return NULL;
}

/*  `entry` has the key, and gets the object's expiry. */
static char *s_add_object (entries_t *self, json_t *object, level_t level, entry_t *entry)
{
    const json_t *plain = s_member (object, "field"), *coded = s_member (object, "field_base64");
    char *error = s_check_members (object, level);
    if (!error)
        error = s_read_expiry (object, entry);
    if (!error && (plain || coded || level == LEVEL_FIELD))
        error = s_read_name (plain, coded, "field", LIMIT_FIELD_BYTES, &entry->field);
    if (!error)
        error = s_add_content (self, object, *entry);
    bytes_clear (&entry->field);
    return error;
}

/*  An array of objects, or an object of names and values. */
static char *s_add_fields (entries_t *self, json_t *fields, const entry_t *key)
{
    char *error = NULL;
    if (fields && !json_is_array (fields) && !json_is_object (fields))
        return s_wrong ("fields", fields, "an array or an object");
    for (size_t i = 0; !error && i < json_array_size (fields); i++) {
        entry_t entry = *key;
        error = s_add_object (self, json_array_get (fields, i), LEVEL_FIELD, &entry);
    }
    for (void *at = json_object_iter (fields); at && !error;
         at = json_object_iter_next (fields, at)) {
        entry_t entry = *key;
        json_t *field = json_pack ("{s:s,s:O}", "field", json_object_iter_key (at), "value",
                                   json_object_iter_value (at));
        error = s_add_object (self, field, LEVEL_FIELD, &entry);
        json_decref (field);
    }
    return error;
}

char *entries_parse (entries_t *self, json_t *object, uint64_t line)
{
    entry_t entry = {.line = line};
    if (json_is_array (object))
        return memory_string ("an array; `jq -c '.[]'` writes one object a line");
    char *error = s_read_name (s_member (object, "key"), s_member (object, "key_base64"), "key",
                               LIMIT_KEY_BYTES, &entry.key);
    if (!error)
        error = s_add_object (self, object, LEVEL_KEY, &entry);
    if (!error)
        error = s_add_fields (self, s_member (object, "fields"), &entry);
    if (!error && self->count == 0)
        error = memory_string ("the value is missing");
    bytes_clear (&entry.key);
    return error;
}
