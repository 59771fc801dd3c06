/*  job_flow.c - moves a dispatcher's jobs between its queues, and keeps the window and the hedges
 *  in step with that. */
#include <assert.h>

#include "dispatcher_state.h"
#include "messages/minmax.h"

try_queue_t *job_flow_tries (const dispatcher_t *self, const dispatch_t *job)
{
    return &self->try_queues[job->link];
}

queue_t *job_flow_queue (dispatcher_t *self, const dispatch_t *job)
{
    switch (job->state) {
    case DISPATCH_WAITING: return &job->group->waiting;
    case DISPATCH_READY: return &job->group->ready;
    case DISPATCH_HELD: return &job_flow_tries (self, job)->held;
    case DISPATCH_FLYING: return &job_flow_tries (self, job)->flying;
    case DISPATCH_PAUSED: return &self->paused;
    case DISPATCH_ENDED: return &self->ended;
    case DISPATCH_NEW: break;
    }
    return NULL;
}

void job_flow_move (dispatcher_t *self, dispatch_t *job, dispatch_state_t state)
{
    queue_t *from = job_flow_queue (self, job);
    if (from)
        TAILQ_REMOVE (from, job, queue);
    dispatch_enter (job, state);
    queue_t *to = job_flow_queue (self, job);
    TAILQ_INSERT_TAIL (to, job, queue);
    if (state == DISPATCH_READY && job->single) /* It may wait for room behind more patient jobs. */
        self->expiry_ms = MIN_OF (self->expiry_ms, job->deadline_ms);
}

uint64_t job_flow_deadline_ms (const dispatcher_t *self, const dispatch_t *job)
{
    return self->stopped ? 0 : MAX_OF (job->deadline_ms, job->group->batch_ms);
}

uint64_t job_flow_flying_expiry_ms (const dispatcher_t *self, const dispatch_t *job)
{
    if (self->stopped)
        return job->request.write && !self->aborted ? job->try.until_ms : 0;
    uint64_t expiry_ms =
        try_queue_flying_expiry_ms (job_flow_tries (self, job), job, self->client, self->woke_ms);
    return MIN_OF (expiry_ms, job_flow_deadline_ms (self, job));
}

void job_flow_note_progress (dispatcher_t *self, const dispatch_t *job, uint64_t now_ms)
{
    if (job->group->options.batch)
        job->group->batch_ms = now_ms + (uint64_t) self->client->timeout_ms;
}

void job_flow_end_try (dispatcher_t *self, dispatch_t *job, dispatch_state_t next)
{
    assert (job->state == DISPATCH_HELD || job->state == DISPATCH_FLYING);
    try_queue_t *tries = job_flow_tries (self, job);
    if (job->state == DISPATCH_FLYING)
        tries->flying_count--;
    link_t *link = &self->client->links[job->link];
    bool may_land =
        job->request.plain && job->in_doubt && link_clock (link, 1) == 0; /* no `until` */
    if (tries->flying_count == 0 && !may_land)
        link->watch.pinned_until_ms = 0;
    job->group->tries--;
    job->group->bytes -= job->try.bytes;
    job_flow_move (self, job, next);
}

void job_flow_plan_pause (dispatcher_t *self, dispatch_t *job, uint64_t now_ms)
{
    uint64_t pause_ms = MAX_OF (self->pause_ms, retry_rest_ms (job, self->client, now_ms));
    self->resume_ms =
        MIN_OF (self->resume_ms, MIN_OF (now_ms + pause_ms, job_flow_deadline_ms (self, job)));
    job->resume_ms = 0;
}

/* ---- the window ---- */

bool job_flow_has_room (const dispatch_t *job)
{
    const dispatch_group_t *group = job->group;
    return job->pace < PACE_BEGUN ||
           window_has_room (&group->window, window_places (group->tries, group->bytes));
}

dispatch_t *job_flow_first_ready (dispatcher_t *self, dispatch_group_t *group)
{
    dispatch_t *job = TAILQ_FIRST (&group->waiting);
    if (job && TAILQ_EMPTY (&group->ready) && (self->stopped || job_flow_has_room (job))) {
        job->deadline_ms = clock_now_ms () + job->timeout_ms;
        job_flow_move (self, job, DISPATCH_READY);
    }
    return TAILQ_FIRST (&group->ready);
}

void job_flow_adapt_window (const dispatch_t *job, cw_status_t status, uint64_t now_ms)
{
    dispatch_group_t *group = job->group;
    if (job->pace < PACE_BEGUN)
        return;
    uint32_t usual_ms = job->try.limits.silent_ms + job->try.limits.upload_ms;
    const window_sample_t sample = {.began_ms = job->try.began_ms,
                                    .ended_ms = MAX_OF (now_ms, job->try.began_ms),
                                    .limit_ms = job->request.prefers_first_owner
                                                    ? job->try_timeout_ms
                                                    : MIN_OF (usual_ms, job->try_timeout_ms / 2),
                                    .flying = window_places (group->tries, group->bytes),
                                    .bytes = job->try.bytes,
                                    .write = job->request.write};
    if (status == CW_OVERLOADED || status == CW_NO_NODE)
        window_take (&group->window, WINDOW_REFUSAL, &sample);
    else if (status == CW_TIMEOUT || status == CW_UNKNOWN)
        window_take (&group->window, WINDOW_TIMEOUT, &sample);
    else if ((status != CW_OK && status != CW_NOT_FOUND) ||
             window_places (1, job->coming_bytes) > 1)
        return; /* A read says nothing of the room for the large write after it. */
    else if (job->pace == PACE_YIELDS &&
             job->request.key.size > 0) /* A listing is slow by itself. */
        window_take (&group->window, WINDOW_DELAY, &sample);
    else
        window_take (&group->window, WINDOW_SUCCESS, &sample);
}

/* ---- hedges ---- */

void job_flow_hedge (dispatcher_t *self, dispatch_t *job)
{
    dispatch_hedge (job, self->client);
    TAILQ_INSERT_TAIL (&self->hedges, job, hedges);
    job_flow_end_try (self, job, DISPATCH_READY);
}

void job_flow_drop_hedged (dispatcher_t *self, dispatch_t *job)
{
    if (job->hedged.id != 0)
        TAILQ_REMOVE (&self->hedges, job, hedges);
    job->hedged.id = 0;
}

/*  Gives up the later try of a hedged read, and lets the earlier one fly again. */
static void s_unhedge (dispatcher_t *self, dispatch_t *job)
{
    if (job->state != DISPATCH_READY)
        job_flow_end_try (self, job, DISPATCH_READY);
    TAILQ_REMOVE (&job->group->ready, job, queue);
    TAILQ_REMOVE (&self->hedges, job, hedges);
    dispatch_unhedge (job, self->client, self->woke_ms);
    dispatch_enter (job, DISPATCH_FLYING);
    try_queue_t *tries = job_flow_tries (self, job);
    dispatch_t *later = try_queue_find (tries, job->try.id);
    if (later)
        TAILQ_INSERT_BEFORE (later, job, queue);
    else
        TAILQ_INSERT_TAIL (&tries->flying, job, queue);
    tries->flying_count++;
    job->group->tries++;
    job->group->bytes += job->try.bytes;
    self->expiry_ms = 0;
}

dispatch_t *job_flow_take_hedged (dispatcher_t *self, const link_t *link, const write_reply_t *head)
{
    dispatch_t *job = TAILQ_FIRST (&self->hedges);
    for (uint64_t id = link_read_id (head->id); job && job->hedged.id != id;)
        job = TAILQ_NEXT (job, hedges);
    if (!job || link != &self->client->links[job->hedged.link])
        return NULL;
    bool serves = bytes_equal (head->status, bytes_text ("ok")) ||
                  bytes_equal (head->status, bytes_text ("not_found"));
    (serves ? s_unhedge : job_flow_drop_hedged) (self, job);
    return serves ? job : NULL;
}

void job_flow_fail_try (dispatcher_t *self, dispatch_t *job, retry_step_t step, uint64_t now_ms)
{
    if (job->hedged.id != 0 && job->absence.level == ABSENCE_UNSAID &&
        job->hedged.connection_id == link_connection_id (&self->client->links[job->hedged.link])) {
        s_unhedge (self, job);
        return;
    }
    job_flow_drop_hedged (self, job);
    switch (step) {
    case RETRY_NOW: job_flow_end_try (self, job, DISPATCH_READY); break;
    case RETRY_NEVER: job_flow_end_try (self, job, DISPATCH_ENDED); break;
    case RETRY_AFTER_PAUSE:
        job_flow_plan_pause (self, job, now_ms);
        job_flow_end_try (self, job, DISPATCH_PAUSED);
        break;
    }
}
