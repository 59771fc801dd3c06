/*  cases.h - reads the tables of cases.json, which the clients of all languages follow. */
#ifndef CARTWHEEL_TESTS_CASES_H
#define CARTWHEEL_TESTS_CASES_H

#include <jansson.h>

#include "client/cartwheel.h"

/*  Calls `play` for each row. The test fails if the table has none. */
void cases_play (const char *table, void (*play) (json_t *row));
/*  Returns the bytes of a string that has one character for each, in `room`. `text` may be NULL. */
cw_bytes_t cases_bytes (const json_t *text, char *room, size_t size);

#endif
