/*  hlc.c - see hlc.h. */
#include "hlc.h"

#include "messages/limits.h"

uint64_t hlc_next (uint64_t wall_ms, uint64_t seen)
{
    uint64_t now = wall_ms << 16;
    if (now > seen)
        return now;
    return seen < UINT64_MAX ? seen + 1 : seen;
}

uint64_t hlc_of_slot (uint64_t hlc, unsigned slot)
{
    uint64_t ticks = (slot + LIMIT_N - hlc % LIMIT_N) % LIMIT_N;
    return hlc <= UINT64_MAX - ticks ? hlc + ticks : hlc;
}

uint64_t hlc_at (uint64_t wall_ms, unsigned wall_us)
{
    return wall_ms << 16 | wall_us * 65u; /* 999 of them fit */
}

bool hlc_is_ahead (uint64_t hlc, uint64_t wall_ms)
{
    return hlc >> 16 > wall_ms + LIMIT_CLOCK_MS;
}
