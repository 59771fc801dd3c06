/*  test_gateway_note.c - the lines of `status` about gateways. */
#include "tests/tools/answers.h"
#include "tools/commands/status/gateway_note.h"

#define ROW(address, rest) "{'name':'h','address':'" address "','version':'1'," rest "}"
#define LIST(rows) "{'gateways':[" rows "]}"

static void s_expect (const char *own, const char *other, const char *wanted)
{
    char text[1024];
    snprintf (text, sizeof text, "{'node1':%s,'node2':%s}", own, other);
    replies_t replies = answers_load_all ("status", text);
    FILE *out = cases_file (bytes_text (""));
    gateway_note_print (out, &replies);
    cases_take_file (out);
    cases_expect ("the lines", wanted);
    replies_clear (&replies);
}

Test (gateway_note, the_latest_report_counts_also_if_it_is_the_last)
{
    s_expect ("{}", "{}", "");
    s_expect (LIST (ROW ("a", "'silent':90000")), LIST (ROW ("a", "'ended':true")), "");
    s_expect (LIST (ROW ("a", "'silent':9,'ended':true")),
              LIST (ROW ("a", "'options':'--no-merge'")),
              "gateway: a on h, version 1, with --no-merge\n");
}

Test (gateway_note, a_silent_gateway_stays_unless_it_needs_a_client)
{
    s_expect (LIST (ROW ("a", "'silent':10000")), LIST (ROW ("b", "'silent':10000,'borrows':true")),
              "gateway: a on h, version 1, has been silent for 10 s: check that it runs\n");
}

Test (gateway_note, only_the_patterns_of_running_redis_gateways_are_compared)
{
#define BOTH "gateway: a on h, version 1\ngateway: b on h, version 1"
    const char *first = LIST (ROW ("a", "'patterns':0"));
    s_expect (first, LIST (ROW ("b", "'patterns':0")), BOTH "\n");
    s_expect (first, LIST (ROW ("b", "'silent':0")), BOTH "\n");
    s_expect (first, LIST (ROW ("b", "'patterns':7,'silent':20000")),
              BOTH ", has been silent for 20 s: check that it runs\n");
    s_expect (
        first, LIST (ROW ("b", "'patterns':7")),
        BOTH
        "\nwarning: the Redis gateways differ in --relaxed or --exact, so one may merge "
        "writes that another keeps linearizable; give all the same patterns; those of --sessions "
        "count as relaxed\n");
}
