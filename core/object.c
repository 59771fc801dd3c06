/*  object.c - see object.h. */
#include "object.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "object_codec.h"
#include "bytes_map.h"

/*  Replaces the put_id, which otherwise has 16 bytes or none. So a program that does not know
 *  SIBLING_DAMAGED refuses the state, and does not return its bytes as a value. */
static const char s_damaged_id[] = "damaged";

static bool s_sound_id (const sibling_t *sibling)
{
    if (sibling->flags & SIBLING_DAMAGED)
        return bytes_equal (sibling->put_id, bytes_text (s_damaged_id));
    if ((sibling->flags & SIBLING_SHARE) && sibling->value.size != SHARE_BYTES)
        return false;
    return sibling->put_id.size == 0 || sibling->put_id.size == LIMIT_PUT_ID_BYTES;
}

static bool s_sound (const object_t *object)
{
    const sibling_list_t *siblings = &object->siblings;
    unsigned latest = 0;
    if (!context_valid (&object->context))
        return false;
    for (size_t i = 0; i < siblings->count; i++) {
        const sibling_t *sibling = &siblings->items[i];
        if (i > 0 && context_compare_dots (siblings->items[i - 1].dot, sibling->dot) >= 0)
            return false;
        /* Without exceptions the last dot of an actor stands for its earlier ones. */
        bool implied = object->context.ex.count == 0 && i + 1 < siblings->count &&
                       siblings->items[i + 1].dot.actor == sibling->dot.actor;
        if (!implied && !context_covers (&object->context, sibling->dot))
            return false;
        latest += sibling->flags & SIBLING_LATEST;
        if (!s_sound_id (sibling))
            return false;
    }
    return latest <= 1;
}

int object_decode (bytes_t state, object_t *object)
{
    memset (object, 0, sizeof *object);
    if (state.size == 0)
        return 0;
    if (object_codec_decode (state, object) != 0)
        return -1;
    if (s_sound (object))
        return 0;
    object_clear (object);
    return -1;
}

/*  Upper bounds for the encoding of a sibling without its value, and of a dot. */
#define SIBLING_BYTES 64u
#define DOT_BYTES 20u

bool object_fits (const object_t *object)
{
    const context_t *context = &object->context;
    uint64_t siblings = object->siblings.count;
    if (siblings > LIMIT_SIBLINGS_COUNT || context->vv.count > LIMIT_ENTRIES_COUNT ||
        context->ex.count > LIMIT_SIBLINGS_COUNT)
        return false;
    /* A put's reply may except each sibling. */
    uint64_t context_bytes = (context->vv.count + context->ex.count + siblings + 4) * DOT_BYTES;
    for (size_t i = 0; i < context->scopes.count; i++) {
        const scope_t *scope = &context->scopes.items[i];
        context_bytes += scope->field.size + (scope->vv.count + scope->ex.count + 1) * DOT_BYTES;
    }
    uint64_t bytes = object_value_bytes (object) + siblings * SIBLING_BYTES + context_bytes;
    for (size_t i = 0; i < siblings; i++)
        bytes += object->siblings.items[i].field.size;
    return bytes <= LIMIT_STATE_BYTES && context_bytes <= LIMIT_CONTEXT_BYTES;
}

bytes_t object_encode (const object_t *object)
{
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    int rc = object_codec_encode (object, &buffer);
    assert (rc == 0);
    return buffer_take (&buffer);
}

void object_clear (object_t *object)
{
    object_codec_clear (object);
}

sibling_t object_lend (const sibling_t *sibling)
{
    sibling_t lent = *sibling;
    lent.put_id.owner = lent.value.owner = lent.field.owner = NULL;
    return lent;
}

/*  Keeps only the newest of the siblings with SIBLING_LATEST. */
static void s_keep_latest (sibling_list_t *siblings)
{
    size_t newest = siblings->count, kept = 0;
    for (size_t i = 0; i < siblings->count; i++)
        /* They are sorted by dot, so of equal clocks the later dot wins. */
        if ((siblings->items[i].flags & SIBLING_LATEST) &&
            (newest == siblings->count || siblings->items[i].hlc >= siblings->items[newest].hlc))
            newest = i;
    for (size_t i = 0; i < siblings->count; i++)
        if (i == newest || !(siblings->items[i].flags & SIBLING_LATEST))
            siblings->items[kept++] = siblings->items[i];
    siblings->count = kept;
}

void object_merge (const object_t *a, const object_t *b, object_t *result)
{
    uint8_t flags = 0;
    memset (result, 0, sizeof *result);
    context_join (&a->context, &b->context, &result->context);
    size_t most = a->siblings.count + b->siblings.count;
    result->siblings.items = memory_new (most, sizeof (sibling_t));
    size_t i = 0;
    size_t j = 0;
    while (i < a->siblings.count || j < b->siblings.count) {
        int order = i == a->siblings.count ? 1
                    : j == b->siblings.count
                        ? -1
                        : context_compare_dots (a->siblings.items[i].dot, b->siblings.items[j].dot);
        const sibling_t *sibling = order <= 0 ? &a->siblings.items[i] : &b->siblings.items[j];
        /* If one side has the version without its value, that side is the later one. */
        if (order == 0 && (b->siblings.items[j].flags & SIBLING_DELETED))
            sibling = &b->siblings.items[j];
        flags |= sibling->flags;
        /* If only one side has the sibling, the other has not seen it or has seen it replaced. */
        bool live = order == 0 || !context_covers_in (order < 0 ? &b->context : &a->context,
                                                      sibling->field, sibling->dot);
        i += order <= 0;
        j += order >= 0;
        if (live)
            result->siblings.items[result->siblings.count++] = object_lend (sibling);
    }
    if (flags & SIBLING_LATEST)
        s_keep_latest (&result->siblings);
}

void object_make_damaged (bytes_t record, dot_t dot, object_t *result)
{
    memset (result, 0, sizeof *result);
    context_add (&result->context, dot);
    result->siblings.items = memory_new (1, sizeof (sibling_t));
    result->siblings.count = 1;
    bytes_t kept = bytes_lend (record);
    if (kept.size > LIMIT_VALUE_BYTES)
        kept.size = LIMIT_VALUE_BYTES;
    result->siblings.items[0] = (sibling_t){
        .dot = dot, .put_id = bytes_text (s_damaged_id), .flags = SIBLING_DAMAGED, .value = kept};
}

bool object_is_damaged (const object_t *object)
{
    bool damaged = false;
    for (size_t i = 0; i < object->siblings.count; i++) {
        uint8_t flags = object->siblings.items[i].flags;
        if ((flags & (SIBLING_DAMAGED | SIBLING_DELETED)) == 0)
            return false;
        damaged = damaged || (flags & SIBLING_DAMAGED);
    }
    return damaged;
}

size_t object_live (const object_t *object)
{
    size_t count = 0;
    for (size_t i = 0; i < object->siblings.count; i++)
        count += !(object->siblings.items[i].flags & SIBLING_DELETED);
    return count;
}

uint64_t object_value_bytes (const object_t *object)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < object->siblings.count; i++)
        sum += object->siblings.items[i].value.size;
    return sum;
}

uint64_t object_hlc (const object_t *object)
{
    uint64_t newest = 0;
    for (size_t i = 0; i < object->siblings.count; i++)
        if (object->siblings.items[i].hlc > newest)
            newest = object->siblings.items[i].hlc;
    return newest;
}

bool object_typed (const object_t *object)
{
    if (object->context.scopes.count > 0)
        return true;
    for (size_t i = 0; i < object->siblings.count; i++)
        if (object->siblings.items[i].field.size > 0 ||
            (object->siblings.items[i].flags & SIBLING_SHARE))
            return true;
    return false;
}

bool object_has_fields (const object_t *object)
{
    for (size_t i = 0; i < object->siblings.count; i++)
        if (object->siblings.items[i].field.size > 0)
            return true;
    return false;
}

size_t object_versions (const object_t *object, bytes_t field)
{
    size_t count = 0;
    for (size_t i = 0; i < object->siblings.count; i++)
        count += bytes_equal (object->siblings.items[i].field, field);
    return count;
}

size_t object_fields (const object_t *object, size_t *most)
{
    bytes_map_t names;
    size_t count = 0;
    *most = object_versions (object, bytes_view (NULL, 0));
    bytes_map_init (&names, object->siblings.count);
    for (size_t i = 0; i < object->siblings.count; i++) {
        if (object->siblings.items[i].field.size == 0)
            continue;
        uint32_t *versions = bytes_map_add (&names, object->siblings.items[i].field, 0);
        count += ++*versions == 1;
        *most = *versions > *most ? *versions : *most;
    }
    bytes_map_clear (&names);
    return count;
}

uint64_t object_ends (const object_t *object)
{
    uint64_t first = UINT64_MAX;
    for (size_t i = 0; i < object->siblings.count; i++) {
        uint64_t ends = object->siblings.items[i].ends;
        if (ends > 0 && ends < first)
            first = ends;
    }
    return first;
}

/*  Whether the actor has a sibling. */
static bool s_needs (const object_t *object, uint64_t actor)
{
    for (size_t i = 0; i < object->siblings.count; i++)
        if (object->siblings.items[i].dot.actor == actor)
            return true;
    return false;
}

size_t object_idle (const object_t *object)
{
    size_t count = 0;
    for (size_t i = 0; i < object->context.vv.count; i++)
        count += !s_needs (object, object->context.vv.items[i].actor);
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
    if (object->siblings.count == 0)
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
    memset (result, 0, sizeof *result);
    context_join (&needed, &scopes, &result->context);
    context_clear (&needed);
    result->siblings.items = memory_new (object->siblings.count, sizeof (sibling_t));
    for (size_t i = 0; i < object->siblings.count; i++)
        result->siblings.items[result->siblings.count++] = object_lend (&object->siblings.items[i]);
}

const sibling_t *object_find_put (const object_t *object, bytes_t field, bytes_t put_id,
                                  uint8_t flags)
{
    if (put_id.size == 0)
        return NULL;
    for (size_t i = 0; i < object->siblings.count; i++)
        if (bytes_equal (object->siblings.items[i].put_id, put_id) &&
            object->siblings.items[i].flags == flags &&
            bytes_equal (object->siblings.items[i].field, field))
            return &object->siblings.items[i];
    return NULL;
}

/*  Whether a sibling is to be dropped. */
typedef bool (goes_fn) (const sibling_t *sibling, const void *argument);

/*  Whether a write applies its context to its field alone. A delete without a field applies to all
 *  fields. */
static bool s_is_scoped (const write_t *write)
{
    return write->field.size > 0 || (write->fields && !(write->flags & SIBLING_DELETED));
}

/*  Whether a put of a field has the sibling's value, and expires no earlier. */
static bool s_is_renewed (const sibling_t *sibling, const write_t *write)
{
    bool longer = write->ends == 0 || (sibling->ends > 0 && sibling->ends <= write->ends);
    return write->dot.counter > 0 && longer && sibling->flags == write->flags &&
           bytes_equal (sibling->value, write->value);
}

/*  The argument is a write: whether it replaces the sibling. Every write replaces a damaged one. */
static bool s_is_replaced (const sibling_t *sibling, const void *argument)
{
    const write_t *write = argument;
    if (sibling->flags & SIBLING_DAMAGED)
        return true;
    if (s_is_scoped (write) && !bytes_equal (sibling->field, write->field))
        return false;
    if ((write->flags & SIBLING_LATEST) && (sibling->flags & SIBLING_LATEST))
        return true;
    return context_covers_in (write->context, sibling->field, sibling->dot) ||
           (write->field.size > 0 && s_is_renewed (sibling, write));
}

/*  Drops siblings that have the put_id and the field of a dropped sibling. One put_id may have
 *  served several fields. */
static void s_drop_twins (const object_t *local, goes_fn *goes, const void *argument,
                          sibling_list_t *kept)
{
    bytes_map_t gone;
    size_t count = 0;
    bytes_map_init (&gone, local->siblings.count - kept->count);
    for (size_t i = 0; i < local->siblings.count; i++) {
        const sibling_t *sibling = &local->siblings.items[i];
        if (sibling->put_id.size > 0 && goes (sibling, argument))
            bytes_map_add (&gone, sibling->put_id, i);
    }
    for (size_t i = 0; i < kept->count; i++) {
        const sibling_t *sibling = &kept->items[i];
        bool twin = false;
        if (sibling->put_id.size > 0 && bytes_map_has (&gone, sibling->put_id)) {
            uint32_t first = *bytes_map_add (&gone, sibling->put_id, i);
            twin = bytes_equal (local->siblings.items[first].field, sibling->field);
        }
        if (!twin)
            kept->items[count++] = *sibling;
    }
    kept->count = count;
    bytes_map_clear (&gone);
}

/*  The local siblings that stay, with room for one more. */
static void s_keep (const object_t *local, goes_fn *goes, const void *argument,
                    sibling_list_t *kept)
{
    kept->items = memory_new (local->siblings.count + 1, sizeof *kept->items);
    for (size_t i = 0; i < local->siblings.count; i++)
        if (!goes (&local->siblings.items[i], argument))
            kept->items[kept->count++] = object_lend (&local->siblings.items[i]);
    if (kept->count > 0 && kept->count < local->siblings.count)
        s_drop_twins (local, goes, argument, kept);
}

/*  The argument is the time. Under last-write-wins an expired version stays. */
static bool s_has_ended (const sibling_t *sibling, const void *argument)
{
    const uint64_t *wall_ms = argument;
    return sibling->ends > 0 && sibling->ends <= *wall_ms && !(sibling->flags & SIBLING_LATEST);
}

void object_expire (const object_t *object, uint64_t wall_ms, object_t *result)
{
    memset (result, 0, sizeof *result);
    codec_copy (&context_schema, &object->context, &result->context);
    s_keep (object, s_has_ended, &wall_ms, &result->siblings);
    for (size_t i = 0; i < result->siblings.count; i++) {
        sibling_t *sibling = &result->siblings.items[i];
        if (sibling->ends == 0 || sibling->ends > wall_ms)
            continue;
        sibling->flags |= SIBLING_DELETED;
        sibling->value = bytes_view (NULL, 0);
        sibling->ends = 0;
    }
}

void object_insert (sibling_list_t *siblings, sibling_t sibling)
{
    size_t at = siblings->count;
    while (at > 0 && context_compare_dots (siblings->items[at - 1].dot, sibling.dot) > 0) {
        siblings->items[at] = siblings->items[at - 1];
        at--;
    }
    siblings->items[at] = sibling;
    siblings->count++;
}

/*  The context of a reply about one field: the request's, joined with the state's for that field.
 *  It excepts the siblings that the client has neither seen nor made. */
static void s_reply_field (const object_t *state, const write_t *write, const dot_t *made,
                           context_t *reply)
{
    context_t own;
    context_restrict (&state->context, write->field, &own);
    for (size_t i = 0; i < state->siblings.count; i++) {
        const sibling_t *sibling = &state->siblings.items[i];
        if (context_compare_dots (sibling->dot, *made) != 0 &&
            bytes_equal (sibling->field, write->field) &&
            !context_covers_in (write->context, write->field, sibling->dot))
            context_except_in (&own, write->field, sibling->dot);
    }
    context_join (write->context, &own, reply);
    context_clear (&own);
}

/*  The context of a reply: the request's, joined with the state's. It excepts the siblings that the
 *  client has neither seen nor made. */
static void s_reply (const object_t *state, const context_t *seen, const dot_t *made,
                     context_t *reply)
{
    /* A repeated put may carry a context that its first attempt did not have. */
    context_join (&state->context, seen, reply);
    for (size_t i = 0; i < state->siblings.count; i++) {
        dot_t dot = state->siblings.items[i].dot;
        bool own = made != NULL && context_compare_dots (dot, *made) == 0;
        if (!own && !context_covers (seen, dot))
            context_except (reply, dot);
    }
}

/*  The same for a put. */
static void s_reply_put (const object_t *state, const write_t *write, const dot_t *made,
                         context_t *reply)
{
    if (s_is_scoped (write) || object_has_fields (state))
        s_reply_field (state, write, made, reply);
    else
        s_reply (state, write->context, made, reply);
}

/*  The state's context after a write: joined with the write's, for its field or for all fields. */
static void s_remember (const context_t *local, const write_t *write, context_t *result)
{
    if (!s_is_scoped (write)) {
        context_join (local, write->context, result);
        return;
    }
    context_t seen;
    context_restrict (write->context, write->field, &seen);
    context_join (local, &seen, result);
    context_clear (&seen);
}

static void s_same (const object_t *local, object_t *result)
{
    static const object_t empty = {.siblings = {NULL, 0}};
    object_merge (local, &empty, result);
}

bool object_mint (const object_t *local, const write_t *write, object_t *result, context_t *reply)
{
    const sibling_t *made = object_find_put (local, write->field, write->put_id, write->flags);
    if (made != NULL) {
        s_same (local, result);
        s_reply_put (result, write, &made->dot, reply);
        return false;
    }
    memset (result, 0, sizeof *result);
    s_keep (local, s_is_replaced, write, &result->siblings);
    object_insert (&result->siblings, (sibling_t){
                                          .dot = write->dot,
                                          .put_id = bytes_lend (write->put_id),
                                          .hlc = write->hlc,
                                          .flags = write->flags,
                                          .ends = write->ends,
                                          .value = bytes_lend (write->value),
                                          .field = bytes_lend (write->field),
                                      });
    s_remember (&local->context, write, &result->context);
    context_add (&result->context, write->dot);
    s_reply_put (result, write, &write->dot, reply);
    return true;
}

bool object_delete (const object_t *local, const context_t *context, object_t *result,
                    context_t *reply)
{
    write_t write = {.context = context};
    memset (result, 0, sizeof *result);
    s_keep (local, s_is_replaced, &write, &result->siblings);
    context_join (&local->context, context, &result->context);
    if (object_has_fields (local)) /* the client has seen no more than it had */
        codec_copy (&context_schema, context, reply);
    else
        s_reply (result, context, NULL, reply);
    return result->siblings.count != local->siblings.count ||
           !context_includes (&local->context, context);
}

bool object_delete_field (const object_t *local, const context_t *context, bytes_t field,
                          object_t *result, context_t *reply)
{
    write_t write = {.context = context, .field = field};
    memset (result, 0, sizeof *result);
    s_keep (local, s_is_replaced, &write, &result->siblings);
    s_remember (&local->context, &write, &result->context);
    codec_copy (&context_schema, context, reply);
    return result->siblings.count != local->siblings.count ||
           !context_includes (&local->context, &result->context);
}

void object_adapt (object_t *object, bool latest)
{
    size_t kept = 0;
    for (size_t i = 0; i < object->siblings.count; i++) {
        sibling_t sibling = object->siblings.items[i];
        if ((sibling.flags & SIBLING_DAMAGED) || (!latest && (sibling.flags & SIBLING_DELETED)))
            continue;
        bool wins = latest && !(sibling.flags & SIBLING_SHARE) && sibling.field.size == 0;
        sibling.flags =
            (uint8_t) (wins ? sibling.flags | SIBLING_LATEST : sibling.flags & ~SIBLING_LATEST);
        object->siblings.items[kept++] = sibling;
    }
    object->siblings.count = kept;
    s_keep_latest (&object->siblings);
}
