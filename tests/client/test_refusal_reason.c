/*  test_refusal_reason.c - the tables of refusals in cases.json, which all three clients follow. */
#include "client/call.h"

#include <criterion/criterion.h>
#include <jansson.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "messages/pack.h"

static void s_pack (buffer_t *buffer, json_t *reply)
{
    const char *name;
    json_t *value;
    pack_map (buffer, json_object_size (reply));
    json_object_foreach (reply, name, value)
    {
        pack_text (buffer, bytes_text (name));
        if (json_is_string (value))
            pack_text (buffer, bytes_text (json_string_value (value)));
        else if (json_is_integer (value))
            pack_uint (buffer, (uint64_t) json_integer_value (value));
        else
            pack_array (buffer, 0);
    }
}

static void s_check (const char *table)
{
    char path[PATH_MAX];
    const char *source = getenv ("CARTWHEEL_SOURCE");
    snprintf (path, sizeof path, "%s/tests/client/cases.json", source ? source : "..");
    json_t *cases = json_load_file (path, JSON_ALLOW_NUL, NULL);
    const json_t *rows = json_object_get (cases, table);
    cr_assert_gt (json_array_size (rows), 0, "%s has no table", path);
    for (size_t i = 0; i < json_array_size (rows); i++) {
        const json_t *row = json_array_get (rows, i);
        const char *wanted = json_string_value (json_object_get (row, "reason"));
        buffer_t reply;
        buffer_init (&reply, 4096);
        s_pack (&reply, json_object_get (row, "reply"));
        call_refusal_t refusal = call_read_refusal (buffer_view (&reply));
        cr_expect_str_eq (reason_name (refusal.reason), wanted ? wanted : "", "row %zu", i);
        cr_expect_eq (refusal.limit, (uint64_t) json_integer_value (json_object_get (row, "limit")),
                      "row %zu", i);
        buffer_clear (&reply);
    }
    json_decref (cases);
}

Test (refusal_reason, is_read_whatever_the_message_says)
{
    s_check ("refusals");
}
