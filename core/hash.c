/*  hash.c - see hash.h. The inline form of the library is the fastest for a short input. */
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "hash.h"

uint64_t hash_bytes (bytes_t bytes)
{
    return XXH3_64bits (bytes.size ? bytes.data : (const uint8_t *) "", bytes.size);
}
