/*  fuzz_csv.c - fuzzes the CSV reader. Each row is an error or a JSON object, in each layout.
 *
 *  The input is also written as one cell, which has to come back byte for byte.
 */
#include <csv.h>
#include <stdlib.h>

#include "tools/cli/command.h"
#include "tools/common/json_text.h"
#include "messages/utf8.h"
#include "tools/backup/text/csv_reader.h"

constexpr uint64_t SHORT_BYTES = 300;    /* a limit of a row that some rows exceed */
constexpr uint64_t LONG_BYTES = 100'000; /* one that none does */

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size);

void command_say (const char *format, ...)
{
    (void) format;
}

static void s_must (bool condition)
{
    if (!condition)
        abort ();
}

/*  Returns the number of good rows. Each has the value `wanted`, unless that is NULL. */
static size_t s_read (bytes_t text, const entry_layout_t *layout, const bytes_t *wanted)
{
    size_t good = 0, max_bytes = wanted ? LONG_BYTES : SHORT_BYTES;
    line_reader_t lines;
    text_record_t row;
    FILE *file = fmemopen (text.data, text.size, "r");
    s_must (file != NULL);
    csv_reader_t *reader = line_reader_open (&lines, file, NULL)
                               ? NULL
                               : csv_reader_new (&lines, "input", layout, max_bytes);
    while (reader && csv_reader_next (reader, &row)) {
        s_must (row.line > 0 && row.line <= lines.line_number && row.json.size <= max_bytes);
        if (row.error || row.too_long)
            continue;
        s_must (!json_text_check (row.json, &(size_t){0}) && json_text_is (row.json, '{'));
        entries_t entries = {0};
        char *error = entries_parse (&entries, row.json, layout, row.line, 1800000000000);
        s_must (error || (entries.count > 0 && entries.items[0].key.size > 0));
        s_must (error || !wanted || bytes_equal (entries.items[0].value, *wanted));
        good += !error;
        free (error);
        entries_clear (&entries);
    }
    csv_reader_destroy (&reader);
    line_reader_close (&lines);
    fclose (file);
    return good;
}

static void s_round_trip (bytes_t cell)
{
    char *data;
    size_t size;
    FILE *file = open_memstream (&data, &size);
    s_must (file != NULL);
    /* The blank row moves the cell across the end of the line reader's first chunk. */
    fprintf (file, "key,value\r\n%*s\r\nk,", (int) LINE_READER_CHUNK_BYTES - 40, "");
    csv_fwrite (file, cell.data, cell.size);
    fclose (file);
    s_must (s_read (bytes_view (data, size), &(entry_layout_t){0}, &cell) == utf8_is_text (cell));
    free (data);
}

int LLVMFuzzerTestOneInput (const uint8_t *data, size_t size)
{
    static const entry_layout_t layouts[] = {{0},
                                             {.key = "a", .prefix = "p"},
                                             {.value = "a"},
                                             {.fields = true},
                                             {.json = true},
                                             {.expiry = "a"}};
    if (size == 0)
        return 0;
    for (size_t i = 0; i < sizeof layouts / sizeof *layouts; i++)
        s_read (bytes_view (data, size), &layouts[i], NULL);
    s_round_trip (bytes_view (data, size));
    return 0;
}
