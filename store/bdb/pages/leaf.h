/*  leaf.h - the sizes in a leaf page of Berkeley DB with a checksum. An item is a key or a value.
 *
 *  The sizes of cells follow from them (slabs.h), so they are part of the disk format.
 */
#ifndef CARTWHEEL_LEAF_H
#define CARTWHEEL_LEAF_H

#include <stddef.h>
#include <stdint.h>

constexpr uint64_t LEAF_HEADER_BYTES = 32;
constexpr uint64_t LEAF_ITEM_HEADER_BYTES = 3;
constexpr uint64_t LEAF_ITEM_INDEX_BYTES = 2;
#define LEAF_ALIGNMENT 4u
/* An item overflows from a quarter of the room less this. */
constexpr uint64_t LEAF_MARGIN_BYTES = 10;

static inline size_t leaf_room (size_t page_bytes)
{
    return page_bytes - LEAF_HEADER_BYTES;
}

/*  The room that an item of `size` bytes takes. */
static inline size_t leaf_item_bytes (size_t size)
{
    return (LEAF_ITEM_HEADER_BYTES + size + LEAF_ALIGNMENT - 1) / LEAF_ALIGNMENT * LEAF_ALIGNMENT +
           LEAF_ITEM_INDEX_BYTES;
}

/*  The size of the largest item that fits into `room`. */
static inline size_t leaf_item_max (size_t room)
{
    return (room - LEAF_ITEM_INDEX_BYTES) / LEAF_ALIGNMENT * LEAF_ALIGNMENT -
           LEAF_ITEM_HEADER_BYTES;
}

/*  Whether an item goes to overflow pages. */
static inline bool leaf_overflows (size_t page_bytes, size_t size)
{
    return size > leaf_room (page_bytes) / 4 - LEAF_MARGIN_BYTES;
}

#endif
