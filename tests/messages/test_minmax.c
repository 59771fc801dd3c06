/*  test_minmax.c - the smaller and the larger of two numbers. */
#include <criterion/criterion.h>
#include <stdint.h>

#include "messages/minmax.h"

Test (minmax, each_argument_is_evaluated_once)
{
    int a = 1, b = 5;
    int min = MIN_OF (a++, b++);
    int max = MAX_OF (a++, MIN_OF (b++, 9));
    cr_assert_eq (min, 1);
    cr_assert_eq (max, 6);
    cr_assert_eq (a, 3);
    cr_assert_eq (b, 7);
}

Test (minmax, no_bit_or_sign_of_an_argument_is_lost)
{
    uint32_t small = 7;
    uint64_t large = UINT64_C (1) << 32;
    int64_t negative = INT64_MIN;
    cr_assert_eq (MAX_OF (small, large), large);
    cr_assert_eq (MIN_OF (small, large), 7);
    cr_assert_eq (MIN_OF (small, negative), negative);
    cr_assert_eq (MAX_OF (-2, -1), -1);
    cr_assert_eq (MIN_OF (0.5, 1), 0.5);
}
