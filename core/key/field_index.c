/*  field_index.c - see field_index.h. */
#include "field_index.h"

#include <stdlib.h>

#include "messages/memory.h"

#define UNSORTED_COUNT 16u /* Fewer linear searches than this cost less than a sort. */

static int s_by_field (const void *a, const void *b)
{
    const sibling_t *one = a, *other = b;
    int order = bytes_compare (one->field, other->field);
    return order != 0 ? order : context_compare_dots (one->dot, other->dot);
}

sibling_list_t field_index_sort (const object_t *object)
{
    sibling_list_t sorted = {.items = memory_new (object->siblings.count, sizeof (sibling_t))};
    for (; sorted.count < object->siblings.count; sorted.count++)
        sorted.items[sorted.count] = object_lend (&object->siblings.items[sorted.count]);
    if (sorted.count > 1)
        qsort (sorted.items, sorted.count, sizeof *sorted.items, s_by_field);
    return sorted;
}

sibling_list_t field_index_range (sibling_list_t sorted, bytes_t field)
{
    size_t low = 0, high = sorted.count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (bytes_compare (sorted.items[middle].field, field) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    while (high < sorted.count && bytes_equal (sorted.items[high].field, field))
        high++;
    return (sibling_list_t){.items = high > low ? sorted.items + low : NULL, .count = high - low};
}

const object_t *field_index_narrow (field_index_t *self, bytes_t field)
{
    if (++self->searches < UNSORTED_COUNT)
        return self->object;
    if (self->searches == UNSORTED_COUNT)
        self->sorted = field_index_sort (self->object);
    self->found.siblings = field_index_range (self->sorted, field);
    return &self->found;
}

void field_index_clear (field_index_t *self)
{
    free (self->sorted.items);
    *self = (field_index_t){0};
}
