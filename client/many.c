/*  many.c - cw_many: a batch of calls on a dispatcher. */
#include "many.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client.h"
#include "client/dispatch/dispatcher.h"
#include "messages/memory.h"

typedef struct {
    dispatch_t job; /* must be the first member */
    uint8_t put_id[CW_PUT_ID_BYTES];
    change_list_t changes; /* of a write; owned */
} state_t;

typedef struct {
    cw_client_t *client;
    cw_call_t *calls;
    const cw_call_options_t *with;    /* NULL, or one for each call: see s_more */
    state_t *states;                  /* of each call */
    many_failure_t *failures;         /* NULL, or one for each call */
    size_t failed;                    /* calls */
    cw_status_t status;               /* of the last of them */
    reason_t reason;                  /* likewise */
    char message[CALL_MESSAGE_CHARS]; /* likewise */
} many_t;

/*  The size of cw_call_options_t in the first release that has it. */
#define MANY_OPTIONS_BYTES (offsetof (cw_call_options_t, fields) + sizeof (cw_fields_t *))

/*  The further options of a call. The caller's elements may have the size of another release. */
static cw_call_options_t s_more (const many_t *self, size_t index)
{
    cw_call_options_t more = {0};
    size_t size = self->with ? self->with->size : 0;
    if (size >= MANY_OPTIONS_BYTES)
        memcpy (&more, (const char *) self->with + index * size,
                size < sizeof more ? size : sizeof more);
    return more;
}

static void s_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    const many_t *self = argument;
    size_t index = (size_t) ((state_t *) job - self->states);
    const cw_call_options_t more = s_more (self, index);
    data_request_init (prepared, &self->calls[index]);
    data_request_add_options (prepared, &more);
    if (self->calls[index].op == CW_WRITE)
        GIVE (request, &prepared->call.request, changes, self->states[index].changes);
}

static void s_conclude (many_t *self, size_t index, const dispatch_outcome_t *outcome)
{
    cw_call_t *call = &self->calls[index];
    call->status = outcome->status;
    free (self->states[index].changes.items);
    data_conclude (outcome->decoded, &call->result, s_more (self, index).fields);
    if (call->options.put_id == self->states[index].put_id)
        call->options.put_id = NULL;
    if (outcome->decoded)
        return;
    if (self->failures)
        self->failures[index] = (many_failure_t){memory_string (outcome->message), outcome->reason};
    self->failed++;
    self->status = outcome->status;
    self->reason = outcome->reason;
    snprintf (self->message, sizeof self->message, "%s", outcome->message);
}

/*  Validates a call, and gives a write its put_id. An invalid call fails at once. */
static void s_check (many_t *self, size_t index)
{
    cw_client_t *client = self->client;
    cw_call_t *call = &self->calls[index];
    const cw_call_options_t more = s_more (self, index);
    call->status =
        self->with && self->with->size < MANY_OPTIONS_BYTES
            ? call_fail (client, CW_BAD_REQUEST, "set with[0].size to sizeof (cw_call_options_t)")
            : data_check (client, call, &more, &self->states[index].changes);
    if (call->op == CW_ADD && !DATA_HAS_MEMBER (self->with, amount))
        call->status =
            call_fail (client, CW_BAD_REQUEST, "CW_ADD needs an `amount`; use cw_many_with");
    if (call->status != CW_OK)
        s_conclude (self, index,
                    &(dispatch_outcome_t){.status = call->status, .message = client->error});
    else if (data_has_put_id (call->op) && !call->options.put_id) {
        cw_put_id (self->states[index].put_id);
        call->options.put_id = self->states[index].put_id;
    }
}

/*  Runs the valid calls. */
static void s_run (many_t *self, size_t count, const many_options_t *how)
{
    cw_client_t *client = self->client;
    const dispatcher_options_t options = {.prepare = s_prepare,
                                          .argument = self,
                                          .persists = true,
                                          .batch = true,
                                          .bulk = true,
                                          .answer_bytes = how->answer_bytes,
                                          .owners = DISPATCHER_OWNERS_COUNT};
    dispatcher_t *dispatcher = dispatcher_new (client, &options);
    dispatcher_cork (dispatcher, true);
    for (size_t i = 0; i < count; i++)
        if (self->calls[i].status == CW_OK)
            dispatcher_start (dispatcher, &self->states[i].job);
    while (dispatcher_pending (dispatcher) > 0) {
        dispatch_outcome_t outcome;
        dispatch_t *job = dispatcher_next (dispatcher, &outcome);
        if (job)
            s_conclude (self, (size_t) ((state_t *) job - self->states), &outcome);
        else {
            dispatcher_cork (dispatcher, false);
            dispatcher_wait (dispatcher, UINT64_MAX);
            dispatcher_cork (dispatcher, true);
        }
        if (job && how->ended)
            how->ended (how->argument);
    }
    dispatcher_cork (dispatcher, false);
    dispatcher_destroy (&dispatcher);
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
    many_t many = {.client = self, .calls = calls, .with = with, .failures = how.failures};
    many.states = memory_new (count, sizeof *many.states);
    /* Before the time-out starts: checking a million calls takes long on a busy machine. */
    for (size_t i = 0; i < count; i++)
        s_check (&many, i);
    for (size_t i = 0; how.replaces && i < count; i++)
        many.states[i].job.replace = how.replaces[i];
    s_run (&many, count, &how);
    free (many.states);
    self->error[0] = 0;
    if (many.failed)
        call_fail (self, many.status, "%zu of %zu calls failed, the last one as %s%s%s",
                   many.failed, count, cw_status_name (many.status), many.message[0] ? ": " : "",
                   many.message);
    self->reason = many.reason;
    return many.failed;
}
