/*  test_user_table.c - merges in any order, and the tags of rows. */
#include <criterion/criterion.h>

#include "core/rng.h"
#include "core/user_table.h"

#define KEY bytes_text ("thirty-two bytes that sign rows.")

Test (user_table, the_order_of_merges_does_not_matter)
{
    user_row_t rows[] = {
        {.key = bytes_text ("a"), .user = 1},
        {.key = bytes_text ("b"), .user = 1},
        {.key = bytes_text ("c"), .user = 2},
        {.key = bytes_text ("d"), .user = 2},
        {.kind = USER_REMOVAL, .user = 1},
        {.kind = USER_REMOVAL, .key = bytes_text ("c"), .user = 2},
        {.kind = USER_STAGE, .serial = KEYS_FINISHED},
    };
    const size_t count = sizeof rows / sizeof *rows;
    uint64_t digest = 0;
    rng_t rng;
    rng_seed (&rng, 1);
    for (size_t i = 0; i < count; i++)
        user_row_sign (&rows[i], KEY);
    for (int round = 0; round < 200; round++) {
        user_table_t table = {0};
        for (size_t i = 0; i < 2 * count; i++)
            user_table_merge (&table, &rows[i < count ? rng_below (&rng, count) : i - count]);
        user_row_list_t tokens = user_table_tokens (&table);
        cr_assert (tokens.count == 1 && table.rows.count == 3);
        cr_assert (user_table_find (&tokens, bytes_text ("d")));
        cr_assert (round == 0 || table.digest == digest);
        digest = table.digest;
        user_table_clear (&table);
    }
    for (size_t i = 0; i < count; i++)
        bytes_clear (&rows[i].tag);
}

Test (user_table, a_tag_holds_for_one_row_and_one_secret)
{
    user_row_t row = {.key = bytes_text ("a"), .role = USER_READ};
    cr_assert (!user_row_is_signed (&row, KEY));
    user_row_sign (&row, KEY);
    cr_assert (user_row_is_signed (&row, KEY));
    cr_assert (!user_row_is_signed (&row, bytes_text ("thirty-two bytes of another key.")));
    cr_assert (!user_row_is_signed (&row, bytes_view (NULL, 0)));
    row.role = USER_OPERATOR;
    cr_assert (!user_row_is_signed (&row, KEY));
    bytes_clear (&row.tag);
}
