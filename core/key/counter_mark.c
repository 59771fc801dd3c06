/*  counter_mark.c - see counter_mark.h. */
#include "counter_mark.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "counter_fold.h"
#include "field_index.h"

constexpr uint64_t READ_SHARE_BYTES = 32; /* at most, of an encoded one without its field */

/*  A share or a mark of the object, or one that the client has read. */
typedef struct {
    read_share_t read;
    sibling_t *sibling; /* NULL: it is the client's */
} item_t;

/*  Appends those of the object. Returns their number. */
static size_t s_collect (const object_t *object, const bytes_t *field, item_t *items)
{
    size_t count = 0;
    for (size_t i = 0; i < object->siblings.count; i++) {
        sibling_t *sibling = &object->siblings.items[i];
        if (sibling_is (sibling, KINDS_COUNTED | KIND_MARK) &&
            (field == NULL || bytes_equal (sibling->field, *field)))
            items[count++] = (item_t){counter_share_read (sibling), sibling};
    }
    return count;
}

static int s_newest_first (const void *a, const void *b)
{
    const sibling_t *one = ((const item_t *) a)->sibling, *other = ((const item_t *) b)->sibling;
    if (one->hlc != other->hlc)
        return one->hlc > other->hlc ? -1 : 1;
    return context_compare_dots (one->dot, other->dot);
}

bytes_t counter_mark_carry (const object_t *object, const bytes_t *field)
{
    if (!object_has (object, KINDS_COUNTED | KIND_MARK))
        return bytes_view (NULL, 0);
    item_t *items = memory_new (object->siblings.count, sizeof *items);
    size_t count = s_collect (object, field, items), bytes = READ_SHARE_BYTES;
    read_shares_t carried = {.list.items = memory_new (count, sizeof (read_share_t))};
    qsort (items, count, sizeof *items, s_newest_first);
    for (size_t i = 0; i < count; i++) {
        bytes += READ_SHARE_BYTES + items[i].read.field.size;
        if (bytes <= LIMIT_READ_SHARES_BYTES && items[i].read.dot.counter > 0)
            carried.list.items[carried.list.count++] = items[i].read;
    }
    bytes_t encoded = {0};
    if (carried.list.count > 0)
        encoded = codec_encode_or_empty (&read_shares_schema, &carried, SIZE_MAX);
    free (carried.list.items);
    free (items);
    return encoded;
}

/*  By field and actor, and then the latest first. Of equal marks the newest stays, and the
 *  client's is the newest. By any other order, homes could drop each mark in favour of another. */
static int s_latest_first (const void *a, const void *b)
{
    const item_t *one = a, *other = b;
    int order = bytes_compare (one->read.field, other->read.field);
    if (order == 0)
        order = context_compare_dots (other->read.dot, one->read.dot);
    if (order != 0)
        return order;
    if (one->sibling == NULL || other->sibling == NULL)
        return (other->sibling == NULL) - (one->sibling == NULL);
    return s_newest_first (a, b);
}

static bool s_is_same_share (const item_t *one, const item_t *other)
{
    return one->read.dot.actor == other->read.dot.actor &&
           bytes_equal (one->read.field, other->read.field);
}

/*  If a mark of the result is the latest item of its share, it replaces the carried ones. */
bytes_t counter_mark_carry_on (bytes_t carried, const object_t *result, const context_t *reply)
{
    if (!object_has (result, KIND_MARK))
        return bytes_view (NULL, 0);
    read_shares_t all = {0};
    if (carried.size > 0)
        codec_decode_or_empty (&read_shares_schema, carried, &all);
    item_t *items = memory_new (all.list.count + result->siblings.count, sizeof *items);
    size_t count = 0, collected = s_collect (result, NULL, items);
    for (const item_t *item = items; item < items + collected; item++)
        if (sibling_is (item->sibling, KIND_MARK) && item->read.dot.counter > 0 &&
            context_covers_in (reply, item->read.field, item->read.dot))
            items[count++] = *item;
    while (all.list.count > 0)
        items[count++] = (item_t){.read = all.list.items[--all.list.count]};
    qsort (items, count, sizeof *items, s_latest_first);
    all.list.items = memory_resize (all.list.items, count + 1, sizeof *all.list.items);
    bool changed = false;
    for (const item_t *item = items, *latest = items; item < items + count; item++) {
        latest = s_is_same_share (latest, item) ? latest : item;
        changed |= latest->sibling != NULL;
        if (item == latest || (latest->sibling == NULL && item->sibling == NULL))
            all.list.items[all.list.count++] = item->read;
    }
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_READ_SHARES_BYTES);
    if (changed && codec_encode (&read_shares_schema, &all, &buffer) != 0)
        buffer_clear (&buffer);
    free (all.list.items);
    free (items);
    return buffer_take (&buffer);
}

sibling_t counter_mark_make (const read_share_t *read, dot_t dot, uint64_t hlc)
{
    uint8_t value[MARK_BYTES];
    bytes_write_number (value, (uint64_t) read->sum, 8);
    bytes_write_number (value + 8, read->dot.actor, 8);
    bytes_write_number (value + 16, read->dot.counter, 8);
    return (sibling_t){.dot = dot,
                       .hlc = hlc,
                       .flags = SIBLING_MARK | SIBLING_DELETED,
                       .value = bytes_copy (value, sizeof value),
                       .field = bytes_lend (read->field)};
}

void counter_mark_leave_trace (object_t *object, bytes_t field, dot_t dot, uint64_t hlc)
{
    sibling_list_t *siblings = &object->siblings;
    siblings->items = memory_resize (siblings->items, siblings->count + 1, sizeof (sibling_t));
    object_insert (siblings, counter_mark_make (&(read_share_t){.field = field}, dot, hlc));
    context_add (&object->context, dot);
}

bool counter_mark_is_trace (const sibling_t *sibling)
{
    return sibling_is (sibling, KIND_MARK) && version_mark (sibling).is_trace;
}

static bool s_is_present_share (const item_t *item)
{
    return item->sibling != NULL && sibling_is (item->sibling, KINDS_COUNTED);
}

/*  Drops the shares of most fields that have no other item, which spares sorting them. Returns the
 *  number of items that are left. */
static size_t s_drop_unmarked (item_t *items, size_t count)
{
    uint64_t marked = 0;
    size_t kept = 0;
    for (size_t i = 0; i < count; i++)
        marked |= s_is_present_share (&items[i]) ? 0 : sibling_field_bit (items[i].read.field);
    for (size_t i = 0; i < count; i++)
        if (marked & sibling_field_bit (items[i].read.field))
            items[kept++] = items[i];
    return kept;
}

/*  Leaves at most one mark for each field and actor. New ones are appended, and dropped ones are
 *  cleared. Returns whether there are any. */
static bool s_choose (object_t *object, const item_t *items, size_t count, const marking_t *marking)
{
    const sibling_t *share = NULL;
    bool outdated = false, changed = false;
    for (size_t i = 0; i < count; i++) {
        const item_t *item = &items[i];
        if (i > 0 && !s_is_same_share (item - 1, item)) {
            share = NULL;
            outdated = false;
        }
        if (s_is_present_share (item)) {
            share = item->sibling;
            continue;
        }
        outdated |= item->read.dot.actor == 0; /* a trace */
        const dot_t *decided = marking->dots.decided;
        bool own =
            item->read.dot.actor == marking->dots.actor ||
            (decided != NULL && counter_share_is_decided_beside (item->read.dot, decided->actor));
        bool needed = !outdated &&
                      (!own || (share != NULL && counter_share_continues (share, item->read.dot)));
        outdated = true;
        if (needed == (item->sibling != NULL))
            continue;
        changed = true;
        if (needed) {
            dot_t dot = {marking->dots.actor, ++*marking->dots.counter};
            object->siblings.items[object->siblings.count++] =
                counter_mark_make (&item->read, dot, marking->hlc);
        } else
            codec_clear (&sibling_schema, item->sibling);
    }
    return changed;
}

/*  Clears the folds of which the write removes every part. Its context may be older than their
 *  plans. Returns whether there are any. */
static bool s_drop_folds (object_t *object, const item_t *items, size_t count)
{
    bool changed = false;
    for (size_t i = 0; i < object->siblings.count; i++) {
        sibling_t *fold = &object->siblings.items[i];
        item_t part = {.read.field = fold->field};
        bool removed = sibling_is (fold, KIND_FOLD | KIND_FOLD_PLAN);
        for (size_t k = 0; removed && counter_fold_part (fold, k, &part.read.dot); k++)
            removed = bsearch (&part, items, count, sizeof part, s_latest_first) != NULL;
        if (removed)
            codec_clear (&sibling_schema, fold);
        changed = changed || removed;
    }
    return changed;
}

bool counter_mark_leave (object_t *object, const marking_t *marking)
{
    sibling_list_t *siblings = &object->siblings;
    read_shares_t carried = {0};
    if (marking->carried.size > 0)
        codec_decode_or_empty (&read_shares_schema, marking->carried, &carried);
    size_t before = siblings->count, kept = 0;
    item_t *items = memory_resize (NULL, before + carried.list.count, sizeof *items);
    size_t count = 0;
    for (size_t i = 0; i < carried.list.count; i++) {
        read_share_t read = carried.list.items[i];
        sibling_t share = {.dot = read.dot, .flags = SIBLING_SHARE, .field = read.field};
        if (marking->removes (&share, marking->argument))
            items[count++] = (item_t){.read = read};
    }
    if (count == 0 && !object_has (object, KIND_MARK)) { /* Shares alone need no choice. */
        free (items);
        codec_clear (&read_shares_schema, &carried);
        return false;
    }
    siblings->items = memory_resize (siblings->items, before + count, sizeof *siblings->items);
    qsort (items, count, sizeof *items, s_latest_first);
    bool changed = count > 0 && s_drop_folds (object, items, count);
    count = s_drop_unmarked (items, count + s_collect (object, NULL, items + count));
    qsort (items, count, sizeof *items, s_latest_first);
    changed = s_choose (object, items, count, marking) || changed;
    if (siblings->count > before)
        context_add (&object->context, siblings->items[siblings->count - 1].dot);
    for (size_t i = 0; i < siblings->count; i++)
        if (siblings->items[i].dot.counter > 0)
            siblings->items[kept++] = siblings->items[i];
    siblings->count = kept;
    if (changed)
        object_sort (siblings);
    free (items);
    codec_clear (&read_shares_schema, &carried);
    return changed;
}
