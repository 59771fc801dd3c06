/*  test_pieces.c - which values are cut, and the bytes of a piece. */
#include <criterion/criterion.h>

#include "store/pieces.h"

Test (pieces, only_values_that_gain_are_cut)
{
    cr_assert_eq (pieces_count (4096, 20, 0), 1);
    cr_assert_eq (pieces_count (4096, 20, 900), 1);
    cr_assert_eq (pieces_count (4096, 20, 1080), 2);
    cr_assert_eq (pieces_count (4096, 20, 1105), 3);
    cr_assert_eq (pieces_count (4096, 20, 1900), 2);
    cr_assert_eq (pieces_count (4096, 20, 2100), 1);
    cr_assert_eq (pieces_count (4096, 600, 1100), 1, "each piece repeats the key");
    cr_assert_eq (pieces_count (8192, 20, 1100), 1);
    cr_assert_eq (pieces_count (8192, 20, 3000), 2);
}

Test (pieces, a_tag_counts_only_under_a_key_that_fits_it)
{
    uint8_t data[16];
    bytes_t entry = pieces_encode (data, bytes_text ("uvwxyz!"), (piece_t){2, 3});
    cr_assert (bytes_equal (entry, bytes_text ("\xbc\x23yz!")));
    piece_t piece = pieces_decode (bytes_view ("k\0\0", 3), entry);
    cr_assert (piece.index == 2 && piece.count == 3);
    cr_assert_eq (pieces_decode (bytes_view ("kk\0", 3), entry).count, 0);
    cr_assert_eq (pieces_decode (bytes_view ("\0\0", 2), entry).count, 0);
    const char *const invalid[] = {"", "\xbc", "\xbc\x22", "\xbc\x04", "\xbc\xef", "CW"};
    for (size_t i = 0; i < sizeof invalid / sizeof invalid[0]; i++)
        cr_assert_eq (pieces_decode (bytes_view ("k\0\0", 3), bytes_text (invalid[i])).count, 0);
}
