/*  hash.c - see hash.h. The inline form of the library is the fastest for a short input. */
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "hash.h"
#include "messages/long_hash.h"

uint64_t hash_bytes (bytes_t bytes)
{
    uint64_t hash;
    if (bytes.size >= LONG_HASH_MIN_BYTES && long_hash_try ((bytes_t){0}, bytes, &hash))
        return hash;
    return XXH3_64bits (bytes.size ? bytes.data : (const uint8_t *) "", bytes.size);
}
