/*  import_end.c - see import_end.h. */
#include "import_end.h"

#include "actors/coordinator/values.h"
#include "core/key_end.h"

void import_end_settle (const object_t *side, const object_t *other, uint64_t wall_ms,
                        object_t *result)
{
    object_merge (side, &(object_t){0}, result);
    if (!key_end_is_over (side, wall_ms))
        return;
    const sibling_t *end = key_end_find (side), *rival = key_end_find (other);
    bool outdated = rival && rival->hlc > end->hlc && !object_covers (&side->context, rival);
    bool renewed =
        !key_end_is_over (other, wall_ms) && (object_covers (&other->context, end) || outdated);
    size_t kept = 0;
    for (size_t i = 0; i < result->siblings.count; i++) {
        sibling_t version = result->siblings.items[i];
        if ((version.flags & SIBLING_MARK) ||
            (renewed && object_covers (&other->context, &version)))
            result->siblings.items[kept++] = version;
        else if (version.flags & SIBLING_LATEST) {
            key_end_empty (&version);
            result->siblings.items[kept++] = version;
        }
    }
    result->siblings.count = kept;
}

bool import_end_has_content (const object_t *merged, const context_t *seen, uint64_t wall_ms)
{
    for (size_t i = 0; i < merged->siblings.count; i++) {
        const sibling_t *version = &merged->siblings.items[i];
        dot_t named = context_id_as_dot (version->put_id);
        bool extends = !(version->flags & SIBLING_SHARE) && named.counter > 0 &&
                       context_covers_in (&merged->context, version->field, named);
        if (!(version->flags & SIBLING_DELETED) &&
            (version->ends == 0 || version->ends > wall_ms) &&
            (!seen || !(extends || object_covers (seen, version))))
            return true;
    }
    return false;
}

const object_t *import_end_choose (const object_t *present, const object_t *filed,
                                   const object_t *merged, bool revive, uint64_t wall_ms)
{
    if (values_none (filed, NULL, wall_ms))
        return present;
    if (values_none (present, NULL, wall_ms))
        return filed;
    uint64_t present_ms = key_end_time (present), filed_ms = key_end_time (filed);
    uint64_t merged_ms = key_end_time (merged);
    if (filed_ms <= present_ms)
        return merged_ms == filed_ms && !import_end_has_content (merged, &filed->context, wall_ms)
                   ? filed
                   : present;
    /* The cluster's end may have come back from an older file. */
    const sibling_t *end = key_end_find (filed);
    bool newer = revive && end && end->hlc > key_end_find (present)->hlc;
    return merged_ms != present_ms || newer ? filed : present;
}

void import_end_set (draft_t *next, const object_t *chosen)
{
    if (key_end_time (next->base) == key_end_time (chosen))
        return;
    const sibling_t *end = key_end_find (chosen);
    sibling_list_t own = draft_field (next, bytes_view (NULL, 0)).siblings;
    for (size_t i = 0; i < own.count; i++)
        if (end && context_compare_dots (own.items[i].dot, end->dot) == 0)
            end = NULL;
        else if (own.items[i].flags & SIBLING_END)
            draft_drop (next, &own.items[i]);
    if (end) /* with its old time, so that a client's renewal meanwhile wins */
        draft_add (next, key_end_make ((dot_t){0}, end->hlc, key_end_time (chosen)));
}
