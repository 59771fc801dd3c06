/*  state_draft.c - see state_draft.h. */
#include "state_draft.h"

#include <stdlib.h>

#include "field_index.h"
#include "core/hash.h"
#include "key_expiry.h"
#include "counter_mark.h"
#include "messages/memory.h"

/* A node takes requests of 1 MiB more than limits/value (protocol.md, Transport). These say
 * how much of that a state may use, and how much its siblings; the rest is for the context. */
constexpr uint64_t STATE_SPARE_BYTES = 1024 * 1024 - 4096;
constexpr uint64_t SIBLINGS_SPARE_BYTES = 512 * 1024;
constexpr uint64_t SIBLING_BYTES = 80; /* at most, beside its value and its field */

state_draft_limits_t state_draft_limits (const ping_reply_t *pong)
{
    return (state_draft_limits_t){.value_bytes =
                                      pong->value_limit ? pong->value_limit : LIMIT_VALUE_BYTES,
                                  .siblings_count = SIZE_MAX};
}

void state_draft_limits_learn (state_draft_limits_t *self, uint64_t limit)
{
    if (limit > 0 && limit < self->siblings_count)
        self->siblings_count = limit;
}

void state_draft_parts_clear (state_draft_parts_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        bytes_clear (&self->items[i]);
    free (self->items);
    *self = (state_draft_parts_t){0};
}

/*  A list that borrows the siblings of another, and has room for `more`. */
static sibling_list_t s_lend (const sibling_list_t *list, size_t more)
{
    sibling_list_t lent = {.items = memory_new (list->count + more, sizeof (sibling_t))};
    for (; lent.count < list->count; lent.count++)
        lent.items[lent.count] = object_lend (&list->items[lent.count]);
    return lent;
}

void state_draft_init (state_draft_t *self, const object_t *base, state_draft_limits_t limits,
                       uint64_t wall_ms)
{
    object_t live;
    object_expire (base, wall_ms, &live);
    *self = (state_draft_t){.limits = limits,
                            .base = base,
                            .sorted = field_index_sort (base),
                            .dropped = memory_new (base->siblings.count, sizeof (bool)),
                            .wall_ms = wall_ms,
                            .fields = object_fields (&live, &(size_t){0}),
                            .bytes = object_value_bytes (&live)};
    object_clear (&live);
}

void state_draft_clear (state_draft_t *self)
{
    for (size_t i = 0; i < self->added.count; i++)
        codec_clear (&sibling_schema, &self->added.items[i]);
    free (self->added.items);
    free (self->sorted.items);
    free (self->dropped);
    *self = (state_draft_t){0};
}

void state_draft_rebase (state_draft_t *self, const object_t *base)
{
    state_draft_t old = *self;
    state_draft_init (self, base, old.limits, old.wall_ms);
    self->added = old.added;
    self->salt = old.salt;
    old.added = (sibling_list_t){0};
    state_draft_clear (&old);
}

object_t state_draft_field (const state_draft_t *self, bytes_t field)
{
    return (object_t){.siblings = field_index_range (self->sorted, field)};
}

void state_draft_drop (state_draft_t *self, const sibling_t *sibling)
{
    bool *dropped = &self->dropped[sibling - self->sorted.items];
    bool expired = sibling->ends > 0 && sibling->ends <= self->wall_ms;
    self->bytes -= *dropped || expired ? 0 : sibling->value.size;
    *dropped = true;
}

static bool s_is_new_field (const state_draft_t *self, bytes_t field)
{
    const sibling_list_t *added = &self->added;
    object_t versions = state_draft_field (self, field);
    return field.size > 0 && key_expiry_last (&versions, NULL) <= self->wall_ms &&
           (added->count == 0 || !bytes_equal (added->items[added->count - 1].field, field));
}

void state_draft_add (state_draft_t *self, sibling_t sibling)
{
    self->fields += s_is_new_field (self, sibling.field);
    self->bytes += sibling.value.size;
    self->added.items = memory_grow (self->added.items, self->added.count, sizeof sibling);
    self->added.items[self->added.count++] = sibling;
}

status_t state_draft_check (const state_draft_t *self, bytes_t field, size_t siblings,
                            uint64_t bytes)
{
    if (self->fields >= LIMIT_FIELDS_COUNT && s_is_new_field (self, field))
        return STATUS_TOO_LARGE;
    /* A put may add one value to a key that is just below its limit. */
    bool full = bytes > (LIMIT_SIBLINGS_VALUES + 1) * self->limits.value_bytes;
    return full || siblings > self->limits.siblings_count ? STATUS_TOO_MANY_SIBLINGS : STATUS_OK;
}

/* ---- requests ---- */

static bool s_is_unseen (const sibling_list_t *added, uint64_t actor, const context_t *context)
{
    for (size_t i = 0; i < added->count; i++) {
        uint64_t own = actor + added->items[i].dot.actor;
        if (own == 0 || context_reach (context, own) > 0)
            return false;
    }
    return true;
}

/*  Gives the added versions their dots, under actors that the context has not seen. */
static void s_mint (sibling_list_t *added, uint64_t salt, context_t *context)
{
    sibling_t *end = added->items + added->count;
    uint64_t counter = 0;
    for (sibling_t *version = added->items; version < end; version++) {
        bool share = sibling_is (version, KINDS_COUNTED);
        if (!share || version->dot.counter == 0)
            version->dot = (dot_t){.counter = ++counter};
        salt = share ? 0 : salt;
    }
    bytes_t content = object_encode (&(object_t){.siblings = *added});
    uint64_t actor = hash_bytes (content) ^ salt;
    bytes_clear (&content);
    while (!s_is_unseen (added, actor, context))
        actor++;
    object_sort (added);
    for (sibling_t *version = added->items; version < end; version++) {
        version->dot.actor += actor;
        context_add (context, version->dot);
        if (!sibling_is (version, KIND_MARK))
            continue;
        read_share_t read = counter_share_read (version);
        read.dot.actor += actor;
        bytes_clear (&version->value);
        version->value = counter_mark_make (&read, version->dot, version->hlc).value;
    }
}

/*  Moves as many siblings as one request may have from `left`, which is sorted by field. */
static sibling_list_t s_take_part (const state_draft_t *self, sibling_list_t *left)
{
    sibling_list_t part = {.items = memory_new (left->count, sizeof (sibling_t))};
    size_t kept = 0, fields = 0, crowd = 0;
    uint64_t room = self->limits.value_bytes + SIBLINGS_SPARE_BYTES;
    for (size_t i = 0; i < left->count; i++) {
        sibling_t sibling = left->items[i];
        if (sibling.value.size > self->limits.value_bytes)
            continue; /* the cluster has it from the time of a higher limit */
        bool same = part.count > 0 && bytes_equal (part.items[part.count - 1].field, sibling.field);
        uint64_t size = sibling.value.size + sibling.field.size + SIBLING_BYTES;
        bool counts = !sibling_is (&sibling, KIND_MARK | KIND_EXPIRY); /* for limits/siblings */
        bool full =
            same ? counts && crowd >= self->limits.siblings_count : fields >= LIMIT_FIELDS_COUNT;
        if (full || size > room) {
            left->items[kept++] = sibling;
            continue;
        }
        part.items[part.count++] = sibling;
        room -= size;
        crowd = (same ? crowd : 0) + counts;
        fields += !same && sibling.field.size > 0;
    }
    left->count = kept;
    object_sort (&part);
    return part;
}

/*  Takes the siblings of `other` that the part lacks out of its context, so that they stay. */
static void s_spare (object_t *part, const object_t *other)
{
    for (size_t i = 0; i < other->siblings.count; i++) {
        const sibling_t *sibling = &other->siblings.items[i];
        if (object_at (part, sibling->dot) == NULL)
            context_except_in (&part->context, sibling->field, sibling->dot);
    }
}

static int s_split (const state_draft_t *self, const object_t *whole, const object_t *present,
                    state_draft_parts_t *parts)
{
    sibling_list_t left = field_index_sort (whole);
    bool fits;
    do {
        object_t part = {.siblings = s_take_part (self, &left)};
        codec_copy (&context_schema, &whole->context, &part.context);
        s_spare (&part, whole);
        if (left.count > 0) /* an import that stops here has removed nothing */
            s_spare (&part, present);
        fits = object_fits (&part);
        if (fits) {
            bytes_t state = object_encode (&part);
            parts->items = memory_grow (parts->items, parts->count, sizeof state);
            parts->items[parts->count++] = state;
            fits = state.size <= self->limits.value_bytes + STATE_SPARE_BYTES;
        }
        object_clear (&part);
    } while (fits && left.count > 0);
    free (left.items);
    if (!fits)
        state_draft_parts_clear (parts);
    return fits ? 0 : -1;
}

int state_draft_finish (state_draft_t *self, const object_t *present, state_draft_parts_t *parts)
{
    *parts = (state_draft_parts_t){0};
    if (!object_fits (&(object_t){.siblings = self->added}))
        return -1;
    object_t whole = {0};
    codec_copy (&context_schema, &self->base->context, &whole.context);
    if (self->added.count > 0)
        s_mint (&self->added, self->salt, &whole.context);
    whole.siblings = s_lend (&self->added, self->sorted.count);
    for (size_t i = 0; i < self->sorted.count; i++)
        if (!self->dropped[i])
            whole.siblings.items[whole.siblings.count++] = self->sorted.items[i];
    object_sort (&whole.siblings);
    int rc = object_fits (&whole) ? 0 : -1;
    if (rc == 0 && !codec_equal (&object_schema, &whole, present))
        rc = s_split (self, &whole, present, parts);
    object_clear (&whole);
    return rc;
}
