/*  doubtful_read.c - see doubtful_read.h. */
#include "doubtful_read.h"

#include "client/dispatch/prior_read.h"
#include "ordering.h"

/* ---- the read ---- */

bool doubtful_read_is_allowed (const batch_t *batch)
{
    const options_t *options = batch->queue->batcher->service->options;
    return batch->method == METHOD_MERGING && !batch->reads_details && !batch->may_skip_renewals &&
           !options->strict && options->r <= 1;
}

bool doubtful_read_take_refusal (batch_t *batch)
{
    const order_t *order = &batch->order;
    absence_t absence = order->job.absence;
    if (!doubtful_read_is_allowed (batch) || absence.level < ABSENCE_NO_OWNER ||
        (order->call.status != CW_UNAVAILABLE && order->call.status != CW_TIMEOUT))
        return false;
    bool trusted = batch->queue->relaxed && absence.level == ABSENCE_LIKELY;
    batch->absence = trusted ? ABSENCE_UNSAID : absence.level;
    batch->read =
        (get_reply_t){.now = absence.now_ms,
                      .no_owner = absence.level == ABSENCE_NO_OWNER,
                      .stale = batch->queue->floor.size > 0 && absence.level != ABSENCE_LIKELY};
    return true;
}

static bool s_creates (const job_t *job)
{
    return action_class (&job->action) == ACTION_SET || job->action.verb->creates;
}

bool doubtful_read_lower (batch_t *batch)
{
    const service_t *service = batch->queue->batcher->service;
    uint32_t w = service->options->w > 0 ? service->options->w : service->cluster.w;
    if (!doubtful_read_is_allowed (batch) || batch->reads_one_node ||
        batch->order.call.status != CW_UNAVAILABLE || w >= ordering_r (service, METHOD_MERGING))
        return false;
    const job_t *job = TAILQ_FIRST (&batch->queue->waiting);
    for (size_t i = 0; i < batch->job_count; i++, job = TAILQ_NEXT (job, waiting))
        batch->reads_one_node |= s_creates (job);
    return batch->reads_one_node;
}

void doubtful_read_take_reply (batch_t *batch)
{
    batch->absence = batch->reads_one_node ? ABSENCE_DOUBTFUL : ABSENCE_UNSAID;
    if (batch->reads_one_node && bytes_equal (batch->read.status, bytes_text ("not_found")))
        bytes_clear (&batch->read.context);
}

/* ---- the jobs ---- */

static bool s_lacks_owner (const batch_t *batch)
{
    return prior_read_lacks_owner (&batch->read, batch->queue->floor.size > 0);
}

static const char *s_explain (const batch_t *batch)
{
    return s_lacks_owner (batch) ? PRIOR_READ_NO_OWNER : PRIOR_READ_DOUBT;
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
} command_group_t;

/*  Judges the group that begins with this job, and has `max` jobs at most. */
static command_group_t s_judge (absence_level_t level, const job_t *job, size_t max)
{
    command_group_t group = {.served = true};
    for (const job_t *root = job->root; group.count < max && job->root == root;
         job = TAILQ_NEXT (job, waiting), group.count++) {
        group.served = group.served && s_serves (level, job, group.writes);
        group.writes |= s_creates (job);
    }
    return group;
}

bool doubtful_read_take_copy (batch_t *batch)
{
    if (s_lacks_owner (batch) && batch->copy.type != KEY_STRING)
        batch->absence = ABSENCE_NO_OWNER;
    return batch->absence != ABSENCE_UNSAID;
}

bool doubtful_read_admit (batch_t *batch)
{
    job_list_t *waiting = &batch->queue->waiting;
    size_t judged = 0, admitted = 0;
    bool ends = false;
    for (job_t *job = TAILQ_FIRST (waiting), *next; judged < batch->job_count && !ends;) {
        command_group_t group = s_judge (batch->absence, job, batch->job_count - judged);
        ends = group.served && group.writes && batch_may_run (job);
        judged += group.count;
        admitted += group.served ? group.count : 0;
        for (size_t i = 0; i < group.count; i++, job = next) {
            next = TAILQ_NEXT (job, waiting);
            if (group.served)
                continue;
            TAILQ_REMOVE (waiting, job, waiting);
            TAILQ_INSERT_TAIL (&batch->taken, job, waiting);
            job_fail (job, OUTCOME_AGAIN, s_explain (batch));
        }
    }
    batch->job_count = judged;
    if (admitted == 0)
        batch_end (batch);
    else
        batch_finish_jobs (batch, NULL);
    return admitted > 0;
}

const char *doubtful_read_check (const batch_t *batch)
{
    const key_copy_t *copy = &batch->copy;
    bool string = copy->type == KEY_STRING, follows = false;
    if (copy->changes > 0 && !string && s_lacks_owner (batch))
        return PRIOR_READ_NO_OWNER;
    if (batch->absence == ABSENCE_UNSAID)
        return NULL;
    /* An expiry time in the past has deleted the key. */
    if (copy->changes > 0 && copy->wiped && !string)
        return PRIOR_READ_DOUBT;
    /* A write that has replied with an error has left the rest of its MULTI without a key. */
    for (const job_t *job = TAILQ_FIRST (&batch->taken); job; job = TAILQ_NEXT (job, waiting)) {
        if (!s_serves (batch->absence, job, follows))
            return s_explain (batch);
        follows |= job->changed;
    }
    return NULL;
}
