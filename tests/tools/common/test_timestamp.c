/*  test_timestamp.c - times as in RFC 3339; the first two are its examples. */
#include "tests/tools/cases.h"
#include "tools/common/timestamp.h"

static void s_parse (const char *text)
{
    uint64_t time_ms;
    if (!timestamp_parse (text, &time_ms))
        return;
    cases_note ("%" PRIu64 " ", time_ms);
    cases_take (timestamp_print (time_ms));
}

Test (timestamp, reads_and_prints)
{
    static const case_t cases[] = {
        {"1985-04-12T23:20:50.52Z", "482196050520 1985-04-12T23:20:50.520Z"},
        {"1996-12-19T16:39:57-08:00", "851042397000 1996-12-20T00:39:57.000Z"},
        {"2030-01-31 17:30:00.0019+05:30", "1896091200001 2030-01-31T12:00:00.001Z"},
        {"2028-02-29T00:00:00Z", "1835395200000 2028-02-29T00:00:00.000Z"},
        {"2030-02-29T00:00:00Z", ""},
        {"2030-01-31T24:00:00Z", ""},
        {"2030-01-31T12:00:00", ""},
        {"2030-01-31T12:00:00Zx", ""},
        {"2030-01-31", ""},
        {"2030-01-31Z", ""},
        {"now", ""},
        {"1 s ago", ""},
        {"12:00Z", ""},
        {"1969-12-31T23:59:59Z", ""},
    };
    CASES_RUN (cases, s_parse);
}
