/*  import_plan.c - see import_plan.h. */
#include "import_plan.h"

#include <assert.h>
#include <stdlib.h>

#include "messages/memory.h"

void import_plan_clear (import_plan_t *self)
{
    for (size_t i = 0; i < self->states_count; i++)
        bytes_clear (&self->states[i]);
    free (self->states);
    free (self->put);
    *self = (import_plan_t){0};
}

static bool s_is_latest (const object_t *object)
{
    for (size_t i = 0; i < object->siblings.count; i++)
        if (object->siblings.items[i].flags & SIBLING_LATEST)
            return true;
    return false;
}

/*  Whether the sibling's version is one of the object's. */
static bool s_has_version (const object_t *object, const sibling_t *sibling)
{
    for (size_t i = 0; i < object->siblings.count; i++)
        if (context_compare_dots (object->siblings.items[i].dot, sibling->dot) == 0)
            return true;
    return false;
}

static bool s_has_value (const object_t *object, bytes_t field, bytes_t value)
{
    for (size_t i = 0; i < object->siblings.count; i++)
        if (!(object->siblings.items[i].flags &
              (SIBLING_DELETED | SIBLING_DAMAGED | SIBLING_SHARE)) &&
            bytes_equal (object->siblings.items[i].field, field) &&
            bytes_equal (object->siblings.items[i].value, value))
            return true;
    return false;
}

/*  Adapts the file's siblings to the conflict policy that the cluster's siblings show. The node
 *  does the same (actors/coordinator/restore.c). */
static void s_adapt (const object_t *present, object_t *filed)
{
    if (object_versions (present, bytes_view (NULL, 0)) == 0) /* no sibling shows the policy */
        return;
    size_t kept = 0;
    for (size_t i = 0; i < filed->siblings.count; i++) {
        sibling_t sibling = filed->siblings.items[i];
        if (!s_is_latest (present) && (sibling.flags & SIBLING_DELETED))
            continue;
        bool latest =
            s_is_latest (present) && !(sibling.flags & SIBLING_SHARE) && sibling.field.size == 0;
        sibling.flags =
            (uint8_t) (latest ? sibling.flags | SIBLING_LATEST : sibling.flags & ~SIBLING_LATEST);
        filed->siblings.items[kept++] = sibling;
    }
    filed->siblings.count = kept;
}

/*  Merges a part of the file's state into `known`, the cluster's expected state. Queues the part if
 *  it changes the visible values or the set of replaced versions. */
static void s_send (import_plan_t *self, const object_t *part, bytes_t *known)
{
    object_t before, after;
    int rc = object_decode (*known, &before);
    assert (rc == 0); /* it was encoded here */
    object_merge (&before, part, &after);
    const sibling_t *sibling = part->siblings.count ? part->siblings.items : NULL;
    bool news = after.siblings.count < before.siblings.count ||
                !context_includes (&before.context, &part->context);
    if (sibling) { /* a duplicate of an existing value adds nothing */
        bool share = sibling->flags & SIBLING_SHARE; /* shares count even if they are equal */
        bool wins = sibling->flags & SIBLING_LATEST;
        bool twin = !share && !wins && s_has_value (&before, sibling->field, sibling->value);
        news = s_has_version (&after, sibling) && !s_has_version (&before, sibling) && !twin;
    }
    if (news && object_fits (&after)) {
        self->states = memory_grow (self->states, self->states_count, sizeof *self->states);
        self->states[self->states_count++] = object_encode (part);
        self->gained += sibling && !(sibling->flags & SIBLING_DELETED) &&
                        !s_has_value (&before, sibling->field, sibling->value);
        self->deletes = self->deletes || (object_live (&before) > 0 && object_live (&after) == 0);
        bytes_t merged = object_encode (&after);
        object_clear (&after);
        object_clear (&before);
        bytes_clear (known);
        *known = merged;
        return;
    }
    object_clear (&after);
    object_clear (&before);
}

/*  Sends each sibling separately, with the file's context of replaced versions. Without siblings,
 *  sends that context alone. */
static void s_merge (import_plan_t *self, const object_t *filed, bytes_t *known)
{
    context_t replaced;
    codec_copy (&context_schema, &filed->context, &replaced);
    for (size_t i = 0; i < filed->siblings.count; i++)
        context_except_in (&replaced, filed->siblings.items[i].field, filed->siblings.items[i].dot);
    for (size_t i = 0; i < filed->siblings.count; i++) {
        object_t part = {.siblings = {&filed->siblings.items[i], 1}};
        codec_copy (&context_schema, &replaced, &part.context);
        context_add (&part.context, filed->siblings.items[i].dot);
        s_send (self, &part, known);
        context_clear (&part.context);
    }
    object_t rest = {.context = replaced};
    s_send (self, &rest, known);
    context_clear (&replaced);
}

/*  Whether to put a value anew if the merge would drop it. */
static bool s_revives (const archived_t *archived, const object_t *known, bool revive)
{
    if (archived->state.size == 0 &&
        !revive) /* without versions, only a key unknown to the cluster is safe to put */
        return known->siblings.count == 0 && known->context.vv.count == 0;
    return revive && !(s_is_latest (known) && object_live (known) > 0);
}

int import_plan_make (const archived_t *archived, bytes_t present, bool revive,
                      import_plan_t *result)
{
    object_t now, filed;
    const value_list_t *values = &archived->record.values;
    *result = (import_plan_t){.put = memory_new (values->count, sizeof (bool))};
    if (object_decode (present, &now) != 0)
        return -1;
    if (object_decode (archived->state, &filed) != 0) {
        object_clear (&now);
        return -1;
    }
    s_adapt (&now, &filed);
    bytes_t known = object_encode (&now);
    object_clear (&now);
    if (archived->state.size > 0)
        s_merge (result, &filed, &known);
    object_clear (&filed);
    int rc = object_decode (known, &now);
    assert (rc == 0);
    for (size_t i = 0; i < values->count; i++) {
        if (s_has_value (&now, archived_field (archived, i), values->items[i].bytes))
            continue;
        uint32_t ttl;
        if (!archived_ttl (archived, i, &ttl)) /* expired, or a share of a count */
            continue;
        result->put[i] = s_revives (archived, &now, revive);
        result->newer = result->newer || !result->put[i];
    }
    object_clear (&now);
    bytes_clear (&known);
    return 0;
}

void import_plan_replace (const archived_t *archived, import_plan_t *result)
{
    size_t count = archived->record.values.count;
    *result = (import_plan_t){.put = memory_new (count, sizeof (bool))};
    for (size_t i = 0; i < count; i++)
        result->put[i] = archived_ttl (archived, i, &(uint32_t){0});
}
