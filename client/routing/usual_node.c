/*  usual_node.c - see usual_node.h. */
#include "usual_node.h"

#include <netinet/in.h>
#include <sodium.h>
#include <sys/socket.h>

#include "direct_routing.h"
#include "node_order.h"
#include "owners.h"

/*  A node is left out if it is not ready after this time and so many calls. Each call can take its
 *  link only one step further, and a quiet gateway makes few calls. */
#define WAIT_MS 1000u
#define WAIT_COUNT 8u
#define STAY_MS 1000u /* between two moves from a slow node */

/*  A connection within a machine leads to a loopback address, or has one address at both ends. */
static bool s_is_on_this_machine (const link_t *link)
{
    union {
        struct sockaddr any;
        struct sockaddr_in v4;
        struct sockaddr_in6 v6;
    } own = {.v6 = {0}}, peer = {.v6 = {0}};
    int descriptor = link_pollfd (link).fd;
    if (getsockname (descriptor, &own.any, &(socklen_t){sizeof own}) ||
        getpeername (descriptor, &peer.any, &(socklen_t){sizeof peer}))
        return false;
    if (peer.any.sa_family == AF_INET6)
        return IN6_ARE_ADDR_EQUAL (&own.v6.sin6_addr, &peer.v6.sin6_addr);
    return own.v4.sin_addr.s_addr == peer.v4.sin_addr.s_addr ||
           ntohl (peer.v4.sin_addr.s_addr) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

/*  It goes by the node's name, since a given endpoint may differ from the one in the ring. */
static bool s_is_home (const routing_table_t *route, uint64_t name)
{
    for (size_t i = 0; i < route->nodes_count; i++)
        if (route->nodes[i].is_home && route->nodes[i].name == name)
            return true;
    return false;
}

/*  Returns true once there is nothing more to wait for. */
static bool s_greet_all (cw_client_t *client, uint64_t now_ms)
{
    bool all = true;
    for (size_t i = 0; i < client->given; i++)
        all = owners_is_ready (client, i, now_ms) && all;
    if (client->usual.calls++ == 0)
        client->usual.since_ms = now_ms;
    return all || (client->usual.calls > WAIT_COUNT && now_ms > client->usual.since_ms + WAIT_MS);
}

static void s_choose (cw_client_t *client, uint64_t now_ms)
{
    const direct_routing_t *homes = client->homes;
    client->usual.chosen = true;
    uint64_t best = 0;
    for (size_t i = 0; i < client->given; i++) {
        const link_t *link = &client->links[i];
        if (!owners_is_ready (client, i, now_ms) || !s_is_home (&homes->route, link->name))
            continue;
        uint64_t score = (uint64_t) s_is_on_this_machine (link) << 32 | randombytes_random ();
        if (score >= best) {
            best = score;
            client->current = i;
        }
    }
    client->usual.node = client->current;
}

static void s_return (cw_client_t *client, uint64_t now_ms)
{
    link_t *link = &client->links[client->usual.node];
    if (client->usual.away_ms == 0)
        client->usual.away_ms = now_ms;
    /* A node that was left, but has kept its connection, may still be slow or cut off. */
    if (now_ms < client->usual.away_ms + OUTLIER_SLOW_MS && link_number (link) != 0 &&
        link_number (link) == client->usual.number)
        return;
    if (owners_is_ready (client, client->usual.node, now_ms))
        client->current = client->usual.node;
}

void usual_node_choose (cw_client_t *client, uint64_t now_ms)
{
    const direct_routing_t *homes = client->homes;
    if (client->given < 2 || !homes || homes->route.partitions == 0)
        return;
    if (client->gateway && !client->usual.chosen) {
        if (!s_greet_all (client, now_ms))
            return;
        s_choose (client, now_ms);
    } else if (client->current != client->usual.node && (client->gateway || client->health_table))
        s_return (client, now_ms);
    if (client->current == client->usual.node) {
        client->usual.number = link_number (&client->links[client->current]);
        client->usual.away_ms = 0;
    }
}

void usual_node_leave (cw_client_t *client, uint64_t now_ms)
{
    if (client->usual.left_ms > 0 && now_ms < client->usual.left_ms + STAY_MS)
        return;
    for (size_t i = 1; i < client->given; i++) {
        size_t node = (client->current + i) % client->given;
        const link_t *link = &client->links[node];
        if (link_number (link) != 0 && node_order_is_local (client, node) &&
            link_state (link, now_ms) <= NODE_SLOW) {
            client->current = node;
            client->usual.left_ms = now_ms;
            /* A backlog makes one node after the other look slow, until the last has all load. */
            for (size_t k = 0; k < client->count; k++)
                outlier_forgive (&client->links[k].health.outlier);
            return;
        }
    }
}
