/*  text_export.c - see text_export.h. */
#include "text_export.h"

#include <csv.h>
#include <sodium.h>
#include <stdlib.h>

#include "actors/coordinator/values.h"
#include "core/share.h"
#include "entry.h"
#include "line_reader.h"
#include "messages/memory.h"
#include "timestamp.h"
#include "tools/common/print.h"
#include "tools/common/utf8.h"

/*  Text has no control characters except tabs and line ends. Spreadsheets drop the others, and
 *  terminals interpret them. */
static bool s_is_text (bytes_t bytes)
{
    for (size_t at = 0, size; at < bytes.size; at += size) {
        uint32_t code;
        size = utf8_character (bytes.data + at, bytes.size - at, &code);
        if (size == 0 || (code >= 0x7f && code < 0xa0) ||
            (code < ' ' && code != '\t' && code != '\n' && code != '\r'))
            return false;
    }
    return true;
}

/*  Sets the member `name` to a text, or `coded` to other bytes in base64. */
static void s_set_bytes (json_t *json, const char *name, const char *coded, bytes_t bytes,
                         bool may_be_text)
{
    if (may_be_text && s_is_text (bytes)) {
        json_object_set_new (json, name, print_json_bytes (bytes));
        return;
    }
    size_t size = sodium_base64_encoded_len (bytes.size, sodium_base64_VARIANT_ORIGINAL);
    char *text = memory_new (size, 1);
    sodium_bin2base64 (text, size, bytes.data, bytes.size, sodium_base64_VARIANT_ORIGINAL);
    json_object_set_new (json, coded, json_string (text));
    free (text);
}

/*  Adds the members of a field, or of the key's own value. `object` is NULL if nothing expires. */
static void s_describe (json_t *json, const field_values_t *field, const object_t *object)
{
    if (field->name.size > 0)
        s_set_bytes (json, "field", "field_base64", field->name, true);
    if (field->values.count > 1)
        json_object_set_new (json, "siblings", json_array ());
    for (size_t i = 0; i < field->values.count; i++) {
        bytes_t value = field->values.items[i].bytes;
        json_t *sibling = field->values.count > 1 ? json_object () : json;
        s_set_bytes (sibling, "value", "base64", value, true);
        uint64_t expires_ms = object ? values_end (object, field->name, value) : UINT64_MAX;
        if (expires_ms < UINT64_MAX) {
            char *text = timestamp_print (expires_ms);
            json_object_set_new (sibling, "expires", json_string (text));
            free (text);
        }
        if (sibling != json)
            json_array_append_new (json_object_get (json, "siblings"), sibling);
    }
    if (HAS (field_values, field, count))
        json_object_set_new (json, "count", json_integer (field->count));
}

/*  One row, for a field with one value or only a count. */
static void s_write_row (FILE *file, json_t *key, const field_values_t *field,
                         const object_t *object)
{
    json_t *row = json_copy (key);
    s_describe (row, field, object);
    for (size_t i = 0; i < ENTRY_EXPORTED_COLUMNS; i++) {
        const json_t *cell = json_object_get (row, entry_columns[i]);
        if (json_is_integer (cell))
            fprintf (file, "%" JSON_INTEGER_FORMAT, json_integer_value (cell));
        else if (cell)
            csv_fwrite (file, json_string_value (cell), json_string_length (cell));
        fputs (i + 1 < ENTRY_EXPORTED_COLUMNS ? "," : "\r\n", file);
    }
    json_decref (row);
}

static void s_write_rows (FILE *file, json_t *key, field_values_t field, const object_t *object)
{
    for (size_t i = 0; i < field.values.count; i++) {
        const field_values_t one = {.name = field.name,
                                    .values = {.items = &field.values.items[i], .count = 1}};
        s_write_row (file, key, &one, object);
    }
    field.values.count = 0;
    if (HAS (field_values, &field, count))
        s_write_row (file, key, &field, NULL);
}

static void s_write_line (FILE *file, json_t *line, const field_values_t *own,
                          field_values_list_t fields, const object_t *object)
{
    s_describe (line, own, object);
    if (fields.count > 0)
        json_object_set_new (line, "fields", json_array ());
    for (size_t i = 0; i < fields.count; i++) {
        json_t *field = json_object ();
        s_describe (field, &fields.items[i], object);
        json_array_append_new (json_object_get (line, "fields"), field);
    }
    json_dumpf (line, file, JSON_COMPACT);
    fputc ('\n', file);
}

static size_t s_count_values (const field_values_t *field)
{
    return field->values.count + (HAS (field_values, field, count) ? 1 : 0);
}

static int s_write (text_export_t *self, bytes_t key, const field_values_t *own,
                    field_values_list_t fields, const object_t *object)
{
    size_t values = s_count_values (own);
    for (size_t i = 0; i < fields.count; i++)
        values += s_count_values (&fields.items[i]);
    if (values == 0)
        return 0;
    self->keys++;
    self->values += values;
    json_t *json = json_object ();
    /* An import skips a row that has only white space. */
    s_set_bytes (json, "key", "key_base64", key, line_reader_trim (key).size > 0);
    if (self->csv) {
        s_write_rows (self->file, json, *own, object);
        for (size_t i = 0; i < fields.count; i++)
            s_write_rows (self->file, json, fields.items[i], object);
    } else
        s_write_line (self->file, json, own, fields, object);
    json_decref (json);
    return ferror (self->file) ? -1 : 0;
}

int text_export_begin (text_export_t *self, FILE *file, bool csv)
{
    *self = (text_export_t){.file = file, .csv = csv};
    for (size_t i = 0; csv && i < ENTRY_EXPORTED_COLUMNS; i++)
        fprintf (file, "%s%s", entry_columns[i], i + 1 < ENTRY_EXPORTED_COLUMNS ? "," : "\r\n");
    return ferror (file) ? -1 : 0;
}

int text_export_add (text_export_t *self, bytes_t key, const object_t *object)
{
    uint64_t now_ms = timestamp_now_ms ();
    field_values_t own = {0};
    get_reply_t got = {0};
    int64_t count;
    values_show (object, own.name, now_ms, &own.values);
    if (share_sum (object, own.name, &count))
        GIVE (field_values, &own, count, count);
    values_show_fields (object, now_ms, &got.fields);
    int rc =
        s_write (self, key, &own, got.fields, object_ends (object) < UINT64_MAX ? object : NULL);
    codec_clear (&field_values_schema, &own);
    codec_clear (&get_reply_schema, &got);
    return rc;
}

int text_export_add_values (text_export_t *self, bytes_t key, value_list_t values)
{
    return s_write (self, key, &(field_values_t){.values = values}, (field_values_list_t){0}, NULL);
}
