/*  direct_routing.c - see direct_routing.h. */
#include "direct_routing.h"

#include <stdlib.h>
#include <string.h>

#include "cluster_check.h"
#include "directory.h"
#include "greeting.h"
#include "discovery.h"
#include "node_order.h"
#include "messages/minmax.h"

/*  Dynamo's clients ask a random node every 10 s. */
constexpr uint64_t HOMES_AGE_MS = 10'000;
/*  Delay of the first refresh after a failure. */
constexpr uint64_t HOMES_EARLY_REFRESH_MS = 1'000;
/*  After this time without a reply, another node is asked for the ring. */
constexpr uint64_t HOMES_TIMEOUT_MS = 2'000;
/*  A ring of a lower version or of another cluster is ignored, unless no node has confirmed ours
 *  for this long. A cluster that was founded anew starts at a low version. */
constexpr uint64_t HOMES_TRUST_MS = 30'000;
#define HOMES_CONNECTIONS_COUNT 128u
/*  At the limit, a connection that was unused for this long is closed to make room. */
constexpr uint64_t HOMES_IDLE_MS = 30'000;
/*  A home is skipped while its latency exceeds twice the next home's plus this margin. Equally fast
 *  nodes thus keep their keys, which keeps caches warm and one coordinator for each key. */
constexpr uint64_t HOMES_SLOWER_US = 2'000;
/*  Half-life of a home's measured latency, so that a slow home is tried again. */
constexpr uint64_t HOMES_HALF_LIFE_MS = 1'000;
/*  Time in which a live node accepts a connection. */
constexpr uint64_t HOMES_CONNECT_MS = 100;

void direct_routing_destroy (direct_routing_t **self_p)
{
    if (*self_p)
        routing_table_clear (&(*self_p)->route);
    free (*self_p);
    *self_p = NULL;
}

/* ---- connections ---- */

/*  Returns true if one more link may be opened. At the limit, it closes the least recently used
 *  one, if that has been idle long enough. */
static bool s_make_room (cw_client_t *client, uint64_t now_ms)
{
    size_t opened = 0;
    link_t *oldest = NULL;
    for (link_t *link = client->links + client->given; link < client->links + client->count; link++)
        if (link->zmtp && (opened++ == 0 || link->wanted_ms < oldest->wanted_ms))
            oldest = link;
    if (opened < HOMES_CONNECTIONS_COUNT)
        return true;
    if (now_ms < oldest->wanted_ms + HOMES_IDLE_MS)
        return false;
    link_close (oldest);
    return true;
}

int direct_routing_open (cw_client_t *client, size_t node, uint64_t now_ms)
{
    link_t *link = &client->links[node];
    link->wanted_ms = now_ms;
    if (link->zmtp)
        return 0;
    link->opened_ms = now_ms;
    return s_make_room (client, now_ms) ? link_open (link) : -1;
}

bool direct_routing_admits (const cw_client_t *client, link_t *link)
{
    uint64_t cluster = client->routing->route.cluster_id;
    if (link_connection_id (link) == 0)
        return false;
    if (greeting_is_answered (link) && cluster != 0 &&
        link_connection (link)->greeting.cluster == cluster &&
        !cluster_check_rejects (client, link))
        return true;
    greeting_send (link);
    return false;
}

/* ---- adopting a ring ---- */

/*  All nodes need a link with direct routing, and otherwise only the homes. */
static bool s_needs_link (const cw_client_t *client, const routing_node_t *node)
{
    return node->is_home || (client->mode == CLIENT_DIRECT && node->endpoint);
}

/*  Marks the links that the ring needs, and closes the others. Members stay. */
static void s_prune (cw_client_t *client, const routing_table_t *route)
{
    for (size_t i = 0; i < client->count; i++)
        client->links[i].in_ring = false;
    for (routing_node_t *node = route->nodes; node < route->nodes + route->nodes_count; node++) {
        size_t link = s_needs_link (client, node)
                          ? call_find_link (client, 0, node->endpoint, node->key)
                          : SIZE_MAX;
        if (link != SIZE_MAX)
            client->links[link].in_ring = true;
    }
    for (size_t i = client->given; i < client->count; i++)
        link_close_if_unused (&client->links[i]);
}

/*  Gives each needed node a link. Remaining nodes keep their connections. A dispatcher uses a
 *  limited number of links, so new links begin at a random node, which spreads the clients. */
static void s_relink (cw_client_t *client, routing_table_t *route)
{
    size_t first = client->mode == CLIENT_DIRECT ? 0 : (uint16_t) client->id;
    for (size_t i = 0; i < route->nodes_count; i++) {
        routing_node_t *node = &route->nodes[(first + i) % route->nodes_count];
        node->link = SIZE_MAX;
        if (!s_needs_link (client, node))
            continue;
        node->link = call_find_link (client, 0, node->endpoint, node->key);
        if (node->link == SIZE_MAX)
            node->link = call_add_link (client, node->endpoint, node->key);
        client->links[node->link].in_ring = true;
    }
}

/*  Adopts the ring if it is newer than ours. A ring with another cluster id is adopted if
 *  the client now belongs to that cluster. */
static void s_consider (cw_client_t *client, routing_table_t *route)
{
    direct_routing_t *self = client->routing;
    const routing_table_t *ours = &self->route;
    if (route->cluster_id != directory_facts (client->directory)->digest)
        return;
    bool ring = ours->partitions > 0 && route->cluster_id == ours->cluster_id;
    bool same = ring && !strcmp (route->cluster, ours->cluster);
    if (same && route->version == ours->version) {
        self->confirmed_ms = self->asked_ms;
        return;
    }
    bool older = ring && (!same || route->version < ours->version);
    if (older && self->asked_ms < self->confirmed_ms + HOMES_TRUST_MS)
        return;
    s_prune (client, route);
    s_relink (client, route);
    routing_table_clear (&self->route);
    self->route = *route;
    *route = (routing_table_t){0};
    self->confirmed_ms = self->asked_ms;
    self->doublings = 0;
    client->traffic.rings++;
}

void direct_routing_take (cw_client_t *client)
{
    direct_routing_t *self = client->routing;
    if (!self || !self->asked || !client->links[self->asked_link].queries[QUERY_RING].answer.data)
        return;
    link_t *link = &client->links[self->asked_link];
    bytes_t frame = bytes_take (&link->queries[QUERY_RING].answer);
    self->asked = false;
    routing_table_t route;
    const char *why;
    if (routing_table_read (&route, frame, &why))
        client->traffic.refused++;
    else if (directory_facts (client->directory)->digest == 0) {
        /* A client without discovery learns its cluster from its first ring. */
        directory_adopt (client, bytes_text (route.id), bytes_text (route.cluster));
        if (link_connection (link)->asked[QUERY_RING])
            greeting_note_cluster (link, bytes_text (route.id));
    }
    if (route.partitions > 0)
        s_consider (client, &route);
    routing_table_clear (&route);
    bytes_clear (&frame);
}

/* ---- requesting a ring ---- */

void direct_routing_doubt (cw_client_t *client)
{
    if (client->routing)
        client->routing->doubted = true;
}

void direct_routing_ask (cw_client_t *client, size_t node, uint64_t now_ms)
{
    direct_routing_t *self = client->routing;
    if (!self || !node_order_is_local (client, node)) /* a ring has the homes of one region */
        return;
    if (self->asked && now_ms >= self->asked_ms + HOMES_TIMEOUT_MS) {
        self->asked = false;
        self->due_ms = now_ms;
    }
    if (self->asked || (now_ms < self->due_ms && !(self->doubted && now_ms >= self->early_due_ms)))
        return;
    link_t *link = &client->links[node];
    if ((node >= client->given && !direct_routing_admits (client, link)) ||
        discovery_send (client, link, QUERY_RING, "ring", NULL))
        return;
    self->asked = true;
    self->asked_link = node;
    self->asked_ms = now_ms;
    self->due_ms = now_ms + HOMES_AGE_MS;
    uint64_t pause_ms = (uint64_t) HOMES_EARLY_REFRESH_MS << self->doublings;
    self->early_due_ms = now_ms + pause_ms;
    self->doublings = self->doubted ? self->doublings + (pause_ms < HOMES_AGE_MS) : 0;
    self->doubted = false;
}

/* ---- choosing a home ---- */

void direct_routing_served (cw_client_t *client, size_t node, bool write, uint64_t took_us)
{
    link_t *link = &client->links[node];
    uint64_t mean_us = link->took_us[write];
    /* One late reply, such as the first on a connection, must not mark a node as slow. Samples are
     * capped, so that it takes three in a row. */
    uint64_t max_us = HOMES_SLOWER_US / 2 + 4 * mean_us;
    took_us = MIN_OF (took_us, max_us);
    link->took_us[write] = mean_us ? (7 * mean_us + took_us) / 8 : took_us;
    link->took_ms[write] = clock_now_ms ();
}

/*  The node's mean latency, decayed by its age. */
static uint64_t s_slowness_us (const link_t *link, bool write, uint64_t now_ms)
{
    uint64_t age_ms = now_ms > link->took_ms[write] ? now_ms - link->took_ms[write] : 0;
    uint64_t halvings = age_ms / HOMES_HALF_LIFE_MS;
    return halvings < 64 ? link->took_us[write] >> halvings : 0;
}

/*  Whether the second home is so much faster that it goes first. */
static bool s_slower (const link_t *first, const link_t *second, bool write, uint64_t now_ms)
{
    uint64_t quick_us = second->took_us[write];
    return quick_us && s_slowness_us (first, write, now_ms) > 2 * quick_us + HOMES_SLOWER_US;
}

/*  Advances a home's connection. Returns whether it may carry a request. */
static bool s_is_ready (cw_client_t *client, size_t node)
{
    link_t *link = &client->links[node];
    return link_connected (link) && (node < client->given ? !cluster_check_rejects (client, link)
                                                          : direct_routing_admits (client, link));
}

size_t direct_routing_first (cw_client_t *client, bytes_t key, bool write, size_t otherwise,
                             uint64_t *homes, uint64_t now_ms)
{
    direct_routing_t *self = client->routing;
    uint16_t nodes[LIMIT_N];
    size_t count = routing_table_homes (&self->route, key, nodes);
    size_t best = SIZE_MAX;
    for (size_t i = 0; i < count; i++) {
        size_t node = self->route.nodes[nodes[i]].link;
        link_t *link = &client->links[node];
        *homes |= UINT64_C (1) << node % 64;
        if (direct_routing_open (client, node, now_ms) || link_state (link, now_ms) != NODE_UP)
            continue;
        if (!s_is_ready (client, node)) {
            /* The connection is pending, or the node has left or moved. */
            self->doubted |= now_ms >= link->opened_ms + HOMES_EARLY_REFRESH_MS;
            if (best == SIZE_MAX && now_ms < link->opened_ms + HOMES_CONNECT_MS)
                /* Otherwise the key would start at one home and then move to another. */
                return otherwise;
        } else if (best == SIZE_MAX || s_slower (&client->links[best], link, write, now_ms))
            best = node;
    }
    if (best == SIZE_MAX)
        return otherwise;
    client->traffic.direct++;
    return best;
}
