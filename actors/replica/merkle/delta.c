/*  delta.c - see delta.h. */
#include "delta.h"

#include <endian.h>
#include <string.h>

/* The bits of a delta's first number, which says what follows. */
enum { BIT_HASH, BIT_COUNTS, BIT_DUE = BIT_COUNTS + DELTA_COUNTS };
enum { BIT_EMPTIED = BIT_DUE + DUE_KINDS, BITS };
static_assert (BITS == 13, "other fields need another SUMMARY_FORMAT");

constexpr uint64_t NUMBER_BYTES_MAX = 10;

/*  Seven bits a byte, the lowest first (LEB128). */
static uint8_t *s_write_number (uint8_t *at, uint64_t number)
{
    for (; number >= 0x80; number >>= 7)
        *at++ = (uint8_t) (number | 0x80);
    *at++ = (uint8_t) number;
    return at;
}

static bool s_read_number (bytes_t *bytes, uint64_t *number)
{
    *number = 0;
    for (unsigned shift = 0; shift < 64 && bytes->size > 0; shift += 7) {
        uint8_t byte = *bytes->data++;
        bytes->size--;
        *number |= (uint64_t) (byte & 0x7f) << shift;
        if (byte < 0x80)
            return true;
    }
    return false;
}

/*  Moves the sign to the lowest bit, so that a small negative number is short. */
static uint64_t s_fold (uint64_t number)
{
    return number << 1 ^ (0 - (number >> 63));
}

static uint64_t s_unfold (uint64_t number)
{
    return number >> 1 ^ (0 - (number & 1));
}

void delta_write (deltas_t *deltas, unsigned leaf_bits, const delta_t *delta)
{
    uint64_t numbers[BITS] = {delta->hash, [BIT_EMPTIED] = delta->emptied};
    for (unsigned i = 0; i < DELTA_COUNTS; i++)
        numbers[BIT_COUNTS + i] = s_fold (delta->counts[i]);
    for (unsigned i = 0; i < DUE_KINDS; i++)
        numbers[BIT_DUE + i] = delta->due[i];
    unsigned present = 0;
    for (unsigned i = 0; i < BITS; i++)
        present |= (unsigned) (numbers[i] != 0) << i;
    if (present == 0)
        return;
    uint8_t data[(BITS + 2) * NUMBER_BYTES_MAX], *at = s_write_number (data, present);
    uint64_t leaf = (uint64_t) delta->partition << leaf_bits | delta->leaf;
    at = s_write_number (at, s_fold (leaf - deltas->last));
    deltas->last = leaf;
    uint64_t hash = htobe64 (delta->hash);
    memcpy (at, &hash, sizeof hash);
    at += hash != 0 ? sizeof hash : 0;
    for (unsigned i = BIT_COUNTS; present >> i != 0; i++)
        if (numbers[i] != 0)
            at = s_write_number (at, numbers[i]);
    buffer_append (&deltas->bytes, data, (size_t) (at - data));
}

bool delta_read (bytes_t *bytes, uint64_t *last, unsigned leaf_bits, uint32_t partitions,
                 delta_t *delta)
{
    uint64_t present, distance, numbers[BITS] = {0};
    if (!s_read_number (bytes, &present) || present >> BITS != 0 ||
        !s_read_number (bytes, &distance))
        return false;
    if (present & 1u << BIT_HASH) {
        if (bytes->size < sizeof delta->hash)
            return false;
        numbers[BIT_HASH] = bytes_read_number (bytes->data, sizeof delta->hash);
        *bytes = bytes_view (bytes->data + sizeof delta->hash, bytes->size - sizeof delta->hash);
    }
    for (unsigned i = BIT_COUNTS; present >> i != 0; i++)
        if ((present >> i & 1) && !s_read_number (bytes, &numbers[i]))
            return false;
    *last += s_unfold (distance);
    uint64_t partition = *last >> leaf_bits;
    if (partition >= partitions || numbers[BIT_EMPTIED] > partitions - partition)
        return false;
    *delta = (delta_t){.partition = (uint32_t) partition,
                       .leaf = (uint32_t) (*last - (partition << leaf_bits)),
                       .emptied = (uint32_t) numbers[BIT_EMPTIED],
                       .hash = numbers[BIT_HASH]};
    for (unsigned i = 0; i < DELTA_COUNTS; i++)
        delta->counts[i] = s_unfold (numbers[BIT_COUNTS + i]);
    for (unsigned i = 0; i < DUE_KINDS; i++)
        delta->due[i] = (uint32_t) numbers[BIT_DUE + i];
    return true;
}
