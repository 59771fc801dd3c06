/*  machine.c - see machine.h. */
#include "machine.h"

#include "messages/endpoint.h"
#include "hash.h"
#include "region.h"

bytes_t machine_of (const member_t *row)
{
    bytes_t host;
    uint16_t port;
    if (row->machine.size > 0)
        return bytes_lend (row->machine);
    return endpoint_split (row->peer, &host, &port) == NULL ? host : machine_node_name (row);
}

uint64_t machine_id (const member_t *row)
{
    uint64_t id = hash_bytes (machine_of (row)) + region_id (row->region);
    return id != 0 ? id : 1;
}

bytes_t machine_node_name (const member_t *row)
{
    return bytes_lend (row->shard_of.size > 0 ? row->shard_of : row->name);
}

uint64_t machine_spread_time (const member_list_t *members)
{
    uint64_t time = 0;
    for (size_t i = 0; i < members->count; i++) {
        uint64_t told = members->items[i].spread_time;
        if (told != 0 && (time == 0 || told < time))
            time = told;
    }
    return time;
}
