/*  test_entry_spool.c - the entries of a key come back together, wherever their lines were. */
#include "tests/tools/cases.h"
#include "tools/backup/text/entry_spool.h"

Test (entry_spool, returns_values_before_counts_in_the_order_of_the_input)
{
    static const struct {
        const char *key, *field, *value; /* no value: a count */
    } lines[] = {{"a", "g", "x"}, {"b", "", "y"}, {"a", "f", NULL}, {"a", "f", "z"},
                 {"b", "", ""},   {"a", "", "w"}, {"a", "f", "v"},  {"a", "f", NULL}};
    entry_spool_t *spool = entry_spool_new ();
    EACH_ROW (row, lines)
        entry_spool_add (spool, &(entry_t){.key = bytes_text (row->key),
                                           .field = bytes_text (row->field),
                                           .value = bytes_text (row->value ? row->value : ""),
                                           .is_count = !row->value,
                                           .count = lines - row,
                                           .key_expiry.ttl_s = 60});
    cr_expect_eq (entry_spool_sort (spool), 2);
    size_t keys = 0;
    for (entries_t entries = {0}; entry_spool_next (spool, &entries); keys++) {
        for (const entry_t *one = entries.items; one < entries.items + entries.count; one++)
            cases_note ("%.*s=%.*s%" PRId64 " ", SHOWN (one->field), SHOWN (one->value),
                        one->count);
        cases_note ("for %" PRIu32, entries.items[0].key_expiry.ttl_s);
        if (bytes_equal (entries.items[0].key, bytes_text ("a")))
            cases_expect ("a", "=w-5 f=z-3 f=v-6 f=-2 f=-7 g=x0 for 60");
        else
            cases_expect ("b", "=y-1 =-4 for 60");
        entries_clear (&entries);
    }
    cr_expect (keys == 2 && entry_spool_error (spool) == 0);
    entry_spool_destroy (&spool);
}
