/*  key_expiry.c - see key_expiry.h. */
#include "key_expiry.h"

#include "messages/memory.h"
#include "messages/minmax.h"
#include "witness.h"

void key_expiry_collect (const object_t *object, key_expiries_t *ends)
{
    ends->count = 0;
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *end = &object->siblings.items[i];
        if (!sibling_is (end, KIND_EXPIRY))
            continue;
        size_t at = ends->count;
        ends->count += ends->count < KEY_EXPIRIES_COUNT;
        /* They are sorted by dot, so of equal clocks the later dot wins. */
        for (; at > 0 && ends->items[at - 1]->hlc <= end->hlc; at--)
            if (at < KEY_EXPIRIES_COUNT)
                ends->items[at] = ends->items[at - 1];
        if (at < KEY_EXPIRIES_COUNT)
            ends->items[at] = end;
    }
}

uint64_t key_expiry_read (const sibling_t *end)
{
    return version_expiry (end).expiry_ms;
}

uint64_t key_expiry_of (const key_expiries_t *ends, const sibling_t *version)
{
    uint64_t noted_ms = version_times (version).noted_key_ms, ends_ms = noted_ms;
    for (size_t i = ends->count; i-- > 0;) {
        const sibling_t *end = ends->items[i];
        uint64_t its_ms = key_expiry_read (end);
        if (end->hlc < version->hlc) /* It applies to writes made before it passes. */
            ends_ms = version->hlc >> 16 < its_ms ? its_ms : noted_ms;
        else if (end->hlc >> 16 < ends_ms || version_expiry (end).since_hlc <= version->hlc)
            ends_ms = its_ms; /* a timely renewal */
    }
    return ends_ms;
}

uint64_t key_expiry_visible_until (const key_expiries_t *ends, const sibling_t *version)
{
    uint64_t key_ms = key_expiry_of (ends, version), own_ms = version_times (version).own_ms;
    return MIN_OF (own_ms, key_ms);
}

bool key_expiry_any (const object_t *object)
{
    for (size_t i = 0; i < object->siblings.count; i++)
        if (sibling_is (&object->siblings.items[i], KIND_EXPIRY) ||
            object->siblings.items[i].note > 0)
            return true;
    return false;
}

const sibling_t *key_expiry_find (const object_t *object)
{
    key_expiries_t ends;
    key_expiry_collect (object, &ends);
    return ends.count > 0 ? ends.items[0] : NULL;
}

/*  Finds the min and max key_expiry_of over all values and shares. If there are none, min > max. */
static void s_span (const object_t *object, uint64_t *first_ms, uint64_t *last_ms)
{
    key_expiries_t ends;
    key_expiry_collect (object, &ends);
    *first_ms = UINT64_MAX;
    *last_ms = 0;
    for (size_t i = 0; i < object->siblings.count; i++) {
        if (!sibling_is (&object->siblings.items[i], KINDS_LIVE))
            continue;
        uint64_t its_ms = key_expiry_of (&ends, &object->siblings.items[i]);
        *first_ms = MIN_OF (its_ms, *first_ms);
        *last_ms = MAX_OF (its_ms, *last_ms);
    }
}

uint64_t key_expiry_first (const object_t *object)
{
    uint64_t first_ms = UINT64_MAX, last_ms;
    if (key_expiry_any (object))
        s_span (object, &first_ms, &last_ms);
    return first_ms;
}

uint64_t key_expiry_time (const object_t *object)
{
    uint64_t first_ms, last_ms;
    s_span (object, &first_ms, &last_ms);
    if (first_ms <= last_ms)
        return last_ms;
    const sibling_t *newest = key_expiry_find (object);
    return newest != NULL ? key_expiry_read (newest) : UINT64_MAX;
}

uint64_t key_expiry_last (const object_t *object, const bytes_t *field)
{
    key_expiries_t ends;
    uint64_t last_ms = 0;
    key_expiry_collect (object, &ends);
    for (size_t i = 0; i < object->siblings.count && last_ms < UINT64_MAX; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        bool meant = field == NULL || bytes_equal (sibling->field, *field) ||
                     sibling_is (sibling, KIND_DAMAGE);
        uint64_t ends_ms = meant && sibling_is (sibling, KINDS_LIVE)
                               ? key_expiry_visible_until (&ends, sibling)
                               : 0;
        last_ms = MAX_OF (ends_ms, last_ms);
    }
    return last_ms;
}

bool key_expiry_falls_between (const object_t *object, uint64_t first_ms, uint64_t last_ms)
{
    key_expiries_t ends;
    key_expiry_collect (object, &ends);
    for (size_t i = 0; i < object->siblings.count && first_ms < last_ms; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        uint64_t ends_ms =
            sibling_is (sibling, KINDS_LIVE) ? key_expiry_visible_until (&ends, sibling) : 0;
        if (first_ms < ends_ms && ends_ms <= last_ms)
            return true;
    }
    return false;
}

bool key_expiry_is_over (const object_t *object, uint64_t wall_ms)
{
    return key_expiry_last (object, NULL) <= wall_ms && key_expiry_time (object) < UINT64_MAX;
}

sibling_t key_expiry_make (dot_t dot, uint64_t hlc, uint64_t ends_ms)
{
    uint8_t value[EXPIRY_BYTES];
    bytes_write_number (value, ends_ms, sizeof value);
    return (sibling_t){.dot = dot,
                       .hlc = hlc,
                       .flags = SIBLING_EXPIRY | SIBLING_DELETED,
                       .value = bytes_copy (value, sizeof value)};
}

/* ---- removal ---- */

void key_expiry_empty (sibling_t *version)
{
    version->flags |= SIBLING_DELETED | SIBLING_RENEWED;
    version->value = bytes_view (NULL, 0);
    version->ends = version->note = 0;
}

void key_expiry_drop (const object_t *object, object_drops_fn *drops, const void *argument,
                      object_t *result)
{
    *result = ballot_keep (object);
    codec_copy (&context_schema, &object->context, &result->context);
    result->siblings.items = memory_new (object->siblings.count, sizeof (sibling_t));
    for (size_t i = 0; i < object->siblings.count; i++) {
        sibling_t sibling = object_lend (&object->siblings.items[i]);
        bool gone = drops (&sibling, argument);
        if (gone)
            key_expiry_empty (&sibling);
        if (!gone || sibling_is_latest (&sibling))
            result->siblings.items[result->siblings.count++] = sibling;
    }
}

static bool s_is_covered (const sibling_t *sibling, const void *context)
{
    return object_covers (context, sibling);
}

void key_expiry_remove (const object_t *object, const context_t *context, object_t *result)
{
    key_expiry_drop (object, s_is_covered, context, result);
    context_clear (&result->context);
    context_join (&object->context, context, &result->context);
    witness_filter (result);
}

typedef struct {
    key_expiries_t ends;
    uint64_t wall_ms;
    bool all;
} expiring_t;

static bool s_has_expired (const sibling_t *sibling, const void *argument)
{
    const expiring_t *self = argument;
    return self->all || (sibling_is (sibling, KINDS_LIVE) &&
                         key_expiry_of (&self->ends, sibling) <= self->wall_ms);
}

void key_expiry_expire (const object_t *object, uint64_t wall_ms, object_t *result)
{
    expiring_t expiring = {.wall_ms = wall_ms, .all = key_expiry_time (object) <= wall_ms};
    key_expiry_collect (object, &expiring.ends);
    key_expiry_drop (object, s_has_expired, &expiring, result);
}
