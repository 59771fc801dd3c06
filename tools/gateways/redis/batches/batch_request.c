/*  batch_request.c - see batch_request.h. */
#include "batch_request.h"

#include <assert.h>

#include "client/dispatch/downgrade.h"
#include "messages/minmax.h"
#include "doubtful_read.h"
#include "lanes.h"
#include "lazy_renewal.h"
#include "ordering.h"

/* A request gets so much time even if a job's wait is nearly over. */
constexpr int REQUEST_MIN_MS = 500;

/*  A request to the nodes is an order_t (multiplexer.h), whose `job` is that of the dispatcher. */

/*  Accounts for any request that has ended, and calls the handler of the batch's state. */
static void s_on_reply (order_t *order)
{
    batch_t *self = (batch_t *) order;
    batcher_t *batcher = self->queue->batcher;
    cw_status_t status = order->call.status;
    bool served = order->decoded || status == CW_CHANGED;
    uint64_t now_ms = clock_now_ms ();
    concurrency_limit_close (&batcher->concurrency_limit, &self->first_request, served, now_ms);
    if (served || status == CW_OVERLOADED)
        batcher->heard_ms = batcher->served_ms = now_ms;
    batch_note_wait (self);
    if (self->queue->entry.flow->kind != FLOW_SMALL) /* Small ones have concurrency_limit. */
        fair_queue_take (&batcher->due, &self->queue->entry, &order->job, self->sent_us / 1000,
                         now_ms);
    batch_note_catching_up (self);
    self->on_reply (order);
}

bool batch_request_is_abandoned (const batch_t *self)
{
    bool abandoned = false;
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting)) {
        if (lanes_is_abandoned (job))
            abandoned |= job->changed;
        else if (abandoned && !(job->changed && action_class (&job->action) == ACTION_SET))
            return true;
        else
            abandoned = false;
    }
    return abandoned;
}

static bool s_is_withdrawn (const order_t *order)
{
    return order->call.op != CW_GET && batch_request_is_abandoned ((const batch_t *) order);
}

bool batch_request_is_decided_write (const batch_t *self)
{
    return HAS (request, &self->request, if_unchanged);
}

bool batch_request_is_late (const batch_t *self)
{
    return self->order.job.lacked_time;
}

bool batch_request_note_stall (const batch_t *self)
{
    const dispatch_t *request = &self->order.job;
    bool may_merge = ordering_may_downgrade (self) && !batch_request_is_late (self) &&
                     !(batch_request_is_decided_write (self) && request->in_doubt);
    return lanes_note_stall (batch_first_job (self), self->job_count, request, may_merge);
}

/*  A write of unknown outcome cannot run again, so the dispatcher resends it while its clients
 *  wait. */
static uint32_t s_extension_ms (order_t *order)
{
    const batch_t *self = (const batch_t *) order;
    return batch_request_note_stall (self) && !batch_request_is_abandoned (self)
               ? lanes_timeout_ms (batch_first_job (self))
               : 0;
}

void batch_request_send (batch_t *self, cw_op_t op, void (*done) (order_t *))
{
    batcher_t *batcher = self->queue->batcher;
    int timeout_ms = MAX_OF ((int) lanes_timeout_ms (batch_first_job (self)),
                             MIN_OF (batcher->service->options->timeout_ms, REQUEST_MIN_MS));
    GIVE (request, &self->request, key, self->queue->key);
    if (op == CW_GET)
        ordering_describe_read (self, &self->request);
    else
        ordering_describe_write (self, &self->request);
    assert (self->queue->busy && batcher->batches_under_way > 0);
    assert (op == CW_GET || !TAILQ_EMPTY (&self->taken));
    assert (!batch_request_is_decided_write (self) || self->method == METHOD_DECIDED);
    self->order.call =
        (cw_call_t){.op = op, .options = {.timeout_ms = timeout_ms, .put_id = self->put_id}};
    self->order.request = &self->request;
    self->order.before_write = op == CW_GET && doubtful_read_is_allowed (self);
    self->order.may_merge = ordering_may_downgrade (self);
    if (!self->on_reply) { /* Only a batch's first request counts for the limit. */
        self->first_request.lane = lanes_lane (self->queue);
        self->first_request.kind = op != CW_GET            ? CONCURRENCY_LIMIT_WRITE
                                   : self->request.decided ? CONCURRENCY_LIMIT_DECIDED_READ
                                                           : CONCURRENCY_LIMIT_READ;
        concurrency_limit_open (&batcher->concurrency_limit, &self->first_request, self->began_ms);
    }
    self->on_reply = done;
    self->order.done = s_on_reply;
    self->order.is_withdrawn = s_is_withdrawn;
    self->order.extension_ms = s_extension_ms;
    self->order.login = self->queue->login;
    self->order.read_bytes =
        op == CW_GET && !self->queue->entry.writes ? self->queue->entry.bytes : 0;
    self->sent_us = clock_now_us ();
    multiplexer_start (batcher->multiplexer, &self->order);
}

/* ---- failures ---- */

void batch_request_on_overload (batch_t *self)
{
    batch_put_back (self);
    lanes_note_shed (self->queue, self->job_count);
    batch_end (self);
}

void batch_request_on_stall (batch_t *self)
{
    lanes_rest (self->queue);
    batch_repeat (self);
}

bool batch_request_downgrade_may_help (const batch_t *self)
{
    bool asked_majority = self->method != METHOD_MERGING ||
                          (self->may_skip_renewals && self->order.call.op == CW_GET);
    return asked_majority && downgrade_may_help (self->order.call.status);
}

void batch_request_fail_majority (batch_t *self)
{
    cw_status_t status = self->order.call.status;
    bool reads = self->order.call.op == CW_GET;
    /* A decided write also gets these statuses on a busy key. After a silence, an outage would
     * make the commands of other keys merge, which should wait instead. */
    if ((status == CW_UNAVAILABLE || status == CW_TIMEOUT) && !batch_request_is_late (self) &&
        !batch_request_is_decided_write (self) &&
        !lanes_waits_for_nodes (self->queue->batcher, clock_now_ms ()))
        ordering_note_outage (self->queue,
                              self->request.decided ? METHOD_DECIDED : METHOD_MAJORITY);
    if (self->method == METHOD_MERGING) {
        lazy_renewal_give_up (self);
        batch_end (self);
        return;
    }
    self->queue->unreadable = reads && job_outcome (status, false) == OUTCOME_REFUSED;
    ordering_fail_majority (self, job_outcome (status, !reads),
                            downgrade_is_due (status, !reads, batch_request_is_late (self)),
                            self->order.why);
}
