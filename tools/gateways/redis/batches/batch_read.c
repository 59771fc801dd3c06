/*  batch_read.c - see batch_read.h. */
#include "batch_read.h"

#include <assert.h>
#include <czmq.h>

#include "batch_request.h"
#include "batch_write.h"
#include "doubtful_read.h"
#include "fast_path.h"
#include "lanes.h"
#include "lazy_renewal.h"
#include "ordering.h"

#define REREADS_MAX_COUNT 3u /* of a key that changes between its read and that of its details */

static void s_read (batch_t *self);

/* ---- running the jobs ---- */

/*  Returns the cluster's time from the read. This machine's clock is the last resort, because a
 *  fast clock would put an expiry time in the past, and so delete the key. */
static int64_t s_now_ms (const batch_t *self)
{
    return self->read.now > 0 && self->read.now < INT64_MAX / 2 ? (int64_t) self->read.now
                                                                : zclock_time ();
}

/*  Reads the key again with `decided`, and lets the jobs run again. */
static void s_read_decided (batch_t *self)
{
    batch_put_back (self);
    batch_clear_read (self);
    self->method = METHOD_DECIDED;
    self->fast_path = FAST_PATH_NONE;
    self->reads_details = false;
    ordering_recall_outage (self);
    s_read (self);
}

/*  Reads all items of the key, and lets the jobs run again. */
static void s_read_all_items (batch_t *self)
{
    batch_put_back (self);
    batch_clear_read (self);
    self->reads_all_items = true;
    self->reads_details = false;
    s_read (self);
}

/*  Reads the key's raw state beside the present read, and lets the jobs run again. */
static void s_read_details (batch_t *self)
{
    assert (!self->reads_details);
    batch_put_back (self);
    key_copy_clear (&self->copy);
    self->reads_details = true;
    s_read (self);
}

/*  Returns true if the read may have left out items or times. */
static bool s_is_partial (const batch_t *self)
{
    return !self->reads_all_items && (HAS (request, &self->request, only) || !self->request.times);
}

/*  Returns true if a partial read does not even tell the key's type. */
static bool s_hides_type (const batch_t *self)
{
    if (!s_is_partial (self) || self->reads_details)
        return false;
    return key_copy_needs_details (&self->copy) ||
           fast_path_hides_members (self->queue, self->job_count, &self->copy);
}

/*  Returns true if the key has lost one of its types between the read and that of its details. The
 *  newest type is then that of a later write, and would select items that were never visible. The
 *  details may also come from an owner that stays behind, so the repetitions have a limit. */
static bool s_has_outdated_types (const batch_t *self)
{
    return self->reads_details && self->copy.mixed_types && !self->details.mixed &&
           self->rereads < REREADS_MAX_COUNT;
}

/*  Handles a read that lacks an earlier write. Returns true if the batch has ended for that. */
static bool s_refuse_stale_read (batch_t *self)
{
    const job_t *first = TAILQ_FIRST (&self->queue->waiting);
    /* The read may lack the job's own earlier write, which would then stay as a sibling. */
    if (first && first->on_key.maybe_stored)
        batch_fail (self, OUTCOME_AGAIN, "the nodes that stored an earlier attempt do not answer");
    else if (self->method == METHOD_DECIDED && ordering_may_downgrade (self))
        ordering_fail_majority (self, OUTCOME_AGAIN, true,
                                "an earlier write has not reached the key's owners");
    else
        return false;
    return true;
}

/*  The outcome of running the jobs on the copy. */
typedef enum {
    RUN_GOOD,
    RUN_NEEDS_ALL_ITEMS, /* A job has needed or deleted items that the read has left out. */
    RUN_NEEDS_DECISION,  /* A job's write depends on a read that was not decided. */
    RUN_TOO_LONG,        /* The jobs have used up their CPU time. */
    RUN_IN_DOUBT,        /* Too few owners have answered for what the jobs did. */
} run_result_t;

static run_result_t s_classify_run (const batch_t *self, bool finished)
{
    if (self->copy.needs_omitted && s_is_partial (self))
        return RUN_NEEDS_ALL_ITEMS;
    if (!finished)
        return RUN_TOO_LONG;
    if (doubtful_read_check (self))
        return RUN_IN_DOUBT;
    if (ordering_wants_decision (self))
        return RUN_NEEDS_DECISION;
    if (self->read.narrow && self->copy.edited && self->copy.wiped)
        return RUN_NEEDS_ALL_ITEMS;
    return RUN_GOOD;
}

/*  Fails the command group if it is alone, and otherwise halves the batch. */
static void s_fail_one_command (batch_t *self, outcome_t outcome, const char *why)
{
    if (batch_has_several_command_groups (self))
        batch_halve (self);
    else
        batch_fail (self, outcome, why);
}

/*  Makes the copy from the read, and runs the jobs on it. */
static void s_run (batch_t *self)
{
    assert (TAILQ_EMPTY (&self->taken));
    key_copy_init (&self->copy, &self->read, self->details, s_now_ms (self));
    bool outdated = s_has_outdated_types (self);
    self->rereads += outdated;
    if (outdated || s_hides_type (self)) {
        s_read_all_items (self);
        return;
    }
    bool doubtful = doubtful_read_take_copy (self);
    if (doubtful && lanes_note_doubtful_read (batch_first_job (self), self->job_count)) {
        batch_request_on_stall (self);
        return;
    }
    if (doubtful && !doubtful_read_admit (self))
        return;
    if (self->read.stale && s_refuse_stale_read (self))
        return;
    self->copy.folds = self->queue->folds_counter;
    bool finished = batch_take_jobs (self, &self->copy);
    switch (s_classify_run (self, finished)) {
    case RUN_GOOD:
        ordering_condition (self);
        if (!self->reads_details && key_copy_needs_details (&self->copy))
            s_read_details (self);
        else
            batch_write_begin (self);
        break;
    case RUN_NEEDS_ALL_ITEMS: s_read_all_items (self); break;
    case RUN_NEEDS_DECISION: s_read_decided (self); break;
    case RUN_TOO_LONG:
        s_fail_one_command (
            self, OUTCOME_REFUSED,
            "the commands for one key need over 250 ms of CPU time; send fewer in one MULTI");
        break;
    case RUN_IN_DOUBT: s_fail_one_command (self, OUTCOME_AGAIN, doubtful_read_check (self)); break;
    }
}

/* ---- the read ---- */

/*  Returns true if the read has asked a majority only to skip renewals, which can do without. */
static bool s_needs_no_majority (const batch_t *self)
{
    return self->may_skip_renewals && self->method == METHOD_MERGING &&
           batch_request_downgrade_may_help (self);
}

/*  Handles the outcome of a read, also if no reply has come. */
static void s_on_read_reply (order_t *order)
{
    batch_t *self = (batch_t *) order;
    data_request_t *got = order->decoded;
    assert (order->call.op == CW_GET && TAILQ_EMPTY (&self->taken));
    if (got)
        reply_sizes_note (&self->queue->batcher->due.sizes, self->queue->entry.read,
                          got->call.frame.size);
    if (got && self->reads_details) {
        bytes_t state = got->reply.got.object;
        self->details = key_copy_details (state, s_now_ms (self));
        self->details.expiry_ms = key_copy_find_own_expiries (&self->read, state, s_now_ms (self));
        data_conclude (got, NULL, NULL);
    } else if (got) {
        self->read = got->reply.got;
        self->frame = got->call.frame;
        self->read_ms = self->method == METHOD_DECIDED ? clock_now_ms () : 0;
        doubtful_read_take_reply (self);
    }
    if (got || doubtful_read_take_refusal (self))
        s_run (self);
    else if (doubtful_read_lower (self))
        s_read (self);
    else if (order->call.status == CW_OVERLOADED)
        batch_request_on_overload (self);
    else if (batch_request_note_stall (self) && !s_needs_no_majority (self))
        batch_request_on_stall (self);
    else if (batch_request_downgrade_may_help (self))
        batch_request_fail_majority (self);
    else
        batch_fail (self, job_outcome (order->call.status, false), order->why);
}

/*  Asks for as little of the key as the jobs need, unless `reads_all_items` or `reads_details` is
 *  set. */
static void s_read (batch_t *self)
{
    const job_queue_t *queue = self->queue;
    request_t *request = &self->request;
    assert (TAILQ_EMPTY (&self->taken)); /* No job runs before its read. */
    batch_clear_request (self);
    GIVE (request, request, op, bytes_text ("get"));
    if (self->reads_details || self->reads_all_items ||
        !fast_path_narrow (queue, self->job_count, request))
        GIVE (request, request, fields, true);
    self->order.whole = self->reads_details;
    if (!self->reads_details) {
        if (self->reads_all_items || fast_path_needs_times (queue, self->job_count))
            GIVE (request, request, times, true);
        /* As in Redis, the newest value wins, and a SET with this context resets a counter. */
        GIVE (request, request, newest, true);
        GIVE (request, request, overrules, true);
    }
    if (self->method == METHOD_DECIDED && !self->reads_details)
        GIVE (request, request, decided, true);
    /* With the context of the key's last write as its `floor`, the get sees that write. */
    if (queue->floor.size > 0 && (!request->decided || queue->last_write_merged))
        GIVE (request, request, floor, bytes_lend (queue->floor));
    if (queue->wait_for && !request->decided)
        GIVE (request, request, wait_for, bytes_text (queue->wait_for));
    batch_request_send (self, CW_GET, s_on_read_reply);
}

void batch_read_begin (batch_t *self)
{
    if (self->queue->floor_until_ms > 0 && self->queue->floor_until_ms <= self->began_ms)
        job_queue_set_floor (self->queue, (bytes_t){0});
    ordering_recall_outage (self);
    self->reads_all_items = self->may_skip_renewals =
        lazy_renewal_is_wanted (self) &&
        !ordering_has_outage (self->queue, METHOD_MAJORITY, self->began_ms);
    if (!self->may_skip_renewals)
        self->fast_path = fast_path_choose (self->queue, self->job_count, self->method);
    if (self->fast_path == FAST_PATH_NONE) {
        s_read (self);
        return;
    }
    self->read.has_value = true;
    self->read.context = bytes_lend (self->queue->floor);
    s_run (self);
}
