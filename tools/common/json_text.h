/*  json_text.h - reads JSON in place, so that a value stays the text that was written.
 *
 *  jansson turns numbers into doubles and 64-bit integers, and its tree takes up to 130 times the
 *  size of the text. This module builds no tree. A value is a view of its text, without white space
 *  at its ends; an empty view is a missing value.
 *
 *  json_text_check, json_text_measure and json_text_quote take any bytes. The others take checked
 *  values.
 */
#ifndef CARTWHEEL_JSON_TEXT_H
#define CARTWHEEL_JSON_TEXT_H

#include "messages/bytes.h"

#define JSON_TEXT_MAX_DEPTH 2048u /* of arrays and objects, as in jansson */

/*  NULL if the text is one value by RFC 8259, in UTF-8. Else a constant phrase, and `at` receives
 *  the offset of the mistake. */
const char *json_text_check (bytes_t text, size_t *at);
/*  The size of the value with which the text begins; 0 if there is none. */
size_t json_text_measure (bytes_t text);

/*  Whether the value begins with this character: `"`, `[`, `{`, or `n` for null. */
bool json_text_is (bytes_t value, char first);
bool json_text_is_integer (bytes_t value);

typedef struct {
    bytes_t rest;
    bytes_t name; /* of an object's member, as a JSON string; empty in an array */
    bytes_t value;
} json_text_items_t;

/*  Begins a walk over an array or an object. Any other value has no items. */
json_text_items_t json_text_items (bytes_t value);
bool json_text_next (json_text_items_t *self);

/*  The bytes that a value stands for: a string without its quotes and escapes, and anything else as
 *  it is written, without white space between its tokens. The caller clears `bytes`, which may be a
 *  view of the value. False if a string has half of a surrogate pair. */
bool json_text_bytes (bytes_t value, bytes_t *bytes);
/*  Whether a value is the string `text`. */
bool json_text_equals (bytes_t value, const char *text);
/*  Whether a value is an object whose first member has this name. It reads no further. */
bool json_text_begins_with (bytes_t value, const char *name);

/*  Appends the value without white space between its tokens. */
void json_text_compact (buffer_t *to, bytes_t value);
/*  Appends UTF-8 as a JSON string. */
void json_text_quote (buffer_t *to, bytes_t text);

#endif
