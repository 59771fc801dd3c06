/*  json_reader.h - splits a file into JSON values: its lines, or the items of its array.
 *
 *  An array is read item by item, so it may have any size, on one line or on many. A file that
 *  begins with an array may have several, as a program writes them page by page.
 *
 *  An object goes on over further lines if its first line ends with `{`, `[` or a comma. It ends
 *  before a line that seems to begin the next object, so a line that is cut off spoils no other.
 */
#ifndef CARTWHEEL_JSON_READER_H
#define CARTWHEEL_JSON_READER_H

#include "line_reader.h"

typedef struct {
    line_reader_t *lines;
    bytes_t piece;  /* what is left of the last piece from `lines` */
    uint64_t line;  /* number of the last line that gave text to a record */
    buffer_t text;  /* of the current record */
    bool skipping;  /* the current record is too long, and has been reported */
    bool has_lines; /* the file began with something else than an array */
    size_t depth;   /* of open brackets; 0: outside an array */
    size_t open;    /* unclosed brackets of an object that spans lines */
    uint8_t last;   /* the last byte of an object that spans lines, other than white space */
    bool quoted;    /* inside a string */
    bool escaped;   /* after a backslash in a string */
    uint64_t items; /* that have ended in the current array */
} json_reader_t;

/*  `max_bytes` limits a record. */
void json_reader_init (json_reader_t *self, line_reader_t *lines, size_t max_bytes);
void json_reader_clear (json_reader_t *self);
/*  The next line that is not empty, or the next item. Its text is not checked. False at the end. */
bool json_reader_next (json_reader_t *self, text_record_t *record);
/*  Returns true if only white space is left. It may read ahead; the last record stays valid. */
bool json_reader_is_done (json_reader_t *self);

#endif
