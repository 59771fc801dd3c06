/*  doubtful_read.c - see doubtful_read.h. */
#include "doubtful_read.h"

#include "client/dispatch/prior_read.h"
#include "ordering.h"

/* ---- the read ---- */

bool doubtful_read_is_allowed (const flight_t *flight)
{
    const options_t *options = flight->round->rounds->service->options;
    return flight->method == METHOD_MERGING && !flight->detailed && !flight->lazy &&
           !options->strict && options->r <= 1;
}

bool doubtful_read_take_refusal (flight_t *flight)
{
    const order_t *order = &flight->order;
    absence_t absence = order->job.absence;
    if (!doubtful_read_is_allowed (flight) || absence.level < ABSENCE_NO_OWNER ||
        (order->call.status != CW_UNAVAILABLE && order->call.status != CW_TIMEOUT))
        return false;
    bool trusted = flight->round->relaxed && absence.level == ABSENCE_LIKELY;
    flight->absence = trusted ? ABSENCE_UNSAID : absence.level;
    flight->read =
        (get_reply_t){.now = absence.now_ms,
                      .no_owner = absence.level == ABSENCE_NO_OWNER,
                      .stale = flight->round->floor.size > 0 && absence.level != ABSENCE_LIKELY};
    return true;
}

static bool s_creates (const job_t *job)
{
    return action_class (&job->action) == ACTION_SET || job->action.verb->creates;
}

bool doubtful_read_lower (flight_t *flight)
{
    const service_t *service = flight->round->rounds->service;
    uint32_t w = service->options->w > 0 ? service->options->w : service->cluster.w;
    if (!doubtful_read_is_allowed (flight) || flight->lowered ||
        flight->order.call.status != CW_UNAVAILABLE || w >= ordering_r (service, METHOD_MERGING))
        return false;
    const job_t *job = TAILQ_FIRST (&flight->round->waiting);
    for (size_t i = 0; i < flight->early; i++, job = TAILQ_NEXT (job, waiting))
        flight->lowered |= s_creates (job);
    return flight->lowered;
}

void doubtful_read_take_reply (flight_t *flight)
{
    flight->absence = flight->lowered ? ABSENCE_DOUBTFUL : ABSENCE_UNSAID;
    if (flight->lowered && bytes_equal (flight->read.status, bytes_text ("not_found")))
        bytes_clear (&flight->read.context);
}

/* ---- the jobs ---- */

static bool s_lacks_owner (const flight_t *flight)
{
    return prior_read_lacks_owner (&flight->read, flight->round->floor.size > 0);
}

static const char *s_explain (const flight_t *flight)
{
    return s_lacks_owner (flight) ? PRIOR_READ_NO_OWNER : PRIOR_READ_DOUBT;
}

/*  `follows` says that an earlier command of its MULTI has written the key. */
static bool s_serves (absence_level_t level, const job_t *job, bool follows)
{
    const action_t *action = &job->action;
    bool renames = job->parent && job->parent->action.verb->stepwise;
    if (renames || action_is_conditional (action))
        return false;
    if (action_only_reads (action))
        return follows || level == ABSENCE_LIKELY;
    if (!s_creates (job))
        return follows && action->verb->renews > 0;
    return follows || level != ABSENCE_NO_OWNER || action_class (action) == ACTION_SET;
}

typedef struct {
    size_t count; /* of jobs */
    bool served, writes;
} unit_t;

/*  Judges the unit that begins with this job, and has `max` jobs at most. */
static unit_t s_judge (absence_level_t level, const job_t *job, size_t max)
{
    unit_t unit = {.served = true};
    for (const job_t *root = job->root; unit.count < max && job->root == root;
         job = TAILQ_NEXT (job, waiting), unit.count++) {
        unit.served = unit.served && s_serves (level, job, unit.writes);
        unit.writes |= s_creates (job);
    }
    return unit;
}

bool doubtful_read_admit (flight_t *flight)
{
    job_list_t *waiting = &flight->round->waiting;
    if (s_lacks_owner (flight) && flight->copy.type != KEY_STRING)
        flight->absence = ABSENCE_NO_OWNER;
    if (flight->absence == ABSENCE_UNSAID)
        return true;
    size_t judged = 0, admitted = 0;
    bool ends = false;
    for (job_t *job = TAILQ_FIRST (waiting), *next; judged < flight->early && !ends;) {
        unit_t unit = s_judge (flight->absence, job, flight->early - judged);
        ends = unit.served && unit.writes && flight_may_run (job);
        judged += unit.count;
        admitted += unit.served ? unit.count : 0;
        for (size_t i = 0; i < unit.count; i++, job = next) {
            next = TAILQ_NEXT (job, waiting);
            if (unit.served)
                continue;
            TAILQ_REMOVE (waiting, job, waiting);
            TAILQ_INSERT_TAIL (&flight->taken, job, waiting);
            job_fail (job, OUTCOME_AGAIN, s_explain (flight));
        }
    }
    flight->early = judged;
    if (admitted == 0)
        flight_land (flight);
    else
        flight_finish (flight, NULL);
    return admitted > 0;
}

const char *doubtful_read_check (const flight_t *flight)
{
    const key_copy_t *copy = &flight->copy;
    bool string = copy->type == KEY_STRING, follows = false;
    if (copy->changes > 0 && !string && s_lacks_owner (flight))
        return PRIOR_READ_NO_OWNER;
    if (flight->absence == ABSENCE_UNSAID)
        return NULL;
    /* An expiry time in the past has deleted the key. */
    if (copy->changes > 0 && copy->wiped && !string)
        return PRIOR_READ_DOUBT;
    /* A write that has replied with an error has left the rest of its MULTI without a key. */
    for (const job_t *job = TAILQ_FIRST (&flight->taken); job; job = TAILQ_NEXT (job, waiting)) {
        if (!s_serves (flight->absence, job, follows))
            return s_explain (flight);
        follows |= job->changed;
    }
    return NULL;
}
