/*  silence.c - see silence.h. */
#include "silence.h"

#include <stdlib.h>
#include <sys/param.h>

#include "direct_routing.h"
#include "discovery.h"
#include "messages/memory.h"
#include "patience.h"
#include "client/ticket_cache.h"

#define PING_SHARE 4u     /* A quiet node is pinged after this share of the patience. */
#define AGAIN_MS 1000u    /* between two pings that no try needs */
#define PING_FACTOR 2u    /* The patience is at least so many times a recent ping's round trip. */
#define PING_MAX_MS 1000u /* A ping that takes longer shows a pause, and not the distance. */
#define HALF_LIFE_MS 4000u
#define MOVED_BYTES 4096u /* If so many bytes before a ping have left, the link is only slow. */

/* ---- recent times ---- */

static uint64_t s_peak_ms (const link_peak_t *peak, uint64_t now_ms)
{
    uint64_t halvings = now_ms > peak->at_ms ? (now_ms - peak->at_ms) / HALF_LIFE_MS : 0;
    return halvings < 64 ? peak->ms >> halvings : 0;
}

static void s_raise (link_peak_t *peak, uint64_t took_ms, uint64_t now_ms)
{
    if (took_ms >= s_peak_ms (peak, now_ms))
        *peak = (link_peak_t){.ms = MIN (took_ms, LIMIT_TIMEOUT_MS), .at_ms = now_ms};
}

static uint64_t s_patience_ms (const cw_client_t *client, const link_t *link, silence_wait_t wait,
                               uint64_t now_ms)
{
    if (client->silence)
        wait.silent_ms = MAX (patience_silent_ms ((uint32_t) client->timeout_ms), PATIENCE_MIN_MS);
    return MAX (wait.silent_ms, PING_FACTOR * s_peak_ms (&link->watch.ping_peak, now_ms));
}

/* ---- the list ---- */

static uint64_t s_digest (const link_t *link)
{
    return link->failover.away ? link->failover.digest : link->digest;
}

static _Atomic uint64_t *s_place (const cw_client_t *client, const link_t *link)
{
    return &client->silence->nodes[s_digest (link) % SILENCE_NODES_COUNT];
}

static bool s_is_listed (const cw_client_t *client, const link_t *link)
{
    return client->silence && atomic_load (s_place (client, link)) == s_digest (link);
}

static bool s_has_new_connection (const link_t *link)
{
    return link_number (link) != 0 && link_number (link) != link->watch.number;
}

bool silence_holds (const cw_client_t *client, const link_t *link)
{
    return s_is_listed (client, link) && !s_has_new_connection (link);
}

/*  Returns a number that the links to one node share. */
static uint64_t s_node (const cw_client_t *client, size_t index)
{
    if (index >= client->spares && index < 2 * client->spares)
        index -= client->spares;
    const link_t *link = &client->links[index];
    const direct_routing_t *homes = client->homes;
    for (size_t i = 0; homes && i < homes->route.nodes_count; i++)
        if (homes->links[i] == index ||
            (!link->failover.away && homes->route.names[i] == link->name))
            return homes->route.wholes[i];
    return link->digest;
}

bool silence_holds_most (const cw_client_t *client, size_t count)
{
    if (!client->silence)
        return false;
    uint64_t *nodes = memory_new (count, sizeof *nodes);
    size_t found = 0, awake = 0;
    for (int silent = 0; silent < 2; silent++) {
        awake = found;
        for (size_t i = 0; i < count; i++) {
            if (silence_holds (client, &client->links[i]) != silent)
                continue;
            size_t first = 0;
            nodes[found] = s_node (client, i);
            while (nodes[first] != nodes[found])
                first++;
            found += first == found;
        }
    }
    free (nodes);
    return 2 * awake < found;
}

bool silence_is_checked (const cw_client_t *client, const link_t *link)
{
    return !client->checks && silence_holds (client, link) &&
           atomic_load (&client->silence->is_checked);
}

void silence_note (cw_client_t *client, link_t *link)
{
    if (client->silence)
        atomic_store (s_place (client, link), s_digest (link));
    link->watch.verdict_ms = 0;
    ticket_cache_drop (client, link);
}

static void s_hear (link_t *link, uint64_t now_ms)
{
    link->watch.heard_ms = now_ms;
    link->watch.verdict_ms = link->watch.silent_ms = 0;
}

void silence_take_bytes (link_t *link, uint64_t now_ms)
{
    size_t unread = link_number (link) != 0 ? zmtp_unread (link->zmtp) : 0;
    if (unread > 0 && unread != link->watch.unread)
        s_hear (link, link->watch.worked_ms = now_ms);
    link->watch.unread = unread;
}

void silence_take_reply (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    link->watch.number = link_number (link);
    s_hear (link, now_ms);
    if (s_is_listed (client, link))
        atomic_store (s_place (client, link), 0);
}

void silence_take_message (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    if (!link->failover.away) /* The checking client has the same given nodes. */
        link->watch.number = link_number (link);
    if (!silence_is_checked (client, link))
        silence_take_reply (client, link, now_ms);
}

/* ---- pings ---- */

static void s_take_answer (link_t *link)
{
    link_watch_t *self = &link->watch;
    if (!link->ping.answer.data)
        return;
    bytes_clear (&link->ping.answer);
    self->verdict_ms = 0;
    if (self->heard_ms >= self->pinged_ms && self->heard_ms - self->pinged_ms < PING_MAX_MS)
        s_raise (&self->ping_peak, self->heard_ms - self->pinged_ms, self->heard_ms);
}

/*  Pings a node that has been quiet since `quiet.began_ms`. The ping gets half of the patience at
 *  least, because this process may be late itself. */
static void s_ping (cw_client_t *client, link_t *link, silence_wait_t quiet)
{
    link_watch_t *self = &link->watch;
    uint64_t now_ms = clock_now_ms (), patience_ms = s_patience_ms (client, link, quiet, now_ms);
    self->pinged_ms = now_ms;
    self->unsent = zmtp_unsent (link->zmtp);
    self->verdict_ms = MAX (quiet.began_ms + patience_ms, now_ms + patience_ms / 2);
    discovery_send (client, link, &link->ping, "ping");
}

static void s_ping_others (cw_client_t *client, size_t watched, silence_wait_t quiet,
                           uint64_t now_ms)
{
    for (link_t *link = client->links; link < client->links + watched; link++)
        if (link_number (link) != 0 && link->watch.verdict_ms == 0 &&
            link->watch.heard_ms <= quiet.began_ms && now_ms >= link->watch.pinged_ms + AGAIN_MS)
            s_ping (client, link, quiet);
}

/*  Connects to a silent node, or pings it. Another client may have found it silent, so its tickets
 *  are dropped here too. */
static void s_recheck (cw_client_t *client, link_t *link, uint64_t now_ms)
{
    link->watch.verdict_ms = 0;
    ticket_cache_drop (client, link);
    if (now_ms < link->watch.pinged_ms + AGAIN_MS)
        return;
    link->watch.pinged_ms = now_ms;
    if (link_connected (link) && !(link_pollfd (link).events & POLLOUT))
        discovery_send (client, link, &link->ping, "ping");
    link->ping.pending = false; /* Its answer ends a pause, so it is not timed. */
}

static uint64_t s_quiet_ms (const link_t *link, silence_wait_t wait)
{
    return MAX (wait.began_ms, MAX (link->watch.heard_ms, link->watch.silent_ms));
}

uint64_t silence_due_ms (const cw_client_t *client, const link_t *link, silence_wait_t wait)
{
    if (link_number (link) == 0 || s_is_listed (client, link))
        return UINT64_MAX;
    if (link->watch.verdict_ms > 0)
        return link->watch.verdict_ms;
    if (wait.began_ms == UINT64_MAX)
        return UINT64_MAX;
    uint64_t quiet_ms = s_quiet_ms (link, wait);
    return quiet_ms + MAX (s_patience_ms (client, link, wait, quiet_ms) / PING_SHARE, 1);
}

bool silence_watch (cw_client_t *client, link_t *link, silence_wait_t wait, size_t watched,
                    uint64_t now_ms)
{
    link_watch_t *self = &link->watch;
    if (client->silence && client->checks && !atomic_load (&client->silence->is_checked))
        atomic_store (&client->silence->is_checked, true);
    s_take_answer (link);
    if (s_has_new_connection (link))
        silence_take_message (client, link, now_ms);
    if (s_is_listed (client, link))
        s_recheck (client, link, now_ms);
    if (now_ms < silence_due_ms (client, link, wait))
        return false;
    if (self->verdict_ms == 0) {
        wait.began_ms = s_quiet_ms (link, wait);
        s_ping (client, link, wait);
        s_ping_others (client, watched, wait, now_ms);
        return false;
    }
    if (zmtp_unsent (link->zmtp) + MOVED_BYTES <= self->unsent) {
        s_hear (link, self->worked_ms = now_ms);
        return false;
    }
    self->silent_ms = now_ms;
    silence_note (client, link);
    return true;
}

void silence_catch_up (cw_client_t *client, uint64_t now_ms)
{
    for (link_t *link = client->links; link < client->links + client->given; link++)
        if (s_is_listed (client, link) && !silence_is_checked (client, link)) {
            if (discovery_read (client, link))
                silence_take_reply (client, link, now_ms);
            silence_watch (client, link, (silence_wait_t){.began_ms = UINT64_MAX}, 0, now_ms);
        }
}
