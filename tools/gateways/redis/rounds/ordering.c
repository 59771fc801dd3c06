/*  ordering.c - see ordering.h. */
#include "ordering.h"

#include <sys/param.h>

#include "core/hash.h"
#include "core/ring.h"

#define OUTAGE_MS 1000u
#define DAY_S 86400u

/* ---- the method ---- */

/*  Returns true if the job needs a decision, in a cluster with or without regions. */
static bool s_is_decided (const job_t *job, bool regions)
{
    const round_t *round = job->round;
    if (job->root->conditional)
        return true;
    if (round->relaxed || job->second || !job->ordered)
        return false;
    return !regions || job->follows_read ||
           round->rounds->service->options->quorum == CW_QUORUM_EACH;
}

/*  Plans a round of `max` jobs at most. */
static size_t s_plan (const round_t *round, size_t max, method_t *method)
{
    /* Until the survey has an answer, a plain read tells whether there are regions. */
    const cluster_facts_t *cluster = &round->rounds->service->cluster;
    bool regions = cluster->multi_region || cluster->n == 0, runs = false;
    size_t count = 0;
    *method = METHOD_MERGING;
    for (job_t *job = TAILQ_FIRST (&round->waiting); job && count < max;
         job = TAILQ_NEXT (job, waiting)) {
        bool merges = !job->root->conditional && (round->relaxed || job->second);
        if (runs && merges != (*method == METHOD_MERGING))
            break;
        if (!merges)
            *method = MAX (*method, s_is_decided (job, regions) ? METHOD_DECIDED : METHOD_MAJORITY);
        runs = runs || flight_may_run (job);
        count++;
    }
    return runs ? count : 0;
}

size_t ordering_plan (const round_t *round, method_t *method)
{
    return s_plan (round, SIZE_MAX, method);
}

/*  The commands of a MULTI must stay together, so none of them counts. */
static bool s_only_reads (const job_t *job)
{
    const action_t *action = &job->root->action;
    return action_only_reads (action) || action->verb->takes_tag;
}

size_t ordering_plan_reads (round_t *round, method_t *method)
{
    job_list_t reads = TAILQ_HEAD_INITIALIZER (reads);
    uint64_t search = ++round->rounds->searches;
    size_t count = 0;
    for (job_t *job = TAILQ_FIRST (&round->waiting), *next; job; job = next) {
        next = TAILQ_NEXT (job, waiting);
        if (job->caller->held_back == search || !s_only_reads (job)) {
            job->caller->held_back = search;
            continue;
        }
        TAILQ_REMOVE (&round->waiting, job, waiting);
        TAILQ_INSERT_TAIL (&reads, job, waiting);
        count++;
    }
    TAILQ_CONCAT (&reads, &round->waiting, waiting);
    TAILQ_CONCAT (&round->waiting, &reads, waiting);
    return s_plan (round, count, method);
}

bool ordering_wants_decision (const flight_t *flight)
{
    const cluster_facts_t *cluster = &flight->round->rounds->service->cluster;
    if (flight->method != METHOD_MAJORITY)
        return false;
    bool regions = cluster->n > 0 ? cluster->multi_region : flight->read.region.size > 0;
    bool merges = regions && !flight->read.has_revision;
    /* Without regions, such a round has come before the survey. It is decided like later ones. */
    for (job_t *job = TAILQ_FIRST (&flight->taken); job; job = TAILQ_NEXT (job, waiting))
        if ((job->changed || !regions) && s_is_decided (job, merges))
            return true;
    return false;
}

void ordering_condition (flight_t *flight)
{
    bool decided = false, sums = false;
    if (flight->method != METHOD_DECIDED)
        return;
    /* A later command of the round may have shown the expiry time, so the node must not choose
     * another. But near the limit, a node with a slower clock would refuse this one. */
    if (flight->round->exact && flight->read.now > 0 &&
        flight->copy.expiry_ms - flight->copy.now_ms < (LIMIT_TTL_S - DAY_S) * INT64_C (1000))
        flight->copy.expiry_is_relative = false;
    for (job_t *job = TAILQ_FIRST (&flight->taken); job; job = TAILQ_NEXT (job, waiting)) {
        decided |= job->changed && s_is_decided (job, false);
        sums |= job->changed && job->root->conditional;
    }
    if (decided)
        key_copy_make_conditional (&flight->copy, sums);
}

/* ---- quorums ---- */

/*  Returns the `r` or `w` to send, or 0 for the cluster's `setting`. A first try needs `min`,
 *  which is 0 until the survey has an answer. */
static uint32_t s_quorum (method_t method, uint32_t option, uint32_t setting, uint32_t min)
{
    if (method == METHOD_MERGING || option > MAX (min, 1))
        return option;
    return setting == min || (option == 0 && setting > min) ? 0 : min;
}

/*  A read needs so many owners to meet each write of a majority. */
static uint32_t s_r (const service_t *service, method_t method)
{
    const cluster_facts_t *cluster = &service->cluster;
    return s_quorum (method, service->options->r, cluster->r, (cluster->n + 1) / 2);
}

uint32_t ordering_r (const service_t *service, method_t method)
{
    uint32_t r = s_r (service, method);
    return r > 0 ? r : service->cluster.r;
}

void ordering_describe_read (const flight_t *flight, request_t *get)
{
    const service_t *service = flight->round->rounds->service;
    method_t method = flight->lazy ? METHOD_MAJORITY : flight->method;
    uint32_t r = flight->lowered ? 1 : s_r (service, method);
    if (r > 0)
        GIVE (request, get, r, r);
    if (service->options->strict || method != METHOD_MERGING)
        GIVE (request, get, strict, true);
}

void ordering_describe_write (const flight_t *flight, request_t *write)
{
    const service_t *service = flight->round->rounds->service;
    const cluster_facts_t *cluster = &service->cluster;
    bool decided = HAS (request, write, if_unchanged), conditional = false;
    method_t method = flight->method;
    for (job_t *job = TAILQ_FIRST (&flight->taken); job; job = TAILQ_NEXT (job, waiting)) {
        conditional |= job->root->conditional;
        /* A write that stays in its region merges anyway, and so does one of a relaxed key. */
        if (!decided && (job->round->relaxed || (job->changed && job->ordered)))
            method = METHOD_MERGING;
    }
    uint32_t majority = cluster->n > 0 ? cluster->n / 2 + 1 : 0;
    uint32_t w = s_quorum (method, service->options->w, cluster->w, majority);
    /* A node decides by a majority, whatever cluster/w says. */
    if (decided && !conditional && w == 0 && cluster->w > majority)
        w = cluster->w;
    if (w > 0)
        GIVE (request, write, w, w);
    if (service->options->strict || method != METHOD_MERGING)
        GIVE (request, write, strict, true);
}

/* ---- the second try ---- */

bool ordering_may_merge (const flight_t *flight)
{
    size_t count = flight->early;
    if (flight->method == METHOD_MERGING || flight->round->rounds->service->no_merge)
        return false;
    for (job_t *job = TAILQ_FIRST (&flight->taken); job; job = TAILQ_NEXT (job, waiting), count--)
        if (job->root->conditional)
            return false;
    for (job_t *job = TAILQ_FIRST (&flight->round->waiting); count-- > 0;
         job = TAILQ_NEXT (job, waiting))
        if (job->root->conditional)
            return false;
    return true;
}

void ordering_merge (flight_t *flight, const char *why)
{
    flight->method = METHOD_MERGING;
    fallback_log_explain (&flight->round->rounds->service->merges, why);
}

static uint64_t *s_outage (const round_t *round, method_t method)
{
    rounds_t *rounds = round->rounds;
    uint32_t partitions = rounds->service->cluster.partitions;
    uint64_t hash = hash_bytes (round->key);
    uint64_t place = partitions > 0 ? ring_partition (partitions, hash) : hash;
    return &rounds->outages[method == METHOD_DECIDED][place % OUTAGES_COUNT];
}

void ordering_note_outage (const round_t *round, method_t method)
{
    *s_outage (round, method) = round->rounds->outage_ms = clock_now_ms () + OUTAGE_MS;
}

bool ordering_has_outage (const round_t *round, method_t method, uint64_t now_ms)
{
    return now_ms < round->rounds->outage_ms &&
           now_ms < MAX (*s_outage (round, method), *s_outage (round, METHOD_MAJORITY));
}

bool ordering_expects_decision (const round_t *round, size_t count, method_t method)
{
    if (method == METHOD_MERGING || ordering_has_outage (round, METHOD_DECIDED, clock_now_ms ()))
        return false;
    for (job_t *job = TAILQ_FIRST (&round->waiting); count-- > 0; job = TAILQ_NEXT (job, waiting))
        if (s_is_decided (job, false) && !action_only_reads (&job->action) &&
            !job->action.verb->takes_tag)
            return true;
    return false;
}

void ordering_recall (flight_t *flight)
{
    if (ordering_has_outage (flight->round, flight->method, flight->began_ms) &&
        ordering_may_merge (flight))
        flight->method = METHOD_MERGING;
}

void ordering_give_way (flight_t *flight, outcome_t outcome, bool merges, const char *why)
{
    round_t *round = flight->round;
    service_t *service = round->rounds->service;
    bool doubt = outcome == OUTCOME_UNKNOWN;
    /* Only the jobs of a write share its doubt or its refusal. */
    size_t count = outcome == OUTCOME_AGAIN || TAILQ_EMPTY (&flight->taken) ? flight->early : 0;
    for (job_t *job = TAILQ_FIRST (&flight->taken); job; job = TAILQ_NEXT (job, waiting)) {
        job->stored |= doubt && job->changed;
        job->root->in_doubt |= doubt && job->changed;
        count += outcome != OUTCOME_AGAIN;
    }
    flight_put_back (flight);
    for (job_t *job = TAILQ_FIRST (&round->waiting), *next; count-- > 0; job = next) {
        next = TAILQ_NEXT (job, waiting);
        bool goes_on = (merges || doubt) && !service->no_merge && !job->root->conditional &&
                       !job->root->in_doubt;
        /* The doubt about another job's write is no sign of a lost majority. */
        job->second = goes_on && !doubt;
        if (job->second && !round->relaxed)
            fallback_log_explain (&service->merges, why);
        if (goes_on)
            continue;
        TAILQ_REMOVE (&round->waiting, job, waiting);
        TAILQ_INSERT_TAIL (&flight->taken, job, waiting);
        if (doubt && !job->stored)
            job_fail (job, OUTCOME_AGAIN, FLIGHT_NO_ANSWER);
        else
            job_fail (job, outcome, why);
    }
    flight_land (flight);
}
