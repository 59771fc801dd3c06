/*  dispatcher.c - see dispatcher.h. A pending job is in the queue of its state:
 *
 *    waiting ──▶ ready ──▶ held ──▶ flying ──▶ ended
 *                ▲   ▲       │        │
 *                │   └───────┴────────┤ a try has failed
 *                └───── paused ◀──────┘ and so has each node
 *
 *  New jobs may wait for room in the window (dispatch_pace_t), and resends need room too.
 *  A hedged read becomes ready again, and is also listed in `hedges`. Its earlier try returns to
 *  `flying` if that is answered first, or if the later one fails.
 *
 *  Each dispatcher_wake begins an *iteration*, which reads all links and then looks for time-outs.
 *  They are judged by the time of the wake, so a caller that is slow with its results causes none.
 */
#include "dispatcher.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "client/routing/cluster_check.h"
#include "client/routing/failover.h"
#include "client/routing/direct_routing.h"
#include "client/routing/directory.h"
#include "client/routing/discovery.h"
#include "messages/memory.h"
#include "client/routing/owners.h"
#include "client/process.h"
#include "client/routing/health_check.h"
#include "retry.h"
#include "try_queue.h"
#include "window.h"

#define BATCH_COUNT 256u        /* places (window.h) for the jobs of a batch */
#define WINDOW_COUNT 4096u      /* places for other jobs with a pace */
#define ANSWER_BYTES (1u << 20) /* assumed size of a read's reply, at first */
#define PAUSE_MS 20u            /* after all nodes have failed; doubles until a job succeeds */
#define PAUSE_MS_MAX 320u
#define CONNECT_LOOK_MS 10u  /* no event tells when a link may connect again */
#define FEW_MEMBERS_COUNT 3u /* links to learned members, if descriptors are too few for owners */
#define SLOW_BYTES_A_MS 50u  /* No new connection cuts off an upload that is this quick. */
#define READ_COUNT 64u       /* messages that an iteration reads beyond a link's tries */

struct dispatcher {
    cw_client_t *client;
    dispatcher_options_t options;
    size_t nodes;            /* link i leads to node i % nodes */
    link_t *links;           /* the watched links; for a blocking call, only that of its try */
    try_queue_t *try_queues; /* one for each watched link */
    size_t count, max_count;
    size_t owners_end; /* Bulk requests go to owners only below this link. */
    bool blocking;
    bool skips_cluster_check; /* as in the job of a blocking call */
    struct pollfd *items;
    queue_t waiting, ready, paused, ended, hedges;
    size_t pending;
    window_t window;
    size_t tries;          /* jobs that are held or flying */
    uint64_t bytes;        /* of the held and flying jobs */
    uint64_t answer_bytes; /* expected size of a read's reply, from recent ones */
    uint64_t batch_ms;     /* the deadline of a batch */
    uint64_t expiry_ms;    /* no try times out earlier */
    uint64_t resume_ms;    /* when the paused jobs become ready */
    uint64_t pause_ms;
    uint64_t look_ms; /* when a link needs another iteration */
    uint64_t woke_ms; /* when this iteration began */
    size_t visited;   /* links that this iteration has read; over `count` after its end */
    bool stopped;
    buffer_t buffer;
    data_request_t *prepared;
    char *message; /* of CALL_MESSAGE_CHARS */
};

static try_queue_t *s_try_queue (const dispatcher_t *self, const dispatch_t *job)
{
    return &self->try_queues[self->blocking ? 0 : job->link];
}

static bool s_is_given (const dispatcher_t *self, const link_t *link)
{
    return link < self->client->links + self->client->given;
}

static bool s_may_carry (dispatcher_t *self, link_t *link, uint64_t now_ms)
{
    cw_client_t *client = self->client;
    if (link_connection_id (link) == 0 || self->skips_cluster_check)
        return link_connection_id (link) != 0;
    if (s_is_given (self, link))
        cluster_check_greet (client, link);
    failover_learn (client, link, now_ms);
    return cluster_check_admits (client, link) ||
           (!s_is_given (self, link) && client->routing && direct_routing_admits (client, link));
}

/*  Returns true if the tries that wait for this link end at once. */
static bool s_is_barred (const dispatcher_t *self, const link_t *link)
{
    return link_status (link).is_denied ||
           (self->client->expected && cluster_check_rejects (self->client, link));
}

static queue_t *s_queue (dispatcher_t *self, const dispatch_t *job)
{
    switch (job->state) {
    case DISPATCH_WAITING: return &self->waiting;
    case DISPATCH_READY: return &self->ready;
    case DISPATCH_HELD: return &s_try_queue (self, job)->held;
    case DISPATCH_FLYING: return &s_try_queue (self, job)->flying;
    case DISPATCH_PAUSED: return &self->paused;
    case DISPATCH_ENDED: return &self->ended;
    case DISPATCH_NEW: break;
    }
    return NULL;
}

/*  Changes the job's state, and puts the job at the end of that queue. */
static void s_move (dispatcher_t *self, dispatch_t *job, dispatch_state_t state)
{
    queue_t *from = s_queue (self, job);
    if (from)
        TAILQ_REMOVE (from, job, queue);
    dispatch_enter (job, state);
    queue_t *to = s_queue (self, job);
    TAILQ_INSERT_TAIL (to, job, queue);
}

static uint64_t s_deadline (const dispatcher_t *self, const dispatch_t *job)
{
    return self->stopped ? 0 : MAX (job->deadline_ms, self->batch_ms);
}

static uint64_t s_held_expiry_ms (const dispatcher_t *self, const dispatch_t *job)
{
    if (self->stopped)
        return 0;
    uint64_t expiry_ms =
        try_queue_held_expiry_ms (s_try_queue (self, job), job, self->client, self->woke_ms);
    return MIN (expiry_ms, s_deadline (self, job));
}

static uint64_t s_flying_expiry_ms (const dispatcher_t *self, const dispatch_t *job)
{
    if (self->stopped)
        return job->request.write ? job->try.until_ms : 0;
    uint64_t expiry_ms =
        try_queue_flying_expiry_ms (s_try_queue (self, job), job, self->client, self->woke_ms);
    return MIN (expiry_ms, s_deadline (self, job));
}

static void s_note_progress (dispatcher_t *self, uint64_t now_ms)
{
    if (self->options.batch)
        self->batch_ms = now_ms + (uint64_t) self->client->timeout_ms;
}

/*  Ends a held or flying try, and moves its job to the state `next`. */
static void s_end_try (dispatcher_t *self, dispatch_t *job, dispatch_state_t next)
{
    assert (job->state == DISPATCH_HELD || job->state == DISPATCH_FLYING);
    try_queue_t *tries = s_try_queue (self, job);
    if (job->state == DISPATCH_FLYING)
        tries->flying_count--;
    link_t *link = &self->client->links[job->link];
    bool may_land =
        job->request.plain && job->in_doubt && link_clock (link, 1) == 0; /* no `until` */
    if (tries->flying_count == 0 && !may_land)
        link->watch.pinned_until_ms = 0;
    self->tries--;
    self->bytes -= job->try.bytes;
    s_move (self, job, next);
}

/*  Schedules the end of the pause that the job is about to begin. */
static void s_plan_pause (dispatcher_t *self, dispatch_t *job, uint64_t now_ms)
{
    uint64_t pause_ms = MAX (self->pause_ms, retry_rest_ms (job, self->client, now_ms));
    self->resume_ms = MIN (self->resume_ms, MIN (now_ms + pause_ms, s_deadline (self, job)));
    job->resume_ms = 0;
}

/* ---- the window ---- */

static bool s_has_room (const dispatcher_t *self, const dispatch_t *job)
{
    return job->pace < PACE_BEGUN ||
           window_has_room (&self->window, window_places (self->tries, self->bytes));
}

/*  Returns the first ready job, or NULL. Jobs that have begun come before those that wait, so the
 *  cluster finishes what it has worked for. */
static dispatch_t *s_first_ready (dispatcher_t *self)
{
    dispatch_t *job = TAILQ_FIRST (&self->waiting);
    if (job && TAILQ_EMPTY (&self->ready) && (self->stopped || s_has_room (self, job))) {
        job->deadline_ms = clock_now_ms () + job->timeout_ms;
        s_move (self, job, DISPATCH_READY);
    }
    return TAILQ_FIRST (&self->ready);
}

/*  Tells the window how a try has ended. CW_NO_NODE stands for a broken connection. */
static void s_adapt_window (dispatcher_t *self, const dispatch_t *job, cw_status_t status,
                            uint64_t now_ms)
{
    if (job->pace < PACE_BEGUN)
        return;
    uint32_t usual_ms = job->try.limits.silent_ms + job->try.limits.upload_ms;
    const window_sample_t sample = {.began_ms = job->try.began_ms,
                                    .ended_ms = MAX (now_ms, job->try.began_ms),
                                    .limit_ms = job->request.prefers_first_owner
                                                    ? job->try_timeout_ms
                                                    : MIN (usual_ms, job->try_timeout_ms / 2),
                                    .flying = window_places (self->tries, self->bytes),
                                    .bytes = job->try.bytes,
                                    .write = job->request.write};
    if (status == CW_OVERLOADED || status == CW_NO_NODE)
        window_take (&self->window, WINDOW_REFUSAL, &sample);
    else if (status == CW_TIMEOUT || status == CW_UNKNOWN)
        window_take (&self->window, WINDOW_TIMEOUT, &sample);
    else if ((status != CW_OK && status != CW_NOT_FOUND) ||
             window_places (1, job->coming_bytes) > 1)
        return; /* A read says nothing of the room for the large write after it. */
    else if (job->pace == PACE_YIELDS &&
             job->request.key.size > 0) /* A listing is slow by itself. */
        window_take (&self->window, WINDOW_DELAY, &sample);
    else
        window_take (&self->window, WINDOW_SUCCESS, &sample);
}

/* ---- hedges ---- */

/*  Makes a late read ready for a second try. The reply to its first one still counts. */
static void s_hedge (dispatcher_t *self, dispatch_t *job)
{
    dispatch_hedge (job, self->client);
    TAILQ_INSERT_TAIL (&self->hedges, job, hedges);
    s_end_try (self, job, DISPATCH_READY);
}

/*  Stops waiting for the earlier try of a hedged read, if there is one. */
static void s_drop_hedged (dispatcher_t *self, dispatch_t *job)
{
    if (job->hedged.id != 0)
        TAILQ_REMOVE (&self->hedges, job, hedges);
    job->hedged.id = 0;
}

/*  Gives up the later try of a hedged read, and lets the earlier one fly again. */
static void s_unhedge (dispatcher_t *self, dispatch_t *job)
{
    if (job->state != DISPATCH_READY)
        s_end_try (self, job, DISPATCH_READY);
    TAILQ_REMOVE (&self->ready, job, queue);
    TAILQ_REMOVE (&self->hedges, job, hedges);
    dispatch_unhedge (job, self->client, self->woke_ms);
    dispatch_enter (job, DISPATCH_FLYING);
    try_queue_t *tries = s_try_queue (self, job);
    if (self->blocking) {
        self->links = &self->client->links[job->link];
        tries->connection_id = job->hedged.connection_id;
    }
    dispatch_t *later = try_queue_find (tries, job->try.id);
    if (later)
        TAILQ_INSERT_BEFORE (later, job, queue);
    else
        TAILQ_INSERT_TAIL (&tries->flying, job, queue);
    tries->flying_count++;
    self->tries++;
    self->bytes += job->try.bytes;
    self->expiry_ms = 0;
}

/*  Returns the job whose earlier try this reply serves, or NULL. A refusal only ends that try. */
static dispatch_t *s_take_hedged (dispatcher_t *self, const link_t *link, const write_reply_t *head)
{
    dispatch_t *job = TAILQ_FIRST (&self->hedges);
    for (uint64_t id = link_read_id (head->id); job && job->hedged.id != id;)
        job = TAILQ_NEXT (job, hedges);
    if (!job || link != &self->client->links[job->hedged.link])
        return NULL;
    bool serves = bytes_equal (head->status, bytes_text ("ok")) ||
                  bytes_equal (head->status, bytes_text ("not_found"));
    (serves ? s_unhedge : s_drop_hedged) (self, job);
    return serves ? job : NULL;
}

/*  Ends a failed try. The job takes `step`, unless it has an earlier try to wait for. */
static void s_fail_try (dispatcher_t *self, dispatch_t *job, retry_step_t step, uint64_t now_ms)
{
    if (job->hedged.id != 0 && job->absence.level == ABSENCE_UNSAID &&
        job->hedged.connection_id == link_connection_id (&self->client->links[job->hedged.link])) {
        s_unhedge (self, job);
        return;
    }
    s_drop_hedged (self, job);
    switch (step) {
    case RETRY_NOW: s_end_try (self, job, DISPATCH_READY); break;
    case RETRY_NEVER: s_end_try (self, job, DISPATCH_ENDED); break;
    case RETRY_AFTER_PAUSE:
        s_plan_pause (self, job, now_ms);
        s_end_try (self, job, DISPATCH_PAUSED);
        break;
    }
}

/* ---- sending ---- */

/*  Builds the job's request in `self->prepared`. */
static request_t *s_prepare (dispatcher_t *self, dispatch_t *job)
{
    if (self->options.prepare)
        self->options.prepare (self->options.argument, job, self->prepared);
    else
        self->prepared->call = *(const call_t *) self->options.argument;
    return dispatch_prepare (job, self->client, self->prepared);
}

/*  Returns until when a try that is sent now keeps its connection from being replaced. A new one
 *  may lead to another node, which must not get a `leave`, or a write that the first can begin. */
static uint64_t s_pin_ms (const dispatcher_t *self, const dispatch_t *job, const request_t *request,
                          uint64_t now_ms)
{
    bool only_asks = bytes_equal (request->op, bytes_text ("ping")) ||
                     bytes_equal (request->op, bytes_text ("status"));
    bool is_for_node = !self->client->service && !failover_is_for_any_member (request);
    if ((is_for_node && !only_asks) || (job->request.plain && !HAS (request, request, until)))
        return s_deadline (self, job);
    return MAX (job->try.kept_until_ms, now_ms + job->try.queued_bytes / SLOW_BYTES_A_MS);
}

/*  Sends the first held try of a link, whose request is given. Returns whether it has left the
 *  queue. */
static bool s_send (dispatcher_t *self, dispatch_t *job, request_t *request, uint64_t now_us)
{
    uint64_t now_ms = now_us / 1000;
    link_t *link = &self->client->links[job->link];
    try_queue_t *tries = s_try_queue (self, job);
    if (tries->connection_id == 0 || tries->connection_id != link_connection_id (link) ||
        (link_pollfd (link).events & POLLOUT) || health_check_is_replacing (link) ||
        !s_may_carry (self, link, now_ms))
        return false;
    if (!dispatch_encode (job, self->client, request, try_queue_bytes_ahead (tries, job), now_ms,
                          s_deadline (self, job), &self->buffer))
        return false;
    if (self->buffer.size == 0) {
        s_end_try (self, job, DISPATCH_ENDED);
        return true;
    }
    if (link_submit (link, buffer_view (&self->buffer)))
        return false;
    health_check_take_handshake (self->client, link, now_ms);
    link->watch.pinned_until_ms =
        MAX (link->watch.pinned_until_ms, s_pin_ms (self, job, request, now_ms));
    self->client->traffic.resends += job->sent;
    job->sent = true;
    job->try.sent_us = now_us;
    job->try.id = self->client->id;
    job->try.began_ms = now_ms;
    self->expiry_ms = MIN (self->expiry_ms, s_flying_expiry_ms (self, job));
    uint64_t ping_ms =
        now_ms + MIN (job->try.limits.silent_ms, TRY_SILENT_MS) / HEALTH_CHECK_PING_SHARE;
    self->expiry_ms = MIN (self->expiry_ms, ping_ms); /* No ping or probe is due earlier. */
    tries->flying_count++;
    s_move (self, job, DISPATCH_FLYING);
    return true;
}

/*  Does the client's background work for a blocking call, whose tries are on these links. Returns
 *  true while that work goes on. */
static bool s_tend_beside (dispatcher_t *self, size_t link, uint64_t now_ms)
{
    const dispatch_t *hedged = TAILQ_FIRST (&self->hedges);
    size_t index = (size_t) (self->links - self->client->links);
    failover_read (self->client, link, hedged ? hedged->hedged.link : SIZE_MAX, now_ms);
    bool busy = failover_tend (self->client, SIZE_MAX, now_ms);
    self->links = &self->client->links[index];
    return busy;
}

/*  Returns true if an increment has its ticket, but so little time that sending it would only turn
 *  a clean failure into `unknown`. The job then gets that error, unless a node has refused it. */
static bool s_refuses_late_increment (const dispatcher_t *self, dispatch_t *job, uint64_t now_ms)
{
    if (job->counter.ticket.size == 0 || job->in_doubt)
        return false;
    uint64_t silent_ms = try_limits_of (job->try_timeout_ms, TRY_ONCE, 0, 0).silent_ms;
    bool late = now_ms + MIN (DISPATCH_LEFT_MS, silent_ms / 2) >= s_deadline (self, job);
    if (late && !job->message)
        dispatch_refuse (job, CW_TIMEOUT, REASON_NONE, COUNTER_LATE);
    return late;
}

/*  Begins a try of each ready job that the window has room for. */
static void s_dispatch (dispatcher_t *self)
{
    dispatch_t *job;
    while ((job = s_first_ready (self))) {
        uint64_t now_us = clock_now_us (), now_ms = now_us / 1000;
        bool failed = self->blocking ? job->message != NULL : job->status != CW_NO_NODE;
        uint64_t left_ms = failed && job->hedged.id == 0
                               ? MIN (DISPATCH_LEFT_MS, job->try.limits.silent_ms / 2)
                               : 0;
        if (dispatch_withdraws (job) || s_refuses_late_increment (self, job, now_ms) ||
            now_ms + left_ms >= s_deadline (self, job)) {
            s_move (self, job, DISPATCH_ENDED);
            continue;
        }
        if (!s_has_room (self, job))
            return;
        request_t *request = s_prepare (self, job);
        if (s_refuses_late_increment (self, job, now_ms)) { /* Its ticket is from the cache. */
            s_move (self, job, DISPATCH_ENDED);
            continue;
        }
        if (self->blocking) {
            if (s_tend_beside (self, SIZE_MAX, now_ms))
                self->look_ms = MIN (self->look_ms, now_ms + CONNECT_LOOK_MS);
            dispatch_route (job, self->client, &self->prepared->call, now_ms);
            self->links = &self->client->links[job->link];
            self->skips_cluster_check = job->skips_cluster_check;
            try_queue_open (self->try_queues, self->links, now_us);
        } else
            dispatch_choose (job, self->client, request, self->options.connections > 0, self->count,
                             MIN (self->count, self->owners_end), now_ms);
        if (counter_drops_ticket (&job->counter, &self->client->links[job->link], now_ms)) {
            job->tries = 0;
            continue;
        }
        uint64_t reply_bytes = job->request.write || job->counter.needed ? 0 : self->answer_bytes;
        uint64_t bytes =
            data_value_bytes (request) + request->context.size + job->coming_bytes + reply_bytes;
        dispatch_begin_try (job, self->client, (uint32_t) bytes, now_ms);
        self->tries++;
        self->bytes += job->try.bytes;
        s_move (self, job, DISPATCH_HELD);
        if (job != TAILQ_FIRST (s_queue (self, job)) || !s_send (self, job, request, now_us))
            self->look_ms = 0;
    }
}

void dispatcher_start (dispatcher_t *self, dispatch_t *job)
{
    uint64_t now_ms = clock_now_ms ();
    dispatch_begin (job, self->client, self->nodes, self->options.persists, now_ms);
    s_note_progress (self, now_ms);
    self->pending++;
    job->pace = self->options.batch ? PACE_BEGUN : job->pace;
    s_move (self, job, job->pace == PACE_YIELDS ? DISPATCH_WAITING : DISPATCH_READY);
    s_dispatch (self);
}

/* ---- replies ---- */

/*  Ends a try after which the job sends a different request, such as the increment after its
 *  ticket. The job goes to the head of the queue, so that a ticket is used while it is fresh. */
static void s_go_on (dispatcher_t *self, dispatch_t *job)
{
    s_drop_hedged (self, job);
    job->sent = false;
    job->tries = 0;
    if (job->status == CW_NO_NODE)
        job->status = CW_TIMEOUT;
    s_end_try (self, job, DISPATCH_READY);
    TAILQ_REMOVE (&self->ready, job, queue);
    TAILQ_INSERT_HEAD (&self->ready, job, queue);
}

/*  Handles the reply to a try. Returns whether the job has ended. */
static bool s_answered (dispatcher_t *self, dispatch_t *job, const write_reply_t *head,
                        bytes_t reply)
{
    try_queue_t *tries = s_try_queue (self, job);
    link_t *link = &self->client->links[job->link];
    link->answered_us = clock_now_us ();
    uint64_t now_ms = link->answered_us / 1000;
    try_queue_take_reply (tries, link, job, head, now_ms);
    node_health_observe (&link->health, SEEN_LIFE, now_ms);
    if (head->clock > 0)
        link_set_clock (link, head->clock, job->try.began_ms, now_ms);
    if (!self->blocking) /* In a blocking call, `prepared` still holds the request. */
        s_prepare (self, job);
    cw_status_t status = call_read (&self->prepared->call, head, reply, self->message);
    s_adapt_window (self, job, status, now_ms);
    if (counter_take (&job->counter, self->client, job->link, self->prepared, status, head->ticket,
                      job->in_doubt, job->try.began_ms)) {
        s_go_on (self, job);
        return false;
    }
    bool ends = dispatch_take_reply (job, self->client, status, head, reply, self->message);
    if (status == CW_OK || status == CW_NOT_FOUND) {
        if (self->options.bulk && head->clock > 0) {
            owners_learn (self->client, job->link, now_ms);
            owners_choose_usual (self->client, now_ms);
        }
        if (!job->request.write)
            self->answer_bytes = (3 * self->answer_bytes + reply.size) / 4;
        self->pause_ms = PAUSE_MS;
    }
    if (ends || self->prepared->call.is_void) {
        s_note_progress (self, now_ms);
        s_end_try (self, job, DISPATCH_ENDED);
    } else
        s_fail_try (self, job, retry_after_refusal (job, self->client, now_ms), now_ms);
    return job->state == DISPATCH_ENDED;
}

/*  Reads one message of a link. If that ends a job, `outcome` gets the reply. */
static void s_receive (dispatcher_t *self, size_t index, dispatch_outcome_t *outcome)
{
    link_t *link = &self->links[index];
    const dispatch_t *hedged = self->blocking ? TAILQ_FIRST (&self->hedges) : NULL;
    bytes_t reply;
    write_reply_t head; /* has all fields that replies share */
    int got = link_receive (link, &reply);
    if (got == 0)
        health_check_take_bytes (link, self->woke_ms);
    if (got == 0 && hedged) {
        link = &self->client->links[hedged->hedged.link];
        got = link_receive (link, &reply);
    }
    self->try_queues[index].readable = got != 0;
    if (got <= 0 || codec_decode (&write_reply_schema, reply, &head, NULL)) {
        self->client->traffic.refused += got != 0;
        return;
    }
    health_check_take_message (self->client, link, self->woke_ms);
    uint64_t id = link_read_id (head.id);
    dispatch_t *job = try_queue_find (&self->try_queues[index], id);
    if (!job || job->try.id != id)
        job = s_take_hedged (self, link, &head);
    if (job && s_answered (self, job, &head, reply))
        *outcome = (dispatch_outcome_t){.reply = reply, .context = head.context};
    else if (!job) {
        try_queue_take_other_reply (&self->try_queues[index], link, &head, self->woke_ms);
        discovery_take (self->client, link, reply);
    }
    codec_clear (&write_reply_schema, &head);
}

/* ---- time-outs and connections ---- */

/*  Gives up all held tries of a link that may not carry them. */
static void s_fail_held (dispatcher_t *self, try_queue_t *tries)
{
    uint64_t now_ms = self->woke_ms;
    for (dispatch_t *job = TAILQ_FIRST (&tries->held), *after; job; job = after) {
        after = TAILQ_NEXT (job, queue);
        s_fail_try (self, job, retry_after_no_connection (job, self->client, now_ms), now_ms);
    }
}

/*  Gives up the held tries of a link whose time is over. */
static void s_expire_held (dispatcher_t *self, try_queue_t *tries)
{
    uint64_t now_ms = self->woke_ms;
    for (dispatch_t *job = TAILQ_FIRST (&tries->held), *after; job; job = after) {
        after = TAILQ_NEXT (job, queue);
        uint64_t expiry_ms = s_held_expiry_ms (self, job);
        if (expiry_ms > now_ms)
            self->expiry_ms = MIN (self->expiry_ms, expiry_ms);
        else if (tries->connection_id == 0)
            s_fail_try (self, job, retry_after_no_connection (job, self->client, now_ms), now_ms);
        else
            s_fail_try (self, job, retry_after_held_timeout (job, self->client, now_ms), now_ms);
    }
}

/*  Gives up all flying tries of a link whose connection has ended. */
static void s_break_flying (dispatcher_t *self, try_queue_t *tries)
{
    uint64_t now_ms = self->woke_ms;
    for (dispatch_t *job = TAILQ_FIRST (&tries->flying), *after; job; job = after) {
        after = TAILQ_NEXT (job, queue);
        if (self->options.batch) /* As many tries could break its next connection too. */
            s_adapt_window (self, job, CW_NO_NODE, now_ms);
        s_fail_try (self, job, retry_after_break (job, self->client, now_ms), now_ms);
    }
}

/*  Hedges or gives up the flying tries of a link that are due for it. */
static void s_expire_flying (dispatcher_t *self, try_queue_t *tries)
{
    uint64_t now_ms = self->woke_ms;
    for (dispatch_t *job = TAILQ_FIRST (&tries->flying), *after; job; job = after) {
        after = TAILQ_NEXT (job, queue);
        uint64_t expiry_ms = s_flying_expiry_ms (self, job);
        uint64_t due_ms = MIN (expiry_ms, try_queue_hedge_ms (job, self->client));
        if (due_ms > now_ms) {
            self->expiry_ms = MIN (self->expiry_ms, due_ms);
            continue;
        }
        if (!dispatch_leaves_ready_link (job, self->client, now_ms))
            s_adapt_window (self, job, CW_TIMEOUT, now_ms);
        if (expiry_ms > now_ms)
            s_hedge (self, job);
        else if (tries->connection_id == 0)
            s_fail_try (self, job, retry_after_break (job, self->client, now_ms), now_ms);
        else
            s_fail_try (self, job, retry_after_flying_timeout (job, self->client, now_ms), now_ms);
    }
}

/*  Advances a link's connection, and sends the tries that it holds. While the client `searches`, it
 *  closes no link to a member. */
static void s_tend (dispatcher_t *self, try_queue_t *tries, link_t *link, bool searches)
{
    if (tries->connection_id != link_connection_id (link)) {
        s_break_flying (self, tries);
        if (self->blocking && link != self->links)
            return; /* The call is back at its earlier try. */
    }
    bool given = s_is_given (self, link);
    if (!given && !self->blocking && !searches && TAILQ_EMPTY (&tries->held) &&
        tries->flying_count == 0)
        owners_tend (self->client, link, self->woke_ms);
    bool wanted = self->blocking || (given && self->options.connections) ||
                  !TAILQ_EMPTY (&tries->held) || link_pollfd (link).fd >= 0 ||
                  (given && self->client->discovers_eagerly && self->client->members.learn_ms == 0);
    tries->connection_id = wanted && link_connected (link) ? link_connection_id (link) : 0;
    health_check_take_handshake (self->client, link, self->woke_ms);
    bool waits = wanted && !s_may_carry (self, link, self->woke_ms);
    tries->unverified = waits && (!given || cluster_check_rejects (self->client, link));
    if (waits && self->pending > 0)
        self->look_ms = MIN (self->look_ms, self->woke_ms + CONNECT_LOOK_MS);
    for (dispatch_t *job; (job = TAILQ_FIRST (&tries->held));) {
        uint64_t now_us = clock_now_us ();
        if (dispatch_withdraws (job) || now_us / 1000 >= s_deadline (self, job) ||
            !s_send (self, job, s_prepare (self, job), now_us))
            break;
    }
    if (tries->readable || tries->connection_id != link_connection_id (link))
        self->look_ms = 0;
}

/*  Adopts a new ring, and watches the links that the client has gained. */
static void s_follow_ring (dispatcher_t *self)
{
    direct_routing_take (self->client, MAX (self->count, self->client->given));
    self->links = self->client->links;
    for (; self->count < MIN (self->client->count, self->max_count); self->count++) {
        try_queue_open (&self->try_queues[self->count], &self->links[self->count], clock_now_us ());
        self->try_queues[self->count].readable = true; /* A reply may be buffered already. */
    }
}

static void s_end_iteration (dispatcher_t *self)
{
    cw_client_t *client = self->client;
    bool busy = self->blocking
                    ? s_tend_beside (self, (size_t) (self->links - client->links), self->woke_ms)
                    : failover_tend (client, self->max_count, self->woke_ms);
    bool due = self->woke_ms >= self->expiry_ms;
    bool searches = client->members.needed || client->check.began_ms > 0 ||
                    self->woke_ms <= client->members.search_until_ms;
    self->look_ms = busy && self->pending > 0 ? self->woke_ms + CONNECT_LOOK_MS : UINT64_MAX;
    self->visited = SIZE_MAX;
    if (!self->blocking)
        s_follow_ring (self);
    if (due)
        self->expiry_ms = UINT64_MAX;
    try_queue_watch (self->try_queues, self->links, self->count, self->client, self->woke_ms,
                     &self->expiry_ms);
    for (size_t i = 0; i < self->count; i++) {
        try_queue_t *tries = &self->try_queues[i];
        s_tend (self, tries, &self->links[i], searches);
        if (s_is_barred (self, &self->links[i]))
            s_fail_held (self, tries);
        else
            s_expire_held (self, tries);
        /* Another node may have become better than an unresponsive one. */
        if (due || node_health_is_unresponsive (&self->links[i].health))
            s_expire_flying (self, tries);
    }
    if (self->woke_ms >= self->resume_ms || self->stopped) {
        self->resume_ms = UINT64_MAX;
        for (dispatch_t *job = TAILQ_FIRST (&self->paused), *after; job; job = after) {
            after = TAILQ_NEXT (job, queue);
            if (job->resume_ms <= self->woke_ms)
                s_move (self, job, DISPATCH_READY);
            else
                self->resume_ms = MIN (self->resume_ms, job->resume_ms);
        }
        self->pause_ms = MIN (2 * self->pause_ms, PAUSE_MS_MAX);
    }
}

/* ---- the loop ---- */

/*  Ends a request. Returns false if its job goes on, with more time or another request. */
static bool s_conclude (dispatcher_t *self, dispatch_t *job, dispatch_outcome_t *outcome)
{
    bool good = job->status == CW_OK || job->status == CW_NOT_FOUND;
    s_drop_hedged (self, job);
    if (!good && !call_settles (job->status, job->request.write)) {
        uint64_t now_ms = clock_now_ms ();
        dispatch_note_stall (job, self->client, now_ms);
        if (dispatch_extend (job, now_ms)) {
            s_plan_pause (self, job, clock_now_ms ());
            s_move (self, job, DISPATCH_PAUSED);
            return false;
        }
    }
    outcome->status = dispatch_conclude (job, self->client, self->message);
    outcome->message = self->message;
    outcome->decoded = good && self->prepared->call.schema ? self->prepared : NULL;
    TAILQ_REMOVE (&self->ended, job, queue);
    int pause_ms = job->replace ? replace_take (job->replace, &outcome->status, job->absence,
                                                &outcome->decoded, self->message)
                                : -1;
    if (pause_ms < 0) {
        outcome->reason = reason_for (job->reason, (status_t) outcome->status);
        self->pending--;
        return true;
    }
    uint64_t due_ms = clock_now_ms () + (uint64_t) pause_ms;
    dispatch_begin (job, self->client, self->nodes, self->options.persists, due_ms);
    job->resume_ms = due_ms;
    if (pause_ms > 0)
        self->resume_ms = MIN (self->resume_ms, due_ms);
    s_move (self, job, pause_ms > 0 ? DISPATCH_PAUSED : DISPATCH_READY);
    return false;
}

/*  A message is read only while no job has ended, so its job is the first to be returned. */
static dispatch_t *s_next_ended (dispatcher_t *self, dispatch_outcome_t *outcome)
{
    *outcome = (dispatch_outcome_t){0};
    while (!outcome->reply.data) {
        s_dispatch (self);
        if (!TAILQ_EMPTY (&self->ended))
            break;
        if (self->visited > self->count)
            return NULL;
        try_queue_t *tries = &self->try_queues[self->visited];
        if (self->visited < self->count && tries->readable && tries->reads-- > 0)
            s_receive (self, self->visited, outcome);
        else if (self->visited++ == self->count)
            s_end_iteration (self);
    }
    return TAILQ_FIRST (&self->ended);
}

dispatch_t *dispatcher_next (dispatcher_t *self, dispatch_outcome_t *outcome)
{
    dispatch_t *job;
    do
        job = s_next_ended (self, outcome);
    while (job && !s_conclude (self, job, outcome));
    return job;
}

size_t dispatcher_max_items (const dispatcher_t *self)
{
    return self->max_count;
}

size_t dispatcher_poll (const dispatcher_t *self, struct pollfd *items)
{
    for (size_t i = 0; i < self->count; i++)
        items[i] = link_pollfd (&self->links[i]);
    return self->count;
}

uint64_t dispatcher_due_ms (const dispatcher_t *self)
{
    if (self->visited <= self->count || !TAILQ_EMPTY (&self->ended))
        return 0;
    const dispatch_t *ready = TAILQ_FIRST (&self->ready);
    uint64_t due_ms = ready ? s_deadline (self, ready) : UINT64_MAX;
    return MIN (MIN (due_ms, self->look_ms), MIN (self->expiry_ms, self->resume_ms));
}

void dispatcher_wake (dispatcher_t *self, const struct pollfd *items)
{
    self->woke_ms = clock_now_ms ();
    self->visited = 0;
    for (size_t i = 0; i < self->count; i++) {
        try_queue_t *tries = &self->try_queues[i];
        /* Before a time-out all links are read: this process may have stalled since its poll. */
        tries->readable |= items[i].revents != 0 || self->woke_ms >= self->expiry_ms;
        tries->reads = tries->flying_count + READ_COUNT;
        if ((items[i].revents & POLLOUT) && self->links[i].zmtp)
            zmtp_process (self->links[i].zmtp);
    }
}

void dispatcher_wait (dispatcher_t *self, uint64_t until_us)
{
    uint64_t now_us = clock_now_us (), due_ms = dispatcher_due_ms (self);
    until_us = MIN (until_us, MIN (due_ms, UINT64_MAX / 1000) * 1000);
    uint64_t wait_us = until_us > now_us ? until_us - now_us : 0;
    const struct timespec wait = {.tv_sec = (time_t) (wait_us / 1000000),
                                  .tv_nsec = (long) (wait_us % 1000000) * 1000};
    ppoll (self->items, dispatcher_poll (self, self->items), &wait, NULL);
    dispatcher_wake (self, self->items);
}

void dispatcher_cork (dispatcher_t *self, bool corked)
{
    for (size_t i = 0; i < self->count; i++) {
        link_cork (&self->links[i], corked);
        if (self->try_queues[i].connection_id != link_connection_id (&self->links[i]))
            self->look_ms = 0;
    }
}

size_t dispatcher_pending (const dispatcher_t *self)
{
    return self->pending;
}

void dispatcher_stop (dispatcher_t *self)
{
    self->stopped = true;
    self->expiry_ms = 0;
}

/* ---- creation and destruction ---- */

/*  After a fork, this gives the child its own connections. */
static void s_resume_client (cw_client_t *client)
{
    pid_t process = process_id ();
    if (process == client->process)
        return;
    client->process = process;
    client->check.began_ms = 0;
    for (size_t i = 0; i < client->count; i++)
        if (client->links[i].zmtp) {
            link_close (&client->links[i]);
            link_open (&client->links[i]); /* cannot fail: the endpoint was accepted earlier */
        }
}

static void s_init (dispatcher_t *self, cw_client_t *client, const dispatcher_options_t *options)
{
    s_resume_client (client);
    self->client = client;
    self->options = *options;
    self->nodes = client->given;
    window_init (&self->window, options->batch ? BATCH_COUNT : WINDOW_COUNT);
    self->answer_bytes = ANSWER_BYTES;
    self->pause_ms = PAUSE_MS;
    self->expiry_ms = self->resume_ms = UINT64_MAX;
    self->look_ms =
        options->connections || (client->discovers_eagerly && !self->blocking) ? 0 : UINT64_MAX;
    buffer_init (&self->buffer, LIMIT_PEER_FRAME_BYTES);
    TAILQ_INIT (&self->waiting);
    TAILQ_INIT (&self->ready);
    TAILQ_INIT (&self->paused);
    TAILQ_INIT (&self->ended);
    TAILQ_INIT (&self->hedges);
    self->visited = SIZE_MAX;
}

dispatcher_t *dispatcher_new (cw_client_t *client, const dispatcher_options_t *options)
{
    dispatcher_t *self = memory_new (1, sizeof *self);
    s_init (self, client, options);
    call_add_links (client, options->connections);
    client->checks_health = options->bulk;
    if (client->checks_health && client->service)
        atomic_store (&client->health_table->is_checked, true);
    size_t max = (size_t) sysconf (_SC_OPEN_MAX) / 4;
    size_t members =
        options->bulk && !options->owners ? FEW_MEMBERS_COUNT : DIRECTORY_ENTRIES_COUNT;
    self->owners_end = client->given + MIN (options->owners, max);
    self->max_count = MAX (self->owners_end, client->given + MIN (members, max));
    failover_read (client, SIZE_MAX, SIZE_MAX, clock_now_ms ());
    failover_tend (client, self->max_count, clock_now_ms ());
    self->prepared = memory_new (1, sizeof *self->prepared);
    self->message = memory_new (CALL_MESSAGE_CHARS, 1);
    self->items = memory_new (self->max_count, sizeof *self->items);
    self->try_queues = memory_new (self->max_count, sizeof *self->try_queues);
    s_follow_ring (self);
    return self;
}

void dispatcher_destroy (dispatcher_t **self_p)
{
    dispatcher_t *self = *self_p;
    if (!self)
        return;
    assert (self->pending == 0);
    buffer_clear (&self->buffer);
    free (self->try_queues);
    free (self->items);
    free (self->prepared);
    free (self->message);
    free (self);
    *self_p = NULL;
}

/* ---- a blocking call ---- */

/*  A blocking call mostly watches one link. It then waits in recv, which saves a system call. */
static void s_await (const dispatcher_t *self, const dispatch_t *job, uint64_t wait_ms)
{
    if (!self->links->zmtp) /* The link has passed to another member. */
        link_open (self->links);
    if (job->hedged.id == 0) {
        channel_wait (zmtp_channel (self->links->zmtp), wait_ms);
        return;
    }
    struct pollfd items[] = {link_pollfd (self->links),
                             link_pollfd (&self->client->links[job->hedged.link])};
    items[1].events = POLLIN;
    poll (items, 2, (int) wait_ms);
    channel_wait (zmtp_channel (self->links->zmtp), 0);
}

cw_status_t dispatcher_call (cw_client_t *client, call_t *call)
{
    try_queue_t tries;
    data_request_t prepared;
    dispatcher_t self = {.prepared = &prepared,
                         .message = client->error,
                         .links = client->links,
                         .try_queues = &tries,
                         .items = &(struct pollfd){.revents = POLLIN},
                         .count = 1,
                         .blocking = true};
    dispatch_t job = {.replace = call->replace, .before_write = call->absence != NULL};
    job.timeout_ms = (uint32_t) (call->timeout_ms > 0 ? call->timeout_ms : client->timeout_ms);
    dispatch_outcome_t outcome;
    s_init (&self, client, &(dispatcher_options_t){.argument = call});
    dispatcher_start (&self, &job);
    while (!dispatcher_next (&self, &outcome)) {
        uint64_t now_ms = clock_now_ms (),
                 due_ms = MIN (dispatcher_due_ms (&self), job.deadline_ms);
        s_await (&self, &job, due_ms > now_ms ? due_ms - now_ms : 0);
        dispatcher_wake (&self, self.items);
    }
    if (outcome.status == CW_OVERLOADED)
        poll (NULL, 0, (int) retry_rest_ms (&job, client, clock_now_ms ()));
    buffer_clear (&self.buffer);
    call->frame = outcome.decoded ? outcome.decoded->call.frame : (bytes_t){0};
    client->reason = outcome.reason;
    if (call->absence)
        *call->absence = job.absence;
    if (outcome.status == CW_NOT_FOUND)
        data_say_missing (client, false);
    return outcome.status;
}
