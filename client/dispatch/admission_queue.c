/*  admission_queue.c - see admission_queue.h. */
#include "admission_queue.h"

#include <sys/param.h>

#include "client/routing/usual_node.h"

/*  If a job waits for this share of its time-out, the cause may be one slow node. */
#define MOVE_SHARE 8u

void admission_queue_init (admission_queue_t *self, size_t max)
{
    *self = (admission_queue_t){0};
    window_init (&self->window, max);
    TAILQ_INIT (&self->waiting);
}

static bool s_has_room_for_bytes (const admission_queue_t *self)
{
    return window_has_room (&self->window, window_places (self->tries, self->bytes));
}

/*  One large try at a frozen node can fill the window, while the other nodes have nothing to do. */
static bool s_passes (const admission_queue_t *self, const dispatch_t *job)
{
    return job->small_write && !s_has_room_for_bytes (self) &&
           window_has_room (&self->window, self->tries);
}

void admission_queue_add (admission_queue_t *self, dispatch_t *job, queue_t *ready)
{
    const dispatch_t *first = TAILQ_FIRST (ready);
    if (s_passes (self, job))
        TAILQ_INSERT_HEAD (ready, job, queue);
    else if (job->pace == PACE_SHEDS || job->pace == PACE_YIELDS)
        TAILQ_INSERT_TAIL (&self->waiting, job, queue);
    else if (job->pace == PACE_NONE && first && first->pace != PACE_NONE)
        TAILQ_INSERT_HEAD (ready, job, queue);
    else
        TAILQ_INSERT_TAIL (ready, job, queue);
}

bool admission_queue_has_room (const admission_queue_t *self, const dispatch_t *job)
{
    return job->pace == PACE_NONE || s_has_room_for_bytes (self) || s_passes (self, job);
}

static uint64_t s_came_ms (const dispatch_t *job)
{
    return job->deadline_ms - job->timeout_ms;
}

static bool s_refuses (admission_queue_t *self, cw_client_t *client, dispatch_t *job,
                       uint64_t now_ms)
{
    uint64_t waited_ms = now_ms - s_came_ms (job);
    bool refuses = window_refuses (&self->window, waited_ms, job->timeout_ms, now_ms);
    if (refuses || waited_ms > job->timeout_ms / MOVE_SHARE)
        usual_node_leave (client, now_ms);
    if (refuses)
        dispatch_refuse (job, CW_OVERLOADED, REASON_NONE,
                         "the cluster is overloaded, so the request was not sent");
    return refuses;
}

dispatch_t *admission_queue_next (admission_queue_t *self, cw_client_t *client, queue_t *ready,
                                  queue_t *ended, bool all)
{
    for (dispatch_t *job; (job = TAILQ_FIRST (&self->waiting));) {
        uint64_t now_ms = clock_now_ms ();
        bool refused = job->pace == PACE_SHEDS && s_refuses (self, client, job, now_ms);
        if (!refused && !all && (!TAILQ_EMPTY (ready) || !admission_queue_has_room (self, job)))
            break;
        if (job->pace == PACE_YIELDS)
            job->deadline_ms = now_ms + job->timeout_ms;
        TAILQ_REMOVE (&self->waiting, job, queue);
        TAILQ_INSERT_TAIL (refused ? ended : ready, job, queue);
    }
    return TAILQ_FIRST (ready);
}

uint64_t admission_queue_due_ms (const admission_queue_t *self, uint64_t now_ms)
{
    const dispatch_t *job = TAILQ_FIRST (&self->waiting);
    if (!job || job->pace != PACE_SHEDS)
        return UINT64_MAX;
    return s_came_ms (job) + window_patience_ms (&self->window, job->timeout_ms, now_ms);
}

void admission_queue_take (admission_queue_t *self, const dispatch_t *job, cw_status_t status,
                           uint64_t now_ms)
{
    if (job->pace == PACE_NONE)
        return;
    const window_sample_t sample = {
        .began_ms = job->began_ms,
        .ended_ms = MAX (now_ms, job->began_ms),
        .limit_ms = job->gathers ? job->span_ms
                                 : MIN (job->try_ms + job->patience.upload_ms, job->span_ms / 2),
        .flying = window_places (self->tries, self->bytes),
        .bytes = job->bytes,
        .write = job->write};
    if (status == CW_OVERLOADED || status == CW_NO_NODE)
        window_take_refusal (&self->window, &sample);
    else if (status == CW_TIMEOUT || status == CW_UNKNOWN)
        window_take_timeout (&self->window, &sample);
    else if ((status != CW_OK && status != CW_NOT_FOUND) ||
             window_places (1, job->coming_bytes) > 1)
        return; /* A read says nothing of the room for the large write after it. */
    else if (job->pace == PACE_YIELDS && job->key.size > 0) /* A listing is slow by itself. */
        window_take_delay (&self->window, &sample);
    else
        window_take_success (&self->window, &sample);
}
