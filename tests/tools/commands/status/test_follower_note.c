/*  test_follower_note.c - the lines of `status` about continuous backups. */
#include "tests/tools/answers.h"
#include "tools/commands/status/follower_note.h"

static void s_expect (const char *view, const char *others, const char *wanted)
{
    answer_t own = answers_load ("status", view);
    replies_t replies = answers_load_all ("status", others);
    replies_lead (&replies, &own);
    FILE *out = cases_file (bytes_text (""));
    follower_note_print (out, &replies);
    cases_take_file (out);
    cases_expect ("the lines", wanted);
    replies_clear (&replies);
    answer_clear (&own);
}

Test (follower_note, only_a_node_that_can_tell_says_that_there_is_none)
{
    s_expect ("{}", "{'old':{}}", "");
    s_expect ("{}", "{'new':{'followers':[]}}",
              "backup: no continuous backup; `cartwheel export --follow DIRECTORY` starts one\n");
}

Test (follower_note, each_follower_has_one_line_from_its_latest_report)
{
    s_expect (
        "{'followers':[{'name':'b','folder':'/x','lag':900000,'silent':800000}]}",
        "{'node2':{'followers':[{'name':'b','folder':'/x','lag':2100,'silent':9},"
        "{'name':'b','folder':'/a','silent':0},"
        "{'name':'a','folder':'/x','lag':660000,'silent':600000}]},"
        "'node3':{'followers':[{'name':'b','folder':'/x','silent':10}]}}",
        "backup: follower a (/x) is 11 min behind, and has been silent for 10 min: check that it "
        "runs\n"
        "backup: follower b (/a) is not complete yet\n"
        "backup: follower b (/x) is 3 s behind\n");
}
