/*  object.c - see object.h. */
#include "object.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "object_codec.h"
#include "object_data.h"
#include "core/bytes_map.h"
#include "messages/minmax.h"
#include "witness.h"

int object_decode (bytes_t state, object_t *object)
{
    bytes_t data;
    return object_data_decode (state, object, &data);
}

void object_decode_or_empty (bytes_t state, object_t *object)
{
    object_data_decode_or_empty (state, object, &(bytes_t){0});
}

void object_decode_valid (bytes_t state, object_t *object)
{
    int rc = object_decode (state, object);
    assert (rc == 0);
}

bool object_fits (const object_t *object)
{
    return object_data_fits (object, (bytes_t){0});
}

bytes_t object_encode (const object_t *object)
{
    return object_data_encode (object, (bytes_t){0});
}

void object_clear (object_t *object)
{
    object_codec_clear (object);
}

/*  Long loops use this form, which copies the sibling only once. */
static void s_lend_to (const sibling_t *sibling, sibling_t *lent)
{
    *lent = *sibling;
    lent->put_id.owner = lent->value.owner = lent->field.owner = NULL;
}

sibling_t object_lend (const sibling_t *sibling)
{
    sibling_t lent;
    s_lend_to (sibling, &lent);
    return lent;
}

bool object_covers (const context_t *context, const sibling_t *sibling)
{
    return sibling_is (sibling, KIND_EXPIRY)
               ? context_covers (context, sibling->dot)
               : context_covers_in (context, sibling->field, sibling->dot);
}

/*  Keeps only the newest of the siblings of last-write-wins. */
static void s_keep_latest (sibling_list_t *siblings)
{
    size_t newest = siblings->count, kept = 0;
    for (size_t i = 0; i < siblings->count; i++)
        /* They are sorted by dot, so of equal clocks the later dot wins. */
        if (sibling_is_latest (&siblings->items[i]) &&
            (newest == siblings->count || siblings->items[i].hlc >= siblings->items[newest].hlc))
            newest = i;
    for (size_t i = 0; i < siblings->count; i++)
        if (i == newest || !sibling_is_latest (&siblings->items[i]))
            siblings->items[kept++] = siblings->items[i];
    siblings->count = kept;
}

/*  Returns true if a merge prefers `one` to `other`, two forms of the same version. By their flags,
 *  expired wins over plain, and renewed over expired. Then the greater note wins, because folders
 *  of 0.5.0 lack notes. Of two renewals, the one wins that has met increments (SIBLING_SPARES). */
static bool s_is_later (const sibling_t *one, const sibling_t *other)
{
    if (one->flags != other->flags)
        return one->flags > other->flags;
    return one->note != other->note ? one->note > other->note : one->ends > other->ends;
}

void object_merge (const object_t *a, const object_t *b, object_t *result)
{
    uint8_t flags = 0;
    *result = ballot_merge (a, b);
    context_join (&a->context, &b->context, &result->context);
    size_t max = a->siblings.count + b->siblings.count;
    result->siblings.items = memory_resize (NULL, max, sizeof (sibling_t));
    size_t i = 0;
    size_t j = 0;
    while (i < a->siblings.count || j < b->siblings.count) {
        int order = i == a->siblings.count ? 1
                    : j == b->siblings.count
                        ? -1
                        : context_compare_dots (a->siblings.items[i].dot, b->siblings.items[j].dot);
        const sibling_t *sibling = order <= 0 ? &a->siblings.items[i] : &b->siblings.items[j];
        if (order == 0 && s_is_later (&b->siblings.items[j], sibling))
            sibling = &b->siblings.items[j];
        flags |= sibling->flags;
        /* If only one side has the sibling, the other has not seen it or has seen it replaced. */
        bool live = order == 0 || !object_covers (order < 0 ? &b->context : &a->context, sibling);
        i += order <= 0;
        j += order >= 0;
        if (live)
            s_lend_to (sibling, &result->siblings.items[result->siblings.count++]);
    }
    if (flags & SIBLING_LATEST)
        s_keep_latest (&result->siblings);
    witness_filter (result);
}

bytes_t object_merge_states (bytes_t a, bytes_t b)
{
    bytes_t both = bytes_view (NULL, 0);
    object_t one, other, merged;
    if (b.size == 0 || bytes_equal (a, b) || object_decode (a, &one) != 0)
        return both;
    if (object_decode (b, &other) == 0) {
        object_merge (&one, &other, &merged);
        if (object_fits (&merged) && !codec_equal (&object_schema, &merged, &one))
            both = object_encode (&merged);
        object_clear (&merged);
        object_clear (&other);
    }
    object_clear (&one);
    return both;
}

bool object_includes_state (bytes_t whole, bytes_t part)
{
    object_t one = {0}, other = {0};
    bool includes = object_decode (whole, &one) == 0 && object_decode (part, &other) == 0 &&
                    context_includes (&one.context, &other.context);
    object_clear (&other);
    object_clear (&one);
    return includes;
}

void object_make_damaged (bytes_t record, dot_t dot, object_t *result)
{
    memset (result, 0, sizeof *result);
    context_add (&result->context, dot);
    result->siblings.items = memory_new (1, sizeof (sibling_t));
    result->siblings.count = 1;
    result->siblings.items[0] = sibling_make_damage (record, dot);
}

bool object_is_damaged (const object_t *object)
{
    return !object_has (object, KIND_VALUE | KINDS_COUNTED) && object_has (object, KIND_DAMAGE);
}

size_t object_live (const object_t *object)
{
    size_t count = 0;
    for (size_t i = 0; i < object->siblings.count; i++)
        count += sibling_is (&object->siblings.items[i], KINDS_LIVE);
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

#define FLAGS_OF_CHANGES (SIBLING_MARK | SIBLING_EXPIRY | SIBLING_RENEWED | SIBLING_FOLD)

static bool s_has_flags (const object_t *object, unsigned flags)
{
    for (size_t i = 0; i < object->siblings.count; i++)
        if ((object->siblings.items[i].flags & flags) &&
            !sibling_is (&object->siblings.items[i], KIND_WITNESS))
            return true;
    return false;
}

bool object_typed (const object_t *object)
{
    if (object->context.scopes.count > 0 || ballot_any (object))
        return true;
    for (size_t i = 0; i < object->siblings.count; i++)
        if (object->siblings.items[i].field.size > 0 || object->siblings.items[i].note > 0)
            return true;
    return s_has_flags (object, SIBLING_SHARE | FLAGS_OF_CHANGES);
}

bool object_has (const object_t *object, unsigned kinds)
{
    for (size_t i = 0; i < object->siblings.count; i++)
        if (sibling_is (&object->siblings.items[i], kinds))
            return true;
    return false;
}

bool object_has_latest (const object_t *object)
{
    return s_has_flags (object, SIBLING_LATEST);
}

bool object_needs_changes (const object_t *object)
{
    return s_has_flags (object, FLAGS_OF_CHANGES);
}

/*  Whether it is a value or a share of a field. */
static bool s_in_field (const sibling_t *sibling)
{
    return sibling->field.size > 0 && sibling_is (sibling, KINDS_LIVE);
}

bool object_has_fields (const object_t *object)
{
    for (size_t i = 0; i < object->siblings.count; i++)
        if (s_in_field (&object->siblings.items[i]))
            return true;
    return false;
}

size_t object_versions (const object_t *object, bytes_t field)
{
    size_t count = 0;
    for (size_t i = 0; i < object->siblings.count; i++)
        count += bytes_equal (object->siblings.items[i].field, field) &&
                 sibling_is (&object->siblings.items[i], KINDS_LIVE);
    return count;
}

size_t object_fields (const object_t *object, size_t *max)
{
    bytes_map_t names;
    size_t count = 0;
    *max = object_versions (object, bytes_view (NULL, 0));
    bytes_map_init (&names, object->siblings.count);
    for (size_t i = 0; i < object->siblings.count; i++) {
        if (!s_in_field (&object->siblings.items[i]))
            continue;
        uint32_t *versions = bytes_map_add (&names, object->siblings.items[i].field, 0);
        count += ++*versions == 1;
        *max = MAX_OF (*versions, *max);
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

const sibling_t *object_find_put (const object_t *object, bytes_t field, bytes_t put_id,
                                  uint8_t flags)
{
    if (put_id.size == 0)
        return NULL;
    for (size_t i = 0; i < object->siblings.count; i++)
        if (bytes_equal (object->siblings.items[i].put_id, put_id) &&
            (object->siblings.items[i].flags & ~SIBLING_RENEWED) == flags &&
            bytes_equal (object->siblings.items[i].field, field))
            return &object->siblings.items[i];
    return NULL;
}

const sibling_t *object_find_twin (const object_t *object, const sibling_t *sibling)
{
    uint8_t flags = sibling_is (sibling, KIND_EXPIRY) ? sibling->flags : 0;
    return object_find_put (object, sibling->field, sibling->put_id, flags);
}

uint64_t object_write_ends (const write_t *write)
{
    bool puts = !(write->flags & SIBLING_DELETED);
    return puts && write->spares && write->ends == 0 ? SIBLING_SPARES : write->ends;
}

/*  Whether a write applies its context to its field alone. A delete without a field applies to all
 *  fields. */
static bool s_is_scoped (const write_t *write)
{
    return write->field.size > 0 || (write->saw_fields && !(write->flags & SIBLING_DELETED));
}

/*  Whether a put of a field has the sibling's value, and expires no earlier. */
static bool s_is_renewed (const sibling_t *sibling, const write_t *write)
{
    bool longer = write->ends == 0 || (sibling->ends > 0 && sibling->ends <= write->ends);
    bool older = write->spared_hlc == 0 || sibling->hlc < write->spared_hlc;
    return write->dot.counter > 0 && longer && older && sibling->flags == write->flags &&
           bytes_equal (sibling->value, write->value);
}

bool object_is_replaced (const sibling_t *sibling, const void *argument)
{
    const write_t *write = argument;
    if (sibling_is (sibling, KIND_DAMAGE))
        return true;
    if (sibling_is (sibling, KIND_EXPIRY))
        return !s_is_scoped (write) && object_covers (write->context, sibling);
    if (s_is_scoped (write) && !bytes_equal (sibling->field, write->field))
        return false;
    if ((write->flags & SIBLING_LATEST) && sibling_is_latest (sibling))
        return true;
    return context_covers_in (write->context, sibling->field, sibling->dot) ||
           (write->field.size > 0 && s_is_renewed (sibling, write));
}

static int s_by_put (const void *a, const void *b)
{
    const sibling_t *one = a, *other = b;
    int order = bytes_compare (one->put_id, other->put_id);
    return order != 0 ? order : bytes_compare (one->field, other->field);
}

/*  Drops siblings that have the put_id and the field of a dropped sibling. One put_id may have
 *  served several fields. Shares with one origin are no twins: they hold different adds. */
static void s_drop_twins (sibling_t *gone, size_t dropped, sibling_list_t *kept)
{
    size_t count = 0;
    uint64_t fields = 0;
    for (size_t i = 0; i < dropped; i++)
        fields |= sibling_field_bit (gone[i].field);
    qsort (gone, dropped, sizeof *gone, s_by_put);
    for (size_t i = 0; i < kept->count; i++)
        if ((!(fields & sibling_field_bit (kept->items[i].field)) ||
             bsearch (&kept->items[i], gone, dropped, sizeof *gone, s_by_put) == NULL) &&
            count++ < i)
            kept->items[count - 1] = kept->items[i];
    kept->count = count;
}

void object_keep (const object_t *local, object_drops_fn *drops, const void *argument,
                  sibling_list_t *kept)
{
    kept->items = memory_resize (NULL, local->siblings.count + 1, sizeof *kept->items);
    sibling_list_t gone = {0};
    for (size_t i = 0; i < local->siblings.count; i++) {
        const sibling_t *sibling = &local->siblings.items[i];
        if (!drops (sibling, argument))
            s_lend_to (sibling, &kept->items[kept->count++]);
        else if (sibling->put_id.size > 0 && !sibling_is (sibling, KINDS_COUNTED) &&
                 local->siblings.count > 1) {
            gone.items = memory_grow (gone.items, gone.count, sizeof *gone.items);
            gone.items[gone.count++] = *sibling;
        }
    }
    if (kept->count > 0 && gone.count > 0)
        s_drop_twins (gone.items, gone.count, kept);
    free (gone.items);
}

/*  The argument is the time. */
static bool s_has_ended (const sibling_t *sibling, const void *argument)
{
    const uint64_t *wall_ms = argument;
    return sibling->ends > 0 && sibling->ends <= *wall_ms;
}

void object_expire (const object_t *object, uint64_t wall_ms, object_t *result)
{
    *result = ballot_keep (object);
    codec_copy (&context_schema, &object->context, &result->context);
    sibling_list_t live = {0};
    object_keep (object, s_has_ended, &wall_ms, &live);
    result->siblings.items = memory_new (object->siblings.count, sizeof (sibling_t));
    for (size_t i = 0, next = 0; i < object->siblings.count; i++) {
        sibling_t sibling = object_lend (&object->siblings.items[i]);
        if (next < live.count && context_compare_dots (live.items[next].dot, sibling.dot) == 0)
            next++;
        else if (sibling.field.size > 0)
            continue;
        else if (sibling.ends > 0 && sibling.ends != SIBLING_SPARES) { /* not a renewed twin */
            sibling.flags |= SIBLING_DELETED;
            sibling.value = bytes_view (NULL, 0);
            sibling.ends = 0;
        }
        result->siblings.items[result->siblings.count++] = sibling;
    }
    free (live.items);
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

static int s_by_dot (const void *a, const void *b)
{
    return context_compare_dots (((const sibling_t *) a)->dot, ((const sibling_t *) b)->dot);
}

void object_sort (sibling_list_t *siblings)
{
    if (siblings->count > 1)
        qsort (siblings->items, siblings->count, sizeof *siblings->items, s_by_dot);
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
    dot_list_t unseen = {0};
    for (size_t i = 0; i < state->siblings.count; i++) {
        dot_t dot = state->siblings.items[i].dot;
        bool own = made != NULL && context_compare_dots (dot, *made) == 0;
        if (!own && !context_covers (seen, dot)) {
            unseen.items = memory_grow (unseen.items, unseen.count, sizeof *unseen.items);
            unseen.items[unseen.count++] = dot;
        }
    }
    context_except_all (reply, &unseen);
    free (unseen.items);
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
    *result = ballot_keep (local);
    object_keep (local, object_is_replaced, write, &result->siblings);
    object_insert (&result->siblings, (sibling_t){
                                          .dot = write->dot,
                                          .put_id = bytes_lend (write->put_id),
                                          .hlc = write->hlc,
                                          .flags = write->flags,
                                          .ends = object_write_ends (write),
                                          .note = write->note,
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
    *result = ballot_keep (local);
    object_keep (local, object_is_replaced, &write, &result->siblings);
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
    *result = ballot_keep (local);
    object_keep (local, object_is_replaced, &write, &result->siblings);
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
        if (sibling_is (&sibling, latest ? KIND_DAMAGE : KIND_DAMAGE | KIND_DELETE))
            continue;
        bool wins =
            latest && sibling.field.size == 0 && sibling_is (&sibling, KIND_VALUE | KIND_DELETE);
        sibling.flags =
            (uint8_t) (wins ? sibling.flags | SIBLING_LATEST : sibling.flags & ~SIBLING_LATEST);
        object->siblings.items[kept++] = sibling;
    }
    object->siblings.count = kept;
    s_keep_latest (&object->siblings);
}

/* ---- the entries of a context that no sibling needs ---- */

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
