/*  test_due.c - a leaf's time falls with writes, and rises only with a whole visit. */
#include "tests/core/drive.h"

#include "actors/replica/merkle/due.h"
#include "core/merkle.h"

#define PARTITIONS 4u
#define LEAF 77u

static uint32_t s_find (const due_t *due, uint32_t from, uint32_t until, uint32_t beyond)
{
    return due_find (due, DUE_AGED, 1, from, (due_span_t){.until = until, .beyond = beyond});
}

static void s_note (due_t *due, const stored_t *header)
{
    for (due_kind_t kind = 0; kind < DUE_KINDS; kind++)
        due_lower (due, kind, 1, LEAF, due_time_of (kind, header));
}

Test (due, a_record_lowers_the_times_of_its_kinds)
{
    due_t due;
    due_init (&due, PARTITIONS);
    s_note (&due, &(stored_t){.live = 1});
    s_note (&due, &(stored_t){.seen_ms = 9000});
    s_note (&due, &(stored_t){.seen_ms = 5001});
    s_note (&due, &(stored_t){.seen_ms = 7000});
    cr_assert_eq (due_read (&due, DUE_AGED, 1)[LEAF], 6);
    cr_assert_null (due_read (&due, DUE_AGED, 0));
    cr_assert (due_read (&due, DUE_ENDS, 1) == NULL && due_read (&due, DUE_FIXUPS, 1) == NULL);
    s_note (&due, &(stored_t){.live = 1, .flags = RECORD_ENDS, .seen_ms = UINT64_MAX});
    cr_assert_eq (due_read (&due, DUE_ENDS, 1)[LEAF], UINT32_MAX);
    s_note (&due, &(stored_t){.flags = RECORD_STABLE, .seen_ms = 0});
    cr_assert_eq (due_read (&due, DUE_FIXUPS, 1)[LEAF], DUE_AT_ONCE);
    cr_assert_eq (due_read (&due, DUE_AGED, 1)[LEAF], DUE_AT_ONCE);
    due_clear (&due);
}

Test (due, finds_early_and_late_times_that_were_put_back)
{
    due_t first, due;
    due_init (&first, PARTITIONS);
    due_init (&due, PARTITIONS);
    due_lower (&first, DUE_AGED, 1, 5, 300);
    due_lower (&first, DUE_AGED, 1, LEAF, 100);
    due_lower (&due, DUE_AGED, 1, 3, 50);
    due_put (&due, DUE_AGED, 1, due_read (&first, DUE_AGED, 1));
    due_clear (&first);
    cr_assert_eq (s_find (&due, 0, 99, 300), due.leaves);
    cr_assert_eq (s_find (&due, 0, 100, 300), LEAF);
    cr_assert_eq (s_find (&due, 0, 99, 299), 5);
    cr_assert_eq (s_find (&due, 6, 300, 300), LEAF);
    due_clear (&due);
}

Test (due, a_visit_raises_a_time_but_not_above_a_write_meanwhile)
{
    due_t due;
    due_init (&due, PARTITIONS);
    due_lower (&due, DUE_AGED, 1, LEAF, 100);
    due_begin (&due, DUE_AGED, 1, LEAF);
    due_lower (&due, DUE_AGED, 1, LEAF, 200);
    due_lower (&due, DUE_AGED, 1, LEAF, 300);
    due_lower (&due, DUE_AGED, 2, LEAF, 150);
    cr_assert_eq (due_read (&due, DUE_AGED, 1)[LEAF], 100);
    due_end (&due, DUE_AGED);
    cr_assert_eq (due_read (&due, DUE_AGED, 1)[LEAF], 200);
    due_settle (&due, DUE_AGED, 1);
    cr_assert_not (due_any (&due, DUE_AGED, 1, (due_span_t){.until = 199, .beyond = 200}));
    due_begin (&due, DUE_AGED, 1, LEAF);
    due_end (&due, DUE_AGED);
    due_settle (&due, DUE_AGED, 1);
    cr_assert_null (due_read (&due, DUE_AGED, 1));
    due_clear (&due);
}
