/*  update.c - cw_update: reads, lets the application merge, writes, and checks for siblings.
 *
 *  A put succeeds even if another client wrote concurrently; only the next read shows the siblings.
 *  So the update reads again, and merges while there are siblings. If all writers merge alike, they
 *  reach equal values, which count as one.
 */
#include "blocking.h"
#include "call_report.h"
#include "process.h"
#include "single.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/*  Maximum puts of one update. Siblings may remain afterwards; the next update merges them. */
#define UPDATE_PUTS_MAX 4u

typedef struct {
    cw_client_t *client;
    const void *key;
    size_t key_size;
    cw_merge_t *merge;
    void *argument;
    cw_options_t options;
    cw_call_options_t more; /* of the puts */
    hot_key_t hot;          /* has the deadline */
    cw_result_t seen;       /* the last read */
    bool partial;           /* It lacks its quorum, so it is no answer for the caller. */
    cw_result_t wrote;      /* the last put that was acknowledged */
    unsigned acknowledged;  /* the number of puts that have succeeded */
} update_t;

/*  Gives the next request the remaining time. */
static cw_status_t s_set_remaining_time (update_t *self)
{
    uint64_t now_ms = clock_now_ms ();
    if (now_ms >= self->hot.deadline_ms)
        return call_fail (self->client, CW_TIMEOUT,
                          "the time limit passed before the write was sent; nothing was "
                          "stored by the last attempt");
    self->options.timeout_ms = (int) (self->hot.deadline_ms - now_ms);
    return CW_OK;
}

static prior_verdict_t s_ask (update_t *self, prior_read_t *read, cw_status_t *status)
{
    cw_call_t call = single_call (CW_GET, self->key, self->key_size, &self->options);
    if (self->acknowledged)
        call.options.floor = self->wrote.context;
    const cw_call_options_t *more = &self->more;
    const cw_call_options_t get = {
        .field = more->field, .times = more->keep_ttl, .quorum = more->quorum};
    read->best_effort = prior_read_is_best_effort (read->purpose, &call.options, more->keep_ttl);
    *status = single_read_before (self->client, call, get, read, &self->seen);
    self->hot.deadline_ms += blocking_queued_ms ();
    return prior_read_judge (*read, *status, read->lowered && data_read_got (&self->seen).no_owner);
}

/*  Returns whether a write may follow. */
static bool s_read (update_t *self, cw_status_t *status)
{
    prior_read_t read = {.purpose = PRIOR_FOR_UPDATE};
    prior_verdict_t verdict = s_ask (self, &read, status);
    if (verdict == PRIOR_AGAIN_WITH_ONE) {
        read.lowered = true;
        if ((*status = s_set_remaining_time (self)) != CW_OK)
            return false;
        verdict = s_ask (self, &read, status);
    }
    self->partial = read.lowered || verdict == PRIOR_WRITE_BLIND;
    if (verdict == PRIOR_REFUSE)
        *status = call_fail (self->client, CW_UNAVAILABLE, PRIOR_READ_REFUSAL);
    if (verdict == PRIOR_WRITE_BLIND)
        cw_result_clear (&self->seen);
    return verdict == PRIOR_WRITE || verdict == PRIOR_WRITE_BLIND;
}

/*  Calls the merge function. Returns true if the value or its expiry changes; the caller then puts
 *  and frees `merged`. */
static bool s_merge (update_t *self, cw_bytes_t *merged)
{
    const cw_result_t *seen = &self->seen;
    *merged = (cw_bytes_t){0};
    bool wanted = self->merge (self->argument, seen->values, seen->count, merged) == 0;
    if (wanted && !self->more.ttl && seen->count == 1 && seen->values[0].size == merged->size)
        wanted = merged->size && memcmp (merged->data, seen->values[0].data, merged->size) != 0;
    if (!wanted)
        free ((void *) merged->data);
    return wanted;
}

static cw_status_t s_write (update_t *self, cw_bytes_t merged)
{
    cw_call_t put = single_call (CW_PUT, self->key, self->key_size, &self->options);
    cw_result_t result = {0};
    put.options.context = self->seen.context;
    put.value = (cw_bytes_t){merged.size ? merged.data : "", merged.size};
    cw_status_t status = single_run (self->client, put, self->more, &result);
    self->hot.deadline_ms += blocking_queued_ms ();
    free ((void *) merged.data);
    /* A put_id belongs to one value, and the next put writes another. */
    self->options.put_id = NULL;
    if (status != CW_OK)
        return status;
    cw_result_clear (&self->wrote);
    self->wrote = result;
    self->acknowledged++;
    return CW_OK;
}

/*  One read, and one write if needed. `more` receives whether it must be called again. */
static cw_status_t s_read_and_write (update_t *self, bool *more)
{
    *more = false;
    cw_status_t status = s_set_remaining_time (self);
    if (status != CW_OK || !s_read (self, &status))
        return status;
    if (self->acknowledged && self->seen.count <= 1)
        return status;
    cw_bytes_t merged;
    if (!s_merge (self, &merged))
        return self->partial ? call_fail (self->client, CW_UNAVAILABLE, PRIOR_READ_DOUBT) : status;
    status = s_set_remaining_time (self);
    if (status == CW_OK)
        status = s_write (self, merged);
    else
        free ((void *) merged.data);
    int pause_ms = hot_key_pause_ms (&self->hot, status, self->seen.context);
    *more = status == CW_OK || pause_ms >= 0;
    if (pause_ms > 0)
        process_pause ((uint32_t) pause_ms);
    if (status == CW_OK)
        cw_result_clear (&self->seen);
    return status;
}

cw_status_t cw_update (cw_client_t *self, const void *key, size_t key_size, cw_merge_t *merge,
                       void *argument, const cw_options_t *options, cw_result_t *result)
{
    return cw_update_with (self, key, key_size, merge, argument, options, NULL, result);
}

cw_status_t cw_update_with (cw_client_t *self, const void *key, size_t key_size, cw_merge_t *merge,
                            void *argument, const cw_options_t *options,
                            const cw_put_options_t *with, cw_result_t *result)
{
    assert (self && key && merge);
    call_report_t *report = call_report_begin (self, "update", key, key_size);
    PROCESS_DEFER_CANCEL;
    update_t update = {.client = self,
                       .key = key,
                       .key_size = key_size,
                       .merge = merge,
                       .argument = argument,
                       .more = single_put_options (with)};
    update.more.quorum = call_quorum (self, update.more.quorum);
    if (options)
        update.options = *options;
    update.hot.deadline_ms = call_deadline_ms (self, update.options.timeout_ms);

    cw_status_t status = CW_OK;
    bool more = true;
    while (more && update.acknowledged < UPDATE_PUTS_MAX)
        status = s_read_and_write (&update, &more);
    bool fine = status == CW_OK || (status == CW_NOT_FOUND && !update.acknowledged);
    /* An acknowledged put is a success, even if the following read failed or found nothing. */
    if (!fine)
        cw_result_clear (&update.seen);
    if (!fine && update.acknowledged) {
        status = CW_OK;
        call_set_error (self, REASON_NONE, "");
    }
    cw_result_t *last =
        update.acknowledged && !update.seen.reply.data ? &update.wrote : &update.seen;
    /* Cleared this late because the options may point into the result. */
    if (result) {
        cw_result_clear (result);
        *result = *last;
        *last = (cw_result_t){0};
    }
    cw_result_clear (&update.seen);
    cw_result_clear (&update.wrote);
    return call_report_end (report, status);
}
