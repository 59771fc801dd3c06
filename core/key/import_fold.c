/*  import_fold.c - see import_fold.h. */
#include "import_fold.h"

#include "counter_fold.h"

/*  In these functions, a side is the versions of one field with the context of its key. */

const sibling_t *import_fold_find (const object_t *field, const sibling_t *fold)
{
    for (size_t i = 0; i < field->siblings.count; i++)
        if (sibling_is (&field->siblings.items[i], KIND_FOLD) &&
            bytes_equal (field->siblings.items[i].value, fold->value))
            return &field->siblings.items[i];
    return NULL;
}

/*  Whether a share of this kind has the origin of that one. */
static bool s_has_origin (const object_t *side, sibling_kind_t kind, const sibling_t *share)
{
    for (size_t i = 0; i < side->siblings.count; i++)
        if (sibling_is (&side->siblings.items[i], kind) &&
            context_compare_dots (version_share (&side->siblings.items[i]).origin,
                                  version_share (share).origin) == 0)
            return true;
    return false;
}

/*  Carries out the file's plans that the cluster has carried out. Their parts are zeroed. */
static void s_catch_up (const object_t *present, object_t *filed)
{
    sibling_t *first = filed->siblings.items, *end = first + filed->siblings.count;
    for (sibling_t *plan = first; plan < end; plan++) {
        const sibling_t *fold =
            sibling_is (plan, KIND_FOLD_PLAN) ? import_fold_find (present, plan) : NULL;
        if (fold == NULL)
            continue;
        plan->flags = fold->flags;
        plan->put_id = bytes_lend (fold->put_id);
        for (sibling_t *part = first; part < end; part++)
            if (sibling_is (part, KINDS_COUNTED) && counter_fold_names (fold, part->dot.actor))
                *part = (sibling_t){0};
    }
}

/*  A fold of the cluster that the file neither has nor has replaced, or NULL. */
static const sibling_t *s_unknown_fold (const object_t *present, const object_t *filed)
{
    for (size_t i = 0; i < present->siblings.count; i++) {
        const sibling_t *fold = &present->siblings.items[i];
        if (sibling_is (fold, KIND_FOLD) && !object_covers (&filed->context, fold) &&
            !import_fold_find (filed, fold))
            return fold;
    }
    return NULL;
}

/*  Whether the file has an earlier state of the count with that fold. */
static bool s_is_earlier (const object_t *present, const object_t *filed, const sibling_t *fold)
{
    for (size_t i = 0; i < filed->siblings.count; i++) {
        const sibling_t *share = &filed->siblings.items[i];
        if (sibling_is (share, KINDS_COUNTED) && !object_covers (&present->context, share) &&
            share->hlc >= fold->hlc)
            return false;
    }
    return s_has_origin (filed, KIND_SHARE, fold) || s_has_origin (filed, KIND_FOLD, fold);
}

/*  Whether a fold of the file may hold a share of the cluster that the merge keeps. */
static bool s_may_hold (const object_t *present, const object_t *filed, const sibling_t *fold)
{
    if (!sibling_is (fold, KIND_FOLD) || import_fold_find (present, fold))
        return false;
    for (size_t i = 0; i < present->siblings.count; i++) {
        const sibling_t *share = &present->siblings.items[i];
        if (!sibling_is (share, KIND_SHARE) || object_covers (&filed->context, share))
            continue;
        dot_t origin = version_share (share).origin;
        bool separate = s_has_origin (filed, KIND_SHARE, share);
        if (!separate && (share->hlc < fold->hlc || counter_fold_names (fold, origin.actor) ||
                          (origin.counter > 0 && context_covers (&filed->context, origin))))
            return true;
    }
    return false;
}

static void s_except (const object_t *side, context_t *context)
{
    for (size_t i = 0; i < side->siblings.count; i++)
        if (sibling_is (&side->siblings.items[i], KINDS_OF_COUNTERS))
            context_except_in (context, side->siblings.items[i].field, side->siblings.items[i].dot);
}

/*  Zeroes the versions that are left out. Returns whether that may lose adds. */
static bool s_settle (const object_t *present, object_t *filed)
{
    s_catch_up (present, filed);
    const sibling_t *unknown = s_unknown_fold (present, filed);
    bool lost = unknown && !s_is_earlier (present, filed, unknown);
    for (size_t i = 0; i < filed->siblings.count && !unknown && !lost; i++)
        lost = s_may_hold (present, filed, &filed->siblings.items[i]);
    if (!unknown && !lost)
        return false;
    s_except (present, &filed->context);
    if (lost)
        s_except (filed, &filed->context);
    for (size_t i = 0; i < filed->siblings.count; i++)
        if (sibling_is (&filed->siblings.items[i], KINDS_OF_COUNTERS))
            filed->siblings.items[i] = (sibling_t){0};
    return lost;
}

void import_fold_settle (const state_draft_t *present, object_t *filed, import_fold_lost_fn *lost,
                         void *argument)
{
    if (!object_has (filed, KINDS_COUNTED) ||
        (!object_has (present->base, KIND_FOLD | KIND_FOLD_PLAN) &&
         !object_has (filed, KIND_FOLD | KIND_FOLD_PLAN)))
        return;
    state_draft_t sorted;
    state_draft_init (&sorted, filed, present->limits, 0);
    filed->siblings.count = 0;
    for (size_t i = 0; i < sorted.sorted.count;) {
        bytes_t name = sorted.sorted.items[i].field;
        object_t here = {.context = present->base->context,
                         .siblings = state_draft_field (present, name).siblings};
        sibling_list_t versions = state_draft_field (&sorted, name).siblings;
        object_t there = {
            .context = filed->context,
            .siblings = {filed->siblings.items + filed->siblings.count, versions.count}};
        for (size_t k = 0; k < versions.count; k++)
            there.siblings.items[k] = versions.items[k];
        if (object_has (&there, KINDS_COUNTED) && s_settle (&here, &there))
            lost (argument, name);
        filed->context = there.context;
        for (size_t k = 0; k < versions.count; k++)
            if (there.siblings.items[k].dot.counter > 0)
                filed->siblings.items[filed->siblings.count++] = there.siblings.items[k];
        i += versions.count;
    }
    state_draft_clear (&sorted);
    object_sort (&filed->siblings);
}
