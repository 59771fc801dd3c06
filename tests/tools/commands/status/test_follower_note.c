/*  test_follower_note.c - the lines of `status` about continuous backups. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "tools/commands/status/follower_note.h"

static void s_expect (const char *view, const char *replies, const char *expected)
{
    json_t *own = json_loads (view, 0, NULL), *others = json_loads (replies, 0, NULL);
    json_t *merged = follower_note_merge (own, others);
    char *text;
    size_t size;
    FILE *out = open_memstream (&text, &size);
    follower_note_print (out, merged);
    fclose (out);
    cr_assert_str_eq (text, expected);
    free (text);
    json_decref (merged);
    json_decref (others);
    json_decref (own);
}

Test (follower_note, only_a_node_that_can_tell_says_that_there_is_none)
{
    s_expect ("{}", "{\"old\":{}}", "");
    s_expect ("{}", "{\"new\":{\"followers\":[]}}",
              "backup: no follower; `cartwheel export --follow FOLDER` starts one\n");
}

Test (follower_note, each_follower_has_one_line_from_its_latest_report)
{
    s_expect (
        "{\"followers\":[{\"name\":\"b\",\"folder\":\"/x\",\"lag\":900000,\"silent\":800000}]}",
        "{\"node2\":{\"followers\":[{\"name\":\"b\",\"folder\":\"/x\",\"lag\":2100,\"silent\":9},"
        "{\"name\":\"b\",\"folder\":\"/a\",\"silent\":0},"
        "{\"name\":\"a\",\"folder\":\"/x\",\"lag\":660000,\"silent\":600000}]},"
        "\"node3\":{\"followers\":[{\"name\":\"b\",\"folder\":\"/x\",\"silent\":10}]}}",
        "backup: follower a (/x) is 11 min behind, and has been silent for 10 min: check that it "
        "runs\n"
        "backup: follower b (/a) is not complete yet\n"
        "backup: follower b (/x) is 3 s behind\n");
}
