/*  round_table.c - see round_table.h. */
#include "round_table.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>
#include <xxhash.h>

#include "lanes.h"
#include "messages/memory.h"
#include "tools/gateways/redis/jobs/key_patterns.h"

/* ---- the table ---- */

static size_t s_bucket (const rounds_t *self, bytes_t key)
{
    return XXH3_64bits_withSeed (key.data, key.size, self->seed) % BUCKETS_COUNT;
}

static round_t *s_find (const caller_t *caller, bytes_t key)
{
    const rounds_t *self = caller->service->rounds;
    round_t *round = LIST_FIRST (&self->buckets[s_bucket (self, key)]);
    while (round && (round->login != caller->login || !bytes_equal (round->key, key)))
        round = LIST_NEXT (round, bucket);
    return round;
}

static round_t *s_open (const job_t *job, bytes_t name)
{
    uint8_t room[LIMIT_KEY_BYTES];
    rounds_t *self = job->caller->service->rounds;
    bytes_t key = redis_layout_key (room, job->database, name);
    round_t *round = s_find (job->caller, key);
    if (round)
        return round;
    round = memory_resize (NULL, 1, sizeof *round + key.size);
    *round =
        (round_t){.rounds = self,
                  .units = UNITS_COUNT,
                  .exact = key_patterns_match (&self->service->patterns, PATTERNS_EXACT, &name),
                  .lazy = key_patterns_match (&self->service->patterns, PATTERNS_LAZY, &name),
                  .patient = key_patterns_is_session (&self->service->patterns, &name),
                  .relaxed = key_patterns_relax (&self->service->patterns, &name)};
    round->key = bytes_view (memcpy (round + 1, key.data, key.size), key.size);
    login_hold (&round->login, job->caller->login);
    TAILQ_INIT (&round->waiting);
    LIST_INSERT_HEAD (&self->buckets[s_bucket (self, key)], round, bucket);
    return round;
}

void round_set_floor (round_t *round, bytes_t context)
{
    round->rounds->floor_bytes += context.size - round->floor.size;
    bytes_clear (&round->floor);
    round->floor = context;
    round->floor_until_ms = 0;
}

void round_tend (round_t *round)
{
    if (round->busy)
        return;
    round->busy = !TAILQ_EMPTY (&round->waiting);
    if (round->busy)
        lanes_add (round);
    else if (round->users == 0 && !round->holder) {
        round_set_floor (round, (bytes_t){0});
        LIST_REMOVE (round, bucket);
        login_hold (&round->login, NULL);
        free (round);
    }
}

bool rounds_know (const job_t *job, bytes_t key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    return s_find (job->caller, redis_layout_key (room, job->database, key)) != NULL;
}

void round_use (round_t **place, round_t *round)
{
    round_t *former = *place;
    *place = round;
    if (round && round->users++ == 0)
        round->rounds->floor_bytes += sizeof *round + round->key.size;
    if (former && --former->users == 0) {
        former->rounds->floor_bytes -= sizeof *former + former->key.size;
        round_tend (former);
    }
}

void rounds_forget (caller_t *caller)
{
    for (size_t i = 0; i < LIMIT_REDIS_FLOORS_COUNT; i++)
        round_use (&caller->floors[i], NULL);
    session_guard_clear (&caller->guard);
}

/*  Returns when the key's oldest command came, or UINT64_MAX if none is due or under way. */
static uint64_t s_oldest_us (const round_t *round)
{
    const job_t *first = TAILQ_FIRST (&round->waiting);
    if (round->flight_us > 0)
        return round->flight_us;
    return round->busy && first ? first->root->began_us : UINT64_MAX;
}

size_t round_count_earliest (const round_t *round, size_t count)
{
    const rounds_t *self = round->rounds;
    uint64_t oldest_us = UINT64_MAX;
    for (const round_t *other = LIST_FIRST (&self->buckets[s_bucket (self, round->key)]); other;
         other = LIST_NEXT (other, bucket))
        if (other != round && bytes_equal (other->key, round->key))
            oldest_us = MIN (oldest_us, s_oldest_us (other));
    if (oldest_us == UINT64_MAX ||
        clock_now_us () < oldest_us + 1000 * self->concurrency_limit.unit_ms)
        return count;
    size_t earliest = 0;
    for (const job_t *job = TAILQ_FIRST (&round->waiting);
         earliest < count && job->root->began_us <= oldest_us; job = TAILQ_NEXT (job, waiting))
        earliest++;
    return earliest;
}

/* ---- pauses ---- */

uint64_t round_hash (const round_t *round)
{
    return XXH3_64bits_withSeed (round->key.data, round->key.size, round->rounds->seed);
}

bool round_rests (round_t *round)
{
    if (round->resume_ms == 0 || round->resume_ms <= clock_now_ms ())
        return false;
    TAILQ_INSERT_TAIL (&round->rounds->resting, round, resting);
    return true;
}

void round_table_wake (rounds_t *self)
{
    for (round_t *round = TAILQ_FIRST (&self->resting), *next; round; round = next) {
        next = TAILQ_NEXT (round, resting);
        if (round->resume_ms > clock_now_ms ())
            continue;
        TAILQ_REMOVE (&self->resting, round, resting);
        round->busy = false;
        round_tend (round);
    }
}

long round_table_wait_ms (const rounds_t *self, long max_ms)
{
    for (round_t *round = TAILQ_FIRST (&self->resting); round;
         round = TAILQ_NEXT (round, resting)) {
        long left_ms = (long) (round->resume_ms - clock_now_ms ());
        max_ms = MIN (max_ms, MAX (left_ms, 0));
    }
    return fair_queue_wait_ms (&self->due, max_ms);
}

/* ---- jobs ---- */

void rounds_start_job (job_t *job)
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
    job->round = s_open (job, *action_key (&job->action, 0));
    job->root->conditional |= job->round->exact;
    job->round->readers.have_come |= action_only_reads (&job->root->action);
    job_classify (job, TAILQ_LAST (&job->round->waiting, job_list));
    TAILQ_INSERT_TAIL (&job->round->waiting, job, waiting);
    lanes_join (job);
}

void rounds_keep_turn (job_t *job, bytes_t key)
{
    round_t *round = s_open (job, key);
    assert (round->holder == job);
    round->keeps_turn = true;
}

void rounds_release (job_t *job, bytes_t key)
{
    round_t *round = s_open (job, key);
    if (round->holder == job) {
        round->holder = NULL;
        round->keeps_turn = false;
    }
    round_tend (round);
}

/*  Returns whether that were all of them. */
static bool s_resume (job_list_t *jobs, size_t max)
{
    job_t *job = TAILQ_FIRST (jobs);
    for (; job && max-- > 0; job = TAILQ_NEXT (job, sibling))
        if (job->round && !job->deferred)
            round_tend (job->round);
        else
            s_resume (&job->children, SIZE_MAX);
    return !job;
}

void rounds_resume (caller_t *caller)
{
    if (caller->has_skipped_job && caller_has_time (caller) &&
        !caller_is_over (caller, caller->unsent_bytes))
        caller->has_skipped_job = !s_resume (&caller->jobs, caller->window);
}

rounds_t *rounds_new (service_t *service, multiplexer_t *multiplexer)
{
    rounds_t *self = memory_new (1, sizeof *self);
    self->service = service;
    self->multiplexer = multiplexer;
    concurrency_limit_init (&self->concurrency_limit, (uint64_t) service->options->timeout_ms);
    fair_queue_init (&self->due, LIMIT_REDIS_BATCHES_COUNT,
                     (uint64_t) service->options->timeout_ms);
    TAILQ_INIT (&self->resting);
    cw_put_id (self->put_id);
    self->seed = bytes_read_number (self->put_id, 8);
    self->holder = bytes_read_number (self->put_id + 8, 8);
    cw_put_id (self->put_id);
    return self;
}

void rounds_destroy (rounds_t **self_p)
{
    if (*self_p)
        fair_queue_clear (&(*self_p)->due);
    free (*self_p);
    *self_p = NULL;
}
