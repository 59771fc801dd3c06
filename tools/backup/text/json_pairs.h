/*  json_pairs.h - reads one JSON object of keys and values as a record for each key. */
#ifndef CARTWHEEL_JSON_PAIRS_H
#define CARTWHEEL_JSON_PAIRS_H

#include "entry.h"

/*  Returns true if the text is an object of keys and values, and not a single record or a wrapper
 *  around an array of records. If entry_layout_is_own, each value must be an object. */
bool json_pairs_fit (bytes_t text, const entry_layout_t *layout);

/*  Replaces `record` with {"key":name,"value":value}. If entry_layout_is_own, the members of the
 *  value take the place of "value". */
void json_pairs_record (buffer_t *record, bytes_t name, bytes_t value,
                        const entry_layout_t *layout);

#endif
