/*  legacy_availability.c - see legacy_availability.h. */
#include "legacy_availability.h"

#include <stdlib.h>

#include "client/route.h"
#include "messages/memory.h"

static bool s_reached (const status_reply_t *status, bytes_t name)
{
    for (size_t i = 0; i < status->members.count; i++)
        if (bytes_equal (status->members.items[i].name, name))
            return status->members.items[i].reachable;
    return false;
}

typedef struct {
    const bool *up; /* of each node */
    size_t r, unreadable;
    size_t min_owners; /* the min number of reachable owners of any partition */
} count_owners_t;

static bool s_count (void *argument, size_t partition, const uint64_t *owners, size_t count)
{
    count_owners_t *self = argument;
    size_t up = 0;
    for (size_t i = 0; i < count; i++)
        up += self->up[owners[i]];
    self->unreadable += up < self->r;
    if (partition == 0 || up < self->min_owners)
        self->min_owners = up;
    return true;
}

void legacy_availability_fill (status_reply_t *status, const ring_reply_t *ring)
{
    if (HAS (status_reply, status, unreadable))
        return;
    bool *up = memory_new (ring->nodes.count + 1, sizeof *up);
    size_t nodes = 0;
    count_owners_t found = {.up = up, .r = ring->r};
    for (size_t i = 0; i < ring->nodes.count; i++) {
        up[i] = s_reached (status, ring->nodes.items[i].name);
        nodes += up[i];
    }
    if (ring->partitions > 0 && route_each_partition (ring, s_count, &found) == 0) {
        size_t owners = found.min_owners;
        GIVE (status_reply, status, partitions, ring->partitions);
        GIVE (status_reply, status, n, ring->n);
        GIVE (status_reply, status, r, ring->r);
        GIVE (status_reply, status, w, ring->w);
        GIVE (status_reply, status, unreadable, found.unreadable);
        GIVE (status_reply, status, unwritable, nodes < ring->w ? ring->partitions : 0);
        GIVE (status_reply, status, spare_reads, owners < ring->r ? 0 : owners - ring->r);
        GIVE (status_reply, status, spare_writes, nodes < ring->w ? 0 : nodes - ring->w);
    }
    free (up);
}

void legacy_availability_fetch (status_reply_t *status, cw_client_t *client)
{
    answer_t answer;
    if (HAS (status_reply, status, unreadable) ||
        answer_ask (&answer, client, "ring", NULL) != CW_OK)
        return;
    legacy_availability_fill (status, &answer.ring);
    answer_clear (&answer);
}
