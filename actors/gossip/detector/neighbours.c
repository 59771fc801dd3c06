/*  neighbours.c - see neighbours.h. */
#include "neighbours.h"

#include "core/hash.h"
#include "messages/minmax.h"

/*  A threshold, not a remainder: few pairs change when a member joins or leaves. */
static bool s_adjacent (uint64_t one, uint64_t other, size_t peers)
{
    uint8_t pair[2 * sizeof one];
    bytes_write_number (pair, MIN_OF (one, other), sizeof one);
    bytes_write_number (pair + sizeof one, MAX_OF (one, other), sizeof one);
    return hash_bytes (bytes_view (pair, sizeof pair)) < UINT64_MAX / peers * NEIGHBOURS_MEAN;
}

size_t neighbours_select (uint64_t own, size_t peers, uint64_t *nodes, size_t count)
{
    if (peers <= 2 * (size_t) NEIGHBOURS_MEAN)
        return count;
    size_t found = 0;
    for (size_t i = 0; i < count && found < NEIGHBOURS_MIN; i++)
        found += s_adjacent (own, nodes[i], peers);
    if (found < NEIGHBOURS_MIN)
        return count;
    found = 0;
    for (size_t i = 0; i < count; i++)
        if (s_adjacent (own, nodes[i], peers))
            nodes[found++] = nodes[i];
    return found;
}
