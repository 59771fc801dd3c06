/*  print.h - output for users: escaped names, aligned tables, and JSON.
 *
 *  Names and messages come from other machines. Bytes that are not printable text (utf8.h) are
 *  always escaped, so that they cannot control the terminal.
 *
 *  The tables are drawn here, because libsmartcols would save only about 40 lines.
 */
#ifndef CARTWHEEL_PRINT_H
#define CARTWHEEL_PRINT_H

#include <jansson.h>
#include <stdio.h>

#include "messages/bytes.h"

struct schema;

/*  The arguments of "%.*s" for a run of bytes. They are not escaped. */
#define PRINT_RUN(run) (int) (run).size, (run).size > 0 ? (const char *) (run).data : ""

/*  Returns the bytes as a string that the caller frees: printable characters unchanged, other bytes
 *  as \xNN. With `exact`, it works like print_ascii, and the result is reversible. */
char *print_text (bytes_t run, bool exact);
/*  Writes the text of print_text to a file. */
void print_escaped (FILE *file, bytes_t run, bool exact);
/*  Quotes a word of a command that is pasted into a shell (escape_word). The caller frees it. */
char *print_word (bytes_t run);
/*  Like print_text, but escapes all bytes outside printable ASCII. With `exact` it also escapes
 *  backslashes, so that the result is reversible. */
char *print_ascii (bytes_t run, bool exact);
/*  As printf into a string that the caller frees. */
char *print_format (const char *format, ...) __attribute__ ((format (printf, 1, 2)));
/*  As printf to the end of `*text`, which is from the heap, and is replaced by a longer string. */
void print_append (char **text, const char *format, ...) __attribute__ ((format (printf, 2, 3)));
/*  "1 key", "2 keys"; the caller frees it. */
char *print_count (uint64_t count, const char *what);
/*  Formats a size in the largest unit that fits. The caller frees the string. */
char *print_bytes (uint64_t bytes);
/*  "45 s", "12 min" or "3.5 h". */
char *print_duration (uint64_t seconds);
/*  ms since 1970 as 2030-01-31T12:00:00Z. */
char *print_time (uint64_t wall_ms);

/*  The width of the terminal at a file descriptor; 80 if there is none. */
size_t print_columns (int descriptor);

/*  Redraws the terminal's line on standard error as "TITLE [###...] REST". `share` is 0 to 1. A
 *  narrow terminal shortens the bar and then the rest, because a wrapped line cannot be redrawn. */
void print_bar (const char *title, double share, const char *rest);

typedef struct {
    size_t columns;
    size_t count;     /* of cells */
    char **cells;     /* owned */
    size_t max_width; /* cells of the first column lose their middle to keep it; 0: any */
} table_t;

/*  Begins a table. `titles` ends with NULL. A title that begins with '>' marks a right-aligned
 *  column. */
void table_begin (table_t *self, const char *const *titles);
/*  Adds a cell, and takes ownership of the string. */
void table_add (table_t *self, char *cell);
/*  Removes a column after the last cell was added. `title` is exactly as in table_begin. */
void table_drop (table_t *self, const char *title);
void table_print (const table_t *self, FILE *file);
void table_end (table_t *self);

/*  Converts bytes to JSON reversibly: a string if they are text, else an object with the member
 *  `base64`. */
json_t *print_json_bytes (bytes_t run);
/*  Converts a MessagePack value that passed skim_check. Bytes and text become strings, escaped as
 *  by print_text with `exact`. */
json_t *print_json (bytes_t value);
/*  These convert a text, and a decoded record of the catalogue, as print_json would. */
json_t *print_json_text (bytes_t run);
json_t *print_json_record (const struct schema *schema, const void *record);
/*  Prints a reply as one document on standard output, without its id. */
void print_json_reply (bytes_t reply);
/*  Writes a value. */
void print_json_value (const json_t *value, FILE *file, size_t indent);
/*  Writes the document and a newline and drops the reference. */
void print_json_line (json_t *document, FILE *file, size_t indent);

#endif
