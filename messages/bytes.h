/*  bytes.h - a run of bytes with its ownership, and a growing buffer with a maximum.
 *
 *  A decoded message has views into its frame, so decoding copies nothing. To keep a field longer
 *  than the message, call bytes_take: it moves an owned run and copies a view.
 *
 *  A large value is needed in several places at once, such as the messages to each replica. These
 *  share its memory, also across threads. Shared memory is read-only, and its last owner frees it.
 */
#ifndef CARTWHEEL_BYTES_H
#define CARTWHEEL_BYTES_H

#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

/*  The reference count of shared memory. */
typedef struct shared {
    atomic_uint references;
    void (*free) (struct shared *self); /* the last owner calls it, in its own thread */
} shared_t;

/*  `owner` is NULL for a view, and BYTES_ALONE if this run alone owns heap memory. Otherwise the
 *  memory is shared by all runs with that owner. */
typedef struct {
    uint8_t *data; /* NULL only when size is 0; never written through a view */
    size_t size;
    shared_t *owner;
} bytes_t;

extern const shared_t bytes_alone;
#define BYTES_ALONE ((shared_t *) &bytes_alone)

/*  Smaller runs are cheaper to copy than to share. */
constexpr uint64_t BYTES_SHARED_MIN = 8192;

/*  A view. The caller keeps the bytes alive while the view is used. */
bytes_t bytes_view (const void *data, size_t size);
bytes_t bytes_text (const char *text);
/*  A view of the same bytes. */
bytes_t bytes_lend (bytes_t from);
/*  An owned copy. */
bytes_t bytes_copy (const void *data, size_t size);
/*  Makes `data` (from the heap) owned by the result. */
bytes_t bytes_own (void *data, size_t size);
/*  Works as bytes_own, and the result may be shared. */
bytes_t bytes_own_to_share (void *data, size_t size);
/*  Works as bytes_own_to_share for memory of another allocator. The caller sets only `free` of
 *  `shared`. */
bytes_t bytes_own_shared (void *data, size_t size, shared_t *shared);
/*  An owned run with the same bytes, or with a part of them. A part keeps all of `whole` in memory.
 *  If `whole` is not shared memory, the result is a copy. */
bytes_t bytes_share (bytes_t whole);
bytes_t bytes_share_part (bytes_t whole, bytes_t part);
/*  An owned run with the same bytes. If `from` owns them, they are moved, and `from` becomes a view
 *  of the result. Otherwise they are copied. */
bytes_t bytes_take (bytes_t *from);
/*  Releases owned bytes, and leaves an empty run. May be called twice. */
void bytes_clear (bytes_t *self);

bool bytes_equal (bytes_t a, bytes_t b);
/*  Orders as memcmp does, with a prefix first: <0, 0, >0. */
int bytes_compare (bytes_t a, bytes_t b);
/*  Whether `run` begins with `prefix`; all do with an empty one. */
bool bytes_begin (bytes_t run, bytes_t prefix);
/*  Whether a text can be shown on one line: no control characters. */
bool bytes_printable (bytes_t text);

/*  Writes the lowest `width` bytes of a number, big-endian; and reads one. */
static inline void bytes_write_number (uint8_t *data, uint64_t number, size_t width)
{
#pragma GCC unroll 8 /* so that a constant width becomes one store */
    for (size_t i = 0; i < width; i++)
        data[i] = (uint8_t) (number >> (8 * (width - 1 - i)));
}
static inline uint64_t bytes_read_number (const uint8_t *data, size_t width)
{
    uint64_t number = 0;
#pragma GCC unroll 8
    for (size_t i = 0; i < width; i++)
        number = number << 8 | data[i];
    return number;
}

/*  A growing buffer. An append beyond `maximum` bytes is refused, and sets `overflowed`. */
typedef struct {
    uint8_t *data;
    size_t size;
    size_t capacity;
    size_t maximum;
    bool overflowed;
} buffer_t;

void buffer_init (buffer_t *self, size_t maximum);
void buffer_clear (buffer_t *self);
/*  Empties the buffer. Frees its memory if that is over BUFFER_KEPT_BYTES, because large runs are
 *  rare. */
constexpr uint64_t BUFFER_KEPT_BYTES = 1024 * 1024;
void buffer_trim (buffer_t *self);
/*  Makes room for `size` more bytes and a NUL. 0, or -1 when that would pass the maximum. */
int buffer_reserve (buffer_t *self, size_t size);
/*  Returns 0, or -1 with nothing appended if the maximum would be passed. It is inline, since most
 *  appends have a few bytes. */
static inline int buffer_append (buffer_t *self, const void *data, size_t size)
{
    if (size >= self->capacity - self->size && buffer_reserve (self, size) != 0)
        return -1;
    if (size > 0)
        memcpy (self->data + self->size, data, size);
    self->size += size;
    return 0;
}
int buffer_print (buffer_t *self, const char *format, ...) __attribute__ ((format (printf, 2, 3)));
/*  The bytes so far, still the buffer's. */
bytes_t buffer_view (const buffer_t *self);
/*  The bytes so far, owned by the result; the buffer is empty afterwards and may be used again. */
bytes_t buffer_take (buffer_t *self);
/*  The bytes from `offset` on, owned by the result. A small run is copied. A large one takes the
 *  buffer's memory as shared memory, and leaves the buffer empty. */
bytes_t buffer_share (buffer_t *self, size_t offset);

#endif
