/*  json_reader.h - splits a file into JSON values: its lines, or the items of its array.
 *
 *  An array is read item by item, so it may have any size, on one line or on many. A file that
 *  begins with an array may have several, as a program writes them page by page.
 */
#ifndef CARTWHEEL_JSON_READER_H
#define CARTWHEEL_JSON_READER_H

#include "line_reader.h"

typedef struct {
    line_reader_t *lines;
    bytes_t piece;  /* what is left of the last one */
    buffer_t text;  /* of the current record */
    bool skipping;  /* the current record is too long, and has been reported */
    bool has_lines; /* the file began with something else than an array */
    size_t depth;   /* of open brackets; 0: outside an array */
    bool quoted;    /* inside a string of an array */
    bool escaped;   /* after a backslash in it */
    uint64_t items; /* that have ended in the current array */
} json_reader_t;

/*  `max_bytes` limits a record. */
void json_reader_init (json_reader_t *self, line_reader_t *lines, size_t max_bytes);
void json_reader_clear (json_reader_t *self);
/*  The next line that is not empty, or the next item. Its text is not checked. False at the end. */
bool json_reader_next (json_reader_t *self, text_record_t *record);

#endif
