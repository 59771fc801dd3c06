/*  wall_clocks.c - see wall_clocks.h. */
#include "wall_clocks.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "machines.h"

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

/*  Returns the most by which a member's clock is ahead of its report. */
static uint64_t s_delay_ms (const ring_t *ring, uint64_t node)
{
    uint64_t trip_us = ring_distance_us (ring, node);
    return trip_us > 0 ? trip_us / 1000 : WALL_CLOCKS_UNTIMED_MS;
}

/*  A member whose clock is known. */
typedef struct {
    uint64_t node; /* as in machines_nodes */
    unsigned rank; /* 0: it is this member; 1: it is reachable; 2: its report may be old */
    const member_t *member;
} reporter_t;

static int s_by_node (const void *a, const void *b)
{
    const reporter_t *one = a, *other = b;
    if (one->node != other->node)
        return one->node < other->node ? -1 : 1;
    if (one->rank != other->rank)
        return one->rank < other->rank ? -1 : 1;
    return (one->member > other->member) - (one->member < other->member);
}

/*  Lists the reporters node by node, the best of each first. The caller frees the list. */
static reporter_t *s_list_reporters (const ring_t *ring, uint64_t now_us, size_t *count)
{
    member_list_t members;
    members.items = (member_t *) ring_members (ring, &members.count);
    uint64_t *nodes = machines_nodes (&members);
    reporter_t *reporters = memory_new (members.count + 1, sizeof *reporters);
    *count = 0;
    for (size_t i = 0; i < members.count; i++) {
        const member_t *member = &members.items[i];
        unsigned rank = member->node == ring_self (ring) ? 0 : member->reachable ? 1 : 2;
        if (rank == 0 ||
            (member->state <= MEMBER_LEAVING && ring_wall_ms (ring, member->node, 0, now_us) != 0))
            reporters[(*count)++] = (reporter_t){.node = nodes[i], .rank = rank, .member = member};
    }
    free (nodes);
    qsort (reporters, *count, sizeof *reporters, s_by_node);
    return reporters;
}

wall_clocks_t wall_clocks_read (const ring_t *ring, uint64_t now_us)
{
    size_t count, known = 0;
    reporter_t *reporters = s_list_reporters (ring, now_us, &count);
    uint64_t *times = memory_new (2 * count + 1, sizeof *times), *latest = times + count;
    for (size_t i = 0; i < count; i++) {
        /* The shards of a node have one clock, and this node's is no peer's. */
        if (reporters[i].rank == 0 || (i > 0 && reporters[i].node == reporters[i - 1].node))
            continue;
        uint64_t its_ms = ring_wall_ms (ring, reporters[i].member->node, 0, now_us);
        times[known] = its_ms;
        latest[known++] = its_ms + s_delay_ms (ring, reporters[i].member->node);
    }
    free (reporters);
    qsort (times, known, sizeof *times, s_by_time);
    qsort (latest, known, sizeof *latest, s_by_time);
    wall_clocks_t self = {0};
    if (known >= 2)
        self = (wall_clocks_t){.low_ms = times[known / 2 - 1],
                               .high_ms = times[(known + 1) / 2],
                               .latest_ms = latest[(known + 1) / 2],
                               .at_us = now_us};
    free (times);
    return self;
}

uint64_t wall_clocks_median_ms (const wall_clocks_t *self, uint64_t wall_ms, uint64_t now_us)
{
    uint64_t since_ms = (now_us - self->at_us) / 1000;
    uint64_t low_ms = self->low_ms + since_ms, high_ms = self->high_ms + since_ms;
    if (self->low_ms == 0 || (wall_ms >= low_ms && wall_ms <= high_ms))
        return wall_ms;
    return wall_ms < low_ms ? low_ms : high_ms;
}

uint64_t wall_clocks_time_ms (const wall_clocks_t *self, uint64_t wall_ms, uint64_t now_us)
{
    uint64_t since_ms = (now_us - self->at_us) / 1000;
    bool trusted = wall_ms + WALL_CLOCKS_TOLERANCE_MS >= self->low_ms + since_ms &&
                   wall_ms <= self->latest_ms + since_ms + WALL_CLOCKS_TOLERANCE_MS;
    return trusted ? wall_ms : wall_clocks_median_ms (self, wall_ms, now_us);
}
