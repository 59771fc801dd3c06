/*  machines.c - see machines.h. */
#include "machines.h"

#include <stdlib.h>

#include "messages/endpoint.h"
#include "messages/memory.h"
#include "hash.h"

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

static bool s_is_loopback (bytes_t machine)
{
    char text[ENDPOINT_TEXT_BYTES];
    endpoint_t endpoint;
    if (machine.size == 0)
        return false;
    endpoint_write (text, machine, 1);
    return bytes_equal (machine, bytes_text ("localhost")) ||
           (!endpoint_parse (text, &endpoint) && endpoint_is_loopback (&endpoint));
}

bool machines_are_several (const member_list_t *members)
{
    const member_t *first = NULL;
    for (size_t i = 0; i < members->count; i++) {
        if (members->items[i].state > MEMBER_LEAVING)
            continue;
        first = first != NULL ? first : &members->items[i];
        bytes_t one = machines_of (first), other = machines_of (&members->items[i]);
        if (!bytes_equal (one, other) && !(s_is_loopback (one) && s_is_loopback (other)))
            return true;
    }
    return false;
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

/* ---- what counts once ---- */

bool machines_share_node (const member_t *one, const member_t *other)
{
    return one == other || ((one->shard > 0 || other->shard > 0) &&
                            bytes_equal (machines_node_name (one), machines_node_name (other)) &&
                            bytes_equal (one->region, other->region));
}

bool machines_is_lone (const member_list_t *members, const member_t *row)
{
    for (size_t i = 0; i < members->count; i++) {
        const member_t *other = &members->items[i];
        if (other->state <= MEMBER_LEAVING && bytes_equal (other->region, row->region) &&
            !bytes_equal (machines_node_name (other), machines_node_name (row)))
            return false;
    }
    return true;
}

bool machines_are_coshards (const member_list_t *members, const member_t *one,
                            const member_t *other)
{
    return one != NULL && other != NULL && one->node != other->node &&
           machines_share_node (one, other) && !machines_is_lone (members, one);
}

bool machines_clears_out (const member_list_t *members, const member_t *row, const slot_t *slots,
                          size_t count)
{
    if (row->state != MEMBER_LEAVING)
        return false;
    for (size_t i = 0; i < members->count; i++) {
        const member_t *shard = &members->items[i];
        bool awaited = row->shard == 0 && shard->shard > 0 && shard->state <= MEMBER_LEAVING &&
                       machines_share_node (row, shard);
        if (shard->node != row->node && !awaited)
            continue;
        for (size_t k = 0; k < count; k++)
            if (slots[k].owner == shard->node)
                return false;
    }
    return true;
}

bool machines_is_unchecked_shard (const member_t *row, uint8_t refuses)
{
    return row->shard > 0 && row->state == MEMBER_JOINING && (refuses & REFUSES_UNCHECKED);
}

static bool s_has_shards (const member_list_t *members)
{
    for (size_t i = 0; i < members->count; i++)
        if (members->items[i].shard > 0)
            return true;
    return false;
}

uint64_t *machines_nodes (const member_list_t *members)
{
    uint64_t *ids = memory_new (members->count, sizeof *ids);
    bool has_shards = s_has_shards (members);
    for (size_t i = 0; i < members->count; i++) {
        const member_t *row = &members->items[i];
        ids[i] = has_shards ? (hash_bytes (machines_node_name (row)) + region_id (row->region)) | 1
                            : row->node;
    }
    return ids;
}

uint64_t *machines_units (const member_list_t *members)
{
    uint64_t *ids = machines_nodes (members);
    for (size_t i = 0; i < members->count; i++)
        if (ids[i] != members->items[i].node && machines_is_lone (members, &members->items[i]))
            ids[i] = members->items[i].node;
    return ids;
}

static int s_by_id (const void *a, const void *b)
{
    const uint64_t *one = a, *other = b;
    return (*one > *other) - (*one < *other);
}

size_t machines_count_ids (uint64_t *ids, size_t count)
{
    size_t different = 0;
    if (count > 0)
        qsort (ids, count, sizeof *ids, s_by_id);
    for (size_t i = 0; i < count; i++)
        different += ids[i] != (i > 0 ? ids[i - 1] : 0);
    return different;
}

coshards_t machines_find_coshards (const member_list_t *members, const slot_t *rows, uint8_t count)
{
    const member_t *owners[LIMIT_N] = {0};
    coshards_t coshards = {0};
    if (!s_has_shards (members))
        return coshards;
    for (uint8_t slot = 0; slot < count; slot++) {
        for (size_t i = 0; i < members->count && rows[slot].owner != 0 && !owners[slot]; i++)
            if (members->items[i].node == rows[slot].owner)
                owners[slot] = &members->items[i];
        for (uint8_t lower = 0; lower < slot; lower++)
            if (machines_are_coshards (members, owners[slot], owners[lower]))
                coshards.below[slot] |= (uint16_t) (1u << lower);
    }
    return coshards;
}

unsigned machines_count_slots (const coshards_t *coshards, unsigned slots)
{
    unsigned count = 0;
    for (unsigned left = slots; left != 0; left &= left - 1)
        count += (coshards->below[__builtin_ctz (left)] & slots) == 0;
    return count;
}

/* ---- the spreading ---- */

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
