/*  legacy_availability.c - see legacy_availability.h. */
#include "legacy_availability.h"

#include <msgpack.h>
#include <stdlib.h>

#include "messages/memory.h"

static bool s_reached (const status_reply_t *status, bytes_t name)
{
    for (size_t i = 0; i < status->members.count; i++)
        if (bytes_equal (status->members.items[i].name, name))
            return status->members.items[i].reachable;
    return false;
}

/*  Counts a partition's reachable owners, which are indexes into `up`; 0 for a malformed list. */
static size_t s_owners_up (const msgpack_object *owners, const bool *up, size_t nodes)
{
    size_t count = 0;
    if (owners->type != MSGPACK_OBJECT_ARRAY)
        return 0;
    for (uint32_t i = 0; i < owners->via.array.size; i++) {
        const msgpack_object *index = &owners->via.array.ptr[i];
        count += index->type == MSGPACK_OBJECT_POSITIVE_INTEGER && index->via.u64 < nodes &&
                 up[index->via.u64];
    }
    return count;
}

/*  Counts the partitions with fewer than r reachable owners, and finds the minimum. Returns whether
 *  there is any partition. */
static bool s_count (const ring_reply_t *ring, const bool *up, uint64_t *unreadable, size_t *fewest)
{
    *unreadable = 0;
    *fewest = SIZE_MAX;
    msgpack_unpacked unpacked;
    msgpack_unpacked_init (&unpacked);
    if (msgpack_unpack_next (&unpacked, (const char *) ring->owners.data, ring->owners.size,
                             NULL) == MSGPACK_UNPACK_SUCCESS &&
        unpacked.data.type == MSGPACK_OBJECT_ARRAY)
        for (uint32_t i = 0; i < unpacked.data.via.array.size; i++) {
            size_t count = s_owners_up (&unpacked.data.via.array.ptr[i], up, ring->nodes.count);
            *unreadable += count < ring->r;
            *fewest = count < *fewest ? count : *fewest;
        }
    msgpack_unpacked_destroy (&unpacked);
    return *fewest != SIZE_MAX;
}

void legacy_availability_fill (status_reply_t *status, const ring_reply_t *ring)
{
    if (HAS (status_reply, status, unreadable))
        return;
    bool *up = memory_new (ring->nodes.count + 1, sizeof *up);
    size_t nodes = 0, owners;
    uint64_t unreadable;
    for (size_t i = 0; i < ring->nodes.count; i++) {
        up[i] = s_reached (status, ring->nodes.items[i].name);
        nodes += up[i];
    }
    if (s_count (ring, up, &unreadable, &owners)) {
        GIVE (status_reply, status, partitions, ring->partitions);
        GIVE (status_reply, status, n, ring->n);
        GIVE (status_reply, status, r, ring->r);
        GIVE (status_reply, status, w, ring->w);
        GIVE (status_reply, status, unreadable, unreadable);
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
