/*  owners.c - see owners.h. */
#include "owners.h"

#include "greeting.h"
#include "direct_routing.h"
#include "client/process.h"
#include "messages/memory.h"

/*  The client greets a node and asks for the ring only after this many replies. For a smaller
 *  batch, those requests would cost more than they save. */
#define LEARN_AFTER_COUNT 16u
#define RIVAL_MS 60000u  /* A key counts as contested for this time after a `changed`. */
#define CONNECT_MS 1000u /* An owner is given up if connecting fails for this time. */

/*  Without discovery, a gateway needs the ring only to choose among its given nodes. */
static bool s_needs_ring (const cw_client_t *client)
{
    return client->seeks_owners || client->direct || (client->service && client->given > 1);
}

void owners_learn (cw_client_t *client, size_t link, uint64_t now_ms)
{
    link_t *used = &client->links[link];
    if (++client->bulk_served < LEARN_AFTER_COUNT)
        return;
    used->bundling = used->measured;
    if (!greeting_is_answered (used) || used->provisional)
        greeting_send (used);
    else if (used->cluster != 0 && s_needs_ring (client)) {
        if (!client->homes)
            client->homes = memory_new (1, sizeof *client->homes);
        direct_routing_ask (client, link, now_ms);
    }
}

static void s_give_up (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    link_close (link);
    /* No health check reaches a closed link, so a backoff takes the place of a silence. */
    node_health_observe (&link->health, SEEN_LIFE, now_ms);
    node_health_observe (&link->health, SEEN_FAILURE, now_ms);
    direct_routing_doubt (client);
}

bool owners_is_ready (cw_client_t *client, size_t index, uint64_t now_ms)
{
    link_t *link = &client->links[index];
    if (link_state (link, now_ms) != NODE_UP || direct_routing_open (client, index, now_ms))
        return false;
    if (link_pollfd (link).fd < 0) {
        link_connected (link);
        /* The upper half of the descriptors is left to the program. */
        int descriptor = link_pollfd (link).fd;
        if (index >= client->given && descriptor >= 0 &&
            (size_t) descriptor > process_max_descriptors () / 2)
            s_give_up (client, link, now_ms);
    }
    return direct_routing_admits (client, link);
}

/*  Returns the position of the first owner in the zone of the named node, or 0. */
static size_t s_nearest (const routing_table_t *route, const uint16_t *owners, size_t count,
                         uint64_t name)
{
    size_t node = 0;
    while (node < route->nodes_count && route->nodes[node].name != name)
        node++;
    for (size_t i = 0; i < count && node < route->nodes_count; i++)
        if (route->nodes[owners[i]].zone == route->nodes[node].zone)
            return i;
    return 0;
}

bool owners_gathers (const cw_client_t *client, const request_t *request)
{
    return client->service && (request->decided || HAS (request, request, if_unchanged) ||
                               HAS (request, request, holder));
}

void owners_note_rival (cw_client_t *client, uint64_t hash, uint64_t now_ms)
{
    client->contested[hash % CONTESTED_COUNT] = (contested_t){hash, now_ms + RIVAL_MS};
}

void owners_note_turn (cw_client_t *client, bytes_t key, uint64_t now_ms)
{
    owners_note_rival (client, routing_table_digest (key), now_ms);
    if (client->bulk_served < LEARN_AFTER_COUNT)
        client->bulk_served = LEARN_AFTER_COUNT;
}

bool owners_has_rival (const cw_client_t *client, bytes_t key, uint64_t now_ms)
{
    uint64_t hash = routing_table_digest (key);
    const contested_t *note = &client->contested[hash % CONTESTED_COUNT];
    return note->hash == hash && now_ms < note->until_ms;
}

size_t owners_choose (cw_client_t *client, const request_t *request, size_t given, size_t watched,
                      uint64_t now_ms)
{
    const direct_routing_t *homes = client->homes;
    const link_t *usual = &client->links[given];
    if (!homes || !HAS (request, request, key))
        return given;
    /* While a gateway's given node fails, no request waits for the checks of its failover. */
    bool fails = client->health_table && link_state (usual, now_ms) >= NODE_EJECTED;
    if (!fails && (!greeting_is_answered (usual) || usual->cluster == 0 ||
                   usual->cluster != homes->route.cluster_id))
        return given;
    uint64_t name = fails ? 0 : usual->name;
    bool gathers =
        owners_gathers (client, request) && owners_has_rival (client, request->key, now_ms);
    if (!client->seeks_owners && !client->direct) {
        if (!gathers)
            return given;
        watched = client->given;
    }
    uint16_t nodes[LIMIT_N];
    size_t count = routing_table_homes (&homes->route, request->key, nodes);
    for (size_t i = 0; i < count && !gathers; i++)
        if (homes->route.nodes[nodes[i]].name == name)
            return given;
    size_t first = gathers ? 0 : s_nearest (&homes->route, nodes, count, usual->name);
    for (size_t i = 0; i < count; i++) {
        size_t node = nodes[(first + i) % count], link = homes->route.nodes[node].link;
        if (homes->route.nodes[node].name == name)
            return given;
        if (link < watched && owners_is_ready (client, link, now_ms)) {
            client->links[link].opened_ms = now_ms;
            client->traffic.direct++;
            return link;
        }
    }
    return given;
}

void owners_tend (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    if (!link->zmtp || !client->homes)
        return;
    bool foreign = greeting_is_answered (link) && link->cluster != client->homes->route.cluster_id;
    bool failed = link_pollfd (link).fd < 0 &&
                  (now_ms > link->opened_ms + CONNECT_MS || link_status (link).is_refused);
    if (foreign || failed)
        s_give_up (client, link, now_ms);
}
