/*  test_moment_text.c - the times of --at. It is 2030-01-31 13:00 in Berlin. */
#include "tests/tools/cases.h"
#include "tools/backup/restore/moment_text.h"
#include "tools/common/timestamp.h"

constexpr uint64_t NOW_MS = 1'896'091'200'000;

static void s_parse (const char *text)
{
    timestamp_t typed;
    setenv ("TZ", "CET-1CEST,M3.5.0,M10.5.0/3", 1);
    const char *wrong = moment_text_parse (text, NOW_MS, &typed);
    if (wrong || typed.time_ms == UINT64_MAX) {
        cases_note ("%s", wrong ? wrong : "the end");
        return;
    }
    cases_take (typed.implied ? moment_text_print_local (typed.time_ms)
                              : timestamp_print (typed.time_ms));
}

Test (moment_text, reads_what_people_type)
{
    static const case_t cases[] = {
        {"end", "the end"},
        {"now", "the end"},
        {"2030-01-31T09:50:00.25+05:30", "2030-01-31T04:20:00.250Z"},
        {"2030-01-31 09:50:07,123456789-0800", "2030-01-31T17:50:07.123Z"},
        {"2030-01-31T09:50Z", "2030-01-31T09:50:00.000Z"},
        {"2030-01-31 09:50 UTC", "2030-01-31T09:50:00.000Z"},
        {"2030-01-31 09:50 utc+02", "2030-01-31T07:50:00.000Z"},
        {"2030-01-31 09:50", "2030-01-31 09:50:00 CET (+0100)"},
        {"2029-07-01T09:50:59", "2029-07-01 09:50:59 CEST (+0200)"},
        {"2029-10-28 02:30 CEST", "2029-10-28 02:30:00 CEST (+0200)"},
        {"2029-10-28 02:30 CET", "2029-10-28 02:30:00 CET (+0100)"},
        {"2029-10-28 02:30", "...occurs twice..."},
        {"2029-03-25 02:30", "...does not exist..."},
        {"9:50", "2030-01-31 09:50:00 CET (+0100)"},
        {"13:01", "2030-01-30 13:01:00 CET (+0100)"},
        {"11:00 UTC", "2030-01-31 12:00:00 CET (+0100)"},
        {"today 13:01", "2030-01-31 13:01:00 CET (+0100)"},
        {"Yesterday 09:50", "2030-01-30 09:50:00 CET (+0100)"},
        {"10 minutes ago", "2030-01-31 12:50:00 CET (+0100)"},
        {"an hour ago", "2030-01-31 12:00:00 CET (+0100)"},
        {"1d1h 30m 5 s ago", "2030-01-30 11:29:55 CET (+0100)"},
    };
    CASES_RUN (cases, s_parse);
}

Test (moment_text, refuses_the_rest)
{
    static const char *const texts[] = {"",
                                        "ago",
                                        "now x",
                                        "10 minutes",
                                        "10 ago",
                                        "1 month ago",
                                        "-5 s ago",
                                        "5 s ago x",
                                        "9999 weeks ago",
                                        "99999999999999999999 s ago",
                                        "2030-01-31",
                                        "2030-02-29 09:50",
                                        "2030-01-31 24:00",
                                        "2030-01-31 09:50 EST",
                                        "2030-01-31 09:50Zx",
                                        "2030-01-31 09:50:61x",
                                        "1969-12-31 09:50",
                                        "1969-12-31 09:50Z",
                                        "yesterday",
                                        "9:50 pm"};
    EACH_ROW (text, texts) {
        s_parse (*text);
        cases_expect (*text, "--at needs...");
    }
}
