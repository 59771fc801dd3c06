/*  timestamp.h - times as in RFC 3339, to and from milliseconds since 1970. */
#ifndef CARTWHEEL_TEXT_TIMESTAMP_H
#define CARTWHEEL_TEXT_TIMESTAMP_H

#include <stdbool.h>
#include <stdint.h>

uint64_t timestamp_now_ms (void);

/*  As 2030-01-31T12:00:00.000Z; the caller frees it. */
char *timestamp_print (uint64_t time_ms);

/*  False for a time without a zone, before 1970, or on a day that does not exist. */
bool timestamp_parse (const char *text, uint64_t *time_ms);

#endif
