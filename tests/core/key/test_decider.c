/*  test_decider.c - which decider a conditional write continues. */
#include <criterion/criterion.h>

#include "core/key/counter_share.h"
#include "core/key/decider.h"

#define CLUSTER 1u
#define PLAN (SIBLING_FOLD | SIBLING_DELETED)
#define FOLD (SIBLING_FOLD | SIBLING_SHARE)

/*  The base knows the deciders 5 and 6, and a later one of another cluster. */
Test (decider, only_the_newest_is_continued_and_only_if_it_has_added_since_the_start)
{
    static const struct {
        uint64_t started_us, ballot_us;
        uint16_t number, folded;
        uint8_t flags;
        uint16_t chosen;
        uint64_t counter;
    } cases[] = {
        {10, 300, 9, 0, 0, 5, 299},    {199, 300, 9, 0, 0, 5, 299},
        {10, 150, 9, 0, 0, 5, 200},    {200, 300, 9, 0, 0, 9, 299},
        {250, 150, 9, 0, 0, 9, 200},   {250, 300, 5, 0, 0, 7, 299},
        {10, 300, 9, 5, PLAN, 9, 299}, {10, 300, 9, 5, FOLD, 9, 299},
        {10, 300, 9, 6, FOLD, 5, 299}, {250, 300, 9, 9, FOLD, 10, 299},
    };
    dot_t entries[] = {{counter_share_decider (CLUSTER, 5), 200},
                       {counter_share_decider (CLUSTER, 6), 100},
                       {counter_share_decider (CLUSTER + 1, 5), 280}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        uint8_t value[2 * FOLD_BYTES] = {0};
        bytes_write_number (value + FOLD_BYTES, counter_share_decider (CLUSTER, cases[i].folded),
                            8);
        sibling_t fold = {.flags = cases[i].flags, .value = bytes_view (value, sizeof value)};
        object_t base = {.context.vv = {entries, 3}, .siblings = {&fold, 1}};
        deciding_t write = {CLUSTER, cases[i].number, cases[i].started_us, cases[i].ballot_us};
        dot_t last;
        cr_assert (decider_choose (&write, &base, &last));
        cr_assert_eq (last.actor, counter_share_decider (CLUSTER, cases[i].chosen), "case %zu", i);
        cr_assert_eq (last.counter, cases[i].counter, "case %zu", i);
    }
}

Test (decider, a_forged_counter_is_refused)
{
    dot_t entry = {counter_share_decider (CLUSTER, 5), UINT64_C (1) << 61}, last;
    object_t base = {.context.vv = {&entry, 1}};
    cr_assert_not (decider_choose (&(deciding_t){CLUSTER, 9, 10, 300}, &base, &last));
}
