/*  test_shard_note.c - the advice of more shards in `status`. */
#include "tools/commands/status/shard_note.h"

#include <criterion/criterion.h>
#include <stdlib.h>

static void s_expect (const char *replies_text, const char *wanted)
{
    json_t *view =
        json_loads ("{\"node\": \"a\", \"members\": [{\"name\": \"a\"}, {\"name\": \"b\"},"
                    "{\"name\": \"b#2\", \"shard_of\": \"b\"}]}",
                    0, NULL);
    json_t *replies = json_loads (replies_text, 0, NULL);
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream (&text, &size);
    cr_assert (view && replies);
    shard_note_add (view, replies);
    shard_note_print (out, view);
    fclose (out);
    cr_assert_str_eq (text, wanted);
    free (text);
    json_decref (replies);
    json_decref (view);
}

Test (shard_note, a_node_gets_the_highest_advice_of_its_shards)
{
    s_expect ("{\"b\": {\"node\": \"b\", \"machines\": {\"advised_shards\": 3}},"
              "\"b#2\": {\"node\": \"b#2\", \"machines\": {\"advised_shards\": 4}}}",
              "note: the threads of b are busy, and its machine has idle cores; node/shards = 4 "
              "would use them (see deployment.md)\n");
}

Test (shard_note, nodes_without_advice_get_no_line)
{
    s_expect ("{\"b\": {\"node\": \"b\", \"machines\": {}}, \"c\": {}}", "");
}
