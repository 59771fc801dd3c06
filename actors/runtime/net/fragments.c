/*  fragments.c - see fragments.h. */
#include "fragments.h"

#include <stdlib.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "socket.h"

#define MAGIC 0xc1u
#define AT_NUMBER 1u
#define AT_OFFSET 9u
#define AT_TOTAL 17u
constexpr uint64_t TIMEOUT_US = 10'000'000; /* from one fragment to the next */
#define PARTIALS_MAX 256u                   /* frames that are not whole yet */

/* ---- the sender ---- */

static int s_route (void *handle, bytes_t route)
{
    return route.size == 0 ? 0 : socket_send (handle, route.data, route.size, true);
}

int fragments_send (send_window_t *window, void *handle, bytes_t route, bytes_t *frame,
                    size_t fragment_bytes, uint64_t number)
{
    if (frame->size <= fragment_bytes && s_route (handle, route) != 0)
        return -1;
    if (frame->size <= fragment_bytes)
        return frame->owner ? send_window_send_own (window, handle, frame)
                            : send_window_send (window, handle, *frame);
    uint8_t head[FRAGMENTS_HEAD_BYTES] = {MAGIC};
    bytes_write_number (head + AT_NUMBER, number, 8);
    bytes_write_number (head + AT_TOTAL, frame->size, 8);
    for (size_t offset = 0; offset < frame->size; offset += fragment_bytes) {
        size_t left = frame->size - offset;
        bytes_t fragment = bytes_view (frame->data + offset, MIN_OF (left, fragment_bytes));
        bytes_write_number (head + AT_OFFSET, offset, 8);
        if (s_route (handle, route) != 0 ||
            send_window_send_joined (window, handle, bytes_view (head, sizeof head), fragment) != 0)
            return -1;
    }
    return 0;
}

/* ---- the receiver ---- */

typedef struct {
    bytes_t source;
    uint64_t number;
    uint64_t total;
    buffer_t buffer; /* the bytes received so far */
    uint64_t touched_us;
} partial_t;

struct fragments {
    uint64_t max;
    uint64_t held;
    partial_t *items;
    size_t count;
    size_t capacity;
};

fragments_t *fragments_new (uint64_t max)
{
    fragments_t *self = memory_new (1, sizeof *self);
    self->max = max;
    return self;
}

static void s_drop (fragments_t *self, partial_t *partial)
{
    self->held -= partial->buffer.size;
    buffer_clear (&partial->buffer);
    bytes_clear (&partial->source);
    *partial = self->items[--self->count];
}

void fragments_destroy (fragments_t **self_p)
{
    fragments_t *self = *self_p;
    if (!self)
        return;
    while (self->count > 0)
        s_drop (self, &self->items[0]);
    free (self->items);
    free (self);
    *self_p = NULL;
}

bool fragments_is_fragment (bytes_t message)
{
    return message.size > 0 && message.data[0] == MAGIC;
}

bytes_t fragments_beginning (bytes_t fragment)
{
    if (fragment.size < FRAGMENTS_HEAD_BYTES ||
        bytes_read_number (fragment.data + AT_OFFSET, 8) != 0)
        return bytes_view (NULL, 0);
    return bytes_view (fragment.data + FRAGMENTS_HEAD_BYTES, fragment.size - FRAGMENTS_HEAD_BYTES);
}

static partial_t *s_find (fragments_t *self, bytes_t source)
{
    for (size_t i = 0; i < self->count; i++)
        if (bytes_equal (self->items[i].source, source))
            return &self->items[i];
    return NULL;
}

static partial_t *s_begin (fragments_t *self, bytes_t source, uint64_t number, uint64_t total)
{
    if (self->count == self->capacity) {
        self->capacity = self->capacity ? 2 * self->capacity : 4;
        self->items = memory_resize (self->items, self->capacity, sizeof *self->items);
    }
    partial_t *partial = &self->items[self->count++];
    *partial = (partial_t){
        .source = bytes_copy (source.data, source.size), .number = number, .total = total};
    buffer_init (&partial->buffer, total);
    return partial;
}

/*  Makes room for `size` bytes by dropping frames of other sources. False if that is not enough. */
static bool s_make_room (fragments_t *self, bytes_t source, size_t size)
{
    while (self->held + size > self->max || self->count > PARTIALS_MAX) {
        partial_t *oldest = NULL;
        for (size_t i = 0; i < self->count; i++)
            if (!bytes_equal (self->items[i].source, source) &&
                (!oldest || self->items[i].touched_us < oldest->touched_us))
                oldest = &self->items[i];
        if (!oldest)
            return false;
        s_drop (self, oldest);
    }
    return true;
}

fragments_outcome_t fragments_join (fragments_t *self, bytes_t source, bytes_t fragment,
                                    uint64_t now_us, bytes_t *frame)
{
    if (fragment.size <= FRAGMENTS_HEAD_BYTES)
        return FRAGMENTS_LOST;
    uint64_t number = bytes_read_number (fragment.data + AT_NUMBER, 8);
    uint64_t offset = bytes_read_number (fragment.data + AT_OFFSET, 8);
    uint64_t total = bytes_read_number (fragment.data + AT_TOTAL, 8);
    bytes_t piece =
        bytes_view (fragment.data + FRAGMENTS_HEAD_BYTES, fragment.size - FRAGMENTS_HEAD_BYTES);
    partial_t *partial = s_find (self, source);
    if (partial && offset == 0) { /* the sender abandoned the previous frame */
        s_drop (self, partial);
        partial = NULL;
    }
    bool room = total <= self->max && s_make_room (self, source, piece.size);
    partial = s_find (self, source); /* others may have moved */
    if (!partial && offset == 0 && room && piece.size < total)
        partial = s_begin (self, source, number, total);
    if (!partial)
        return FRAGMENTS_LOST;
    bool fits = room && partial->number == number && partial->total == total &&
                partial->buffer.size == offset &&
                buffer_append (&partial->buffer, piece.data, piece.size) == 0;
    if (!fits) {
        s_drop (self, partial);
        return FRAGMENTS_LOST;
    }
    self->held += piece.size;
    partial->touched_us = now_us;
    if (partial->buffer.size < total)
        return FRAGMENTS_WAIT;
    self->held -= partial->buffer.size;
    *frame = buffer_share (&partial->buffer, 0);
    partial->buffer.size = 0; /* it is held no more */
    s_drop (self, partial);
    return FRAGMENTS_WHOLE;
}

size_t fragments_expire (fragments_t *self, uint64_t now_us)
{
    size_t expired = 0;
    for (size_t i = self->count; i > 0; i--)
        if (now_us - self->items[i - 1].touched_us > TIMEOUT_US) {
            s_drop (self, &self->items[i - 1]);
            expired++;
        }
    return expired;
}

uint64_t fragments_held (const fragments_t *self)
{
    return self->held;
}
