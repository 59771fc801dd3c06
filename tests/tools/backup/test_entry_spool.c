/*  test_entry_spool.c - the entries of a key come back together, wherever their lines were. */
#include "core/hash.h"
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

Test (entry_spool, passes_once_through_each_part_of_the_ring_and_through_all_side_by_side)
{
    enum { KEYS = 20000, PARTS = 64, WINDOW = 200 };
    entry_spool_t *spool = entry_spool_new ();
    for (uint64_t i = 0; i < KEYS; i++)
        entry_spool_add (spool, &(entry_t){.key = bytes_view (&i, sizeof i)});
    cr_expect_eq (entry_spool_sort (spool), KEYS);
    uint64_t last[PARTS] = {0}, busy = 0;
    int jumps = 0, count = 0;
    for (entries_t entries = {0}; entry_spool_next (spool, &entries); entries_clear (&entries)) {
        uint64_t hash = hash_bytes (entries.items[0].key), part = hash >> 58;
        jumps += hash < last[part];
        last[part] = hash;
        busy |= 1ull << part;
        if (++count % WINDOW > 0)
            continue;
        cr_expect_gt (__builtin_popcountll (busy), 3 * PARTS / 4, "parts before key %d", count);
        busy = 0;
    }
    cr_expect (count == KEYS && jumps <= PARTS, "%d keys, %d jumps backwards", count, jumps);
    entry_spool_destroy (&spool);
}
