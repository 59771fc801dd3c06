/*  key_queue.c - see key_queue.h. */
#include "key_queue.h"

#include "proposer_state.h"

constexpr uint64_t RIVAL_US = LIMIT_RIVAL_MS * 1'000;

static key_bucket_t *s_bucket (key_queue_t *self, const operation_t *operation)
{
    return &self->buckets[operation->hash % KEY_BUCKETS_COUNT];
}

/*  Returns the first write of the operation's key from `other` on, or NULL. */
static operation_t *s_find (operation_t *other, const operation_t *operation)
{
    while (other != NULL && (other->op == OP_GET || !bytes_equal (other->key, operation->key)))
        other = other->paxos->next;
    return other;
}

/*  Returns the link to the operation, or the empty link at the end of its bucket. */
static operation_t **s_link (key_queue_t *self, const operation_t *operation)
{
    operation_t **link = &s_bucket (self, operation)->first;
    while (*link != NULL && *link != operation)
        link = &(*link)->paxos->next;
    return link;
}

static void s_wake (key_queue_t *self, operation_t *operation, uint64_t now_us)
{
    if (operation == NULL ||
        operation->paxos->phase != (operation->op == OP_GET ? PROPOSER_BACKOFF : PROPOSER_QUEUED))
        return;
    operation->paxos->resume_us = now_us;
    operation_wake (operation, now_us);
    if (*self->due_us > now_us)
        *self->due_us = now_us;
}

bool key_queue_enter (key_queue_t *self, operation_t *operation)
{
    *s_link (self, operation) = operation;
    return s_find (s_bucket (self, operation)->first, operation) == operation;
}

bool key_queue_watch (key_queue_t *self, operation_t *get)
{
    if (s_find (s_bucket (self, get)->first, get) == NULL)
        return false;
    *s_link (self, get) = get;
    return true;
}

void key_queue_leave (key_queue_t *self, operation_t *operation, uint64_t now_us)
{
    operation_t **link = s_link (self, operation);
    if (*link == NULL)
        return;
    *link = operation->paxos->next;
    operation->paxos->next = NULL;
    if (operation->op == OP_GET)
        return;
    operation_t *first = s_bucket (self, operation)->first;
    s_wake (self, s_find (first, operation), now_us);
    for (operation_t *other = first; other != NULL; other = other->paxos->next)
        if (other->op == OP_GET && other->hash == operation->hash)
            s_wake (self, other, now_us);
}

void key_queue_outdate (key_queue_t *self, const operation_t *operation, bytes_t revisions,
                        bool stored, uint64_t now_us)
{
    revision_tag_t tag = {.revision = revisions_last (revisions)};
    for (operation_t *other = s_find (operation->paxos->next, operation); other != NULL;
         other = s_find (other->paxos->next, operation)) {
        const paxos_write_t *write = &other->paxos->write;
        if (tag.revision <= write->tag.revision ||
            paxos_judge (write, revisions, tag) != PAXOS_CHANGED)
            continue;
        if (stored) {
            other->paxos->stale = true;
            s_wake (self, other, now_us);
        } else
            key_queue_note_rival (self, other, now_us);
    }
}

void key_queue_note_rival (key_queue_t *self, const operation_t *operation, uint64_t now_us)
{
    key_bucket_t *bucket = s_bucket (self, operation);
    if (key_queue_has_rival (self, operation, now_us))
        return;
    bucket->rival_hash = operation->hash;
    bucket->rival_us = now_us;
    key_queue_note_long (self, operation, now_us);
}

void key_queue_note_long (key_queue_t *self, const operation_t *operation, uint64_t now_us)
{
    key_bucket_t *bucket = s_bucket (self, operation);
    bucket->long_hash = operation->hash;
    bucket->long_us = now_us + 2ull * RIVAL_US;
}

bool key_queue_is_long (const key_queue_t *self, const operation_t *operation, uint64_t now_us)
{
    const key_bucket_t *bucket = &self->buckets[operation->hash % KEY_BUCKETS_COUNT];
    return bucket->long_hash == operation->hash && now_us < bucket->long_us;
}

bool key_queue_has_rival (const key_queue_t *self, const operation_t *operation, uint64_t now_us)
{
    const key_bucket_t *bucket = &self->buckets[operation->hash % KEY_BUCKETS_COUNT];
    return bucket->rival_hash == operation->hash && now_us - bucket->rival_us < RIVAL_US;
}

bool key_queue_is_uncontested (const key_queue_t *self, const operation_t *operation,
                               uint64_t now_us)
{
    return operation->paxos->unrivalled && !key_queue_has_rival (self, operation, now_us);
}
