/*  key.c - see key.h. */
#include "key.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "command.h"
#include "messages/codec.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/utf8.h"

constexpr uint64_t ESCAPE_BYTES = 4; /* \xNN */

/*  Whether the data begins with \xNN. */
static bool s_is_escape (const uint8_t *data, size_t size)
{
    return size >= ESCAPE_BYTES && data[0] == '\\' && data[1] == 'x' && isxdigit (data[2]) &&
           isxdigit (data[3]);
}

char *key_print (bytes_t key)
{
    static const char digits[] = "0123456789abcdef";
    char *text = memory_new (key.size + 1, ESCAPE_BYTES);
    char *at = text;
    for (size_t i = 0; i < key.size;) {
        size_t size = utf8_shown (key.data + i, key.size - i);
        if (size == 0 || s_is_escape (key.data + i, key.size - i)) {
            *at++ = '\\';
            *at++ = 'x';
            *at++ = digits[key.data[i] >> 4];
            *at++ = digits[key.data[i] & 15];
            i++;
            continue;
        }
        memcpy (at, key.data + i, size);
        at += size;
        i += size;
    }
    *at = '\0';
    return text;
}

bytes_t key_read (const char *text)
{
    size_t size = strlen (text), count = 0;
    uint8_t *data = memory_new (size + 1, 1);
    for (size_t i = 0; i < size; count++) {
        if (s_is_escape ((const uint8_t *) text + i, size - i)) {
            char number[] = {text[i + 2], text[i + 3], '\0'};
            data[count] = (uint8_t) strtoul (number, NULL, 16);
            i += ESCAPE_BYTES;
        } else
            data[count] = (uint8_t) text[i++];
    }
    return bytes_own (data, count);
}

static int s_database (const options_t *options)
{
    return options_given (options, "--database") ? (int) options_number (options, "--database")
                                                 : -1;
}

/*  Consumes a key of that database, and returns its stored name. A key of a wrong size stays as it
 *  is, so that the nodes refuse it. */
static bytes_t s_store (int database, bytes_t key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    bytes_t view = database < 0 ? (bytes_t){0} : redis_layout_key (room, (unsigned) database, key);
    if (view.size == 0)
        return key;
    bytes_t stored = bytes_copy (view.data, view.size);
    bytes_clear (&key);
    return stored;
}

bytes_t key_find (const options_t *options, cw_client_t *client, const char *text)
{
    bytes_t key = key_read (text);
    bool escaped = key.size < strlen (text);
    key = s_store (s_database (options), key);
    if (!escaped || cw_exists (client, key.data, key.size) != CW_NOT_FOUND)
        return key;
    bytes_clear (&key);
    return s_store (s_database (options), bytes_text (text));
}

bytes_t key_read_prefix (const char *text)
{
    bytes_t read = key_read (text);
    size_t common = 0;
    while (common < read.size && read.data[common] == (uint8_t) text[common])
        common++;
    read.size = MIN_OF (common, LIMIT_KEY_BYTES);
    return read;
}

bool key_begins (bytes_t key, const char *prefix)
{
    bytes_t read = key_read (prefix);
    bool begins = bytes_begin (key, read) || bytes_begin (key, bytes_text (prefix));
    bytes_clear (&read);
    return begins;
}

static void s_warn_of_pattern (const char *kind, const char *text)
{
    if (kind && strstr (kind, "PREFIX") && *text && text[strlen (text) - 1] == '*')
        command_say (
            "warning: a prefix is no pattern, so the * in \"%s\" matches only a *; leave it out",
            text);
}

void key_warn_of_patterns (const options_t *options)
{
    for (size_t i = 0; i < options->given_count; i++)
        s_warn_of_pattern (options->given[i].option->value, options->given[i].value);
    if (options->command == &command_watch && options->count > 0)
        s_warn_of_pattern ("PREFIX", options->arguments[0]);
}

cw_bytes_t key_field (const options_t *options, cw_client_t *client, bytes_t key, key_field_t *room)
{
    return key_find_field (client, key, options_text (options, "--field"), room);
}

cw_bytes_t key_find_field (cw_client_t *client, bytes_t key, const char *text, key_field_t *room)
{
    if (!text)
        return (cw_bytes_t){0};
    cw_bytes_t field = {.data = text, .size = strlen (text)};
    bytes_t name = key_read (text);
    if (name.size < field.size && name.size <= sizeof room->data) {
        memcpy (room->data, name.data, name.size);
        if (cw_field_exists (client, key.data, key.size, name.data, name.size) != CW_NOT_FOUND)
            field = (cw_bytes_t){.data = room->data, .size = name.size};
    }
    bytes_clear (&name);
    return field;
}

static int s_by_key (const void *a, const void *b)
{
    return bytes_compare (((const key_form_t *) a)->key, ((const key_form_t *) b)->key);
}

static char *s_listed_prefix (const key_selection_t *self)
{
    if (self->database < 0)
        return self->prefix ? memory_text (self->prefix, strlen (self->prefix)) : NULL;
    uint8_t room[LIMIT_KEY_BYTES];
    bytes_t common = key_read_prefix (self->prefix ? self->prefix : "");
    bytes_t stored = redis_layout_prefix (room, (unsigned) self->database, common);
    char *text = memory_text (stored.data, stored.size);
    bytes_clear (&common);
    return text;
}

key_selection_t key_selection_new (const options_t *options, const char *prefix)
{
    key_selection_t self = {.options = options,
                            .prefix = prefix,
                            .found = memory_new (options->count + 1, sizeof (bool)),
                            .forms = memory_new (2 * options->count, sizeof (key_form_t)),
                            .database = s_database (options)};
    for (size_t i = 1; i < options->count; i++) {
        const char *text = options->arguments[i];
        self.forms[self.forms_count++] = (key_form_t){s_store (self.database, key_read (text)), i};
        self.forms[self.forms_count++] =
            (key_form_t){s_store (self.database, bytes_text (text)), i};
    }
    qsort (self.forms, self.forms_count, sizeof *self.forms, s_by_key);
    self.listed = s_listed_prefix (&self);
    return self;
}

bool key_selection_is_all (const key_selection_t *self)
{
    return (!self->prefix || !*self->prefix) && self->forms_count == 0 && self->database < 0;
}

void key_selection_clear (key_selection_t *self)
{
    for (size_t i = 0; i < self->forms_count; i++)
        bytes_clear (&self->forms[i].key);
    free (self->forms);
    free (self->found);
    free (self->listed);
    *self = (key_selection_t){0};
}

/*  Sets `found` for each argument that names the key. Returns false if none does. */
static bool s_take_named (key_selection_t *self, bytes_t key)
{
    const key_form_t *form =
        bsearch (&(key_form_t){.key = key}, self->forms, self->forms_count, sizeof *form, s_by_key);
    if (!form)
        return false;
    while (form > self->forms && bytes_equal (form[-1].key, key))
        form--;
    for (; form < self->forms + self->forms_count && bytes_equal (form->key, key); form++)
        self->found[form->argument] = true;
    return true;
}

bool key_selection_take (key_selection_t *self, bytes_t key)
{
    bytes_t name = key;
    unsigned database;
    if (self->database >= 0 &&
        (!redis_layout_read_key (key, &database, &name) || (int) database != self->database))
        return false;
    bool wanted = (!self->prefix || key_begins (name, self->prefix)) &&
                  (self->forms_count == 0 || s_take_named (self, key));
    self->found[0] = self->found[0] || wanted;
    return wanted;
}

bool key_selection_check (const key_selection_t *self, const char *name)
{
    const options_t *options = self->options;
    bool all = self->found[0] || (!self->prefix && self->database < 0) || options->count > 1;
    if (!all && !self->prefix)
        command_say ("not_found: %s has no key of database %d", name, self->database);
    else if (!all)
        command_say ("not_found: %s has no such key: none begins with the --prefix", name);
    for (size_t i = 1; i < options->count; i++)
        if (!self->found[i]) {
            if (self->database < 0)
                command_say ("not_found: %s has no such key: %s", name, options->arguments[i]);
            else
                command_say ("not_found: %s has no key %s in database %d", name,
                             options->arguments[i], self->database);
            all = false;
        }
    return all;
}
