/*  lanes.c - see lanes.h. Times are in the units of concurrency_limit.h. */
#include "lanes.h"

#include <sys/param.h>

#include "core/hash.h"

#define MOVE_UNITS 3u
#define PATIENCE_UNITS 10u
#define PAUSE_UNITS 5u
#define CATCH_UP_UNITS 20u /* The backlog of a pause has so long to drain. */
#define REST_MIN_MS 20u
#define REST_MAX_UNITS 5u
#define SHED_TIMEOUTS 10u /* A pipeline's command fails if the nodes shed it for so long. */

/* ---- the lanes ---- */

lane_t lanes_lane (const round_t *round)
{
    const flow_t *flow = round->entry.flow;
    return flow->bulk ? LANE_BULK : flow->kind == FLOW_SMALL ? LANE_SINGLE : LANE_LARGE;
}

static bool s_is_bulk (const job_t *job)
{
    return job->caller->pipelines || job->root->batch ||
           (job->parent && job->parent->running >= JOB_PIPELINE_COUNT && job->root->begun);
}

static void s_remove (round_t *round)
{
    fair_queue_remove (&round->entry);
    round->due = false;
}

void lanes_add (round_t *round)
{
    const job_t *job = TAILQ_FIRST (&round->waiting);
    const char *verb = job->action.verb->name ? job->action.verb->name : "";
    uint64_t user = round->login ? round->login->user : 0;
    bool dropped = job->root->dropped != DROPPED_NOT; /* Its refusal waits for no other key. */
    round->entry = (fair_entry_t){
        .owner = round,
        .user = user,
        .read = reply_sizes_id (user + hash_bytes (bytes_text (verb)), round->key),
        .came_ms = dropped ? job->root->arrived_ms : clock_now_ms (),
        .writes = !action_only_reads (&job->action),
        .bulk = s_is_bulk (job) && s_is_bulk (TAILQ_LAST (&round->waiting, job_list)),
        .urgent = dropped || round->turn.phase > TURN_ASKED}; /* Other gateways wait for a turn. */
    for (size_t i = 0; i < job->action.count; i++)
        round->entry.sent_bytes += job->action.words[i].size;
    round->due = true;
    fair_queue_add (&round->rounds->due, &round->entry);
}

static void s_admit (job_t *job)
{
    round_t *round = job->round;
    job->deferred = false;
    job->root->admitted++;
    /* s_sift may have taken all jobs from the key, and is about to refuse this one. */
    if (round->due && round->entry.bulk && !s_is_bulk (job) && !TAILQ_EMPTY (&round->waiting))
        s_remove (round);
    else if (round->busy)
        return;
    round->busy = true;
    lanes_add (round);
}

void lanes_join (job_t *job)
{
    job->deferred = job->root->admitted >= LIMIT_REDIS_WINDOW_COUNT;
    if (job->deferred)
        TAILQ_INSERT_TAIL (&job->root->backlog, job, behind);
    else
        s_admit (job);
}

void lanes_leave (job_t *job)
{
    job_t *root = job->root, *next;
    job->round = NULL;
    if (job->deferred)
        TAILQ_REMOVE (&root->backlog, job, behind);
    else
        root->admitted--;
    while ((root->admitted < LIMIT_REDIS_WINDOW_COUNT || root->dropped != DROPPED_NOT) &&
           (next = TAILQ_FIRST (&root->backlog))) {
        TAILQ_REMOVE (&root->backlog, next, behind);
        s_admit (next);
    }
}

/* ---- refusals ---- */

static uint64_t s_timeout_ms (const service_t *service)
{
    return (uint64_t) service->options->timeout_ms;
}

/*  Returns how long a single command may wait. */
static uint64_t s_patience_ms (const rounds_t *rounds, const flow_t *flow, uint64_t now_ms)
{
    uint64_t unit_ms = rounds->concurrency_limit.unit_ms,
             timeout_ms = s_timeout_ms (rounds->service);
    if (now_ms < flow->refusing_ms)
        return unit_ms;
    return now_ms < rounds->lenient_ms ? timeout_ms : MIN (PATIENCE_UNITS * unit_ms, timeout_ms);
}

static bool s_is_abandoned (const job_t *root, uint64_t now_ms)
{
    const caller_t *caller = root->caller;
    const service_t *service = caller->service;
    uint64_t timeout_ms = s_timeout_ms (service);
    bool slept = root->arrived_ms + timeout_ms < service->woke_ms;
    bool late = slept || (!caller->pipelines && root->began_us / 1000 + timeout_ms < now_ms);
    bool fails_over = service->sentinel != NULL;
    late |= fails_over && (root->arrived_ms + JOB_FAILOVER_MS < now_ms ||
                           root->arrived_ms < service->woke_ms + JOB_FAILOVER_MS);
    bool half_done = root->changed && root->action.verb->advance;
    return late && !half_done && !action_only_reads (&root->action) &&
           ((fails_over && slept) || caller_has_left (caller));
}

bool lanes_is_abandoned (const job_t *job)
{
    return s_is_abandoned (job->root, clock_now_ms ());
}

/*  Returns true if a command has waited too long. `stands`: its key has waited that long too.
 *  `flow` is NULL if it waits for no key yet. */
static bool s_is_excess (const job_t *root, flow_t *flow, bool stands, uint64_t now_ms)
{
    const caller_t *caller = root->caller;
    const service_t *service = caller->service;
    bool shed = root->shed_ms > 0;
    if (service->max_wait_ms > 0 && (shed || !root->begun) &&
        now_ms > root->arrived_ms + service->max_wait_ms)
        return true;
    if (caller->pipelines || root->batch)
        return shed && now_ms > root->shed_ms + SHED_TIMEOUTS * s_timeout_ms (service);
    if (!flow || (!shed && (!stands || caller->begun)) ||
        now_ms <= root->began_us / 1000 + s_patience_ms (service->rounds, flow, now_ms))
        return false;
    fair_queue_note_refusal (flow, now_ms);
    return true;
}

/*  The verdict stays with the root, so that no other key of its command is begun. */
static void s_judge (job_t *root, flow_t *flow, bool stands, uint64_t now_ms)
{
    /* The look for the client is a system call, so the keys of a root share one in each pass. */
    uint64_t pass = root->caller->service->pass;
    if (root->dropped == DROPPED_NOT && root->judged_pass != pass && s_is_abandoned (root, now_ms))
        root->dropped = DROPPED_ABANDONED;
    root->judged_pass = pass;
    if (root->dropped == DROPPED_NOT && s_is_excess (root, flow, stands, now_ms))
        root->dropped = DROPPED_EXCESS;
}

static void s_drop (job_t *job)
{
    if (job->round)
        lanes_leave (job);
    job_fail (job, OUTCOME_AGAIN,
              job->root->dropped == DROPPED_EXCESS
                  ? "the cluster is overloaded; wait before the next try"
                  : "the command has waited too long, and its client may have sent it elsewhere");
    job_finish (job);
}

bool lanes_refuses (job_t *job)
{
    job_t *root = job->root;
    if (job->caller->service->max_wait_ms > 0)
        s_judge (root, NULL, false, clock_now_ms ());
    if (root->dropped == DROPPED_NOT)
        return false;
    s_drop (job);
    return true;
}

/*  Fails the jobs that must not run. Their parents may start others, so that comes last. */
static void s_sift (round_t *round, bool stands, uint64_t now_ms)
{
    job_list_t dropped = TAILQ_HEAD_INITIALIZER (dropped);
    for (job_t *job = TAILQ_FIRST (&round->waiting), *next; job; job = next) {
        next = TAILQ_NEXT (job, waiting);
        const job_t *before = TAILQ_PREV (job, job_list, waiting);
        if (!before || before->root != job->root) /* A unit has one verdict. */
            s_judge (job->root, round->entry.flow, stands, now_ms);
        if (job->root->dropped != DROPPED_NOT) {
            TAILQ_REMOVE (&round->waiting, job, waiting);
            TAILQ_INSERT_TAIL (&dropped, job, waiting);
        }
    }
    for (job_t *job; (job = TAILQ_FIRST (&dropped));) {
        TAILQ_REMOVE (&dropped, job, waiting);
        s_drop (job);
    }
}

static bool s_admits (fair_entry_t *entry, uint64_t now_ms)
{
    round_t *round = entry->owner;
    return concurrency_limit_admits (&round->rounds->concurrency_limit, lanes_lane (round), now_ms);
}

static round_t *s_round (const fair_entry_t *entry)
{
    return entry ? entry->owner : NULL;
}

round_t *lanes_next (rounds_t *rounds)
{
    uint64_t now_ms = clock_now_ms ();
    round_t *round = s_round (fair_queue_next (&rounds->due, s_admits, now_ms));
    if (round) {
        s_remove (round);
        s_sift (round, false, now_ms);
    }
    return round;
}

static void s_tend_flow (rounds_t *rounds, const flow_t *flow, uint64_t now_ms)
{
    uint64_t max_wait_ms = rounds->service->max_wait_ms;
    uint64_t patience_ms = flow->bulk ? UINT32_MAX : s_patience_ms (rounds, flow, now_ms);
    uint64_t wait_ms = max_wait_ms > 0 ? MIN (max_wait_ms, patience_ms) : patience_ms;
    round_t *round = s_round (TAILQ_FIRST (&flow->waiting));
    if (round && (now_ms < flow->refusing_ms ||
                  now_ms > round->entry.came_ms + MOVE_UNITS * rounds->concurrency_limit.unit_ms))
        multiplexer_move (rounds->multiplexer, round->login);
    for (round_t *next; round && now_ms > round->entry.came_ms + wait_ms; round = next) {
        s_sift (round, now_ms > round->entry.came_ms + patience_ms, now_ms);
        next = round->entry.flow == flow ? s_round (TAILQ_NEXT (&round->entry, link)) : NULL;
        if (TAILQ_EMPTY (&round->waiting)) {
            s_remove (round);
            TAILQ_INSERT_TAIL (&rounds->resting, round, resting); /* round_table_wake frees it. */
        }
    }
}

void lanes_tend (rounds_t *rounds)
{
    uint64_t now_ms = clock_now_ms (), unit_ms = rounds->concurrency_limit.unit_ms;
    /* A window that is full of large values explains a silence, so that is no pause. */
    if (rounds->flights > 0 && now_ms > rounds->heard_ms + PAUSE_UNITS * unit_ms &&
        fair_queue_has_room (&rounds->due, FLOW_LARGE_WRITES))
        rounds->lenient_ms = now_ms + CATCH_UP_UNITS * unit_ms;
    for (flow_t *flow = TAILQ_FIRST (&rounds->due.flows); flow; flow = TAILQ_NEXT (flow, link))
        s_tend_flow (rounds, flow, now_ms);
}

void lanes_note_shed (round_t *round, size_t count)
{
    rounds_t *rounds = round->rounds;
    uint64_t now_ms = clock_now_ms (), rest_ms = REST_MIN_MS;
    for (job_t *job = TAILQ_FIRST (&round->waiting); count-- > 0; job = TAILQ_NEXT (job, waiting)) {
        if (job->root->shed_ms == 0)
            job->root->shed_ms = now_ms;
        rest_ms = MAX (rest_ms, now_ms - job->root->shed_ms);
    }
    round->resume_ms = now_ms + MIN (rest_ms, REST_MAX_UNITS * rounds->concurrency_limit.unit_ms);
    concurrency_limit_shrink (&rounds->concurrency_limit, lanes_lane (round));
}
