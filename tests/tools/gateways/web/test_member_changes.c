/*  test_member_changes.c - how a change of the members ends, by views and events. */
#include "tests/tools/answers.h"
#include "tools/gateways/web/member_changes.h"

#define VIEW(n, more)                                                            \
    "{'n':" #n ",'partitions':4,'members':[{'name':'a','state':'up','slots':4}," \
    "{'name':'b','state':'up','slots':4}" more "]}"
#define C(state) ",{'name':'c','state':'" state "'}"
#define SHARD(state) ",{'name':'c#2','shard_of':'c','state':'" state "'}"
#define EVENT(state) \
    "{'events':[{'member':'c','state':'left'},{},{'member':'c','state':'" state "'}]}"
#define STEP(step) "[{'node':'c','step':'" step "'}]"

typedef struct {
    unsigned now_s;
    const char *view, *events, *wanted;
    bool moves;
} moment_t;

static void s_play (const moment_t *moments)
{
    member_changes_t changes = {0};
    for (const moment_t *moment = moments; moment->view; moment++) {
        uint64_t now_ms = moment->now_s * UINT64_C (1000);
        answer_t view = answers_load ("status", moment->view);
        answer_t events = answers_load ("events", moment->events ? moment->events : "{}");
        member_changes_take_events (&changes, &events.events, &view.status, now_ms);
        member_changes_note (&changes, &view.status, !moment->moves, now_ms);
        cases_take_json (member_changes_json (&changes));
        cases_expect (moment->view, moment->wanted);
        answer_clear (&events);
        answer_clear (&view);
    }
    member_changes_clear (&changes);
}

Test (member_changes, a_node_joins_and_leaves_with_its_shards)
{
    s_play ((const moment_t[]){
        {1, VIEW (2, ""), .wanted = "[]"},
        {2, VIEW (2, C ("up") SHARD ("joining")), .wanted = STEP ("joining")},
        {3, VIEW (2, C ("up") SHARD ("up")), .wanted = STEP ("joining"), .moves = true},
        {4, VIEW (2, C ("up") SHARD ("up")), .wanted = STEP ("joined")},
        {5, "{}", .wanted = STEP ("joined")},
        {4000, VIEW (2, C ("up") SHARD ("up")), .wanted = "[]"},
        {4001, VIEW (2, SHARD ("leaving")), .wanted = STEP ("leaving")},
        {4002, VIEW (2, ""), .wanted = STEP ("gone")},
        {4003, VIEW (2, ""), .events = EVENT ("left"), .wanted = STEP ("left")},
        {0}});
}

Test (member_changes, a_leave_may_end_otherwise)
{
    s_play (
        (const moment_t[]){{1, VIEW (2, C ("leaving")), .wanted = STEP ("leaving")},
                           {2, VIEW (2, C ("up")), .wanted = STEP ("leave_cancelled")},
                           {3, VIEW (2, C ("leaving")), .wanted = STEP ("leaving")},
                           {4, VIEW (2, ""), .wanted = STEP ("gone")},
                           {5, VIEW (2, ""), .events = EVENT ("leaving"), .wanted = STEP ("gone")},
                           {6, VIEW (2, ""), .events = EVENT ("removed"),
                            .wanted = STEP ("rebuilding"), .moves = true},
                           {7, VIEW (2, ""), .wanted = STEP ("rebuilt")},
                           {4000, VIEW (2, ""), .wanted = "[]"},
                           {0}});
}

Test (member_changes, a_lower_n_is_no_rebuild)
{
    s_play ((const moment_t[]){
        {1, VIEW (3, C ("up")), .wanted = "[]"},
        {2, VIEW (3, ""), .wanted = STEP ("gone")},
        {3, VIEW (3, ""), .events = EVENT ("removed"), .wanted = STEP ("too_few_nodes")},
        {4, VIEW (2, ""), .wanted = STEP ("gone")},
        {0}});
}
