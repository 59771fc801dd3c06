/*  lazy_renewal.c - see lazy_renewal.h. */
#include "lazy_renewal.h"

#include "core/hash.h"
#include "core/key/context.h"

#define SLIGHT_ONE_IN 100
/* A shorter renewal is seldom slight, and would pay for both requests. */
constexpr int64_t TIME_MIN_S = 100;

static bool s_is_getex (const action_t *action)
{
    return resp_is (action->words[0], "getex");
}

/*  Returns the time that a lazy job gives its key, and 0 for any other job. */
static int64_t s_time_ms (const job_t *job)
{
    const action_t *action = &job->action;
    if (job->parent || job_is_conditional (job) || job->on_key.downgraded ||
        job->on_key.needs_read || job->on_key.maybe_stored)
        return 0;
    int64_t time, per_second = 0;
    if (action->verb->fast_path == FAST_PATH_EXPIRE && action->count == 3)
        per_second = action->verb->variant & TIME_MS ? 1000 : 1;
    else if (action->count == 4 && s_is_getex (action))
        per_second = resp_is (action->words[2], "px") ? 1000 : resp_is (action->words[2], "ex");
    if (per_second == 0 || !resp_read_integer (action->words[action->count - 1], &time) ||
        time < TIME_MIN_S * per_second || time > LIMIT_TTL_S * per_second)
        return 0;
    return time * 1000 / per_second;
}

bool lazy_renewal_is_wanted (const batch_t *batch)
{
    const job_queue_t *queue = batch->queue;
    if (!queue->lazy || queue->batcher->service->cluster.n == 0 ||
        (batch->method == METHOD_MERGING && !queue->relaxed))
        return false;
    const job_t *job = TAILQ_FIRST (&queue->waiting);
    for (size_t i = 0; i < batch->job_count; i++, job = TAILQ_NEXT (job, waiting))
        if (s_time_ms (job) > 0)
            return true;
    return false;
}

/*  Returns true if the read's expiry time is the key's own, and holds for each item. A read shows
 *  only the latest time, which may be the `ttl` of one value. It shows none for a counter. */
static bool s_has_one_end (const get_reply_t *read, bytes_t key)
{
    if (HAS (get_reply, read, count) ||
        (read->times.count > 0 && read->times.items[0].ends != read->ends))
        return false;
    for (size_t i = 0; i < read->fields.count; i++) {
        const field_values_t *field = &read->fields.items[i];
        if (HAS (field_values, field, count) || field->times.count == 0 ||
            field->times.items[0].ends != read->ends)
            return false;
    }
    context_t opened;
    seen_times_t seen;
    bool own = context_open (read->context, hash_bytes (key), &opened, &seen) == 0 &&
               seen.lifetime.ends_ms == read->ends;
    context_clear (&opened);
    return own;
}

bool lazy_renewal_spares (const batch_t *batch, const job_t *job)
{
    const key_copy_t *copy = &batch->copy;
    if (!batch->may_skip_renewals || batch->read.stale || batch->read.catching_up ||
        copy->changes > 0 || copy->expiry_ms == KEY_COPY_NEVER ||
        (s_is_getex (&job->action) && copy->type != KEY_STRING))
        return false;
    int64_t time_ms = s_time_ms (job), gain_ms = time_ms - (copy->expiry_ms - copy->now_ms);
    return gain_ms >= 0 && gain_ms < time_ms / SLIGHT_ONE_IN &&
           s_has_one_end (&batch->read, batch->queue->key);
}

void lazy_renewal_give_up (batch_t *batch)
{
    job_t *job = TAILQ_FIRST (&batch->queue->waiting);
    for (size_t i = 0; i < batch->job_count; i++, job = TAILQ_NEXT (job, waiting))
        job_set_downgraded (job, true);
}
