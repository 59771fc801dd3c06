/*  kept_states.c - see kept_states.h. */
#include "kept_states.h"

#include <assert.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "core/hash.h"
#include "core/key/key_expiry.h"
#include "core/key/object_codec.h"
#include "core/memory_share.h"
#include "messages/minmax.h"
#include "handler.h"

#define TRUST_MAX 2u
constexpr uint64_t BUSY_US = 1'000'000;
constexpr uint64_t PREFIXES_BYTES =
    LIMIT_PREFIXES_COUNT * sizeof (key_name_t) + LIMIT_PREFIXES_BYTES;

void kept_states_init (kept_states_t *self, const settings_t *settings, uint64_t memory_bytes)
{
    self->max_bytes = memory_share (memory_bytes, KEPT_STATES_BYTES);
    self->min_bytes = settings->kept_bytes > 0 ? settings->kept_bytes : KEPT_STATES_MIN_BYTES;
}

static void s_clear_prefixes (kept_facts_t *facts)
{
    for (size_t i = 0; i < facts->prefixes.count; i++)
        bytes_clear (&facts->prefixes.items[i].bytes);
    free (facts->prefixes.items);
}

static void s_unlist (kept_states_t *self, kept_state_t *kept)
{
    *(kept == self->oldest ? &self->oldest : &kept->older->newer) = kept->newer;
    *(kept == self->newest ? &self->newest : &kept->newer->older) = kept->older;
}

static void s_list_as_newest (kept_states_t *self, kept_state_t *kept, uint64_t now_us)
{
    kept->used_us = now_us;
    kept->older = self->newest;
    kept->newer = NULL;
    *(self->newest == NULL ? &self->oldest : &self->newest->newer) = kept;
    self->newest = kept;
}

static void s_drop (kept_states_t *self, kept_state_t *kept)
{
    kept_state_t **link = &self->buckets[kept->key_hash % KEPT_STATES_BUCKETS_COUNT];
    while (*link != kept)
        link = &(*link)->next;
    *link = kept->next;
    s_unlist (self, kept);
    self->bytes -= kept->bytes;
    bytes_clear (&kept->shares);
    s_clear_prefixes (&kept->facts);
    field_order_clear (&kept->facts.order);
    field_map_clear (&kept->map);
    object_clear (&kept->object);
    bytes_clear (&kept->state);
    bytes_clear (&kept->key);
    free (kept);
}

void kept_states_clear (kept_states_t *self)
{
    kept_states_tick (self, UINT64_MAX);
}

void kept_states_tick (kept_states_t *self, uint64_t now_us)
{
    while (self->oldest != NULL && now_us >= self->oldest->used_us + KEPT_STATES_IDLE_US)
        s_drop (self, self->oldest);
}

/*  Charges the newest state, and drops others to make room. */
static void s_charge (kept_states_t *self, kept_state_t *kept, uint64_t bytes)
{
    kept->bytes += bytes;
    self->bytes += bytes;
    while (self->bytes > self->max_bytes && self->oldest != kept)
        s_drop (self, self->oldest);
}

/* ---- before the answers ---- */

/*  Returns true for a plain get whose reply shows only some fields, or none. */
static bool s_serves (const operation_t *operation)
{
    const get_part_t *get = &operation->get;
    return operation->handler->only_reads && !get->whole && get->shorten == 0 &&
           (get->only || operation->field.size > 0 || operation->client_op == OP_TTL);
}

static kept_state_t *s_find (const kept_states_t *self, const operation_t *operation)
{
    if (self->bytes == 0 || !s_serves (operation))
        return NULL;
    kept_state_t *kept = self->buckets[operation->hash % KEPT_STATES_BUCKETS_COUNT];
    while (kept != NULL && !bytes_equal (kept->key, operation->key))
        kept = kept->next;
    return kept;
}

bool kept_states_expect (const kept_states_t *self, const operation_t *operation)
{
    const kept_state_t *kept = s_find (self, operation);
    return kept != NULL && kept->trust > 0;
}

bytes_t kept_states_find (const kept_states_t *self, const operation_t *operation, uint64_t digest)
{
    const kept_state_t *kept = s_find (self, operation);
    return kept != NULL && kept->digest == digest ? kept->state : bytes_view (NULL, 0);
}

/* ---- after the answers ---- */

/*  Returns the place of an answer if all answers have the same state, or else -1. */
static ptrdiff_t s_unanimous (const operation_t *operation)
{
    ptrdiff_t first = -1;
    for (size_t i = 0; i < operation->quorum.count; i++) {
        if ((QUORUM_RESULT (operation->quorum.items[i].result) & QUORUM_READ) == 0)
            continue;
        if (first < 0)
            first = (ptrdiff_t) i;
        if (!bytes_equal (operation->states[first], operation->states[i]))
            return -1;
    }
    return first;
}

static void s_index (kept_states_t *self, kept_state_t *kept)
{
    s_charge (self, kept, kept->index_bytes);
    object_decode_valid (kept->state, &kept->object); /* A get has decoded the same bytes. */
    field_map_init (&kept->map, &kept->object);
    kept->indexed = true;
}

kept_state_t *kept_states_use (kept_states_t *self, const operation_t *operation, uint64_t now_us)
{
    kept_state_t *kept = s_find (self, operation);
    ptrdiff_t place = kept != NULL ? s_unanimous (operation) : -1;
    if (place < 0 || !bytes_equal (operation->states[place], kept->state))
        return NULL;
    s_unlist (self, kept);
    s_list_as_newest (self, kept, now_us);
    kept->trust = TRUST_MAX;
    kept->busy_until_us = now_us + BUSY_US;
    if (!kept->indexed)
        s_index (self, kept);
    return kept;
}

/*  Returns the most memory that the index of a state and the facts about it can take. */
static uint64_t s_index_bytes (const object_t *object, uint64_t state_bytes)
{
    uint64_t shares_bytes = MIN_OF (state_bytes, LIMIT_READ_SHARES_BYTES);
    const context_t *context = &object->context;
    uint64_t dots = context->vv.count + context->ex.count;
    for (size_t i = 0; i < context->scopes.count; i++)
        dots += context->scopes.items[i].vv.count + context->scopes.items[i].ex.count;
    return object->siblings.count * sizeof (sibling_t) + dots * sizeof (dot_t) +
           context->scopes.count * sizeof (scope_t) + field_map_bytes (object) +
           field_order_bytes (object) + PREFIXES_BYTES +
           (object_has (object, KINDS_COUNTED | KIND_MARK) ? shares_bytes : 0);
}

/*  Keeps the answers' state in place of the former one, if that may pay. Returns it, or NULL. */
static kept_state_t *s_replace (kept_states_t *self, const operation_t *operation,
                                const object_t *object, uint64_t now_us)
{
    kept_state_t *kept = s_find (self, operation);
    unsigned trust = kept != NULL && kept->trust > 0 ? kept->trust - 1 : 0;
    if (kept != NULL)
        s_drop (self, kept);
    ptrdiff_t place = s_unanimous (operation);
    bytes_t state = place >= 0 ? operation->states[place] : bytes_view (NULL, 0);
    if (state.size < self->min_bytes || !object_has_fields (object))
        return NULL;
    uint64_t bytes = sizeof *kept + operation->key.size + state.size;
    uint64_t index_bytes = s_index_bytes (object, state.size);
    if (bytes + index_bytes > self->max_bytes)
        return NULL;
    uint64_t digest = operation->quorum.items[place].digest;
    kept = memory_new (1, sizeof *kept);
    kept->key = bytes_copy (operation->key.data, operation->key.size);
    kept->state = bytes_share (state);
    if (kept->state.owner == BYTES_ALONE)
        kept->state = bytes_own_to_share (kept->state.data, kept->state.size);
    kept->digest = digest != 0 ? digest : hash_bytes (state);
    kept->key_hash = operation->hash;
    kept->index_bytes = index_bytes;
    kept->trust = trust;
    kept_state_t **bucket = &self->buckets[kept->key_hash % KEPT_STATES_BUCKETS_COUNT];
    kept->next = *bucket;
    *bucket = kept;
    s_list_as_newest (self, kept, now_us);
    s_charge (self, kept, bytes);
    return kept;
}

/*  Returns a view of the state without its ballots, or no bytes. */
static bytes_t s_data (bytes_t state)
{
    object_t outline = {0};
    bytes_t data = state.size > 0 ? object_codec_outline (state, &outline) : state;
    object_clear (&outline);
    return data;
}

kept_state_t *kept_states_take (kept_states_t *self, const operation_t *operation,
                                const object_t *object, bytes_t merged, uint64_t now_us)
{
    if (!s_serves (operation))
        return NULL;
    kept_state_t *kept = s_find (self, operation);
    if (kept == NULL || now_us >= kept->busy_until_us) {
        s_replace (self, operation, object, now_us);
        return NULL;
    }
    assert (kept->indexed);
    bytes_t data = s_data (merged);
    if (data.size > 0 && bytes_equal (data, s_data (kept->state)))
        return kept;
    if (s_unanimous (operation) < 0)
        return NULL;
    uint64_t busy_until_us = kept->busy_until_us;
    kept = s_replace (self, operation, object, now_us);
    if (kept != NULL) {
        kept->busy_until_us = busy_until_us;
        s_index (self, kept);
    }
    return kept;
}

/* ---- facts ---- */

/*  Shortens the span of the facts, so that this expiry time is not within it. */
static void s_exclude (kept_facts_t *facts, uint64_t time_ms, uint64_t expiry_ms)
{
    if (expiry_ms <= time_ms && expiry_ms > facts->from_ms)
        facts->from_ms = expiry_ms;
    if (expiry_ms > time_ms && expiry_ms < facts->until_ms)
        facts->until_ms = expiry_ms;
}

bool kept_state_renew_facts (kept_state_t *self, uint64_t time_ms)
{
    kept_facts_t *facts = &self->facts;
    /* The cluster's time may step back, and a floor may set the time of one get ahead. */
    if (facts->from_ms <= time_ms && time_ms < facts->until_ms)
        return false;
    s_clear_prefixes (facts);
    field_order_clear (&facts->order);
    *facts = (kept_facts_t){.until_ms = UINT64_MAX};
    key_expiries_t ends;
    key_expiry_collect (&self->object, &ends);
    for (size_t i = 0; i < self->object.siblings.count; i++) {
        const sibling_t *sibling = &self->object.siblings.items[i];
        s_exclude (facts, time_ms, sibling->ends);
        s_exclude (facts, time_ms,
                   sibling_is (sibling, KIND_EXPIRY) ? key_expiry_read (sibling)
                                                     : key_expiry_of (&ends, sibling));
    }
    return true;
}

void kept_facts_note_counted (kept_facts_t *self, key_name_list_t prefixes)
{
    size_t bytes = 0;
    for (size_t i = 0; i < prefixes.count; i++)
        bytes += prefixes.items[i].bytes.size;
    self->counted = bytes <= LIMIT_PREFIXES_BYTES;
    if (!self->counted)
        return;
    s_clear_prefixes (self);
    self->prefixes.items = memory_new (prefixes.count, sizeof (key_name_t));
    self->prefixes.count = prefixes.count;
    for (size_t i = 0; i < prefixes.count; i++)
        codec_copy (&key_name_schema, &prefixes.items[i], &self->prefixes.items[i]);
}
