/*  routing_table.c - see routing_table.h. */
#include "routing_table.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

#include "messages/certificate.h"
#include "messages/endpoint.h"
#include "messages/memory.h"

#define ROUTE_HASH "xxh3-64"

_Static_assert(LIMIT_MEMBERS_COUNT < ROUTING_TABLE_NOBODY, "a node's index has 16 bits");

/* ---- owners: an array with an array for each partition, of indexes into the nodes ---- */

/*  Reads a number of `width` bytes after the type byte. Returns -1 if the input is too short. */
static int s_number (bytes_t *cursor, size_t width, uint64_t *number)
{
    if (cursor->size < 1 + width)
        return -1;
    *number = bytes_read_number (cursor->data + 1, width);
    cursor->data += 1 + width;
    cursor->size -= 1 + width;
    return 0;
}

/*  Reads an array's header into `count`. */
static int s_array (bytes_t *cursor, uint64_t *count)
{
    uint8_t head = cursor->size ? cursor->data[0] : 0;
    if (head == 0xdc || head == 0xdd)
        return s_number (cursor, head == 0xdc ? 2 : 4, count);
    if (head < 0x90 || head > 0x9f)
        return -1;
    *count = head & 0x0f;
    cursor->data++;
    cursor->size--;
    return 0;
}

static int s_index (bytes_t *cursor, uint64_t *index)
{
    uint8_t head = cursor->size ? cursor->data[0] : 0xc0;
    if (head >= 0xcc && head <= 0xcf)
        return s_number (cursor, (size_t) 1 << (head - 0xcc), index);
    if (head > 0x7f)
        return -1;
    *index = head;
    cursor->data++;
    cursor->size--;
    return 0;
}

static bool s_among (const uint16_t *homes, size_t count, uint16_t node)
{
    for (size_t i = 0; i < count; i++)
        if (homes[i] == node)
            return true;
    return false;
}

int routing_table_each_partition (const ring_reply_t *ring, routing_table_visit_fn *visit,
                                  void *argument)
{
    bytes_t cursor = bytes_lend (ring->owners);
    uint64_t partitions, count, owners[LIMIT_N];
    if (s_array (&cursor, &partitions) || partitions != ring->partitions)
        return -1;
    for (size_t partition = 0; partition < partitions; partition++) {
        if (s_array (&cursor, &count) || count > LIMIT_N)
            return -1;
        for (size_t i = 0; i < count; i++)
            if (s_index (&cursor, &owners[i]) || owners[i] >= ring->nodes.count)
                return -1;
        if (!visit (argument, partition, owners, (size_t) count))
            return -1;
    }
    return cursor.size ? -1 : 0;
}

/*  Keeps the homes of one partition, without duplicates. */
static bool s_keep_homes (void *argument, size_t partition, const uint64_t *owners, size_t count)
{
    const routing_table_t *self = argument;
    uint16_t *homes = self->homes + partition * self->n;
    size_t filled = 0;
    for (size_t i = 0; i < count && i < self->n; i++)
        if (self->endpoints[owners[i]] && !s_among (homes, filled, (uint16_t) owners[i]))
            homes[filled++] = (uint16_t) owners[i];
    while (filled < self->n)
        homes[filled++] = ROUTING_TABLE_NOBODY;
    return count <= self->n;
}

/* ---- the reply ---- */

uint64_t routing_table_digest (bytes_t text)
{
    return text.size > 0 ? XXH3_64bits (text.data, text.size) : 0;
}

/*  Copies a node's endpoint, or returns NULL if it is invalid. */
static char *s_endpoint (bytes_t text)
{
    bytes_t host;
    uint16_t port;
    return endpoint_split (text, &host, &port) ? NULL : memory_text (text.data, text.size);
}

/*  Validates the reply's fields. Returns the fault, or NULL. */
static const char *s_validate (const ring_reply_t *ring)
{
    if (!bytes_equal (ring->status, bytes_text ("ok")))
        return "the node has no ring yet";
    if (!HAS (ring_reply, ring, cluster) || !HAS (ring_reply, ring, version) ||
        !HAS (ring_reply, ring, nodes) || !HAS (ring_reply, ring, owners) ||
        ring->cluster_id.size == 0)
        return "a field is missing";
    if (!bytes_equal (ring->hash, bytes_text (ROUTE_HASH)))
        return "the keys are spread by a hash that is not known here";
    if (ring->partitions == 0 || (ring->partitions & (ring->partitions - 1)))
        return "the number of partitions is no power of two";
    return ring->n == 0 ? "partitions without slots" : NULL;
}

int routing_table_read (routing_table_t *self, bytes_t reply, const char **why)
{
    ring_reply_t ring;
    *self = (routing_table_t){0};
    *why = "it is no map";
    if (codec_decode (&ring_reply_schema, reply, &ring, why))
        return -1;
    *why = s_validate (&ring);
    if (!*why) {
        self->cluster = memory_text (ring.cluster.data, ring.cluster.size);
        self->cluster_id = routing_table_digest (ring.cluster_id);
        self->version = ring.version;
        self->partitions = ring.partitions;
        self->n = ring.n;
        self->endpoints = memory_new (ring.nodes.count, sizeof *self->endpoints);
        self->keys = memory_new (ring.nodes.count, sizeof *self->keys);
        self->names = memory_new (ring.nodes.count, sizeof *self->names);
        self->wholes = memory_new (ring.nodes.count, sizeof *self->wholes);
        self->zones = memory_new (ring.nodes.count, sizeof *self->zones);
        self->nodes_count = ring.nodes.count;
        for (size_t i = 0; i < ring.nodes.count; i++) {
            const ring_node_t *node = &ring.nodes.items[i];
            bool sound =
                !HAS (ring_node, node, key) || !certificate_decode (node->key, self->keys[i]);
            self->names[i] = routing_table_digest (node->name);
            self->wholes[i] =
                routing_table_digest (node->shard_of.size > 0 ? node->shard_of : node->name);
            self->zones[i] = routing_table_digest (node->zone);
            self->endpoints[i] = sound ? s_endpoint (node->client) : NULL;
        }
        self->homes = memory_new ((size_t) self->partitions * self->n, sizeof *self->homes);
        if (routing_table_each_partition (&ring, s_keep_homes, self))
            *why = "`owners` is not a list of node indexes for each partition";
    }
    codec_clear (&ring_reply_schema, &ring);
    if (*why)
        routing_table_clear (self);
    return *why ? -1 : 0;
}

void routing_table_clear (routing_table_t *self)
{
    for (size_t i = 0; i < self->nodes_count; i++)
        free (self->endpoints[i]);
    free (self->endpoints);
    free (self->keys);
    free (self->names);
    free (self->zones);
    free (self->wholes);
    free (self->homes);
    free (self->cluster);
    *self = (routing_table_t){0};
}

/* ---- a key ---- */

/*  The partition is the top bits of the hash (protocol.md, Listings and the ring). */
static uint32_t s_partition (const routing_table_t *self, uint64_t hash)
{
    uint32_t partition = 0;
    for (uint32_t left = self->partitions; left > 1; left >>= 1) {
        partition = partition << 1 | (uint32_t) (hash >> 63);
        hash <<= 1;
    }
    return partition;
}

size_t routing_table_homes (const routing_table_t *self, bytes_t key, uint16_t homes[LIMIT_N])
{
    if (self->partitions == 0)
        return 0;
    uint64_t hash = XXH3_64bits (key.data, key.size);
    const uint16_t *all = self->homes + (size_t) s_partition (self, hash) * self->n;
    size_t count = 0;
    while (count < self->n && all[count] != ROUTING_TABLE_NOBODY)
        count++;
    /* Uses the hash's lowest bits: the partition uses at most the top 16. */
    for (size_t i = 0; i < count; i++)
        homes[i] = all[((hash & 0xffff) + i) % count];
    return count;
}
