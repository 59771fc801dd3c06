/*  view.c - see view.h. */
#include "view.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/bytes_map.h"
#include "key_expiry.h"
#include "counter_share.h"

/*  The values of one field that the reader gets, collected so far. */
typedef struct {
    reader_view_t *view;
    const key_expiries_t *ends;
    field_values_t *field;
} shown_t;

/*  Returns the expiry time of a value or share. If that is past, raises `hidden` and returns 0. */
static uint64_t s_ends (shown_t *shown, const sibling_t *sibling)
{
    uint64_t ends_ms = key_expiry_visible_until (shown->ends, sibling);
    if (ends_ms > shown->view->wall_ms)
        return ends_ms;
    if (ends_ms > shown->view->hidden)
        shown->view->hidden = ends_ms;
    return 0;
}

/*  Shows it as the value at `index`, which is the next or an equal one. Equal values have the
 *  latest of their times. */
static void s_add (shown_t *shown, const sibling_t *sibling, size_t index, uint64_t ends_ms)
{
    field_values_t *field = shown->field;
    if (index == field->values.count)
        field->values.items[field->values.count++].bytes = bytes_lend (sibling->value);
    if (field->times.items == NULL)
        return;
    value_times_t *times = &field->times.items[index];
    field->times.count = field->values.count;
    times->written = sibling->hlc >> 16 > times->written ? sibling->hlc >> 16 : times->written;
    times->ends = ends_ms > times->ends ? ends_ms : times->ends;
    times->has = CODEC_BIT (value_times, written) |
                 (times->ends < UINT64_MAX ? CODEC_BIT (value_times, ends) : 0);
}

/*  Maps each put_id to its earliest sibling, but prefers a renewed one. Siblings that expired with
 *  the key are skipped, so that they do not hide a resend that came after the expiry. */
static void s_note_puts (sibling_list_t group, const shown_t *shown, bytes_map_t *puts)
{
    for (size_t i = 0; i < group.count; i++) {
        const sibling_t *sibling = &group.items[i];
        if (sibling->put_id.size == 0 || sibling_is (sibling, KIND_EXPIRED) ||
            key_expiry_of (shown->ends, sibling) <= shown->view->wall_ms) /* it has expired */
            continue;
        uint32_t *first = bytes_map_add (puts, sibling->put_id, i);
        const sibling_t *rival = &group.items[*first];
        int renewed =
            (int) (sibling->flags & SIBLING_RENEWED) - (int) (rival->flags & SIBLING_RENEWED);
        if (renewed > 0 || (renewed == 0 && sibling->hlc < rival->hlc))
            *first = (uint32_t) i;
    }
}

static void s_choose (sibling_list_t group, shown_t *shown)
{
    field_values_t *field = shown->field;
    bytes_map_t puts, seen;
    uint64_t newest_hlc = 0;
    size_t newest = 0;
    bytes_map_init (&puts, group.count);
    bytes_map_init (&seen, group.count);
    s_note_puts (group, shown, &puts);
    for (size_t i = 0; i < group.count; i++) {
        const sibling_t *sibling = &group.items[i];
        bool twin = sibling->put_id.size > 0 && *bytes_map_add (&puts, sibling->put_id, i) != i;
        uint64_t ends_ms = twin || !sibling_is (sibling, KIND_VALUE) ? 0 : s_ends (shown, sibling);
        if (ends_ms == 0)
            continue;
        size_t index = *bytes_map_add (&seen, sibling->value, field->values.count);
        s_add (shown, sibling, index, ends_ms);
        if (sibling->hlc >= newest_hlc) { /* of equal clocks the later dot */
            newest_hlc = sibling->hlc;
            newest = index;
        }
    }
    bytes_map_clear (&seen);
    bytes_map_clear (&puts);
    if (!shown->view->newest || field->values.count <= 1)
        return;
    field->values.items[0] = field->values.items[newest];
    field->values.count = 1;
    if (field->times.items != NULL) {
        field->times.items[0] = field->times.items[newest];
        field->times.count = 1;
    }
}

/*  Shows the sum of the shares that have not expired, and removes the others from the group. */
static void s_count (sibling_list_t group, shown_t *shown)
{
    bytes_t name = group.items[0].field;
    object_t alive = {.siblings.items = group.items};
    for (size_t i = 0; i < group.count; i++)
        if (!sibling_is (&group.items[i], KINDS_COUNTED) || s_ends (shown, &group.items[i]) > 0)
            group.items[alive.siblings.count++] = group.items[i];
    if (counter_share_sum (&alive, name, &shown->field->count))
        shown->field->has |= CODEC_BIT (field_values, count);
}

/*  Shows a group: copies of the siblings of one field, in the order of their dots. */
static void s_show (sibling_list_t group, shown_t shown)
{
    field_values_t *field = shown.field;
    field->has = CODEC_BIT (field_values, values) |
                 (shown.view->times ? CODEC_BIT (field_values, times) : 0);
    if (group.count == 0)
        return;
    field->values.items = memory_new (group.count, sizeof (value_t));
    if (shown.view->times)
        field->times.items = memory_new (group.count, sizeof (value_times_t));
    if (group.count == 1 && sibling_is (group.items, KIND_VALUE)) {
        uint64_t ends_ms = s_ends (&shown, group.items);
        if (ends_ms > 0)
            s_add (&shown, group.items, 0, ends_ms);
        return;
    }
    if (group.count > 1)
        s_choose (group, &shown);
    s_count (group, &shown);
}

void view_field (const object_t *object, bytes_t name, reader_view_t *view, field_values_t *field)
{
    const sibling_list_t *siblings = &object->siblings;
    sibling_t few[4];
    sibling_list_t group = {.items = few};
    size_t room = sizeof few / sizeof *few;
    for (size_t i = 0; i < siblings->count; i++) {
        if (!bytes_equal (siblings->items[i].field, name))
            continue;
        if (group.count == room) /* once, because the rest then fits */
            group.items = memcpy (memory_new (siblings->count, sizeof *few), few, sizeof few);
        group.items[group.count++] = siblings->items[i];
    }
    *field = (field_values_t){0};
    key_expiries_t ends;
    key_expiry_collect (object, &ends);
    s_show (group, (shown_t){view, &ends, field});
    if (group.items != few)
        free (group.items);
}

static int s_by_field (const void *a, const void *b)
{
    const sibling_t *one = a, *other = b;
    int order = bytes_compare (one->field, other->field);
    return order != 0 ? order : context_compare_dots (one->dot, other->dot);
}

void view_fields (const object_t *object, reader_view_t *view, field_values_list_t *fields)
{
    const sibling_list_t *siblings = &object->siblings;
    sibling_list_t all = {.items = memory_new (siblings->count, sizeof *all.items)};
    key_expiries_t ends;
    key_expiry_collect (object, &ends);
    for (size_t i = 0; i < siblings->count; i++)
        if (siblings->items[i].field.size > 0)
            all.items[all.count++] = siblings->items[i];
    if (all.count > 1)
        qsort (all.items, all.count, sizeof *all.items, s_by_field);
    fields->items = memory_new (all.count, sizeof *fields->items);
    for (size_t i = 0, next; i < all.count; i = next) {
        bytes_t name = all.items[i].field;
        for (next = i + 1; next < all.count && bytes_equal (all.items[next].field, name);)
            next++;
        field_values_t *field = &fields->items[fields->count];
        s_show ((sibling_list_t){all.items + i, next - i}, (shown_t){view, &ends, field});
        GIVE (field_values, field, name, bytes_lend (name));
        if (field->values.count > 0 || HAS (field_values, field, count))
            fields->count++;
        else
            codec_clear (&field_values_schema, field);
    }
    free (all.items);
}

void view_values (const object_t *object, bytes_t field, uint64_t wall_ms, value_list_t *values)
{
    field_values_t shown;
    view_field (object, field, &(reader_view_t){.wall_ms = wall_ms}, &shown);
    *values = shown.values;
}

void view_plain_fields (const object_t *object, uint64_t wall_ms, field_values_list_t *fields)
{
    view_fields (object, &(reader_view_t){.wall_ms = wall_ms}, fields);
}

bool view_is_empty (const object_t *object, const bytes_t *field, uint64_t wall_ms)
{
    return key_expiry_last (object, field) <= wall_ms;
}

uint64_t view_value_expiry (const object_t *object, bytes_t field, bytes_t value)
{
    uint64_t last_ms = 0;
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        uint64_t end_ms = sibling->ends > 0 ? sibling->ends : UINT64_MAX;
        if (end_ms > last_ms && sibling_is (sibling, KIND_VALUE) &&
            bytes_equal (sibling->field, field) && bytes_equal (sibling->value, value))
            last_ms = end_ms;
    }
    return last_ms;
}
