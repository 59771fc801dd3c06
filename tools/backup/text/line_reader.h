/*  line_reader.h - reads a text file as UTF-8, in pieces that never go past the end of a line.
 *
 *  Lines end with LF, CRLF or CR. UTF-16 is recognised by its byte order mark or its NUL bytes.
 *  Bytes that are invalid in the encoding stay invalid in UTF-8, so only their line is refused.
 *
 *  iconv converts the text. No common library detects the encoding.
 */
#ifndef CARTWHEEL_TEXT_LINE_READER_H
#define CARTWHEEL_TEXT_LINE_READER_H

#include <iconv.h>
#include <stdio.h>

#include "messages/bytes.h"

constexpr uint64_t LINE_READER_CHUNK_BYTES = 16'384;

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
    char last_byte;       /* of the last piece */
    bool line_ended;      /* The last piece ended its line. */
    uint64_t line_number; /* of the last piece, from 1 */
    int error;            /* the errno that ended the reading */
} line_reader_t;

/*  A line, a row of CSV, or an item of an array, as a reader of that format returns it. */
typedef struct {
    uint64_t line;     /* on which it begins */
    uint64_t item;     /* its place in an array, from 1; else 0 */
    bytes_t json;      /* lent until the next record */
    const char *error; /* of a bad record; constant */
    bool too_long;     /* The record is bad, and the reader has not looked for its end yet */
} text_record_t;

/*  `encoding` is a name of iconv, or NULL; a byte order mark overrides it. Returns NULL, or a
 *  sentence that follows the file's name. Call line_reader_close in both cases. */
const char *line_reader_open (line_reader_t *self, FILE *file, const char *encoding);
/*  The next piece, with its line end if it has one, lent until the next call. The LF of a CRLF may
 *  be a piece of its own. False at the end or an error. */
bool line_reader_next (line_reader_t *self, bytes_t *piece);
/*  The file stays the caller's. */
void line_reader_close (line_reader_t *self);

/*  The text without white space at its ends. */
bytes_t line_reader_trim (bytes_t text);

#endif
