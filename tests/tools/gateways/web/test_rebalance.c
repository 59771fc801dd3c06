/*  test_rebalance.c - the progress of moving slots, and the time that they still need. */
#include "tests/tools/answers.h"
#include "tools/gateways/web/rebalance.h"

Test (rebalance, follows_a_change_from_rest_to_rest)
{
    static const struct {
        unsigned now_s, moves;
        const char *status, *wanted;
    } samples[] = {
        {90, 0, "{}", "null"},
        {100, 10, "{}", "{'total':10,'left':10,'seconds':0,'seconds_left':null}"},
        {110, 8, "{}", "{'total':10,'left':8,'seconds':10,'seconds_left':40.0}"},
        {125, 8, "{'transfers':[{'done':1,'total':2}]}",
         "{...'left':8,'seconds':25,'seconds_left':75.0}"},
        {130, 8, "{'members':[{'rebuilding':3},{'rebuilding':1}]}",
         "{'total':12,'left':12,'seconds':30,'seconds_left':null}"},
        {140, 2, "{'steps':6}", "{'total':12,'left':6,'seconds':40,'seconds_left':10.0}"},
        {150, 0, "{}", "null"},
        {160, 1, "{}", "{'total':1,'left':1,'seconds':0,'seconds_left':null}"},
    };
    rebalance_t progress = {0};
    EACH_ROW (row, samples) {
        answer_t answer = answers_load ("status", row->status);
        moving_slot_t slot = {.transfer = answer.status.transfers.items};
        rebalance_note (&progress, row->now_s * UINT64_C (1000), row->moves, &answer.status,
                        (moving_slots_t){&slot, answer.status.transfers.count});
        cases_take_json (rebalance_json (&progress));
        cases_expect (row->status, row->wanted);
        answer_clear (&answer);
    }
}

Test (rebalance, estimates_by_the_last_minute)
{
    rebalance_t progress = {0};
    for (uint64_t second = 0; second <= 200; second++) /* it stands still for 100 seconds */
        rebalance_note (&progress, second * 1000, second < 100 ? 500 : 600 - second,
                        &(status_reply_t){0}, (moving_slots_t){0});
    cases_take_json (rebalance_json (&progress));
    cases_expect ("a slot a second", "{'total':500,'left':400,'seconds':200,'seconds_left':400.0}");
}
