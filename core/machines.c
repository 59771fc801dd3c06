/*  machines.c - see machines.h. */
#include "machines.h"

#include <stdlib.h>

#include "messages/endpoint.h"
#include "messages/memory.h"
#include "hash.h"
#include "ring.h"

bytes_t machines_of (const member_t *row)
{
    bytes_t host;
    uint16_t port;
    if (row->machine.size > 0)
        return bytes_lend (row->machine);
    return endpoint_split (row->peer, &host, &port) == NULL ? host : machines_node_name (row);
}

uint64_t machines_id (const member_t *row)
{
    uint64_t id = hash_bytes (machines_of (row)) + region_id (row->region);
    return id != 0 ? id : 1;
}

bytes_t machines_node_name (const member_t *row)
{
    return bytes_lend (row->shard_of.size > 0 ? row->shard_of : row->name);
}

bool machines_is_named (const member_t *row, bytes_t name, bool by_machine)
{
    if (by_machine)
        return bytes_equal (machines_of (row), name);
    return bytes_equal (row->name, name) || bytes_equal (machines_node_name (row), name);
}

machines_count_t machines_count (const member_list_t *members, uint32_t region)
{
    machines_count_t count = {0};
    uint64_t *ids = memory_new (members->count, sizeof *ids);
    for (size_t i = 0; i < members->count; i++) {
        const member_t *row = &members->items[i];
        if (row->state > MEMBER_UP || row->shard > 0 || region_id (row->region) != region)
            continue;
        size_t first = 0;
        ids[count.machines] = machines_id (row);
        while (ids[first] != ids[count.machines])
            first++;
        count.machines += first == count.machines;
        count.nodes++;
    }
    free (ids);
    return count;
}

uint64_t machines_spread_time (const member_list_t *members)
{
    uint64_t time = 0;
    for (size_t i = 0; i < members->count; i++) {
        uint64_t told = members->items[i].spread_time;
        if (told != 0 && (time == 0 || told < time))
            time = told;
    }
    return time;
}
