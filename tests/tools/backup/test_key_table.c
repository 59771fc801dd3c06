/*  test_key_table.c - rows keep their keys, numbers and order while the table grows and shrinks. */
#include "tests/tools/cases.h"
#include "tools/backup/shared/key_table.h"

#define KEYS_COUNT 3000u

/*  The keys have all sizes from 1 to 20 bytes. */
static bytes_t s_key (unsigned number)
{
    static char text[32];
    snprintf (text, sizeof text, "%*u", (int) (number % 20) + 1, number);
    return bytes_text (text);
}

static bool s_is_third (const key_row_t *row, void *argument)
{
    (void) argument;
    return row->digest % 3 == 0;
}

static bool s_has_each (const key_table_t *table, unsigned step)
{
    size_t position = 0;
    for (unsigned i = 0; i < KEYS_COUNT; i++) {
        const key_row_t *row = key_table_find (table, s_key (i));
        if (i % step > 0 ? row != NULL
                         : !row || row != key_table_next (table, &position) || row->digest != i ||
                               !bytes_equal (key_table_key (row), s_key (i)))
            return false;
    }
    return !key_table_next (table, &position) && table->count == KEYS_COUNT / step;
}

Test (key_table, adds_and_retains)
{
    key_table_t table = {0};
    cr_expect_null (key_table_find (&table, s_key (0)));
    for (unsigned i = 0; i < 2 * KEYS_COUNT; i++)
        key_table_add (&table, s_key (i % KEYS_COUNT))->digest += i < KEYS_COUNT ? i : 0;
    cr_expect (s_has_each (&table, 1));
    key_table_retain (&table, s_is_third, NULL);
    cr_expect (s_has_each (&table, 3));
    cr_expect_eq (key_table_add (&table, s_key (1))->digest, 0);
    key_table_clear (&table);
}
