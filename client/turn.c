/*  turn.c - see turn.h. */
#include "turn.h"

#include <stdio.h>

#define TURN_AVOID_MS 500u
#define TURN_DOUBLINGS 5u /* 16 s */

bool turn_avoided (const cw_client_t *client, size_t node, uint64_t now_ms)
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

size_t turn_first (const cw_client_t *client, uint64_t now_ms)
{
    for (size_t i = 0; i < client->given; i++) {
        size_t node = (client->current + i) % client->given;
        if (!turn_avoided (client, node, now_ms))
            return node;
    }
    return client->current;
}

size_t turn_next (const cw_client_t *client, size_t from, uint64_t now_ms)
{
    size_t next = (from + 1) % client->reach;
    unsigned best = 0;
    for (size_t i = 1; i < client->reach; i++) {
        size_t node = (from + i) % client->reach;
        unsigned merit = 8u * !s_asked (client, node) + 4u * !turn_avoided (client, node, now_ms) +
                         2u * s_home (client, node) + (unsigned) (node < client->given);
        if (merit > best) {
            best = merit;
            next = node;
        }
    }
    return next;
}

void turn_asked (cw_client_t *client, size_t node)
{
    client->links[node].call = client->traffic.requests;
}

void turn_failed (cw_client_t *client, size_t node, uint64_t now_ms)
{
    link_t *link = &client->links[node];
    link->avoided_until_ms = now_ms + ((uint64_t) TURN_AVOID_MS << link->failures);
    if (link->failures < TURN_DOUBLINGS)
        link->failures++;
}

void turn_tell (const cw_client_t *client, size_t node, const char *reason)
{
    if (!client->log)
        return;
    char sentence[LIMIT_ENDPOINT_BYTES + CALL_MESSAGE_CHARS + 64];
    snprintf (sentence, sizeof sentence, "%s: %s; for a while it is asked after the other nodes",
              client->links[node].endpoint, reason);
    client->log (client->log_argument, sentence);
}

void turn_served (cw_client_t *client, size_t node)
{
    client->links[node].avoided_until_ms = 0;
    client->links[node].failures = 0;
    if (node < client->given)
        client->current = node;
}
