/*  test_hlc.c - the hybrid clock: it follows the wall clock, and never goes back. */
#include <criterion/criterion.h>

#include "core/hlc.h"
#include "messages/limits.h"

Test (hlc, it_goes_on)
{
    cr_assert_eq (hlc_next (5, 0), (uint64_t) 5 << 16);
    cr_assert_eq (hlc_next (5, (uint64_t) 5 << 16), ((uint64_t) 5 << 16) + 1);
    cr_assert_eq (hlc_next (5, (uint64_t) 9 << 16), ((uint64_t) 9 << 16) + 1);
    cr_assert_eq (hlc_next (5, UINT64_MAX), UINT64_MAX);
    cr_assert_eq (hlc_at (5, 0), (uint64_t) 5 << 16);
    cr_assert_gt (hlc_at (5, 2), hlc_at (5, 1) + 1, "there is room for a count");
    cr_assert_lt (hlc_at (5, 999), hlc_at (6, 0));
}

Test (hlc, no_two_slots_get_the_same_clock)
{
    for (uint64_t hlc = 100; hlc < 100 + LIMIT_N; hlc++)
        for (unsigned slot = 0; slot < LIMIT_N; slot++) {
            uint64_t own = hlc_of_slot (hlc, slot);
            cr_assert (own >= hlc && own < hlc + LIMIT_N && own % LIMIT_N == slot);
            cr_assert_eq (hlc_of_slot (UINT64_MAX, slot), UINT64_MAX);
        }
}
