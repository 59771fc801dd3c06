/*  field_order.c - see field_order.h. */
#include "field_order.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"

size_t field_order_bytes (const object_t *object)
{
    return object->siblings.count * (sizeof (ranked_t) + sizeof (double));
}

void field_order_init (field_order_t *self, const field_map_t *map, uint64_t wall_ms)
{
    *self = (field_order_t){.map = map,
                            .members = memory_new (map->siblings.count, sizeof (ranked_t)),
                            .scores = memory_new (map->siblings.count, sizeof (double))};
    object_t own = {.siblings = field_map_pick (map, (key_name_list_t){0})};
    key_expiries_t ends;
    key_expiry_collect (&own, &ends);
    sibling_t *room = memory_resize (NULL, map->siblings.count + 1, sizeof *room);
    for (size_t at = 0; at <= map->mask; at++) {
        uint32_t first = map->firsts[at];
        if (first == 0 || map->siblings.items[first - 1].field.size == 0)
            continue;
        sibling_list_t group = {.items = room};
        for (uint32_t link = first; link != 0; link = map->nexts[link - 1])
            group.items[group.count++] = map->siblings.items[link - 1];
        field_values_t field = {0};
        view_group (group, &ends, &(reader_view_t){.wall_ms = wall_ms, .newest = true}, &field);
        if (field.values.count > 0 || HAS (field_values, &field, count)) {
            bytes_t value = field.values.count > 0 ? field.values.items[0].bytes : (bytes_t){0};
            self->scores[first - 1] = score_sum (value, field.count);
            self->members[self->count++] = (ranked_t){
                self->scores[first - 1], bytes_lend (map->siblings.items[first - 1].field)};
        }
        free (field.values.items);
    }
    free (room);
    free (own.siblings.items);
    qsort (self->members, self->count, sizeof (ranked_t), score_compare);
}

void field_order_clear (field_order_t *self)
{
    free (self->members);
    free (self->scores);
    *self = (field_order_t){0};
}

static double s_score (const field_order_t *self, bytes_t field)
{
    uint32_t link = field_map_find (self->map, field);
    return link > 0 ? self->scores[link - 1] : 0;
}

size_t field_order_rank (const field_order_t *self, bytes_t field)
{
    ranked_t member = {s_score (self, field), field};
    return score_count_before (self->members, self->count, member, false);
}

/* ---- spans ---- */

/*  Returns the fields within the span's bounds. */
static ranks_t s_bound (const field_order_t *self, const rank_span_t *span)
{
    ranks_t ranks = {0, self->count};
    if (HAS (rank_span, span, min) || HAS (rank_span, span, field)) {
        double score = HAS (rank_span, span, min) ? span->min : s_score (self, span->field);
        ranked_t start = {score + span->add, span->field};
        ranks.first = score_count_before (self->members, self->count, start, false);
    }
    if (HAS (rank_span, span, max)) {
        ranked_t last = {.score = span->max};
        size_t end = score_count_before (self->members, self->count, last, true);
        ranks.end = MAX_OF (end, ranks.first);
    }
    return ranks;
}

static ranks_t s_resolve (const field_order_t *self, const rank_span_t *span)
{
    ranks_t bounds = s_bound (self, span);
    int64_t low = (int64_t) bounds.first, high = (int64_t) bounds.end;
    int64_t first = (span->first < 0 ? high : low) + span->first;
    int64_t end = (span->last < 0 ? high : low) + span->last + 1;
    first = MAX_OF (first, low) - span->margin;
    end = MIN_OF (end, high) + span->margin;
    first = MAX_OF (first, 0);
    end = MIN_OF (end, (int64_t) self->count);
    return first < end ? (ranks_t){(size_t) first, (size_t) end} : (ranks_t){0};
}

static int s_by_first (const void *a, const void *b)
{
    const ranks_t *one = a, *other = b;
    return (one->first > other->first) - (one->first < other->first);
}

key_name_list_t field_order_pick (const field_order_t *self, key_name_list_t names,
                                  rank_span_list_t spans)
{
    ranks_t *ranks = memory_new (spans.count, sizeof *ranks);
    size_t max = 0;
    for (size_t i = 0; i < spans.count; i++) {
        ranks[i] = s_resolve (self, &spans.items[i]);
        max += ranks[i].end - ranks[i].first;
    }
    max = MIN_OF (max, self->count);
    qsort (ranks, spans.count, sizeof *ranks, s_by_first);
    key_name_list_t all = {.items = memory_new (names.count + max, sizeof (key_name_t))};
    for (; all.count < names.count; all.count++)
        all.items[all.count].bytes = bytes_lend (names.items[all.count].bytes);
    for (size_t i = 0, rank = 0; i < spans.count; i++)
        for (rank = MAX_OF (rank, ranks[i].first); rank < ranks[i].end; rank++)
            all.items[all.count++].bytes = self->members[rank].name;
    free (ranks);
    return all;
}
