/*  unflushed.c - see unflushed.h. */
#include "unflushed.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "replica_state.h"

#define KEYS_COUNT 4096u

typedef struct unflushed_key {
    /* The key's hash, or 0 if several keys share the entry, which then holds for each hash. */
    uint64_t hash;
    /* The sequence of the last commit with a write of the key that awaits a flush. */
    uint64_t sequence;
} unflushed_key_t;

void unflushed_clear (unflushed_t *self)
{
    free (self->keys);
    free (self->revised);
    *self = (unflushed_t){0};
}

/*  Notes that the open batch has a write of the key. */
static void s_add (const replica_t *replica, unflushed_key_t **keys_p, uint64_t hash)
{
    if (*keys_p == NULL)
        *keys_p = memory_new (KEYS_COUNT, sizeof **keys_p);
    unflushed_key_t *key = &(*keys_p)[hash % KEYS_COUNT];
    bool shared = key->sequence > replica->flushed && key->hash != hash;
    *key = (unflushed_key_t){.hash = shared ? 0 : hash,
                             .sequence = store_sequence (replica->store) + 1};
}

/*  Returns the commit that the key may have to await, or 0. */
static uint64_t s_find (const unflushed_key_t *keys, uint64_t hash)
{
    const unflushed_key_t *key = &keys[hash % KEYS_COUNT];
    return key->hash == hash || key->hash == 0 ? key->sequence : 0;
}

void unflushed_add (replica_t *replica, uint64_t hash)
{
    unflushed_t *self = &replica->records.unflushed;
    if (self->newest == 0)
        self->since_us = replica->now_us;
    self->newest = store_sequence (replica->store) + 1;
    s_add (replica, &self->keys, hash);
}

void unflushed_add_revision (replica_t *replica, uint64_t hash)
{
    /* With another durability, not even the `ok` of a write waits for the flush of its commit. */
    if (replica->settings.durability == DURABILITY_BATCH)
        s_add (replica, &replica->records.unflushed.revised, hash);
}

bool unflushed_has_revision (const replica_t *replica, uint64_t hash)
{
    const unflushed_key_t *keys = replica->records.unflushed.revised;
    return keys != NULL && s_find (keys, hash) > replica->flushed;
}

void unflushed_follow (replica_t *replica)
{
    unflushed_t *self = &replica->records.unflushed;
    self->since_us = replica->now_us;
    if (self->newest <= replica->flushed)
        self->newest = 0;
}

void unflushed_prefetch (const unflushed_t *self, uint64_t hash)
{
    if (self->keys != NULL)
        __builtin_prefetch (&self->keys[hash % KEYS_COUNT]);
    if (self->revised != NULL)
        __builtin_prefetch (&self->revised[hash % KEYS_COUNT]);
}

void unflushed_note_read (unflushed_t *self, uint64_t hash)
{
    if (self->newest == 0)
        return;
    uint64_t sequence = s_find (self->keys, hash);
    if (sequence > self->read)
        self->read = sequence;
}

unflushed_lengths_t unflushed_begin (replica_t *replica, uint64_t read)
{
    replica->records.unflushed.read = read;
    return (unflushed_lengths_t){EFFECTS (replica)->count, replica->commits.count,
                                 replica->acks.count};
}

static void s_hold (replica_t *replica, address_t to, message_t **message_p)
{
    /* A hung disk would collect the answers to each repeated request. */
    if (replica->now_us > replica->records.unflushed.since_us + LIMIT_PARKED_MS * 1000ull)
        message_destroy (message_p);
    else
        commit_queue_add (&replica->flushes, to, message_p, false);
}

static void s_hold_queued (replica_t *replica, commit_queue_t *queue, size_t kept)
{
    for (size_t i = kept; i < queue->count; i++) {
        queued_reply_t *reply = &queue->items[queue->first + i];
        s_hold (replica, reply->to, &reply->message);
    }
    queue->count = kept;
}

uint64_t unflushed_end (replica_t *replica, unflushed_lengths_t lengths)
{
    uint64_t read = replica->records.unflushed.read;
    if (read <= replica->flushed)
        return 0;
    size_t kept = lengths.effects;
    for (size_t i = kept; i < EFFECTS (replica)->count; i++) {
        effect_t *effect = &EFFECTS (replica)->items[i];
        /* Gossip and the monitor get no states, and must hear of a fault at once. */
        if (effect->kind == EFFECT_SEND && effect->to.role != ROLE_GOSSIP &&
            effect->to.role != ROLE_MONITOR)
            s_hold (replica, effect->to, &effect->message);
        else
            EFFECTS (replica)->items[kept++] = *effect;
    }
    EFFECTS (replica)->count = kept;
    s_hold_queued (replica, &replica->commits, lengths.commits);
    s_hold_queued (replica, &replica->acks, lengths.acks);
    return read;
}
