/*  entry_batch.c - see entry_batch.h. */
#include "entry_batch.h"

#include <stdlib.h>

#include "messages/memory.h"

constexpr uint64_t CHANGE_BYTES = 48; /* at most, beside its value and its field */
/*  A batch has at most 4,096 changes, including one delete by the caller. */
#define CHANGES_COUNT 4095u

/*  The entries of the field that begins at `first`. */
static entries_t s_field (const entries_t *entries, size_t first)
{
    entries_t field = {.items = entries->items + first, .count = 1};
    while (first + field.count < entries->count &&
           bytes_equal (field.items[field.count].field, field.items[0].field))
        field.count++;
    return field;
}

bool entry_batch_is_large (int64_t count)
{
    return count > LIMIT_COUNT_MAX || count < -LIMIT_COUNT_MAX;
}

static bool s_has_only_expired_values (entries_t field, uint64_t now_ms)
{
    for (size_t i = 0; i < field.count && !field.items[i].is_count; i++)
        if (!entry_has_expired (&field.items[i], now_ms))
            return false;
    return !field.items[0].is_count;
}

/*  `count` is the field's present one. */
static void s_plan_field (entries_t field, int64_t count, uint64_t now_ms)
{
    if (s_has_only_expired_values (field, now_ms))
        return; /* Their delete has to come before a count. */
    entry_t *last = NULL;
    for (entry_t *entry = field.items; entry < field.items + field.count; entry++) {
        if (entry_has_expired (entry, now_ms))
            continue;
        entry->batch = entry->is_count ? ENTRY_WRITTEN : ENTRY_DUE;
        if (entry->is_count)
            last = entry; /* of several counts the last one stays */
        else
            count = 0; /* a put replaces it */
    }
    if (!last)
        return;
    bool large = entry_batch_is_large (count) || entry_batch_is_large (last->count) ||
                 entry_batch_is_large (last->count - count);
    last->batch = large ? ENTRY_SINGLE : ENTRY_DUE;
    last->amount = large ? 0 : last->count - count;
}

void entry_batch_plan (entries_t *entries, const get_reply_t *got, uint64_t now_ms)
{
    const field_values_list_t *present = &got->fields;
    size_t fields = present->count, at = 0;
    for (size_t i = 0; i < entries->count; i += s_field (entries, i).count) {
        bytes_t name = entries->items[i].field;
        int64_t count = name.size == 0 ? got->count : 0;
        while (at < present->count && bytes_compare (present->items[at].name, name) < 0)
            at++;
        if (at < present->count && bytes_equal (present->items[at].name, name))
            count = present->items[at].count;
        else if (name.size > 0 && ++fields > LIMIT_FIELDS_COUNT)
            continue;
        s_plan_field (s_field (entries, i), count, now_ms);
    }
}

static change_t s_change (const entry_t *entry, uint64_t now_ms)
{
    change_t change = {0};
    uint32_t ttl_s = entry_ttl_s (entry, now_ms);
    GIVE (change, &change, op, bytes_text (entry->is_count ? "add" : "put"));
    if (entry->field.size > 0)
        GIVE (change, &change, field, bytes_lend (entry->field));
    if (entry->is_count)
        GIVE (change, &change, amount, entry->amount);
    else
        GIVE (change, &change, value, bytes_lend (entry->value));
    if (ttl_s > 0)
        GIVE (change, &change, ttl, ttl_s);
    return change;
}

change_list_t entry_batch_next (entries_t *entries, size_t room_bytes, uint64_t now_ms)
{
    change_list_t changes = {0};
    const entry_t *last = NULL;
    size_t bytes = 0;
    for (entry_t *entry = entries->items; entry < entries->items + entries->count; entry++) {
        if (entry->batch == ENTRY_SENT)
            entry->batch = ENTRY_WRITTEN;
        if (entry->batch != ENTRY_DUE ||
            (last && !entry->is_count && bytes_equal (last->field, entry->field)))
            continue;
        bytes += entry->field.size + entry->value.size + CHANGE_BYTES;
        if (last && (bytes > room_bytes || changes.count == CHANGES_COUNT))
            continue;
        changes.items = memory_grow (changes.items, changes.count, sizeof *changes.items);
        changes.items[changes.count++] = s_change (entry, now_ms);
        entry->batch = ENTRY_SENT;
        last = entry;
    }
    return changes;
}

void entry_batch_cancel (entries_t *entries)
{
    for (size_t i = 0; i < entries->count;) {
        entries_t field = s_field (entries, i);
        bool open = false;
        for (size_t k = 0; k < field.count; k++)
            open = open || field.items[k].batch == ENTRY_DUE || field.items[k].batch == ENTRY_SENT;
        for (size_t k = 0; k < field.count && open; k++)
            field.items[k].batch = ENTRY_SINGLE;
        i += field.count;
    }
}
