/*  entry.c - see entry.h. */
#include "entry.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "expiry_time.h"
#include "extended_json.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/base64.h"
#include "tools/common/cleanup.h"
#include "tools/common/json_text.h"
#include "tools/common/print.h"

constexpr uint64_t SHOWN_BYTES = 40;  /* of a value in an error */
constexpr uint64_t NAMES_BYTES = 400; /* of a list of members in an error */
constexpr uint64_t NUMBER_BYTES = 64; /* of a count or a ttl */

const char *const entry_columns[] = {"key",         "value",   "base64",     "field",
                                     "count",       "expires", "key_base64", "field_base64",
                                     "key_expires", "ttl",     "key_ttl",    NULL};

/*  An object is a line, an item of `fields`, or an item of `siblings`. */
typedef enum { LEVEL_KEY, LEVEL_FIELD, LEVEL_SIBLING } level_t;

typedef enum {
    KEY,
    KEY_BASE64,
    FIELDS,
    FIELD,
    FIELD_BASE64,
    COUNT,
    SIBLINGS,
    VALUE,
    BASE64,
    EXPIRES, /* This and all later members are about expiry. */
    TTL,
    KEY_EXPIRES,
    KEY_TTL,
    MEMBERS
} member_t;

static const struct {
    const char *name;
    level_t deepest;
} s_members[MEMBERS] = {
    [KEY] = {"key", LEVEL_KEY},
    [KEY_BASE64] = {"key_base64", LEVEL_KEY},
    [FIELDS] = {"fields", LEVEL_KEY},
    [FIELD] = {"field", LEVEL_FIELD},
    [FIELD_BASE64] = {"field_base64", LEVEL_FIELD},
    [COUNT] = {"count", LEVEL_FIELD},
    [SIBLINGS] = {"siblings", LEVEL_FIELD},
    [VALUE] = {"value", LEVEL_SIBLING},
    [BASE64] = {"base64", LEVEL_SIBLING},
    [EXPIRES] = {"expires", LEVEL_SIBLING},
    [TTL] = {"ttl", LEVEL_SIBLING},
    [KEY_EXPIRES] = {"key_expires", LEVEL_KEY},
    [KEY_TTL] = {"key_ttl", LEVEL_KEY},
};

/*  The members of an object, as JSON. One that is null is missing: jq writes null for a missing
 *  input. */
typedef struct {
    bytes_t of[MEMBERS];
    bool key_persists; /* The key's expiry time or ttl is `infinity`. */
} members_t;

bool entry_layout_is_own (const entry_layout_t *layout)
{
    return layout->value || layout->fields || layout->json;
}

static bool s_is_named (bytes_t name, const char *text)
{
    return name.size == strlen (text) && !strncasecmp ((const char *) name.data, text, name.size);
}

bool entry_layout_is_expiry (const entry_layout_t *layout, bytes_t name)
{
    return layout->expiry && (layout->dynamodb ? bytes_equal (name, bytes_text (layout->expiry))
                                               : s_is_named (name, layout->expiry));
}

const char *entry_layout_expiry_option (const entry_layout_t *layout)
{
    return layout->expiry_is_ttl ? "--ttl-from" : "--expires-from";
}

char *entry_layout_advise (const entry_layout_t *layout, bytes_t name)
{
    if (!entry_layout_is_own (layout) || entry_layout_is_expiry (layout, name))
        return NULL;
    for (size_t i = EXPIRES; i < MEMBERS; i++) {
        const entry_layout_t advised = {.expiry_is_ttl = i == TTL || i == KEY_TTL};
        if (s_is_named (name, s_members[i].name))
            return print_format (
                "\"%.*s\" sets no expiry time; to let keys expire by it, use %s %s%s",
                (int) name.size, name.data, entry_layout_expiry_option (&advised),
                s_members[i].name, layout->expiry ? " instead" : "");
    }
    return NULL;
}

static bool s_has_passed (entry_expiry_t expiry, uint64_t now_ms)
{
    return expiry.expires_ms > 0 && expiry.expires_ms <= now_ms;
}

bool entry_has_expired (const entry_t *self, uint64_t now_ms)
{
    return s_has_passed (self->expiry, now_ms) || s_has_passed (self->key_expiry, now_ms);
}

uint32_t entry_ttl_s (const entry_t *self, uint64_t now_ms)
{
    if (self->expiry.expires_ms == 0)
        return self->expiry.ttl_s;
    uint64_t end_ms = self->expiry.expires_ms;
    uint64_t ttl_s = end_ms > now_ms ? (end_ms - now_ms + 999) / 1000 : 1;
    return (uint32_t) MIN_OF (ttl_s, LIMIT_TTL_S);
}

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

/*  For "%.*s". */
static int s_shown (bytes_t json)
{
    return (int) MIN_OF (json.size, SHOWN_BYTES);
}

static char *s_wrong (const char *name, bytes_t found, const char *wanted)
{
    return print_format ("%s has to be %s, not %.*s", name, wanted, s_shown (found), found.data);
}

static char *s_twice (bytes_t name)
{
    return print_format ("%.*s is given twice; remove one", s_shown (name), name.data);
}

static char *s_both (const char *one, const char *other)
{
    return print_format ("%s and %s are both given; keep one", one, other);
}

/*  An error about a line that may have columns of its own. */
static char *s_lacks (bytes_t object, const char *name)
{
    AUTO (buffer_clear) buffer_t names = {0};
    buffer_init (&names, NAMES_BYTES);
    for (json_text_items_t at = json_text_items (object);
         !names.overflowed && json_text_next (&at);)
        buffer_print (&names, "%s%.*s", names.size ? ", " : "", s_shown (at.name), at.name.data);
    buffer_print (&names, "%s", names.size ? "" : "none");
    return print_format ("\"%s\" is missing; the members are %.*s%s; " ENTRY_LAYOUT_HINT, name,
                         (int) names.size, names.data, names.overflowed ? " and more" : "");
}

/*  Finds a member that has to be there. */
static char *s_find (bytes_t object, const char *name, bytes_t *member)
{
    *member = bytes_view (NULL, 0);
    for (json_text_items_t at = json_text_items (object); json_text_next (&at);) {
        if (!json_text_equals (at.name, name))
            continue;
        if (member->size > 0)
            return s_twice (at.name);
        *member = at.value;
    }
    if (json_text_is (*member, 'n'))
        return print_format ("\"%s\" is null", name);
    return member->size > 0 ? NULL : s_lacks (object, name);
}

static bool s_is_expiry (const entry_layout_t *layout, bytes_t json_name)
{
    AUTO (bytes_clear) bytes_t name = {0};
    return layout->expiry && json_text_bytes (json_name, &name) &&
           entry_layout_is_expiry (layout, name);
}

/*  `layout` is NULL for an object inside a line. */
static char *s_read_members (bytes_t object, level_t level, const entry_layout_t *layout,
                             members_t *members)
{
    const char *key = layout ? layout->key : NULL;
    static const char *const names[] = {"a line", "an item of fields", "a sibling"};
    bool seen[MEMBERS] = {false};
    *members = (members_t){0};
    if (!json_text_is (object, '{'))
        return s_wrong (names[level], object, "an object");
    for (json_text_items_t at = json_text_items (object); json_text_next (&at);) {
        size_t i = 0;
        while (i < MEMBERS &&
               !json_text_equals (at.name, i == KEY && key ? key : s_members[i].name))
            i++;
        if (i >= EXPIRES && layout && s_is_expiry (layout, at.name))
            continue;
        if (i == MEMBERS || level > s_members[i].deepest)
            return print_format (
                "%s cannot have %.*s; %s", names[level], s_shown (at.name), at.name.data,
                level == LEVEL_KEY ? "if the members are your own, " ENTRY_LAYOUT_HINT
                                   : "see `cartwheel import --help`");
        if (seen[i])
            return s_twice (at.name);
        seen[i] = true;
        if (!json_text_is (at.value, 'n') && !(i >= EXPIRES && expiry_time_is_missing (at.value)))
            members->of[i] = at.value;
        else if (i >= KEY_EXPIRES && expiry_time_is_infinite (at.value))
            members->key_persists = true;
    }
    return NULL;
}

/*  The caller clears `bytes` in any case, here and below. */
static char *s_read_text (bytes_t json, const char *name, bytes_t *bytes)
{
    if (json_text_bytes (json, bytes))
        return NULL;
    return print_format ("the %s is not valid Unicode: it has half of a surrogate pair", name);
}

/*  An export puts an apostrophe before a cell that a spreadsheet would run. */
static bytes_t s_unguard (bytes_t text)
{
    return json_text_is (text, '\'') ? bytes_view (text.data + 1, text.size - 1) : text;
}

static char *s_read_base64 (bytes_t coded, const char *name, bytes_t *bytes)
{
    AUTO (bytes_clear) bytes_t text = {0};
    bool valid = json_text_bytes (coded, &text) && json_text_is (coded, '"');
    valid = base64_decode (s_unguard (text), sodium_base64_VARIANT_ORIGINAL, " \r\n", bytes) == 0 &&
            valid;
    return valid ? NULL : s_wrong (name, coded, "base64 with its padding");
}

/*  The text in {"base64": ...}, as `get --json` and HTTP write bytes. Empty for other values. */
static bytes_t s_unwrap (bytes_t json)
{
    json_text_items_t at = json_text_items (json);
    bool wrapped = json_text_begins_with (json, "base64") && json_text_next (&at) &&
                   !json_text_is (at.value, 'n') && !json_text_next (&at);
    return wrapped ? at.value : bytes_view (NULL, 0);
}

/*  Reads bytes that are given as text, in base64, or in both forms if those agree. */
static char *s_read_bytes (bytes_t plain, bytes_t coded, const char *name, bytes_t *bytes)
{
    if (coded.size == 0) {
        coded = s_unwrap (plain);
        return coded.size ? s_read_base64 (coded, name, bytes) : s_read_text (plain, name, bytes);
    }
    AUTO (bytes_clear) bytes_t text = {0};
    char *error = s_read_base64 (coded, name, bytes);
    if (!error && plain.size > 0)
        error = s_read_text (plain, name, &text);
    if (!error && plain.size && !bytes_equal (text, *bytes) &&
        !bytes_equal (s_unguard (text), *bytes))
        error = print_format (
            "the %s is given twice, as text and in base64, and the two differ; remove one", name);
    return error;
}

static char *s_check_size (bytes_t bytes, const char *name, size_t max_bytes)
{
    if (bytes.size == 0)
        return print_format ("the %s is missing or empty", name);
    if (bytes.size > max_bytes)
        return print_format ("the %s has %zu bytes, and the limit is %zu", name, bytes.size,
                             max_bytes);
    return NULL;
}

/*  Returns true if the member is missing, or of a type that can name a key or a field. */
static bool s_is_name (bytes_t json)
{
    return json.size == 0 || json_text_is (json, '"') || json_text_is_integer (json) ||
           s_unwrap (json).size > 0;
}

/*  Reads the bytes of a key, or of the name of a field. */
static char *s_read_name (bytes_t plain, bytes_t coded, const char *name, size_t max_bytes,
                          bytes_t *bytes)
{
    if (!s_is_name (plain))
        return s_wrong (name, plain, "a string");
    char *error = s_read_bytes (plain, coded, name, bytes);
    return error ? error : s_check_size (*bytes, name, max_bytes);
}

static char *s_read_key (bytes_t plain, bytes_t coded, const char *prefix, bytes_t *key)
{
    char room[EXTENDED_JSON_ID_BYTES];
    plain = extended_json_id (plain, room);
    if (!s_is_name (plain))
        return print_format ("the key has to be a string or a whole number, not %.*s; make it a "
                             "string with jq first, as import-export.md shows for MongoDB",
                             s_shown (plain), plain.data);
    char *error = s_read_name (plain, coded, "key", LIMIT_KEY_BYTES, key);
    bool borrows_room = (const char *) plain.data == room;
    if (error || (!prefix && !borrows_room))
        return error;
    buffer_t whole;
    buffer_init (&whole, SIZE_MAX);
    if (prefix)
        buffer_append (&whole, prefix, strlen (prefix));
    buffer_append (&whole, key->data, key->size);
    bytes_clear (key);
    *key = buffer_take (&whole);
    return s_check_size (*key, "key with its prefix", LIMIT_KEY_BYTES);
}

/*  A short value as a C string, which the caller frees. It is empty for any other value. */
static char *s_word (bytes_t json)
{
    AUTO (bytes_clear) bytes_t bytes = {0};
    bool valid = json.size <= NUMBER_BYTES && json_text_bytes (json, &bytes) &&
                 !memchr (bytes.data, 0, bytes.size);
    return memory_text (bytes.data, valid ? bytes.size : 0);
}

/*  An integer, also as 5.0 or 5e3, or in a string. There "5.0" and "5,00" are 5; "5.000" may be
 *  5000, and is refused. */
static bool s_read_integer (bytes_t json, int64_t min, int64_t max, int64_t *number)
{
    json = extended_json_number (json);
    AUTO_FREE char *text = s_word (json);
    char *end;
    errno = 0;
    *number = strtoll (text, &end, 10);
    bool whole = end != text && errno == 0;
    /* Accept R's 1e+05 in a string, but not a spreadsheet's 1.23457E+11, which has lost digits. */
    if (whole && *end && (!json_text_is (json, '"') || strstr (text, "e+"))) {
        json_auto_t *parsed = json_loads (text, JSON_DECODE_ANY, NULL);
        double real = json_real_value (parsed);
        bool exact = real >= (double) -LIMIT_COUNT_MAX && real <= (double) LIMIT_COUNT_MAX;
        *number = exact ? (int64_t) real : min - 1;
        whole = parsed && real >= (double) *number && real <= (double) *number;
    } else {
        if ((*end == '.' || *end == ',') && end[1] == '0')
            end += end[2] == '0' ? 3 : 2;
        whole = whole && end[strspn (end, " ")] == '\0';
    }
    return whole && *number >= min && *number <= max;
}

static char *s_read_expiry_value (bytes_t json, const char *name, bool relative, uint64_t now_ms,
                                  entry_expiry_t *expiry)
{
    int64_t seconds;
    *expiry = (entry_expiry_t){0};
    if (relative) {
        if (!s_read_integer (json, -1, LIMIT_TTL_S, &seconds))
            return s_wrong (name, json, "whole seconds, at most ten years");
        expiry->ttl_s = seconds > 0 ? (uint32_t) seconds : 0;
        return NULL;
    }
    const char *wanted = expiry_time_read (json, &expiry->expires_ms);
    if (wanted)
        return s_wrong (name, json, wanted);
    if (expiry->expires_ms / 1000 > now_ms / 1000 + LIMIT_TTL_S)
        return s_wrong (name, json, "within ten years");
    return NULL;
}

/*  An object without an expiry keeps that of the object around it. */
static char *s_read_expiry (const members_t *members, bool of_key, entry_t *entry)
{
    member_t relative = of_key ? KEY_TTL : TTL, absolute = of_key ? KEY_EXPIRES : EXPIRES;
    const char *ttl_name = s_members[relative].name, *name = s_members[absolute].name;
    bytes_t ttl = members->of[relative], expires = members->of[absolute];
    entry_expiry_t *expiry = of_key ? &entry->key_expiry : &entry->expiry;
    if (ttl.size > 0 && expires.size > 0)
        return s_both (ttl_name, name);
    if (ttl.size > 0) {
        char *error = s_read_expiry_value (ttl, ttl_name, true, entry->read_ms, expiry);
        entry->key_persists = entry->key_persists || (of_key && expiry->ttl_s == 0);
        return error;
    }
    return expires.size > 0 ? s_read_expiry_value (expires, name, false, entry->read_ms, expiry)
                            : NULL;
}

/*  Reads the member that the layout names as the key's expiry. */
static char *s_read_chosen_expiry (bytes_t object, const entry_layout_t *layout, entry_t *entry)
{
    bytes_t json = {0};
    for (json_text_items_t at = json_text_items (object); json_text_next (&at);) {
        if (!s_is_expiry (layout, at.name))
            continue;
        if (json.size > 0)
            return s_twice (at.name);
        json = at.value;
    }
    entry->key_persists = json.size == 0 || expiry_time_is_missing (json);
    if (entry->key_persists)
        return NULL;
    entry_expiry_t *expiry = &entry->key_expiry;
    if (expiry->ttl_s || expiry->expires_ms)
        return s_both (s_members[expiry->ttl_s ? KEY_TTL : KEY_EXPIRES].name, layout->expiry);
    char *error = NULL;
    if (layout->dynamodb)
        expiry->expires_ms = expiry_time_read_dynamodb (json, entry->read_ms);
    else
        error = s_read_expiry_value (json, layout->expiry, layout->expiry_is_ttl, entry->read_ms,
                                     expiry);
    entry->key_persists = expiry->ttl_s == 0 && expiry->expires_ms == 0;
    return error;
}

/* ---- objects ---- */

static char *s_add (entries_t *self, const entry_t *entry)
{
    if (self->count == LIMIT_VERSIONS_COUNT)
        return print_format ("more than %u values, which is the limit of a key",
                             LIMIT_VERSIONS_COUNT);
    entries_add (self, entry);
    return NULL;
}

static char *s_add_value (entries_t *self, bytes_t plain, bytes_t coded, entry_t entry)
{
    if (plain.size == 0 && coded.size == 0)
        return memory_string ("the value is missing");
    char *error = s_read_bytes (plain, coded, "value", &entry.value);
    if (!error)
        error = s_add (self, &entry);
    bytes_clear (&entry.value);
    return error;
}

/*  A value of the user's own, in which {"base64": ...} has no meaning. */
static char *s_add_text (entries_t *self, bytes_t json, entry_t entry)
{
    char *error = s_read_text (json, "value", &entry.value);
    if (!error)
        error = s_add (self, &entry);
    bytes_clear (&entry.value);
    return error;
}

static char *s_add_sibling (entries_t *self, bytes_t sibling, entry_t entry)
{
    if (json_text_is (sibling, '"'))
        return s_add_text (self, sibling, entry);
    members_t members;
    char *error = s_read_members (sibling, LEVEL_SIBLING, NULL, &members);
    if (!error)
        error = s_read_expiry (&members, false, &entry);
    return error ? error : s_add_value (self, members.of[VALUE], members.of[BASE64], entry);
}

/*  The values and the count of one field, or the key's own. */
static char *s_add_content (entries_t *self, const members_t *members, entry_t entry)
{
    bytes_t plain = members->of[VALUE], coded = members->of[BASE64];
    bytes_t siblings = members->of[SIBLINGS], count = members->of[COUNT];
    bool nested = siblings.size > 0 || members->of[FIELDS].size > 0;
    bool valued = plain.size > 0 || coded.size > 0;
    json_text_items_t at = json_text_items (siblings), first = at;
    if (siblings.size > 0 && (!json_text_is (siblings, '[') || !json_text_next (&first)))
        return s_wrong ("siblings", siblings, "an array of values");
    char *error =
        valued || (!nested && count.size == 0) ? s_add_value (self, plain, coded, entry) : NULL;
    while (!error && json_text_next (&at))
        error = s_add_sibling (self, at.value, entry);
    if (error || count.size == 0)
        return error;
    if (!valued && !nested && (entry.expiry.ttl_s || entry.expiry.expires_ms))
        return memory_string ("a count expires only with its key; use key_ttl or key_expires");
    if (!s_read_integer (count, -INT64_MAX, INT64_MAX, &entry.count))
        return s_wrong ("count", count,
                        "a whole number between -2^63 and 2^63, without separators");
    entry.is_count = true;
    entry.expiry = (entry_expiry_t){0};
    return s_add (self, &entry);
}

/*  `entry` has the key, and gets the object's expiry. */
static char *s_add_object (entries_t *self, const members_t *members, level_t level, entry_t *entry)
{
    bytes_t plain = members->of[FIELD], coded = members->of[FIELD_BASE64];
    char *error = s_read_expiry (members, false, entry);
    if (!error && (plain.size > 0 || coded.size > 0 || level == LEVEL_FIELD))
        error = s_read_name (plain, coded, "field", LIMIT_FIELD_BYTES, &entry->field);
    if (!error)
        error = s_add_content (self, members, *entry);
    bytes_clear (&entry->field);
    return error;
}

/*  Adds each member of an object as a field. `key` is NULL, or the object is the user's own and has
 *  its key under that name. */
static char *s_add_named (entries_t *self, bytes_t object, const char *key, entry_t entry)
{
    char *error = NULL;
    json_auto_t *seen = json_object ();
    for (json_text_items_t at = json_text_items (object); !error && json_text_next (&at);) {
        bool null = json_text_is (at.value, 'n');
        if (key && (null || json_text_equals (at.name, key)))
            continue;
        bytes_t none = {0};
        error = s_read_name (at.name, none, "field", LIMIT_FIELD_BYTES, &entry.field);
        AUTO_FREE char *name = print_ascii (error ? none : entry.field, true);
        if (!error && json_object_get (seen, name))
            error = s_twice (at.name);
        if (!error)
            error = key ? s_add_text (self, at.value, entry)
                        : s_add_value (self, null ? none : at.value, none, entry);
        json_object_set_new (seen, name, json_null ());
        bytes_clear (&entry.field);
    }
    return error;
}

/*  An array of objects, or an object of names and values. */
static char *s_add_fields (entries_t *self, bytes_t fields, const entry_t *key)
{
    char *error = NULL;
    if (json_text_is (fields, '{'))
        return s_add_named (self, fields, NULL, *key);
    if (fields.size > 0 && !json_text_is (fields, '['))
        return s_wrong ("fields", fields, "an array or an object");
    for (json_text_items_t at = json_text_items (fields); !error && json_text_next (&at);) {
        entry_t entry = *key;
        members_t members;
        error = s_read_members (at.value, LEVEL_FIELD, NULL, &members);
        if (!error)
            error = s_add_object (self, &members, LEVEL_FIELD, &entry);
    }
    return error;
}

/*  Returns true if the line has `expires` exactly where and how an export writes it. The fields of
 *  such a line must not inherit that expiry time, but exports up to 0.5.0 do not say so. */
static bool s_is_exported (const members_t *members)
{
    static const char before[] = ",\"expires\":", time[] = "\"2030-01-31T12:00:00.000Z\"";
    bytes_t value = members->of[members->of[VALUE].size ? VALUE : BASE64];
    bytes_t expires = members->of[EXPIRES], fields = members->of[FIELDS];
    return json_text_is (value, '"') && expires.size == strlen (time) &&
           expires.data - value.data == (ptrdiff_t) (value.size + strlen (before)) &&
           bytes_begin (fields, bytes_text ("[{\"field")) && fields.data > expires.data;
}

static char *s_add_line (entries_t *self, bytes_t object, const entry_layout_t *layout,
                         entry_t *entry)
{
    members_t members;
    char *error = s_read_members (object, LEVEL_KEY, layout, &members);
    if (error) { /* a line with members of its own is told which it has */
        bytes_t key, coded;
        char *lacks = s_find (object, layout->key ? layout->key : "key", &key);
        free (s_find (object, "key_base64", &coded));
        bool keyless = key.size == 0 && coded.size == 0;
        free (keyless ? error : lacks);
        return keyless ? lacks : error;
    }
    error = s_read_key (members.of[KEY], members.of[KEY_BASE64], layout->prefix, &entry->key);
    entry->key_persists = members.key_persists;
    if (!error)
        error = s_read_expiry (&members, true, entry);
    if (!error && layout->expiry)
        error = s_read_chosen_expiry (object, layout, entry);
    if (!error)
        error = s_add_object (self, &members, LEVEL_KEY, entry);
    if (s_is_exported (&members))
        entry->expiry = (entry_expiry_t){0};
    return error ? error : s_add_fields (self, members.of[FIELDS], entry);
}

/* ---- objects with the user's own members ---- */

/*  Adds the object without its member `key` as one value. */
static char *s_add_rest (entries_t *self, bytes_t object, const char *key, entry_t entry)
{
    AUTO (buffer_clear) buffer_t rest = {0};
    buffer_init (&rest, object.size);
    buffer_append (&rest, "{", 1);
    for (json_text_items_t at = json_text_items (object); json_text_next (&at);) {
        if (json_text_equals (at.name, key))
            continue;
        buffer_append (&rest, ",", rest.size > 1);
        buffer_append (&rest, at.name.data, at.name.size);
        buffer_append (&rest, ":", 1);
        json_text_compact (&rest, at.value);
    }
    buffer_append (&rest, "}", 1);
    entry.value = buffer_view (&rest);
    return s_add (self, &entry);
}

static char *s_add_own (entries_t *self, bytes_t object, const entry_layout_t *layout,
                        entry_t *entry)
{
    const char *key = layout->key ? layout->key : "key";
    bytes_t member;
    char *error = s_find (object, key, &member);
    if (!error)
        error = s_read_key (member, bytes_view (NULL, 0), layout->prefix, &entry->key);
    if (!error && layout->expiry)
        error = s_read_chosen_expiry (object, layout, entry);
    if (error)
        return error;
    if (layout->fields)
        return s_add_named (self, object, key, *entry);
    if (layout->json)
        return s_add_rest (self, object, key, *entry);
    error = s_find (object, layout->value, &member);
    return error ? error : s_add_text (self, member, *entry);
}

char *entries_parse (entries_t *self, bytes_t object, const entry_layout_t *layout, uint64_t line,
                     uint64_t now_ms)
{
    if (!json_text_is (object, '{'))
        return s_wrong ("a record", object, "an object");
    entry_t entry = {.line = line, .read_ms = now_ms};
    char *error = entry_layout_is_own (layout) ? s_add_own (self, object, layout, &entry)
                                               : s_add_line (self, object, layout, &entry);
    if (!error && self->count == 0)
        error = memory_string ("the value is missing");
    bytes_clear (&entry.key);
    return error;
}
