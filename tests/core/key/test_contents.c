/*  test_contents.c - a restore beside other writes. tools/backup/test_restore_model.py has the rest. */
#include <criterion/criterion.h>

#include "core/key/counter_share.h"
#include "core/key/contents.h"

Test (contents, a_concurrent_increment_counts_once_and_a_concurrent_restore_not_at_all)
{
    static const int64_t amounts[] = {10, 5000, 1};
    import_rules_t rules = {.limits = {1024, 8}, .changes = true, .lifetimes = true};
    object_t states[6] = {0}, restored[2];
    state_draft_parts_t parts[2];
    for (size_t i = 0; i < 3; i++)
        counter_share_add (&states[i], &(addition_t){.dot = {7, i + 1}, .amount = amounts[i]},
                           &states[i + 1]);
    for (size_t i = 0; i < 2; i++) {
        int64_t sum;
        rules.wall_ms = 1000 + i;
        cr_assert_eq (contents_replace (&states[2], &states[1], rules, &parts[i]), 0);
        cr_assert_eq (object_decode (parts[i].items[0], &restored[i]), 0);
        object_merge (&states[3 + i], &restored[i], &states[4 + i]);
        cr_assert (counter_share_sum (&states[4 + i], bytes_view (NULL, 0), &sum));
        cr_assert_eq (sum, 11);
    }
    for (size_t i = 0; i < 6; i++)
        object_clear (&states[i]);
    for (size_t i = 0; i < 2; i++) {
        object_clear (&restored[i]);
        state_draft_parts_clear (&parts[i]);
    }
}
