/*  removal_conflicts.c - see removal_conflicts.h. */
#include "removal_conflicts.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "core/hash.h"

#define LOOK_BACK 256u /* earlier exclusions to check: more than one partition makes */

/* ---- order ---- */

static int s_compare (uint64_t one, uint64_t other)
{
    return (one > other) - (one < other);
}

static int s_order (const exclusion_t *one, const exclusion_t *other)
{
    int order = s_compare (one->time, other->time);
    return order != 0 ? order : s_compare (one->author, other->author);
}

static int s_ruling_order (const void *a, const void *b)
{
    const ruling_t *one = a, *other = b;
    int order = s_order (one->item, other->item);
    return order != 0 ? order : s_compare (one->victim, other->victim);
}

/* ---- verdicts ---- */

/*  Whether the node is the exclusion's author, or the author reached it. */
static bool s_beside (const exclusion_t *self, uint64_t node)
{
    if (self->author == node)
        return true;
    for (size_t i = 0; i < self->side.count; i++)
        if (self->side.items[i].node == node)
            return true;
    return false;
}

/*  The ruling before `end` that `later` was written on top of; NULL: none is known. */
static const ruling_t *s_base (const ruling_t *rulings, size_t end, const exclusion_t *later)
{
    const exclusion_t wanted = {.time = later->after_time, .author = later->after_author};
    size_t min = 0, max = end;
    while (later->after_time != 0 && min < max) {
        size_t middle = (min + max) / 2;
        int order = s_order (rulings[middle].item, &wanted);
        if (order == 0)
            return &rulings[middle];
        if (order < 0)
            min = middle + 1;
        else
            max = middle;
    }
    return NULL;
}

/*  Whether the author of `later` knew the earlier exclusion, or a removal that it repeats. It did
 *  if `later` was written on top of that one, directly or not. */
static bool s_knew (const ruling_t *rulings, const ruling_t *earlier, const ruling_t *later)
{
    while ((later = s_base (rulings, (size_t) (later - rulings), later->item)) != NULL) {
        int order = s_order (later->item, earlier->item);
        if (order == 0 || (order < 0 && later->victim == earlier->victim))
            return true;
    }
    return false;
}

static bool s_contradicts (const ruling_t *rulings, const ruling_t *earlier, const ruling_t *later)
{
    const exclusion_t *one = earlier->item, *other = later->item;
    if (earlier->victim == other->author) /* otherwise all members could remove each other */
        return true;
    if (one->author == 0 || other->author == 0 || one->author == other->author)
        return false;
    if (!s_beside (one, later->victim) && !s_beside (other, earlier->victim))
        return false;
    /* An author that reached the other author was on its side. */
    return !s_beside (one, other->author) && !s_beside (other, one->author) &&
           !s_knew (rulings, earlier, later);
}

static bool s_stands (const ruling_t *rulings, size_t index)
{
    const ruling_t *ruling = &rulings[index];
    const ruling_t *base = s_base (rulings, index, ruling->item);
    if (base != NULL && !base->stands)
        return false;
    size_t first = index > LOOK_BACK ? index - LOOK_BACK : 0;
    for (size_t i = first; i < index; i++)
        if (rulings[i].stands && s_contradicts (rulings, &rulings[i], ruling))
            return false;
    return true;
}

void removal_conflicts_judge (ruling_t *rulings, size_t count)
{
    if (count > 1)
        qsort (rulings, count, sizeof *rulings, s_ruling_order);
    for (size_t i = 0; i < count; i++)
        rulings[i].stands = s_stands (rulings, i);
}

/* ---- sets ---- */

/*  Whether the set has the exclusion already, or the same one with its author. */
static bool s_has (const exclusion_list_t *self, const exclusion_t *item)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->items[i].time == item->time &&
            (self->items[i].author == item->author || item->author == 0))
            return true;
    return false;
}

static void s_drop (exclusion_list_t *self, size_t index)
{
    codec_clear (&exclusion_schema, &self->items[index]);
    self->count--;
    for (size_t i = index; i < self->count; i++)
        self->items[i] = self->items[i + 1];
}

/*  Puts a copy in its place. */
static void s_insert (exclusion_list_t *self, const exclusion_t *item)
{
    size_t place = 0;
    while (place < self->count && s_order (&self->items[place], item) < 0)
        place++;
    self->items = memory_resize (self->items, self->count + 1, sizeof *self->items);
    for (size_t i = self->count; i > place; i--)
        self->items[i] = self->items[i - 1];
    self->count++;
    codec_copy (&exclusion_schema, item, &self->items[place]);
}

bool removal_conflicts_unite (exclusion_list_t *self, const exclusion_list_t *other)
{
    bool changed = false;
    for (size_t i = 0; i < other->count; i++) {
        const exclusion_t *item = &other->items[i];
        if (item->time == 0 || s_has (self, item))
            continue;
        if (self->count == LIMIT_EXCLUSIONS_COUNT &&
            s_order (&self->items[self->count - 1], item) < 0)
            continue;
        for (size_t k = self->count; k > 0 && item->author != 0; k--)
            if (self->items[k - 1].time == item->time && self->items[k - 1].author == 0)
                s_drop (self, k - 1);
        s_insert (self, item);
        if (self->count > LIMIT_EXCLUSIONS_COUNT)
            s_drop (self, self->count - 1);
        changed = true;
    }
    return changed;
}

void removal_conflicts_settle (exclusion_list_t *self, uint64_t horizon)
{
    while (self->count > 0 && self->items[0].time <= horizon)
        s_drop (self, 0);
}

uint64_t removal_conflicts_hash (const exclusion_list_t *self)
{
    uint64_t hash = 0;
    for (size_t i = 0; i < self->count; i++) {
        uint8_t text[24];
        bytes_write_number (text, hash, 8);
        bytes_write_number (text + 8, self->items[i].time, 8);
        bytes_write_number (text + 16, self->items[i].author, 8);
        hash = hash_bytes (bytes_view (text, sizeof text)) | 1;
    }
    return hash;
}
