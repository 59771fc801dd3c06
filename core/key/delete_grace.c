/*  delete_grace.c - see delete_grace.h. */
#include "delete_grace.h"

#include "key_expiry.h"

#define ACTOR UINT64_C (0x6772616365) /* "grace"; other actors are random, or hashes */
#define FORM (UINT64_C (1) << WITNESS_COUNTER_BITS)

void delete_grace_note (const delete_grace_t *self, const object_t *local, object_t *result)
{
    uint64_t last_ms = 0, max_ms = self->time_ms + self->grace_ms;
    key_expiries_t ends;
    key_expiry_collect (local, &ends);
    for (size_t i = 0; i < local->siblings.count && last_ms < max_ms; i++) {
        const sibling_t *version = &local->siblings.items[i];
        if (!sibling_is (version, KIND_VALUE | KINDS_COUNTED) ||
            object_at (result, version->dot) != NULL)
            continue;
        uint64_t ends_ms = key_expiry_visible_until (&ends, version);
        if (ends_ms == UINT64_MAX && self->key_ends_ms > 0) /* This owner has missed it. */
            ends_ms = self->key_ends_ms;
        last_ms = ends_ms > last_ms ? ends_ms : last_ms;
    }
    last_ms = last_ms < max_ms ? last_ms : max_ms;
    if (last_ms > self->time_ms + LIMIT_PURGE_AGE_MS && last_ms < FORM)
        context_add (&result->context, (dot_t){ACTOR, FORM | last_ms});
}

void delete_grace_copy (const object_t *object, context_t *context)
{
    dot_t entry = {ACTOR, context_reach (&object->context, ACTOR)};
    if (entry.counter > 0)
        context_add (context, entry);
}

uint64_t delete_grace_until_ms (const object_t *object, uint64_t max_ms)
{
    dot_t entry = {ACTOR, context_reach (&object->context, ACTOR)};
    uint64_t until_ms = sibling_is_witness_dot (entry) ? entry.counter & ~FORM : 0;
    return until_ms < max_ms ? until_ms : max_ms;
}
