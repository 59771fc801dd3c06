/*  test_view.c - the siblings of a key that a reader sees. */
#include <criterion/criterion.h>
#include <stdlib.h>
#include <time.h>

#include "core/key/view.h"
#include "core/key/counter_share.h"
#include "messages/memory.h"

#define OWN ((bytes_t){.size = 0})

static sibling_t s_sibling (uint64_t counter, const char *put_id, uint64_t hlc, const char *value)
{
    return (sibling_t){.dot = {.actor = 1, .counter = counter},
                       .put_id = bytes_text (put_id),
                       .hlc = hlc,
                       .value = bytes_text (value)};
}

/*  `expected` lists the visible values, each followed by a space. */
static uint64_t s_expect_at (uint64_t wall_ms, sibling_t *siblings, size_t count,
                             const char *expected)
{
    object_t object = {.siblings = {siblings, count}};
    reader_view_t view = {.wall_ms = wall_ms};
    field_values_t own;
    buffer_t text;
    buffer_init (&text, 1000);
    view_field (&object, OWN, &view, &own);
    value_list_t values = own.values;
    cr_assert (values.count == 0 || !view_is_empty (&object, NULL, wall_ms));
    for (size_t i = 0; i < values.count; i++)
        buffer_print (&text, "%.*s ", (int) values.items[i].bytes.size,
                      (const char *) values.items[i].bytes.data);
    cr_assert (bytes_equal (buffer_view (&text), bytes_text (expected)), "%.*s, not %s",
               (int) text.size, (const char *) text.data, expected);
    buffer_clear (&text);
    free (values.items);
    return view.hidden;
}

static void s_expect (sibling_t *siblings, size_t count, const char *expected)
{
    cr_assert_eq (s_expect_at (1000, siblings, count, expected), 0);
}

Test (view, of_each_put_the_earliest_version_is_shown)
{
    sibling_t siblings[] = {s_sibling (1, "once", 9, "late"), s_sibling (2, "", 8, "other"),
                            s_sibling (3, "once", 7, "early"), s_sibling (4, "once", 7, "equal")};
    s_expect (siblings, 4, "other early ");
    s_expect (siblings, 2, "late other ");
    s_expect (siblings, 1, "late ");
    s_expect (siblings, 0, "");
}

Test (view, equal_values_are_shown_once)
{
    sibling_t siblings[] = {s_sibling (1, "", 1, "tea"), s_sibling (2, "a", 2, "milk"),
                            s_sibling (3, "b", 3, "tea"), s_sibling (4, "c", 4, "")};
    s_expect (siblings, 4, "tea milk  ");
}

Test (view, what_is_none_is_not_shown)
{
    sibling_t siblings[] = {s_sibling (1, "a", 1, "gone"), s_sibling (2, "b", 2, "gone"),
                            s_sibling (3, "c", 3, "wreck")};
    siblings[0].flags = SIBLING_DELETED;
    siblings[2].flags = SIBLING_DAMAGED;
    s_expect (siblings, 1, "");
    s_expect (siblings, 3, "gone ");
}

Test (view, what_has_ended_is_hidden)
{
    sibling_t siblings[] = {s_sibling (1, "a", 1, "first"), s_sibling (2, "b", 2, "second"),
                            s_sibling (3, "a", 3, "again"), s_sibling (4, "c", 4, "stays")};
    siblings[0].ends = 100;
    siblings[1].ends = 101;
    siblings[2].ends = 102; /* it is the first put, sent again */
    cr_assert_eq (s_expect_at (99, siblings, 4, "first second stays "), 0);
    cr_assert_eq (s_expect_at (100, siblings, 4, "second stays "), 100);
    cr_assert_eq (s_expect_at (200, siblings, 4, "stays "), 101);
    cr_assert_eq (s_expect_at (99, siblings, 1, "first "), 0);
    cr_assert_eq (s_expect_at (100, siblings, 1, ""), 100);
    object_t object = {.siblings = {siblings, 3}};
    cr_assert (view_is_empty (&object, &OWN, 102));
    cr_assert_not (view_is_empty (&object, NULL, 101));
}

/*  The CPU time for `count` values: the minimum of several runs, as other programs run too. */
static double s_time (size_t count)
{
    enum { TRIES = 40 };
    uint64_t *ids = memory_new (count, 2 * sizeof *ids);
    object_t object = {.siblings = {.items = memory_new (count, sizeof (sibling_t))}};
    for (size_t i = 0; i < count; i++) {
        ids[2 * i] = i;
        bytes_t id = bytes_view (&ids[2 * i], 16);
        object.siblings.items[object.siblings.count++] = (sibling_t){.put_id = id, .value = id};
    }
    clock_t least = 0;
    for (int i = 0; i < TRIES; i++) {
        value_list_t values = {0};
        clock_t began = clock ();
        view_values (&object, OWN, 0, &values);
        clock_t took = clock () - began;
        least = i == 0 || took < least ? took : least;
        cr_assert_eq (values.count, count);
        free (values.items);
    }
    free (object.siblings.items);
    free (ids);
    return (double) least;
}

Test (view, they_take_time_by_their_number)
{
    /* 16 times as many: 16 times as long, and not 256 times. */
    cr_assert_lt (s_time (16000), 90 * (s_time (1000) + 20));
}

Test (view, a_damaged_share_is_in_no_count)
{
    sibling_t siblings[] = {s_sibling (1, "", 1, "\x01"), s_sibling (2, "", 2, "1234567\x05")};
    siblings[0].flags = SIBLING_SHARE | SIBLING_DAMAGED; /* whose value may be too short to read */
    siblings[1].flags = SIBLING_SHARE;
    siblings[0].field = siblings[1].field = bytes_text ("sold");
    object_t object = {.siblings = {siblings, 2}};
    field_values_list_t fields = {0};
    view_fields (&object, &(reader_view_t){0}, &fields);
    int64_t count;
    cr_assert (counter_share_sum (&object, bytes_text ("sold"), &count));
    cr_assert_eq (fields.count, 1);
    cr_assert_eq (fields.items[0].count, count);
    free (fields.items[0].values.items);
    free (fields.items);
}

Test (view, an_expired_version_hides_no_later_put_with_its_id)
{
    bytes_t id = bytes_text ("sixteen bytes id");
    sibling_t siblings[] = {{.put_id = id, .hlc = 1, .flags = SIBLING_DELETED},
                            {.put_id = id, .hlc = 2, .value = bytes_text ("new")}};
    s_expect (siblings, 2, "new ");
}
