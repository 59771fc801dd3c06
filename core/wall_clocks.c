/*  wall_clocks.c - see wall_clocks.h. */
#include "wall_clocks.h"

#include <stdlib.h>

#include "messages/memory.h"

uint64_t wall_clocks_slowest_ms (const ring_t *ring, uint64_t wall_ms, uint64_t now_us,
                                 const member_t **slow)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    uint64_t slowest_ms = wall_ms;
    *slow = ring_member (ring, ring_self (ring));
    for (size_t i = 0; i < count; i++) {
        uint64_t its_ms = ring_wall_ms (ring, members[i].node, wall_ms, now_us);
        if (members[i].state <= MEMBER_LEAVING && its_ms < slowest_ms) {
            slowest_ms = its_ms;
            *slow = &members[i];
        }
    }
    return slowest_ms;
}

static int s_by_time (const void *a, const void *b)
{
    const uint64_t *one = a, *other = b;
    return (*one > *other) - (*one < *other);
}

uint64_t wall_clocks_median_ms (const ring_t *ring, uint64_t wall_ms, uint64_t now_us)
{
    size_t count, known = 0;
    const member_t *members = ring_members (ring, &count);
    uint64_t *times = memory_new (count + 1, sizeof *times);
    times[known++] = wall_ms;
    for (size_t i = 0; i < count; i++) {
        uint64_t its_ms = ring_wall_ms (ring, members[i].node, wall_ms, now_us);
        if (members[i].node != ring_self (ring) && members[i].state <= MEMBER_LEAVING &&
            members[i].reachable && its_ms > 0)
            times[known++] = its_ms;
    }
    qsort (times, known, sizeof *times, s_by_time);
    uint64_t lower_ms = times[(known - 1) / 2], upper_ms = times[known / 2];
    free (times);
    return wall_ms <= lower_ms ? lower_ms : upper_ms;
}
