/*  commit_queue.c - see commit_queue.h. */
#include "commit_queue.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

/*  Makes room at the end: moves the items to the front if half of the array is free, else grows
 *  it. */
static void s_make_room (commit_queue_t *self)
{
    if (self->first > self->capacity / 2) {
        memmove (self->items, self->items + self->first, self->count * sizeof *self->items);
        self->first = 0;
    } else {
        self->capacity = self->capacity ? self->capacity * 2 : 64;
        self->items = memory_resize (self->items, self->capacity, sizeof *self->items);
    }
}

void commit_queue_add (commit_queue_t *self, address_t to, message_t **message_p, bool kept)
{
    if (self->count >= LIMIT_QUEUED_REPLIES_COUNT && !kept) {
        message_destroy (message_p);
        return;
    }
    if (self->count == 0)
        self->first = 0;
    if (self->first + self->count == self->capacity)
        s_make_room (self);
    self->items[self->first + self->count++] =
        (queued_reply_t){.sequence = COMMIT_QUEUE_NOT_COMMITTED, .to = to, .message = *message_p};
    *message_p = NULL;
}

const queued_reply_t *commit_queue_first (const commit_queue_t *self)
{
    return self->count > 0 ? &self->items[self->first] : NULL;
}

queued_reply_t commit_queue_take (commit_queue_t *self)
{
    assert (self->count > 0);
    self->count--;
    return self->items[self->first++];
}

void commit_queue_commit (commit_queue_t *self, uint64_t sequence, uint64_t now_us)
{
    for (size_t i = self->count; i > 0; i--) {
        queued_reply_t *held = &self->items[self->first + i - 1];
        if (held->sequence != COMMIT_QUEUE_NOT_COMMITTED)
            return;
        held->sequence = sequence;
        held->committed_us = now_us;
    }
}

void commit_queue_note_flush (commit_queue_t *self, uint64_t sequence, uint64_t now_us,
                              uint64_t long_us)
{
    for (size_t i = 0; i < self->count; i++) {
        const queued_reply_t *held = &self->items[self->first + i];
        uint64_t waited_us = now_us - held->committed_us;
        if (held->sequence > sequence || waited_us <= long_us)
            return;
        switch (held->message->type) {
        case MESSAGE_read_reply: held->message->read_reply.flush_us = waited_us; break;
        case MESSAGE_mint_reply: held->message->mint_reply.flush_us = waited_us; break;
        case MESSAGE_replicate_reply: held->message->replicate_reply.flush_us = waited_us; break;
        default: break;
        }
    }
}

void commit_queue_clear (commit_queue_t *self)
{
    while (self->count > 0) {
        queued_reply_t held = commit_queue_take (self);
        message_destroy (&held.message);
    }
    free (self->items);
    memset (self, 0, sizeof *self);
}
