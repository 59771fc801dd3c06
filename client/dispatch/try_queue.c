/*  try_queue.c - see try_queue.h. */
#include "try_queue.h"

#include <string.h>
#include <sys/param.h>

#include "client/routing/direct_routing.h"
#include "client/routing/discovery.h"
#include "client/routing/health_check.h"

#define CONNECT_MS 100u       /* a try's max wait for a connection, if other given links remain */
#define CONNECT_AGAIN_MS 250u /* otherwise, or for a write that this node may have received */

void try_queue_open (try_queue_t *self, link_t *link, uint64_t now_us)
{
    link_resume (link, now_us);
    *self = (try_queue_t){.connection_id = link_connection_id (link)};
    link->probe.pending = link->ping.pending = false; /* Their answers may be long outdated. */
    TAILQ_INIT (&self->held);
    TAILQ_INIT (&self->flying);
}

dispatch_t *try_queue_find (const try_queue_t *self, uint64_t number)
{
    dispatch_t *job = TAILQ_FIRST (&self->flying);
    while (job && (int64_t) (job->id - number) < 0)
        job = TAILQ_NEXT (job, queue);
    return job;
}

uint64_t try_queue_bytes_ahead (const try_queue_t *self, const dispatch_t *job)
{
    uint64_t bytes = 0;
    const dispatch_t *earlier = job->kind == TRY_LARGE ? TAILQ_FIRST (&self->flying) : NULL;
    for (; earlier; earlier = TAILQ_NEXT (earlier, queue))
        bytes += earlier->written_bytes;
    return bytes;
}

/*  A library pings only for a try that could go elsewhere, if only to a new connection. */
static health_wait_t s_oldest_wait (const try_queue_t *self, const cw_client_t *client)
{
    bool flying = !TAILQ_EMPTY (&self->flying);
    const dispatch_t *job = TAILQ_FIRST (flying ? &self->flying : &self->held);
    if (!job ||
        (!client->service && (job->for_one_node || !(job->has_others || job->key.size > 0))))
        return (health_wait_t){.began_ms = UINT64_MAX};
    return (health_wait_t){job->began_ms + (flying ? job->limits.upload_ms : 0),
                           job->limits.silent_ms};
}

/*  Any other refusal comes from a node that works. */
static bool s_shows_work (bytes_t status)
{
    return !bytes_equal (status, bytes_text ("timeout")) &&
           !bytes_equal (status, bytes_text ("unknown")) &&
           !bytes_equal (status, bytes_text ("unavailable"));
}

void try_queue_take_reply (const try_queue_t *self, link_t *link, const dispatch_t *job,
                           const write_reply_t *head, uint64_t now_ms)
{
    const dispatch_t *oldest = TAILQ_FIRST (&self->flying);
    bool is_about_key =
        head->context.size > 0 || bytes_equal (head->status, bytes_text ("overloaded"));
    if (job)
        link->watch.answered_id = MAX (link->watch.answered_id, job->id);
    if (job ? job == oldest && s_shows_work (head->status)
            : oldest && is_about_key && (int64_t) (link_read_id (head->id) - oldest->id) < 0)
        link->watch.progress_ms = now_ms;
}

/* ---- probes ---- */

/*  Returns since when a try has waited without a sign that its node works. */
static uint64_t s_doubted_ms (const dispatch_t *job, const link_t *link)
{
    return MAX (job->began_ms, MAX (link->watch.progress_ms, link->watch.probe_finished_ms));
}

/*  A probe tells nothing about a node that does not even answer its ping. */
static bool s_may_be_frozen (const dispatch_t *job, const link_t *link)
{
    return node_health_is_unresponsive (&link->health) ||
           link->watch.ping_missed_ms > job->began_ms ||
           (link->watch.heard_ms <= job->began_ms && link->watch.ping_deadline_ms > 0);
}

/*  Returns true if the node has said that it cannot finish the probed try. */
static bool s_take_probe (try_queue_t *self, link_t *link, uint64_t now_ms)
{
    error_reply_t head;
    bool refused = false;
    if (link->probe.answer.data &&
        codec_decode (&error_reply_schema, link->probe.answer, &head, NULL) == 0) {
        if (s_shows_work (head.status) || absence_read (link->probe.answer).level > ABSENCE_UNREAD)
            link->watch.probe_finished_ms = now_ms;
        else
            refused = bytes_equal (head.status, bytes_text ("unavailable"));
        codec_clear (&error_reply_schema, &head);
    }
    bytes_clear (&link->probe.answer);
    if (refused)
        self->refused_id = self->probed_id;
    return refused;
}

/*  Unless the key's own owners matter, it reads an absent key: the try's may hold a large value. */
static void s_send_probe (const dispatch_t *job, link_t *link, cw_client_t *client)
{
    uint8_t absent[LIMIT_KEY_BYTES] = {0};
    request_t request = {0};
    if (job->strict && job->kind != TRY_LARGE) {
        uint32_t n = client->routing ? client->routing->route.n : 0;
        GIVE (request, &request, key, bytes_lend (job->key));
        GIVE (request, &request, strict, true);
        GIVE (request, &request, r, n > 0 ? n / 2 + 1 : 2);
    } else {
        size_t size = MIN (job->key.size, sizeof absent - 1);
        memcpy (absent, job->key.data, size);
        GIVE (request, &request, key, bytes_view (absent, size + 1));
        if (job->quorum > 0)
            GIVE (request, &request, r, job->quorum);
    }
    discovery_send (client, link, &link->probe, "ttl", &request);
}

/*  Probes for the oldest try that needs it, if that is due. Returns when to call this again. */
static uint64_t s_probe (try_queue_t *self, link_t *link, cw_client_t *client, uint64_t now_ms)
{
    if (s_take_probe (self, link, now_ms))
        return 0;
    const dispatch_t *job = TAILQ_FIRST (&self->flying);
    for (; job && !job->is_probed; job = TAILQ_NEXT (job, queue))
        if (now_ms < job->began_ms + job->limits.silent_ms / 2)
            return job->began_ms + job->limits.silent_ms / 2; /* The others are younger. */
    if (!job || (link->probe.pending && self->probed_ms > s_doubted_ms (job, link)))
        return UINT64_MAX;
    uint64_t due_ms =
        MAX (s_doubted_ms (job, link), self->probed_ms) + 1 + job->limits.silent_ms / 2;
    if (now_ms < due_ms)
        return due_ms;
    if (s_may_be_frozen (job, link)) /* The answer to its ping leads here again. */
        return UINT64_MAX;
    self->probed_ms = now_ms;
    self->probed_id = job->id;
    s_send_probe (job, link, client);
    return UINT64_MAX;
}

/*  If a third of the limit is over without a pong, looks for a node that can take the link's tries
 *  (dispatch_leaves). Returns when to call this again. */
static uint64_t s_compare (const try_queue_t *self, const link_t *link, size_t count,
                           cw_client_t *client, uint64_t now_ms)
{
    const dispatch_t *job = TAILQ_EMPTY (&self->held) ? TAILQ_LAST (&self->flying, queue)
                                                      : TAILQ_LAST (&self->held, queue);
    health_wait_t wait = s_oldest_wait (self, client);
    bool fails = node_health_is_unresponsive (&link->health);
    if (wait.began_ms == UINT64_MAX || link_connection_id (link) == 0 ||
        (!fails && link->watch.ping_deadline_ms == 0))
        return UINT64_MAX;
    wait.began_ms = MAX (wait.began_ms, link->watch.heard_ms);
    uint64_t due_ms = wait.began_ms + wait.silent_ms / 3;
    if (!fails && now_ms < due_ms)
        return due_ms;
    return health_check_compare (client, link, count, job->id, wait, now_ms);
}

void try_queue_watch (try_queue_t *queues, link_t *links, size_t count, cw_client_t *client,
                      uint64_t now_ms, uint64_t *due_ms)
{
    /* A blocking call watches a single link, which may be any of the client's. */
    size_t others = links == client->links && count > 1 ? count : client->count;
    for (size_t i = 0; i < count; i++)
        if (health_check_watch (client, &links[i], s_oldest_wait (&queues[i], client), now_ms))
            *due_ms = 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t probe_ms = s_probe (&queues[i], &links[i], client, now_ms);
        uint64_t ping_ms =
            health_check_due_ms (client, &links[i], s_oldest_wait (&queues[i], client));
        uint64_t others_ms = s_compare (&queues[i], &links[i], others, client, now_ms);
        *due_ms = MIN (MIN (*due_ms, others_ms), MIN (probe_ms, ping_ms));
    }
}

/* ---- the times of a try ---- */

uint64_t try_queue_hedge_ms (const dispatch_t *job, const cw_client_t *client)
{
    const link_watch_t *watch = &client->links[job->link].watch;
    if (!job->may_hedge)
        return UINT64_MAX;
    uint64_t hedge_ms = MAX (job->began_ms, watch->progress_ms) + job->limits.hedge_ms;
    /* A quiet owner gets less time, because it only saves a hop. */
    uint64_t quiet_ms = MAX (job->began_ms, watch->heard_ms) + job->limits.silent_ms / 2;
    return job->at_owner ? MIN (hedge_ms, quiet_ms) : hedge_ms;
}

uint64_t try_queue_expiry_ms (const try_queue_t *self, const dispatch_t *job,
                              const cw_client_t *client, bool flying, uint64_t now_ms)
{
    const link_t *link = &client->links[job->link];
    uint64_t waits_ms = MAX (job->began_ms, link->watch.progress_ms);
    bool waits = !flying && (self->connection_id == 0 || self->unverified);
    if (dispatch_leaves (job, client, waits, now_ms) || (flying && job->id == self->refused_id))
        return flying ? job->kept_until_ms : 0;
    if (job->spill.active && (job->spill.needs_greeting ? !flying : waits))
        return job->spill.until_ms;
    bool has_given = job->link < job->link_count ? job->link_count > 1 : job->at_owner;
    if (waits && (has_given || self->connection_id == 0))
        return job->began_ms +
               MIN (has_given && !job->repeats_at_node ? CONNECT_MS : CONNECT_AGAIN_MS,
                    job->limits.silent_ms);
    /* A node is stuck, and not merely far away, only if it has answered a later request. */
    bool is_near = link->watch.answered_id > job->id || link->answered_greeting_ms >= job->began_ms;
    if (!flying) /* Behind flying tries, it shares their fate. */
        return waits_ms + (self->flying_count == 0 && (is_near || waits) ? job->limits.stuck_ms
                                                                         : job->try_timeout_ms);
    uint64_t expiry_ms = waits_ms + job->until_ms - job->began_ms;
    if (job->is_probed && is_near && !s_may_be_frozen (job, link))
        expiry_ms = MIN (expiry_ms, s_doubted_ms (job, link) + job->limits.stuck_ms);
    return MAX (expiry_ms, job->kept_until_ms);
}
