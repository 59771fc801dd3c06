/*  failover.c - see failover.h. */
#include "failover.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "cluster_check.h"
#include "directory.h"
#include "discovery.h"
#include "silence.h"
#include "client/ticket_cache.h"

#define CONNECT_MS 250u /* the initial time limit for connecting to one address */
#define CONNECT_MAX_MS 2000u
/*  A link stays with a member for this time, and then tries its given node again. The time doubles
 *  with each further stay. */
#define STAY_MS 2000u
#define STAY_DOUBLINGS 3u
/*  A failed attempt to connect is remembered for this time, and for as long as no node serves. A
 *  blocking call tends only the link of its try, and may never reach all given nodes within it. */
#define FRESH_MS 3000u
#define UNTIL_SERVED UINT64_MAX
/*  The directory is refreshed after AGE_MS, or after AGE_MEMBER_MS per member if that is longer. */
#define AGE_MS 10000u
#define AGE_MEMBER_MS 1000u
/*  A gateway whose node knows no other member asks again after this time, which then doubles. */
#define LONELY_MS 250u

static bool s_is_on (const cw_client_t *client)
{
    return client->discovers && !client->direct;
}

bool failover_is_for_any_member (const request_t *request)
{
    return HAS (request, request, key) || HAS (request, request, partition) ||
           bytes_equal (request->op, bytes_text ("ring"));
}

bool failover_suits (const cw_client_t *client, const request_t *request)
{
    return s_is_on (client) && (client->gateway || failover_is_for_any_member (request));
}

/* ---- learning ---- */

static void s_ask (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    link->failover.asked = link_number (link);
    link->failover.asked_ms = now_ms;
    client->learn_ms = now_ms + AGE_MS;
    discovery_send (client, link, &link->status, "status");
}

static void s_end_outage (cw_client_t *client)
{
    for (size_t i = 0; i < client->given; i++) {
        link_failover_t *one = &client->links[i].failover;
        if (one->down_ms == UNTIL_SERVED)
            one->down_ms = one->looked_ms + FRESH_MS;
    }
}

static void s_begin_stay (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    link_failover_t *self = &link->failover;
    s_end_outage (client);
    if (self->stays == 0 && client->log) {
        char sentence[LIMIT_SENTENCE_BYTES];
        snprintf (sentence, sizeof sentence, "%s: all given nodes fail; another member serves",
                  link->endpoint);
        client->log (client->log_argument, sentence);
    }
    client->traffic.failovers++;
    link->silent = 0;
    self->proven = self->asked;
    self->connect_ms = MIN (self->connect_ms, 2 * (now_ms - self->since_ms));
    self->down_ms = now_ms + ((uint64_t) STAY_MS << self->stays);
    self->stays += self->stays < STAY_DOUBLINGS;
}

static void s_take_answer (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    if (!link->status.answer.data)
        return;
    if (!directory_trusts_first (client) && directory_digest (client->directory) == 0)
        return; /* The first roll call has yet to say whether this answer counts. */
    size_t members = directory_take (client->directory, client, link);
    bytes_clear (&link->status.answer);
    client->learn_ms += MAX (members * AGE_MEMBER_MS, AGE_MS) - AGE_MS;
    if (client->gateway && members <= 1) {
        client->lonely_ms = MIN (MAX (2 * client->lonely_ms, LONELY_MS), AGE_MS);
        client->learn_ms = now_ms + client->lonely_ms;
    }
    if (link->failover.away && members > 0)
        s_begin_stay (client, link, now_ms);
    else if (link->failover.away)
        link->failover.since_ms = 0; /* The node did not name our cluster, so the link leaves it. */
}

void failover_catch_up (cw_client_t *client)
{
    for (size_t i = 0; s_is_on (client) && i < client->given; i++) {
        link_t *link = &client->links[i];
        if (link->status.pending)
            discovery_read (client, link);
        if (link->status.answer.data)
            s_take_answer (client, link, clock_now_ms ());
    }
}

/* ---- where a link leads ---- */

/*  Points the link at the member `entry`, or back at its given node if `entry` is NULL. */
static void s_lead (cw_client_t *client, link_t *link, const directory_entry_t *entry,
                    uint64_t now_ms)
{
    bool keyed = entry && !sodium_is_zero (entry->key, sizeof entry->key);
    zmtp_redirect (link->zmtp, entry ? entry->endpoint : link->endpoint,
                   keyed ? entry->key : link->key);
    ticket_cache_drop (client, link);
    link->status.pending = false;
    bytes_clear (&link->status.answer);
    link->failover.away = entry != NULL;
    link->failover.digest = entry ? link_digest (entry->endpoint) : 0;
    link->failover.proven = 0;
    link->failover.since_ms = link->failover.looked_ms = now_ms;
}

/*  Returns true if the connected node is silent or a stranger, has left a try unanswered, or has
 *  replied `ask_another`. */
static bool s_is_useless (const cw_client_t *client, const link_t *link)
{
    uint64_t number = link_number (link);
    return number != 0 && (link->silent == number || link->failover.refused == number ||
                           silence_holds (client, link) || cluster_check_rejects (client, link));
}

static bool s_has_time (const link_failover_t *self, uint64_t now_ms)
{
    return now_ms < self->since_ms + MAX (self->connect_ms, CONNECT_MS);
}

static void s_allow_more_time (link_failover_t *self)
{
    self->connect_ms = MIN (2 * MAX (self->connect_ms, CONNECT_MS), CONNECT_MAX_MS);
}

static bool s_do_all_fail (const cw_client_t *client, uint64_t now_ms)
{
    for (size_t i = 0; i < client->given; i++)
        if (now_ms >= client->links[i].failover.down_ms &&
            !s_is_useless (client, &client->links[i]))
            return false;
    return true;
}

static bool s_tend_given (cw_client_t *client, link_t *link, bool busy, uint64_t now_ms)
{
    link_failover_t *self = &link->failover;
    uint64_t number = link_number (link);
    if (number != 0 && !s_is_useless (client, link)) {
        self->looked_ms = self->down_ms = 0;
        s_end_outage (client);
        /* Only a gateway asks before a reply about a key has brought the node's clock. */
        bool lost = client->gateway && link->status.pending && self->asked != number;
        if ((lost || now_ms >= client->learn_ms) && (client->gateway || link->timed == number))
            s_ask (client, link, now_ms);
        return true;
    }
    if (number == 0) {
        /* After a pause, the node gets the initial time: a short call must outlast the attempt. */
        if (now_ms > self->looked_ms + FRESH_MS)
            self->since_ms = now_ms + CONNECT_MS - MAX (self->connect_ms, CONNECT_MS);
        self->looked_ms = now_ms;
        /* A link that has just returned from a working member leaves a closed port at once. */
        bool closed = self->stays > 0 && self->turn == 0 && zmtp_is_refused (link->zmtp);
        bool silent = self->turn == 0 && silence_is_checked (client, link);
        if (s_has_time (self, now_ms) && !closed && !silent)
            return false;
    }
    self->down_ms = UNTIL_SERVED;
    directory_entry_t entry;
    size_t count = directory_find (client->directory, self->turn, &entry);
    if (count == 0 || !s_do_all_fail (client, now_ms))
        return number != 0;
    /* A stranger answers at once, so a search without a pause would flood it with connections. */
    bool rests =
        self->turn > count && cluster_check_rejects (client, link) && s_has_time (self, now_ms);
    if (busy || rests)
        return false;
    if (self->turn > 0 && self->turn % count == 0)
        s_allow_more_time (self);
    self->turn++;
    s_lead (client, link, &entry, now_ms);
    return false;
}

static bool s_tend_away (cw_client_t *client, link_t *link, bool busy, uint64_t now_ms)
{
    link_failover_t *self = &link->failover;
    uint64_t number = link_number (link);
    if (self->proven == 0 && s_has_time (self, now_ms) && !zmtp_is_refused (link->zmtp)) {
        if (number != 0 && number != self->asked)
            s_ask (client, link, now_ms);
        return false;
    }
    bool serves = number != 0 && number == self->proven && !s_is_useless (client, link);
    if (serves && now_ms < self->down_ms)
        return true;
    if (serves)
        self->turn = 0;
    if (busy)
        return false;
    /* The member accepted the connection, but did not answer in time. The round trip may simply be
     * long, so the next attempt gets more time. */
    const struct pollfd item = link_pollfd (link);
    if (self->proven == 0 && self->since_ms != 0 && item.fd >= 0 && !(item.events & POLLOUT))
        s_allow_more_time (self);
    s_lead (client, link, NULL, now_ms);
    return false;
}

bool failover_tend (cw_client_t *client, link_t *link, bool busy, uint64_t now_ms)
{
    if (!s_is_on (client))
        return link_number (link) != 0;
    s_take_answer (client, link, now_ms);
    return (link->failover.away ? s_tend_away : s_tend_given) (client, link, busy, now_ms);
}

void failover_end (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    if (link->failover.away)
        s_lead (client, link, NULL, now_ms);
}

bool failover_knows_members (const cw_client_t *client)
{
    return s_is_on (client) && directory_find (client->directory, 0, NULL) > 0;
}

bool failover_excuses (cw_client_t *client, link_t *link, reason_t reason)
{
    if (!s_is_on (client) || reason != REASON_ASK_ANOTHER)
        return false;
    link->failover.refused = link_number (link);
    return link->failover.turn < directory_find (client->directory, 0, NULL);
}
