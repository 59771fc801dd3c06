/*  bytes.c - see bytes.h. */
#include "bytes.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "minmax.h"

constexpr uint64_t BUFFER_MIN_BYTES = 256;

const shared_t bytes_alone;

bytes_t bytes_view (const void *data, size_t size)
{
    assert (data != NULL || size == 0);
    return (bytes_t){.data = (uint8_t *) data, .size = size};
}

bytes_t bytes_text (const char *text)
{
    return bytes_view (text, strlen (text));
}

bytes_t bytes_lend (bytes_t from)
{
    return bytes_view (from.data, from.size);
}

bytes_t bytes_copy (const void *data, size_t size)
{
    if (size == 0)
        return (bytes_t){.owner = BYTES_ALONE};
    uint8_t *copy = memory_resize (NULL, size, 1);
    memcpy (copy, data, size);
    return bytes_own (copy, size);
}

bytes_t bytes_own (void *data, size_t size)
{
    assert (data != NULL || size == 0);
    return (bytes_t){.data = data, .size = size, .owner = BYTES_ALONE};
}

bytes_t bytes_own_shared (void *data, size_t size, shared_t *shared)
{
    assert (data != NULL);
    atomic_init (&shared->references, 1);
    return (bytes_t){.data = data, .size = size, .owner = shared};
}

bytes_t bytes_share (bytes_t whole)
{
    return bytes_share_part (whole, whole);
}

bytes_t bytes_share_part (bytes_t whole, bytes_t part)
{
    if (part.size == 0 || whole.owner == NULL || whole.owner == BYTES_ALONE)
        return bytes_copy (part.data, part.size);
    assert (part.data >= whole.data && part.data + part.size <= whole.data + whole.size);
    atomic_fetch_add_explicit (&whole.owner->references, 1, memory_order_relaxed);
    part.owner = whole.owner;
    return part;
}

bytes_t bytes_take (bytes_t *from)
{
    if (from->owner == NULL)
        return bytes_copy (from->data, from->size);
    bytes_t taken = *from;
    *from = bytes_lend (taken);
    return taken;
}

/*  The last owner frees the memory. Without this part, bytes_clear is small enough to inline. */
__attribute__ ((noinline)) static void s_release (uint8_t *data, shared_t *owner)
{
    if (owner == BYTES_ALONE)
        free (data);
    else if (atomic_fetch_sub_explicit (&owner->references, 1, memory_order_acq_rel) == 1)
        owner->free (owner);
}

void bytes_clear (bytes_t *self)
{
    if (self->owner != NULL)
        s_release (self->data, self->owner);
    *self = (bytes_t){0};
}

bool bytes_equal (bytes_t a, bytes_t b)
{
    return a.size == b.size &&
           (a.size == 0 || a.data == b.data || memcmp (a.data, b.data, a.size) == 0);
}

int bytes_compare (bytes_t a, bytes_t b)
{
    size_t shared = MIN_OF (a.size, b.size);
    int order = shared == 0 ? 0 : memcmp (a.data, b.data, shared);
    if (order != 0 || a.size == b.size)
        return order;
    return a.size < b.size ? -1 : 1;
}

bool bytes_begin (bytes_t run, bytes_t prefix)
{
    return run.size >= prefix.size && bytes_equal (bytes_view (run.data, prefix.size), prefix);
}

bool bytes_printable (bytes_t text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] < ' ' || text.data[i] == 0x7f)
            return false;
    return true;
}

void buffer_init (buffer_t *self, size_t maximum)
{
    *self = (buffer_t){.maximum = maximum};
}

void buffer_clear (buffer_t *self)
{
    free (self->data);
    buffer_init (self, self->maximum);
}

void buffer_trim (buffer_t *self)
{
    if (self->capacity > BUFFER_KEPT_BYTES)
        buffer_clear (self);
    self->size = 0;
    self->overflowed = false;
}

/*  Few appends get here, so flattened callers shall not have a copy for each. */
__attribute__ ((noinline)) int buffer_reserve (buffer_t *self, size_t size)
{
    if (size > self->maximum - self->size) {
        self->overflowed = true;
        return -1;
    }
    size_t wanted = self->size + size + 1;
    if (wanted <= self->capacity)
        return 0;
    /* Doubling suits many small appends. A large one gets little extra, because its memory is often
     * handed on. */
    size_t capacity = wanted + wanted / 8;
    if (capacity < 2 * self->capacity)
        capacity = 2 * self->capacity;
    if (capacity < BUFFER_MIN_BYTES)
        capacity = BUFFER_MIN_BYTES;
    if (self->maximum < capacity - 1)
        capacity = self->maximum + 1;
    self->data = memory_resize (self->data, capacity, 1);
    self->capacity = capacity;
    return 0;
}

int buffer_print (buffer_t *self, const char *format, ...)
{
    va_list arguments;
    va_start (arguments, format);
    va_list again;
    va_copy (again, arguments);
    int length = vsnprintf (NULL, 0, format, arguments);
    va_end (arguments);
    assert (length >= 0); /* a format of our own that vsnprintf does not know */
    int rc = buffer_reserve (self, (size_t) length);
    if (rc == 0) {
        vsnprintf ((char *) self->data + self->size, (size_t) length + 1, format, again);
        self->size += (size_t) length;
    }
    va_end (again);
    return rc;
}

bytes_t buffer_view (const buffer_t *self)
{
    return bytes_view (self->data, self->size);
}

bytes_t buffer_take (buffer_t *self)
{
    bytes_t taken = bytes_own (self->data, self->size);
    buffer_init (self, self->maximum);
    return taken;
}

/*  Heap memory with shared ownership. */
typedef struct {
    shared_t shared;
    void *data;
} shared_buffer_t;

static void s_shared_free (shared_t *shared)
{
    shared_buffer_t *self = (shared_buffer_t *) shared;
    free (self->data);
    free (self);
}

bytes_t bytes_own_to_share (void *data, size_t size)
{
    shared_buffer_t *shared = memory_new (1, sizeof *shared);
    shared->shared.free = s_shared_free;
    shared->data = data;
    return bytes_own_shared (data, size, &shared->shared);
}

bytes_t buffer_share (buffer_t *self, size_t offset)
{
    assert (offset <= self->size);
    size_t size = self->size - offset;
    if (size < BYTES_SHARED_MIN)
        return bytes_copy (size ? self->data + offset : NULL, size);
    bytes_t taken = bytes_own_to_share (self->data, size);
    taken.data += offset;
    buffer_init (self, self->maximum);
    return taken;
}
