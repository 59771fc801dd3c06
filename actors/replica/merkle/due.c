/*  due.c - see due.h. */
#include "due.h"

#include <assert.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "core/merkle.h"
#include "messages/minmax.h"

void due_init (due_t *self, uint32_t partitions)
{
    *self = (due_t){.partitions = partitions, .depth = merkle_depth (partitions)};
    self->leaves = (uint32_t) merkle_width (self->depth);
    self->rows = memory_new ((size_t) partitions * DUE_KINDS, sizeof *self->rows);
}

void due_clear (due_t *self)
{
    for (size_t i = 0; self->rows != NULL && i < (size_t) self->partitions * DUE_KINDS; i++)
        free (self->rows[i].times);
    free (self->rows);
    self->rows = NULL;
}

static due_row_t *s_row (const due_t *self, due_kind_t kind, uint32_t partition)
{
    assert (partition < self->partitions);
    return &self->rows[(size_t) partition * DUE_KINDS + kind];
}

uint32_t due_time (uint64_t wall_ms)
{
    uint64_t time = wall_ms == 0 ? DUE_AT_ONCE : (wall_ms - 1) / 1000 + 1;
    return (uint32_t) MIN_OF (time, UINT32_MAX);
}

uint32_t due_reversed (uint64_t wall_ms)
{
    return UINT32_MAX - (due_time (wall_ms) - DUE_AT_ONCE);
}

uint32_t due_time_of (due_kind_t kind, const stored_t *header)
{
    bool brief = header->live == 0 && (header->flags & RECORD_KEY_ENDS);
    if (kind == DUE_FIXUPS && (header->flags & RECORD_STABLE))
        return DUE_AT_ONCE;
    if (kind == DUE_FIXUPS)
        return brief || header->postponed ? due_reversed (header->seen_ms) : DUE_NEVER;
    if (brief)
        return kind == DUE_KEYS ? due_time (header->seen_ms) : DUE_NEVER;
    if (kind == DUE_ENDS || kind == DUE_KEYS) {
        due_kind_t its = header->flags & RECORD_KEY_ENDS ? DUE_KEYS : DUE_ENDS;
        return (header->flags & RECORD_ENDS) && kind == its ? due_time (header->seen_ms)
                                                            : DUE_NEVER;
    }
    /* If a WIDE record keeps changing, its grace begins when a search sees it (pruning.h). */
    if (header->flags & RECORD_WIDE)
        return DUE_AT_ONCE;
    return header->live == 0 ? due_time (header->seen_ms) : DUE_NEVER;
}

uint32_t due_time_of_stored (due_kind_t kind, const stored_t *header)
{
    stored_t record = *header;
    record.postponed = header->flags & RECORD_KEY_ENDS;
    return due_time_of (kind, &record);
}

uint32_t due_earlier (uint32_t one, uint32_t other)
{
    return one == DUE_NEVER || (other != DUE_NEVER && other < one) ? other : one;
}

static void s_set (due_row_t *row, uint32_t leaf, uint32_t time)
{
    row->times[leaf] = time;
    row->min = due_earlier (row->min, time);
    if (time > row->max)
        row->max = time;
}

void due_prefetch (const due_t *self, uint32_t partition, uint64_t key_hash)
{
    uint32_t leaf = merkle_node (self->partitions, self->depth, key_hash);
    for (due_kind_t kind = 0; kind < DUE_KINDS; kind++) {
        const uint32_t *times = due_read (self, kind, partition);
        if (times != NULL)
            __builtin_prefetch (&times[leaf], 1);
    }
}

void due_lower (due_t *self, due_kind_t kind, uint32_t partition, uint32_t leaf, uint32_t time)
{
    assert (leaf < self->leaves);
    if (time == DUE_NEVER)
        return;
    due_row_t *row = s_row (self, kind, partition);
    if (row->times == NULL)
        row->times = memory_new (self->leaves, sizeof *row->times);
    s_set (row, leaf, due_earlier (row->times[leaf], time));
    self->min[kind] = due_earlier (self->min[kind], time);
    due_visit_t *visit = &self->visits[kind];
    if (visit->partition == partition && visit->leaf == leaf)
        visit->time = due_earlier (visit->time, time);
}

void due_raise (due_t *self, due_kind_t kind, uint32_t partition, uint32_t leaf, uint32_t time)
{
    assert (leaf < self->leaves);
    due_row_t *row = s_row (self, kind, partition);
    if (row->times != NULL && due_earlier (row->times[leaf], time) != time)
        s_set (row, leaf, time);
}

const uint32_t *due_read (const due_t *self, due_kind_t kind, uint32_t partition)
{
    return s_row (self, kind, partition)->times;
}

void due_put (due_t *self, due_kind_t kind, uint32_t partition, const uint32_t *times)
{
    due_row_t *row = s_row (self, kind, partition);
    free (row->times);
    *row = (due_row_t){.times = NULL};
    if (self->visits[kind].partition == partition)
        self->visits[kind].open = false;
    for (uint32_t leaf = 0; times != NULL && leaf < self->leaves; leaf++)
        due_lower (self, kind, partition, leaf, times[leaf]);
}

due_span_t due_span (uint64_t until_ms, uint64_t beyond_ms)
{
    /* UINT32_MAX also stands for all later moments, so it never comes. */
    uint64_t until = until_ms / 1000 < UINT32_MAX ? until_ms / 1000 : UINT32_MAX - 1;
    return (due_span_t){.until = (uint32_t) until, .beyond = due_time (beyond_ms)};
}

bool due_is (uint32_t time, due_span_t span)
{
    return time != DUE_NEVER && (time <= span.until || time > span.beyond);
}

uint32_t due_first (const due_t *self, due_kind_t kind, uint32_t partition)
{
    return s_row (self, kind, partition)->min;
}

bool due_any (const due_t *self, due_kind_t kind, uint32_t partition, due_span_t span)
{
    const due_row_t *row = s_row (self, kind, partition);
    return due_is (row->min, span) || due_is (row->max, span);
}

uint32_t due_find (const due_t *self, due_kind_t kind, uint32_t partition, uint32_t leaf,
                   due_span_t span)
{
    if (!due_any (self, kind, partition, span))
        return self->leaves;
    const uint32_t *times = due_read (self, kind, partition);
    while (leaf < self->leaves && !due_is (times[leaf], span))
        leaf++;
    return leaf;
}

void due_gather (due_t *self, due_kind_t kind)
{
    self->min[kind] = DUE_NEVER;
    for (uint32_t partition = 0; partition < self->partitions; partition++)
        self->min[kind] = due_earlier (self->min[kind], due_first (self, kind, partition));
}

void due_settle (due_t *self, due_kind_t kind, uint32_t partition)
{
    due_row_t *row = s_row (self, kind, partition);
    row->min = row->max = DUE_NEVER;
    for (uint32_t leaf = 0; row->times != NULL && leaf < self->leaves; leaf++)
        if (row->times[leaf] != DUE_NEVER)
            s_set (row, leaf, row->times[leaf]);
    if (row->min == DUE_NEVER)
        due_put (self, kind, partition, NULL);
}

void due_begin (due_t *self, due_kind_t kind, uint32_t partition, uint32_t leaf)
{
    assert (leaf < self->leaves);
    self->visits[kind] = (due_visit_t){.open = true, .partition = partition, .leaf = leaf};
}

void due_end (due_t *self, due_kind_t kind)
{
    due_visit_t *visit = &self->visits[kind];
    due_row_t *row = s_row (self, kind, visit->partition);
    if (visit->open && row->times != NULL)
        s_set (row, visit->leaf, visit->time);
    visit->open = false;
}
