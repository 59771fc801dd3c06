/*  stub.c - see stub.h. */
#include "stub.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "store/bdb/pages/leaf.h"
#include "store/record.h"

/* The offsets of the tag's fields. */
enum { AT_MAGIC = 0, AT_SHAPE = 1, AT_SIZE = 2, AT_CELLS = 4 };

/* Limits from make bench OF=space. */
#define WHOLE_ENOUGH 7u   /* values in a leaf; so many stay whole */
#define FILL_PERCENT 68u  /* of the whole values that would fit, a leaf holds so many */
#define DISK_PERCENT 180u /* of a client's value: the aim for values that fit into a leaf */
#define HEAD_SHARE 16u    /* a head has at most this part of a page, beside the record's header */
#define KEEP_SHARE 32u    /* a change of size or cost by this part of a page moves no value */

size_t stub_head_bytes (const stub_t *self, size_t page_bytes)
{
    size_t cells = self->count * slabs_cell_bytes (page_bytes, self->per_slab);
    return self->value_bytes > cells + RECORD_HEADER_BYTES ? self->value_bytes - cells
                                                           : RECORD_HEADER_BYTES;
}

static size_t s_head_max_bytes (size_t page_bytes)
{
    return RECORD_HEADER_BYTES + page_bytes / HEAD_SHARE;
}

/*  The disk bytes of cells and head; SIZE_MAX if the head is too long. The head counts twice,
 *  because its leaf is two thirds full and is written more often. */
static size_t s_cost (const stub_t *self, size_t page_bytes)
{
    size_t head = stub_head_bytes (self, page_bytes);
    if (head > s_head_max_bytes (page_bytes))
        return SIZE_MAX;
    return self->count * page_bytes / self->per_slab + 2 * head;
}

/*  The cheapest cells; none if no shape holds the value. A second cell costs CPU time, so it is
 *  only for values that one cannot hold. */
static stub_t s_cheapest (size_t page_bytes, size_t value_bytes)
{
    stub_t best = {0};
    size_t min = SIZE_MAX;
    for (unsigned count = 1; count <= STUB_CELLS_MAX && best.count == 0; count++)
        for (unsigned per_slab = SLABS_CELLS_MIN; per_slab <= SLABS_CELLS_MAX; per_slab++) {
            stub_t plan = {.count = count, .per_slab = per_slab, .value_bytes = value_bytes};
            size_t cost = s_cost (&plan, page_bytes);
            if (cost < min) {
                best = plan;
                min = cost;
            }
        }
    return best;
}

/*  The mean disk bytes of a whole value, if its leaf has so much room. */
static size_t s_whole_bytes (size_t page_bytes, size_t room, size_t entry)
{
    return page_bytes * 100 / (FILL_PERCENT * (room > entry ? room / entry : 1));
}

/*  Whether a value that fits into a leaf gets a cell. The key's hash selects a share of such
 *  values, which brings their mean disk space down to the aim. */
static bool s_in_share (size_t page_bytes, bytes_t key, size_t value_bytes, size_t entry)
{
    size_t room = leaf_room (page_bytes);
    size_t aim = (value_bytes - RECORD_VERSIONS_BYTES) * DISK_PERCENT / 100;
    size_t stub = leaf_item_bytes (key.size) + STUB_TAG_BYTES_MAX + RECORD_HEADER_BYTES;
    if (s_whole_bytes (page_bytes, room, entry) <= aim || 3 * stub >= room)
        return false;
    /* A leaf then holds about three stubs, which can displace a whole value. */
    size_t whole = s_whole_bytes (page_bytes, room - 3 * stub, entry);
    size_t moved = value_bytes + 2 * stub;
    return whole > moved &&
           XXH3_64bits (key.data, key.size) % 256 * (whole - moved) < 256 * (whole - aim);
}

stub_t stub_plan (size_t page_bytes, bytes_t key, size_t value_bytes, const stub_t *former)
{
    size_t entry = leaf_item_bytes (key.size) + leaf_item_bytes (value_bytes);
    if (entry * WHOLE_ENOUGH <= leaf_room (page_bytes) || value_bytes > page_bytes / 2 ||
        value_bytes < RECORD_VERSIONS_BYTES + page_bytes / 10)
        return (stub_t){0};
    /* Leaves are never joined, so moving a value out of its leaf would make the file grow. */
    bool has_place = !leaf_overflows (page_bytes, former->value_bytes) &&
                     value_bytes <= former->value_bytes + page_bytes / KEEP_SHARE;
    if (former->count == 0 && !leaf_overflows (page_bytes, value_bytes) &&
        (has_place || !s_in_share (page_bytes, key, value_bytes, entry)))
        return (stub_t){0};
    stub_t best = s_cheapest (page_bytes, value_bytes);
    stub_t kept = {former->count, former->per_slab, value_bytes, {0}};
    if (best.count > 0 && kept.count > 0 &&
        s_cost (&kept, page_bytes) <= s_cost (&best, page_bytes) + page_bytes / KEEP_SHARE)
        return kept;
    return best;
}

bool stub_stretch (size_t page_bytes, size_t value_bytes, const stub_t *former, stub_t *stretched)
{
    *stretched = (stub_t){former->count, former->per_slab, value_bytes, {0}};
    size_t entry = former->count == 0
                       ? value_bytes
                       : stub_tag_bytes (stretched) + stub_head_bytes (stretched, page_bytes);
    return value_bytes >= former->value_bytes && value_bytes <= page_bytes / 2 &&
           !leaf_overflows (page_bytes, entry);
}

void stub_keep_front (stub_t *self, size_t page_bytes, size_t front_bytes)
{
    if (self->count > 0 && front_bytes > stub_head_bytes (self, page_bytes) &&
        front_bytes <= s_head_max_bytes (page_bytes))
        self->value_bytes =
            front_bytes + self->count * slabs_cell_bytes (page_bytes, self->per_slab);
}

void stub_encode (const stub_t *self, uint8_t *data)
{
    data[AT_MAGIC] = STUB_MAGIC;
    data[AT_SHAPE] = (uint8_t) (self->per_slab << 4 | self->count);
    bytes_write_number (data + AT_SIZE, self->value_bytes, 2);
    for (size_t i = 0; i < self->count; i++)
        bytes_write_number (data + AT_CELLS + i * SLABS_ADDRESS_BYTES, self->cells[i],
                            SLABS_ADDRESS_BYTES);
}

stub_t stub_decode (bytes_t entry)
{
    if (entry.size <= AT_SHAPE || entry.data[AT_MAGIC] != STUB_MAGIC)
        return (stub_t){0};
    stub_t self = {.count = entry.data[AT_SHAPE] & 0xfu, .per_slab = entry.data[AT_SHAPE] >> 4};
    if (self.count == 0 || self.count > STUB_CELLS_MAX || self.per_slab < SLABS_CELLS_MIN ||
        self.per_slab > SLABS_CELLS_MAX || entry.size < stub_tag_bytes (&self))
        return (stub_t){0};
    self.value_bytes = (size_t) bytes_read_number (entry.data + AT_SIZE, 2);
    for (size_t i = 0; i < self.count; i++)
        self.cells[i] = bytes_read_number (entry.data + AT_CELLS + i * SLABS_ADDRESS_BYTES,
                                           SLABS_ADDRESS_BYTES);
    return self;
}
