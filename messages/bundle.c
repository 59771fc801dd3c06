/*  bundle.c - see bundle.h. */
#include "bundle.h"

#include "limits.h"

#define MARK 0xc2u
constexpr uint64_t SIZE_BYTES = 2;
constexpr uint64_t HEAD_BYTES = 1 + SIZE_BYTES; /* before the first frame */

void bundle_clear (bundle_t *self)
{
    buffer_clear (&self->buffer);
    *self = (bundle_t){.count = 0};
}

void bundle_reset (bundle_t *self)
{
    buffer_trim (&self->buffer);
    self->count = 0;
}

bool bundle_add (bundle_t *self, bytes_t frame)
{
    if (frame.size > LIMIT_BUNDLED_BYTES ||
        self->buffer.size + HEAD_BYTES + frame.size > LIMIT_BUNDLE_BYTES)
        return false;
    uint8_t head[HEAD_BYTES] = {MARK};
    bytes_write_number (head + 1, frame.size, SIZE_BYTES);
    if (self->buffer.capacity == 0)
        buffer_init (&self->buffer, LIMIT_BUNDLE_BYTES);
    if (self->count++ == 0)
        buffer_append (&self->buffer, head, 1);
    buffer_append (&self->buffer, head + 1, SIZE_BYTES);
    buffer_append (&self->buffer, frame.data, frame.size);
    return true;
}

bytes_t bundle_message (const bundle_t *self)
{
    bytes_t all = buffer_view (&self->buffer);
    return self->count == 1 ? bytes_view (all.data + HEAD_BYTES, all.size - HEAD_BYTES) : all;
}

bool bundle_is_bundle (bytes_t message)
{
    return message.size > 0 && message.size <= LIMIT_BUNDLE_BYTES && message.data[0] == MARK;
}

bytes_t bundle_next (bytes_t message, size_t *offset)
{
    size_t start = *offset == 0 ? HEAD_BYTES : *offset + SIZE_BYTES;
    *offset = message.size;
    if (start > message.size)
        return bytes_view (NULL, 0);
    size_t size = (size_t) bytes_read_number (message.data + start - SIZE_BYTES, SIZE_BYTES);
    if (size == 0 || size > message.size - start)
        return bytes_view (NULL, 0);
    *offset = start + size;
    return bytes_view (message.data + start, size);
}

size_t bundle_count (bytes_t message)
{
    size_t count = 0;
    for (size_t offset = 0; offset < message.size; count++)
        if (bundle_next (message, &offset).size == 0)
            return 0;
    return count;
}
