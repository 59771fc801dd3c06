/*  test_patch.c - a patch makes its target, is small for a small change, and is never trusted. */
#include <criterion/criterion.h>
#include <stdlib.h>

#include "messages/patch.h"

#define ITEMS_COUNT ((size_t) 500)
constexpr uint64_t ITEM_BYTES = 120;

static uint8_t s_base[ITEMS_COUNT * ITEM_BYTES];

/*  Items have a number and a value, as siblings do. Equal values invite wrong matches. */
static void s_fill (uint8_t *item, uint64_t number, bool equal, unsigned *seed)
{
    for (size_t i = 0; i < ITEM_BYTES; i++)
        item[i] = equal ? 'x' : (uint8_t) rand_r (seed);
    bytes_write_number (item, number, 4);
}

Test (patch, is_small_for_items_that_come_and_go)
{
    for (unsigned round = 0; round < 200; round++) {
        unsigned seed = round;
        buffer_t target, result;
        buffer_init (&target, SIZE_MAX / 2);
        buffer_init (&result, SIZE_MAX / 2);
        size_t gone = (size_t) rand_r (&seed) % ITEMS_COUNT;
        size_t added = (size_t) rand_r (&seed) % ITEMS_COUNT;
        buffer_append (&target, "a longer head", round % 13);
        for (size_t i = 0; i < ITEMS_COUNT; i++) {
            uint8_t item[ITEM_BYTES];
            s_fill (item, ITEMS_COUNT, round % 2, &seed);
            s_fill (s_base + i * ITEM_BYTES, i, round % 2, &seed);
            buffer_append (&target, item, i == added ? ITEM_BYTES : 0);
            buffer_append (&target, s_base + i * ITEM_BYTES, i == gone ? 0 : ITEM_BYTES);
        }
        bytes_t base = bytes_view (s_base, sizeof s_base);
        bytes_t patch = patch_make (base, buffer_view (&target), 5 * ITEM_BYTES);
        cr_assert_gt (patch.size, 0, "round %u", round);
        cr_assert_eq (patch_apply (base, patch, &result), 0);
        cr_assert (bytes_equal (buffer_view (&result), buffer_view (&target)));
        bytes_clear (&patch);
        buffer_clear (&target);
        buffer_clear (&result);
    }
}

Test (patch, is_small_if_many_items_with_equal_values_go)
{
    unsigned seed = 1;
    buffer_t target;
    buffer_init (&target, SIZE_MAX / 2);
    for (size_t i = 0; i < ITEMS_COUNT; i++) {
        s_fill (s_base + i * ITEM_BYTES, i, true, &seed);
        buffer_append (&target, s_base + i * ITEM_BYTES, i > 50 && i < 300 ? 0 : ITEM_BYTES);
    }
    bytes_t patch =
        patch_make (bytes_view (s_base, sizeof s_base), buffer_view (&target), 2 * ITEM_BYTES);
    cr_assert_gt (patch.size, 0);
    bytes_clear (&patch);
    buffer_clear (&target);
}

Test (patch, is_empty_for_unrelated_bytes)
{
    unsigned seed = 1;
    for (size_t i = 0; i < ITEMS_COUNT; i++)
        s_fill (s_base + i * ITEM_BYTES, i, false, &seed);
    bytes_t target = bytes_view (s_base + 10000, 10000);
    cr_assert_eq (patch_make (bytes_view (s_base, 10000), target, 5000).size, 0);
    cr_assert_eq (patch_make (bytes_view (NULL, 0), target, 5000).size, 0);
}

Test (patch, refuses_what_does_not_fit)
{
    const uint8_t step[] = {0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 3, 'c'};
    bytes_t patch = bytes_view (step, sizeof step);
    buffer_t result;
    buffer_init (&result, 7);
    for (size_t size = 1; size < sizeof step; size++)
        cr_assert_eq (patch_apply (bytes_text ("part"), bytes_view (step, size), &result), -1);
    cr_assert_eq (patch_apply (bytes_text ("par"), patch, &result), -1);
    cr_assert_eq (patch_apply (bytes_view (NULL, 0), patch, &result), -1);
    cr_assert_eq (patch_apply (bytes_text ("part"), patch, &result), 0);
    cr_assert_eq (patch_apply (bytes_text ("part"), patch, &result), -1);
    cr_assert (bytes_equal (buffer_view (&result), bytes_text ("cart")));
    buffer_clear (&result);
}
