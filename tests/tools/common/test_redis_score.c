/*  test_redis_score.c - scores and bounds are read and printed as by Redis 7.0. */
#include "tests/tools/cases.h"
#include "tools/common/redis_score.h"

/*  Notes the reply, the stored value, and whether a counter takes the score. */
static void s_score (const char *text)
{
    char reply[REDIS_SCORE_BYTES], value[REDIS_SCORE_BYTES];
    double score;
    if (!score_read (bytes_text (text), &score))
        return;
    redis_score_print (reply, score);
    redis_score_value (value, score);
    cases_note ("%s %s%s", reply, value, redis_score_is_whole (score) ? " whole" : "");
}

Test (redis_score, scores)
{
    static const case_t cases[] = {
        {"+5.0", "5 5 whole"},
        {"0x10", "16 16 whole"},
        {"-0", "-0 0 whole"},
        {"0.1", "0.10000000000000001 0.1"},
        {"0.30000000000000004", "0.30000000000000004 0.30000000000000004"},
        {"-9007199254740992", "-9007199254740992 -9007199254740992 whole"},
        {"9007199254740994", "9007199254740994 9007199254740994"},
        {"1000000000000000", "1000000000000000 1000000000000000 whole"},
        {"-Infinity", "-inf -inf"},
        {"00000000000000000000000000000000000000001.5", "1.5 1.5"},
        {"", ""},
        {" 1", ""},
        {"1 ", ""},
        {"(1", ""},
        {"nan", ""},
        {"1e999", ""},
        {"1e-999", ""},
        {"0xep-9999", ""},
        {"0.0e-999", "0 0 whole"},
    };
    CASES_RUN (cases, s_score);
    cr_assert_not (score_read (bytes_view ("1\0", 2), &(double){0}));
}

static void s_bound (const char *text)
{
    redis_score_bound_t bound;
    if (redis_score_read_bound (bytes_text (text), &bound))
        cases_note ("%g%s", bound.score, bound.open ? " open" : "");
}

Test (redis_score, bounds)
{
    static const case_t cases[] = {
        {"2.5", "2.5"}, {"(-inf", "-inf open"}, {"", "0"},   {"(", "0 open"},
        {" 1", "1"},    {"1e999", "inf"},       {"((1", ""}, {"[1", ""},
        {"nan", ""},
    };
    CASES_RUN (cases, s_bound);
}
