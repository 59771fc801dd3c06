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

/*  How many bytes of the piece belong to the array's current item. */
static size_t s_measure_item (json_reader_t *self)
{
    for (size_t i = 0; i < self->piece.size; i++) {
        uint8_t byte = self->piece.data[i];
        if (self->quoted) {
            self->quoted = self->escaped || byte != '"';
            self->escaped = !self->escaped && byte == '\\';
        } else if (self->depth == 1 && (byte == ',' || byte == ']'))
            return i;
        else if (byte == '[' || byte == '{')
            self->depth++;
        else if (self->depth > 1 && (byte == ']' || byte == '}'))
            self->depth--;
        else
            self->quoted = byte == '"';
    }
    return self->piece.size;
}

/*  Moves text from the piece to the record. Whether the record has ended. */
static bool s_take (json_reader_t *self)
{
    size_t size = self->depth > 0 ? s_measure_item (self) : self->piece.size;
    if (!self->skipping)
        buffer_append (&self->text, self->piece.data, size);
    s_advance (self, size);
    if (self->depth == 0)
        return self->lines->ended;
    if (self->piece.size == 0)
        return false;
    self->depth = self->piece.data[0] == ',';
    self->items++;
    s_advance (self, 1);
    return true;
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
            *record = (text_record_t){.line = self->lines->number,
                                      .item = self->depth > 0 ? self->items + 1 : 0};
        ended = s_take (self);
    }
    record->json = line_reader_trim (buffer_view (&self->text));
    record->too_long = self->text.overflowed;
    self->skipping = record->too_long && !ended;
    if (!ended && !record->too_long && self->depth > 0) {
        record->line = record->line ? record->line : self->lines->number;
        record->error = "the array is never closed; the file may be cut off";
        self->depth = 0;
    }
    return record->line > 0 && !self->lines->error;
}
