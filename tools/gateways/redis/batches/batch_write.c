/*  batch_write.c - see batch_write.h. */
#include "batch_write.h"

#include <assert.h>

#include "batch_request.h"
#include "core/hash.h"
#include "core/key/context.h"
#include "messages/minmax.h"
#include "fast_path.h"
#include "key_turn.h"
#include "lanes.h"
#include "ordering.h"
#include "readers_first.h"
#include "tools/common/redis_layout.h"

#define REPEATS_COUNT 8u /* max repeats of a batch after FAILURE_KEY_CHANGED */

/* ---- the outcome of a write ---- */

/*  Returns the cluster's time minus that of this machine's clock, as of the decided read. */
static uint64_t s_clock_offset_ms (const batch_t *self)
{
    return self->read.now - self->read_ms;
}

/*  A *defeat* is a failed compare-and-swap: another writer came between the read and the write.
 *  Until the time-out, the jobs run again in a new batch, which reads anew. See FAILURE_KEY_CHANGED
 *  for other writes. */
static void s_on_defeat (batch_t *self)
{
    job_queue_t *queue = self->queue;
    service_t *service = queue->batcher->service;
    service->figures.conflicts++;
    key_turn_note_collision (queue, s_clock_offset_ms (self));
    /* The wait for a turn does not count against the time-out. */
    if (key_turn_note_defeat (queue) || queue->defeated_ms == 0)
        queue->defeated_ms = self->began_ms;
    queue->defeated_ms = lanes_after_pause_ms (queue->batcher, queue->defeated_ms);
    if (clock_now_ms () >= queue->defeated_ms + (uint64_t) service->options->timeout_ms) {
        ordering_fail_majority (self, OUTCOME_AGAIN, false,
                                "other writers kept changing the key until the time-out");
        return;
    }
    batch_repeat (self);
}

/*  The write was not enough, or may not have been. Its jobs get a batch that reads first. */
static void s_repeat_with_read (batch_t *self)
{
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting))
        job_require_read (job);
    batch_repeat (self);
}

/*  Like s_repeat_with_read, for a write that is stored or may be. */
static void s_repeat_after_store (batch_t *self)
{
    batch_note_maybe_stored (self);
    s_repeat_with_read (self);
}

static void s_on_write_reply (order_t *order);

/*  Sends a stored `replace` again. It has no context, because the key's floor covers the write by
 *  now, and would make the nodes take it for a new one (witness_next_id). */
static void s_complete (batch_t *self)
{
    request_t *write = &self->request;
    self->completes = true;
    batch_note_maybe_stored (self);
    batch_clear_request (self);
    key_copy_write (&self->copy, (int) lanes_max_wait_ms (self->queue), write);
    GIVE (request, write, context, (bytes_t){0});
    GIVE (request, write, put_id, bytes_view (self->put_id, sizeof self->put_id));
    GIVE (request, write, replace, true);
    GIVE (request, write, completes, true);
    GIVE (request, write, again, true);
    batch_request_send (self, CW_WRITE, s_on_write_reply);
}

/*  Handles the get that tells whether a write without a read has replaced all that the key had. If
 *  not, the write is sent again under its put_id. It then removes only older data, whereas a new
 *  write would undo those that have followed it. */
static void s_on_check_reply (order_t *order)
{
    batch_t *self = (batch_t *) order;
    assert (self->fast_path == FAST_PATH_REPLACE);
    bool replaced_all = order->decoded && order->decoded->reply.got.covered;
    data_conclude (order->decoded, NULL, NULL);
    if (replaced_all)
        batch_end (self);
    else if (self->completes)
        s_repeat_after_store (self);
    else
        s_complete (self);
}

static bool s_has_increment (const batch_t *self)
{
    for (size_t i = 0; i < self->copy.count; i++)
        if (self->copy.items[i].added)
            return true;
    return false;
}

/*  Returns true if a write of unknown outcome can be sent again with a downgraded quorum. A
 *  decided one cannot: without its condition, it could undo the writes that have come since. */
static bool s_may_resend (const batch_t *self)
{
    return !batch_request_is_decided_write (self) && self->request.strict &&
           !s_has_increment (self) && ordering_may_downgrade (self) &&
           !batch_request_is_late (self) && !batch_request_is_abandoned (self);
}

/*  Downgrades a write of unknown outcome, and resends it. Its jobs keep their replies, because a
 *  new read may show their own write. Both writes have one put_id, so deletes remove both. */
static void s_resend (batch_t *self)
{
    request_t *write = &self->request;
    batch_note_maybe_stored (self);
    ordering_note_outage (self->queue, METHOD_MAJORITY);
    /* batch_request_send gives the write the downgraded quorum. */
    write->has &= ~(CODEC_BIT (request, w) | CODEC_BIT (request, strict));
    write->strict = false;
    write->w = 0;
    GIVE (request, write, again, true);
    ordering_downgrade (self, self->order.why);
    batch_request_send (self, self->order.call.op, s_on_write_reply);
}

/*  Returns true if a write of unknown outcome has a client that has left, and the jobs of the
 *  other clients may run again. They may if each of their writes is a SET without a condition, and
 *  the last write is a SET of a client that has left: nothing of theirs can be stored then. No read
 *  may precede such a SET, because that could see the write. */
static bool s_others_may_rerun (const batch_t *self)
{
    bool has_read = false, may_be_stored = false;
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting)) {
        bool sets = action_class (&job->action) == ACTION_SET;
        if (job->changed && !lanes_is_abandoned (job) && (has_read || !sets))
            return false;
        if (job->changed)
            may_be_stored = !lanes_is_abandoned (job) || (may_be_stored && !sets);
        has_read |= !job->changed;
    }
    return !may_be_stored && !batch_request_is_decided_write (self) &&
           batch_request_is_abandoned (self);
}

/*  Why a write was not stored, or may not have been. */
typedef enum {
    FAILURE_CAS_CONFLICT,   /* Another writer came between the read and the decided write. */
    FAILURE_OF_ONE_COMMAND, /* One of several commands is too large, or is forbidden. */
    FAILURE_KEY_CHANGED,    /* Other writers have removed or filled the key since the read. */
    FAILURE_COUNTER_LIMIT,  /* One node's share of a counter may be at its limit. */
    FAILURE_KEY_FULL,       /* The key is still full after all repeats. */
    FAILURE_DISAGREEMENT,   /* The write still misses the key that its read finds. */
    FAILURE_STALL,          /* The nodes are slow or silent, and the jobs are patient. */
    FAILURE_ABANDONED,      /* A stall with an unknown outcome, and a client has left. */
    FAILURE_IN_DOUBT,       /* The outcome is unknown, and a resend does no harm. */
    FAILURE_NO_MAJORITY,    /* ordering.h says which jobs are downgraded. */
    FAILURE_FINAL,
} write_failure_t;

/*  Returns true if the nodes have judged the write itself. It has not stalled then. */
static bool s_is_rejected (const batch_t *self, cw_status_t status)
{
    return job_outcome (status, true) == OUTCOME_REFUSED || status == CW_NOT_FOUND ||
           (status == CW_CHANGED && batch_request_is_decided_write (self));
}

/*  The first reason that applies counts. `stalled` is the result of batch_request_note_stall. */
static write_failure_t s_classify_failure (const batch_t *self, cw_status_t status, bool stalled)
{
    outcome_t outcome = job_outcome (status, true);
    bool decided = batch_request_is_decided_write (self);
    bool may_repeat = self->queue->repeats < REPEATS_COUNT;
    if (decided && (status == CW_CHANGED || status == CW_NOT_FOUND))
        return FAILURE_CAS_CONFLICT;
    if (outcome == OUTCOME_REFUSED && batch_has_several_command_groups (self))
        return FAILURE_OF_ONE_COMMAND;
    if (status == CW_NOT_FOUND)
        return may_repeat ? FAILURE_KEY_CHANGED : FAILURE_DISAGREEMENT;
    /* On a full key, a downgrade costs less than repeats of a decided batch. */
    if (status == CW_TOO_MANY_SIBLINGS && !(decided && ordering_may_downgrade (self)))
        return may_repeat ? FAILURE_KEY_CHANGED : FAILURE_KEY_FULL;
    if (status == CW_TOO_LARGE && !self->queue->folds_counter && s_has_increment (self))
        return FAILURE_COUNTER_LIMIT;
    if (outcome == OUTCOME_AGAIN && stalled)
        return FAILURE_STALL;
    if (outcome == OUTCOME_UNKNOWN && stalled && s_others_may_rerun (self))
        return FAILURE_ABANDONED;
    if (!batch_request_downgrade_may_help (self))
        return FAILURE_FINAL;
    if (outcome == OUTCOME_UNKNOWN && s_may_resend (self))
        return FAILURE_IN_DOUBT;
    /* An undecided write that is refused for a limit would be refused again. */
    return decided || outcome == OUTCOME_AGAIN ? FAILURE_NO_MAJORITY : FAILURE_FINAL;
}

/*  Handles a write that has failed, or whose outcome is unknown. */
static void s_on_write_failure (batch_t *self, cw_status_t status)
{
    outcome_t outcome = job_outcome (status, true);
    assert (status != CW_OK);
    /* A stall can make a write abandoned, so it is noted before the classification. */
    bool stalled = !s_is_rejected (self, status) && batch_request_note_stall (self);
    switch (s_classify_failure (self, status, stalled)) {
    case FAILURE_CAS_CONFLICT: s_on_defeat (self); break;
    case FAILURE_OF_ONE_COMMAND: batch_halve (self); break;
    case FAILURE_KEY_CHANGED:
        self->queue->repeats++;
        batch_repeat (self);
        break;
    case FAILURE_COUNTER_LIMIT:
        self->queue->folds_counter = true; /* The next write moves the counter into the value. */
        batch_repeat (self);
        break;
    case FAILURE_KEY_FULL:
        batch_fail (self, outcome,
                    "the key is full: its values have 4 times limits/value, or other writers have "
                    "reached limits/siblings");
        break;
    case FAILURE_DISAGREEMENT:
        batch_fail (self, outcome, "the owners of this key do not agree yet");
        break;
    case FAILURE_STALL: batch_request_on_stall (self); break;
    case FAILURE_ABANDONED: s_repeat_after_store (self); break;
    case FAILURE_IN_DOUBT: s_resend (self); break;
    case FAILURE_NO_MAJORITY: batch_request_fail_majority (self); break;
    case FAILURE_FINAL: batch_fail (self, outcome, self->order.why); break;
    }
}

/*  Returns the `wait_for` that lets a later get see this write. A floor cannot reveal a missing
 *  delete or renewal, so after those the get must wait for all owners. */
static const char *s_wait_for (const request_t *write)
{
    for (size_t i = 0; i < write->changes.count; i++)
        if (!bytes_equal (write->changes.items[i].op, bytes_text ("delete")))
            return "increments";
    return "owners";
}

/*  Keeps what later batches need of a stored write, so that they see it. The key stays in the table
 *  while that write is among the last ones of a connection. */
static void s_remember (batch_t *self, const write_reply_t *written)
{
    job_queue_t *queue = self->queue;
    const service_t *service = queue->batcher->service;
    uint32_t r = ordering_r (service, self->method);
    bool fits = queue->batcher->floor_bytes < LIMIT_REDIS_FLOORS_BYTES;
    queue->wait_for = r + written->acks <= service->cluster.n ? s_wait_for (&self->request) : NULL;
    queue->last_write_merged = self->method == METHOD_MERGING;
    if (written->context.size > 0)
        fast_path_keep_floor (queue, written->context, self->read.narrow);
    else if (self->copy.expiry_ms == KEY_COPY_NEVER)
        queue->floor_until_ms = 0;
    else /* The reply to an `expire` has no context, so the floor lacks the new expiry time. */
        queue->floor_until_ms = self->began_ms + LIMIT_PURGE_WAIT_MS +
                                (uint64_t) MAX_OF (self->copy.expiry_ms - self->copy.now_ms, 0);
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting))
        if (job->changed)
            job_queue_use (
                &job->caller->floors[job->caller->floors_count++ % LIMIT_REDIS_FLOORS_COUNT],
                fits ? queue : NULL);
    job_t *first = TAILQ_FIRST (&self->taken);
    if (first->on_key.reserves_key)
        job_keep_tag (first, written->tag);
}

/*  Handles the outcome of a write, also if no reply has come. */
static void s_on_write_reply (order_t *order)
{
    batch_t *self = (batch_t *) order;
    job_queue_t *queue = self->queue;
    service_t *service = queue->batcher->service;
    cw_status_t status = order->call.status;
    bool decided = batch_request_is_decided_write (self);
    assert (order->call.op != CW_GET && !TAILQ_EMPTY (&self->taken));
    service->figures.resent += !decided && order->job.in_doubt;
    if (status == CW_OK) {
        s_remember (self, &order->decoded->reply.written);
        readers_first_note_write (self);
    }
    if (status == CW_OK && decided && !order->decoded->reply.written.uncontested)
        key_turn_note_collision (queue, s_clock_offset_ms (self));
    bool missed = fast_path_has_missed (queue, self->fast_path, order);
    data_conclude (order->decoded, NULL, NULL);
    if (missed && status == CW_OK) {
        batch_clear_request (self);
        self->request = fast_path_make_check (queue);
        batch_request_send (self, CW_GET, s_on_check_reply);
    } else if ((missed && order->job.in_doubt) || (self->completes && status != CW_OK))
        s_repeat_after_store (self); /* A node of 0.14.0 refuses `completes`. */
    else if (missed)
        s_repeat_with_read (self);
    else if (status == CW_OK)
        batch_end (self);
    else if (status == CW_OVERLOADED && !self->request.again)
        batch_request_on_overload (self);
    else
        s_on_write_failure (self, status);
}

/* ---- the write ---- */

/*  Returns true if undecided writes since the read may stay beside a decided write. The commands
 *  arrived before the read, so those writes are concurrent with them. Only a WATCH must notice. */
static bool s_ignores_undecided_writes (const batch_t *self)
{
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting))
        if (job->root->command.isolation == ISOLATION_WATCHED)
            return false;
    return true;
}

/*  Frees the reply to the read, of which the write needs only the tag and the context. Afterwards
 *  only the numbers in `read` are valid. */
static void s_shrink_frame (batch_t *self)
{
    bytes_t *tag = &self->request.if_unchanged, *context = &self->request.context;
    buffer_t kept;
    buffer_init (&kept, tag->size + context->size);
    buffer_append (&kept, tag->data, tag->size);
    buffer_append (&kept, context->data, context->size);
    bytes_clear (&self->frame);
    self->frame = buffer_take (&kept);
    *context = bytes_view (self->frame.data + tag->size, context->size);
    *tag = bytes_view (self->frame.data, tag->size);
}

/*  Returns true if the read's expiry time is only the `ttl` of a value. The reply does not tell,
 *  but its context has the key's own expiry time. */
static bool s_ends_with_values (const batch_t *self)
{
    context_t opened;
    seen_times_t seen;
    if (self->read.ends == 0 ||
        context_open (self->read.context, hash_bytes (self->queue->key), &opened, &seen) != 0)
        return false;
    context_clear (&opened);
    return self->read.context.size > 0 && seen.lifetime.ends_ms != self->read.ends;
}

/*  Returns true if a change is of a client that has given up, even if a later SET replaces it. */
static bool s_has_abandoned_change (const batch_t *self)
{
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting))
        if (job->changed && lanes_is_abandoned (job))
            return true;
    return false;
}

void batch_write_begin (batch_t *self)
{
    batcher_t *batcher = self->queue->batcher;
    if (s_has_abandoned_change (self)) { /* The next batch drops that job, even in this pass. */
        for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting))
            lanes_check_client_again (job);
        batch_put_back (self);
    }
    const job_t *writer = TAILQ_FIRST (&self->taken);
    while (writer && !writer->changed)
        writer = TAILQ_NEXT (writer, waiting);
    batch_clear_request (self);
    if (writer) /* A very long key is stored under a hash, and a field keeps its end. */
        self->copy.tail = redis_layout_tail (writer->database, *action_key (&writer->action, 0));
    self->copy.ends_with_values = writer && s_ends_with_values (self);
    int max_wait_ms = (int) lanes_max_wait_ms (self->queue);
    if (!writer || !key_copy_write (&self->copy, max_wait_ms, &self->request)) {
        batch_end (self);
        return;
    }
    bool conditional = batch_request_is_decided_write (self);
    if (!conditional)
        ordering_disclaim (self);
    /* With the field `merge`, a decided write replaces this context, and keeps other values. */
    const bytes_t *replaced =
        s_ignores_undecided_writes (self) ? &self->read.context : self->copy.covered;
    if (conditional && replaced) {
        GIVE (request, &self->request, merge, true);
        GIVE (request, &self->request, context, bytes_lend (*replaced));
    }
    if (self->frame.size >= BYTES_SHARED_MIN && (conditional || self->request.context.size > 0))
        s_shrink_frame (self);
    batch_finish_jobs (self, writer->root); /* Earlier replies do not depend on the write. */
    /* Each write gets a new put_id, whose second half is a counter. */
    bytes_write_number (batcher->put_id + 8, bytes_read_number (batcher->put_id + 8, 8) + 1, 8);
    memcpy (self->put_id, batcher->put_id, sizeof self->put_id);
    GIVE (request, &self->request, put_id, bytes_view (self->put_id, sizeof self->put_id));
    if (self->fast_path == FAST_PATH_REPLACE)
        GIVE (request, &self->request, replace, true);
    batcher->service->figures.writes++;
    batch_request_send (self, self->request.changes.count > 0 || conditional ? CW_WRITE : CW_EXPIRE,
                        s_on_write_reply);
}
