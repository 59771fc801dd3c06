/*  test_usual_node.c - which of its given nodes a gateway asks first.
 *
 *  All mock nodes listen on loopback. The linker wraps getpeername, so that a test can make some of
 *  them appear to be on another machine.
 */
#include <criterion/criterion.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>

#include "client/routing/direct_routing.h"
#include "client/routing/directory.h"
#include "client/routing/discovery.h"
#include "client/routing/node_order.h"
#include "client/routing/owners.h"
#include "messages/memory.h"
#include "messages/pack.h"
#include "server.h"

#define NODES 4u
constexpr uint64_t PATIENCE_MS = 60'000;
#define CHOICES_COUNT 400u /* Chance leaves out one of four nodes in fewer than 1 of 10^49 runs. */
constexpr uint64_t NOW_MS = 1;    /* The clock stands, so the client waits for each node. */
#define OTHER_MACHINE 0xc0000201u /* 192.0.2.1; nothing is sent there */

/*  Each is a set of nodes, with a bit for each. */
typedef struct {
    unsigned distant; /* on other machines */
    unsigned remote;  /* in another region than the first node */
} layout_t;

/*  The ring that the nodes of one region report: one partition, whose homes they are. */
typedef struct {
    ring_reply_t reply;
    buffer_t owners;
} region_t;

static layout_t s_layout;
static server_t *s_servers[NODES];
static ring_node_t s_nodes[NODES];
static region_t s_regions[2];
static cw_client_t *s_client;

int __real_getpeername (int descriptor, struct sockaddr *address, socklen_t *size);
int __wrap_getpeername (int descriptor, struct sockaddr *address, socklen_t *size);

int __wrap_getpeername (int descriptor, struct sockaddr *address, socklen_t *size)
{
    int rc = __real_getpeername (descriptor, address, size);
    for (size_t i = 0; s_client && i < NODES; i++)
        if (s_layout.distant >> i & 1 && link_pollfd (&s_client->links[i]).fd == descriptor)
            ((struct sockaddr_in *) (void *) address)->sin_addr.s_addr = htonl (OTHER_MACHINE);
    return rc;
}

static void s_region_init (region_t *self, unsigned homes)
{
    buffer_init (&self->owners, 4096);
    pack_array (&self->owners, 1);
    pack_array (&self->owners, (size_t) __builtin_popcount (homes));
    for (size_t i = 0; i < NODES; i++)
        if (homes >> i & 1)
            pack_uint (&self->owners, i);
    ring_reply_t *ring = &self->reply;
    GIVE (ring_reply, ring, status, bytes_text ("ok"));
    GIVE (ring_reply, ring, cluster, bytes_text ("test"));
    GIVE (ring_reply, ring, cluster_id, bytes_text ("1d"));
    GIVE (ring_reply, ring, version, 1);
    GIVE (ring_reply, ring, partitions, 1);
    GIVE (ring_reply, ring, n, NODES);
    GIVE (ring_reply, ring, hash, bytes_text ("xxh3-64"));
    GIVE (ring_reply, ring, nodes, (ring_node_list_t){.items = s_nodes, .count = NODES});
    GIVE (ring_reply, ring, owners, buffer_view (&self->owners));
}

/*  Starts the nodes and a gateway's client, to which each node has named its region. */
static void s_begin (layout_t layout)
{
    char list[NODES * sizeof s_servers[0]->endpoint + 1];
    size_t size = 0;
    s_layout = layout;
    for (size_t i = 0; i < NODES; i++) {
        s_servers[i] = server_new (STEPS (STEP_OK));
        const char *endpoint = s_servers[i]->endpoint;
        GIVE (ring_node, &s_nodes[i], name, bytes_text (endpoint));
        GIVE (ring_node, &s_nodes[i], client, bytes_text (endpoint));
        size += (size_t) snprintf (list + size, sizeof list - size, "%s ", endpoint);
    }
    s_region_init (&s_regions[0], ((1u << NODES) - 1) & ~layout.remote);
    s_region_init (&s_regions[1], layout.remote);
    s_client = cw_new (list, PATIENCE_MS);
    /* A service that knows no cluster would begin with a cluster check. */
    directory_adopt (s_client, bytes_text ("1d"), bytes_text ("cluster"));
    s_client->mode = CLIENT_SERVICE;
    s_client->routing = memory_new (1, sizeof *s_client->routing);
    for (size_t i = 0; i < NODES; i++) {
        unsigned remote = layout.remote >> i & 1;
        atomic_store (&s_servers[i]->ring, &s_regions[remote].reply);
        node_order_served (s_client, i, bytes_text (remote ? "us" : "eu"));
    }
}

/*  Does what a gateway does after each reply, until it has chosen. The last nodes answer first. */
static void s_serve_until_chosen (void)
{
    for (uint64_t end_ms = clock_now_ms () + PATIENCE_MS; !s_client->usual.chosen;) {
        cr_assert_lt (clock_now_ms (), end_ms);
        bool connected = true;
        for (size_t i = 0; i < NODES; i++) {
            connected = link_connected (&s_client->links[i]) && connected;
            discovery_read (s_client, &s_client->links[i]);
        }
        for (size_t i = NODES; connected && i-- > 0;)
            direct_routing_ask (s_client, i, NOW_MS);
        direct_routing_take (s_client);
        owners_choose_usual (s_client, NOW_MS);
        poll (NULL, 0, 1);
    }
}

/*  Returns the set of nodes that many gateways with this layout choose. */
static unsigned s_chosen (layout_t layout)
{
    unsigned chosen = 0;
    s_begin (layout);
    s_serve_until_chosen ();
    for (unsigned i = 0; i < CHOICES_COUNT; i++) {
        s_client->usual.chosen = false;
        s_client->current = 0;
        owners_choose_usual (s_client, NOW_MS);
        cr_assert (s_client->usual.chosen);
        chosen |= 1u << s_client->current;
    }
    return chosen;
}

static void s_end (void)
{
    s_client->mode = CLIENT_LIBRARY; /* It shares its directory with no other client. */
    cw_destroy (&s_client);
    for (size_t i = 0; i < NODES; i++)
        server_destroy (&s_servers[i]);
    buffer_clear (&s_regions[0].owners);
    buffer_clear (&s_regions[1].owners);
}

Test (usual_node, a_gateway_prefers_its_own_machine)
{
    cr_expect_eq (s_chosen ((layout_t){.distant = 0xb}), 0x4);
    s_end ();
}

Test (usual_node, gateways_spread_over_the_nodes_of_their_machine)
{
    cr_expect_eq (s_chosen ((layout_t){.distant = 0x5}), 0xa);
    s_end ();
}

Test (usual_node, other_gateways_spread_over_the_first_nodes_region)
{
    cr_expect_eq (s_chosen ((layout_t){.distant = 0xf, .remote = 0xa}), 0x5);
    s_end ();
}

Test (usual_node, the_region_counts_more_than_the_machine)
{
    cr_expect_eq (s_chosen ((layout_t){.distant = 0x7, .remote = 0x8}), 0x7);
    s_end ();
}

Test (usual_node, a_gateway_returns_to_a_node_that_has_restarted)
{
    s_begin ((layout_t){.distant = 0xd});
    s_serve_until_chosen ();
    s_client->current = 0;
    link_close (&s_client->links[1]);
    cr_assert_eq (link_open (&s_client->links[1]), 0);
    for (uint64_t end_ms = clock_now_ms () + PATIENCE_MS; s_client->current != 1;) {
        cr_assert_lt (clock_now_ms (), end_ms);
        link_connected (&s_client->links[1]);
        discovery_read (s_client, &s_client->links[1]);
        owners_choose_usual (s_client, NOW_MS);
        poll (NULL, 0, 1);
    }
    s_end ();
}

Test (usual_node, a_gateway_leaves_a_slow_node_for_a_while_and_stays_in_its_region)
{
    s_begin ((layout_t){.distant = 0xd, .remote = 0x4});
    s_serve_until_chosen ();
    for (unsigned i = 0; i < 2; i++) {
        owners_leave_usual (s_client, NOW_MS);
        owners_choose_usual (s_client, NOW_MS + i * 19000);
        cr_expect_eq (s_client->current, 3);
    }
    owners_choose_usual (s_client, NOW_MS + 20000);
    cr_expect_eq (s_client->current, 1);
    s_end ();
}

Test (usual_node, in_a_lasting_backlog_a_gateway_stays_with_the_fastest_node)
{
    static const unsigned rates[NODES] = {40, 20, 80, 75};
    s_begin ((layout_t){.distant = 0xd});
    s_serve_until_chosen ();
    uint64_t now_ms = NOW_MS;
    char visited[16] = "";
    for (size_t second = 0; second < 8; second++, now_ms += 1000) {
        owners_leave_usual (s_client, now_ms);
        visited[second] = (char) ('0' + s_client->current);
        for (unsigned i = 0; i < rates[s_client->current]; i++)
            owners_choose_usual (s_client, NOW_MS);
    }
    cr_expect_str_eq (visited, "23012222");
    owners_leave_usual (s_client, now_ms + 9000);
    cr_expect_eq (s_client->current, 3, "in a new backlog, the node may have become slow");
    s_end ();
}

Test (usual_node, a_gateway_that_stays_with_its_node_still_avoids_the_slow_ones)
{
    s_begin ((layout_t){.distant = 0xd});
    s_serve_until_chosen ();
    size_t current = s_client->current;
    for (size_t i = 0; i < NODES; i++)
        if (i != current)
            link_close (&s_client->links[i]);
    outlier_t *slow = &s_client->links[(current + 1) % NODES].health.outlier;
    outlier_mark_slow (slow, NOW_MS);
    owners_leave_usual (s_client, NOW_MS);
    cr_expect_eq (s_client->current, current);
    cr_expect (outlier_is_slow (slow, NOW_MS));
    s_end ();
}

Test (usual_node, the_fastest_node_of_a_backlog_does_not_count_as_slow)
{
    s_begin ((layout_t){.distant = 0xd});
    s_serve_until_chosen ();
    uint64_t now_ms = NOW_MS;
    for (size_t second = 0; second <= NODES; second++, now_ms += 1000)
        owners_leave_usual (s_client, now_ms);
    size_t current = s_client->current;
    for (size_t i = 0; i < NODES; i++)
        outlier_mark_slow (&s_client->links[i].health.outlier, now_ms);
    owners_leave_usual (s_client, now_ms);
    cr_assert_eq (s_client->current, current);
    for (size_t i = 0; i < NODES; i++)
        cr_expect_eq (outlier_is_slow (&s_client->links[i].health.outlier, now_ms), i != current);
    s_end ();
}

Test (usual_node, a_gateway_chooses_once)
{
    s_begin ((layout_t){.distant = 0x1});
    s_serve_until_chosen ();
    s_client->current = 0; /* as after a failure of the chosen node */
    owners_choose_usual (s_client, NOW_MS);
    cr_expect_eq (s_client->current, 0);
    s_end ();
}
