/*  cases.c - see cases.h. */
#include "cases.h"

#include <criterion/criterion.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

void cases_play (const char *table, void (*play) (json_t *row))
{
    char path[PATH_MAX];
    const char *source = getenv ("CARTWHEEL_SOURCE");
    snprintf (path, sizeof path, "%s/tests/client/cases.json", source ? source : "..");
    json_t *cases = json_load_file (path, JSON_ALLOW_NUL, NULL);
    const json_t *rows = json_object_get (cases, table);
    cr_assert_gt (json_array_size (rows), 0, "%s has no table %s", path, table);
    for (size_t i = 0; i < json_array_size (rows); i++)
        play (json_array_get (rows, i));
    json_decref (cases);
}

cw_bytes_t cases_bytes (const json_t *text, char *room, size_t size)
{
    const uint8_t *utf8 = (const uint8_t *) json_string_value (text);
    size_t count = 0;
    for (size_t i = 0; i < json_string_length (text); i++) {
        cr_assert_lt (count, size);
        unsigned high = utf8[i] < 0x80 ? 0 : utf8[i++] & 3u;
        room[count++] = (char) (high ? high << 6 | (utf8[i] & 0x3fu) : utf8[i]);
    }
    return (cw_bytes_t){room, count};
}
