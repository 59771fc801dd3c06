/*  blocking.c - see blocking.h. */
#include "blocking.h"

#include <string.h>

#include "client/loop/loop.h"
#include "process.h"

typedef struct {
    call_t *call;
    dispatch_outcome_t outcome; /* without its pointers */
    char message[CALL_MESSAGE_CHARS];
} waiter_t;

static thread_local uint64_t s_queued_ms;

uint64_t blocking_queued_ms (void)
{
    return s_queued_ms;
}

static void s_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    (void) job;
    prepared->call = *((const waiter_t *) argument)->call;
}

static void s_take (void *argument, dispatch_t *job, const dispatch_outcome_t *outcome)
{
    waiter_t *self = argument;
    self->outcome = *outcome;
    const char *message = outcome->status == CW_NOT_FOUND ? DATA_NO_VALUE : outcome->message;
    memcpy (self->message, message, strlen (message) + 1);
    self->call->frame = outcome->decoded ? outcome->decoded->call.frame : (bytes_t){0};
    if (self->call->absence)
        *self->call->absence = job->absence;
}

cw_status_t blocking_call (cw_client_t *client, call_t *call)
{
    waiter_t waiter;
    waiter.call = call;
    loop_task_t task = {s_prepare, s_take, .argument = &waiter};
    loop_job_t job = {.job = {.timeout_ms = call_timeout_ms (client, call->timeout_ms),
                              .quorum = call_quorum (client, call->quorum),
                              .blocking = true,
                              .replace = call->replace,
                              .before_write = call->absence != NULL}};
    loop_add (&task, &job);
    loop_run (client, &task);
    s_queued_ms = task.queued_ms;
    process_pause (waiter.outcome.rest_ms);
    call_set_error (client, waiter.outcome.reason, waiter.message);
    return waiter.outcome.status;
}
