/*  expiry_time.h - reads an expiry time as databases and their tools export it.
 *
 *      2030-01-31T12:00:00Z, 2030-01-31 12:00:00.25+01    a time with its zone
 *      1896091200, 1896091200.25, 1896091200250           seconds, ms, µs or ns since 1970
 *      {"$date": ...}, {"$numberLong": "..."}             MongoDB's Extended JSON
 *      NULL, \N, NA, infinity, an empty text              no expiry time
 *
 *  The size of a number tells its unit: it must be a time from 2001 to 2106, which leaves one unit
 *  at most. A smaller number may be a duration, or a spreadsheet's number of a day.
 */
#ifndef CARTWHEEL_TEXT_EXPIRY_TIME_H
#define CARTWHEEL_TEXT_EXPIRY_TIME_H

#include "messages/bytes.h"

/*  Returns true if a cell's text stands for a missing value. */
bool expiry_time_is_null (bytes_t text);
/*  Returns true if the JSON value says that there is no expiry time. */
bool expiry_time_is_missing (bytes_t json);
/*  Returns true if it says so with the word `infinity`, and is not merely empty or NULL. */
bool expiry_time_is_infinite (bytes_t json);

/*  Reads a JSON value as ms since 1970, which are at least 1. Returns NULL, or a constant phrase
 *  that says what the value has to be. */
const char *expiry_time_read (bytes_t json, uint64_t *time_ms);

/*  Reads the TTL attribute of an item of DynamoDB, which expires only by a number of seconds that
 *  is at most five years old. Returns ms since 1970; or 0 for any other value, and for a time more
 *  than LIMIT_TTL_S ahead, as a number of milliseconds is. */
uint64_t expiry_time_read_dynamodb (bytes_t json, uint64_t now_ms);

/*  Returns true for UTC, for an offset such as +01:00, and for a name of this machine's time zone
 *  database, such as Europe/Berlin. */
bool expiry_time_knows_zone (const char *zone);
/*  Lets expiry_time_read take a time without a zone in this one, which must be known. It becomes
 *  the time zone of the whole process. */
void expiry_time_use_zone (const char *zone);

#endif
