/*  test_request.c - client requests: the fields of each op, and the errors for invalid requests. */
#include "items.h"
#include "notation.h"

#include "messages/request.h"

constexpr uint64_t WHY_BYTES = 400;

typedef struct {
    const char *text; /* as notation.h reads it */
    const char *says; /* required part of the error message */
    const char *id;   /* the id that the reply repeats; NULL: none */
} bad_t;

static void s_check_bad (const bad_t *bad)
{
    bytes_t input = notation (bad->text);
    request_t request;
    char why[WHY_BYTES] = "unset";
    cr_assert_eq (request_decode (input, &request, why, sizeof why), OP_COUNT, "%s", bad->text);
    cr_assert_not_null (strstr (why, bad->says), "%s\n  says: %s\n  and not: %s", bad->text, why,
                        bad->says);
    for (const char *at = why; *at != '\0'; at++)
        cr_assert (*at >= 0x20 && *at < 0x7f, "%s", why);
    bytes_t id = bad->id == NULL ? (bytes_t){0} : notation (bad->id);
    cr_assert (bytes_equal (request.id, id), "%s: the id", bad->text);
    cr_assert_eq (HAS (request, &request, id), bad->id != NULL, "%s", bad->text);
    cr_assert_eq (request.has & ~CODEC_BIT (request, id), 0, "%s: only the id is kept", bad->text);
    request_clear (&request);
    bytes_clear (&id);
    bytes_clear (&input);
}

static void s_check_all (const bad_t *bad, size_t count)
{
    for (size_t i = 0; i < count; i++)
        s_check_bad (&bad[i]);
}
#define CHECK_ALL(rows) s_check_all (rows, sizeof rows / sizeof rows[0])

static const bad_t s_no_map[] = {
    {"", "it is empty", NULL},
    {"h'c1'", "not one MessagePack map", NULL},
    {"'GET / HTTP/1.1'", "a request is a MessagePack map", NULL},
    {"['op' 'ping']", "a request is a MessagePack map", NULL},
    {"nil", "a request is a MessagePack map", NULL},
    {"7", "a request is a MessagePack map", NULL},
    {"h'81a26f70'", "it ends in the middle", NULL},
    {"h'81a26f70a470696e'", "it ends in the middle", NULL},
    {"{'op' 'ping' 'id' 1} 1", "bytes follow", NULL},
    {"{'op' 'ping'} {'op' 'ping'}", "bytes follow", NULL},
    {"{'op' 'ping' 'x' [[[[[[[[]]]]]]]]}", "nested too deep", NULL},
    {"{'op' 'ping' 'x' {1 {1 {1 {1 {1 {1 {1 {}}}}}}}}}", "nested too deep", NULL},
    {"h'dfffffffff'", "declares more values", NULL},
    {"h'81a26f70dd7fffffff'", "declares more values", NULL},
    {"h'81a36b6579c6ffffffff00'", "it ends in the middle", NULL},
};

static const bad_t s_bad_names[] = {
    {"{1 2}", "name is not a str", NULL},
    {"{nil 2 'id' 5}", "name is not a str", "5"},
    {"{'id' 5 'op' 'ping' [] 5}", "name is not a str", "5"},
    {"{'op' 'get' 'key' 'k' 'key' 'k'}", "key: it is given twice", NULL},
    {"{'op' 'ping' 'op' 'ping' 'id' 'x'}", "op: it is given twice", "'x'"},
    {"{'op' 'ping' 'id' 1 'id' 1}", "id: it is given twice", NULL},
    {"{'op' 'ping' 'id' 1 'id' nil}", "id: it is given twice", NULL},
    {"{'op' 'plan' 'lose' [] 'lose' []}", "lose: it is given twice", NULL},
    {"{'id' 1}", "op: it is missing", "1"},
    {"{}", "op: it is missing", NULL},
    {"{'OP' 'ping'}", "op: it is missing", NULL},
    {"{'op' 1 'id' 1}", "op: a str is needed", "1"},
    {"{'op' nil}", "op: a str is needed", NULL},
    {"{'op' 'foo' 'id' 'x'}", "op: `foo` is not an operation", "'x'"},
    {"{'op' 'GET'}", "op: `GET` is not an operation", NULL},
    {"{'op' ''}", "op: `` is not an operation", NULL},
    {"{'op' 'pin'}", "op: `pin` is not an operation", NULL},
    {"{'op' 'pingg' 'key' 5}", "op: `pingg` is not an operation", NULL},
    {"{'op' h'a501020a0dff'}", "op: `\\x01\\x02\\x0a\\x0d\\xff` is not", NULL},
    {"{'op' 'abcdefghij'*100}",
     "op: `abcdefghijabcdefghijabcdefghijabcdefghij...` is not an operation", NULL},
};

static const bad_t s_bad_fields[] = {
    {"{'op' 'get' 'colour' 1 'key' 'k'}", "colour: `get` has no such field", NULL},
    {"{'op' 'get' 'key' 'k' 'w' 1 'id' 3}", "w: `get` has no such field", "3"},
    {"{'op' 'put' 'key' 'k' 'value' 'v' 'r' 1}", "r: `put` has no such field", NULL},
    {"{'op' 'get' 'key' 'k' 'join' []}", "join: `get` has no such field", NULL},
    {"{'op' 'ping' 'key' 'k'}", "key: `ping` has no such field", NULL},
    {"{'op' 'leave' 'node' 'n'}", "node: `leave` has no such field", NULL},
    {"{'op' 'ping' '' 1}", ": `ping` has no such field", NULL},
    {"{'op' 'ping' h'a2ff00' 1}", "\\xff\\x00: `ping` has no such field", NULL},
    {"{'op' 'ping' 'x'*5000 1 'x'*5000 1}", "xxx...: `ping` has no such field", NULL},
    {"{'op' 'get' 'id' -9}", "key: it is missing", "-9"},
    {"{'op' 'put' 'key' 'k'}", "value: it is missing", NULL},
    {"{'op' 'put' 'value' 'k'}", "key: it is missing", NULL},
    {"{'op' 'put' 'key' 'k' 'field' ''}", "field: a bin or str of 1 or more bytes", NULL},
    {"{'op' 'get' 'key' 'k' 'field' 7}", "field: a bin or str of 1 or more bytes", NULL},
    {"{'op' 'get' 'key' 'k' 'field' 'f' 'fields' true}", "fields: it cannot be combined", NULL},
    {"{'op' 'get' 'key' 'k' 'fields' 'f'}", "fields: true or false", NULL},
    {"{'op' 'delete' 'key' 'k' 'context' b'' 'fields' true}", "has no such field", NULL},
    {"{'op' 'delete' 'key' 'k'}", "context: it is missing", NULL},
    {"{'op' 'keys'}", "partition: it is missing", NULL},
    {"{'op' 'inspect'}", "key: it is missing", NULL},
    {"{'op' 'remove'}", "node: it is missing", NULL},
    {"{'op' 'background' 'work' 'all'}", "state: it is missing", NULL},
    {"{'op' 'background' 'state' 'run'}", "work: it is missing", NULL},
    {"{'op' 'background' 'state' 'stop' 'work' 'all'}", "state: run or pause", NULL},
    {"{'op' 'background' 'state' 'run' 'work' 'al'}", "work: transfers, hints", NULL},
};

static const bad_t s_bad_values[] = {
    {"{'op' 'get' 'key' '' 'id' 1}", "key: a bin or str of 1 or more bytes", "1"},
    {"{'op' 'get' 'key' b''}", "key: a bin or str of 1 or more bytes", NULL},
    {"{'op' 'get' 'key' nil}", "key: a bin or str", NULL},
    {"{'op' 'get' 'key' 5}", "key: a bin or str", NULL},
    {"{'op' 'get' 'key' ['k']}", "key: a bin or str", NULL},
    {"{'op' 'get' 'key' h'd4016b'}", "key: a bin or str", NULL},
    {"{'op' 'put' 'key' 'k' 'value' 1}", "value: a bin or str is needed", NULL},
    {"{'op' 'put' 'key' 'k' 'value' nil}", "value: a bin or str is needed", NULL},
    {"{'op' 'put' 'key' 'k' 'value' {}}", "value: a bin or str is needed", NULL},
    {"{'op' 'put' 'key' 'k' 'value' 'v' 'context' 7}", "context: a bin is needed", NULL},
    {"{'op' 'put' 'key' 'k' 'value' 'v' 'context' nil}", "context: a bin is needed", NULL},
    {"{'op' 'get' 'key' 'k' 'floor' 7}", "floor: a bin is needed", NULL},
    {"{'op' 'delete' 'key' 'k' 'context' b'' 'put_id' b'x'*15}", "put_id: a bin of 16 bytes", NULL},
    {"{'op' 'delete' 'key' 'k' 'context' b'' 'put_id' b'x'*17}", "put_id: a bin of 16 bytes", NULL},
    {"{'op' 'delete' 'key' 'k' 'context' b'' 'put_id' b''}", "put_id: a bin of 16 bytes", NULL},
    {"{'op' 'get' 'key' 'k' 'r' 0}", "r: an integer of 1 or more", NULL},
    {"{'op' 'get' 'key' 'k' 'r' -1}", "r: an integer of 1 or more", NULL},
    {"{'op' 'get' 'key' 'k' 'r' 1.5}", "r: an integer of 1 or more", NULL},
    {"{'op' 'get' 'key' 'k' 'r' '1'}", "r: an integer of 1 or more", NULL},
    {"{'op' 'get' 'key' 'k' 'r' nil}", "r: an integer of 1 or more", NULL},
    {"{'op' 'get' 'key' 'k' 'r' 4294967296}", "r: an integer of 1 or more", NULL},
    {"{'op' 'put' 'key' 'k' 'value' '' 'w' 0}", "w: an integer of 1 or more", NULL},
    {"{'op' 'put' 'key' 'k' 'value' '' 'w' true}", "w: an integer of 1 or more", NULL},
    {"{'op' 'get' 'key' 'k' 'strict' 1}", "strict: true or false", NULL},
    {"{'op' 'get' 'key' 'k' 'strict' nil}", "strict: true or false", NULL},
    {"{'op' 'get' 'key' 'k' 'explain' 'yes'}", "explain: true or false", NULL},
    {"{'op' 'ping' 'timeout' 0}", "timeout: an integer from 1 to 20000", NULL},
    {"{'op' 'ping' 'timeout' 20001 'id' 1}", "timeout: an integer from 1 to 20000", "1"},
    {"{'op' 'ping' 'timeout' 100.5}", "timeout: an integer from 1 to 20000", NULL},
    {"{'op' 'keys' 'partition' -1}", "partition: an integer of 0 or more", NULL},
    {"{'op' 'keys' 'partition' 'a'}", "partition: an integer of 0 or more", NULL},
    {"{'op' 'keys' 'partition' 0 'limit' 0}", "limit: an integer from 1 to 10000", NULL},
    {"{'op' 'keys' 'partition' 0 'limit' 10001}", "limit: an integer from 1 to 10000", NULL},
    {"{'op' 'keys' 'partition' 0 'after' 7}", "after: a bin of", NULL},
    {"{'op' 'keys' 'partition' 0 'prefix' b'k'*1025}", "prefix: a bin or str of 0 to 1024", NULL},
    {"{'op' 'keys' 'partition' 0 'after' b'k'*1077}", "after: a bin of 0 to 1076 bytes", NULL},
    {"{'op' 'join' 'seed' ''}", "seed: a str of 1 to 255 bytes", NULL},
    {"{'op' 'join' 'seed' 'x'*256}", "seed: a str of 1 to 255 bytes", NULL},
    {"{'op' 'remove' 'node' 5}", "node: a str of 1 to 255 bytes", NULL},
};

static const bad_t s_bad_ids[] = {
    {"{'op' 'ping' 'id' 1.5}", "id: an int", NULL},
    {"{'op' 'ping' 'id' true}", "id: an int", NULL},
    {"{'op' 'ping' 'id' [1]}", "id: an int", NULL},
    {"{'op' 'ping' 'id' {}}", "id: an int", NULL},
    {"{'op' 'ping' 'id' h'd40100'}", "id: an int", NULL},
    {"{'op' 'ping' 'id' 'x'*65}", "id: an int", NULL},
    {"{'op' 'ping' 'id' b'x'*65}", "id: an int", NULL},
    {"{'op' 'nope' 'id' 'x'*65}", "op: `nope`", NULL},
    {"{'op' 'nope' 'id' b'x'*64}", "op: `nope`", "b'x'*64"},
    {"{'id' h'db0000000161' 'op' 'nope'}", "op: `nope`", "h'db0000000161'"},
    {"{'a' [1 {2 3}] 'id' -9223372036854775808}", "op: it is missing", "-9223372036854775808"},
};

static const bad_t s_bad_plans[] = {
    {"{'op' 'plan' 'join' 'n'}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' ['n']}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n'} {'zone' 'z'}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' ''}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n' 'colour' 1}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n' 'name' 'm'}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n' 1 2}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n' 'weight' '1'}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n' 'weight' 0}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n' 'weight' -1}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n'} {'name' 'm' 'weight' 100.5}] 'id' 1}",
     "join: an array of maps", "1"},
    {"{'op' 'plan' 'join' [{'name' 'n'*256}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n' 'zone' 'z'*256}]}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'leave' ['a' 'b'] 'lose' ['a' 1] 'id' 2}", "lose: an array of names", "2"},
    {"{'op' 'plan' 'lose' ['n'*256]}", "lose: an array of names", NULL},
    {"{'op' 'plan' 'join' nil}", "join: an array of maps", NULL},
    {"{'op' 'plan' 'leave' 'n'}", "leave: an array of names", NULL},
    {"{'op' 'plan' 'leave' [1]}", "leave: an array of names", NULL},
    {"{'op' 'plan' 'lose' ['']}", "lose: an array of names", NULL},
    {"{'op' 'plan' 'lose' {}}", "lose: an array of names", NULL},
};

Test (request, what_is_no_map_is_refused)
{
    CHECK_ALL (s_no_map);
}

Test (request, names_and_ops_are_checked)
{
    CHECK_ALL (s_bad_names);
}

Test (request, fields_are_those_of_the_op)
{
    CHECK_ALL (s_bad_fields);
}

Test (request, fields_have_their_types_and_bounds)
{
    CHECK_ALL (s_bad_values);
}

Test (request, an_id_is_an_int_a_str_or_a_bin_of_64_bytes)
{
    CHECK_ALL (s_bad_ids);
}

Test (request, lists_of_a_plan_are_checked)
{
    CHECK_ALL (s_bad_plans);
}

static const bad_t s_unclear[] = {
    {"{'op' 'delete' 'key' 'k' 'context' '' 'field' nil}", "field: ", NULL},
    {"{'op' 'keys' 'partition' 0 'prefix' nil}", "prefix: ", NULL},
    {"{'op' 'add' 'key' 'k' 'amount' nil}", "amount: ", NULL},
    {"{'op' 'add' 'key' 'k' 'ticket' nil}", "ticket: ", NULL},
    {"{'op' 'add' 'key' 'k' 'ttl' nil}", "ttl: ", NULL},
    {"{'op' 'add' 'key' 'k' 'ttl_ms' nil}", "ttl_ms: ", NULL},
    {"{'op' 'add' 'key' 'k' 'ends' nil}", "ends: ", NULL},
    {"{'op' 'get' 'key' 'k' 'floor' nil}", "floor: ", NULL},
    {"{'op' 'put' 'key' 'k' 'value' '' 'if_unchanged' nil}", "if_unchanged: ", NULL},
    {"{'op' 'put' 'key' 'k' 'value' '' 'put_id' nil}", "put_id: ", NULL},
    {"{'op' 'put' 'key' 'k' 'value' '' 'until' nil}", "until: ", NULL},
    {"{'op' 'put' 'key' 'k' 'value' '' 'until' 9007199254740994.0}", "until: ", NULL},
    {"{'op' 'put' 'key' 'k' 'value' '' 'until' -1.0}", "until: ", NULL},
    {"{'op' 'put' 'key' 'k' 'value' '' 'until' h'cb7ff8000000000000'}", "until: ", NULL},
    {"{'op' 'write' 'key' 'k' 'changes' [{'op' 'delete' 'field' nil}]}", "[0]: field: ", NULL},
    {"{'op' 'write' 'key' 'k' 'changes' [{'op' 'add' 'amount' nil}]}", "[0]: amount: ", NULL},
    {"{'op' 'get' 'key' 'k' 'after' nil}", "after: `get` has no such field", NULL},
    {"{'op' 'get' 'key' 'k' b'key' 'k'}", "key: it is given twice", NULL},
    {"{'op' 'plan' 'join' [{'name' 'n' 'zone' nil 'zone' 'z'}]}", "join: an array of maps", NULL},
};

Test (request, what_has_no_clear_meaning_is_refused)
{
    CHECK_ALL (s_unclear);
}

Test (request, other_types_with_a_clear_meaning_give_the_same_request)
{
    static const char *const rows[][2] = {
        {"{b'op' b'get' b'key' 'k' 'floor' 'c' b'quorum' b'each' 'r' 2.0}",
         "{'op' 'get' 'key' 'k' 'floor' b'c' 'quorum' 'each' 'r' 2}"},
        {"{'op' 'add' 'key' 'k' 'ticket' 't' 'amount' -9007199254740992.0 'until' 4294967296.0}",
         "{'op' 'add' 'key' 'k' 'ticket' b't' 'amount' -9007199254740992 'until' 4294967296}"},
        {"{'op' 'write' 'key' 'k' 'put_id' 'x'*16 'changes' [{b'op' b'add' b'amount' "
         "h'ca40000000'}]}",
         "{'op' 'write' 'key' 'k' 'put_id' b'x'*16 'changes' [{'op' 'add' 'amount' 2}]}"},
        {"{'op' 'plan' 'lose' [b'm'] 'join' [{b'name' b'n' 'zone' nil 'weight' 2.0}]}",
         "{'op' 'plan' 'lose' ['m'] 'join' [{'name' 'n' 'weight' 2}]}"},
        {"{'op' 'keys' 'partition' 0 'after' nil 'limit' nil 'timeout' nil 'id' nil}",
         "{'op' 'keys' 'partition' 0}"},
        {"{'op' 'ping' b'id' 7}", "{'op' 'ping' 'id' 7}"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        bytes_t inputs[2];
        request_t requests[2];
        char why[WHY_BYTES];
        for (size_t k = 0; k < 2; k++) {
            inputs[k] = notation (rows[i][k]);
            cr_assert_neq (request_decode (inputs[k], &requests[k], why, sizeof why), OP_COUNT,
                           "%s: %s", rows[i][k], why);
        }
        cr_assert (codec_equal (&request_schema, &requests[0], &requests[1]), "%s", rows[i][0]);
        for (size_t k = 0; k < 2; k++) {
            request_clear (&requests[k]);
            bytes_clear (&inputs[k]);
        }
    }
}

/*  More values than a request may have, each well-formed. */
Test (request, values_are_counted)
{
    char *text = memory_new (2 * LIMIT_REQUEST_ITEMS + 100, 1);
    memcpy (text, "{'op' 'ping' 'x' [", 19);
    size_t length = strlen (text);
    for (size_t i = 0; i < LIMIT_REQUEST_ITEMS; i++, length += 2)
        memcpy (text + length, (char[]){'1', ' '}, 2);
    memcpy (text + length, "]}", 3);
    s_check_bad (&(bad_t){text, "too many values", NULL});
    free (text);
}

Test (request, good_ones_are_read)
{
    static const struct {
        const char *text;
        op_t op;
    } rows[] = {
        {"{'op' 'ping'}", OP_PING},
        {"{'op' 'ping' 'id' 1 'timeout' 20000}", OP_PING},
        {"{'key' 'k' 'op' 'get'}", OP_GET},
        {"{'op' 'get' 'key' b'k' 'r' 3 'strict' true 'floor' b'' 'explain' false}", OP_GET},
        {"{'op' 'get' 'key' 'k'*2000}", OP_GET}, /* the coordinator reports too_large */
        {"{'op' 'get' 'key' 'k' 'r' 4294967295}", OP_GET},
        {"{'op' 'put' 'key' 'k' 'value' ''}", OP_PUT},
        {"{'op' 'put' 'key' 'k' 'value' b'v'*3000000 'context' b'c' 'w' 1 'put_id' b'x'*16}",
         OP_PUT},
        {"{'op' 'delete' 'key' 'k' 'context' b'' 'w' 2 'strict' true 'explain' true}", OP_DELETE},
        {"{'op' 'delete' 'key' 'k' 'context' b'' 'until' 0}", OP_DELETE},
        {"{'op' 'keys' 'partition' 0 'after' b'' 'limit' 10000}", OP_KEYS},
        {"{'op' 'keys' 'partition' 0 'prefix' 'cart/'}", OP_KEYS},
        {"{'op' 'put' 'key' 'k' 'field' 'f'}", OP_PUT}, /* an element of a set */
        {"{'op' 'put' 'key' 'k' 'field' b'f' 'value' 'v' 'ttl' 5}", OP_PUT},
        {"{'op' 'get' 'key' 'k' 'field' 'f' 'fields' false}", OP_GET},
        {"{'op' 'get' 'key' 'k' 'fields' true}", OP_GET},
        {"{'op' 'delete' 'key' 'k' 'context' b'' 'field' 'f'}", OP_DELETE},
        {"{'op' 'inspect' 'key' 'k'}", OP_INSPECT},
        {"{'op' 'ring'}", OP_RING},
        {"{'op' 'status'}", OP_STATUS},
        {"{'op' 'stats'}", OP_STATS},
        {"{'op' 'plan'}", OP_PLAN},
        {"{'op' 'plan' 'join' [{'name' 'n' 'zone' '' 'weight' 2} {'weight' 1.5 'name' 'm'}]"
         " 'leave' ['a' 'b'] 'lose' []}",
         OP_PLAN},
        {"{'op' 'join'}", OP_JOIN},
        {"{'op' 'join' 'seed' 'tcp://127.0.0.1:7103'}", OP_JOIN},
        {"{'op' 'leave'}", OP_LEAVE},
        {"{'op' 'remove' 'node' 'n'}", OP_REMOVE},
        {"{'op' 'background' 'work' 'anti_entropy' 'state' 'pause'}", OP_BACKGROUND},
        {"{'op' 'backup' 'folder' '/var/backups/node1'}", OP_BACKUP},
        {"{'op' 'compact'}", OP_COMPACT},
        {"{'op' 'scrub'}", OP_SCRUB},
        {"{'op' 'changes' 'cursor' b'c'*16 'prefix' 'cart/'}", OP_CHANGES},
        {"{'op' 'events'}", OP_EVENTS},
        {"{'op' 'events' 'since' 1700000000000 'limit' 10}", OP_EVENTS},
    };
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        bytes_t input = notation (rows[i].text);
        request_t request;
        char why[WHY_BYTES];
        cr_assert_eq (request_decode (input, &request, why, sizeof why), rows[i].op, "%s: %s",
                      rows[i].text, why);
        cr_assert_str_eq (why, "");
        request_clear (&request);
        bytes_clear (&input);
    }
}

Test (request, fields_are_views_into_the_input)
{
    bytes_t input = notation ("{'key' 'cart' 'op' 'put' 'value' b'milk' 'w' 2 'strict' true"
                              " 'id' h'd0fb' 'timeout' 700}");
    request_t request;
    char why[WHY_BYTES];
    cr_assert_eq (request_decode (input, &request, why, sizeof why), OP_PUT, "%s", why);
    cr_assert (bytes_equal (request.key, bytes_text ("cart")));
    cr_assert (request.key.data > input.data && request.key.data < input.data + input.size);
    cr_assert (bytes_equal (request.value, bytes_text ("milk")));
    cr_assert (bytes_equal (request.op, bytes_text ("put")));
    cr_assert (bytes_equal (request.id, bytes_view ("\xd0\xfb", 2)), "the id as it came");
    cr_assert_eq (request.w, 2);
    cr_assert (request.strict);
    cr_assert_eq (request.timeout, 700);
    cr_assert_eq (request.has, CODEC_BIT (request, op) | CODEC_BIT (request, key) |
                                   CODEC_BIT (request, value) | CODEC_BIT (request, w) |
                                   CODEC_BIT (request, strict) | CODEC_BIT (request, id) |
                                   CODEC_BIT (request, timeout));
    request_clear (&request);
    request_clear (&request);
    bytes_clear (&input);
}

/*  The lists grow until the decoder's tree moves to the heap, at each of its levels in turn. */
Test (request, nested_lists_of_each_length_are_kept)
{
    for (unsigned count = 1; count <= 40; count++) {
        buffer_t text;
        buffer_init (&text, SIZE_MAX);
        buffer_print (&text, "{'op' 'plan' 'join' [");
        for (unsigned i = 1; i <= count; i++)
            buffer_print (&text, "{'name' 'n' 'weight' %u} ", i);
        buffer_print (&text, "] 'leave' ['a' 'b'] 'timeout' 7}");
        bytes_t input = notation ((const char *) text.data);
        request_t request;
        char why[WHY_BYTES];
        cr_assert_eq (request_decode (input, &request, why, sizeof why), OP_PLAN, "%s", why);
        cr_assert_eq (request.admin.join.count, count);
        for (unsigned i = 1; i <= count; i++)
            cr_assert_eq (request.admin.join.items[i - 1].weight, i);
        cr_assert (bytes_equal (request.admin.leave.items[1].name, bytes_text ("b")));
        cr_assert_eq (request.timeout, 7);
        request_clear (&request);
        bytes_clear (&input);
        buffer_clear (&text);
    }
}

Test (request, lists_of_a_plan_are_kept)
{
    bytes_t input =
        notation ("{'op' 'plan' 'join' [{'name' 'n' 'zone' 'z' 'weight' 2} {'name' 'm'}]"
                  " 'leave' ['a' 'b'] 'lose' []}");
    request_t request;
    char why[WHY_BYTES];
    cr_assert_eq (request_decode (input, &request, why, sizeof why), OP_PLAN, "%s", why);
    cr_assert (HAS_ADMIN (&request, join) && HAS_ADMIN (&request, leave) &&
               HAS_ADMIN (&request, lose));
    cr_assert_eq (request.admin.join.count, 2);
    cr_assert (bytes_equal (request.admin.join.items[0].zone, bytes_text ("z")));
    cr_assert_eq (request.admin.join.items[0].weight, 2);
    cr_assert_not (HAS (candidate, &request.admin.join.items[1], weight));
    cr_assert_eq (request.admin.leave.count, 2);
    cr_assert (bytes_equal (request.admin.leave.items[1].name, bytes_text ("b")));
    cr_assert_eq (request.admin.lose.count, 0);
    request_clear (&request);
    bytes_clear (&input);
}

/*  One more than a plan may have is refused before memory is taken for it. */
Test (request, lists_of_a_plan_are_bounded)
{
    static const struct {
        const char *head, *item, *why;
        size_t max;
    } rows[] = {
        {"{'op' 'plan' 'leave' [", "'a' ", "leave: at most 4096", LIMIT_MEMBERS_COUNT},
        {"{'op' 'plan' 'join' [", "{'name' 'a'} ", "join: at most 64", LIMIT_CANDIDATES_COUNT},
    };
    for (size_t row = 0; row < 2; row++)
        for (size_t over = 0; over < 2; over++) {
            size_t count = rows[row].max + over, size = strlen (rows[row].item);
            char *text = memory_new (count * size + 100, 1);
            size_t at = strlen (rows[row].head);
            memcpy (text, rows[row].head, at);
            for (size_t i = 0; i < count; i++, at += size)
                memcpy (text + at, rows[row].item, size);
            memcpy (text + at, "]}", 3);
            if (over)
                s_check_bad (&(bad_t){text, rows[row].why, NULL});
            bytes_t input = notation (text);
            request_t request;
            char why[WHY_BYTES];
            cr_assert_eq (request_decode (input, &request, why, sizeof why),
                          over ? OP_COUNT : OP_PLAN);
            request_clear (&request);
            bytes_clear (&input);
            free (text);
        }
}

Test (request, a_sentence_fits_where_it_is_written)
{
    bytes_t input = notation ("{'op' 'abcdefghij'*100 'id' 'x'}");
    char why[64];
    for (size_t size = 1; size <= 20; size++) {
        memset (why, '#', sizeof why);
        request_t request;
        cr_assert_eq (request_decode (input, &request, why, size), OP_COUNT);
        cr_assert_eq (strlen (why), size - 1);
        cr_assert_eq (why[size], '#');
        request_clear (&request);
    }
    bytes_clear (&input);
}

Test (request, ops_have_their_names)
{
    cr_assert_str_eq (op_name (OP_DELETE), "delete");
    cr_assert_str_eq (op_name (OP_BACKGROUND), "background");
    cr_assert_str_eq (op_name (OP_COUNT), "unknown");
}

/*  If request_decode accepts a request, the codec writes and reads it with the same fields. */
Test (request, mutations_are_refused_with_a_sentence_or_read)
{
    static const char *const texts[] = {
        "{'op' 'get' 'key' 'cart' 'r' 2 'id' 77}",
        "{'op' 'put' 'key' 'cart' 'value' b'milk' 'context' b'c' 'put_id' b'x'*16 'id' 'a'}",
        "{'op' 'keys' 'partition' 300 'after' b'k' 'limit' 10}",
        "{'op' 'plan' 'join' [{'name' 'n' 'weight' 1.5}] 'leave' ['a'] 'id' b'5'}",
    };
    uint64_t seed = 9;
    size_t accepted = 0;
    for (size_t i = 0; i < 40000; i++) {
        bytes_t input = notation (texts[i % 4]);
        bytes_t mutant = items_mutate (&seed, input);
        request_t request;
        char why[WHY_BYTES];
        op_t op = request_decode (mutant, &request, why, sizeof why);
        cr_assert_eq (op == OP_COUNT, why[0] != '\0');
        if (op != OP_COUNT) {
            request_t twin;
            const char *wrong;
            buffer_t strict;
            buffer_init (&strict, SIZE_MAX);
            cr_assert_eq (codec_encode (&request_schema, &request, &strict), 0);
            cr_assert_eq (codec_decode (&request_schema, buffer_view (&strict), &twin, &wrong), 0,
                          "%s", wrong);
            cr_assert (codec_equal (&request_schema, &request, &twin));
            codec_clear (&request_schema, &twin);
            buffer_clear (&strict);
            accepted++;
        }
        request_clear (&request);
        bytes_clear (&mutant);
        bytes_clear (&input);
    }
    cr_assert (accepted > 500 && accepted < 38000, "%zu accepted", accepted);
}

/*  The operators' fields have a record of their own, of which the wire shows nothing. */
Test (request, operators_fields_stand_in_the_one_map)
{
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("join"));
    GIVE (request, &request, merge, true);
    GIVE_ADMIN (&request, seed, bytes_text ("s"));
    buffer_t sent;
    buffer_init (&sent, 64);
    cr_assert_eq (codec_encode (&request_schema, &request, &sent), 0);
    cr_assert (bytes_equal (buffer_view (&sent),
                            bytes_text ("\x83\xa2op\xa4join\xa4seed\xa1s\xa5merge\xc3")));
    char why[LIMIT_SENTENCE_BYTES];
    request_t read;
    cr_assert_eq (request_decode (buffer_view (&sent), &read, why, sizeof why), OP_JOIN);
    cr_assert (codec_equal (&request_schema, &read, &request));
    buffer_clear (&sent);

    bytes_t nested = bytes_text ("\x82\xa2op\xa4join\xa5\x61\x64min\x80");
    cr_assert_eq (request_decode (nested, &read, why, sizeof why), OP_COUNT);
    cr_assert_str_eq (why, "admin: `join` has no such field");
    bytes_t twice = bytes_text ("\x83\xa2op\xa4join\xa4seed\xa1s\xa4seed\xa1s");
    cr_assert_eq (request_decode (twice, &read, why, sizeof why), OP_COUNT);
    cr_assert_str_eq (why, "seed: it is given twice");
    cr_assert_eq (codec_decode (&request_schema, twice, &read, NULL), -1);
}
