/*  atomic.c - cw_create and cw_update_atomic: a decided get, then a put on its tag.
 *
 *  `changed` says that the put has stored nothing and never will, so the get and the put are
 *  repeated. After `unknown` they are not, since that could apply the change twice. An attempt that
 *  the time limit would cut short is not begun, because it could end as `unknown`.
 */
#include <assert.h>
#include <stdlib.h>

#include "blocking.h"
#include "call_report.h"
#include "process.h"
#include "single.h"

typedef struct {
    cw_client_t *client;
    cw_call_t put;
    cw_call_options_t more; /* of the put */
    cw_merge_t *merge;      /* NULL for cw_create, which has its value already */
    void *argument;
    hot_key_t hot;
    cw_result_t last; /* of the get or the put */
} atomic_t;

static cw_status_t s_run (atomic_t *self, cw_call_t call, cw_call_options_t more)
{
    uint64_t now_ms = clock_now_ms ();
    if (now_ms >= self->hot.deadline_ms)
        return call_fail (self->client, CW_TIMEOUT,
                          "the time limit passed before the write was sent; nothing was changed");
    call.options.timeout_ms = (int) (self->hot.deadline_ms - now_ms);
    cw_status_t status = single_run (self->client, call, more, &self->last);
    self->hot.deadline_ms += blocking_queued_ms ();
    return status;
}

/*  Runs one get and one put. Sets `lost` if another write has come between them. */
static cw_status_t s_attempt (atomic_t *self, bool *lost)
{
    const cw_call_t get = {.op = CW_GET, .key = self->put.key, .options = self->put.options};
    cw_status_t status =
        s_run (self, get,
               (cw_call_options_t){
                   .field = self->more.field, .decided = true, .quorum = self->more.quorum});
    *lost = false;
    if (status != CW_OK && status != CW_NOT_FOUND)
        return status;
    if (!self->merge && (status == CW_OK || cw_has_fields (&self->last)))
        return call_fail (self->client, CW_CHANGED, "the %s exists already; nothing was stored",
                          self->more.field.size ? "field" : "key");
    if (self->merge)
        self->put.value = (cw_bytes_t){0};
    if (!self->merge ||
        self->merge (self->argument, self->last.values, self->last.count, &self->put.value) == 0) {
        self->more.if_unchanged = cw_tag (&self->last);
        status = s_run (self, self->put, self->more);
        *lost = status == CW_CHANGED;
    }
    if (self->merge)
        free ((void *) self->put.value.data);
    return status;
}

static cw_status_t s_repeat (atomic_t *self)
{
    if (self->put.options.put_id || self->put.options.context.size || self->more.if_unchanged.data)
        return call_fail (self->client, CW_BAD_REQUEST,
                          "this call chooses `put_id`, `context` and `if_unchanged` itself");
    self->hot.deadline_ms = call_deadline_ms (self->client, self->put.options.timeout_ms);
    for (;;) {
        bool lost;
        uint64_t began_ms = clock_now_ms ();
        cw_status_t status = s_attempt (self, &lost);
        if (!lost)
            return status;
        uint64_t now_ms = clock_now_ms (), needed_ms = 2 * (now_ms - began_ms);
        int pause_ms = hot_key_back_off_ms (&self->hot);
        if (pause_ms < 0 || now_ms + (uint64_t) pause_ms + needed_ms >= self->hot.deadline_ms)
            return call_fail (self->client, CW_TIMEOUT, HOT_KEY_LOST);
        process_pause ((uint32_t) pause_ms);
    }
}

static cw_status_t s_call (atomic_t *self, const cw_put_options_t *with, cw_result_t *result)
{
    PROCESS_DEFER_CANCEL;
    self->more = single_put_options (with);
    self->more.quorum = call_quorum (self->client, self->more.quorum);
    cw_status_t status = s_repeat (self);
    if (!result || (status != CW_OK && status != CW_NOT_FOUND && status != CW_CHANGED))
        cw_result_clear (&self->last);
    if (result) {
        cw_result_clear (result);
        *result = self->last;
    }
    return status;
}

cw_status_t cw_create (cw_client_t *self, const void *key, size_t key_size, const void *value,
                       size_t value_size, const cw_options_t *options, const cw_put_options_t *with,
                       cw_result_t *result)
{
    assert (self && key && (value || value_size == 0));
    call_report_t *report = call_report_begin (self, "create", key, key_size);
    atomic_t atomic = {.client = self, .put = single_call (CW_PUT, key, key_size, options)};
    atomic.put.value = (cw_bytes_t){value, value_size};
    return call_report_end (report, s_call (&atomic, with, result));
}

cw_status_t cw_update_atomic (cw_client_t *self, const void *key, size_t key_size,
                              cw_merge_t *merge, void *argument, const cw_options_t *options,
                              const cw_put_options_t *with, cw_result_t *result)
{
    assert (self && key && merge);
    call_report_t *report = call_report_begin (self, "update_atomic", key, key_size);
    atomic_t atomic = {.client = self,
                       .put = single_call (CW_PUT, key, key_size, options),
                       .merge = merge,
                       .argument = argument};
    return call_report_end (report, s_call (&atomic, with, result));
}
