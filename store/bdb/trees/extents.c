/*  extents.c - see extents.h. */
#include "extents.h"

#include <assert.h>
#include <stdlib.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/patch.h"
#include "stub.h"

/* The offsets of an entry's fields. */
enum { AT_MAGIC = RECORD_HEADER_BYTES, AT_COUNT = AT_MAGIC + 4, AT_BASE = AT_COUNT + 2 };
#define AT_LIST EXTENTS_HEAD_BYTES
#define MAGIC 0xc1657874u /* No MessagePack begins with c1. */
constexpr uint64_t EXTENT_BYTES = 8;
constexpr uint64_t RECORD_MAX_BYTES = RECORD_HEADER_BYTES + LIMIT_STATE_BYTES;

constexpr uint64_t RUN_MIN_BYTES = 16;   /* A shorter run of the base costs less in the tail. */
constexpr uint64_t TAIL_MAX_BYTES = 256; /* The tail has room for a context and an expiry time. */
constexpr uint64_t NEAR_BYTES = 2048;    /* Most changes shift the rest of a record by less. */
#define CHANGE_SHARE 4u /* A change is small up to the record's size divided by this. */
#define UNUSED_SHARE 8u /* A base may waste the record's size divided by this. */

typedef struct {
    size_t offset; /* in the base and the tail together */
    size_t size;
} extent_t;

/* ---- reads ---- */

bool extents_has_tag (bytes_t entry)
{
    return entry.size >= AT_LIST && entry.data[0] != STUB_MAGIC &&
           bytes_read_number (entry.data + AT_MAGIC, 4) == MAGIC;
}

size_t extents_base_bytes (bytes_t entry)
{
    size_t size = (size_t) bytes_read_number (entry.data + AT_BASE, 4);
    return MIN_OF (size, 2 * RECORD_MAX_BYTES);
}

static size_t s_count (bytes_t entry)
{
    size_t count = (size_t) bytes_read_number (entry.data + AT_COUNT, 2);
    return AT_LIST + count * EXTENT_BYTES <= entry.size ? count : 0;
}

static extent_t s_extent (bytes_t entry, size_t index)
{
    const uint8_t *data = entry.data + AT_LIST + index * EXTENT_BYTES;
    return (extent_t){(size_t) bytes_read_number (data, 4),
                      (size_t) bytes_read_number (data + 4, 4)};
}

size_t extents_assemble (bytes_t entry, bytes_t base, uint8_t *data)
{
    size_t count = s_count (entry), base_bytes = extents_base_bytes (entry);
    size_t size = RECORD_HEADER_BYTES;
    if (data)
        memcpy (data, entry.data, size);
    for (size_t i = 0, tail_at = AT_LIST + count * EXTENT_BYTES; i < count; i++) {
        extent_t extent = s_extent (entry, i);
        bytes_t from = base;
        if (extent.offset >= base_bytes) {
            from = bytes_view (entry.data + tail_at, entry.size - tail_at);
            extent.offset -= base_bytes;
        }
        if (extent.offset >= from.size || extent.size > from.size - extent.offset ||
            extent.size > RECORD_MAX_BYTES - size)
            break;
        if (data)
            memcpy (data + size, from.data + extent.offset, extent.size);
        size += extent.size;
    }
    return size;
}

/* ---- writes ---- */

/*  The new entry while it is being built. */
typedef struct {
    bytes_t record;
    size_t done_bytes; /* of the record */
    size_t base_bytes;
    extent_t *items;
    size_t count;
    buffer_t tail;
} builder_t;

static bytes_t s_encode (const builder_t *self)
{
    size_t tail_at = AT_LIST + self->count * EXTENT_BYTES;
    uint8_t *data = memory_new (tail_at + self->tail.size, 1);
    assert (self->count <= UINT16_MAX && self->record.size >= RECORD_HEADER_BYTES);
    bytes_write_number (data + AT_MAGIC, MAGIC, 4);
    bytes_write_number (data + AT_COUNT, self->count, 2);
    bytes_write_number (data + AT_BASE, self->base_bytes, 4);
    memcpy (data, self->record.data, RECORD_HEADER_BYTES);
    for (size_t i = 0; i < self->count; i++) {
        bytes_write_number (data + AT_LIST + i * EXTENT_BYTES, self->items[i].offset, 4);
        bytes_write_number (data + AT_LIST + i * EXTENT_BYTES + 4, self->items[i].size, 4);
    }
    if (self->tail.size > 0)
        memcpy (data + tail_at, self->tail.data, self->tail.size);
    return bytes_own (data, tail_at + self->tail.size);
}

extents_t extents_whole (bytes_t record)
{
    extent_t all = {RECORD_HEADER_BYTES, record.size - RECORD_HEADER_BYTES};
    builder_t self = {.record = record, .base_bytes = record.size, .items = &all, .count = 1};
    return (extents_t){.entry = s_encode (&self)};
}

/*  Adds the record's next bytes. If their offset is not in the base, they go to the tail. */
static void s_add (builder_t *self, extent_t next)
{
    if (next.size == 0)
        return;
    if (next.offset >= self->base_bytes || next.size < RUN_MIN_BYTES) {
        next.offset = self->base_bytes + self->tail.size;
        buffer_append (&self->tail, self->record.data + self->done_bytes, next.size);
    }
    self->done_bytes += next.size;
    extent_t *last = self->count > 0 ? &self->items[self->count - 1] : NULL;
    if (last && last->offset + last->size == next.offset && next.offset != self->base_bytes)
        last->size += next.size;
    else {
        self->items = memory_grow (self->items, self->count, sizeof next);
        self->items[self->count++] = next;
    }
}

/*  A position in the former entry. */
typedef struct {
    bytes_t entry;
    size_t index;
    size_t start; /* of that extent, in the former object */
} cursor_t;

/*  Adds a byte range of the former object, by reusing the extents that held it. */
static void s_copy (builder_t *self, cursor_t *cursor, size_t from, size_t size)
{
    while (cursor->start > from)
        cursor->start -= s_extent (cursor->entry, --cursor->index).size;
    for (size_t end = from + size; from < end;) {
        extent_t extent = s_extent (cursor->entry, cursor->index);
        size_t until = MIN_OF (end, cursor->start + extent.size);
        if (until > from) {
            s_add (self, (extent_t){extent.offset + from - cursor->start, until - from});
            from = until;
        } else {
            cursor->start += extent.size;
            cursor->index++;
        }
    }
}

/*  Returns true while extents cost less than a new base. Each change logs the list and adds about
 *  two extents, while a new base logs the record. The total is smallest if the list may grow with
 *  the square root of the record's size. */
static bool s_pays (const builder_t *self)
{
    size_t size = self->record.size;
    return (uint64_t) self->count * self->count <= size / 2 &&
           self->base_bytes + self->tail.size <= size + size / UNUSED_SHARE + TAIL_MAX_BYTES;
}

static bytes_t s_object (bytes_t record)
{
    size_t header = MIN_OF (record.size, RECORD_HEADER_BYTES);
    return bytes_view (record.data + header, record.size - header);
}

/*  Returns true if `before` has one of two samples of `after`, within `reach` of its offset. */
static bool s_has_sample (bytes_t before, bytes_t after, size_t reach)
{
    for (size_t third = 1; third <= 2 && reach >= RUN_MIN_BYTES; third++) {
        size_t at = after.size / 3 * third, from = at - reach,
               end = MIN_OF (at + reach, before.size);
        if (from < end && memmem (before.data + from, end - from, after.data + at, RUN_MIN_BYTES))
            return true;
    }
    return false;
}

/*  This rejects a wholly new value much faster than the search for a patch would. */
static bool s_are_alike (bytes_t before, bytes_t after)
{
    size_t reach = after.size / CHANGE_SHARE;
    return (reach > NEAR_BYTES && s_has_sample (before, after, NEAR_BYTES)) ||
           s_has_sample (before, after, reach);
}

extents_t extents_change (bytes_t entry, bytes_t before, bytes_t after)
{
    builder_t self = {.record = after,
                      .done_bytes = RECORD_HEADER_BYTES,
                      .base_bytes = extents_base_bytes (entry)};
    cursor_t cursor = {.entry = entry};
    extents_t result = {0};
    buffer_init (&self.tail, SIZE_MAX);
    before = s_object (before);
    /* Growth, as by a proposal, is logged in either form. So it does not count as change. */
    size_t growth = after.size > before.size ? after.size - before.size : 0;
    bytes_t patch = s_are_alike (before, s_object (after))
                        ? patch_make (before, s_object (after), growth + after.size / CHANGE_SHARE)
                        : (bytes_t){0};
    patch_step_t step;
    for (bytes_t rest = bytes_lend (patch);
         s_pays (&self) && patch_read (before.size, &rest, &step);) {
        s_add (&self, (extent_t){SIZE_MAX, step.fresh.size});
        s_copy (&self, &cursor, step.offset, step.size);
    }
    bytes_clear (&patch);
    if (self.done_bytes == after.size && s_pays (&self)) {
        if (self.tail.size > TAIL_MAX_BYTES)
            result.appended = buffer_take (&self.tail);
        self.base_bytes += result.appended.size;
        result.entry = s_encode (&self);
    }
    buffer_clear (&self.tail);
    free (self.items);
    return result;
}

void extents_clear (extents_t *self)
{
    bytes_clear (&self->entry);
    bytes_clear (&self->appended);
}
