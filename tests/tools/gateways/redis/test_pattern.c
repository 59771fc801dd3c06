/*  test_pattern.c - the glob patterns of Redis; the matches are those of KEYS in Redis 7.0. */
#include "tests/tools/cases.h"
#include "tools/gateways/redis/commands/pattern.h"

#define Q16 "????????????????"
#define X16 "xxxxxxxxxxxxxxxx"

static void s_match (const char *glob)
{
    static const char *const keys[] = {"hllo", "hallo", "hbllo", "hello", "heeello", "h*llo", "h]"};
    pattern_t pattern;
    pattern_init (&pattern, bytes_text (glob));
    EACH_ROW (key, keys)
        if (pattern_test (&pattern, bytes_text (*key)))
            cases_note ("%s ", *key);
    pattern_clear (&pattern);
}

Test (pattern, matches)
{
    static const case_t cases[] = {
        {"*", "hllo hallo hbllo hello heeello h*llo h]"},
        {"hello", "hello"},
        {"HELLO", ""},
        {"hell", ""},
        {"", ""},
        {"h?llo", "hallo hbllo hello h*llo"},
        {"h*llo", "hllo hallo hbllo hello heeello h*llo"},
        {"**e*e**", "heeello"},
        {"h[ae]llo", "hallo hello"},
        {"h[^e]llo", "hallo hbllo h*llo"},
        {"h[a-b]llo", "hallo hbllo"},
        {"h[e-b]llo", "hbllo hello"},
        {"h\\*llo", "h*llo"},
        {"h[\\]]", "h]"},
        {"hell[o", "hello"},
    };
    CASES_RUN (cases, s_match);
}

Test (pattern, may_be_longer_than_a_word_of_bits)
{
    bytes_t glob = bytes_text (Q16 Q16 Q16 Q16 "*a");
    cr_expect (pattern_matches (glob, bytes_text (X16 X16 X16 X16 "a")));
    cr_expect (!pattern_matches (glob, bytes_text (X16 X16 X16 "xxxxxxxxxxxxxxxa")));
}

static void s_prefix (const char *glob)
{
    bytes_t prefix = pattern_prefix (bytes_text (glob));
    cases_note ("%.*s", SHOWN (prefix));
}

Test (pattern, has_a_prefix)
{
    static const case_t cases[] = {
        {"cart:*", "cart:"}, {"ab?d", "ab"}, {"a[bc]", "a"}, {"*a", ""}, {"abc", "abc"}};
    CASES_RUN (cases, s_prefix);
}
