/*  test_routing_table.c - the client's routing table, and the rings that it rejects. */
#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

#include "client/routing/routing_table.h"
#include "messages/codec.h"
#include "messages/memory.h"
#include "messages/pack.h"

#define NODES 3

typedef struct {
    ring_reply_t ring_reply;
    ring_node_t peers[NODES];
    buffer_t owners;
    buffer_t reply;
} fixture_t;

/*  Three nodes; each of 16 partitions has all of them for homes, beginning with another one. */
static void s_begin (fixture_t *self)
{
    static const char *const names[NODES] = {"a", "b", "c"};
    static const char *const clients[NODES] = {"tcp://10.0.0.1:1", "tcp://[::1]:65535",
                                               "tcp://node-c.example:7101"};
    *self = (fixture_t){0};
    for (size_t i = 0; i < NODES; i++) {
        GIVE (ring_node, &self->peers[i], name, bytes_text (names[i]));
        GIVE (ring_node, &self->peers[i], client, bytes_text (clients[i]));
    }
    buffer_init (&self->owners, 1u << 20);
    buffer_init (&self->reply, 1u << 20);
    pack_array (&self->owners, 16);
    for (size_t i = 0; i < 16; i++) {
        pack_array (&self->owners, 3);
        for (size_t j = 0; j < 3; j++)
            pack_uint (&self->owners, (i + j) % NODES);
    }
    ring_reply_t *ring = &self->ring_reply;
    GIVE (ring_reply, ring, status, bytes_text ("ok"));
    GIVE (ring_reply, ring, cluster, bytes_text ("test"));
    GIVE (ring_reply, ring, cluster_id, bytes_text ("1d"));
    GIVE (ring_reply, ring, version, 7);
    GIVE (ring_reply, ring, partitions, 16);
    GIVE (ring_reply, ring, n, 3);
    GIVE (ring_reply, ring, hash, bytes_text ("xxh3-64"));
    GIVE (ring_reply, ring, nodes, (ring_node_list_t){.items = self->peers, .count = NODES});
    GIVE (ring_reply, ring, owners, buffer_view (&self->owners));
}

static bytes_t s_reply (fixture_t *self)
{
    self->reply.size = 0;
    cr_assert_eq (codec_encode (&ring_reply_schema, &self->ring_reply, &self->reply), 0);
    return buffer_view (&self->reply);
}

static void s_end (fixture_t *self)
{
    buffer_clear (&self->owners);
    buffer_clear (&self->reply);
}

/*  The fixture is no ring now. */
static void s_refused (fixture_t *self, const char *what)
{
    routing_table_t route;
    const char *why = NULL;
    cr_expect_eq (routing_table_read (&route, s_reply (self), &why), -1, "%s", what);
    cr_expect_not_null (why);
    cr_expect_eq (route.partitions, 0);
    cr_expect_null (route.homes);
    uint16_t homes[LIMIT_N];
    cr_expect_eq (routing_table_homes (&route, bytes_text ("a"), homes), 0);
    s_end (self);
    s_begin (self);
}

/*  `owners` as these bytes. */
static void s_give_owners (fixture_t *self, const char *bytes, size_t size)
{
    self->owners.size = 0;
    buffer_append (&self->owners, bytes, size);
    GIVE (ring_reply, &self->ring_reply, owners, buffer_view (&self->owners));
}

Test (routing_table, knows_the_homes_of_a_key)
{
    fixture_t self;
    s_begin (&self);
    routing_table_t route;
    const char *why;
    cr_assert_eq (routing_table_read (&route, s_reply (&self), &why), 0, "%s", why);
    cr_expect_str_eq (route.cluster, "test");
    cr_expect_eq (route.version, 7);
    cr_expect_str_eq (route.nodes[1].endpoint, "tcp://[::1]:65535");
    /* XXH3-64 of "a" is e6c632b61e964e1f, of "abc" 78af5f94892f3950: partitions 14 and 7 of 16. */
    uint16_t homes[LIMIT_N];
    cr_expect_eq (routing_table_homes (&route, bytes_text ("a"), homes), 3);
    const uint16_t start = (14 + 0x4e1f % 3) % 3;
    cr_expect_eq (homes[0], start);
    cr_expect_eq (homes[1], (start + 1) % 3);
    cr_expect_eq (routing_table_homes (&route, bytes_text ("abc"), homes), 3);
    cr_expect_eq (homes[0], (7 + 0x3950 % 3) % 3);
    routing_table_clear (&route);
    routing_table_clear (&route);
    s_end (&self);
}

Test (routing_table, one_partition_holds_all_keys)
{
    fixture_t self;
    s_begin (&self);
    GIVE (ring_reply, &self.ring_reply, partitions, 1);
    s_give_owners (&self, "\x91\x92\x02\xcd\x00\x01", 6);
    routing_table_t route;
    const char *why;
    cr_assert_eq (routing_table_read (&route, s_reply (&self), &why), 0, "%s", why);
    uint16_t homes[LIMIT_N];
    unsigned first[NODES] = {0};
    for (unsigned i = 0; i < 1000; i++) {
        cr_expect_eq (routing_table_homes (&route, bytes_view (&i, sizeof i), homes), 2);
        cr_expect_neq (homes[0], homes[1]);
        first[homes[0]]++;
    }
    cr_expect_eq (first[0], 0);
    cr_expect_gt (first[1], 400, "the keys of a partition begin with each of its homes");
    cr_expect_gt (first[2], 400);
    routing_table_clear (&route);
    s_end (&self);
}

Test (routing_table, a_node_is_one_home_and_one_without_an_endpoint_none)
{
    fixture_t self;
    s_begin (&self);
    GIVE (ring_reply, &self.ring_reply, partitions, 2);
    s_give_owners (&self, "\x92\x93\x01\x01\x02\x90", 6);
    GIVE (ring_node, &self.peers[2], client, bytes_text ("ipc:///tmp/c"));
    routing_table_t route;
    const char *why;
    cr_assert_eq (routing_table_read (&route, s_reply (&self), &why), 0, "%s", why);
    uint16_t homes[LIMIT_N];
    cr_expect_eq (routing_table_homes (&route, bytes_text ("abc"), homes), 1);
    cr_expect_eq (homes[0], 1);
    cr_expect_eq (routing_table_homes (&route, bytes_text ("a"), homes), 0, "vacant slots");
    routing_table_clear (&route);
    s_end (&self);
}

Test (routing_table, connects_to_nothing_but_tcp)
{
    static const char *const odd[] = {"",
                                      "tcp://",
                                      "ipc:///tmp/socket",
                                      "inproc://stop",
                                      "udp://10.0.0.1:1",
                                      "tcp://eth0;10.0.0.1:1",
                                      "tcp://*:7101",
                                      "tcp://a b:1",
                                      "tcp://a\n:1",
                                      "tcp://a/b:1",
                                      "tcp://\xc3\xa4:1"};
    for (size_t i = 0; i < sizeof odd / sizeof *odd; i++) {
        fixture_t self;
        s_begin (&self);
        GIVE (ring_node, &self.peers[0], client, bytes_text (odd[i]));
        routing_table_t route;
        const char *why;
        cr_assert_eq (routing_table_read (&route, s_reply (&self), &why), 0, "%s", why);
        cr_expect_null (route.nodes[0].endpoint, "%s", odd[i]);
        cr_expect_not_null (route.nodes[1].endpoint);
        routing_table_clear (&route);
        s_end (&self);
    }
}

Test (routing_table, refuses_what_the_contract_does_not_allow)
{
    fixture_t self;
    s_begin (&self);
    GIVE (ring_reply, &self.ring_reply, status, bytes_text ("unavailable"));
    s_refused (&self, "a failure");
    GIVE (ring_reply, &self.ring_reply, hash, bytes_text ("sha256"));
    s_refused (&self, "another hash");
    GIVE (ring_reply, &self.ring_reply, partitions, 0);
    s_refused (&self, "no partitions");
    GIVE (ring_reply, &self.ring_reply, partitions, 15);
    s_refused (&self, "15 partitions");
    GIVE (ring_reply, &self.ring_reply, partitions, 32);
    s_refused (&self, "owners of 16 partitions and not of 32");
    GIVE (ring_reply, &self.ring_reply, n, 0);
    s_refused (&self, "n is 0");
    GIVE (ring_reply, &self.ring_reply, n, 2);
    s_refused (&self, "three owners where n is 2");
    self.ring_reply.has &= ~CODEC_BIT (ring_reply, owners);
    s_refused (&self, "no owners");
    self.ring_reply.has &= ~CODEC_BIT (ring_reply, cluster_id);
    s_refused (&self, "no owners");
    self.ring_reply.nodes.count = 2;
    s_refused (&self, "the index of a node that is not there");
    GIVE (ring_reply, &self.ring_reply, partitions, 1);
    s_give_owners (&self, "\x91\x91\xff", 3);
    s_refused (&self, "a negative index");
    GIVE (ring_reply, &self.ring_reply, partitions, 1);
    s_give_owners (&self, "\x91\x91\xcf\0\0\0\1\0\0\0\0", 11);
    s_refused (&self, "an index of more than 32 bits");
    GIVE (ring_reply, &self.ring_reply, partitions, 1);
    s_give_owners (&self, "\x91\x02", 2);
    s_refused (&self, "a number for an array");
    GIVE (ring_reply, &self.ring_reply, partitions, 1);
    s_give_owners (&self, "\x02", 1);
    s_refused (&self, "a number for all of it");
    GIVE (ring_reply, &self.ring_reply, partitions, 2);
    s_give_owners (&self, "\x91\x91\x02", 3);
    s_refused (&self, "a partition too few");
    s_end (&self);
}

/*  A sanitizer finds the errors that the assertions miss. */
Test (routing_table, any_bytes_make_a_table_or_none)
{
    fixture_t self;
    s_begin (&self);
    bytes_t reply = s_reply (&self);
    unsigned taken = 0;
    uint32_t state = 1;
    for (size_t size = 0; size < reply.size; size++) {
        /* In memory of just this size. */
        uint8_t *cut = memory_new (size, 1);
        memcpy (cut, reply.data, size);
        routing_table_t route;
        const char *why;
        cr_expect_eq (routing_table_read (&route, bytes_view (cut, size), &why), -1);
        free (cut);
    }
    for (unsigned i = 0; i < 20000; i++) {
        uint8_t *bent = memory_new (reply.size, 1);
        memcpy (bent, reply.data, reply.size);
        for (unsigned j = 0; j <= i % 3; j++) {
            state = state * 1664525u + 1013904223u;
            bent[(state >> 8) % reply.size] = (uint8_t) (state >> 24);
        }
        routing_table_t route;
        const char *why;
        uint16_t homes[LIMIT_N];
        if (routing_table_read (&route, bytes_view (bent, reply.size), &why) == 0) {
            taken++;
            size_t count = routing_table_homes (&route, bytes_view (&i, sizeof i), homes);
            for (size_t j = 0; j < count; j++)
                cr_expect_lt (homes[j], route.nodes_count);
        }
        routing_table_clear (&route);
        free (bent);
    }
    cr_expect_gt (taken, 100);
    s_end (&self);
}

Test (routing_table, a_digest_tells_texts_apart)
{
    cr_assert_eq (routing_table_digest (bytes_text ("")), 0);
    cr_assert_neq (routing_table_digest (bytes_text ("a")), 0);
    cr_assert_eq (routing_table_digest (bytes_text ("a")), routing_table_digest (bytes_text ("a")));
    cr_assert_neq (routing_table_digest (bytes_text ("a")),
                   routing_table_digest (bytes_text ("b")));
}
