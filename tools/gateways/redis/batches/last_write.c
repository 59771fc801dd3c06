/*  last_write.c - see last_write.h. */
#include "last_write.h"

#include <sys/param.h>

#include "ordering.h"
#include "fast_path.h"

/*  Returns the `wait_for` that lets a later get see this write. A floor cannot reveal a missing
 *  delete or renewal, so after those the get must wait for all owners. */
static const char *s_wait_for (const request_t *write)
{
    for (size_t i = 0; i < write->changes.count; i++)
        if (!bytes_equal (write->changes.items[i].op, bytes_text ("delete")))
            return "increments";
    return "owners";
}

void last_write_remember (batch_t *batch, const write_reply_t *written)
{
    job_queue_t *queue = batch->queue;
    const service_t *service = queue->batcher->service;
    uint32_t r = ordering_r (service, batch->method);
    bool fits = queue->batcher->floor_bytes < LIMIT_REDIS_FLOORS_BYTES;
    queue->wait_for = r + written->acks <= service->cluster.n ? s_wait_for (&batch->request) : NULL;
    queue->last_write_merged = batch->method == METHOD_MERGING;
    if (written->context.size > 0)
        fast_path_keep_floor (queue, written->context, batch->read.narrow);
    else if (batch->copy.expiry_ms == KEY_COPY_NEVER)
        queue->floor_until_ms = 0;
    else /* The reply to an `expire` has no context, so the floor lacks the new expiry time. */
        queue->floor_until_ms = batch->began_ms + LIMIT_PURGE_WAIT_MS +
                                (uint64_t) MAX (batch->copy.expiry_ms - batch->copy.now_ms, 0);
    for (job_t *job = TAILQ_FIRST (&batch->taken); job; job = TAILQ_NEXT (job, waiting))
        if (job->changed)
            job_queue_use (
                &job->caller->floors[job->caller->floors_count++ % LIMIT_REDIS_FLOORS_COUNT],
                fits ? queue : NULL);
    job_t *first = TAILQ_FIRST (&batch->taken);
    if (first->on_key.reserves_key)
        job_keep_tag (first, written->tag);
}
