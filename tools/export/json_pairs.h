/*  json_pairs.h - reads one JSON object of keys and values as a record for each key. */
#ifndef CARTWHEEL_JSON_PAIRS_H
#define CARTWHEEL_JSON_PAIRS_H

#include "entry.h"

/*  Whether the text is such an object. One that looks like a single record is not, nor is one that
 *  wraps an array of records. With a layout of the user's own, each value must be an object. */
bool json_pairs_fit (bytes_t text, const entry_layout_t *layout);

/*  Replaces `record` with that of one member. It has `key`, and `value` or with such a layout the
 *  value's members. */
void json_pairs_record (buffer_t *record, bytes_t name, bytes_t value,
                        const entry_layout_t *layout);

#endif
