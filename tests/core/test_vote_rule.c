/*  test_vote_rule.c - which owners are a quorum under each kind of record. */
#include "voters_scene.h"

#define ALL (EU | US | AP)

static const struct {
    const char *picture;
    uint32_t term;
    unsigned voters, enough, too_few;
} s_cases[] = {
    {"ooo......", 0, 0, 0003, 0001},   {"oro......", 0, 0, 0005, 0003},
    {"oo+......", 0, 0, 0007, 0003},   {"oooo.....", 0, 0, 0013, EU},
    {"ooo+.....", 0, 0, 0013, EU},     {"ooov.....", 0, 0, 0, EU},
    {"+........", 0, 0, 0, EU},        {"oooo.....", 1, EU, 0013, EU},
    {"vvvo.....", 3, US, US, 0},       {"ovvo.....", 3, US, 0, 0011},
    {"oooo.....", 2, EU, 0006, 0011},  {"oooo.....", 2, US, US, EU},
    {"ooo+.....", 2, EU, 0003, US},    {"oooo..oo.", 2, ALL, US | AP, EU | 0100},
    {"o..o..+..", 2, ALL, 0011, 0101}, {"o..o.....", 2, ALL, 0011, EU},
    {"o..r..o..", 2, ALL, 0101, 0011}, {"ooooooooo", 2, ALL, 0033, 0117},
};

static vote_rule_t s_rule (size_t index)
{
    scene_t scene;
    scene_draw (&scene, s_cases[index].picture);
    voters_raise (&scene.rows[LIMIT_N - 1],
                  scene_record (s_cases[index].term, s_cases[index].voters));
    return vote_rule (&scene.view, 0);
}

Test (vote_rule, the_record_says_which_regions_must_agree)
{
    for (size_t i = 0; i < sizeof s_cases / sizeof *s_cases; i++) {
        vote_rule_t rule = s_rule (i);
        cr_expect (s_cases[i].enough == 0 || vote_rule_decides (&rule, s_cases[i].enough), "%zu",
                   i);
        cr_expect_not (vote_rule_decides (&rule, s_cases[i].too_few), "case %zu", i);
    }
}

Test (vote_rule, any_two_quorums_meet)
{
    for (size_t i = 0; i < sizeof s_cases / sizeof *s_cases; i++) {
        vote_rule_t rule = s_rule (i);
        for (unsigned slots = 0; slots <= ALL; slots++)
            cr_assert_not (vote_rule_decides (&rule, slots) && vote_rule_decides (&rule, ~slots));
    }
}

Test (vote_rule, the_spare_count_is_that_of_the_worst_failures)
{
    for (size_t i = 0; i < sizeof s_cases / sizeof *s_cases; i++) {
        vote_rule_t rule = s_rule (i);
        for (unsigned able = 0; able <= ALL; able++) {
            int fewest = __builtin_popcount (able);
            for (unsigned left = able; left != 0; left = (left - 1) & able)
                if (!vote_rule_decides (&rule, left) && __builtin_popcount (able & ~left) < fewest)
                    fewest = __builtin_popcount (able & ~left);
            cr_assert_eq (vote_rule_spare (&rule, able), fewest > 0 ? (unsigned) fewest - 1 : 0);
        }
    }
}

Test (vote_rule, a_request_may_ask_for_more_than_a_majority)
{
    cr_assert_eq (vote_rule_majority (3, 1), 2);
    cr_assert_eq (vote_rule_majority (3, 3), 3);
    cr_assert_eq (vote_rule_majority (1, 3), 1);
}
