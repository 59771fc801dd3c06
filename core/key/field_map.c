/*  field_map.c - see field_map.h. Open addressing, at most half full. */
#include "field_map.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "core/hash.h"
#include "key_expiry.h"

constexpr uint64_t SHORT_PREFIX_BYTES = 4;

static size_t s_table_count (const object_t *object)
{
    size_t count = 2;
    while (count < 2 * object->siblings.count)
        count *= 2;
    return count;
}

size_t field_map_bytes (const object_t *object)
{
    return (s_table_count (object) + object->siblings.count) * sizeof (uint32_t);
}

/*  Returns the place of the field in `firsts`, or the free place where it belongs. */
static uint32_t *s_place (const field_map_t *self, bytes_t field)
{
    for (size_t at = hash_bytes (field) & self->mask;; at = (at + 1) & self->mask) {
        uint32_t link = self->firsts[at];
        if (link == 0 || bytes_equal (self->siblings.items[link - 1].field, field))
            return &self->firsts[at];
    }
}

void field_map_init (field_map_t *self, const object_t *object)
{
    *self = (field_map_t){.siblings = object->siblings,
                          .firsts = memory_new (1, field_map_bytes (object)),
                          .mask = s_table_count (object) - 1};
    self->nexts = self->firsts + self->mask + 1;
    for (size_t i = self->siblings.count; i-- > 0;) {
        const sibling_t *sibling = &self->siblings.items[i];
        uint32_t *first = s_place (self, sibling->field);
        self->nexts[i] = *first;
        *first = (uint32_t) i + 1;
        self->counters += sibling_is (sibling, KINDS_COUNTED | KIND_MARK);
    }
}

void field_map_clear (field_map_t *self)
{
    free (self->firsts);
    *self = (field_map_t){0};
}

uint32_t field_map_find (const field_map_t *self, bytes_t field)
{
    return *s_place (self, field);
}

/*  Appends the siblings of one field, from its first one on. */
static void s_append (const field_map_t *self, uint32_t link, sibling_list_t *list)
{
    for (; link != 0; link = self->nexts[link - 1]) {
        list->items = memory_grow (list->items, list->count, sizeof *list->items);
        list->items[list->count++] = self->siblings.items[link - 1];
    }
}

static int s_by_link (const void *a, const void *b)
{
    uint32_t one = *(const uint32_t *) a, other = *(const uint32_t *) b;
    return (one > other) - (one < other);
}

sibling_list_t field_map_pick (const field_map_t *self, key_name_list_t names)
{
    sibling_list_t part = {0};
    uint32_t *links = memory_new (names.count + 1, sizeof *links);
    for (size_t i = 0; i <= names.count; i++)
        links[i] = *s_place (self, i < names.count ? names.items[i].bytes : bytes_text (""));
    qsort (links, names.count + 1, sizeof *links, s_by_link);
    for (size_t i = 0; i <= names.count; i++)
        if (i == 0 || links[i] != links[i - 1])
            s_append (self, links[i], &part);
    free (links);
    object_sort (&part);
    return part;
}

/*  Works as bytes_begin. Most prefixes have a few bytes, for which memcmp is slow. */
static bool s_begins (bytes_t field, bytes_t prefix)
{
    if (prefix.size > SHORT_PREFIX_BYTES || prefix.size > field.size)
        return bytes_begin (field, prefix);
    for (size_t i = 0; i < prefix.size; i++)
        if (field.data[i] != prefix.data[i])
            return false;
    return true;
}

void field_map_tally (bytes_t field, key_name_list_t prefixes, int amount, count_t *counts)
{
    counts[0].count += amount;
    for (size_t i = 0; i < prefixes.count; i++)
        if (s_begins (field, prefixes.items[i].bytes))
            counts[1 + i].count += amount;
}

/*  Returns true if a reader surely sees the field: it has values or shares, and none of them has
 *  expired. Marks and witnesses beside them hide nothing. */
static bool s_is_shown (const field_map_t *self, uint32_t link, const key_expiries_t *ends,
                        uint64_t wall_ms)
{
    bool shown = false;
    for (; link != 0; link = self->nexts[link - 1]) {
        const sibling_t *sibling = &self->siblings.items[link - 1];
        if (sibling_is (sibling, KIND_MARK | KIND_WITNESS))
            continue;
        if (!sibling_is (sibling, KIND_VALUE | KINDS_COUNTED) ||
            key_expiry_visible_until (ends, sibling) <= wall_ms)
            return false;
        shown = true;
    }
    return shown;
}

void field_map_count (const field_map_t *self, key_name_list_t prefixes, reader_view_t *view,
                      count_t *counts)
{
    object_t own = {0}, doubtful = {0};
    key_expiries_t ends;
    uint32_t own_link = *s_place (self, bytes_text (""));
    s_append (self, own_link, &own.siblings);
    key_expiry_collect (&own, &ends);
    memset (counts, 0, (1 + prefixes.count) * sizeof *counts);
    /* In the order of the table, each field would miss the processor's cache. */
    bool *follows = memory_new (self->siblings.count + 1, sizeof *follows);
    for (uint32_t link = 1; link <= self->siblings.count; link++) {
        follows[self->nexts[link - 1]] = true;
        if (follows[link] || link == own_link)
            continue;
        if (s_is_shown (self, link, &ends, view->wall_ms))
            field_map_tally (self->siblings.items[link - 1].field, prefixes, 1, counts);
        else
            s_append (self, link, &doubtful.siblings);
    }
    free (follows);
    free (own.siblings.items);
    if (doubtful.siblings.count == 0)
        return;
    field_values_list_t fields = {0};
    s_append (self, own_link, &doubtful.siblings);
    view_fields (&doubtful, view, &fields);
    for (size_t i = 0; i < fields.count; i++) {
        field_map_tally (fields.items[i].name, prefixes, 1, counts);
        codec_clear (&field_values_schema, &fields.items[i]);
    }
    free (fields.items);
    free (doubtful.siblings.items);
}
