/*  many.c - cw_many: a batch of calls. */
#include "many.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "call_job.h"
#include "messages/memory.h"

typedef struct {
    call_job_t *jobs; /* one for each call */
    many_options_t how;
    size_t failed;                    /* calls */
    cw_status_t status;               /* of the last of them */
    reason_t reason;                  /* likewise */
    char message[CALL_MESSAGE_CHARS]; /* likewise */
} many_t;

static void s_conclude (many_t *self, call_job_t *job, const dispatch_outcome_t *outcome)
{
    call_job_conclude (job, outcome);
    /* The removal of an empty key ends after its read, so it has no reply. */
    if (outcome->decoded || (job->call->op == CW_REMOVE && outcome->status == CW_NOT_FOUND))
        return;
    if (self->how.failures)
        self->how.failures[job - self->jobs] =
            (many_failure_t){memory_string (outcome->message), outcome->reason};
    self->failed++;
    self->status = outcome->status;
    self->reason = outcome->reason;
    snprintf (self->message, sizeof self->message, "%s", outcome->message);
}

static void s_take (void *argument, dispatch_t *job, const dispatch_outcome_t *outcome)
{
    many_t *self = argument;
    s_conclude (self, (call_job_t *) job, outcome);
    if (self->how.ended)
        self->how.ended (self->how.argument);
}

size_t cw_many (cw_client_t *self, cw_call_t *calls, size_t count)
{
    return cw_many_with (self, calls, NULL, count);
}

size_t cw_many_with (cw_client_t *self, cw_call_t *calls, const cw_call_options_t *with,
                     size_t count)
{
    return many_run (self, calls, with, count, (many_options_t){0});
}

size_t many_run (cw_client_t *self, cw_call_t *calls, const cw_call_options_t *with, size_t count,
                 many_options_t how)
{
    assert (self && (calls || count == 0));
    call_report_t *report = call_report_begin (self, "many", NULL, 0);
    many_t many = {memory_new (count, sizeof *many.jobs), .how = how};
    loop_task_t task = {call_job_prepare, s_take,           &many,
                        .batch = true,    .persists = true, .answer_bytes = how.answer_bytes};
    cw_quorum_t quorum = call_quorum (self, CW_QUORUM_LOCAL);
    for (size_t i = 0; i < count; i++) {
        call_job_t *job = &many.jobs[i];
        job->call = &calls[i];
        job->with_bytes = with ? with->size : 0;
        job->with = with ? (const char *) with + i * with->size : NULL;
        job->job.job.quorum = quorum;
        job->job.job.replace = how.replaces ? how.replaces[i] : NULL;
        cw_status_t status = call_job_check (job, self);
        if (status == CW_OK)
            loop_add (&task, &job->job);
        else
            s_conclude (&many, job, &(dispatch_outcome_t){status, .message = cw_error (self)});
    }
    loop_run (self, &task);
    free (many.jobs);
    call_set_error (self, REASON_NONE, "");
    if (many.failed)
        call_fail (self, many.status, "%zu of %zu calls failed, the last one as %s%s%s",
                   many.failed, count, cw_status_name (many.status), many.message[0] ? ": " : "",
                   many.message);
    call_set_reason (self, many.reason);
    call_report_end (report, many.status);
    return many.failed;
}
