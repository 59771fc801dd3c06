/*  test_view.c - the siblings of a key that a reader sees. */
#include <criterion/criterion.h>
#include <stdio.h>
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
    clock_t min = 0;
    for (int i = 0; i < TRIES; i++) {
        value_list_t values = {0};
        clock_t began = clock ();
        view_values (&object, OWN, 0, &values);
        clock_t took = clock () - began;
        min = i == 0 || took < min ? took : min;
        cr_assert_eq (values.count, count);
        free (values.items);
    }
    free (object.siblings.items);
    free (ids);
    return (double) min;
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

/*  Returns the items as "field=value@own/key" or "field#sum@own/key", with 0 for never. */
static const char *s_items (sibling_t *siblings, size_t count, uint64_t wall_ms, char text[200])
{
    view_items_t all = view_items (&(object_t){.siblings = {siblings, count}}, wall_ms);
    int size = 0;
    text[0] = 0;
    for (const view_item_t *item = all.items; item < all.items + all.count; item++) {
        cr_assert_geq (item - view_items_of (all, item->field).items, 0);
        size += snprintf (text + size, 20, "%c", item->field.size ? item->field.data[0] : '.');
        size += item->is_counter ? snprintf (text + size, 20, "#%d", (int) item->sum)
                                 : snprintf (text + size, 20, "=%c", item->value.data[0]);
        size += snprintf (text + size, 30, "@%u/%u ",
                          item->own_ms < UINT64_MAX ? (unsigned) item->own_ms : 0,
                          item->key_ms < UINT64_MAX ? (unsigned) item->key_ms : 0);
    }
    cr_assert_eq (view_items_of (all, bytes_text ("absent")).count, 0);
    free (all.items);
    return text;
}

Test (view, items_are_sorted_by_field_and_age_and_have_both_expiry_times)
{
    char text[200];
    sibling_t siblings[] = {
        s_sibling (1, "", 9, "z"),
        s_sibling (2, "", 7, "y"),
        s_sibling (3, "", 8, "z"),
        s_sibling (4, "", 1, "x"),
        counter_share_make (&(addition_t){.dot = {2, 1}, .hlc = 20, .amount = 5}, (dot_t){2, 1}),
        counter_share_make (&(addition_t){.dot = {3, 1}, .hlc = 21, .amount = -2}, (dot_t){3, 1}),
        sibling_make_damage (bytes_text ("rot"), (dot_t){4, 1}),
        key_expiry_make ((dot_t){5, 1}, 30, 900)};
    siblings[1].ends = 500;
    siblings[3].field = bytes_text ("a");
    cr_assert_str_eq (s_items (siblings, 7, 499, text), ".#3@0/0 .=y@500/0 .=z@0/0 a=x@0/0 ");
    cr_assert_str_eq (s_items (siblings, 8, 500, text), ".#3@0/900 .=z@0/900 a=x@0/900 ");
    cr_assert_str_eq (s_items (siblings, 8, 900, text), "");
    for (size_t i = 4; i < 8; i++)
        codec_clear (&sibling_schema, &siblings[i]);
}

Test (view, a_twin_is_an_item_only_if_the_key_expires_later_for_it)
{
    char text[200];
    sibling_t siblings[] = {s_sibling (1, "once", 7, "v"), s_sibling (2, "once", 9, "v")};
    siblings[0].ends = 500;
    siblings[1].ends = 600;
    cr_assert_str_eq (s_items (siblings, 2, 0, text), ".=v@500/0 ");
    cr_assert_str_eq (s_items (siblings, 2, 550, text), "");
    siblings[0].note = 300;
    cr_assert_str_eq (s_items (siblings, 2, 0, text), ".=v@500/300 .=v@600/0 ");
    cr_assert_str_eq (s_items (siblings, 2, 550, text), ".=v@600/0 ");
}
