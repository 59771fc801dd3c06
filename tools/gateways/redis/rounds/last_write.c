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

void last_write_remember (flight_t *flight, const write_reply_t *written)
{
    round_t *round = flight->round;
    const service_t *service = round->rounds->service;
    uint32_t r = ordering_r (service, flight->method);
    bool fits = round->rounds->floor_bytes < LIMIT_REDIS_FLOORS_BYTES;
    round->wait_for =
        r + written->acks <= service->cluster.n ? s_wait_for (&flight->request) : NULL;
    round->merged = flight->method == METHOD_MERGING;
    if (written->context.size > 0)
        fast_path_keep_floor (round, written->context, flight->read.narrow);
    else if (flight->copy.expiry_ms == KEY_COPY_NEVER)
        round->floor_until_ms = 0;
    else /* The reply to an `expire` has no context, so the floor lacks the new expiry time. */
        round->floor_until_ms = flight->began_ms + LIMIT_PURGE_WAIT_MS +
                                (uint64_t) MAX (flight->copy.expiry_ms - flight->copy.now_ms, 0);
    for (job_t *job = TAILQ_FIRST (&flight->taken); job; job = TAILQ_NEXT (job, waiting))
        if (job->changed)
            round_use (&job->caller->floors[job->caller->floors_count++ % LIMIT_REDIS_FLOORS_COUNT],
                       fits ? round : NULL);
    job_t *first = TAILQ_FIRST (&flight->taken);
    if (first->holds && written->tag.size == sizeof first->tag)
        memcpy (first->tag, written->tag.data, sizeof first->tag);
}
