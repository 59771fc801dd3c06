/*  csv_reader.c - see csv_reader.h. */
#include "csv_reader.h"

#include <csv.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "entry.h"
#include "messages/memory.h"
#include "tools/cli/command.h"
#include "tools/common/utf8.h"

#define HEADER_LINES 20u   /* the header must be within this many lines */
#define MAX_COLUMNS 16384u /* as in a spreadsheet */
#define BLOCK_BYTES 65536u /* by which libcsv grows a cell */
#define STRICT (CSV_STRICT | CSV_STRICT_FINI | CSV_REPALL_NL)

struct csv_reader {
    line_reader_t *lines;
    struct csv_parser parser;
    unsigned char delimiter;
    bool padded;    /* the header's cells are padded, so cells are trimmed */
    json_t *header; /* for each column its member's name, or null */
    json_t *cells;  /* of the current row */
    bool complete;  /* that row has ended */
};

static void s_on_cell (void *data, size_t size, void *argument)
{
    csv_reader_t *self = argument;
    if (json_array_size (self->cells) < MAX_COLUMNS)
        json_array_append_new (self->cells, json_stringn_nocheck (size ? data : "", size));
}

static void s_on_row (int terminator, void *argument)
{
    (void) terminator;
    ((csv_reader_t *) argument)->complete = true;
}

static int s_no_space (unsigned char character)
{
    (void) character;
    return 0;
}

static bytes_t s_cell (const csv_reader_t *self, size_t column)
{
    const json_t *cell = json_array_get (self->cells, column);
    return bytes_view (json_string_value (cell), json_string_length (cell));
}

static void s_begin_row (csv_reader_t *self)
{
    csv_free (&self->parser);
    csv_init (&self->parser, STRICT);
    csv_set_delim (&self->parser, self->delimiter);
    csv_set_blk_size (&self->parser, BLOCK_BYTES);
    csv_set_space_func (&self->parser, self->padded ? NULL : s_no_space);
    json_array_clear (self->cells);
    self->complete = false;
}

/*  False if text follows a closing quote. A quote inside an unquoted cell is data. */
static bool s_parse (csv_reader_t *self, bytes_t line)
{
    for (size_t at = 0; at < line.size; at++) {
        at += csv_parse (&self->parser, line.data + at, line.size - at, s_on_cell, s_on_row, self);
        if (at == line.size)
            break;
        if (self->parser.quoted || csv_error (&self->parser) != CSV_EPARSE)
            return false;
        csv_set_opts (&self->parser, CSV_REPALL_NL);
        csv_parse (&self->parser, line.data + at, 1, s_on_cell, s_on_row, self);
        csv_set_opts (&self->parser, STRICT);
    }
    return true;
}

/*  False if a quote is still open. */
static bool s_end_row (csv_reader_t *self)
{
    return csv_fini (&self->parser, s_on_cell, s_on_row, self) == 0;
}

/* ---- the header ---- */

static bool s_is_title (bytes_t cell, const char *name)
{
    cell = line_reader_trim (cell);
    return cell.size == strlen (name) && !strncasecmp ((const char *) cell.data, name, cell.size);
}

static size_t s_count_titles (const csv_reader_t *self, const char *name)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size (self->cells); i++)
        count += s_is_title (s_cell (self, i), name);
    return count;
}

/*  Tries each delimiter, and keeps the one with which the line is a header. */
static bool s_is_header (csv_reader_t *self, bytes_t line)
{
    for (const char *delimiter = ",;\t|"; *delimiter && line.size > 0; delimiter++) {
        self->delimiter = (unsigned char) *delimiter;
        self->padded = memmem (line.data, line.size, (char[]){*delimiter, ' '}, 2) != NULL;
        s_begin_row (self);
        if (s_parse (self, line) && s_end_row (self) &&
            (s_count_titles (self, "key") || s_count_titles (self, "key_base64")) &&
            (s_count_titles (self, "value") || s_count_titles (self, "base64") ||
             s_count_titles (self, "count")))
            return true;
    }
    return false;
}

static bool s_take_header (csv_reader_t *self, const char *name)
{
    for (size_t i = 0; i < json_array_size (self->cells); i++) {
        bytes_t title = s_cell (self, i);
        const char *const *column = entry_columns;
        while (*column && !s_is_title (title, *column))
            column++;
        if (*column && s_count_titles (self, *column) > 1) {
            command_say ("%s has the column \"%s\" twice; remove one", name, *column);
            return false;
        }
        if (!*column && title.size > 0)
            command_say ("%s: the column \"%.100s\" is ignored", name, (const char *) title.data);
        json_array_append_new (self->header, *column ? json_string (*column) : json_null ());
    }
    if (self->lines->number > 1)
        command_say ("%s: the header is line %" PRIu64 "; lines above it are ignored", name,
                     self->lines->number);
    return true;
}

csv_reader_t *csv_reader_new (line_reader_t *lines, const char *name)
{
    csv_reader_t *self = memory_new (1, sizeof *self);
    *self = (csv_reader_t){.lines = lines, .header = json_array (), .cells = json_array ()};
    bytes_t line;
    bool found = false;
    while (!found && lines->number < HEADER_LINES && line_reader_next (lines, &line))
        found = s_is_header (self, line);
    if (!found && !lines->error)
        command_say ("%s has no header; its first line has to name the columns, such as key,value",
                     name);
    if (!found || !s_take_header (self, name))
        csv_reader_destroy (&self);
    return self;
}

void csv_reader_destroy (csv_reader_t **self_p)
{
    csv_reader_t *self = *self_p;
    if (!self)
        return;
    csv_free (&self->parser);
    json_decref (self->header);
    json_decref (self->cells);
    free (self);
    *self_p = NULL;
}

/* ---- rows ---- */

/*  Puts the cells into an object, which stays empty for an empty row. NULL, or the error. */
static const char *s_name_cells (const csv_reader_t *self, json_t *object)
{
    bool value_cell = false, blank = true;
    for (size_t i = 0; i < json_array_size (self->cells); i++) {
        const char *name = json_string_value (json_array_get (self->header, i));
        bytes_t cell = s_cell (self, i);
        blank = blank && line_reader_trim (cell).size == 0;
        if (cell.size > 0 && i >= json_array_size (self->header))
            return "more cells than the header has; put quotes around a cell that contains the "
                   "delimiter";
        if (!name)
            continue;
        if (!utf8_is_text (cell))
            return ENTRY_NOT_TEXT;
        value_cell = value_cell || !strcmp (name, "value") || !strcmp (name, "base64");
        if (cell.size > 0)
            json_object_set (object, name, json_array_get (self->cells, i));
    }
    if (blank)
        json_object_clear (object);
    else if (!json_object_get (object, "value") && !json_object_get (object, "base64") &&
             !json_object_get (object, "count"))
        json_object_set_new (object, "value", value_cell ? json_string ("") : json_null ());
    return NULL;
}

/*  Reads the lines of one row into `cells`. NULL, or the error. */
static const char *s_read_row (csv_reader_t *self, bytes_t line)
{
    s_begin_row (self);
    size_t size = 0;
    do {
        if (!s_parse (self, line))
            return "text after a closing quote; write a quote inside a cell as \"\"";
        size += line.size;
        if (size > LINE_READER_MAX_BYTES)
            self->lines->error = EFBIG;
    } while (!self->complete && line_reader_next (self->lines, &line));
    return s_end_row (self) ? NULL : "a quote is never closed";
}

bool csv_reader_next (csv_reader_t *self, csv_row_t *row)
{
    bytes_t line;
    while (line_reader_next (self->lines, &line)) {
        *row = (csv_row_t){.line = self->lines->number, .object = json_object ()};
        row->error = s_read_row (self, line);
        if (!row->error)
            row->error = s_name_cells (self, row->object);
        if (!row->error && json_object_size (row->object) > 0)
            return true;
        json_decref (row->object);
        row->object = NULL;
        if (row->error)
            return true;
    }
    return false;
}
