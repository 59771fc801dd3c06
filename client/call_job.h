/*  call_job.h - a program's cw_call_t as a job of the loop, for cw_many and cw_start. */
#ifndef CARTWHEEL_CLIENT_CALL_JOB_H
#define CARTWHEEL_CLIENT_CALL_JOB_H

#include "client/loop/loop.h"

typedef struct {
    loop_job_t job; /* must be the first member */
    /* Set by the caller, who may also set the `timeout_ms`, `quorum` and `replace` of the job: */
    cw_call_t *call;
    const void *with;  /* its cw_call_options_t; may be NULL */
    size_t with_bytes; /* of those, in the program's release */
    /* Set by call_job_check: */
    uint8_t put_id[CW_PUT_ID_BYTES];
    change_list_t changes; /* of a write; owned */
    replace_t *replace;    /* of CW_SET and CW_REMOVE; owned */
    uint32_t repeat_ms;    /* In a batch, the time in which that replace may be repeated. */
} call_job_t;

/*  Checks the call, and completes the job. Any other status than CW_OK comes with cw_error. */
cw_status_t call_job_check (call_job_t *self, cw_client_t *client);
dispatcher_prepare_fn call_job_prepare;
/*  Gives the call its status and result, and clears the job. */
void call_job_conclude (call_job_t *self, const dispatch_outcome_t *outcome);
/*  Frees what the job owns. It may be called twice. */
void call_job_clear (call_job_t *self);

#endif
