/*  csv_reader.c - see csv_reader.h. */
#include "csv_reader.h"

#include <csv.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "expiry_time.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/cli/command.h"
#include "tools/common/cleanup.h"
#include "tools/common/json_text.h"
#include "messages/utf8.h"

#define HEADER_LINES 20u                       /* the header must be within this many lines */
constexpr uint64_t HEADER_BYTES = 1024 * 1024; /* and within so many bytes */
constexpr uint64_t TITLES_BYTES = 400;         /* of the list of columns in an error */
#define MAX_COLUMNS 16384u                     /* as in a spreadsheet */
constexpr uint64_t BLOCK_BYTES = 65'536;       /* by which libcsv grows a cell */
#define NOTES_SHOWN 20u                        /* max number of warnings about single rows */
#define STRICT (CSV_STRICT | CSV_STRICT_FINI | CSV_REPALL_NL)

struct csv_reader {
    line_reader_t *lines;
    const entry_layout_t *layout;
    const char *name;
    struct csv_parser parser;
    unsigned char delimiter;
    bool padded;     /* the header's cells are padded, so cells are trimmed */
    json_t *header;  /* for each column its member's name, or null */
    json_t *cells;   /* of the current row */
    bool complete;   /* that row has ended */
    bool too_wide;   /* it has text beyond MAX_COLUMNS */
    bool skipping;   /* it is too long, and has been reported */
    buffer_t object; /* the row as JSON */
    buffer_t titles; /* of the first line that looks like a header, for an error */
    size_t titles_count;
    bool header_too_long;
    bytes_t header_text; /* as in the file; owned */
    buffer_t text;       /* the start of the current row, to detect a repeated header */
    size_t unnamed;      /* columns before the first title, where pandas and R number the rows */
    size_t notes;
    uint64_t escape_line; /* the first with a backslash that may begin an escape; 0: none */
    bool stores_escape;   /* Such a backslash is in a cell that is imported as data. */
    bool plain_backslash; /* Another one begins no escape, so the file has none. */
    bool has_quotes;      /* A cell begins with a quote, which is data in a file with escapes. */
    bool row_has_quotes;  /* That holds for the current row. */
    bool quotes_cells;    /* It holds for the header, or for a row that is valid CSV. */
};

static void s_on_cell (void *data, size_t size, void *argument)
{
    csv_reader_t *self = argument;
    if (json_array_size (self->cells) == MAX_COLUMNS)
        self->too_wide = self->too_wide || size > 0;
    else if (!self->skipping)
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
    csv_set_opts (&self->parser, 0); /* so that a row with an open quote ends too */
    csv_fini (&self->parser, NULL, NULL, NULL);
    csv_set_opts (&self->parser, STRICT);
    csv_set_delim (&self->parser, self->delimiter);
    csv_set_space_func (&self->parser, self->padded ? NULL : s_no_space);
    json_array_clear (self->cells);
    self->complete = self->too_wide = self->row_has_quotes = false;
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

/*  Returns true for tabs and `|`, between which many programs quote nothing. */
static bool s_is_seldom_quoted (const csv_reader_t *self)
{
    return strchr ("\t|", self->delimiter);
}

static bool s_opens_quote (const csv_reader_t *self, bytes_t text, bool begins_row)
{
    const uint8_t opening[] = {self->delimiter, '"'}, padded[] = {self->delimiter, ' ', '"'};
    return (begins_row && json_text_is (text, '"')) ||
           memmem (text.data, text.size, opening, sizeof opening) ||
           (self->padded && memmem (text.data, text.size, padded, sizeof padded));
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

/*  The name of the key's column. */
static const char *s_key (const csv_reader_t *self)
{
    return self->layout->key ? self->layout->key : "key";
}

static bool s_has_titles (const csv_reader_t *self)
{
    const entry_layout_t *layout = self->layout;
    bool keyed = s_count_titles (self, s_key (self));
    if (layout->value)
        return keyed && s_count_titles (self, layout->value);
    if (entry_layout_is_own (layout))
        return keyed && json_array_size (self->cells) > 1;
    return (keyed || (!layout->key && s_count_titles (self, "key_base64"))) &&
           (s_count_titles (self, "value") || s_count_titles (self, "base64") ||
            s_count_titles (self, "count"));
}

/*  Lists the cells in `titles`, if more than `min` of them have text. */
static void s_note_titles (csv_reader_t *self, size_t min)
{
    size_t count = 0, size = json_array_size (self->cells);
    for (size_t i = 0; i < size; i++)
        count += line_reader_trim (s_cell (self, i)).size > 0;
    if (count <= min || count <= self->titles_count)
        return;
    self->titles_count = count;
    buffer_trim (&self->titles);
    for (size_t i = 0; i < size && !self->titles.overflowed; i++) {
        bytes_t title = line_reader_trim (s_cell (self, i));
        if (title.size > 0)
            buffer_print (&self->titles, "%s\"%.*s\"", self->titles.size ? ", " : "",
                          (int) MIN_OF (title.size, 100), title.data);
    }
}

/*  Whether a space follows a delimiter outside quotes. */
static bool s_is_padded (bytes_t line, unsigned char delimiter)
{
    bool quoted = false;
    for (size_t i = 0; i + 1 < line.size; i++) {
        quoted ^= line.data[i] == '"';
        if (!quoted && line.data[i] == delimiter && line.data[i + 1] == ' ')
            return true;
    }
    return false;
}

/*  Tries each delimiter, and keeps the one with which the line is a header. */
static bool s_is_header (csv_reader_t *self, bytes_t line)
{
    /* The first line with several cells is the likely header. A title above it has one. */
    size_t min = self->titles_count > 1 ? SIZE_MAX : self->titles_count;
    if (bytes_begin (line, bytes_text ("sep=")) && line_reader_trim (line).size <= 5)
        return false;
    for (const char *delimiter = ",;\t|"; *delimiter && line.size > 0; delimiter++) {
        self->delimiter = (unsigned char) *delimiter;
        self->padded = s_is_padded (line, self->delimiter);
        s_begin_row (self);
        if (!s_parse (self, line) || !s_end_row (self))
            continue;
        if (s_has_titles (self)) {
            line = line_reader_trim (line);
            self->header_text = bytes_copy (line.data, line.size);
            self->quotes_cells = s_opens_quote (self, line, true);
            return true;
        }
        s_note_titles (self, min);
    }
    return false;
}

/*  A title in quotes may have line breaks, so a header may have several lines. Returns the number
 *  of the first, or 0. */
static uint64_t s_find_header (csv_reader_t *self)
{
    AUTO (buffer_clear) buffer_t row = {0};
    buffer_init (&row, HEADER_BYTES);
    uint64_t first = 1, found = 0;
    size_t line_at = 0;
    bool quoted = false, more = true;
    while (!found && more && !row.overflowed && self->lines->line_number <= HEADER_LINES) {
        bytes_t piece = bytes_text ("");
        more = line_reader_next (self->lines, &piece);
        first = row.size == 0 ? self->lines->line_number : first;
        buffer_append (&row, piece.data, piece.size);
        for (size_t i = 0; i < piece.size; i++)
            quoted ^= piece.data[i] == '"';
        if ((more && !self->lines->line_ended) || row.overflowed ||
            self->lines->line_number > HEADER_LINES)
            continue;
        if (line_at > 0 && !quoted && s_is_header (self, buffer_view (&row)))
            found = first;
        else if (s_is_header (self, bytes_view (row.data + line_at, row.size - line_at)))
            found = self->lines->line_number;
        line_at = row.size = quoted ? row.size : 0;
    }
    self->header_too_long = row.overflowed;
    return found;
}

/*  The name that a column has in the layout, or NULL. */
static const char *s_known_name (const csv_reader_t *self, bytes_t title)
{
    const entry_layout_t *layout = self->layout;
    if (s_is_title (title, s_key (self)))
        return s_key (self);
    if (entry_layout_is_own (layout))
        return layout->value && s_is_title (title, layout->value) ? layout->value : NULL;
    for (const char *const *column = entry_columns; *column; column++)
        if (s_is_title (title, *column) &&
            !(layout->key && (!strcmp (*column, "key") || !strcmp (*column, "key_base64"))))
            return *column;
    return NULL;
}

static bool s_take_header (csv_reader_t *self, const char *name)
{
    const entry_layout_t *layout = self->layout;
    if (layout->expiry && !s_count_titles (self, layout->expiry)) {
        command_say ("%s has no column \"%s\" for %s", name, layout->expiry,
                     entry_layout_expiry_option (layout));
        return false;
    }
    bool all = layout->fields || layout->json, valid = true;
    json_auto_t *seen = json_object ();
    for (size_t i = 0; valid && i < json_array_size (self->cells); i++) {
        bytes_t title = line_reader_trim (s_cell (self, i));
        const char *known = s_known_name (self, title);
        AUTO_FREE char *column =
            known ? memory_string (known) : memory_text (title.data, title.size);
        bool taken = known || (all && title.size > 0) || entry_layout_is_expiry (layout, title);
        valid = !taken || (utf8_is_text (title) && !memchr (title.data, 0, title.size));
        if (!valid)
            command_say ("%s, the header: " ENTRY_NOT_TEXT, name);
        else if (taken && json_object_get (seen, column)) {
            command_say ("%s has the column \"%.100s\" twice; remove one", name, column);
            valid = false;
        } else if (taken)
            json_object_set_new (seen, column, json_null ());
        else if (title.size > 0)
            command_say ("%s: the column \"%.100s\" is ignored", name, column);
        else if (i == self->unnamed)
            command_say ("%s: column %zu has no name, and is ignored", name, ++self->unnamed);
        json_array_append_new (self->header, taken && valid ? json_string (column) : json_null ());
        AUTO_FREE char *advice = entry_layout_advise (layout, title);
        if (advice)
            command_say ("%s: the column %s", name, advice);
    }
    return valid;
}

static void s_refuse_header (const csv_reader_t *self, const char *name)
{
    const entry_layout_t *layout = self->layout;
    bytes_t titles = buffer_view (&self->titles);
    if (titles.size == 0 && self->header_too_long) {
        command_say ("%s: the header is longer than the limit of %" PRIu64 " bytes", name,
                     HEADER_BYTES);
        return;
    }
    if (titles.size == 0) {
        command_say ("%s has no header; its first line has to name the columns, such as key,value",
                     name);
        return;
    }
    command_say ("%s has the columns %.*s%s", name, (int) titles.size, titles.data,
                 self->titles.overflowed ? " and more" : "");
    if (!utf8_is_text (titles))
        command_say (ENTRY_NOT_TEXT);
    if (layout->fields || layout->json)
        command_say ("the import needs the column \"%s\" and one more; --key NAME chooses the key",
                     s_key (self));
    else
        command_say ("the import needs the columns \"%s\" and \"%s\"; " ENTRY_LAYOUT_HINT,
                     s_key (self), layout->value ? layout->value : "value");
}

csv_reader_t *csv_reader_new (line_reader_t *lines, const char *name, const entry_layout_t *layout,
                              size_t max_bytes)
{
    csv_reader_t *self = memory_new (1, sizeof *self);
    *self = (csv_reader_t){.lines = lines,
                           .layout = layout,
                           .name = name,
                           .header = json_array (),
                           .cells = json_array ()};
    csv_init (&self->parser, STRICT);
    csv_set_blk_size (&self->parser, BLOCK_BYTES);
    buffer_init (&self->object, max_bytes);
    buffer_init (&self->titles, TITLES_BYTES);
    uint64_t line = s_find_header (self);
    buffer_init (&self->text,
                 self->header_text.size + json_array_size (self->cells) + sizeof UTF8_BOM "\r\n");
    if (line == 0 && !lines->error)
        s_refuse_header (self, name);
    if (line == 0 || !s_take_header (self, name))
        csv_reader_destroy (&self);
    else if (line > 1)
        command_say ("%s: the header is line %" PRIu64 "; lines above it are ignored", name, line);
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
    buffer_clear (&self->object);
    buffer_clear (&self->titles);
    buffer_clear (&self->text);
    bytes_clear (&self->header_text);
    free (self);
    *self_p = NULL;
}

/* ---- rows ---- */

static void s_add_member (csv_reader_t *self, const char *name, bytes_t cell)
{
    buffer_append (&self->object, self->object.size ? "," : "{", 1);
    json_text_quote (&self->object, bytes_text (name));
    buffer_append (&self->object, ":", 1);
    json_text_quote (&self->object, cell);
}

/*  Whether the row ends before a column that the import takes. */
static bool s_is_short (const csv_reader_t *self)
{
    for (size_t i = json_array_size (self->cells); i < json_array_size (self->header); i++)
        if (json_is_string (json_array_get (self->header, i)))
            return true;
    return false;
}

/*  Returns true if a column of numbers or times has a word for a missing value, such as NULL. */
static bool s_is_missing (const char *name, bytes_t cell)
{
    return expiry_time_is_null (cell) &&
           (strstr (name, "ttl") || strstr (name, "expires") || !strcmp (name, "count"));
}

/*  Writes the cells to `object`, which stays empty for an empty row. NULL, or the error. */
static const char *s_name_cells (csv_reader_t *self)
{
    bool own = entry_layout_is_own (self->layout), blank = true, value_cell = false, valued = false;
    for (size_t i = 0; i < json_array_size (self->cells); i++) {
        const char *name = json_string_value (json_array_get (self->header, i));
        bytes_t cell = s_cell (self, i);
        blank = blank && line_reader_trim (cell).size == 0;
        if (self->too_wide || (cell.size > 0 && i >= json_array_size (self->header)))
            return "more cells than the header has; put quotes around a cell that contains the "
                   "delimiter";
        if (!name && cell.size > 0 && i >= self->unnamed &&
            (self->layout->fields || self->layout->json))
            return "a cell is in a column without a name; name the column in the header";
        if (!name || (!own && strcmp (name, s_key (self)) && s_is_missing (name, cell)))
            continue;
        if (!utf8_is_text (cell))
            return ENTRY_NOT_TEXT;
        bool value = !strcmp (name, "value") || !strcmp (name, "base64");
        value_cell = value_cell || value;
        valued = valued || (cell.size > 0 && (value || !strcmp (name, "count")));
        if (cell.size > 0 || own)
            s_add_member (self, name, cell);
    }
    if ((own || self->layout->expiry) && !blank && s_is_short (self))
        return "fewer cells than the header has; add a delimiter for each empty cell";
    if (!own && !valued && value_cell)
        s_add_member (self, "value", bytes_text (""));
    if (self->object.size == 0)
        buffer_append (&self->object, "{", 1);
    buffer_append (&self->object, "}", 1);
    if (blank)
        buffer_trim (&self->object);
    return NULL;
}

/*  libcsv has no call that drops the text of the current cell. One byte stays, since the parser
 *  takes a closing quote back. */
static void s_drop_text (struct csv_parser *parser)
{
    parser->entry_pos = parser->entry_pos > 0;
    parser->spaces = 0;
}

/*  Reads a row into `cells`, from `piece` on. It stops in a row that is too long, unless that is
 *  being skipped. NULL, or the error. */
static const char *s_read_row (csv_reader_t *self, bytes_t piece, bool *too_long)
{
    size_t size = 0;
    bool valid = true;
    do {
        self->row_has_quotes = self->row_has_quotes || s_opens_quote (self, piece, size == 0);
        valid = valid && s_parse (self, piece);
        self->complete = self->complete || (!valid && self->lines->line_ended);
        size += piece.size;
        buffer_append (&self->text, piece.data, piece.size);
        if (self->skipping)
            s_drop_text (&self->parser);
        *too_long = !self->skipping && size > self->object.maximum;
    } while (!self->complete && !*too_long && line_reader_next (self->lines, &piece));
    if (!valid)
        return "text after a closing quote; write a quote inside a cell as \"\"";
    return *too_long || s_end_row (self) ? NULL : "a quote is never closed";
}

static void s_note (csv_reader_t *self, uint64_t line, const char *sentence)
{
    if (self->notes++ < NOTES_SHOWN)
        command_say ("%s: line %" PRIu64 " %s", self->name, line, sentence);
}

/*  Returns true if the row equals the header. Concatenated files repeat it, perhaps with a BOM. */
static bool s_repeats_header (const csv_reader_t *self)
{
    bytes_t text = buffer_view (&self->text);
    if (bytes_begin (text, bytes_text (UTF8_BOM)))
        text = bytes_view (text.data + strlen (UTF8_BOM), text.size - strlen (UTF8_BOM));
    return !self->text.overflowed && bytes_equal (line_reader_trim (text), self->header_text);
}

/*  Many programs write files with tabs or `|` without quoting. Two stray quotes in the data then
 *  join all rows between them into one cell. Returns an error if the row looks so, or NULL. */
static const char *s_check_quotes (csv_reader_t *self, uint64_t line)
{
    uint64_t breaks = self->lines->line_number - line, delimiters = 0;
    if (breaks == 0 || !s_is_seldom_quoted (self))
        return NULL;
    for (size_t i = 0; i < json_array_size (self->cells); i++) {
        bytes_t cell = s_cell (self, i);
        for (size_t at = 0; at < cell.size; at++)
            delimiters += cell.data[at] == self->delimiter;
    }
    if (delimiters == breaks * (json_array_size (self->header) - 1))
        return "a quote joins lines that look like rows; write the text \"a as \"\"\"a\", or save "
               "the file with commas";
    if (delimiters > 0)
        s_note (self, line,
                "has a quote that joins the next lines to it; check that they are no rows");
    return NULL;
}

/*  Returns true if the column's cell only says that there is no expiry time or count. */
static bool s_is_unstored_null (const csv_reader_t *self, const char *name, bytes_t cell)
{
    const entry_layout_t *layout = self->layout;
    if (entry_layout_is_expiry (layout, bytes_text (name)))
        return expiry_time_is_null (cell);
    return !entry_layout_is_own (layout) && s_is_missing (name, cell);
}

/*  COPY and `mysql -B` write a backslash only in their escapes, among which is one before a
 *  delimiter or a line end. \N is a missing value, and \. ends the data. */
static void s_note_backslashes (csv_reader_t *self, uint64_t line)
{
    for (size_t i = 0; i < json_array_size (self->cells); i++) {
        const char *name = json_string_value (json_array_get (self->header, i));
        bytes_t cell = s_cell (self, i);
        for (size_t at = 0; at < cell.size; at++) {
            if (cell.data[at] != '\\')
                continue;
            const char *escapes = cell.size == 2 ? "\\0bfnrtvN." : "\\0bfnrtv";
            if (++at < cell.size && !strchr (escapes, cell.data[at]))
                self->plain_backslash = true;
            else if (self->escape_line == 0)
                self->escape_line = line;
            self->stores_escape =
                self->stores_escape || (name && !s_is_unstored_null (self, name, cell));
        }
    }
}

uint64_t csv_reader_escaped_line (const csv_reader_t *self)
{
    bool misread = s_is_seldom_quoted (self) ? self->stores_escape || self->has_quotes
                                             : self->stores_escape && !self->quotes_cells;
    return misread && !self->plain_backslash ? self->escape_line : 0;
}

bool csv_reader_next (csv_reader_t *self, text_record_t *row)
{
    bytes_t piece = bytes_text ("");
    if (self->skipping)
        s_read_row (self, piece, &(bool){false});
    self->skipping = false;
    while (line_reader_next (self->lines, &piece)) {
        *row = (text_record_t){.line = self->lines->line_number};
        s_begin_row (self);
        buffer_trim (&self->object);
        buffer_trim (&self->text);
        row->error = s_read_row (self, piece, &row->too_long);
        self->skipping = row->too_long && !self->complete;
        if (!row->too_long && s_repeats_header (self)) {
            s_note (self, row->line, "repeats the header, and is ignored");
            continue;
        }
        s_note_backslashes (self, row->line);
        if (!row->error && !row->too_long)
            row->error = s_check_quotes (self, row->line);
        if (!row->error && !row->too_long)
            row->error = s_name_cells (self);
        self->has_quotes = self->has_quotes || self->row_has_quotes;
        self->quotes_cells = self->quotes_cells || (self->row_has_quotes && !row->error);
        row->too_long = row->too_long || self->object.overflowed;
        row->json = buffer_view (&self->object);
        if (row->error || row->too_long || row->json.size > 0)
            return true;
    }
    return false;
}
