/*  delete_grace.c - see delete_grace.h. */
#include "delete_grace.h"

#include "key_expiry.h"
#include "witness.h"
#include "messages/minmax.h"

#define ACTOR UINT64_C (0x6772616365) /* "grace"; other actors are random, or hashes */
#define FORM (UINT64_C (1) << WITNESS_COUNTER_BITS)

/*  Returns true if the write owes the version a grace, provided that the key now ends sooner. */
static bool s_is_owed (const delete_grace_t *self, bool deletes, const object_t *result,
                       const sibling_t *version)
{
    if (!sibling_is (version, KIND_VALUE | KINDS_COUNTED))
        return false;
    return deletes ? object_at (result, version->dot) == NULL
                   : (version->hlc >> 16) + DELETE_GRACE_NEW_MS <= self->time_ms;
}

/*  Returns when a version would have ended, of which this owner knows no expiry time. */
static uint64_t s_read_ms (const delete_grace_t *self)
{
    return self->key_ends_ms > 0 ? self->key_ends_ms : UINT64_MAX;
}

void delete_grace_note (const delete_grace_t *self, const object_t *local, object_t *result)
{
    uint64_t last_ms = 0, max_ms = self->time_ms + self->grace_ms;
    /* What a delete of the key leaves is the work of others, and may soon end too. */
    uint64_t left_ms = self->deletes_key ? 0 : key_expiry_last (result, NULL);
    if (left_ms >= max_ms)
        return;
    if (!witness_meets_floor (&local->context, self->context))
        last_ms = s_read_ms (self); /* This owner has missed a version that the client has read. */
    key_expiries_t ends;
    key_expiry_collect (local, &ends);
    for (size_t i = 0; i < local->siblings.count && last_ms < max_ms; i++) {
        const sibling_t *version = &local->siblings.items[i];
        if (!s_is_owed (self, left_ms == 0, result, version))
            continue;
        uint64_t ends_ms = key_expiry_visible_until (&ends, version);
        if (ends_ms == UINT64_MAX)
            ends_ms = s_read_ms (self);
        last_ms = MAX_OF (ends_ms, last_ms);
    }
    last_ms = MIN_OF (last_ms, max_ms);
    if (last_ms > left_ms && last_ms > self->time_ms + LIMIT_PURGE_AGE_MS && last_ms < FORM)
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
    return MIN_OF (until_ms, max_ms);
}
