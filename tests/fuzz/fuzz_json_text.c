/*  fuzz_json_text.c - fuzzes JSON that is kept as text, with jansson as the reference.
 *
 *  Both accept the same texts, except where jansson has a limit of its own. A kept value means what
 *  the text meant. The input is then read as a file of an import, in each layout.
 */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "tools/common/json_text.h"
#include "tools/backup/text/entry.h"
#include "tools/backup/text/json_reader.h"

constexpr uint64_t RECORD_BYTES = 500; /* so that some records are too long */

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

static void s_must (bool condition)
{
    if (!condition)
        abort ();
}

static json_t *s_load (bytes_t text, json_error_t *error)
{
    return json_loadb ((const char *) text.data, text.size, JSON_DECODE_ANY | JSON_ALLOW_NUL,
                       error);
}

static void s_compare (bytes_t value, const json_t *wanted)
{
    bytes_t kept;
    s_must (json_text_bytes (value, &kept));
    buffer_t quoted;
    buffer_init (&quoted, SIZE_MAX);
    json_text_quote (&quoted, kept);
    json_t *again = s_load (json_is_string (wanted) ? buffer_view (&quoted) : kept, NULL);
    s_must (json_equal (again, wanted));
    s_must (!json_is_number (wanted) || bytes_equal (kept, value));
    json_decref (again);
    buffer_clear (&quoted);
    bytes_clear (&kept);
}

static void s_check_value (bytes_t text)
{
    size_t at, count = 0;
    json_error_t error;
    bool valid = json_text_check (text, &at) == NULL;
    json_t *wanted = memchr (text.data, 0, text.size) ? NULL : s_load (text, &error);
    s_must (at <= text.size && (valid || !wanted));
    if (valid && !wanted)
        s_must (json_error_code (&error) == json_error_numeric_overflow ||
                json_error_code (&error) == json_error_null_byte_in_key ||
                strstr (error.text, "invalid Unicode"));
    if (!wanted)
        return;
    text = line_reader_trim (text);
    s_compare (text, wanted);
    for (json_text_items_t item = json_text_items (text); json_text_next (&item); count++)
        if (json_is_array (wanted))
            s_compare (item.value, json_array_get (wanted, count));
    s_must (json_is_object (wanted) ? count >= json_object_size (wanted)
                                    : count == json_array_size (wanted));
    json_decref (wanted);
}

static void s_import (bytes_t object)
{
    static const entry_layout_t layouts[] = {{0},
                                             {.key = "a", .prefix = "p"},
                                             {.value = "a"},
                                             {.fields = true},
                                             {.json = true},
                                             {.expiry = "a"}};
    for (size_t i = 0; i < sizeof layouts / sizeof *layouts; i++) {
        entries_t entries = {0};
        char *error = entries_parse (&entries, object, &layouts[i], 1, 1800000000000);
        s_must (error || (entries.count > 0 && entries.items[0].key.size > 0));
        s_must (error || !layouts[i].json ||
                !json_text_check (entries.items[0].value, &(size_t){0}));
        free (error);
        entries_clear (&entries);
    }
}

/*  If the file is one array, the records are its items. */
static void s_read_file (FILE *file, bytes_t text)
{
    line_reader_t lines;
    json_reader_t reader;
    text_record_t record;
    bool array = !json_text_check (text, &(size_t){0}) && json_text_is (text, '[');
    json_text_items_t items = json_text_items (array ? text : bytes_text (""));
    bool readable = line_reader_open (&lines, file, NULL) == NULL;
    json_reader_init (&reader, &lines, RECORD_BYTES);
    while (readable && json_reader_next (&reader, &record)) {
        s_must (record.line > 0 && record.line <= lines.line_number &&
                record.json.size <= RECORD_BYTES);
        s_must (!array || (json_text_next (&items) && !record.error &&
                           (record.too_long || bytes_equal (record.json, items.value))));
        if (!record.error && !record.too_long && !json_text_check (record.json, &(size_t){0}))
            s_import (record.json);
    }
    s_must (!json_text_next (&items));
    json_reader_clear (&reader);
    line_reader_close (&lines);
}

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    if (size == 0)
        return 0;
    bytes_t text = bytes_copy (data, size);
    s_check_value (bytes_lend (text));
    FILE *file = fmemopen (text.data, size, "r");
    s_must (file != NULL);
    s_read_file (file, bytes_lend (text));
    fclose (file);
    bytes_clear (&text);
    return 0;
}
