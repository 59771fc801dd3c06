/*  region.c - see region.h. */
#include "region.h"

#include "hash.h"

#define DEFAULT "default"

bytes_t region_stored (bytes_t name)
{
    return bytes_equal (name, bytes_text (DEFAULT)) ? bytes_view (NULL, 0) : bytes_lend (name);
}

bytes_t region_shown (bytes_t name)
{
    return name.size == 0 ? bytes_text (DEFAULT) : bytes_lend (name);
}

uint32_t region_id (bytes_t name)
{
    return name.size == 0 || region_stored (name).size == 0 ? 0 : (uint32_t) hash_bytes (name) | 1;
}
