/*  pruning.c - see pruning.h. */
#include "pruning.h"

#include <stdlib.h>

#include "messages/memory.h"

#define DOTS_MAX (1u << 20)                 /* in memory, of all keys: 16 MB */
constexpr uint64_t KEPT_US = 3'600'000'000; /* a client's context is seldom older */
constexpr uint64_t SETTLED_US = 40'000'000; /* by then every owner has dropped them, or will not */

static entries_t *s_bucket (entries_t **table, place_t place)
{
    if (*table == NULL)
        *table = memory_new (PRUNING_BUCKETS, sizeof **table);
    return &(*table)[place.hash % PRUNING_BUCKETS];
}

static void s_forget (pruning_t *self, entries_t *entries)
{
    self->dots -= entries->dots.count;
    bytes_clear (&entries->key);
    free (entries->dots.items);
    *entries = (entries_t){.since_us = 0};
}

void pruning_clear (pruning_t *self)
{
    for (size_t i = 0; i < PRUNING_BUCKETS; i++) {
        if (self->idle != NULL)
            s_forget (self, &self->idle[i]);
        if (self->dropped != NULL)
            s_forget (self, &self->dropped[i]);
    }
    free (self->idle);
    free (self->dropped);
    *self = (pruning_t){.dots = 0};
}

/*  Takes the list, unless there is no room. */
static void s_note (pruning_t *self, entries_t *entries, place_t place, dot_list_t *dots,
                    uint64_t now_us)
{
    s_forget (self, entries);
    if (dots->count == 0 || self->dots + dots->count > DOTS_MAX)
        return;
    self->dots += dots->count;
    *entries = (entries_t){
        .key = bytes_copy (place.key.data, place.key.size), .dots = *dots, .since_us = now_us};
    *dots = (dot_list_t){.count = 0};
}

/*  The entries that the object does not need: all, or those of `among` that are unchanged. The
 *  caller owns the list. */
static dot_list_t s_idle (const object_t *object, const dot_list_t *among)
{
    const dot_list_t *from = among != NULL ? among : &object->context.vv;
    dot_list_t idle = {.items = memory_new (from->count, sizeof (dot_t))};
    for (size_t i = 0; i < from->count && idle.count < LIMIT_IDLE_DOTS; i++) {
        dot_t dot = from->items[i];
        if (context_counter (&object->context, dot.actor) == dot.counter &&
            object_outlives (object, dot))
            idle.items[idle.count++] = dot;
    }
    return idle;
}

uint64_t pruning_look (pruning_t *self, place_t place, const object_t *object, uint64_t grace_us,
                       uint64_t now_us, dot_list_t *ripe)
{
    entries_t *entries = s_bucket (&self->idle, place);
    uint64_t age_us = now_us - entries->since_us;
    bool known = bytes_equal (entries->key, place.key);
    *ripe = (dot_list_t){.count = 0};
    if (known && age_us < grace_us)
        return age_us;
    /* Another key keeps the bucket until it has gone unvisited for long; it is then not wide. */
    if (!known && entries->key.size > 0 && age_us < 2 * grace_us + KEPT_US)
        return 0;
    if (known) {
        *ripe = s_idle (object, &entries->dots);
        if (ripe->count > 0)
            return age_us;
        free (ripe->items);
        ripe->items = NULL;
    }
    dot_list_t idle = s_idle (object, NULL);
    s_note (self, entries, place, &idle, now_us);
    free (idle.items);
    return 0;
}

void pruning_drop (pruning_t *self, place_t place, const dot_list_t *dots, uint64_t now_us)
{
    dot_list_t copy = {.items = memory_new (dots->count, sizeof (dot_t)), .count = dots->count};
    for (size_t i = 0; i < dots->count; i++)
        copy.items[i] = dots->items[i];
    s_note (self, s_bucket (&self->dropped, place), place, &copy, now_us);
    free (copy.items);
}

/*  Returns true if the object's context, or one of its scopes, has any of the pruned `dots`. */
static bool s_has (const object_t *object, const dot_list_t *dots)
{
    context_t trimmed;
    codec_copy (&context_schema, &object->context, &trimmed);
    object_forget (object, dots, &trimmed);
    bool has = !codec_equal (&context_schema, &trimmed, &object->context);
    context_clear (&trimmed);
    return has;
}

void pruning_trim (pruning_t *self, place_t place, bool merged, uint64_t now_us, object_t *object,
                   context_t *reply)
{
    if (self->dropped == NULL)
        return;
    entries_t *entries = s_bucket (&self->dropped, place);
    if (entries->key.size == 0 || !bytes_equal (entries->key, place.key))
        return;
    uint64_t age_us = now_us - entries->since_us;
    bool kept = merged && age_us > SETTLED_US && s_has (object, &entries->dots);
    if (kept || age_us > KEPT_US) {
        s_forget (self, entries);
        return;
    }
    if (reply != NULL)
        object_forget (object, &entries->dots, reply);
    object_forget (object, &entries->dots, &object->context);
}
