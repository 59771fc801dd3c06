/*  key_end.c - see key_end.h. */
#include "key_end.h"

const sibling_t *key_end_find (const object_t *object)
{
    const sibling_t *newest = NULL;
    for (size_t i = 0; i < object->siblings.count; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        /* They are sorted by dot, so of equal clocks the later dot wins. */
        if ((sibling->flags & SIBLING_END) && (newest == NULL || sibling->hlc >= newest->hlc))
            newest = sibling;
    }
    return newest;
}

uint64_t key_end_time (const object_t *object)
{
    const sibling_t *newest = key_end_find (object);
    return newest != NULL ? bytes_read_number (newest->value.data, END_BYTES) : UINT64_MAX;
}

uint64_t key_end_last (const object_t *object, const bytes_t *field)
{
    uint64_t last_ms = 0, key_ms = key_end_time (object);
    for (size_t i = 0; i < object->siblings.count && last_ms < key_ms; i++) {
        const sibling_t *sibling = &object->siblings.items[i];
        uint64_t ends_ms = sibling->ends > 0 ? sibling->ends : UINT64_MAX;
        bool meant = field == NULL || bytes_equal (sibling->field, *field) ||
                     (sibling->flags & SIBLING_DAMAGED);
        if (meant && !(sibling->flags & SIBLING_DELETED) && ends_ms > last_ms)
            last_ms = ends_ms;
    }
    return last_ms < key_ms ? last_ms : key_ms;
}

bool key_end_is_over (const object_t *object, uint64_t wall_ms)
{
    return key_end_time (object) < UINT64_MAX && key_end_last (object, NULL) <= wall_ms;
}

sibling_t key_end_make (dot_t dot, uint64_t hlc, uint64_t ends_ms)
{
    uint8_t value[END_BYTES];
    bytes_write_number (value, ends_ms, sizeof value);
    return (sibling_t){.dot = dot,
                       .hlc = hlc,
                       .flags = SIBLING_END | SIBLING_DELETED,
                       .value = bytes_copy (value, sizeof value)};
}

void key_end_empty (sibling_t *version)
{
    version->flags |= SIBLING_DELETED | SIBLING_RENEWED;
    version->value = bytes_view (NULL, 0);
    version->ends = 0;
}

static bool s_is_removed (const sibling_t *sibling, const void *context)
{
    return !(sibling->flags & SIBLING_LATEST) && object_covers (context, sibling);
}

void key_end_remove (const object_t *object, const context_t *context, object_t *result)
{
    *result = (object_t){0};
    context_join (&object->context, context, &result->context);
    object_keep (object, s_is_removed, context, &result->siblings);
    for (size_t i = 0; i < result->siblings.count; i++)
        if (object_covers (context, &result->siblings.items[i]))
            key_end_empty (&result->siblings.items[i]);
}
