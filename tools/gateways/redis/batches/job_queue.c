/*  job_queue.c - see job_queue.h. */
#include "job_queue.h"

#include <assert.h>
#include <stdlib.h>
#include <xxhash.h>

#include "lanes.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/gateways/redis/jobs/key_patterns.h"

/* ---- the table ---- */

static size_t s_bucket (const batcher_t *self, bytes_t key)
{
    return XXH3_64bits_withSeed (key.data, key.size, self->seed) % BUCKETS_COUNT;
}

static job_queue_t *s_find (const caller_t *caller, bytes_t key)
{
    const batcher_t *self = caller->service->batcher;
    job_queue_t *queue = LIST_FIRST (&self->buckets[s_bucket (self, key)]);
    while (queue && (queue->login != caller->login || !bytes_equal (queue->key, key)))
        queue = LIST_NEXT (queue, bucket);
    return queue;
}

static job_queue_t *s_open (const job_t *job, bytes_t name)
{
    uint8_t room[LIMIT_KEY_BYTES];
    batcher_t *self = job->caller->service->batcher;
    bytes_t key = redis_layout_key (room, job->database, name);
    job_queue_t *queue = s_find (job->caller, key);
    if (queue)
        return queue;
    queue = memory_resize (NULL, 1, sizeof *queue + key.size);
    *queue =
        (job_queue_t){.batcher = self,
                      .max_command_groups = COMMAND_GROUPS_COUNT,
                      .exact = key_patterns_match (&self->service->patterns, PATTERNS_EXACT, &name),
                      .lazy = key_patterns_match (&self->service->patterns, PATTERNS_LAZY, &name),
                      .is_session = key_patterns_is_session (&self->service->patterns, &name),
                      .relaxed = key_patterns_relax (&self->service->patterns, &name)};
    queue->key = bytes_view (memcpy (queue + 1, key.data, key.size), key.size);
    login_hold (&queue->login, job->caller->login);
    TAILQ_INIT (&queue->waiting);
    LIST_INSERT_HEAD (&self->buckets[s_bucket (self, key)], queue, bucket);
    return queue;
}

void job_queue_set_floor (job_queue_t *queue, bytes_t context)
{
    queue->batcher->floor_bytes += context.size - queue->floor.size;
    bytes_clear (&queue->floor);
    queue->floor = context;
    queue->floor_until_ms = 0;
}

void job_queue_tend (job_queue_t *queue)
{
    if (queue->busy)
        return;
    queue->busy = !TAILQ_EMPTY (&queue->waiting);
    if (queue->busy)
        lanes_add (queue);
    else if (queue->references == 0 && !queue->reserved_by) {
        job_queue_set_floor (queue, (bytes_t){0});
        LIST_REMOVE (queue, bucket);
        login_hold (&queue->login, NULL);
        free (queue);
    }
}

bool batcher_knows (const job_t *job, bytes_t key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    return s_find (job->caller, redis_layout_key (room, job->database, key)) != NULL;
}

void job_queue_use (job_queue_t **place, job_queue_t *queue)
{
    job_queue_t *former = *place;
    *place = queue;
    if (queue && queue->references++ == 0)
        queue->batcher->floor_bytes += sizeof *queue + queue->key.size;
    if (former && --former->references == 0) {
        former->batcher->floor_bytes -= sizeof *former + former->key.size;
        job_queue_tend (former);
    }
}

void batcher_forget (caller_t *caller)
{
    for (size_t i = 0; i < LIMIT_REDIS_FLOORS_COUNT; i++)
        job_queue_use (&caller->floors[i], NULL);
    session_guard_clear (&caller->guard);
}

/*  Returns when the key's oldest command came, or UINT64_MAX if none is due or under way. */
static uint64_t s_oldest_us (const job_queue_t *queue)
{
    const job_t *first = TAILQ_FIRST (&queue->waiting);
    if (queue->batch_oldest_us > 0)
        return queue->batch_oldest_us;
    return queue->busy && first ? first->root->command.began_us : UINT64_MAX;
}

size_t job_queue_count_earliest (const job_queue_t *queue, size_t count)
{
    const batcher_t *self = queue->batcher;
    uint64_t oldest_us = UINT64_MAX;
    for (const job_queue_t *other = LIST_FIRST (&self->buckets[s_bucket (self, queue->key)]); other;
         other = LIST_NEXT (other, bucket))
        if (other != queue && bytes_equal (other->key, queue->key))
            oldest_us = MIN_OF (oldest_us, s_oldest_us (other));
    if (oldest_us == UINT64_MAX ||
        clock_now_us () < oldest_us + 1000 * self->concurrency_limit.unit_ms)
        return count;
    size_t earliest = 0;
    for (const job_t *job = TAILQ_FIRST (&queue->waiting);
         earliest < count && job->root->command.began_us <= oldest_us;
         job = TAILQ_NEXT (job, waiting))
        earliest++;
    return earliest;
}

/* ---- pauses ---- */

uint64_t job_queue_hash (const job_queue_t *queue)
{
    return XXH3_64bits_withSeed (queue->key.data, queue->key.size, queue->batcher->seed);
}

bool job_queue_rests (job_queue_t *queue)
{
    if (queue->resume_ms == 0 || queue->resume_ms <= clock_now_ms ())
        return false;
    TAILQ_INSERT_TAIL (&queue->batcher->resting, queue, resting);
    return true;
}

void job_queue_wake_all (batcher_t *self)
{
    for (job_queue_t *queue = TAILQ_FIRST (&self->resting), *next; queue; queue = next) {
        next = TAILQ_NEXT (queue, resting);
        if (queue->resume_ms > clock_now_ms ())
            continue;
        TAILQ_REMOVE (&self->resting, queue, resting);
        queue->busy = false;
        job_queue_tend (queue);
    }
}

long job_queue_wait_ms (const batcher_t *self, long max_ms)
{
    for (job_queue_t *queue = TAILQ_FIRST (&self->resting); queue;
         queue = TAILQ_NEXT (queue, resting)) {
        long left_ms = (long) (queue->resume_ms - clock_now_ms ());
        max_ms = MIN_OF (max_ms, MAX_OF (left_ms, 0));
    }
    return fair_queue_wait_ms (&self->due, max_ms);
}

/* ---- jobs ---- */

void batcher_start_job (job_t *job)
{
    job_begin (job);
    if (!job->parent && session_guard_forbids (job)) {
        job_hold_back (job);
        job_finish (job);
        return;
    }
    if (job->action.verb->advance) {
        job_advance (job);
        return;
    }
    if (job->action.verb->prepare && !job->action.verb->prepare (job)) {
        job_finish (job);
        return;
    }
    if (lanes_refuses (job))
        return;
    job_queue_t *queue = s_open (job, *action_key (&job->action, 0));
    if (queue->exact)
        job_isolate (job->root, ISOLATION_DECIDED);
    queue->readers.have_come |= action_only_reads (&job->root->action);
    job_classify (job, TAILQ_LAST (&queue->waiting, job_list));
    TAILQ_INSERT_TAIL (&queue->waiting, job, waiting);
    lanes_join (job, queue);
}

void batcher_keep_turn (job_t *job, bytes_t key)
{
    job_queue_t *queue = s_open (job, key);
    assert (queue->reserved_by == job);
    queue->keeps_turn = true;
}

void batcher_release (job_t *job, bytes_t key)
{
    job_queue_t *queue = s_open (job, key);
    if (queue->reserved_by == job) {
        queue->reserved_by = NULL;
        queue->keeps_turn = false;
    }
    job_queue_tend (queue);
}

/*  Returns whether that were all of them. */
static bool s_resume (job_list_t *jobs, size_t max)
{
    job_t *job = TAILQ_FIRST (jobs);
    for (; job && max-- > 0; job = TAILQ_NEXT (job, sibling))
        if (job->state == JOB_QUEUED)
            job_queue_tend (job->queue);
        else
            s_resume (&job->children, SIZE_MAX);
    return !job;
}

void batcher_resume (caller_t *caller)
{
    if (caller->has_skipped_job && caller_has_time (caller) &&
        !caller_is_over (caller, caller->unsent_bytes))
        caller->has_skipped_job = !s_resume (&caller->jobs, caller->window);
}

batcher_t *batcher_new (service_t *service, multiplexer_t *multiplexer)
{
    batcher_t *self = memory_new (1, sizeof *self);
    self->service = service;
    self->multiplexer = multiplexer;
    self->waits_for_nodes = !options_given (service->options, "--timeout") &&
                            !options_given (service->options, "--max-wait") &&
                            !options_given (service->options, "--sentinel");
    concurrency_limit_init (&self->concurrency_limit, (uint64_t) service->options->timeout_ms);
    fair_queue_init (&self->due, LIMIT_REDIS_BATCHES_COUNT,
                     (uint64_t) service->options->timeout_ms);
    TAILQ_INIT (&self->resting);
    cw_put_id (self->put_id);
    self->seed = bytes_read_number (self->put_id, 8);
    self->last_lease_id = bytes_read_number (self->put_id + 8, 8);
    cw_put_id (self->put_id);
    return self;
}

void batcher_destroy (batcher_t **self_p)
{
    if (*self_p)
        fair_queue_clear (&(*self_p)->due);
    free (*self_p);
    *self_p = NULL;
}
