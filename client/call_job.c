/*  call_job.c - see call_job.h. */
#include "call_job.h"

#include <stdlib.h>
#include <string.h>

#include "client.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "short.h"

/*  The size of cw_call_options_t in the first release that has it. */
constexpr uint64_t FIRST_OPTIONS_BYTES =
    offsetof (cw_call_options_t, fields) + sizeof (cw_fields_t *);

static cw_call_options_t s_more (const call_job_t *self)
{
    cw_call_options_t more = {0};
    if (self->with && self->with_bytes >= FIRST_OPTIONS_BYTES)
        memcpy (&more, self->with, MIN_OF (self->with_bytes, sizeof more));
    return more;
}

static bool s_replaces (const call_job_t *self)
{
    return self->call->op == CW_SET || self->call->op == CW_REMOVE;
}

/*  Returns the call as it is sent. */
static cw_call_t s_request (const call_job_t *self)
{
    cw_call_t call = *self->call;
    if (s_replaces (self)) {
        call.op = call.op == CW_SET ? CW_PUT : CW_DELETE;
        call.options.context = (cw_bytes_t){0};
    }
    return call;
}

/*  A call of a batch has no deadline of its own, so each of its requests has the batch's. */
static void s_plan_replace (call_job_t *self, const cw_client_t *client, const cw_call_t *call,
                            const cw_call_options_t *more)
{
    dispatch_t *job = &self->job.job;
    job->replace = self->replace = memory_new (1, sizeof *self->replace);
    *self->replace = short_plan_replace (client, call, more);
    self->replace->is_skippable &= !more->with_result;
    replace_init (self->replace, call, more);
    if (job->timeout_ms == 0) {
        self->replace->shares_time = false;
        self->repeat_ms = (uint32_t) client->timeout_ms;
    }
}

cw_status_t call_job_check (call_job_t *self, cw_client_t *client)
{
    const cw_call_t call = s_request (self);
    const cw_call_options_t more = s_more (self);
    size_t amount_end = offsetof (cw_call_options_t, amount) + sizeof more.amount;
    if (call.op == CW_ADD && (!self->with || self->with_bytes < amount_end))
        return call_fail (client, CW_BAD_REQUEST, "CW_ADD needs an `amount`; %s",
                          self->job.job.timeout_ms ? "pass it in `with`" : "use cw_many_with");
    if (self->with && self->with_bytes < FIRST_OPTIONS_BYTES)
        return call_fail (client, CW_BAD_REQUEST, "set with[0].size to sizeof (cw_call_options_t)");
    cw_status_t status = data_check (client, &call, &more, &self->changes);
    if (status != CW_OK)
        return status;
    if (data_has_put_id (call.op) && !call.options.put_id)
        cw_put_id (self->put_id);
    if (more.quorum != CW_QUORUM_LOCAL)
        self->job.job.quorum = more.quorum;
    if (s_replaces (self) && !more.if_unchanged.data) /* Otherwise the caller has read the key. */
        s_plan_replace (self, client, &call, &more);
    return CW_OK;
}

void call_job_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    (void) argument;
    call_job_t *self = (call_job_t *) job;
    cw_call_t call = s_request (self);
    const cw_call_options_t more = s_more (self);
    if (!call.options.put_id)
        call.options.put_id = self->put_id;
    data_request_init (prepared, &call);
    data_request_add_options (prepared, &more);
    if (call.op == CW_WRITE)
        GIVE (request, &prepared->call.request, changes, self->changes);
    if (self->repeat_ms > 0 && job->state != DISPATCH_NEW) { /* Its turn has come. */
        self->replace->hot.deadline_ms = clock_now_ms () + self->repeat_ms;
        self->repeat_ms = 0;
    }
}

void call_job_conclude (call_job_t *self, const dispatch_outcome_t *outcome)
{
    self->call->status = outcome->status;
    data_conclude (outcome->decoded, &self->call->result, s_more (self).fields);
    call_job_clear (self);
}

void call_job_clear (call_job_t *self)
{
    free (self->changes.items);
    self->changes = (change_list_t){0};
    if (self->replace)
        bytes_clear (&self->replace->context);
    free (self->replace);
    self->replace = NULL;
}
