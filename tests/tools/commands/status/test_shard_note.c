/*  test_shard_note.c - the advice of more shards in `status`. */
#include "tests/tools/answers.h"
#include "tools/commands/status/shard_note.h"

static void s_expect (const char *text, const char *wanted)
{
    answer_t view = answers_load (
        "status",
        "{'node':'a','members':[{'name':'a'},{'name':'b'},{'name':'b#2','shard_of':'b'}]}");
    replies_t replies = answers_load_all ("status", text);
    FILE *out = cases_file (bytes_text (""));
    shard_note_print (out, &view.status, &replies);
    cases_take_file (out);
    cases_expect ("the lines", wanted);
    replies_clear (&replies);
    answer_clear (&view);
}

Test (shard_note, a_node_gets_the_highest_advice_of_its_shards)
{
    s_expect ("{'b': {'node': 'b', 'machines': {'advised_shards': 3}},"
              "'b#2': {'node': 'b#2', 'machines': {'advised_shards': 4}}}",
              "note: the threads of b are busy, and its machine has idle cores; node/shards = 4 "
              "would use them (see sizing.md)\n");
}

Test (shard_note, nodes_without_advice_get_no_line)
{
    s_expect ("{'b': {'node': 'b', 'machines': {}}, 'c': {}}", "");
}
