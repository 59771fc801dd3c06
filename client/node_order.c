/*  node_order.c - see node_order.h. */
#include "node_order.h"

#include <stdio.h>
#include <string.h>

#define NODE_ORDER_AVOID_MS 500u
#define NODE_ORDER_DOUBLINGS 5u /* 16 s */

bool node_order_is_avoided (const cw_client_t *client, size_t node, uint64_t now_ms)
{
    return now_ms < client->links[node].avoided_until_ms;
}

/*  A call's number is the value of traffic.requests. */
static bool s_asked (const cw_client_t *client, size_t node)
{
    return client->links[node].call == client->traffic.requests;
}

/*  Whether the node is a home of the current call's key. */
static bool s_home (const cw_client_t *client, size_t node)
{
    return client->links[node].home == client->traffic.requests;
}

bool node_order_is_far (const cw_client_t *client, size_t node)
{
    const char *region = client->links[node].region;
    for (size_t i = 0; region[0] && i < client->given; i++)
        if (client->links[i].region[0])
            return strcmp (client->links[i].region, region) != 0;
    return false;
}

bool node_order_is_local (const cw_client_t *client, size_t node)
{
    return strcmp (client->links[0].region, client->links[node].region) == 0;
}

size_t node_order_first (const cw_client_t *client, uint64_t now_ms)
{
    size_t far = SIZE_MAX;
    for (size_t i = 0; i < client->given; i++) {
        size_t node = (client->current + i) % client->given;
        if (node_order_is_avoided (client, node, now_ms))
            continue;
        if (!node_order_is_far (client, node))
            return node;
        far = far == SIZE_MAX ? node : far;
    }
    return far == SIZE_MAX ? client->current : far;
}

size_t node_order_next (const cw_client_t *client, size_t from, uint64_t now_ms)
{
    size_t next = (from + 1) % client->reach;
    unsigned best = 0;
    for (size_t i = 1; i < client->reach; i++) {
        size_t node = (from + i) % client->reach;
        unsigned merit = 16u * !s_asked (client, node) +
                         8u * !node_order_is_avoided (client, node, now_ms) +
                         4u * !node_order_is_far (client, node) + 2u * s_home (client, node) +
                         (unsigned) (node < client->given);
        if (merit > best) {
            best = merit;
            next = node;
        }
    }
    return next;
}

void node_order_tried (cw_client_t *client, size_t node)
{
    client->links[node].call = client->traffic.requests;
}

void node_order_failed (cw_client_t *client, size_t node, uint64_t now_ms)
{
    link_t *link = &client->links[node];
    link->avoided_until_ms = now_ms + ((uint64_t) NODE_ORDER_AVOID_MS << link->failures);
    if (link->failures < NODE_ORDER_DOUBLINGS)
        link->failures++;
}

void node_order_log (const cw_client_t *client, size_t node, const char *reason)
{
    if (!client->log)
        return;
    char sentence[LIMIT_ENDPOINT_BYTES + CALL_MESSAGE_CHARS + 64];
    snprintf (sentence, sizeof sentence, "%s: %s; for a while it is asked after the other nodes",
              client->links[node].endpoint, reason);
    client->log (client->log_argument, sentence);
}

void node_order_avoid (cw_client_t *client, size_t node, const char *reason, uint64_t now_ms)
{
    if (client->given < 2 || node_order_is_avoided (client, node, now_ms))
        return;
    node_order_failed (client, node, now_ms);
    node_order_log (client, node, reason);
    client->traffic.failovers++;
}

void node_order_served (cw_client_t *client, size_t node, bytes_t region)
{
    link_t *link = &client->links[node];
    link->avoided_until_ms = 0;
    link->failures = 0;
    if (!link->detour.away)
        link->detour = (link_detour_t){0};
    if (!link->detour.away && region.size > 0 && region.size < sizeof link->region) {
        memcpy (link->region, region.data, region.size);
        link->region[region.size] = 0;
    }
    if (node < client->given)
        client->current = node_order_is_local (client, node) ? node : 0;
}
