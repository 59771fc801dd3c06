/*  test_hedge.c - hedged reads: when one more owner is asked, and how often. */
#include <criterion/criterion.h>

#include "actors/coordinator/load/hedge.h"

constexpr uint64_t MS = 1'000;

Test (hedge, it_waits_as_long_as_most_reads_take)
{
    hedge_t hedge = {0};
    cr_assert_eq (hedge_begin (&hedge), 4 * MS, "the least");
    for (int i = 0; i < 20000; i++) /* 1 to 100 ms */
        hedge_note (&hedge, (uint64_t) (i * 37 % 100 + 1) * MS);
    uint64_t usual_us = hedge_begin (&hedge);
    cr_assert (usual_us > 85 * MS && usual_us < 105 * MS, "%llu us", (unsigned long long) usual_us);
    for (int i = 0; i < 5000; i++)
        hedge_note (&hedge, 300);
    cr_assert_eq (hedge_begin (&hedge), 4 * MS, "it comes back");
}

Test (hedge, a_few_slow_reads_do_not_move_it)
{
    hedge_t hedge = {0};
    for (int i = 0; i < 100000; i++)
        hedge_note (&hedge, i % 50 == 0 ? 1000 * MS : 500);
    cr_assert_lt (hedge_begin (&hedge), 6 * MS);
}

Test (hedge, it_has_an_end)
{
    hedge_t hedge = {0};
    for (int i = 0; i < 100000; i++)
        hedge_note (&hedge, UINT64_MAX / 1024);
    cr_assert_leq (hedge_begin (&hedge), 220 * MS);
}

Test (hedge, one_read_in_twenty_has_one)
{
    hedge_t hedge = {0};
    unsigned taken = 0;
    while (hedge_take (&hedge))
        taken++;
    cr_assert_eq (taken, 50, "at once, for a node that begins to be slow");
    for (int i = 0; i < 10000; i++) {
        hedge_begin (&hedge);
        taken += hedge_take (&hedge);
    }
    cr_assert_eq (taken, 50 + 500);
    for (int i = 0; i < 100000; i++)
        hedge_begin (&hedge);
    for (taken = 0; hedge_take (&hedge);)
        taken++;
    cr_assert_eq (taken, 50, "what was not needed is not all kept");
}
