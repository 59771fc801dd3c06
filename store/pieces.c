/*  pieces.c - see pieces.h. */
#include "pieces.h"

#include <string.h>

bytes_t pieces_encode (uint8_t *data, bytes_t value)
{
    data[0] = PIECES_MAGIC;
    data[1] = 1;
    memcpy (data + PIECES_TAG_BYTES, value.data, value.size);
    return bytes_view (data, PIECES_TAG_BYTES + value.size);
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
