/*  test_json_text.c - the grammar of RFC 8259, and the bytes for which a value stands. */
#include <jansson.h>

#include "tests/tools/cases.h"
#include "tools/common/json_text.h"

Test (json_text, checks_the_grammar)
{
    static const char *const valid[] = {
        "0",    "-0",    "-1.50E+400", "123456789012345678901234567890",
        "true", "false", "null",       "'\\\\\\/\\b\\f\\n\\r\\t\\u0000é'",
        "[]",   "{}",    "[1, [ ]]",   "{ 'a' :\t{'':null} ,\r\n'a':2}"};
    static const char *const invalid[] = {
        "",   "01",    "+1",      "-",     "1.",     ".5",         "1e",   "NaN",  "True",  "nul",
        "'a", "'\\x'", "'\\u12'", "'\t'",  "'\xff'", "'\xc0\x80'", "[1,]", "[,1]", "[1 2]", "[1}",
        "[",  "{'a'}", "{'a':}",  "{a:1}", "{1:1}",  "{'a':1,}",   "1 2",  "{}x"};
    EACH_ROW (text, valid)
        cr_expect_null (json_text_check (bytes_text (cases_json (*text)), &(size_t){0}), "%s",
                        *text);
    EACH_ROW (text, invalid)
        cr_expect (json_text_check (bytes_text (cases_json (*text)), &(size_t){0}), "%s", *text);
}

Test (json_text, limits_the_depth)
{
    static char text[2 * JSON_TEXT_MAX_DEPTH + 2];
    memset (text, '[', sizeof text / 2);
    memset (text + sizeof text / 2, ']', sizeof text / 2);
    cr_expect_null (json_text_check (bytes_view (text + 1, sizeof text - 2), &(size_t){0}));
    cr_expect (json_text_check (bytes_view (text, sizeof text), &(size_t){0}));
}

static void s_bytes (const char *value)
{
    bytes_t bytes = {0};
    if (json_text_bytes (bytes_text (cases_json (value)), &bytes))
        cases_note ("%.*s", SHOWN (bytes));
    else
        cases_note ("refused");
    bytes_clear (&bytes);
}

Test (json_text, gives_the_bytes_of_a_value)
{
    static const case_t cases[] = {
        {"'a\\'\\\\\\/\\b\\f\\n\\r\\t'", "a\"\\/\b\f\n\r\t"},
        {"'\\u007f\\u0080\\u07FF\\u0800'", "\x7f\xc2\x80\xdf\xbf\xe0\xa0\x80"},
        {"'\\uD834\\uDD1E'", "\xf0\x9d\x84\x9e"},
        {"'\\uD834'", "refused"},
        {"'\\uDD1E\\uD834'", "refused"},
        {"1.10", "1.10"},
        {"{ 'a b' : [ 1 , '\\' ' ] }", "{\"a b\":[1,\"\\\" \"]}"},
    };
    CASES_RUN (cases, s_bytes);
}

static void s_walk (const char *value)
{
    for (json_text_items_t at = json_text_items (bytes_text (cases_json (value)));
         json_text_next (&at);)
        cases_note ("%.*s<%.*s>", SHOWN (at.name), SHOWN (at.value));
}

Test (json_text, walks_over_items)
{
    static const case_t cases[] = {
        {"[ 1 , [2,3] ,']' ]", "<1><[2,3]><\"]\">"},
        {"{'a' : {'b':1}, 'c':null}", "\"a\"<{\"b\":1}>\"c\"<null>"},
        {"[ ]", ""},
        {"'[1]'", ""},
    };
    CASES_RUN (cases, s_walk);
}

/*  Strings are read eight bytes at a time, so each pair of pieces is tried at each offset. */
Test (json_text, reads_and_writes_strings_as_jansson_does)
{
    static const char *const pieces[] = {"",     "\\\"", "\\\\", "\\n", "\\u0001", "é",   "\x7f",
                                         "\\/]", "\"",   "\\",   "\t",  "\xff",    "\xa2"};
    const size_t count = sizeof pieces / sizeof *pieces;
    for (size_t i = 0; i < count * count * 18; i++) {
        char text[64];
        snprintf (text, sizeof text, "\"%.*s%s%s%s\"", (int) (i % 9), "########",
                  pieces[i / 18 % count], pieces[i / 18 / count], i % 18 < 9 ? "" : "!!!!!!!!!");
        json_t *wanted = json_loads (text, JSON_DECODE_ANY, NULL);
        cr_assert_eq (!json_text_check (bytes_text (text), &(size_t){0}), !!wanted, "%s", text);
        if (!wanted)
            continue;
        bytes_t bytes;
        cr_assert (json_text_bytes (bytes_text (text), &bytes));
        cr_expect (bytes_equal (bytes, bytes_text (json_string_value (wanted))), "%s", text);
        buffer_t quoted = {.maximum = sizeof text};
        json_text_quote (&quoted, bytes);
        char *dumped = json_dumps (wanted, JSON_ENCODE_ANY);
        cr_expect (bytes_equal (buffer_view (&quoted), bytes_text (dumped)), "%s", text);
        free (dumped);
        buffer_clear (&quoted);
        bytes_clear (&bytes);
        json_decref (wanted);
    }
}
