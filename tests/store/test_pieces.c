/*  test_pieces.c - which values are cut, and the bytes of a piece. */
#include <criterion/criterion.h>

#include <string.h>

#include "store/pieces.h"

static unsigned s_count (size_t page_bytes, size_t key_bytes, size_t value_bytes)
{
    return pieces_plan (page_bytes, key_bytes, value_bytes).count;
}

Test (pieces, only_values_that_gain_are_cut)
{
    cr_assert_eq (s_count (4096, 20, 0), 1);
    cr_assert_eq (s_count (4096, 20, 900), 1);
    cr_assert_eq (s_count (4096, 20, 1080), 2);
    cr_assert_eq (s_count (4096, 20, 1300), 3);
    cr_assert_eq (s_count (4096, 20, 1600), 2);
    cr_assert_eq (s_count (4096, 20, 1900), 2);
    cr_assert_eq (s_count (4096, 20, 2100), 1);
    cr_assert_eq (s_count (4096, 600, 1100), 1, "each piece repeats the key");
    cr_assert_eq (s_count (8192, 20, 1100), 1);
    cr_assert_eq (s_count (8192, 20, 3000), 2);
}

Test (pieces, the_first_piece_shrinks_to_the_gap_of_a_leaf)
{
    cr_assert_eq (pieces_plan (4096, 20, 1080).first_bytes, 540, "a half fits");
    pieces_plan_t plan = pieces_plan (4096, 20, 1140);
    cr_assert_eq (plan.count, 2);
    cr_assert_eq (plan.first_bytes, 406);
    cr_assert_eq (pieces_plan (4096, 20, 1240).first_bytes, 620, "the rest would overflow");
}

Test (pieces, the_pieces_of_any_plan_join_to_the_value_and_none_overflows)
{
    uint8_t value[2200], entry[sizeof value + PIECES_TAG_BYTES];
    for (size_t i = 0; i < sizeof value; i++)
        value[i] = (uint8_t) (i % 251);
    unsigned wrong = 0;
    for (size_t key_bytes = 1; key_bytes < 1100; key_bytes += 7)
        for (size_t size = 0; size <= sizeof value; size++) {
            pieces_plan_t plan = pieces_plan (4096, key_bytes, size);
            size_t at = 0;
            for (unsigned i = 0; i < plan.count; i++) {
                size_t bytes = pieces_encode (entry, bytes_view (value, size), plan, i).size;
                wrong += plan.count > 1 && (bytes <= PIECES_TAG_BYTES || bytes > 1006);
                wrong +=
                    memcmp (entry + PIECES_TAG_BYTES, value + at, bytes - PIECES_TAG_BYTES) != 0;
                at += bytes - PIECES_TAG_BYTES;
            }
            wrong += at != size;
        }
    cr_assert_eq (wrong, 0);
}

Test (pieces, a_tag_counts_only_under_a_key_that_fits_it)
{
    uint8_t data[16];
    const pieces_plan_t plan = {.count = 3, .first_bytes = 2};
    bytes_t entry = pieces_encode (data, bytes_text ("uvwxyz!"), plan, 2);
    cr_assert (bytes_equal (entry, bytes_text ("\xbc\x23yz!")));
    piece_t piece = pieces_decode (bytes_view ("k\0\0", 3), entry);
    cr_assert (piece.index == 2 && piece.count == 3);
    cr_assert_eq (pieces_decode (bytes_view ("kk\0", 3), entry).count, 0);
    cr_assert_eq (pieces_decode (bytes_view ("\0\0", 2), entry).count, 0);
    const char *const invalid[] = {"", "\xbc", "\xbc\x22", "\xbc\x04", "\xbc\xef", "CW"};
    for (size_t i = 0; i < sizeof invalid / sizeof invalid[0]; i++)
        cr_assert_eq (pieces_decode (bytes_view ("k\0\0", 3), bytes_text (invalid[i])).count, 0);
}
