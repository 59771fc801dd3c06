/*  test_move_table.c - which keys a move writes, deletes and names. */
#include <criterion/criterion.h>
#include <stdio.h>

#include "messages/memory.h"
#include "tools/backup/redis/move_table.h"

constexpr uint64_t NOW_MS = 1'000'000;

/*  Plans a string, or its absence if `value` is NULL. Notes it if it is due, and returns that. */
static bool s_copy (move_table_t *table, const char *name, const char *value, uint64_t ends_ms,
                    bool exact)
{
    redis_page_t page = {0};
    redis_key_t *key = redis_page_add (&page, 0, bytes_text (name));
    if (value)
        redis_key_add (key, bytes_text (""), bytes_text (value))->key_expiry.expires_ms = ends_ms;
    move_table_plan (table, key, exact, NOW_MS);
    bool due = key->due;
    if (due)
        move_table_note (table, key);
    redis_page_clear (&page);
    return due;
}

Test (move_table, only_changes_are_written)
{
    move_table_t table = {0};
    cr_assert_not (s_copy (&table, "k", NULL, 0, true), "a key that was never copied");
    cr_assert (s_copy (&table, "k", "1", 0, false));
    cr_assert_not (s_copy (&table, "k", "1", 0, true));
    cr_assert (s_copy (&table, "k", "2", 0, false));
    move_table_adopt (&table, bytes_text ("k"));
    cr_assert (s_copy (&table, "k", "2", 0, false));
    cr_assert (s_copy (&table, "k", NULL, 0, false));
    cr_assert_not (s_copy (&table, "k", NULL, 0, false));
    cr_assert_eq (table.count, 0);
    move_table_clear (&table);
}

Test (move_table, a_pass_allows_an_expiry_time_some_slack)
{
    move_table_t table = {0};
    cr_assert (s_copy (&table, "k", "v", NOW_MS + 9000, false));
    cr_assert_not (s_copy (&table, "k", "v", NOW_MS + 9900, false));
    cr_assert (s_copy (&table, "k", "v", NOW_MS + 10100, false), "renewals add up");
    cr_assert (s_copy (&table, "k", "v", NOW_MS + 10200, true));
    cr_assert (s_copy (&table, "k", "v", NOW_MS + 100, false));
    cr_assert (s_copy (&table, "k", "v", NOW_MS + 800, false), "the copy is about to expire");
    cr_assert (s_copy (&table, "k", "v", 0, false));
    move_table_clear (&table);
}

Test (move_table, deleted_keys_give_their_memory_back)
{
    move_table_t table = {0};
    s_copy (&table, "stays", "v", 0, true);
    for (int i = 0; i < 10000; i++) {
        char name[16];
        snprintf (name, sizeof name, "%d", i);
        s_copy (&table, name, "v", 0, true);
        s_copy (&table, name, NULL, 0, true);
        move_table_trim (&table);
    }
    cr_assert_lt (table.copies.count, 2000);
    cr_assert_not (s_copy (&table, "stays", "v", 0, true));
    move_table_clear (&table);
}

Test (move_table, a_refused_key_is_named_once_and_counts_until_it_goes)
{
    move_table_t table = {0};
    redis_page_t page = {0};
    redis_key_t *key = redis_page_add (&page, 99, bytes_text ("k"));
    key->refusal = memory_string ("too large");
    cr_assert (move_table_leave (&table, key));
    cr_assert_not (move_table_leave (&table, key));
    cr_assert (table.refused == 1 && table.unserved == 0);
    key->unserved = true;
    cr_assert_not (move_table_leave (&table, key));
    cr_assert (table.refused == 0 && table.unserved == 1);
    move_table_begin_full_scan (&table);
    move_table_end_full_scan (&table);
    cr_assert_eq (table.unserved, 0);
    redis_page_clear (&page);
    move_table_clear (&table);
}
