/*  test_retry.c - the rules for a failed try are those of cases.json. */
#include <criterion/criterion.h>
#include <string.h>

#include "cases.h"
#include "client/dispatch/retry.h"

static unsigned s_count;

static void s_play (json_t *row)
{
    static const char *const outcomes[TRY_OUTCOMES_COUNT] = {
        "not_sent",    "broken",      "timed_out",  "dropped", "unknown",
        "ask_another", "unavailable", "overloaded", "refused"};
    static const char *const nexts[] = {"other", "same_once", "learned", "backoff"};
    const char *outcome, *health, *next;
    int stored, refusal;
    cr_assert_eq (json_unpack (row, "{sssssbsbss}", "outcome", &outcome, "health", &health,
                               "stored", &stored, "refusal", &refusal, "next", &next),
                  0);
    cr_assert_str_eq (outcome, outcomes[s_count]);
    const retry_rule_t *rule = &retry_rules[s_count++];
    cr_expect (rule->health == (strcmp (health, "stall") == 0 ? SEEN_STALL : SEEN_FAILURE) &&
                   rule->stored == stored && rule->refusal == refusal &&
                   strcmp (nexts[rule->next], next) == 0,
               "%s", outcome);
}

Test (retry, follows_the_table)
{
    cases_play ("retries", s_play);
    cr_expect_eq (s_count, TRY_OUTCOMES_COUNT);
}
