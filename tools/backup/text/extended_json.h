/*  extended_json.h - unwraps the values of MongoDB's Extended JSON, such as {"$oid": "..."}.
 *
 *  The functions take a checked value (json_text.h), and return a view into it, or into `room`.
 */
#ifndef CARTWHEEL_TEXT_EXTENDED_JSON_H
#define CARTWHEEL_TEXT_EXTENDED_JSON_H

#include "messages/bytes.h"

/*  Returns the value of an object whose only member has this name, or else `json`. */
bytes_t extended_json_unwrap (bytes_t json, const char *name);
/*  Returns a wrapped number as a number of JSON, or as its string if it is none, like "Infinity".
 *  Any other value stays as it is. */
bytes_t extended_json_number (bytes_t json);

constexpr uint64_t EXTENDED_JSON_ID_BYTES = 40;

/*  Returns an ObjectId or a UUID as a string, and a double such as 8.0 as an integer. Any other id
 *  is returned as by extended_json_number. So is a legacy UUID (subtype 3), because each driver
 *  orders its bytes differently. */
bytes_t extended_json_id (bytes_t json, char room[EXTENDED_JSON_ID_BYTES]);

#endif
