/*  routing_table.c - see routing_table.h. */
#include "routing_table.h"

#include <stdlib.h>
#include <xxhash.h>

#include "client/call.h"
#include "messages/certificate.h"
#include "messages/endpoint.h"
#include "messages/memory.h"
#include "messages/skim.h"
#include "messages/token.h"

#define ROUTE_HASH "xxh3-64"

static_assert (LIMIT_MEMBERS_COUNT < ROUTING_TABLE_NOBODY, "a node's index has 16 bits");

/* ---- owners: an array with an array for each partition, of indexes into the nodes ---- */

/*  Reads an array's header, or else an unsigned number, of bytes that passed skim_check. Returns -1
 *  if the input has something else. */
static int s_read (bytes_t *cursor, bool is_array, uint64_t *number)
{
    msgpack_object value;
    size_t size = token_read (*cursor, 0, &value);
    if (value.type != (is_array ? MSGPACK_OBJECT_ARRAY : MSGPACK_OBJECT_POSITIVE_INTEGER))
        return -1;
    *number = is_array ? value.via.array.size : value.via.u64;
    *cursor = bytes_view (cursor->data + size, cursor->size - size);
    return 0;
}

int routing_table_each_partition (const ring_reply_t *ring, routing_table_visit_fn *visit,
                                  void *argument)
{
    bytes_t cursor = bytes_lend (ring->owners);
    uint64_t partitions, count, owners[LIMIT_N];
    if (skim_check (cursor, 3, SIZE_MAX) != NULL || s_read (&cursor, true, &partitions) ||
        partitions != ring->partitions)
        return -1;
    for (size_t partition = 0; partition < partitions; partition++) {
        if (s_read (&cursor, true, &count) || count > LIMIT_N)
            return -1;
        for (size_t i = 0; i < count; i++)
            if (s_read (&cursor, false, &owners[i]) || owners[i] >= ring->nodes.count)
                return -1;
        if (!visit (argument, partition, owners, (size_t) count))
            return -1;
    }
    return 0;
}

/*  Keeps the homes of one partition, without duplicates. */
static bool s_keep_homes (void *argument, size_t partition, const uint64_t *owners, size_t count)
{
    const routing_table_t *self = argument;
    uint16_t *homes = self->homes + partition * self->n;
    size_t filled = 0;
    for (size_t i = 0; i < count && i < self->n; i++) {
        bool is_new = self->nodes[owners[i]].endpoint != NULL;
        for (size_t k = 0; k < filled; k++)
            is_new &= homes[k] != owners[i];
        self->nodes[owners[i]].is_home |= is_new;
        if (is_new)
            homes[filled++] = (uint16_t) owners[i];
    }
    while (filled < self->n)
        homes[filled++] = ROUTING_TABLE_NOBODY;
    return count <= self->n;
}

/* ---- the reply ---- */

uint64_t routing_table_digest (bytes_t text)
{
    return text.size > 0 ? XXH3_64bits (text.data, text.size) : 0;
}

static routing_node_t s_node (const ring_node_t *node)
{
    routing_node_t self = {.name = routing_table_digest (node->name),
                           .zone = routing_table_digest (node->zone)};
    self.unit = node->shard_of.size > 0 ? routing_table_digest (node->shard_of) : self.name;
    bool has_bad_key = HAS (ring_node, node, key) && certificate_decode (node->key, self.key);
    if (!has_bad_key && !endpoint_split (node->client, &(bytes_t){0}, &(uint16_t){0}))
        self.endpoint = memory_text (node->client.data, node->client.size);
    return self;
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
        call_copy_text (self->cluster, sizeof self->cluster, ring.cluster);
        call_copy_text (self->id, sizeof self->id, ring.cluster_id);
        self->cluster_id = routing_table_digest (ring.cluster_id);
        self->version = ring.version;
        self->partitions = ring.partitions;
        self->n = ring.n;
        self->nodes = memory_new (ring.nodes.count, sizeof *self->nodes);
        for (; self->nodes_count < ring.nodes.count; self->nodes_count++)
            self->nodes[self->nodes_count] = s_node (&ring.nodes.items[self->nodes_count]);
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
        free (self->nodes[i].endpoint);
    free (self->nodes);
    free (self->homes);
    *self = (routing_table_t){0};
}

/* ---- a key ---- */

size_t routing_table_homes (const routing_table_t *self, bytes_t key, uint16_t homes[LIMIT_N])
{
    if (self->partitions == 0)
        return 0;
    uint64_t hash = XXH3_64bits (key.data, key.size);
    /* The partition is the top bits of the hash (protocol.md, Listings and the ring). */
    size_t partition = (size_t) ((hash >> 32) * self->partitions >> 32);
    const uint16_t *all = self->homes + partition * self->n;
    size_t count = 0;
    while (count < self->n && all[count] != ROUTING_TABLE_NOBODY)
        count++;
    /* Uses the hash's lowest bits: the partition uses at most the top 16. */
    for (size_t i = 0; i < count; i++)
        homes[i] = all[((hash & 0xffff) + i) % count];
    return count;
}
