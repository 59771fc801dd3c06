/*  object_idle.c - the entries of a context that no sibling needs; see object.h. */
#include "object.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

static int s_by_actor (const void *key, const void *sibling)
{
    uint64_t actor = *(const uint64_t *) key, other = ((const sibling_t *) sibling)->dot.actor;
    return (actor > other) - (actor < other);
}

/*  Whether the actor has a sibling. */
static bool s_needs (const object_t *object, uint64_t actor)
{
    const sibling_list_t *siblings = &object->siblings;
    return siblings->count > 0 && bsearch (&actor, siblings->items, siblings->count,
                                           sizeof (sibling_t), s_by_actor) != NULL;
}

size_t object_idle (const object_t *object)
{
    const dot_list_t *entries = &object->context.vv, *unseen = &object->context.ex;
    size_t count = 0, next = 0;
    for (size_t i = 0; i < entries->count; i++) {
        uint64_t actor = entries->items[i].actor;
        while (next < unseen->count && unseen->items[next].actor < actor)
            next++;
        bool awaits = next < unseen->count && unseen->items[next].actor == actor;
        count += !awaits && !s_needs (object, actor);
    }
    return count;
}

bool object_outlives (const object_t *object, dot_t dot)
{
    if (context_counter (&object->context, dot.actor) < dot.counter)
        return false;
    for (size_t i = 0; i < object->siblings.count; i++) {
        dot_t own = object->siblings.items[i].dot;
        if (own.actor == dot.actor && own.counter <= dot.counter)
            return false;
    }
    for (size_t i = 0; i < object->context.ex.count; i++) {
        dot_t unseen = object->context.ex.items[i];
        if (unseen.actor == dot.actor && unseen.counter <= dot.counter)
            return false;
    }
    return true;
}

/*  Drops those entries from the lists of a context, or of a scope. */
static void s_forget (const object_t *object, const dot_list_t *dots, context_t *context)
{
    size_t kept = 0, next = 0;
    for (size_t i = 0; i < context->vv.count; i++) {
        dot_t entry = context->vv.items[i];
        while (next < dots->count && dots->items[next].actor < entry.actor)
            next++;
        bool named = next < dots->count && dots->items[next].actor == entry.actor &&
                     dots->items[next].counter >= entry.counter;
        if (!named || s_needs (object, entry.actor))
            context->vv.items[kept++] = entry;
    }
    context->vv.count = kept;
    kept = 0;
    for (size_t i = 0; i < context->ex.count; i++)
        if (context_counter (context, context->ex.items[i].actor) >= context->ex.items[i].counter)
            context->ex.items[kept++] = context->ex.items[i];
    context->ex.count = kept;
}

void object_forget (const object_t *object, const dot_list_t *dots, context_t *context)
{
    size_t kept = 0;
    if (object->siblings.count == 0 || object->proposal.size > 0)
        return;
    s_forget (object, dots, context);
    for (size_t i = 0; i < context->scopes.count; i++) {
        scope_t scope = context->scopes.items[i];
        context_t part = {.vv = scope.vv, .ex = scope.ex};
        s_forget (object, dots, &part);
        scope.vv = part.vv;
        scope.ex = part.ex;
        if (scope.vv.count > 0)
            context->scopes.items[kept++] = scope;
        else
            codec_clear (&scope_schema, &scope);
    }
    context->scopes.count = kept;
}

/*  The dots of the actors that have a sibling. */
static dot_list_t s_needed (const object_t *object, const dot_list_t *dots)
{
    dot_list_t needed = {.items = memory_new (dots->count, sizeof (dot_t))};
    for (size_t i = 0; i < dots->count; i++)
        if (s_needs (object, dots->items[i].actor))
            needed.items[needed.count++] = dots->items[i];
    return needed;
}

void object_compact (const object_t *object, object_t *result)
{
    context_t needed = {.vv = s_needed (object, &object->context.vv),
                        .ex = s_needed (object, &object->context.ex)};
    context_t scopes = {.scopes = object->context.scopes};
    *result = ballot_keep (object);
    context_join (&needed, &scopes, &result->context);
    context_clear (&needed);
    result->siblings.items = memory_new (object->siblings.count, sizeof (sibling_t));
    for (size_t i = 0; i < object->siblings.count; i++)
        result->siblings.items[result->siblings.count++] = object_lend (&object->siblings.items[i]);
}
