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
