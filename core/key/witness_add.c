/*  witness_add.c - gives a state or a context its witnesses; see witness.h. */
#include "witness.h"

#include "messages/memory.h"

bytes_t witness_add (bytes_t state, bytes_t put_id, const bytes_t *field, context_t *reply)
{
    object_t object;
    if (object_decode (state, &object) != 0)
        return bytes_view (NULL, 0);
    sibling_list_t *siblings = &object.siblings;
    size_t count = siblings->count;
    context_t own = {0}, joined;
    siblings->items = memory_resize (siblings->items, 2 * count + 1, sizeof (sibling_t));
    for (size_t i = 0; i < count; i++) {
        const sibling_t *value = &siblings->items[i];
        if (!witness_applies (value) || !bytes_equal (value->put_id, put_id) ||
            (field != NULL && !bytes_equal (value->field, *field)))
            continue;
        dot_t dot = witness_dot (put_id, value->field);
        if (!context_covers_in (&object.context, value->field, dot) && !context_covers (&own, dot))
            siblings->items[siblings->count++] =
                (sibling_t){.dot = dot, .flags = WITNESS_FLAGS, .field = bytes_lend (value->field)};
        context_add (&own, dot);
        if (siblings->count > count && own.vv.count > WITNESS_ENTRIES_COUNT)
            break; /* The witnesses cannot fit into the context. */
    }
    object_sort (siblings);
    context_join (&object.context, &own, &joined);
    context_clear (&object.context);
    object.context = joined;
    bool grows = siblings->count > count;
    bool fits = !grows || (joined.vv.count <= WITNESS_ENTRIES_COUNT && object_fits (&object));
    bytes_t result = grows && fits ? object_encode (&object) : bytes_view (NULL, 0);
    if (fits) {
        context_join (reply, &own, &joined);
        context_clear (reply);
        *reply = joined;
    }
    context_clear (&own);
    object_clear (&object);
    return result;
}

void witness_presume (const object_t *object, context_t *context)
{
    context_t presumed = {0};
    for (size_t i = 0; i < object->siblings.count &&
                       object->context.vv.count + presumed.vv.count < LIMIT_IDLE_COUNT;
         i++) {
        const sibling_t *value = &object->siblings.items[i];
        if (witness_applies (value))
            context_add (&presumed, witness_dot (value->put_id, value->field));
    }
    context_join (&object->context, &presumed, context);
    context_clear (&presumed);
}

void witness_presume_removed (const object_t *local, bytes_t put_id, object_t *result)
{
    context_t presumed = {0}, joined;
    size_t entries = result->context.vv.count;
    for (size_t i = 0; i < local->siblings.count && entries < WITNESS_REMOVED_COUNT; i++) {
        const sibling_t *value = &local->siblings.items[i];
        if (!witness_applies (value) || object_at (result, value->dot) != NULL)
            continue;
        entries++; /* Values that are left out count too, which bounds the searches. */
        if (object_find_put (result, value->field, put_id, 0) == NULL)
            context_add (&presumed, witness_dot (value->put_id, value->field));
    }
    if (presumed.vv.count == 0)
        return;
    context_join (&result->context, &presumed, &joined);
    context_clear (&result->context);
    result->context = joined;
    context_clear (&presumed);
}

static void s_strip (dot_list_t *dots)
{
    size_t kept = 0;
    for (size_t i = 0; i < dots->count; i++)
        if (!sibling_is_witness_dot (dots->items[i]))
            dots->items[kept++] = dots->items[i];
    dots->count = kept;
}

bool witness_meets_floor (const context_t *context, const context_t *floor)
{
    if (context_includes (context, floor))
        return true;
    context_t plain;
    codec_copy (&context_schema, floor, &plain);
    s_strip (&plain.vv);
    for (size_t i = 0; i < plain.scopes.count; i++)
        s_strip (&plain.scopes.items[i].vv);
    bool meets = context_includes (context, &plain);
    context_clear (&plain);
    return meets;
}
