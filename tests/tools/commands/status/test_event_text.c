/*  test_event_text.c - events as text, and the times of `timeline --since`. */
#include "tests/tools/cases.h"
#include "tools/commands/status/event_text.h"

constexpr uint64_t NOW_MS = 1'000'000'000;

static void s_time (const char *text)
{
    uint64_t time_ms;
    setenv ("TZ", "CET-1", 1); /* The default zone is UTC all the same. */
    if (event_time (text, NOW_MS, &time_ms) == 0)
        cases_note ("%" PRIu64, time_ms);
}

Test (event_text, reads_ages_and_times)
{
    static const case_t cases[] = {
        {"90s", "999910000"},
        {"10m", "999400000"},
        {"2h", "992800000"},
        {"3d", "740800000"},
        {"30d", "0"},
        {"2030-01-31", "1896048000000"},
        {"2030-01-31T12:00", "1896091200000"},
        {"2030-01-31T12:00:01Z", "1896091201000"},
        {"2030-01-31T12:00:01.250Z", "1896091201250"},
        {"2028-02-29", "1835395200000"},
        {"2030-02-29", ""},
        {"2030-04-31T12:00", ""},
        {"1969-12-31", ""},
        {"2030-01-31T12:00+01:00", "1896087600000"},
        {"2030-01-31Z", "1896048000000"},
        {"1970-01-01", "0"},
        {"2030-01-31T", ""},
        {"2030-01-31T12:00 CET", ""},
        {"2030-01", ""},
        {"90", ""},
        {"h", ""},
        {"-1h", ""},
        {"1h30m", "994600000"},
        {"10 minutes ago", "999400000"},
        {"now", "1000000000"},
        {"", ""},
    };
    CASES_RUN (cases, s_time);
}

Test (event_text, prints_the_head_and_then_the_fields)
{
    json_t *event = cases_load (
        "{'peer':'b','topic':'peer','node':'a','time':1896091201250,'reachable':false}");
    capture_t printed = capture_begin (stdout);
    event_print (event);
    event_print_short (event);
    capture_end (&printed, true);
    cases_expect ("an event", "2030-01-31T12:00:01.250Z a peer peer=\"b\" reachable=false\n"
                              "...:01 a peer b false\n");
    json_decref (event);
}
