/*  checksum.c - see checksum.h. */
#include "checksum.h"

#include <endian.h>
#include <string.h>

/* The powers of the base, modulo 2^32. */
#define BASE 33u
#define BASE_2 (BASE * BASE)
#define BASE_4 (BASE_2 * BASE_2)
#define BASE_8 (BASE_4 * BASE_4)
#define BASE_16 (BASE_8 * BASE_8)

constexpr uint64_t EVEN_BYTES = 0x00ff00ff00ff00ff;
#define EVEN_PAIRS UINT64_C (0x0000ffff0000ffff)

/* ThreadSanitizer does not see the latches with which Berkeley DB guards the data. */
#define UNCHECKED __attribute__ ((no_sanitize ("thread")))

/*  The checksum of 8 bytes. Neighbours are combined in the lanes of one word; no lane overflows. */
UNCHECKED static inline uint32_t s_word (const uint8_t *data)
{
    uint64_t lanes;
    memcpy (&lanes, data, sizeof lanes);
    lanes = le64toh (lanes);
    lanes = (lanes & EVEN_BYTES) * BASE + (lanes >> 8 & EVEN_BYTES);
    lanes = (lanes & EVEN_PAIRS) * (uint64_t) BASE_2 + (lanes >> 16 & EVEN_PAIRS);
    return (uint32_t) lanes * BASE_4 + (uint32_t) (lanes >> 32);
}

UNCHECKED __attribute__ ((weak, used)) uint32_t checksum_bytes (void *database, const void *data,
                                                                uint32_t size)
{
    (void) database;
    const uint8_t *next = data;
    uint32_t sum = 0;
    for (; size >= 16; size -= 16, next += 16)
        sum = sum * BASE_16 + (s_word (next) * BASE_8 + s_word (next + 8));
    for (; size > 0; size--, next++)
        sum = sum * BASE + *next;
    return sum;
}

uint32_t checksum_share (const void *data, uint32_t size, uint32_t behind)
{
    uint32_t share = checksum_bytes (NULL, data, size);
    for (uint32_t power = BASE; behind > 0; behind >>= 1, power *= power)
        share *= behind & 1 ? power : 1;
    return share;
}
