/*  event_text.h - prints events of the monitor stream as text, and parses times. */
#ifndef CARTWHEEL_EVENT_TEXT_H
#define CARTWHEEL_EVENT_TEXT_H

#include <jansson.h>
#include <stdint.h>

#include "tools/cli/options.h"

/*  Whether all arguments are topics. If not, prints the unknown one. */
bool event_topics (const options_t *options);

/*  Prints an event on standard output: time, node, `topic`, then its fields as name=value. */
void event_print (json_t *event);

/*  Prints the short form: time of day, node, topic and values. For `stats`, it shows the number of
 *  requests and their latency. */
void event_print_short (json_t *event);

/*  Parses a time into milliseconds since 1970. Accepts the format of event_print, a prefix of it
 *  with at least the date, or an age at `now_ms`: "90s", "10m", "2h", "3d". Else returns -1. */
int event_time (const char *text, uint64_t now_ms, uint64_t *time_ms);

#endif
