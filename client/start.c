/*  start.c - cw_start: a call for which no thread waits. */
#include <assert.h>
#include <stdlib.h>

#include "call_job.h"
#include "messages/memory.h"

typedef struct {
    loop_task_t task; /* must be the first member */
    call_job_t job;
    cw_client_t *client;
    cw_done_t *done;
    void *argument;
    char *error; /* NULL: none */
    reason_t reason;
} started_t;

static void s_take (void *argument, dispatch_t *job, const dispatch_outcome_t *outcome)
{
    (void) job;
    started_t *self = argument;
    const char *error =
        outcome->status == CW_NOT_FOUND ? data_why_missing (outcome->decoded) : outcome->message;
    self->error = error[0] ? memory_string (error) : NULL;
    self->reason = outcome->reason;
    /* Whether a set was skipped must not show in its result. */
    bool has_no_result = self->job.replace && self->job.replace->is_skippable;
    call_job_conclude (&self->job, outcome);
    if (has_no_result)
        cw_result_clear (&self->job.call->result);
}

static void s_finish (loop_task_t *task, bool dropped)
{
    started_t *self = (started_t *) task;
    const char *error = self->error ? self->error : "";
    if (dropped) {
        call_report_drop (task->report);
        dispatch_clear (&self->job.job.job);
        call_job_clear (&self->job);
    } else {
        call_set_error (self->client, self->reason, error);
        call_report_end (task->report, self->job.call->status);
        self->done (self->argument, self->job.call, error);
    }
    free (self->error);
    free (self);
}

void cw_start (cw_client_t *client, cw_call_t *call, const cw_call_options_t *with, cw_done_t *done,
               void *argument)
{
    assert (client && call && done);
    started_t *self = memory_new (1, sizeof *self);
    *self = (started_t){{call_job_prepare, s_take, self, .finish = s_finish},
                        {.call = call, .with = with, .with_bytes = with ? with->size : 0},
                        .client = client,
                        .done = done,
                        .argument = argument};
    self->task.report =
        call_report_new (client, data_op_name (call->op), call->key.data, call->key.size);
    dispatch_t *job = &self->job.job.job;
    job->timeout_ms = call_timeout_ms (client, call->options.timeout_ms);
    job->quorum = call_quorum (client, CW_QUORUM_LOCAL);
    cw_status_t status = call_job_check (&self->job, client);
    if (status == CW_OK)
        loop_add (&self->task, &self->job.job);
    else
        s_take (self, job, &(dispatch_outcome_t){status, .message = cw_error (client)});
    loop_start (client, &self->task);
}
