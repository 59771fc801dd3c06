/*  bottleneck.c - see bottleneck.h. */
#include "bottleneck.h"

#include <assert.h>
#include <stdlib.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"

typedef struct entry {
    queued_frame_t frame;
    struct entry *next;
} entry_t;

/*  A connection exists while it has frames. */
typedef struct connection {
    uint64_t number;
    entry_t *first;
    entry_t *last;
    size_t count;
    size_t bytes;
    size_t sent_bytes; /* of the first frame */
    struct connection *next;
} connection_t;

static void s_append (bottleneck_t *self, connection_t *connection)
{
    connection->next = NULL;
    *(self->first ? &self->last->next : &self->first) = connection;
    self->last = connection;
}

bool bottleneck_push (bottleneck_t *self, uint64_t number, queued_frame_t frame, size_t bound_bytes)
{
    connection_t *connection = self->first;
    while (connection && connection->number != number)
        connection = connection->next;
    if (!connection) {
        connection = memory_new (1, sizeof *connection);
        connection->number = number;
        s_append (self, connection);
    } else if (connection->bytes >= bound_bytes || connection->count == LIMIT_PEER_FRAMES) {
        letter_destroy (&frame.letter);
        return false;
    }
    entry_t *entry = memory_new (1, sizeof *entry);
    entry->frame = frame;
    *(connection->first ? &connection->last->next : &connection->first) = entry;
    connection->last = entry;
    connection->count++;
    connection->bytes += frame.letter->frame.size;
    return true;
}

static size_t s_rest (const connection_t *connection)
{
    return BOTTLENECK_HEADER_BYTES + connection->first->frame.letter->frame.size -
           connection->sent_bytes;
}

size_t bottleneck_segment (const bottleneck_t *self)
{
    size_t rest = self->first ? s_rest (self->first) : 0;
    return MIN_OF (rest, BOTTLENECK_SEGMENT_BYTES);
}

bool bottleneck_send (bottleneck_t *self, queued_frame_t *frame)
{
    connection_t *connection = self->first;
    assert (connection);
    connection->sent_bytes += bottleneck_segment (self);
    self->first = connection->next;
    bool ends = s_rest (connection) == 0;
    if (ends) {
        entry_t *entry = connection->first;
        *frame = entry->frame;
        connection->first = entry->next;
        connection->count--;
        connection->bytes -= frame->letter->frame.size;
        connection->sent_bytes = 0;
        free (entry);
    }
    if (connection->first)
        s_append (self, connection);
    else
        free (connection);
    return ends;
}

void bottleneck_clear (bottleneck_t *self)
{
    queued_frame_t frame;
    while (self->first)
        if (bottleneck_send (self, &frame))
            letter_destroy (&frame.letter);
}
