/*  test_pieces.c - the tag of a piece. */
#include <criterion/criterion.h>

#include "store/pieces.h"

Test (pieces, a_value_that_begins_like_a_tag_becomes_one_piece)
{
    uint8_t data[16];
    cr_assert_not (pieces_ambiguous (bytes_text ("CW")));
    cr_assert (pieces_ambiguous (bytes_text ("\xbc\x02!")));
    bytes_t entry = pieces_encode (data, bytes_text ("\xbc\x02!"));
    cr_assert (bytes_equal (entry, bytes_text ("\xbc\x01\xbc\x02!")));
    piece_t piece = pieces_decode (bytes_text ("k"), entry);
    cr_assert (piece.index == 0 && piece.count == 1);
}

Test (pieces, a_tag_counts_only_under_a_key_that_fits_it)
{
    bytes_t entry = bytes_text ("\xbc\x23yz!");
    piece_t piece = pieces_decode (bytes_view ("k\0\0", 3), entry);
    cr_assert (piece.index == 2 && piece.count == 3);
    cr_assert_eq (pieces_decode (bytes_view ("kk\0", 3), entry).count, 0);
    cr_assert_eq (pieces_decode (bytes_view ("\0\0", 2), entry).count, 0);
    const char *const invalid[] = {"",         "\xbc",     "\xbc\x22", "\xbc\x04",
                                   "\xbc\x41", "\xbc\xef", "CW"};
    for (size_t i = 0; i < sizeof invalid / sizeof invalid[0]; i++)
        cr_assert_eq (pieces_decode (bytes_view ("k\0\0", 3), bytes_text (invalid[i])).count, 0);
}
