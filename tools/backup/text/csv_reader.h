/*  csv_reader.h - reads the rows of a CSV file as JSON objects, named by the header.
 *
 *  libcsv parses the cells. This module finds the header, which also gives the delimiter.
 */
#ifndef CARTWHEEL_TEXT_CSV_READER_H
#define CARTWHEEL_TEXT_CSV_READER_H

#include "entry.h"
#include "line_reader.h"

typedef struct csv_reader csv_reader_t;

/*  Reads up to the header, and names ignored lines and columns on standard error. On failure,
 *  prints the error and returns NULL. `name` is the file's, and `max_bytes` limits a row. The
 *  name and the layout are borrowed. */
csv_reader_t *csv_reader_new (line_reader_t *lines, const char *name, const entry_layout_t *layout,
                              size_t max_bytes);
void csv_reader_destroy (csv_reader_t **self_p);

/*  The next row that is not empty, as an object of strings. False at the end. */
bool csv_reader_next (csv_reader_t *self, text_record_t *row);
/*  Call this after the last row. If the file seems to be in the text format of PostgreSQL or MySQL,
 *  and a cell was misread for that reason, it returns the line of an escape. Otherwise 0. A file
 *  with commas or semicolons does not seem so if it has quoted cells. */
uint64_t csv_reader_escaped_line (const csv_reader_t *self);

#endif
