/*  upkeep.c - the end of a dispatcher's iteration: connections, time-outs and pauses. */
#include <stdlib.h>

#include "client/mode.h"
#include "client/routing/cluster_check.h"
#include "client/routing/direct_routing.h"
#include "client/routing/failover.h"
#include "client/routing/health_check.h"
#include "client/routing/owners.h"
#include "dispatcher_state.h"
#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t PAUSE_MS_MAX = 320;
constexpr uint64_t SWEEP_MS = 10; /* between two walks through the jobs that wait for room */

/*  Returns true if the tries that wait for this link end at once. */
static bool s_is_barred (const dispatcher_t *self, const link_t *link)
{
    return link_status (link).is_denied ||
           (self->client->expected && cluster_check_rejects (self->client, link));
}

static uint64_t s_held_expiry_ms (const dispatcher_t *self, const dispatch_t *job)
{
    if (self->stopped)
        return 0;
    uint64_t expiry_ms =
        try_queue_held_expiry_ms (job_flow_tries (self, job), job, self->client, self->woke_ms);
    return MIN_OF (expiry_ms, job_flow_deadline_ms (self, job));
}

/*  Gives up all held tries of a link that may not carry them. */
static void s_fail_held (dispatcher_t *self, try_queue_t *tries)
{
    uint64_t now_ms = self->woke_ms;
    for (dispatch_t *job = TAILQ_FIRST (&tries->held), *after; job; job = after) {
        after = TAILQ_NEXT (job, queue);
        job_flow_fail_try (self, job, retry_after_no_connection (job, self->client, now_ms),
                           now_ms);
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
            self->expiry_ms = MIN_OF (self->expiry_ms, expiry_ms);
        else if (tries->connection_id == 0)
            job_flow_fail_try (self, job, retry_after_no_connection (job, self->client, now_ms),
                               now_ms);
        else
            job_flow_fail_try (self, job, retry_after_held_timeout (job, self->client, now_ms),
                               now_ms);
    }
}

/*  Gives up all flying tries of a link whose connection has ended. */
static void s_break_flying (dispatcher_t *self, try_queue_t *tries)
{
    uint64_t now_ms = self->woke_ms;
    for (dispatch_t *job = TAILQ_FIRST (&tries->flying), *after; job; job = after) {
        after = TAILQ_NEXT (job, queue);
        if (job->group->options.batch) /* As many tries could break its next connection too. */
            job_flow_adapt_window (job, CW_NO_NODE, now_ms);
        job_flow_fail_try (self, job, retry_after_break (job, self->client, now_ms), now_ms);
    }
}

/*  Hedges or gives up the flying tries of a link that are due for it. */
static void s_expire_flying (dispatcher_t *self, try_queue_t *tries)
{
    uint64_t now_ms = self->woke_ms;
    for (dispatch_t *job = TAILQ_FIRST (&tries->flying), *after; job; job = after) {
        after = TAILQ_NEXT (job, queue);
        uint64_t expiry_ms = job_flow_flying_expiry_ms (self, job);
        uint64_t due_ms = MIN_OF (expiry_ms, try_queue_hedge_ms (job, self->client));
        if (due_ms > now_ms) {
            self->expiry_ms = MIN_OF (self->expiry_ms, due_ms);
            continue;
        }
        if (!dispatch_leaves_ready_link (job, self->client, now_ms))
            job_flow_adapt_window (job, CW_TIMEOUT, now_ms);
        if (expiry_ms > now_ms)
            job_flow_hedge (self, job);
        else if (tries->connection_id == 0)
            job_flow_fail_try (self, job, retry_after_break (job, self->client, now_ms), now_ms);
        else
            job_flow_fail_try (self, job, retry_after_flying_timeout (job, self->client, now_ms),
                               now_ms);
    }
}

/*  Ends the single calls whose time is over while they wait for room in the window. */
static void s_expire_ready (dispatcher_t *self, dispatch_group_t *group)
{
    for (dispatch_t *job = TAILQ_FIRST (&group->ready), *after; job && job->single; job = after) {
        after = TAILQ_NEXT (job, queue);
        if (job->deadline_ms <= self->woke_ms)
            job_flow_move (self, job, DISPATCH_ENDED);
        else
            self->expiry_ms =
                MIN_OF (self->expiry_ms, MAX_OF (job->deadline_ms, self->woke_ms + SWEEP_MS));
    }
}

/*  Advances a link's connection, and sends the tries that it holds. While the client `searches`, it
 *  closes no link to a member. */
static void s_tend (dispatcher_t *self, try_queue_t *tries, link_t *link, bool searches)
{
    if (tries->connection_id != link_connection_id (link))
        s_break_flying (self, tries);
    const dispatch_t *first = TAILQ_FIRST (&tries->held);
    bool given = sender_is_given (self, link);
    if (!given && !searches && !first && tries->flying_count == 0)
        owners_tend (self->client, link, self->woke_ms);
    bool learns = client_discovers_eagerly (self->client) && self->client->members.learn_ms == 0;
    bool is_kept = given && !self->options.on_demand && (self->options.connections || learns);
    bool wanted = first || is_kept || link_pollfd (link).fd >= 0;
    tries->connection_id = wanted && link_connected (link) ? link_connection_id (link) : 0;
    health_check_take_handshake (self->client, link, self->woke_ms);
    bool waits = (self->options.on_demand ? first != NULL : wanted) &&
                 !sender_may_carry (self, link, first, self->woke_ms);
    tries->unverified = waits && (!given || cluster_check_rejects (self->client, link));
    if (waits && self->pending > 0)
        self->look_ms = MIN_OF (self->look_ms, self->woke_ms + CONNECT_LOOK_MS);
    for (dispatch_t *job; (job = TAILQ_FIRST (&tries->held));) {
        uint64_t now_us = clock_now_us ();
        if (dispatch_withdraws (job) || now_us / 1000 >= job_flow_deadline_ms (self, job) ||
            !sender_send (self, job, sender_prepare (self, job), now_us))
            break;
    }
    if (tries->readable || tries->connection_id != link_connection_id (link))
        self->look_ms = 0;
}

void upkeep_follow_ring (dispatcher_t *self)
{
    direct_routing_take (self->client);
    size_t count = MIN_OF (self->client->count, self->max_count);
    if (count <= self->count)
        return;
    try_queue_t *queues = memory_new (count, sizeof *queues);
    for (size_t i = 0; i < self->count; i++)
        try_queue_move (&queues[i], &self->try_queues[i]);
    for (; self->count < count; self->count++)
        try_queue_open (&queues[self->count], &self->client->links[self->count], clock_now_us ());
    free (self->try_queues);
    self->try_queues = queues;
    self->items = memory_resize (self->items, count, sizeof *self->items);
}

void upkeep_end_iteration (dispatcher_t *self)
{
    cw_client_t *client = self->client;
    bool busy = failover_tend (client, self->max_count, self->woke_ms);
    bool due = self->woke_ms >= self->expiry_ms;
    bool searches = client->members.needed || client->check.began_ms > 0 ||
                    self->woke_ms <= client->members.search_until_ms;
    self->look_ms = busy && self->pending > 0 ? self->woke_ms + CONNECT_LOOK_MS : UINT64_MAX;
    self->visited = SIZE_MAX;
    self->tended_ms = self->woke_ms;
    upkeep_follow_ring (self);
    if (due)
        self->expiry_ms = UINT64_MAX;
    for (auto its = LIST_FIRST (&self->groups); due && its; its = LIST_NEXT (its, link))
        s_expire_ready (self, its);
    try_queue_watch (self->try_queues, self->count, client, self->woke_ms, &self->expiry_ms);
    for (size_t i = 0; i < self->count; i++) {
        try_queue_t *tries = &self->try_queues[i];
        s_tend (self, tries, &client->links[i], searches);
        if (s_is_barred (self, &client->links[i]))
            s_fail_held (self, tries);
        else
            s_expire_held (self, tries);
        /* Another node may have become better than an unresponsive one. */
        if (due || node_health_is_unresponsive (&client->links[i].health))
            s_expire_flying (self, tries);
    }
    if (self->woke_ms >= self->resume_ms || self->stopped) {
        self->resume_ms = UINT64_MAX;
        for (dispatch_t *job = TAILQ_FIRST (&self->paused), *after; job; job = after) {
            after = TAILQ_NEXT (job, queue);
            if (job->resume_ms <= self->woke_ms || self->aborted)
                job_flow_move (self, job, DISPATCH_READY);
            else
                self->resume_ms = MIN_OF (self->resume_ms, job->resume_ms);
        }
        self->pause_ms = MIN_OF (2 * self->pause_ms, PAUSE_MS_MAX);
    }
}
