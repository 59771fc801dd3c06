/*  sender.c - begins a try of each ready job of a dispatcher, and sends it once its link allows. */

#include "client/mode.h"
#include "client/routing/cluster_check.h"
#include "client/routing/direct_routing.h"
#include "client/routing/failover.h"
#include "client/routing/health_check.h"
#include "messages/minmax.h"
#include "dispatcher_state.h"

/* No new connection cuts off an upload that is this quick. */
constexpr uint64_t SLOW_BYTES_A_MS = 50;

bool sender_is_given (const dispatcher_t *self, const link_t *link)
{
    return link < self->client->links + self->client->given;
}

bool sender_may_carry (dispatcher_t *self, link_t *link, const dispatch_t *job, uint64_t now_ms)
{
    cw_client_t *client = self->client;
    if (link_connection_id (link) == 0 || (job && job->skips_cluster_check))
        return link_connection_id (link) != 0;
    if (sender_is_given (self, link))
        cluster_check_greet (client, link);
    failover_learn (client, link, now_ms);
    return cluster_check_admits (client, link) ||
           (!sender_is_given (self, link) && client->routing &&
            direct_routing_admits (client, link));
}

request_t *sender_prepare (dispatcher_t *self, dispatch_t *job)
{
    job->group->options.prepare (job->group->options.argument, job, &self->prepared);
    self->prepared_job = job;
    return dispatch_prepare (job, self->client, &self->prepared);
}

/*  Returns until when a try that is sent now keeps its connection from being replaced. A new one
 *  may lead to another node, which must not get a `leave`, or a write that the first can begin. */
static uint64_t s_pin_ms (const dispatcher_t *self, const dispatch_t *job, const request_t *request,
                          uint64_t now_ms)
{
    bool only_asks = bytes_equal (request->op, bytes_text ("ping")) ||
                     bytes_equal (request->op, bytes_text ("status"));
    bool is_for_node = !client_is_service (self->client) && !failover_is_for_any_member (request);
    if ((is_for_node && !only_asks) || (job->request.plain && !HAS (request, request, until)))
        return job_flow_deadline_ms (self, job);
    return MAX_OF (job->try.kept_until_ms, now_ms + job->try.queued_bytes / SLOW_BYTES_A_MS);
}

bool sender_send (dispatcher_t *self, dispatch_t *job, request_t *request, uint64_t now_us)
{
    uint64_t now_ms = now_us / 1000;
    link_t *link = &self->client->links[job->link];
    try_queue_t *tries = job_flow_tries (self, job);
    if (tries->connection_id == 0 || tries->connection_id != link_connection_id (link) ||
        (link_pollfd (link).events & POLLOUT) || health_check_is_replacing (link) ||
        !sender_may_carry (self, link, job, now_ms))
        return false;
    if (!dispatch_encode (job, self->client, request, try_queue_bytes_ahead (tries, job), now_ms,
                          job_flow_deadline_ms (self, job), &self->buffer))
        return false;
    if (self->buffer.size == 0) {
        job_flow_end_try (self, job, DISPATCH_ENDED);
        return true;
    }
    if (link_submit (link, buffer_view (&self->buffer)))
        return false;
    health_check_take_handshake (self->client, link, now_ms);
    link->watch.pinned_until_ms =
        MAX_OF (link->watch.pinned_until_ms, s_pin_ms (self, job, request, now_ms));
    self->client->traffic.resends += job->sent;
    job->sent = true;
    job->sent_count++;
    job->try.sent_us = now_us;
    job->try.id = self->client->id;
    job->try.began_ms = now_ms;
    self->expiry_ms = MIN_OF (self->expiry_ms, job_flow_flying_expiry_ms (self, job));
    uint64_t ping_ms =
        now_ms + MIN_OF (job->try.limits.silent_ms, TRY_SILENT_MS) / HEALTH_CHECK_PING_SHARE;
    self->expiry_ms = MIN_OF (self->expiry_ms, ping_ms); /* No ping or probe is due earlier. */
    tries->flying_count++;
    job_flow_move (self, job, DISPATCH_FLYING);
    return true;
}

/*  Returns true if an increment has its ticket, but so little time that sending it would only turn
 *  a clean failure into `unknown`. The job then gets that error, unless a node has refused it. */
static bool s_refuses_late_increment (const dispatcher_t *self, dispatch_t *job, uint64_t now_ms)
{
    if (job->counter.ticket.size == 0 || job->in_doubt)
        return false;
    uint64_t silent_ms = try_limits_of (job->try_timeout_ms, TRY_ONCE, 0, 0).silent_ms;
    bool late =
        now_ms + MIN_OF (DISPATCH_LEFT_MS, silent_ms / 2) >= job_flow_deadline_ms (self, job);
    if (late && !job->message)
        dispatch_refuse (job, CW_TIMEOUT, REASON_NONE, COUNTER_LATE);
    return late;
}

static void s_begin_tries (dispatcher_t *self, dispatch_group_t *group)
{
    dispatch_t *job;
    while ((job = job_flow_first_ready (self, group))) {
        uint64_t now_us = clock_now_us (), now_ms = now_us / 1000;
        uint64_t left_ms = job->status != CW_NO_NODE && job->hedged.id == 0
                               ? MIN_OF (DISPATCH_LEFT_MS, job->try.limits.silent_ms / 2)
                               : 0;
        if (dispatch_withdraws (job) || s_refuses_late_increment (self, job, now_ms) ||
            now_ms + left_ms >= job_flow_deadline_ms (self, job)) {
            job_flow_move (self, job, DISPATCH_ENDED);
            continue;
        }
        if (!job_flow_has_room (job))
            return;
        request_t *request = sender_prepare (self, job);
        if (s_refuses_late_increment (self, job, now_ms)) { /* Its ticket is from the cache. */
            job_flow_move (self, job, DISPATCH_ENDED);
            continue;
        }
        dispatch_choose (job, self->client, request, self->options.connections > 0, self->count,
                         MIN_OF (self->count, self->owners_end), now_ms);
        link_t *link = &self->client->links[job->link];
        try_queue_t *tries = job_flow_tries (self, job);
        if (self->options.on_demand && tries->flying_count == 0 && TAILQ_EMPTY (&tries->held))
            try_queue_open (tries, link, now_us);
        if (counter_drops_ticket (&job->counter, link, now_ms))
            continue;
        uint64_t reply_bytes = job->request.write || job->counter.needed ? 0 : group->answer_bytes;
        uint64_t bytes =
            data_value_bytes (request) + request->context.size + job->coming_bytes + reply_bytes;
        dispatch_begin_try (job, self->client, (uint32_t) bytes, now_ms);
        group->tries++;
        group->bytes += job->try.bytes;
        job_flow_move (self, job, DISPATCH_HELD);
        if (job != TAILQ_FIRST (&tries->held) || !sender_send (self, job, request, now_us))
            self->look_ms = 0;
    }
}

void sender_begin_tries (dispatcher_t *self)
{
    for (dispatch_group_t *its = LIST_FIRST (&self->groups); its; its = LIST_NEXT (its, link))
        s_begin_tries (self, its);
}
