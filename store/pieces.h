/*  pieces.h - the tags of values in pieces; docs/disk-format.md has the bytes.
 *
 *  A folder can hold a value as two or three entries of its B-tree. Such a value is read, and a
 *  write replaces it with a whole value or a stub (stub.h). A whole value that begins like a tag is
 *  written as one piece.
 *
 *  Piece i has the value's key and i zero bytes, so no other key sorts between two pieces. These
 *  are valid keys too: only its tag marks an entry as a piece.
 */
#ifndef CARTWHEEL_PIECES_H
#define CARTWHEEL_PIECES_H

#include "messages/bytes.h"

#define PIECES_MOST 3u
#define PIECES_TAG_BYTES 2u
#define PIECES_MAGIC 0xbcu /* differs in each bit from the first byte of a record */

typedef struct {
    unsigned index; /* from 0 */
    unsigned count; /* of the value's pieces; 0: the entry is no piece */
} piece_t;

/*  Whether a value begins like the tag of a piece or a stub. */
static inline bool pieces_ambiguous (bytes_t value)
{
    return value.size >= PIECES_TAG_BYTES && value.data[0] == PIECES_MAGIC;
}

/*  Writes a value as one piece, and returns a view of it. `data` has room for it and a tag. */
bytes_t pieces_encode (uint8_t *data, bytes_t value);

/*  Reads an entry's tag. If the tag is invalid or does not fit the key, the entry is no piece. */
piece_t pieces_decode (bytes_t key, bytes_t entry);

#endif
