/*  stub.h - which values leave their leaf, and the entry that stays there (disk-format.md).
 *
 *  Berkeley DB gives a value of more than a quarter of a page an overflow page, so 1 KB takes 4 KB.
 *  Larger pages would avoid that, but a power cut can tear them. So most of such a value goes into
 *  one or two cells, which share their pages (slabs.h). Its key gets a stub: a tag with the cells'
 *  addresses, then the value's first bytes. A scan of record headers reads only stubs.
 *
 *  Values of an eighth to a quarter of a page fit into a leaf, but fill it badly. A cell costs a
 *  second lookup, so only a share of them gets one.
 */
#ifndef CARTWHEEL_STUB_H
#define CARTWHEEL_STUB_H

#include "slabs.h"

#define STUB_MAGIC 0xbcu /* differs in each bit from the first byte of a record */
#define STUB_CELLS_MAX 2u
constexpr uint64_t STUB_TAG_BYTES_MAX = 4 + STUB_CELLS_MAX * SLABS_ADDRESS_BYTES;

typedef struct {
    unsigned count;    /* of cells; 0: the value is whole, and has no stub */
    unsigned per_slab; /* the size class of the cells */
    size_t value_bytes;
    uint64_t cells[STUB_CELLS_MAX]; /* addresses */
} stub_t;

/*  How to store a value, without addresses. `former` describes the value that it replaces: a value
 *  that changes its size a little keeps its cells, or its place in the leaf. A reader needs only
 *  the tag, so the choice can change between versions. */
stub_t stub_plan (size_t page_bytes, bytes_t key, size_t value_bytes, const stub_t *former);

/*  Returns true if a larger value fits where `former` is: in its leaf, beside the same cells.
 *  `stretched` then gets the plan. A long head wastes disk space, so this suits only a value that
 *  soon shrinks again. */
bool stub_stretch (size_t page_bytes, size_t value_bytes, const stub_t *former, stub_t *stretched);

/*  Keeps the first `front_bytes` of the value out of the planned cells, unless the head would get
 *  too long. The value then reads with zeros behind it. */
void stub_keep_front (stub_t *self, size_t page_bytes, size_t front_bytes);

/*  The bytes of the value that follow the tag. The cells hold the rest, and then zeros. */
size_t stub_head_bytes (const stub_t *self, size_t page_bytes);

static inline size_t stub_tag_bytes (const stub_t *self)
{
    return STUB_TAG_BYTES_MAX - (STUB_CELLS_MAX - self->count) * SLABS_ADDRESS_BYTES;
}

/*  Writes the tag. */
void stub_encode (const stub_t *self, uint8_t *data);

/*  Reads an entry's tag. Without a valid one, `count` is 0. */
stub_t stub_decode (bytes_t entry);

#endif
