/*  event_text.h - prints events of the monitor stream as text, and parses times. */
#ifndef CARTWHEEL_EVENT_TEXT_H
#define CARTWHEEL_EVENT_TEXT_H

#include <jansson.h>
#include <stdint.h>

#include "tools/cli/options.h"

/*  Whether all arguments are topics. If not, prints the unknown one. */
bool event_topics (const options_t *options);

/*  Returns a text field of an event, or "?" if there is none. */
const char *event_field (json_t *event, const char *name);
/*  Returns a whole number of an event, or 0 if there is none. `event` may be NULL. */
uint64_t event_number (json_t *event, const char *name);
/*  Returns the local time of day, such as "12:00:04". The caller frees it. */
char *event_clock (uint64_t time_ms);
/*  Returns the message that a node logs along with this event, or NULL. The caller frees it. */
char *event_log_words (json_t *event);

/*  Prints an event on standard output: time, node, `topic`, then its fields as name=value. */
void event_print (json_t *event);

/*  Prints the short form: time of day, node, topic and values. For `stats`, it shows the number of
 *  requests and their latency. */
void event_print_short (json_t *event);

/*  Reads the time of `timeline --since` (timestamp.h). Its default zone is UTC, as in event_print.
 *  A date alone, or an age such as "90s", will do. Returns -1 for any other text. */
int event_time (const char *text, uint64_t now_ms, uint64_t *time_ms);

/*  What event_time reads, for help texts. */
#define EVENT_TIME_HELP \
    "an age such as 90s, 10m, 2h or 3d, or a time in UTC such as 2026-01-31T08:15"
/*  Reads --since by this machine's clock; without the option, the time is 0. Prints the error and
 *  returns false if the value is no time. */
bool event_since (const options_t *options, uint64_t *time_ms);

#endif
