/*  test_try_limits.c - the times of a try follow the table in cases.json. */
#include <criterion/criterion.h>
#include <string.h>

#include "cases.h"
#include "client/routing/try_limits.h"

static uint32_t s_number (const json_t *row, const char *name)
{
    return (uint32_t) json_integer_value (json_object_get (row, name));
}

static void s_play (json_t *row)
{
    static const char *const kinds[] = {"read", "plain", "once", "large"};
    unsigned kind = TRY_READ;
    while (kind < TRY_LARGE &&
           strcmp (kinds[kind], json_string_value (json_object_get (row, "kind"))) != 0)
        kind++;
    try_limits_t got = try_limits_of (s_number (row, "timeout"), (try_kind_t) kind,
                                      s_number (row, "bytes"), s_number (row, "mean"));
    cr_expect (got.silent_ms == s_number (row, "patience") &&
                   got.hedge_ms == s_number (row, "hedge") &&
                   got.stuck_ms == s_number (row, "stuck"),
               "%s within %u ms: %u, %u, %u", kinds[kind], s_number (row, "timeout"), got.silent_ms,
               got.hedge_ms, got.stuck_ms);
}

Test (try_limits, follows_the_table)
{
    cases_play ("patience", s_play);
}

static void s_play_upload (json_t *row)
{
    try_limits_t limits = try_limits_of (2000, TRY_LARGE, s_number (row, "bytes"), 0);
    uint32_t pace = s_number (row, "pace"), queued = s_number (row, "queued");
    cr_expect_eq (try_limits_upload_ms (&limits, pace, queued), s_number (row, "upload"));
    cr_expect_eq (try_limits_next_pace (pace, queued, s_number (row, "took")),
                  s_number (row, "next"));
}

Test (try_limits, uploads_follow_the_table)
{
    cases_play ("uploads", s_play_upload);
}
