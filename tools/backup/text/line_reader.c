/*  line_reader.c - see line_reader.h. */
#include "line_reader.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "messages/minmax.h"
#include "messages/utf8.h"

static void s_read (line_reader_t *self)
{
    if (feof (self->file) || self->error)
        return;
    self->raw_size +=
        fread (self->raw + self->raw_size, 1, sizeof self->raw - self->raw_size, self->file);
    if (ferror (self->file))
        self->error = errno;
}

static bool s_begins (const line_reader_t *self, const char *mark)
{
    return bytes_begin (bytes_view (self->raw, self->raw_size), bytes_text (mark));
}

const char *line_reader_open (line_reader_t *self, FILE *file, const char *encoding)
{
    *self = (line_reader_t){.file = file, .unit_bytes = 1, .line_ended = true};
    s_read (self);
    if (s_begins (self, "PK\x03\x04") || s_begins (self, "\xd0\xcf\x11\xe0"))
        return "is a workbook or a ZIP archive; save the sheet as CSV";
    if (s_begins (self, "\x1f\x8b"))
        return "is compressed; pipe it through gunzip";
    if (s_begins (self, "\xc6") && self->raw[1] == 0)
        return "is a binary export; import it without --json-lines and --csv";
    bool guess = !encoding && self->raw_size >= 2;
    bool little = s_begins (self, "\xff\xfe") || (guess && self->raw[1] == 0);
    if (little || s_begins (self, "\xfe\xff") || (guess && self->raw[0] == 0)) {
        encoding = little ? "UTF-16LE" : "UTF-16BE";
        self->unit_bytes = 2;
    }
    if (!encoding || s_begins (self, UTF8_BOM))
        return NULL;
    self->converter = iconv_open ("UTF-8", encoding);
    self->converts = (intptr_t) self->converter != -1;
    return self->converts ? NULL : "has an unknown encoding; `iconv -l` lists the names";
}

/*  Refills `text` from `raw`. */
static void s_convert (line_reader_t *self)
{
    char *from = self->raw, *to = self->text;
    size_t room = sizeof self->text - 1;
    if (!self->converts) {
        to = mempcpy (to, from, self->raw_size);
        self->raw_size = 0;
    } else if (iconv (self->converter, &from, &self->raw_size, &to, &room) == (size_t) -1 &&
               from == self->raw) {
        size_t skipped = MIN_OF (self->raw_size, self->unit_bytes);
        from += skipped;
        self->raw_size -= skipped;
        *to++ = '\xff';
    }
    memmove (self->raw, from, self->raw_size);
    self->text_size = (size_t) (to - self->text);
    self->text_at = 0;
}

static bool s_has_text (line_reader_t *self)
{
    while (self->text_at == self->text_size) {
        s_read (self);
        if (self->raw_size == 0)
            return false;
        s_convert (self);
    }
    return !self->error;
}

bool line_reader_next (line_reader_t *self, bytes_t *piece)
{
    if (!s_has_text (self))
        return false;
    const char *start = self->text + self->text_at, *at = start;
    const char *end = self->text + self->text_size;
    self->line_number += self->line_ended && !(self->last_byte == '\r' && *at == '\n');
    const char *line_feed = memchr (start, '\n', (size_t) (end - start));
    end = line_feed ? line_feed + 1 : end;
    const char *carriage = memchr (start, '\r', (size_t) (end - start));
    at = carriage && carriage + 1 != line_feed ? carriage + 1 : end;
    self->last_byte = at[-1];
    *piece = bytes_view (start, (size_t) (at - start));
    if (self->line_number == 1 && self->line_ended && bytes_begin (*piece, bytes_text (UTF8_BOM)))
        *piece = bytes_view (piece->data + 3, piece->size - 3);
    self->line_ended = self->last_byte == '\n' || self->last_byte == '\r';
    self->text_at = (size_t) (at - self->text);
    return true;
}

void line_reader_close (line_reader_t *self)
{
    if (self->converts)
        iconv_close (self->converter);
    self->converts = false;
}

bytes_t line_reader_trim (bytes_t text)
{
    while (text.size > 0 && isspace (text.data[text.size - 1]))
        text.size--;
    while (text.size > 0 && isspace (text.data[0]))
        text = bytes_view (text.data + 1, text.size - 1);
    return text;
}
