/*  line_reader.h - reads a text file line by line, as UTF-8.
 *
 *  Lines end with LF, CRLF or CR. UTF-16 is recognised by its byte order mark or its NUL bytes.
 *  Bytes that are invalid in the encoding stay invalid in UTF-8, so only their line is refused.
 */
#ifndef CARTWHEEL_TEXT_LINE_READER_H
#define CARTWHEEL_TEXT_LINE_READER_H

#include <iconv.h>
#include <stdio.h>

#include "messages/bytes.h"

/*  Of a line or a row: the largest key, with each of its bytes escaped. */
#define LINE_READER_MAX_BYTES (512u * 1024 * 1024)
#define LINE_READER_CHUNK_BYTES 16384u

typedef struct {
    FILE *file;
    iconv_t converter;
    bool converts;
    size_t unit_bytes; /* of the encoding: the bytes to skip at an invalid character */
    char raw[LINE_READER_CHUNK_BYTES];
    size_t raw_size;
    char text[LINE_READER_CHUNK_BYTES];
    size_t text_size;
    size_t text_at;
    buffer_t line;
    uint64_t number; /* of the last line, from 1 */
    int error;       /* the errno that ended the reading; EFBIG: a line is too long */
} line_reader_t;

/*  `encoding` is a name of iconv, or NULL; a byte order mark overrides it. Returns NULL, or a
 *  sentence that follows the file's name. Call line_reader_close in both cases. */
const char *line_reader_open (line_reader_t *self, FILE *file, const char *encoding);
/*  The next line with its line end, lent until the next call. False at the end or an error. */
bool line_reader_next (line_reader_t *self, bytes_t *line);
/*  The file stays the caller's. */
void line_reader_close (line_reader_t *self);

/*  The text without white space at its ends. */
bytes_t line_reader_trim (bytes_t text);

#endif
