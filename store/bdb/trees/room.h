/*  room.h - memory that Berkeley DB copies a key or a value into. It is kept from one read to the
 *  next. A zeroed room is empty, and its owner frees `data`. */
#ifndef CARTWHEEL_ROOM_H
#define CARTWHEEL_ROOM_H

#include <assert.h>
#include <db.h>
#include <stdlib.h>
#include <string.h>

#include "messages/bytes.h"
#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t ROOM_BYTES_MIN = 4096;
constexpr uint64_t ROOM_BYTES_KEPT = 1024 * 1024; /* a buffer that grew past this is not kept */

typedef struct {
    uint8_t *data;
    size_t size; /* used */
    size_t capacity;
} room_t;

static inline void room_grow (room_t *room, size_t min)
{
    if (room->capacity >= min)
        return;
    room->capacity = MAX_OF (min, ROOM_BYTES_MIN);
    room->data = memory_resize (room->data, room->capacity, 1);
}

/*  Empties a room for at least so many bytes. */
static inline DBT room_empty (room_t *room, size_t min)
{
    if (room->capacity < min || room->capacity > ROOM_BYTES_KEPT) {
        free (room->data);
        *room = (room_t) {0};
        room_grow (room, min);
    }
    return (DBT) {.data = room->data, .ulen = (uint32_t) room->capacity, .flags = DB_DBT_USERMEM};
}

static inline bytes_t room_view (const room_t *room)
{
    return bytes_view (room->data, room->size);
}

static inline void room_swap (room_t *a, room_t *b)
{
    room_t former = *a;
    *a = *b;
    *b = former;
}

/*  Ends the content of a room at `offset` with these bytes. */
static inline void room_put_at (room_t *room, size_t offset, bytes_t bytes)
{
    room_grow (room, offset + bytes.size + 1);
    assert (room->data);
    if (bytes.size > 0)
        memcpy (room->data + offset, bytes.data, bytes.size);
    room->size = offset + bytes.size;
}

/*  Lends bytes that lie elsewhere to Berkeley DB, which only reads them. */
static inline DBT room_lend (bytes_t bytes)
{
    return (DBT) {.data = bytes.data, .size = (uint32_t) bytes.size};
}

#endif
