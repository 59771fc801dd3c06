/*  recent_replies.c - see recent_replies.h. */
#include "recent_replies.h"

constexpr uint64_t LARGE_BYTES = 1 << 20;
constexpr uint64_t BYTES_A_US = 16; /* as fast as it is expected to travel at least: 16 MB/s */

const uint64_t *recent_replies_answered (const recent_replies_t *self, address_t to,
                                         const read_t *read, uint64_t now_us)
{
    for (size_t i = 0; now_us < self->until_us && i < RECENT_REPLIES_COUNT; i++)
        if (now_us < self->items[i].until_us && self->items[i].request == read->request &&
            self->items[i].slot == read->slot && self->items[i].hint == read->hint &&
            self->items[i].to.node == to.node && self->items[i].to.role == to.role)
            return &self->items[i].version;
    return NULL;
}

void recent_replies_note (recent_replies_t *self, address_t to, const read_reply_t *reply,
                          bool hint, uint64_t now_us)
{
    if (reply->state.size < LARGE_BYTES)
        return;
    self->items[self->next].to = to;
    self->items[self->next].request = reply->request;
    self->items[self->next].version = reply->version;
    self->items[self->next].slot = reply->slot;
    self->items[self->next].hint = hint;
    self->items[self->next].until_us = now_us + reply->state.size / BYTES_A_US;
    if (self->items[self->next].until_us > self->until_us)
        self->until_us = self->items[self->next].until_us;
    self->next = (self->next + 1) % RECENT_REPLIES_COUNT;
}
