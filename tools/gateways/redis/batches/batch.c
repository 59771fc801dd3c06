/*  batch.c - see batch.h. */
#include "batch.h"

#include <assert.h>
#include <stdlib.h>

#include "lanes.h"
#include "lazy_renewal.h"
#include "key_turn.h"
#include "messages/minmax.h"

constexpr uint64_t RUN_MS = 10; /* After this time, a batch takes no further command or EXEC. */
/* A batch that computes longer is refused, as it holds up all clients. */
constexpr uint64_t BATCH_CPU_MS = 250;
#define SHORT_COUNT 16u /* A batch with fewer jobs and no script is not timed. */

job_t *batch_first_job (const batch_t *self)
{
    return TAILQ_FIRST (TAILQ_EMPTY (&self->taken) ? &self->queue->waiting : &self->taken);
}

bool batch_may_run (const job_t *job)
{
    caller_t *caller = job->caller;
    if (job->queue->reserved_by || job->on_key.reserves_key)
        return !job->queue->reserved_by || job->queue->reserved_by == job->parent;
    bool first = job->root == TAILQ_FIRST (&caller->jobs);
    bool over = caller_is_over (caller, caller->unsent_bytes + (first ? 0 : caller->reply_bytes));
    /* The oldest command on one key always runs, so that its batch can end. */
    over = over || (!caller_has_time (caller) && (!first || job->root->command.exclusive));
    caller->has_skipped_job |= over;
    return !over;
}

/*  Returns true if the batch has used BATCH_CPU_MS since the first call with `starts`. */
static bool s_is_overlong (cpu_meter_t *meter, bool starts)
{
    if (meter->read_us > 0)
        cpu_meter_poll (meter, BATCH_CPU_MS);
    else if (starts)
        cpu_meter_start (meter);
    return cpu_meter_exceeds (meter, BATCH_CPU_MS);
}

/*  Returns true if the jobs have given an exact key an earlier expiry time, which may pass before
 *  their write is stored. Until then other gateways read the former key, so no later job may assume
 *  that the key is still there. */
static bool s_may_expire_unwritten (const batch_t *self, const key_copy_t *copy,
                                    int64_t read_expiry_ms)
{
    return self->queue->exact && copy->expiry_ms < read_expiry_ms &&
           copy->expiry_ms - copy->now_ms < (int64_t) lanes_max_wait_ms (self->queue);
}

bool batch_take_jobs (batch_t *self, key_copy_t *copy)
{
    const int64_t read_expiry_ms = copy ? copy->expiry_ms : KEY_COPY_NEVER;
    job_queue_t *queue = self->queue;
    const job_t *root = NULL;
    size_t groups = 0, reply_bytes = 0;
    uint64_t until_ms = self->job_count > 1 && copy ? clock_now_ms () + RUN_MS : UINT64_MAX;
    cpu_meter_t meter = {0};
    bool runs = false;
    job_t *next = TAILQ_FIRST (&queue->waiting);
    for (size_t i = 0; i < self->job_count; i++) {
        job_t *job = next;
        next = TAILQ_NEXT (job, waiting);
        if (job->root != root) {
            if (groups == queue->max_command_groups || caller_is_over (job->caller, reply_bytes) ||
                (groups > 0 && (job->on_key.reserves_key || clock_now_ms () > until_ms)) ||
                (copy && copy->changes > 0 && job->action.verb->takes_tag) ||
                (copy && s_may_expire_unwritten (self, copy, read_expiry_ms)))
                break;
            root = job->root;
            runs = batch_may_run (job);
            groups += runs;
            /* A read that was sent before this group may have failed while it waited. */
            if (!root->command.exclusive)
                job->root->action.stopped = session_guard_forbids (root);
        }
        if (!runs)
            continue;
        TAILQ_REMOVE (&queue->waiting, job, waiting);
        TAILQ_INSERT_TAIL (&self->taken, job, waiting);
        if (job->on_key.reserves_key)
            queue->reserved_by = job->parent;
        if (copy && job != root &&
            s_is_overlong (&meter, i + 1 >= SHORT_COUNT || job->script.size > 0))
            copy = NULL;
        job_set_spared (job, copy && lazy_renewal_spares (self, job));
        if (copy)
            job_run (job, copy);
        reply_bytes += job->reply_bytes;
    }
    return copy != NULL;
}

size_t batch_put_back (batch_t *self)
{
    size_t groups = 0;
    const job_t *root = NULL;
    for (job_t *job; (job = TAILQ_LAST (&self->taken, job_list)); root = job->root) {
        groups += job->root != root;
        job_forget_run (job);
        job_set_aborted (job, false);
        TAILQ_REMOVE (&self->taken, job, waiting);
        TAILQ_INSERT_HEAD (&self->queue->waiting, job, waiting);
    }
    return groups;
}

void batch_note_maybe_stored (batch_t *self)
{
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting))
        if (job->changed)
            job_note_maybe_stored (job);
}

bool batch_has_several_command_groups (const batch_t *self)
{
    return TAILQ_FIRST (&self->taken)->root != TAILQ_LAST (&self->taken, job_list)->root;
}

void batch_finish_jobs (batch_t *self, const job_t *root)
{
    for (job_t *job; (job = TAILQ_FIRST (&self->taken)) && job->root != root;) {
        TAILQ_REMOVE (&self->taken, job, waiting);
        if ((self->method == METHOD_MERGING || job->on_key.downgraded) && !job->queue->relaxed)
            job_note_merged (job);
        if (self->catching_up)
            job_note_catching_up (job);
        lanes_leave (job);
        self->job_count--;
        job_finish (job);
    }
}

void batch_note_wait (const batch_t *self)
{
    wait_t wait = self->order.call.op == CW_GET ? WAIT_READ : WAIT_WRITE;
    uint64_t now_us = clock_now_us ();
    const job_t *root = NULL;
    size_t left = self->job_count;
    for (job_t *job = batch_first_job (self); job && left > 0;
         job = TAILQ_NEXT (job, waiting), left--) {
        if (job->root == root)
            continue;
        root = job->root;
        slow_log_note_wait (job, wait, self->sent_us, now_us);
        slow_log_note_request (job, self->order.call.status == CW_CHANGED);
    }
}

void batch_note_catching_up (batch_t *self)
{
    const data_request_t *data = self->order.decoded;
    bool reads = self->order.call.op == CW_GET;
    if (!data || self->queue->relaxed ||
        !(reads ? data->reply.got.catching_up : data->reply.written.catching_up))
        return;
    self->catching_up = true;
    fallback_log_explain (&self->queue->batcher->service->merges,
                          "a key's owners are catching up, and the nodes with their hints do not "
                          "answer");
}

void batch_clear_request (batch_t *self)
{
    if (self->request.changes.count > 0 || HAS (request, &self->request, only))
        codec_clear (&request_schema, &self->request);
    self->request = (request_t){0};
}

void batch_clear_read (batch_t *self)
{
    key_copy_clear (&self->copy);
    codec_clear (&get_reply_schema, &self->read);
    bytes_clear (&self->frame);
}

void batch_end (batch_t *self)
{
    job_queue_t *queue = self->queue;
    batch_clear_request (self);
    batch_clear_read (self);
    if (!TAILQ_EMPTY (&self->taken)) {
        queue->repeats = 0;
        queue->defeated_ms = self->bypasses_turn ? queue->defeated_ms : 0;
        queue->folds_counter = queue->unreadable = false;
        queue->max_command_groups = MIN_OF (2 * queue->max_command_groups, COMMAND_GROUPS_COUNT);
    }
    key_turn_note_batch_end (queue);
    batch_finish_jobs (self, NULL);
    fair_queue_close (&queue->batcher->due, &queue->entry);
    free (self);
    queue->batcher->batches_under_way--;
    queue->batch_oldest_us = 0;
    queue->busy = false;
    job_queue_tend (queue);
}

void batch_fail (batch_t *self, outcome_t outcome, const char *why)
{
    if (TAILQ_EMPTY (&self->taken))
        batch_take_jobs (self, NULL);
    for (job_t *job = TAILQ_FIRST (&self->taken); job; job = TAILQ_NEXT (job, waiting)) {
        if (outcome == OUTCOME_UNKNOWN && !job->changed)
            job_fail (job, OUTCOME_AGAIN, BATCH_NO_ANSWER);
        else
            job_fail (job, outcome, why);
        job_forget_run (job);
    }
    batch_end (self);
}

void batch_repeat (batch_t *self)
{
    batch_put_back (self);
    batch_end (self);
}

void batch_halve (batch_t *self)
{
    self->queue->max_command_groups = batch_put_back (self) / 2;
    assert (self->queue->max_command_groups > 0);
    batch_end (self);
}
