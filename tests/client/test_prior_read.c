/*  test_prior_read.c - the table "prior reads" of cases.json. */
#include <criterion/criterion.h>
#include <jansson.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "client/dispatch/prior_read.h"
#include "client/dispatch/replace.h"

static bool s_is (const json_t *row, const char *name, const char *text)
{
    const char *found = json_string_value (json_object_get (row, name));
    return found && !strcmp (found, text);
}

static bool s_has (const json_t *row, const char *option)
{
    const json_t *with = json_object_get (row, "with");
    for (size_t i = 0; i < json_array_size (with); i++)
        if (!strcmp (json_string_value (json_array_get (with, i)), option))
            return true;
    return false;
}

static absence_t s_absence (const json_t *row)
{
    const char *name = json_string_value (json_object_get (row, "absence"));
    error_reply_t refusal = {0};
    buffer_t frame = {.maximum = LIMIT_SMALL_REPLY_BYTES};
    GIVE (error_reply, &refusal, absence, bytes_text (name ? name : ""));
    GIVE (error_reply, &refusal, siblings, json_is_true (json_object_get (row, "siblings")));
    cr_assert_eq (codec_encode (&error_reply_schema, &refusal, &frame), 0);
    absence_t absence = absence_read (buffer_view (&frame));
    buffer_clear (&frame);
    return absence;
}

static prior_verdict_t s_judge (const json_t *row)
{
    const prior_read_t read = {.purpose = s_is (row, "for", "put")      ? PRIOR_FOR_PUT
                                          : s_is (row, "for", "fields") ? PRIOR_FOR_FIELDS
                                          : s_is (row, "for", "update") ? PRIOR_FOR_UPDATE
                                          : s_is (row, "for", "delete") ? PRIOR_FOR_DELETE
                                                                        : PRIOR_FOR_REWRITE,
                               .over_damage = s_has (row, "over_damage"),
                               .best_effort = s_has (row, "best_effort"),
                               .lowered = s_has (row, "lowered"),
                               .absence = s_absence (row)};
    const get_reply_t reply = {.stale = s_is (row, "says", "stale"),
                               .no_owner = s_is (row, "says", "no_owner")};
    cw_status_t status = CW_OK;
    for (; !s_is (row, "status", cw_status_name (status)); status++)
        cr_assert_lt (status, CW_NO_NODE);
    return prior_read_judge (read, status, prior_read_lacks_owner (&reply, false));
}

Test (prior_read, follows_the_table)
{
    static const char *const verdicts[] = {"fail",        "refuse",         "nothing", "write",
                                           "write blind", "again with one", "doubt"};
    char path[PATH_MAX];
    const char *source = getenv ("CARTWHEEL_SOURCE");
    snprintf (path, sizeof path, "%s/tests/client/cases.json", source ? source : "..");
    json_t *cases = json_load_file (path, JSON_ALLOW_NUL, NULL);
    const json_t *rows = json_object_get (cases, "prior reads");
    cr_assert_gt (json_array_size (rows), 0, "%s has no table", path);
    for (size_t i = 0; i < json_array_size (rows); i++) {
        const json_t *row = json_array_get (rows, i);
        const char *verdict = verdicts[s_judge (row)];
        cr_expect (s_is (row, "verdict", verdict), "row %zu: %s", i, verdict);
    }
    json_decref (cases);
}

Test (prior_read, a_missed_floor_says_nothing_about_owners)
{
    cr_expect (!prior_read_lacks_owner (&(get_reply_t){.stale = true}, true));
    cr_expect (prior_read_lacks_owner (&(get_reply_t){.stale = true, .no_owner = true}, true));
}

Test (prior_read, a_write_with_a_condition_fails_with_its_read)
{
    static const cw_status_t failures[] = {CW_INTERNAL, CW_UNAVAILABLE, CW_TIMEOUT};
    static const replace_condition_t conditions[] = {REPLACE_ANY, REPLACE_PRESENT, REPLACE_SAME};
    for (size_t k = 0; k < sizeof conditions / sizeof *conditions; k++)
        for (size_t i = 0; i < sizeof failures / sizeof *failures; i++) {
            replace_condition_t condition = conditions[k];
            replace_t replace = {.read = {.over_damage = true, .best_effort = true},
                                 .condition = condition};
            cw_status_t status = failures[i];
            data_request_t *decoded = NULL;
            char message[CALL_MESSAGE_CHARS] = "";
            replace_init (&replace, &(cw_call_t){.op = CW_PUT}, &(cw_call_options_t){0});
            cr_assert_eq (
                replace_take (&replace, &status, (absence_t){0}, false, &decoded, message),
                condition == REPLACE_ANY ? 0 : -1);
            cr_assert_eq (status, failures[i]);
        }
}
