/*  test_rtt.c - a time-out that follows a peer's answers. */
#include <criterion/criterion.h>

#include "core/rtt.h"

constexpr uint64_t MIN_US = 20'000;
constexpr uint64_t MAX_US = 2'000'000;

Test (rtt, without_an_answer_it_waits_longest)
{
    rtt_t rtt = {0};
    cr_assert_eq (rtt_timeout (&rtt, MIN_US, MAX_US), MAX_US);
    rtt_miss (&rtt);
    cr_assert_eq (rtt_timeout (&rtt, MIN_US, MAX_US), MAX_US);
}

Test (rtt, the_gains_are_an_eighth_and_a_quarter)
{
    rtt_t rtt = {0};
    rtt_answer (&rtt, 80000);
    cr_assert_eq (rtt.mean_us, 80000);
    cr_assert_eq (rtt.deviation_us, 40000);
    cr_assert_eq (rtt_timeout (&rtt, MIN_US, MAX_US), 240000);
    rtt_answer (&rtt, 160000); /* an error of 80000 */
    cr_assert_eq (rtt.mean_us, 90000);
    cr_assert_eq (rtt.deviation_us, 50000);
    rtt_answer (&rtt, 10000); /* and of -80000 */
    cr_assert_eq (rtt.mean_us, 80000);
    cr_assert_eq (rtt.deviation_us, 57500);
    cr_assert_eq (rtt_timeout (&rtt, MIN_US, MAX_US), 310000);
}

Test (rtt, steady_answers_bring_it_down_to_them)
{
    rtt_t rtt = {0};
    rtt_answer (&rtt, 1000000);
    for (int i = 0; i < 100; i++)
        rtt_answer (&rtt, 50000);
    cr_assert_leq (rtt.mean_us, 50010);
    cr_assert_leq (rtt.deviation_us, 10);
    cr_assert_eq (rtt_timeout (&rtt, 100000, MAX_US), rtt.mean_us + 100000, "the least margin");
    cr_assert_leq (rtt_timeout (&rtt, 0, MAX_US), 50100);
}

Test (rtt, slow_answers_bring_it_up_to_the_most)
{
    rtt_t rtt = {0};
    for (int i = 0; i < 100; i++)
        rtt_answer (&rtt, 1000);
    uint64_t before = rtt_timeout (&rtt, 0, MAX_US);
    rtt_answer (&rtt, 400000);
    cr_assert_gt (rtt_timeout (&rtt, 0, MAX_US), before + 400000);
    for (int i = 0; i < 100; i++)
        rtt_answer (&rtt, UINT64_MAX);
    cr_assert_eq (rtt_timeout (&rtt, MIN_US, MAX_US), MAX_US);
}

Test (rtt, an_answer_forgives_the_misses)
{
    rtt_t rtt = {0};
    for (unsigned i = 1; i <= 3; i++) {
        rtt_miss (&rtt);
        cr_assert_eq (rtt.misses, i);
    }
    rtt_answer (&rtt, 0);
    cr_assert_eq (rtt.misses, 0);
    cr_assert_eq (rtt.mean_us, 1, "an answer at once is one nevertheless");
    cr_assert_eq (rtt_timeout (&rtt, MIN_US, MAX_US), MIN_US + 1);
    rtt.misses = UINT32_MAX;
    rtt_miss (&rtt);
    cr_assert_eq (rtt.misses, UINT32_MAX, "it does not wrap");
}
