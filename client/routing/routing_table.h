/*  routing_table.h - the client's routing table, built from the reply to `ring` (Dynamo 6.4).
 *
 *  It has two bytes for each home of each partition, and an endpoint for each node. A reply is
 *  accepted whole or not at all. Any node serves any key, so a wrong table only costs an extra
 *  hop.
 */
#ifndef CARTWHEEL_ROUTING_TABLE_H
#define CARTWHEEL_ROUTING_TABLE_H

#include "messages/codec.h"

typedef struct {
    char *endpoint;                      /* NULL: it announced no usable one */
    uint8_t key[LIMIT_PUBLIC_KEY_BYTES]; /* with CURVE; else zeros */
    uint64_t name, zone;                 /* their routing_table_digest */
    uint64_t unit; /* the digest of the node that it is a shard of, or else `name` */
    bool is_home;  /* of any partition */
    size_t link;   /* for direct_routing.c: an index into the client's links; SIZE_MAX: none */
} routing_node_t;

typedef struct {
    char cluster[LIMIT_NAME_BYTES + 1], id[LIMIT_NAME_BYTES + 1];
    uint64_t cluster_id; /* the routing_table_digest of the id */
    uint64_t version;
    uint32_t partitions; /* a power of two; 0: there is no table */
    uint32_t n;
    routing_node_t *nodes;
    size_t nodes_count;
    uint16_t *homes; /* n for each partition: nodes by preference, then ROUTING_TABLE_NOBODY */
} routing_table_t;

#define ROUTING_TABLE_NOBODY UINT16_MAX

/*  Returns the hash by which names and ids are compared, or 0 for an empty text. */
uint64_t routing_table_digest (bytes_t text);

/*  Visits the owners of each partition, which are indexes into the ring's nodes. Returns -1 if the
 *  list is malformed, or if `visit` returns false. */
typedef bool routing_table_visit_fn (void *argument, size_t partition, const uint64_t *owners,
                                     size_t count);
int routing_table_each_partition (const ring_reply_t *ring, routing_table_visit_fn *visit,
                                  void *argument);

/*  Builds a table from a reply to `ring`. Returns 0, or -1 with an empty table and a constant
 *  string in `why`. A malformed reply, an error reply and an unknown hash function all fail. */
int routing_table_read (routing_table_t *self, bytes_t reply, const char **why);
/*  Frees the table and zeroes the struct. May be called twice. */
void routing_table_clear (routing_table_t *self);

/*  Writes a key's homes, at most `n` distinct nodes, and returns their number. The key's hash
 *  rotates the preference list, equally for all clients. That spreads the load, and gives a key one
 *  coordinator while that node is healthy, which keeps contexts short. */
size_t routing_table_homes (const routing_table_t *self, bytes_t key, uint16_t homes[LIMIT_N]);

#endif
