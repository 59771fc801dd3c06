/*  json_reader.c - see json_reader.h. */
#include "json_reader.h"

#include <ctype.h>

void json_reader_init (json_reader_t *self, line_reader_t *lines, size_t max_bytes)
{
    *self = (json_reader_t){.lines = lines};
    buffer_init (&self->text, max_bytes);
}

void json_reader_clear (json_reader_t *self)
{
    buffer_clear (&self->text);
}

static void s_advance (json_reader_t *self, size_t size)
{
    self->piece = bytes_view (self->piece.data + size, self->piece.size - size);
}

/*  Skips white space and the bracket that opens an array. Whether a record begins in the piece. */
static bool s_find_record (json_reader_t *self)
{
    for (; self->piece.size > 0; s_advance (self, 1)) {
        uint8_t byte = self->piece.data[0];
        if (byte == '[' && self->depth == 0 && !self->has_lines) {
            self->depth = 1;
            self->items = 0;
        } else if (byte == ']' && self->depth == 1 && self->items == 0)
            self->depth = 0;
        else if (!isspace (byte)) {
            self->has_lines = self->has_lines || (self->depth == 0 && self->items == 0);
            return true;
        }
    }
    return false;
}

/*  Follows the quotes. Returns whether the byte belongs to a string. */
static bool s_is_quoted (json_reader_t *self, uint8_t byte)
{
    bool inside = self->quoted;
    self->quoted ^= byte == '"' && !self->escaped;
    self->escaped = inside && !self->escaped && byte == '\\';
    return inside || self->quoted;
}

/*  How many bytes of the piece belong to the array's current item. */
static size_t s_measure_item (json_reader_t *self)
{
    for (size_t i = 0; i < self->piece.size; i++) {
        uint8_t byte = self->piece.data[i];
        if (s_is_quoted (self, byte))
            continue;
        if (self->depth == 1 && (byte == ',' || byte == ']'))
            return i;
        else if (byte == '[' || byte == '{')
            self->depth++;
        else if (self->depth > 1 && (byte == ']' || byte == '}'))
            self->depth--;
    }
    return self->piece.size;
}

static void s_count_brackets (json_reader_t *self, bytes_t text)
{
    for (size_t i = 0; i < text.size; i++) {
        uint8_t byte = text.data[i];
        self->last = isspace (byte) ? self->last : byte;
        if (s_is_quoted (self, byte))
            continue;
        self->open += byte == '{' || byte == '[';
        self->open -= self->open > 0 && (byte == '}' || byte == ']');
    }
}

/*  Moves the piece to a record that is outside an array. Returns true if the record is complete. */
static bool s_take_line (json_reader_t *self)
{
    bytes_t piece = self->piece;
    if (!self->skipping)
        buffer_append (&self->text, piece.data, piece.size);
    s_advance (self, piece.size);
    if (self->open > 0)
        s_count_brackets (self, piece);
    else if (self->lines->line_ended && !self->skipping && !self->text.overflowed) {
        bytes_t line = line_reader_trim (buffer_view (&self->text));
        if (line.data[0] == '{' && strchr ("{[,", line.data[line.size - 1]))
            s_count_brackets (self, line);
    }
    if (self->lines->line_ended && self->quoted) { /* A JSON string cannot span lines. */
        self->open = 0;
        self->quoted = self->escaped = false;
    }
    return self->lines->line_ended && self->open == 0;
}

/*  Moves text from the piece to the record. Whether the record has ended. */
static bool s_take (json_reader_t *self)
{
    bool begins_line = self->lines->line_number > self->line;
    if (self->open > 0 && begins_line && bytes_begin (self->piece, bytes_text ("{")) &&
        ((self->open == 1 && self->last != ':') || bytes_begin (self->piece, bytes_text ("{\"")))) {
        self->open = 0;
        return true;
    }
    self->line = self->lines->line_number;
    if (self->depth == 0)
        return s_take_line (self);
    size_t size = s_measure_item (self);
    if (!self->skipping)
        buffer_append (&self->text, self->piece.data, size);
    s_advance (self, size);
    if (self->piece.size == 0)
        return false;
    self->depth = self->piece.data[0] == ',';
    self->items++;
    s_advance (self, 1);
    return true;
}

bool json_reader_is_done (json_reader_t *self)
{
    while (line_reader_trim (self->piece).size == 0)
        if (!line_reader_next (self->lines, &self->piece))
            return true;
    return false;
}

bool json_reader_next (json_reader_t *self, text_record_t *record)
{
    bool ended = false;
    *record = (text_record_t){0};
    buffer_trim (&self->text);
    while (!ended && !self->text.overflowed &&
           (self->piece.size > 0 || line_reader_next (self->lines, &self->piece))) {
        if (self->skipping) {
            self->skipping = !s_take (self);
            continue;
        }
        if (record->line == 0 && !s_find_record (self))
            continue;
        if (record->line == 0)
            *record = (text_record_t){.line = self->lines->line_number,
                                      .item = self->depth > 0 ? self->items + 1 : 0};
        ended = s_take (self);
    }
    record->json = line_reader_trim (buffer_view (&self->text));
    record->too_long = self->text.overflowed;
    self->skipping = record->too_long && !ended;
    if (!ended && !record->too_long && self->depth > 0) {
        record->line = record->line ? record->line : self->lines->line_number;
        record->error = "the array is never closed; the file may be cut off";
        self->depth = 0;
    }
    return record->line > 0 && !self->lines->error;
}
