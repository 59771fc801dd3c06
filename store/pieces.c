/*  pieces.c - see pieces.h. */
#include "pieces.h"

#include <string.h>

/* The layout of a leaf page with a checksum. An item is a key or a value. */
#define PAGE_HEADER_BYTES 32u
#define ITEM_HEADER_BYTES 3u
#define ITEM_INDEX_BYTES 2u
#define ITEM_ALIGNMENT 4u
#define ITEM_MARGIN_BYTES 10u /* an item overflows from a quarter of the page less this */

/* Limits in values a page, from make bench-space. Past them a further piece saves 8 % of the disk
 * at most, and adds a fifth to the CPU time of an update. */
#define WHOLE_ENOUGH 4u
#define TWO_LEAST 2.0
#define THREE_LEAST 2.5
/* With fewer values a page, an uneven cut saves nothing. */
#define UNEVEN_LEAST 3u

/*  An empty leaf, and the value that is to fill it. */
typedef struct {
    size_t room;
    size_t key_bytes;
    size_t value_bytes;
} leaf_t;

static size_t s_item_bytes (size_t size)
{
    return (ITEM_HEADER_BYTES + size + ITEM_ALIGNMENT - 1) / ITEM_ALIGNMENT * ITEM_ALIGNMENT +
           ITEM_INDEX_BYTES;
}

/*  Where piece `index` begins in the value; for `plan.count`, where the value ends. */
static size_t s_offset (size_t value_bytes, pieces_plan_t plan, unsigned index)
{
    if (index <= 1)
        return index * plan.first_bytes;
    return plan.first_bytes + (value_bytes - plan.first_bytes) * (index - 1) / (plan.count - 1);
}

/*  The leaf bytes of the first `count` pieces with their keys; SIZE_MAX if an item overflows. */
static size_t s_leaf_bytes (leaf_t leaf, pieces_plan_t plan, unsigned count)
{
    size_t sum = 0, most = leaf.room / 4 - ITEM_MARGIN_BYTES;
    for (unsigned i = 0; i < count; i++) {
        size_t size = s_offset (leaf.value_bytes, plan, i + 1) -
                      s_offset (leaf.value_bytes, plan, i) +
                      (plan.count > 1 ? PIECES_TAG_BYTES : 0);
        if (size > most || leaf.key_bytes + i > most)
            return SIZE_MAX;
        sum += s_item_bytes (leaf.key_bytes + i) + s_item_bytes (size);
    }
    return sum;
}

/*  How many values fit into the leaf. Pieces that fit behind the last one count by their size. */
static double s_capacity (leaf_t leaf, pieces_plan_t plan)
{
    size_t each = s_leaf_bytes (leaf, plan, plan.count), whole = leaf.room / each;
    for (unsigned count = plan.count - 1; count > 0 && whole > 0; count--) {
        size_t part = s_leaf_bytes (leaf, plan, count);
        if (part <= leaf.room % each)
            return (double) whole + (double) part / (double) each;
    }
    return (double) whole;
}

/*  Two pieces. If a half does not fit behind the leaf's last value, the first piece shrinks to
 *  that gap. Otherwise the plan is `halves`. */
static pieces_plan_t s_fill_gap (leaf_t leaf, pieces_plan_t halves)
{
    size_t each = s_leaf_bytes (leaf, halves, 2), values = leaf.room / each;
    size_t gap = leaf.room % each, half = s_leaf_bytes (leaf, halves, 1);
    if (values < UNEVEN_LEAST || gap >= half)
        return halves;
    /* A multiple of the alignment moves to the second piece, so `each` stays the same. */
    size_t moved = (half - gap + ITEM_ALIGNMENT - 1) / ITEM_ALIGNMENT * ITEM_ALIGNMENT;
    if (moved >= halves.first_bytes)
        return halves;
    pieces_plan_t uneven = {.count = 2, .first_bytes = halves.first_bytes - moved};
    return s_leaf_bytes (leaf, uneven, 2) == each ? uneven : halves;
}

pieces_plan_t pieces_plan (size_t page_bytes, size_t key_bytes, size_t value_bytes)
{
    const leaf_t leaf = {page_bytes - PAGE_HEADER_BYTES, key_bytes, value_bytes};
    pieces_plan_t best = pieces_whole (value_bytes);
    size_t whole = leaf.room / s_leaf_bytes (leaf, best, 1); /* 0: it overflows */
    double most = (double) whole;
    for (unsigned count = 2; count <= PIECES_MOST && whole < WHOLE_ENOUGH; count++) {
        pieces_plan_t plan = {.count = count, .first_bytes = value_bytes / count};
        if (count == 2 && whole == 0)
            plan = s_fill_gap (leaf, plan);
        double capacity = s_capacity (leaf, plan);
        if (capacity >= (count == 2 ? TWO_LEAST : THREE_LEAST) && capacity > most) {
            best = plan;
            most = capacity;
        }
    }
    return best;
}

bytes_t pieces_encode (uint8_t *data, bytes_t value, pieces_plan_t plan, unsigned index)
{
    size_t from = s_offset (value.size, plan, index);
    size_t size = s_offset (value.size, plan, index + 1) - from;
    data[0] = PIECES_MAGIC;
    data[1] = (uint8_t) (index << 4 | plan.count);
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
