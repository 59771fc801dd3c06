/*  batch.c - see batch.h. */
#include "batch.h"

#include "core/hlc.h"
#include "core/share.h"
#include "timestamp.h"

#define FIELDS_LEAST 8u
#define TEXT_ACTOR 0u /* in the origin of the share that text imports keep; no replica has it */

typedef struct {
    draft_t draft;
    uint64_t wall_ms;
    uint64_t hlc; /* of the new versions */
} batch_t;

/*  The entries of the field that begins at `first`. */
static entries_t s_field (const entries_t *entries, size_t first)
{
    entries_t field = {.items = entries->items + first, .count = 1};
    while (first + field.count < entries->count &&
           bytes_equal (field.items[field.count].field, field.items[0].field))
        field.count++;
    return field;
}

bool batch_is_due (const entries_t *entries)
{
    size_t fields = 0;
    for (size_t i = 0; i < entries->count; i += s_field (entries, i).count)
        fields++;
    return fields >= FIELDS_LEAST;
}

void batch_cancel (entries_t *entries)
{
    for (size_t i = 0; i < entries->count; i++)
        entries->items[i].batched = false;
}

static bool s_is_live_value (const batch_t *self, const entry_t *entry)
{
    return !entry->is_count && (entry->expires_ms == 0 || entry->expires_ms > self->wall_ms);
}

/*  Makes the count that of the entry. `old` has the field's versions that stay. */
static void s_set_count (batch_t *self, const object_t *old, const entry_t *entry)
{
    int64_t sum, others = 0;
    if (share_sum (old, entry->field, &sum) && sum == entry->count)
        return;
    /* The shares of replicas stay, because a replica that adds meanwhile brings its share back. */
    const sibling_t *own = NULL;
    for (size_t i = 0; i < old->siblings.count; i++) {
        const sibling_t *share = &old->siblings.items[i];
        if (!own && (share->flags & SIBLING_SHARE) && share_origin (share).actor == TEXT_ACTOR)
            own = share;
        else
            share_take (share, &others);
    }
    if (own)
        draft_drop (&self->draft, own);
    dot_t origin = own ? share_origin (own) : (dot_t){.actor = TEXT_ACTOR, .counter = self->hlc};
    addition_t addition = {.hlc = self->hlc,
                           .field = entry->field,
                           .amount = (int64_t) ((uint64_t) entry->count - (uint64_t) others)};
    draft_add (&self->draft, share_make (&addition, origin));
}

/*  Adds the entries of one field to the draft: all of them, or none. */
static void s_add_field (batch_t *self, entries_t field)
{
    bytes_t name = field.items[0].field;
    object_t old = draft_field (&self->draft, name);
    uint64_t bytes = self->draft.bytes - object_value_bytes (&old);
    size_t values = 0;
    for (size_t i = 0; i < field.count; i++)
        if (s_is_live_value (self, &field.items[i])) {
            values++;
            bytes += field.items[i].value.size;
        }
    if (name.size == 0 || draft_check (&self->draft, name, values, bytes) != STATUS_OK)
        return;
    for (; values > 0 && old.siblings.count > 0; old.siblings.count--)
        draft_drop (&self->draft, &old.siblings.items[old.siblings.count - 1]);
    for (size_t i = 0; i < field.count; i++) {
        entry_t *entry = &field.items[i];
        uint64_t ends = entry->ttl_s ? self->wall_ms + entry->ttl_s * 1000ull : entry->expires_ms;
        entry->batched = entry->is_count || s_is_live_value (self, entry);
        if (!entry->is_count && entry->batched)
            draft_add (&self->draft, (sibling_t){.hlc = self->hlc,
                                                 .ends = ends,
                                                 .value = bytes_lend (entry->value),
                                                 .field = bytes_lend (name)});
    }
    if (field.items[field.count - 1].is_count)
        s_set_count (self, &old, &field.items[field.count - 1]);
}

int batch_make (entries_t *entries, bytes_t present, draft_limits_t limits, draft_parts_t *parts)
{
    object_t object;
    if (object_decode (present, &object) != 0)
        return -1;
    batch_t self = {.wall_ms = timestamp_now_ms ()};
    self.hlc = hlc_next (self.wall_ms, object_hlc (&object));
    draft_init (&self.draft, &object, limits);
    for (size_t i = 0; i < entries->count; i += s_field (entries, i).count)
        s_add_field (&self, s_field (entries, i));
    if (draft_finish (&self.draft, &object, parts) != 0)
        batch_cancel (entries);
    draft_clear (&self.draft);
    object_clear (&object);
    return 0;
}
