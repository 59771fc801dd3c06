/*  zpl.h - reads ZPL, CZMQ's configuration format, a line at a time, and continues after errors.
 *
 *  CZMQ's zconfig gives the same names and values (tests/actors/runtime/test_config.c compares the
 *  two), but keeps no line numbers and stops at the first error. This reader also refuses what
 *  zconfig misreads: tabs, control bytes, overlong lines, and a comment in place of a value.
 *  zconfig reads the rest of a long line as new lines, and `name = # note` as the value "# note".
 *
 *      section                  # names have letters, digits and $-_@.&+/
 *          name = a value       # four spaces a level
 *          name = "a # value"   # or in single quotes
 */
#ifndef CARTWHEEL_ZPL_H
#define CARTWHEEL_ZPL_H

#include "messages/limits.h"

#include <stddef.h>

#define ZPL_MISTAKES_COUNT 4u

typedef struct {
    unsigned number; /* of the line, from 1 */
    unsigned level;  /* 0: not indented; a guess where the indentation is wrong */
    char name[LIMIT_CONFIG_LINE_BYTES + 1];  /* empty if there is no valid name */
    char value[LIMIT_CONFIG_LINE_BYTES + 1]; /* without its quotes */
    bool assigned;                           /* there is an `=` */
    bool quoted;                             /* the value stands in quotes */
    bool usable; /* the value is intact, despite other errors of the line */
    const char *mistakes[ZPL_MISTAKES_COUNT]; /* "what is wrong; what would be right" */
    size_t mistakes_count;
} zpl_line_t;

/*  Borrows the text; all fields are the scanner's own. */
typedef struct {
    const char *text;
    size_t size;
    size_t at;
    unsigned number; /* of the line read last: after the end, the number of lines */
    unsigned depth;  /* the deepest level that the next name may have */
} zpl_t;

void zpl_init (zpl_t *self, const void *text, size_t size);

/*  The next line that has a name or a mistake; false at the end of the text. */
bool zpl_next (zpl_t *self, zpl_line_t *line);

#endif
