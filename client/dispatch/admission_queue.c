/*  admission_queue.c - see admission_queue.h. */
#include "admission_queue.h"

#include <sys/param.h>

void admission_queue_init (admission_queue_t *self, size_t max)
{
    *self = (admission_queue_t){0};
    window_init (&self->window, max);
    TAILQ_INIT (&self->waiting);
}

void admission_queue_add (admission_queue_t *self, dispatch_t *job, queue_t *ready)
{
    TAILQ_INSERT_TAIL (job->pace == PACE_YIELDS ? &self->waiting : ready, job, queue);
}

bool admission_queue_has_room (const admission_queue_t *self, const dispatch_t *job)
{
    return job->pace < PACE_BEGUN ||
           window_has_room (&self->window, window_places (self->tries, self->bytes));
}

dispatch_t *admission_queue_next (admission_queue_t *self, queue_t *ready, bool all)
{
    for (dispatch_t *job; (job = TAILQ_FIRST (&self->waiting));) {
        if (!all && (!TAILQ_EMPTY (ready) || !admission_queue_has_room (self, job)))
            break;
        job->deadline_ms = clock_now_ms () + job->timeout_ms;
        TAILQ_REMOVE (&self->waiting, job, queue);
        TAILQ_INSERT_TAIL (ready, job, queue);
    }
    return TAILQ_FIRST (ready);
}

void admission_queue_take (admission_queue_t *self, const dispatch_t *job, cw_status_t status,
                           uint64_t now_ms)
{
    if (job->pace < PACE_BEGUN)
        return;
    uint32_t usual_ms = job->limits.silent_ms + job->limits.upload_ms;
    const window_sample_t sample = {.began_ms = job->began_ms,
                                    .ended_ms = MAX (now_ms, job->began_ms),
                                    .limit_ms = job->gathers ? job->span_ms
                                                             : MIN (usual_ms, job->span_ms / 2),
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
