/*  cluster_check.c - see cluster_check.h. */
#include "cluster_check.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/mode.h"
#include "directory.h"
#include "discovery.h"
#include "greeting.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "routing_table.h"

/*  The waits for further answers begin with the first one, so they suit slow links too. */
constexpr uint64_t SILENT_MS = 2'000; /* if the client may have to leave its cluster */
constexpr uint64_t BRIEF_MS = 400;    /* otherwise */
constexpr uint64_t EMPTY_MS = 10'000; /* the wait for the first answer */
constexpr uint64_t STEP_MS = 100;     /* A longer pause between two steps counts as this time. */
constexpr uint64_t AGAIN_MS = 100;    /* before a node that has refused `status` is asked again */

/*  Returns the digest of the cluster that the link must name, or 0 if there is none yet. */
static uint64_t s_own (const cw_client_t *client, const link_t *link)
{
    uint64_t own =
        client->expected ? client->expected : directory_facts (client->directory)->digest;
    return own ? own : link->host_cluster;
}

static const link_named_t *s_named (const link_t *link)
{
    return &link_connection (link)->named;
}

static link_membership_t s_membership (const link_t *link)
{
    return link_connection_id (link) != 0 ? s_named (link)->membership : LINK_UNASKED;
}

void cluster_check_expect (cw_client_t *client, bytes_t id)
{
    if (client && !client_is_service (client))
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
        if (s_named (link)->digest != 0 && s_named (link)->refused)
            return true;
    }
    return false;
}

bool cluster_check_rejects (const cw_client_t *client, const link_t *link)
{
    uint64_t own = s_own (client, link);
    link_membership_t membership = s_membership (link);
    return own != 0 && (membership == LINK_IN_NO_CLUSTER ||
                        (membership == LINK_IN_CLUSTER && s_named (link)->digest != own));
}

bool cluster_check_is_ours (const cw_client_t *client, const link_t *link)
{
    return s_membership (link) == LINK_IN_CLUSTER && s_named (link)->digest == s_own (client, link);
}

bool cluster_check_admits (const cw_client_t *client, const link_t *link)
{
    uint64_t own = s_own (client, link);
    /* A remembered member serves only after the given addresses have had their say. */
    if (link >= client->links + client->given)
        return cluster_check_is_ours (client, link) &&
               !directory_facts (client->directory)->is_starting;
    if (own == 0 && directory_trusts_first (client))
        return true;
    switch (s_membership (link)) {
    case LINK_UNASKED: return false;
    case LINK_UNTOLD: return true;
    case LINK_IN_NO_CLUSTER: /* A starting node holds a request back, and may then serve it. */
        return own == 0 && !directory_facts (client->directory)->is_split;
    case LINK_IN_CLUSTER: break;
    }
    return s_named (link)->digest == own;
}

void cluster_check_greet (const cw_client_t *client, link_t *link)
{
    if (link_connection_id (link) == 0 || cluster_check_is_ours (client, link))
        return;
    bool has_cluster = client->expected || directory_facts (client->directory)->digest != 0 ||
                       !directory_trusts_first (client);
    bool by_name = !has_cluster && !client_discovers (client) && client->mode != CLIENT_DIRECT &&
                   link_status (link).has_name;
    if (by_name && s_membership (link) != LINK_UNASKED &&
        (link->host_cluster == 0 || channel_is_confirmed (zmtp_channel (link->zmtp))))
        link->host_cluster = s_named (link)->digest;
    bool may_name =
        s_membership (link) == LINK_UNASKED || s_membership (link) == LINK_IN_NO_CLUSTER;
    if (link_connection_id (link) != 0 && (has_cluster || (by_name && may_name)))
        greeting_send (link);
}

void cluster_check_refuse (const cw_client_t *client, link_t *link,
                           char message[CALL_MESSAGE_CHARS])
{
    if (s_named (link)->membership == LINK_IN_CLUSTER)
        snprintf (message, CALL_MESSAGE_CHARS,
                  "%s leads to another cluster (%s); check where that address leads from this "
                  "machine",
                  link->endpoint, s_named (link)->id);
    else
        snprintf (message, CALL_MESSAGE_CHARS,
                  "%s leads to a node that is starting, or in no cluster; see that node's log",
                  link->endpoint);
    link_connection_t *connection = link_edit_connection (link);
    connection->named.refused = connection->id != 0;
    if (client->expected) { /* The next try asks the node again. */
        connection->named.membership = LINK_UNASKED;
        connection->greeting.sent = false;
    }
}

/* ---- a check ---- */

void cluster_check_take_status (const cw_client_t *client, link_t *link,
                                const status_reply_t *status)
{
    if (!link_connection (link)->asked[QUERY_STATUS])
        return;
    greeting_note_cluster (link, status->cluster_id);
    link_edit_connection (link)->reported = true;
    link_report_t *report = &link->report;
    *report = (link_report_t){.asked_ms = link->queries[QUERY_STATUS].sent_ms,
                              .refused = !bytes_equal (status->status, bytes_text ("ok"))};
    bool has_left;
    directory_own_row (status, &has_left);
    /* A node that has left the own cluster is no sign that this cluster still runs. */
    if (!cluster_check_is_ours (client, link) || !has_left)
        call_copy_text (report->id, sizeof report->id, status->cluster_id);
    call_copy_text (report->name, sizeof report->name, status->cluster);
}

/*  Asks a node, and copies its answer. Returns true if there is nothing to wait for. An answer ends
 *  with its connection. */
static bool s_ask (cw_client_t *client, link_t *link, affinity_cluster_t *answer, uint64_t now_ms)
{
    link_report_t *report = &link->report;
    if (!link->zmtp && link_open (link))
        return true;
    bool connected = link_connected (link);
    if (link_status (link).is_denied)
        *report = (link_report_t){.asked_ms = now_ms, .refused = true};
    if (!connected)
        return link_status (link).is_refused ||
               (link_status (link).stage == ZMTP_REFUSED && link_pollfd (link).fd < 0);
    const link_connection_t *connection = link_connection (link);
    const link_discovery_t *status = &link->queries[QUERY_STATUS];
    uint64_t began_ms = client->check.began_ms;
    if (connection->reported && report->asked_ms >= began_ms && !report->refused) {
        if (cluster_check_rejects (client, link) &&
            !channel_is_confirmed (zmtp_channel (link->zmtp)))
            return false;
        memcpy (answer->id, report->id, sizeof answer->id);
        memcpy (answer->name, report->name, sizeof answer->name);
        return true;
    }
    if (!connection->asked[QUERY_STATUS] || status->sent_ms < began_ms ||
        (!status->pending && now_ms >= status->sent_ms + AGAIN_MS))
        discovery_send (client, link, QUERY_STATUS, "status", NULL);
    return false;
}

/*  A client that routes by the ring may know the members only from there. */
static bool s_is_member (const cw_client_t *client, size_t index)
{
    return client->links[index].member.listed || (client->routing && client_seeks_owners (client) &&
                                                  index < client->given + DIRECTORY_ENTRIES_COUNT);
}

/*  Takes one step of a check, and has the directory judge it when it is over. `answers` has room
 *  for each link. The members are asked only if the given nodes do not soon answer for them. */
static void s_step (cw_client_t *client, size_t count, affinity_cluster_t *answers, uint64_t now_ms)
{
    const affinity_cluster_t own = directory_members (client->directory).affinity.own;
    affinity_answers_t all = {.given = answers,
                              .count = client->spares ? client->spares : client->given};
    bool given_done = true, members_done = true;
    for (size_t i = 0; i < count; i++) {
        link_t *link = &client->links[i];
        bool given = i < client->given, early = !given_done && client->check.waited_ms < STEP_MS;
        if (!given && (all.member_answers || !s_is_member (client, i) || (early && !link->zmtp)))
            continue;
        *(given ? &given_done : &members_done) &= s_ask (client, link, &answers[i], now_ms);
        all.refused |=
            *own.id && link->report.refused && link->report.asked_ms >= client->check.began_ms;
        all.member_answers |= *own.id && strcmp (answers[i].id, own.id) == 0;
        if (*answers[i].id && !client->check.heard) {
            client->check.heard = true;
            client->check.waited_ms = 0;
        }
    }
    bool stays = all.member_answers || all.refused || !*own.id;
    uint64_t wait_ms = !client->check.heard ? EMPTY_MS : stays ? BRIEF_MS : SILENT_MS;
    bool done = given_done && (members_done || all.member_answers);
    if (!done && client->check.waited_ms < wait_ms)
        return;
    for (size_t i = 0; i < client->spares; i++) /* A token is good at only one of a node's ports. */
        if (!*answers[i].id)
            answers[i] = answers[all.count + i];
    directory_judge (client, all, client->check.began_ms, now_ms);
    client->check.began_ms = 0;
}

/*  Returns true if one of the links gives a reason for a check. */
static bool s_finds_doubt (const cw_client_t *client, size_t count)
{
    uint64_t own = directory_facts (client->directory)->digest;
    bool starting = directory_facts (client->directory)->is_starting;
    if (client->expected || (own == 0 && directory_trusts_first (client)))
        return false;
    for (size_t i = 0; i < (starting ? count : client->given); i++)
        if (s_membership (&client->links[i]) == LINK_IN_CLUSTER &&
            (starting || s_named (&client->links[i])->digest != own))
            return true;
    return false;
}

bool cluster_check_tend (cw_client_t *client, size_t count, uint64_t now_ms)
{
    if (client->check.began_ms == 0 && (client->check.requested || s_finds_doubt (client, count)) &&
        now_ms >= directory_facts (client->directory)->check_ms)
        client->check = (cluster_check_t){.began_ms = now_ms};
    if (client->check.began_ms > 0) {
        affinity_cluster_t *answers = memory_new (count, sizeof *answers);
        uint64_t last_ms = MAX_OF (client->check.stepped_ms, client->check.began_ms);
        client->check.stepped_ms = MAX_OF (now_ms, last_ms);
        client->check.waited_ms += MIN_OF (client->check.stepped_ms - last_ms, STEP_MS);
        s_step (client, count, answers, now_ms);
        free (answers);
    }
    uint64_t own = directory_facts (client->directory)->digest;
    if (client->cluster != own && (client->cluster != 0 || !directory_trusts_first (client)))
        client->members.learn_ms = 0; /* The members of the new cluster are not known yet. */
    client->cluster = own;
    for (link_t *link = client->links; link < client->links + count; link++) {
        bool foreign = cluster_check_rejects (client, link);
        node_health_observe (&link->health, foreign ? SEEN_STRANGER : SEEN_MEMBER, now_ms);
        link->member.ready = link->member.listed && cluster_check_admits (client, link);
        if (foreign && !link->member.listed)
            cluster_check_greet (client,
                                 link); /* It may join our cluster, and keep the connection. */
    }
    return client->check.began_ms > 0;
}
