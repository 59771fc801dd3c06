/*  cluster_check.c - see cluster_check.h. */
#include "cluster_check.h"

#include <stdio.h>

#include "directory.h"
#include "greeting.h"
#include "routing_table.h"

/*  Returns the digest of the client's cluster, or 0 if it has none yet. */
static uint64_t s_own (const cw_client_t *client)
{
    return client->expected ? client->expected : directory_digest (client->directory);
}

static link_belonging_t s_belonging (const link_t *link)
{
    uint64_t number = link_number (link);
    return number != 0 && number == link->named.number ? link->named.belonging : LINK_UNASKED;
}

void cluster_check_expect (cw_client_t *client, bytes_t id)
{
    if (client && !client->service)
        client->expected = routing_table_digest (id);
}

cw_status_t cluster_check_take (cw_client_t *client, size_t link, bytes_t id)
{
    if (!client->expected || id.size == 0 || routing_table_digest (id) == client->expected)
        return CW_OK;
    char message[CALL_MESSAGE_CHARS];
    greeting_note_cluster (&client->links[link], id);
    cluster_check_refuse (client, &client->links[link], message);
    return call_fail (client, CW_NO_NODE, "%s", message);
}

bool cluster_check_met_stranger (const cw_client_t *client)
{
    for (size_t i = 0; client && client->expected && i < client->given; i++) {
        const link_t *link = &client->links[i];
        if (link->named.digest != 0 && link->named.refused != 0 &&
            link->named.refused == link_number (link))
            return true;
    }
    return false;
}

bool cluster_check_rejects (const cw_client_t *client, const link_t *link)
{
    uint64_t own = s_own (client);
    link_belonging_t belonging = s_belonging (link);
    return own != 0 && (belonging == LINK_IN_NO_CLUSTER ||
                        (belonging == LINK_IN_CLUSTER && link->named.digest != own));
}

bool cluster_check_admits (const cw_client_t *client, const link_t *link)
{
    uint64_t own = s_own (client);
    if (own == 0 && directory_trusts_first (client))
        return true;
    switch (s_belonging (link)) {
    case LINK_UNASKED: return false;
    case LINK_UNTOLD: return true;
    case LINK_IN_NO_CLUSTER: /* A starting node holds a request back, and may then serve it. */
        return own == 0 && !directory_is_split (client->directory);
    case LINK_IN_CLUSTER: break;
    }
    /* A remembered member serves only after the given addresses have had their say. */
    return link->named.digest == own &&
           !(link->failover.away && directory_is_starting (client->directory));
}

void cluster_check_tend (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    uint64_t own = s_own (client);
    if (own == 0 && directory_trusts_first (client))
        return;
    bool given = link < client->links + client->given && !link->failover.away;
    bool named = s_belonging (link) == LINK_IN_CLUSTER;
    bool ours = named && link->named.digest == own;
    if (given && !ours && link_number (link) != 0)
        greeting_send (link);
    if (client->expected)
        return;
    directory_tend (
        client, named && ((given && !ours) || directory_is_starting (client->directory)), now_ms);
    own = s_own (client);
    if (client->cluster != 0 && client->cluster != own)
        client->learn_ms = 0; /* The members of the new cluster are not known yet. */
    client->cluster = own;
}

void cluster_check_refuse (const cw_client_t *client, link_t *link,
                           char message[CALL_MESSAGE_CHARS])
{
    if (link->named.belonging == LINK_IN_CLUSTER)
        snprintf (message, CALL_MESSAGE_CHARS,
                  "%s leads to another cluster (%s); check where that address leads from this "
                  "machine",
                  link->endpoint, link->named.id);
    else
        snprintf (message, CALL_MESSAGE_CHARS,
                  "%s leads to a node that is starting, or in no cluster; see that node's log",
                  link->endpoint);
    link->named.refused = link_number (link);
    if (client->expected)
        link->named.number = link->greeted = 0;
}
