/*  pieces.c - see pieces.h. */
#include "pieces.h"

#include <string.h>

/* The layout of a leaf page with a checksum. An item is a key or a value. */
#define PAGE_HEADER_BYTES 32u
#define ITEM_HEADER_BYTES 3u
#define ITEM_INDEX_BYTES 2u
#define ITEM_ALIGNMENT 4u
#define ITEM_MARGIN_BYTES 10u /* an item overflows from a quarter of the page less this */

/* With so many whole values in a page, pieces save too little for what they cost to read. */
#define WHOLE_ENOUGH 4u

static size_t s_item_bytes (size_t size)
{
    return (ITEM_HEADER_BYTES + size + ITEM_ALIGNMENT - 1) / ITEM_ALIGNMENT * ITEM_ALIGNMENT +
           ITEM_INDEX_BYTES;
}

/*  The leaf bytes that a value in `count` pieces takes; SIZE_MAX if an item would overflow. */
static size_t s_leaf_bytes (size_t room, size_t key_bytes, size_t value_bytes, unsigned count)
{
    size_t sum = 0, most = room / 4 - ITEM_MARGIN_BYTES;
    for (unsigned i = 0; i < count; i++) {
        size_t size = (value_bytes + i) / count + (count > 1 ? PIECES_TAG_BYTES : 0);
        if (size > most || key_bytes + i > most)
            return SIZE_MAX;
        sum += s_item_bytes (key_bytes + i) + s_item_bytes (size);
    }
    return sum;
}

unsigned pieces_count (size_t page_bytes, size_t key_bytes, size_t value_bytes)
{
    size_t room = page_bytes - PAGE_HEADER_BYTES;
    size_t best_entries = room / s_leaf_bytes (room, key_bytes, value_bytes, 1);
    unsigned best = 1;
    if (best_entries >= WHOLE_ENOUGH)
        return best;
    for (unsigned count = 2; count <= PIECES_MOST; count++) {
        size_t entries = room * count / s_leaf_bytes (room, key_bytes, value_bytes, count);
        /* Two pieces pay where a page holds two values, three where it holds three. Below that
         * the gain is 5 % at most (make bench-space). */
        if (entries / count >= count && entries * best > best_entries * count) {
            best = count;
            best_entries = entries;
        }
    }
    return best;
}

bytes_t pieces_encode (uint8_t *data, bytes_t value, piece_t piece)
{
    size_t from = value.size * piece.index / piece.count;
    size_t size = value.size * (piece.index + 1) / piece.count - from;
    data[0] = PIECES_MAGIC;
    data[1] = (uint8_t) (piece.index << 4 | piece.count);
    memcpy (data + PIECES_TAG_BYTES, value.data + from, size);
    return bytes_view (data, PIECES_TAG_BYTES + size);
}

piece_t pieces_decode (bytes_t key, bytes_t entry)
{
    static const uint8_t zeros[PIECES_MOST];
    if (!pieces_ambiguous (entry))
        return (piece_t){0};
    piece_t piece = {.index = entry.data[1] >> 4, .count = entry.data[1] & 0xfu};
    bool valid = piece.index < piece.count && piece.count <= PIECES_MOST &&
                 piece.index < key.size &&
                 memcmp (key.data + key.size - piece.index, zeros, piece.index) == 0;
    return valid ? piece : (piece_t){0};
}
