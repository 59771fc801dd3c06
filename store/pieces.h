/*  pieces.h - which values are cut into pieces, and their tags; docs/disk-format.md has the bytes.
 *
 *  Berkeley DB gives a value of more than a quarter of a page an overflow page, so 1 KB takes 4 KB.
 *  Larger pages would avoid that, but a power cut can tear them. So such a value is stored as a few
 *  pieces, each an entry of the B-tree.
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
    unsigned count; /* of the value's pieces; 0: the entry is a whole value, without a tag */
} piece_t;

/*  How a value is cut. A reader needs only the tags, so the choice can change between versions. */
typedef struct {
    unsigned count;     /* 1 to PIECES_MOST */
    size_t first_bytes; /* of the value, in piece 0; the other pieces share the rest equally */
} pieces_plan_t;

static inline pieces_plan_t pieces_whole (size_t value_bytes)
{
    return (pieces_plan_t){.count = 1, .first_bytes = value_bytes};
}

/*  The cut with which most such values fit into a page. */
pieces_plan_t pieces_plan (size_t page_bytes, size_t key_bytes, size_t value_bytes);

/*  Whether a value needs a tag even in one piece, because it begins like a tag. */
static inline bool pieces_ambiguous (bytes_t value)
{
    return value.size >= PIECES_TAG_BYTES && value.data[0] == PIECES_MAGIC;
}

/*  Writes a piece of `value` with its tag, and returns a view of it. `data` has room for the value
 *  and a tag. */
bytes_t pieces_encode (uint8_t *data, bytes_t value, pieces_plan_t plan, unsigned index);

/*  Reads an entry's tag. If the tag is invalid or does not fit the key, the entry is a whole
 *  value. */
piece_t pieces_decode (bytes_t key, bytes_t entry);

#endif
