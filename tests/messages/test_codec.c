/*  test_codec.c - the codec's rules: kinds, bounds, shapes, and the error for each violation. */
#include "items.h"
#include "notation.h"

#include "messages/codec.h"
#include "messages/memory.h"

constexpr uint64_t BUFFER_BYTES = 1 << 20;

/*  Returns the error of codec_decode for a text, or NULL. Only for numbers and lists: byte strings
 *  would be views into freed memory. */
static const char *s_decode (const schema_t *schema, const char *text, void *item)
{
    bytes_t input = notation (text);
    const char *why = NULL;
    int rc = codec_decode (schema, input, item, &why);
    cr_assert_eq (rc == 0, why == NULL);
    bytes_clear (&input);
    return why;
}

/*  The same for a record that is thrown away. */
static const char *s_wrong (const schema_t *schema, const char *text)
{
    void *item = memory_new (1, schema->size);
    const char *why = s_decode (schema, text, item);
    codec_clear (schema, item);
    free (item);
    return why;
}

#define ACCEPTED(record, text)                               \
    do {                                                     \
        const char *said = s_wrong (&record##_schema, text); \
        cr_assert_null (said, "%s: %s", text, said);         \
    } while (0)
#define REFUSED(record, text, sentence)                      \
    do {                                                     \
        const char *said = s_wrong (&record##_schema, text); \
        cr_assert_not_null (said, "%s", text);               \
        cr_assert_str_eq (said, sentence);                   \
    } while (0)

/*  Whether the item's bytes are those of the text. */
static void s_expect (const schema_t *schema, const void *item, const char *text)
{
    buffer_t buffer;
    buffer_init (&buffer, BUFFER_BYTES);
    cr_assert_eq (codec_encode (schema, item, &buffer), 0, "%s", text);
    bytes_t expected = notation (text);
    cr_assert (bytes_equal (buffer_view (&buffer), expected), "%s", text);
    bytes_clear (&expected);
    buffer_clear (&buffer);
}

Test (codec, integers_may_have_any_width)
{
    static const char *const widths[] = {
        "[5 7]", "[h'cc05' h'cd0007']", "[h'ce00000005' h'cf0000000000000007']",
        "[h'd005' h'd10007']", "[h'd200000005' h'd30000000000000007']"};
    for (size_t i = 0; i < 5; i++) {
        dot_t dot;
        const char *why = s_decode (&dot_schema, widths[i], &dot);
        cr_assert_null (why, "%s: %s", widths[i], why);
        cr_assert_eq (dot.actor, 5);
        cr_assert_eq (dot.counter, 7);
        s_expect (&dot_schema, &dot, "[5 7]"); /* but one form is written */
    }
    dot_t max;
    cr_assert_null (s_decode (&dot_schema, "[18446744073709551615 9223372036854775808]", &max));
    cr_assert_eq (max.actor, UINT64_MAX);
    cr_assert_eq (max.counter, (uint64_t) 1 << 63);
}

Test (codec, what_is_no_integer_is_refused)
{
    static const char *const texts[] = {"[-1 7]",   "[5.0 7]", "['5' 7]", "[b'5' 7]",     "[nil 7]",
                                        "[true 7]", "[[] 7]",  "[{} 7]",  "[h'd401ff' 7]"};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++)
        REFUSED (dot, texts[i], "an integer of 0 or more is needed");
    REFUSED (dot, "[5 0]", "a number is out of range");
    ACCEPTED (scan, "[1 6 65535 b'' 10000 []]");
    REFUSED (scan, "[1 9 65535 b'' 10000 []]", "a number is out of range");
    REFUSED (scan, "[1 6 65536 b'' 10000 []]", "a number is out of range");
    REFUSED (scan, "[1 6 65535 b'' 10001 []]", "a number is out of range");
    REFUSED (scan, "[1 256 65535 b'' 1 []]", "a number is out of range");
}

Test (codec, a_double_takes_any_finite_number)
{
    static const struct {
        const char *text;
        double weight;
    } rows[] = {{"{'weight' 1.5}", 1.5},
                {"{'weight' 3}", 3.0},
                {"{'weight' -2}", -2.0},
                {"{'weight' h'ca3fc00000'}", 1.5}};
    for (size_t i = 0; i < 4; i++) {
        candidate_t candidate;
        cr_assert_null (s_decode (&candidate_schema, rows[i].text, &candidate), "%s", rows[i].text);
        cr_assert (HAS (candidate, &candidate, weight));
        cr_assert_eq (candidate.weight, rows[i].weight);
    }
    REFUSED (candidate, "{'weight' '1'}", "a number is needed");
    REFUSED (candidate, "{'weight' nil}", "a number is needed");
    REFUSED (candidate, "{'weight' h'cb7ff0000000000000'}", "a finite number is needed");
    REFUSED (candidate, "{'weight' h'cb7ff8000000000000'}", "a finite number is needed");
    REFUSED (candidate, "{'weight' h'ca7fc00000'}", "a finite number is needed");
}

Test (codec, runs_have_the_type_of_their_kind)
{
    ACCEPTED (read, "[1 0 false b'k' []]");
    REFUSED (read, "[1 0 false 'k' []]", "a str or bin has the wrong type");
    REFUSED (read, "[1 0 false nil []]", "a str or bin has the wrong type");
    REFUSED (read, "[1 0 false 7 []]", "a str or bin has the wrong type");
    REFUSED (read, "[1 0 false h'd4016b' []]", "a str or bin has the wrong type");
    ACCEPTED (publish, "['topic' b'x']");
    REFUSED (publish, "[b'topic' b'x']", "a str or bin has the wrong type");
    ACCEPTED (request, "{'key' 'k' 'value' b'v'}");
    ACCEPTED (request, "{'key' b'k' 'value' 'v'}");
    REFUSED (request, "{'key' ['k']}", "a str or bin has the wrong type");
    ACCEPTED (request, "{'strict' true}");
    REFUSED (request, "{'strict' 1}", "a bool is needed");
    REFUSED (request, "{'strict' nil}", "a bool is needed");
}

Test (codec, runs_have_their_bounds)
{
    ACCEPTED (read, "[1 0 false b'k'*1024 []]");
    REFUSED (read, "[1 0 false b'k'*1025 []]", "a str or bin is too short or too long");
    REFUSED (read, "[1 0 false b'' []]", "a str or bin is too short or too long");
    ACCEPTED (request, "{'put_id' b'x'*16}");
    REFUSED (request, "{'put_id' b'x'*15}", "a str or bin is too short or too long");
    REFUSED (request, "{'put_id' b'x'*17}", "a str or bin is too short or too long");
}

Test (codec, data_is_written_as_bin)
{
    request_t request = {0};
    GIVE (request, &request, key, bytes_text ("k"));
    s_expect (&request_schema, &request, "{'key' b'k'}");
    key_name_t name = {.bytes = bytes_text ("n")};
    s_expect (&key_name_schema, &name, "b'n'");
}

Test (codec, an_older_peer_does_not_know_the_last_fields)
{
    hint_id_t id;
    cr_assert_null (s_decode (&hint_id_schema, "[1 2 b'k']", &id));
    cr_assert_eq (id.hash, 0);
    REFUSED (hint_id, "[1 2]", "a record lacks fields"); /* a key has a byte */
    REFUSED (sibling, "[]", "a record lacks fields");    /* a record in it */
    slot_t slot;
    cr_assert_null (s_decode (&slot_schema, "[3]", &slot));
    cr_assert_eq (slot.partition, 3);
    context_t context;
    cr_assert_null (s_decode (&context_schema, "[[[1 2]]]", &context));
    cr_assert_eq (context.ex.count, 0);
    codec_clear (&context_schema, &context);
}

Test (codec, an_array_has_each_field_that_it_needs_and_may_have_more)
{
    REFUSED (dot, "[5]", "a record lacks fields");
    REFUSED (dot, "[]", "a record lacks fields");
    REFUSED (dot, "{5 7}", "a record is not an array");
    REFUSED (dot, "5", "a record is not an array");
    ACCEPTED (dot, "[5 7 'from a newer peer' [1 {2 3}]]");
    context_t context;
    cr_assert_null (
        s_decode (&context_schema, "[[[1 2 [9]] [3 4 nil]] [[5 6]] [] 'new']", &context));
    cr_assert_eq (context.vv.count, 2);
    cr_assert_eq (context.vv.items[1].actor, 3);
    cr_assert_eq (context.ex.items[0].counter, 6);
    s_expect (&context_schema, &context, "[[[1 2] [3 4]] [[5 6]]]");
    codec_clear (&context_schema, &context);
    cr_assert_null (context.vv.items);
}

Test (codec, a_bare_record_is_its_value)
{
    ACCEPTED (key_name, "b'k'");
    ACCEPTED (key_name, "'k'");
    REFUSED (key_name, "[b'k']", "a str or bin has the wrong type");
    ACCEPTED (scan_reply, "[1 0 2 0 [b'a' 'b'] b'' 0 []]");
    REFUSED (scan_reply, "[1 0 2 0 [b'a' 7] b'' 0 []]", "a str or bin has the wrong type");
}

Test (codec, a_map_has_any_of_its_fields)
{
    ping_reply_t pong;
    cr_assert_null (
        s_decode (&ping_reply_schema, "{'later' [1 2] 'protocol' 1 'more' nil}", &pong));
    cr_assert (HAS (ping_reply, &pong, protocol));
    cr_assert_not (HAS (ping_reply, &pong, node));
    cr_assert_eq (pong.protocol, 1);
    s_expect (&ping_reply_schema, &pong, "{'protocol' 1}");
    ACCEPTED (ping_reply, "{}");
    REFUSED (ping_reply, "{'protocol' 1 'protocol' 1}", "a field is given twice");
    ACCEPTED (ping_reply, "{'later' 1 'later' 2}");
    REFUSED (ping_reply, "{1 2}", "a field's name is not a str");
    REFUSED (ping_reply, "{b'protocol' 1}", "a field's name is not a str");
    REFUSED (ping_reply, "{nil 1}", "a field's name is not a str");
    REFUSED (ping_reply, "['protocol' 1]", "a record is not a map");
    REFUSED (ping_reply, "{'protocol' nil}", "an integer of 0 or more is needed");
    ACCEPTED (ping_reply, "{'protoco' nil 'protocols' nil '' nil}");
}

Test (codec, a_map_may_have_more_than_64_fields)
{
    cr_assert_geq (offsetof (stats_reply_index_t, top_keys), 64);
    stats_reply_t stats;
    cr_assert_null (s_decode (&stats_reply_schema, "{'top_keys' [] 'gets' 7}", &stats));
    cr_assert (HAS (stats_reply, &stats, top_keys));
    cr_assert_not (HAS (stats_reply, &stats, status));
    s_expect (&stats_reply_schema, &stats, "{'gets' 7 'top_keys' []}");
    OMIT (stats_reply, &stats, top_keys);
    s_expect (&stats_reply_schema, &stats, "{'gets' 7}");
    REFUSED (stats_reply, "{'top_keys' [] 'top_keys' []}", "a field is given twice");
}

Test (codec, maps_are_written_in_the_order_of_their_rows)
{
    ping_reply_t pong;
    bytes_t input = notation ("{'protocol' 1 'node' 'n' 'status' 'ok' 'id' -7}");
    cr_assert_eq (codec_decode (&ping_reply_schema, input, &pong, NULL), 0);
    s_expect (&ping_reply_schema, &pong, "{'status' 'ok' 'id' -7 'node' 'n' 'protocol' 1}");
    ping_reply_t other = pong;
    cr_assert (codec_equal (&ping_reply_schema, &pong, &other));
    other.has &= ~CODEC_BIT (ping_reply, protocol);
    cr_assert_not (codec_equal (&ping_reply_schema, &pong, &other));
    other.protocol = 2;
    pong.has = other.has;
    cr_assert (codec_equal (&ping_reply_schema, &pong, &other), "what is not there does not count");
    bytes_clear (&input);
}

Test (codec, a_raw_value_keeps_its_bytes)
{
    static const char *const values[] = {"nil",           "-5",        "'x'*64",
                                         "b'x'*64",       "1.5",       "[1 [2]]",
                                         "{'a' {'b' 1}}", "h'd00105'", "h'cd0001'"};
    for (size_t i = 0; i < 7; i++) {
        char text[200];
        snprintf (text, sizeof text, "{'other' [1 {2 3}] 'id' %s 'acks' 2}", values[i]);
        bytes_t input = notation (text);
        bytes_t value = notation (values[i]);
        error_reply_t failure;
        const char *why;
        cr_assert_eq (codec_decode (&error_reply_schema, input, &failure, &why), 0, "%s", why);
        cr_assert (bytes_equal (failure.id, value), "%s", text);
        cr_assert (failure.id.data > input.data && failure.id.data < input.data + input.size);
        cr_assert_eq (failure.acks, 2);
        snprintf (text, sizeof text, "{'id' %s 'acks' 2}", values[i]);
        s_expect (&error_reply_schema, &failure, text);
        bytes_clear (&input);
        bytes_clear (&value);
    }
    REFUSED (error_reply, "{'id' 'x'*68}", "a value is too short or too long");
    error_reply_t empty = {.has = CODEC_BIT (error_reply, id)};
    s_expect (&error_reply_schema, &empty, "{'id' nil}");
    error_reply_t nil = {.has = empty.has, .id = bytes_view ("\xc0", 1)};
    cr_assert (codec_equal (&error_reply_schema, &empty, &nil));
}

Test (codec, raw_values_are_found_inside_lists)
{
    inspect_reply_t inspected;
    bytes_t input = notation ("{'replicas' [{'slot' 0 'digest' b'12345678' 'new' {1 2}}"
                              " {'tombstone' nil 'slot' 1 'values' 3}] 'partition' 9 'id' 'me'}");
    const char *why;
    cr_assert_eq (codec_decode (&inspect_reply_schema, input, &inspected, &why), 0, "%s", why);
    cr_assert_eq (inspected.replicas.count, 2);
    cr_assert_eq (inspected.replicas.items[0].digest.size, 10);
    cr_assert_eq (memcmp (inspected.replicas.items[0].digest.data,
                          "\xc4\x08"
                          "12345678",
                          10),
                  0);
    cr_assert_eq (inspected.replicas.items[1].values.data[0], 3);
    cr_assert_eq (inspected.replicas.items[1].tombstone.data[0], 0xc0);
    cr_assert (bytes_equal (inspected.id, bytes_text ("\xa2me")));
    codec_clear (&inspect_reply_schema, &inspected);
    bytes_clear (&input);
}

Test (codec, lists_have_their_bounds)
{
    REFUSED (context, "[{} []]", "an array is needed");
    REFUSED (context, "[nil []]", "an array is needed");
    REFUSED (context, "[[[1 2] 3] []]", "a record is not an array");
    REFUSED (get_reply,
             "{'explain' [{} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {}"
             " {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {} {}"
             " {} {} {} {} {} {} {} {} {} {} {} {} {}]}",
             "a list is too long");
    /* 20 dots take 60 bytes at least, and 40 are left. */
    REFUSED (context, "[[1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1 1] [1 1 1 1 1 1 1 1 1 1]]",
             "a list is shorter than its declared length");
    REFUSED (context, "[h'dd0fffffff0102' []]", "it declares more values than it has bytes for");
}

Test (codec, nesting_is_bounded)
{
    ACCEPTED (ping_reply, "{'later' [[[[[[[]]]]]]]}");
    REFUSED (ping_reply, "{'later' [[[[[[[[]]]]]]]]}", "it is nested too deep");
    REFUSED (ping_reply, "{} {}", "bytes follow the value");
    REFUSED (ping_reply, "", "it is empty");
}

Test (codec, runs_are_views_into_the_input)
{
    bytes_t input = notation ("[1 2 false [0 0] b'key' b'state' []]");
    replicate_t replicate;
    cr_assert_eq (codec_decode (&replicate_schema, input, &replicate, NULL), 0);
    cr_assert_eq (replicate.key.data, input.data + 9);
    cr_assert_eq (replicate.state.data, input.data + 14);
    cr_assert_not (replicate.key.owner);
    bytes_t taken = bytes_take (&replicate.state);
    codec_clear (&replicate_schema, &replicate);
    bytes_clear (&input);
    cr_assert_eq (memcmp (taken.data, "state", 5), 0);
    bytes_clear (&taken);
}

Test (codec, nothing_is_written_that_would_be_refused)
{
    buffer_t buffer;
    buffer_init (&buffer, BUFFER_BYTES);
    buffer_append (&buffer, "before", 6);
    dot_t dot = {.actor = 1, .counter = 0};
    cr_assert_eq (codec_encode (&dot_schema, &dot, &buffer), -1);
    read_t read = {.request = 1, .slot = LIMIT_N, .key = bytes_text ("k")};
    cr_assert_eq (codec_encode (&read_schema, &read, &buffer), -1);
    read = (read_t){.request = 1};
    cr_assert_eq (codec_encode (&read_schema, &read, &buffer), -1, "a key has a byte at least");
    cr_assert (bytes_equal (buffer_view (&buffer), bytes_text ("before")));
    buffer_clear (&buffer);
}

Test (codec, a_full_buffer_keeps_nothing_of_the_record)
{
    replicate_t replicate = {.key = bytes_text ("key"), .state = bytes_text ("state")};
    for (size_t maximum = 0; maximum < 24; maximum++) {
        buffer_t buffer;
        buffer_init (&buffer, maximum);
        int rc = codec_encode (&replicate_schema, &replicate, &buffer);
        cr_assert_eq (rc, maximum < 20 ? -1 : 0, "%zu", maximum);
        cr_assert_eq (buffer.size, maximum < 20 ? 0 : 20);
        cr_assert_eq (buffer.overflowed, maximum < 20);
        buffer_clear (&buffer);
    }
}

Test (codec, prints_a_line_for_a_person)
{
    bytes_t input = notation ("{'status' 'o\nk' 'values' [b'\"'] 'context' b'x'*40 'stale' true}");
    get_reply_t got;
    cr_assert_eq (codec_decode (&get_reply_schema, input, &got, NULL), 0);
    buffer_t line;
    buffer_init (&line, BUFFER_BYTES);
    codec_print (&get_reply_schema, &got, &line);
    buffer_append (&line, "", 1);
    cr_assert_str_eq (
        (char *) line.data,
        "get_reply {status: \"o\\x0ak\", values: [value {bytes: \"\\x22\"}], context: "
        "\"xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx\"... (40 bytes), stale: true}");
    buffer_clear (&line);
    codec_clear (&get_reply_schema, &got);
    bytes_clear (&input);
}

/* ---- tails ---- */

Test (codec, a_tail_is_written_up_to_what_says_something)
{
    for (int beyond = 0; beyond < 2; beyond++) {
        read_reply_t reply = {.request = 1, .beyond = beyond}, again;
        buffer_t bytes;
        buffer_init (&bytes, 1000);
        cr_assert_eq (codec_encode (&read_reply_schema, &reply, &bytes), 0);
        cr_assert_eq (bytes.data[0], 0x97 + beyond, "an array of seven, or of eight");
        cr_assert_eq (codec_decode (&read_reply_schema, buffer_view (&bytes), &again, NULL), 0);
        cr_assert_eq (again.beyond, beyond);
        codec_clear (&read_reply_schema, &again);
        buffer_clear (&bytes);
    }
}

/*  A missing field reads as 0 or empty, so it cannot be a record. */
Test (codec, a_tail_may_be_missing)
{
    for (size_t i = 0; i < ITEMS_SCHEMAS_COUNT; i++) {
        const schema_t *schema = items_schemas[i];
        for (size_t k = schema->count - schema->tail; k < schema->count; k++)
            cr_assert (schema->fields[k].kind != KIND_RECORD && schema->fields[k].min == 0, "%s.%s",
                       schema->name, schema->fields[k].name);
    }
}

/*  Decodes a text and encodes it again. Returns NULL if the bytes are equal, or else the error. */
static const char *s_again (const schema_t *schema, const char *text)
{
    bytes_t input = notation (text);
    void *item = memory_new (1, schema->size);
    const char *why = "other bytes came";
    if (codec_decode (schema, input, item, &why) == 0) {
        s_expect (schema, item, text);
        why = NULL;
    }
    codec_clear (schema, item);
    free (item);
    bytes_clear (&input);
    return why;
}

Test (codec, a_context_has_scopes_only_where_it_covers_a_field_alone)
{
    cr_assert_null (s_again (&context_schema, "[[[1 2]] []]"));
    cr_assert_null (s_again (&context_schema, "[[[1 2]] [] [[b'' [[1 3]] []] [b'a' [] []]]]"));
    REFUSED (context, "[[[1 2]] [] [[b'a'*256 [] []]]]", "a str or bin is too short or too long");
    REFUSED (context, "[[[1 2]] [] [[b'a' [[1 0]] []]]]", "a number is out of range");
    REFUSED (context, "[[[1 2]] [] [[7 [] []]]]", "a str or bin has the wrong type");
    REFUSED (context, "[[[1 2]] [] {}]", "an array is needed");
}

Test (codec, a_sibling_names_its_field_only_where_it_has_one)
{
    cr_assert_null (s_again (&sibling_schema, "[[1 2] b'' 3 0 b'milk']"));
    cr_assert_null (s_again (&sibling_schema, "[[1 2] b'' 3 0 b'' 4]"));
    cr_assert_null (s_again (&sibling_schema, "[[1 2] b'' 3 8 b'' 0 b'cart']"));
    REFUSED (sibling, "[[1 2] b'' 3 0 b'' 0 'cart']", "a str or bin has the wrong type");
    REFUSED (sibling, "[[1 2] b'' 3 0 b'' 0 b'x'*256]", "a str or bin is too short or too long");
    cr_assert_null (s_again (&context_token_schema, "[1 2 [[] []] 3]"));
    cr_assert_null (s_again (&context_token_schema, "[1 2 [[] []] 3 0 true]"));
    REFUSED (context_token, "[1 2 [[] []] 3 0 1]", "a bool is needed");
}

/*  The bounds of an I64 hold either way. */
Test (codec, a_signed_integer_has_one_bound_for_both_signs)
{
    static const char *const fine[] = {
        "0", "5", "-5", "-128", "-129", "9007199254740992", "-9007199254740992"};
    for (size_t i = 0; i < sizeof fine / sizeof fine[0]; i++) {
        char text[100];
        snprintf (text, sizeof text, "{'amount' %s}", fine[i]);
        const char *wrong = s_again (&request_schema, text);
        cr_assert_null (wrong, "%s: %s", text, wrong);
    }
    REFUSED (request, "{'amount' 9007199254740993}", "a number is out of range");
    REFUSED (request, "{'amount' -9007199254740993}", "a number is out of range");
    REFUSED (request, "{'amount' 18446744073709551615}", "a number is out of range");
    REFUSED (request, "{'amount' h'd38000000000000000'}", "a number is out of range");
    REFUSED (request, "{'amount' 1.0}", "an integer is needed");
    REFUSED (request, "{'amount' '1'}", "an integer is needed");
    REFUSED (add_reply, "{'count' 9223372036854775808}", "a number is out of range");
    cr_assert_null (s_again (&add_reply_schema, "{'count' -9223372036854775807}"));
    request_t request = {0};
    buffer_t buffer;
    buffer_init (&buffer, BUFFER_BYTES);
    GIVE (request, &request, amount, -LIMIT_COUNT_MAX - 1);
    cr_assert_eq (codec_encode (&request_schema, &request, &buffer), -1);
    request.amount = INT64_MIN;
    cr_assert_eq (codec_encode (&request_schema, &request, &buffer), -1);
    buffer_clear (&buffer);
}
