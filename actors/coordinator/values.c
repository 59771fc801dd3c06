/*  values.c - see values.h. */
#include "values.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "core/bytes_map.h"
#include "core/share.h"

static bool s_is_value (const sibling_t *sibling)
{
    return !(sibling->flags & (SIBLING_DELETED | SIBLING_DAMAGED | SIBLING_SHARE));
}

static bool s_has_ended (const sibling_t *sibling, uint64_t wall_ms)
{
    return sibling->ends > 0 && sibling->ends <= wall_ms;
}

/*  The siblings of one field, in the order of their versions. */
typedef struct {
    const sibling_t **items;
    size_t count;
} group_t;

/*  The values that the reader gets, collected so far. */
typedef struct {
    value_list_t *values;
    uint64_t wall_ms;
    uint64_t hidden;
} shown_t;

/*  Shows it, unless it has ended. */
static void s_add (shown_t *shown, const sibling_t *sibling)
{
    if (!s_has_ended (sibling, shown->wall_ms))
        shown->values->items[shown->values->count++].bytes =
            bytes_view (sibling->value.data, sibling->value.size);
    else if (sibling->ends > shown->hidden)
        shown->hidden = sibling->ends;
}

/*  Notes of each put which of its siblings is the earliest. */
static void s_note_puts (group_t group, bytes_map_t *puts)
{
    for (size_t i = 0; i < group.count; i++) {
        const sibling_t *sibling = group.items[i];
        if (sibling->put_id.size == 0)
            continue;
        uint32_t *first = bytes_map_add (puts, sibling->put_id, i);
        if (sibling->hlc < group.items[*first]->hlc)
            *first = (uint32_t) i;
    }
}

static void s_choose (group_t group, shown_t *shown)
{
    bytes_map_t puts, seen;
    bytes_map_init (&puts, group.count);
    bytes_map_init (&seen, group.count);
    s_note_puts (group, &puts);
    for (size_t i = 0; i < group.count; i++) {
        const sibling_t *sibling = group.items[i];
        bool twin = sibling->put_id.size > 0 && *bytes_map_add (&puts, sibling->put_id, i) != i;
        if (twin || !s_is_value (sibling))
            continue;
        if (s_has_ended (sibling, shown->wall_ms) || *bytes_map_add (&seen, sibling->value, i) == i)
            s_add (shown, sibling);
    }
    bytes_map_clear (&seen);
    bytes_map_clear (&puts);
}

/*  The values of a group into an empty list; the latest end that was hidden. */
static uint64_t s_show (group_t group, uint64_t wall_ms, value_list_t *values)
{
    shown_t shown = {.values = values, .wall_ms = wall_ms};
    values->items = memory_new (group.count, sizeof *values->items);
    if (group.count > 1)
        s_choose (group, &shown);
    else if (group.count == 1 && s_is_value (group.items[0]))
        s_add (&shown, group.items[0]);
    return shown.hidden;
}

uint64_t values_show (const object_t *object, bytes_t field, uint64_t wall_ms, value_list_t *values)
{
    const sibling_list_t *siblings = &object->siblings;
    const sibling_t *few[4];
    group_t group = {.items = few};
    if (siblings->count > sizeof few / sizeof *few)
        group.items = memory_new (siblings->count, sizeof *group.items);
    for (size_t i = 0; i < siblings->count; i++)
        if (bytes_equal (siblings->items[i].field, field))
            group.items[group.count++] = &siblings->items[i];
    uint64_t hidden = s_show (group, wall_ms, values);
    if (group.items != few)
        free (group.items);
    return hidden;
}

/*  The count of a group. Returns whether anything was counted there. */
static bool s_count (group_t group, int64_t *sum)
{
    bool counted = false;
    *sum = 0;
    for (size_t i = 0; i < group.count; i++)
        counted = share_take (group.items[i], sum) || counted;
    return counted;
}

/*  By field; of one in the order of their versions, in which they lie in memory. */
static int s_by_field (const void *a, const void *b)
{
    const sibling_t *const *one = a, *const *other = b;
    int order = bytes_compare ((*one)->field, (*other)->field);
    return order != 0 ? order : *one < *other ? -1 : *one > *other;
}

uint64_t values_show_fields (const object_t *object, uint64_t wall_ms, field_values_list_t *fields)
{
    const sibling_list_t *siblings = &object->siblings;
    group_t all = {.items = memory_new (siblings->count, sizeof *all.items)};
    uint64_t hidden = 0;
    for (size_t i = 0; i < siblings->count; i++)
        if (siblings->items[i].field.size > 0)
            all.items[all.count++] = &siblings->items[i];
    if (all.count > 1)
        qsort (all.items, all.count, sizeof *all.items, s_by_field);
    fields->items = memory_new (all.count, sizeof *fields->items);
    for (size_t i = 0, next; i < all.count; i = next) {
        bytes_t name = all.items[i]->field;
        for (next = i + 1; next < all.count && bytes_equal (all.items[next]->field, name);)
            next++;
        value_list_t values = {0};
        int64_t count;
        group_t group = {all.items + i, next - i};
        uint64_t latest = s_show (group, wall_ms, &values);
        hidden = latest > hidden ? latest : hidden;
        bool counted = s_count (group, &count);
        if (values.count == 0 && !counted) {
            free (values.items);
            continue;
        }
        field_values_t *field = &fields->items[fields->count++];
        GIVE (field_values, field, name, bytes_lend (name));
        GIVE (field_values, field, values, values);
        if (counted)
            GIVE (field_values, field, count, count);
    }
    free (all.items);
    return hidden;
}

bool values_none (const object_t *object, const bytes_t *field, uint64_t wall_ms)
{
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        bool looks = field == NULL || bytes_equal (sibling->field, *field) ||
                     (sibling->flags & SIBLING_DAMAGED);
        if (looks && !(sibling->flags & SIBLING_DELETED) && !s_has_ended (sibling, wall_ms))
            return false;
    }
    return true;
}

uint64_t values_end (const object_t *object, bytes_t field, bytes_t value)
{
    uint64_t last_ms = 0;
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        uint64_t end_ms = sibling->ends > 0 ? sibling->ends : UINT64_MAX;
        if (end_ms > last_ms && s_is_value (sibling) && bytes_equal (sibling->field, field) &&
            bytes_equal (sibling->value, value))
            last_ms = end_ms;
    }
    return last_ms;
}
