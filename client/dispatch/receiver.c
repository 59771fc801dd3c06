/*  receiver.c - reads the replies on a dispatcher's links, and gives each one to its job. */

#include "client/routing/discovery.h"
#include "client/routing/health_check.h"
#include "client/routing/owners.h"
#include "dispatcher_state.h"

/*  Ends a try after which the job sends a different request, such as the increment after its
 *  ticket. The job goes to the head of the queue, so that a ticket is used while it is fresh. */
static void s_go_on (dispatcher_t *self, dispatch_t *job)
{
    job_flow_drop_hedged (self, job);
    job->sent = false;
    job->tries = 0;
    if (job->status == CW_NO_NODE)
        job->status = CW_TIMEOUT;
    job_flow_end_try (self, job, DISPATCH_READY);
    TAILQ_REMOVE (&job->group->ready, job, queue);
    TAILQ_INSERT_HEAD (&job->group->ready, job, queue);
}

/*  Handles the reply to a try. Returns whether the job has ended. */
static bool s_answered (dispatcher_t *self, dispatch_t *job, const write_reply_t *head,
                        bytes_t reply)
{
    try_queue_t *tries = job_flow_tries (self, job);
    link_t *link = &self->client->links[job->link];
    link->answered_us = clock_now_us ();
    uint64_t now_ms = link->answered_us / 1000;
    try_queue_take_reply (tries, link, job, head, now_ms);
    node_health_observe (&link->health, SEEN_LIFE, now_ms);
    if (head->clock > 0)
        link_set_clock (link, head->clock, job->try.began_ms, now_ms);
    if (self->prepared_job != job)
        sender_prepare (self, job);
    cw_status_t status = call_read (&self->prepared.call, head, reply, self->message);
    job_flow_adapt_window (job, status, now_ms);
    if (counter_take (&job->counter, self->client, job->link, &self->prepared, status, head->ticket,
                      job->in_doubt, job->try.began_ms)) {
        s_go_on (self, job);
        return false;
    }
    bool ends = dispatch_take_reply (job, self->client, status, head, reply, self->message);
    if (status == CW_OK || status == CW_NOT_FOUND) {
        dispatch_group_t *group = job->group;
        if (head->clock > 0 && (group->options.bulk || (job->single && self->pending > 1)))
            owners_learn (self->client, job->link, group->options.bulk, now_ms);
        if (!job->request.write)
            group->answer_bytes = (3 * group->answer_bytes + reply.size) / 4;
        self->pause_ms = PAUSE_MS;
    }
    if (ends || self->prepared.call.is_void) {
        job_flow_note_progress (self, job, now_ms);
        job_flow_end_try (self, job, DISPATCH_ENDED);
    } else
        job_flow_fail_try (self, job, retry_after_refusal (job, self->client, now_ms), now_ms);
    return job->state == DISPATCH_ENDED;
}

void receiver_read (dispatcher_t *self, size_t index, dispatch_outcome_t *outcome)
{
    link_t *link = &self->client->links[index];
    try_queue_t *tries = &self->try_queues[index];
    bytes_t reply;
    write_reply_t head; /* has all fields that replies share */
    int got = link_receive (link, &reply);
    if (got == 0)
        health_check_take_bytes (link, self->woke_ms);
    tries->readable = got != 0;
    if (got <= 0 || codec_decode (&write_reply_schema, reply, &head, NULL)) {
        self->client->traffic.refused += got != 0;
        return;
    }
    health_check_take_message (self->client, link, self->woke_ms);
    uint64_t id = link_read_id (head.id);
    dispatch_t *job = try_queue_find (tries, id);
    if (!job || job->try.id != id)
        job = job_flow_take_hedged (self, link, &head);
    if (job && s_answered (self, job, &head, reply)) {
        *outcome = (dispatch_outcome_t){.reply = reply, .context = head.context};
        tries->readable = tries->flying_count > 0 || link_has_unread (link); /* saves a recv */
    } else if (!job) {
        try_queue_take_other_reply (tries, link, &head, self->woke_ms);
        discovery_take (self->client, link, reply);
    }
    codec_clear (&write_reply_schema, &head);
}
