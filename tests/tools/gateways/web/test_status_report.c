/*  test_status_report.c - what the page is told when the nodes' views differ. */
#include "client/clock.h"
#include "tests/tools/answers.h"
#include "tools/gateways/web/status_report.h"

static target_t s_targets[3];

/*  a and b answer, and c does not. Only b misses a. */
static void s_begin (void)
{
    static char names[][2] = {"c", "b", "a"}, words[][8] = {"old", "bad", "fine"};
    static const health_t healths[] = {HEALTH_UNAVAILABLE, HEALTH_DEGRADED, HEALTH_FINE};
    static const char *const views[] = {
        "{'keys':1,'members':[{'name':'a','reachable':false,'fault':'disk'}]}",
        "{'keys':2,'members':[{'name':'a','reachable':false,'clock_offset':-300001}]}",
        ("{'keys':3,'members':[{'name':'a','reachable':true,'clock_offset':5},"
         "{'name':'b','reachable':true,'clock_offset':300000}]}")};
    for (size_t i = 0; i < COUNT_OF (s_targets); i++)
        s_targets[i] =
            (target_t){.callee = {.name = names[i], .contact.endpoint = names[i]},
                       .listed = true,
                       .answered_ms = i > 0 ? clock_now_ms () : 0,
                       .health = {.health = healths[i], .line = words[i]},
                       .summary = words[i],
                       .last_status = answers_load ("status", views[i]),
                       .last_stats = answers_load ("stats", "{'gets':7,'top_keys':[{'key':'k'}]}")};
}

Test (status_report, shows_the_worst_view_and_no_stale_figure, .init = s_begin)
{
    static const struct {
        size_t node;
        const char *member, *wanted;
    } cases[] = {
        {0, "name", "'a'"},          {0, "missed_by", "['b']"}, {0, "clock_offset", "-300001"},
        {0, "fault", "NULL"},        {0, "keys", "3"},          {0, "stats", "{'gets':7}"},
        {1, "clock_offset", "NULL"}, {1, "answers", "true"},    {2, "answers", "false"},
        {2, "keys", "NULL"},         {2, "stats", "NULL"},
    };
    target_t *targets[] = {&s_targets[0], &s_targets[1], &s_targets[2]};
    json_t *report = report_status (&(poller_t){.targets = targets, .count = 3});
    EACH_ROW (row, cases) {
        json_t *node = json_array_get (json_object_get (report, "nodes"), row->node);
        cases_take_json (json_incref (json_object_get (node, row->member)));
        cases_expect (row->member, row->wanted);
    }
    cases_take_json (report);
    cases_expect ("the cluster", "{...'health':'bad','summary':'bad','state':'degraded',...");
    EACH_ROW (target, s_targets) {
        answer_clear (&target->last_status);
        answer_clear (&target->last_stats);
    }
}
