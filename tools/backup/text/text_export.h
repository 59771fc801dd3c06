/*  text_export.h - writes keys as JSON Lines or CSV, with the values that a reader would get.
 *
 *  A spreadsheet runs a cell that begins with = + - or @. Such a cell gets an apostrophe, and its
 *  exact bytes go into the base64 column of the same row. An apostrophe alone would not do: in a
 *  file of 0.4.0 or of another program, it is data.
 */
#ifndef CARTWHEEL_TEXT_TEXT_EXPORT_H
#define CARTWHEEL_TEXT_TEXT_EXPORT_H

#include <stdio.h>

#include "core/key/object.h"

typedef struct {
    FILE *file; /* the caller's */
    bool csv;
    bool raw;        /* a cell that a spreadsheet would run is written as it is */
    bool terminal;   /* `file` is a terminal. */
    uint64_t keys;   /* written so far */
    uint64_t values; /* written so far; a count is one value */
    bool prolonged;  /* A counter expires before its key, which text cannot express. */
} text_export_t;

/*  Each function returns 0, or -1 with errno if the file cannot be written. */
int text_export_begin (text_export_t *self, FILE *file, bool csv, bool raw);
/*  Writes nothing for a key without a live value or a count. */
int text_export_add (text_export_t *self, bytes_t key, const object_t *object, uint64_t now_ms);
/*  Writes the line of `watch` for a deleted key. */
int text_export_add_deleted (text_export_t *self, bytes_t key);

#endif
