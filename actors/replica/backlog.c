/*  backlog.c - see backlog.h. */
#include "backlog.h"

size_t backlog_bytes (const message_t *message)
{
    if (message->frame.size > 0 || message->type != MESSAGE_replicate)
        return message->frame.size;
    return message->replicate.state.size;
}

bool backlog_put (backlog_t *self, message_t *message)
{
    size_t bytes = backlog_bytes (message);
    if (self->count == LIMIT_BACKLOG_COUNT ||
        (self->count > 0 && self->bytes + bytes > LIMIT_BACKLOG_BYTES))
        return false;
    self->items[(self->first + self->count++) % LIMIT_BACKLOG_COUNT] = message_take (message);
    self->bytes += bytes;
    return true;
}

message_t *backlog_take (backlog_t *self)
{
    if (self->count == 0)
        return NULL;
    message_t *message = self->items[self->first];
    self->first = (self->first + 1) % LIMIT_BACKLOG_COUNT;
    self->count--;
    self->bytes -= backlog_bytes (message);
    return message;
}

void backlog_clear (backlog_t *self)
{
    message_t *message;
    while ((message = backlog_take (self)) != NULL)
        message_destroy (&message);
}
