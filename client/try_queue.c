/*  try_queue.c - see try_queue.h. */
#include "try_queue.h"

#include <sys/param.h>

#include "silence.h"

#define CONNECT_MS 100u       /* a try's max wait for a connection, if other links remain */
#define CONNECT_AGAIN_MS 250u /* the same for a write that this node may have received */
#define OWNER_SILENT_MS 250u  /* After this silence, a read leaves an owner for a given node. */

void try_queue_open (try_queue_t *self, link_t *link, uint64_t now_us)
{
    link_resume (link, now_us);
    *self = (try_queue_t){.number = link_number (link)};
    TAILQ_INIT (&self->held);
    TAILQ_INIT (&self->flying);
}

dispatch_t *try_queue_find (const try_queue_t *self, bytes_t id)
{
    if (id.size != LINK_ID_BYTES || id.data[0] != 0xc4) /* MessagePack: bin */
        return NULL;
    uint64_t number = bytes_read_number (id.data + 2, 8);
    dispatch_t *job = TAILQ_FIRST (&self->flying);
    while (job && (int64_t) (job->id - number) < 0)
        job = TAILQ_NEXT (job, queue);
    return job && job->id == number ? job : NULL;
}

/*  Returns when the oldest try began to wait for its node, or UINT64_MAX if there is none. */
static uint64_t s_began_ms (const try_queue_t *self)
{
    const dispatch_t *held = TAILQ_FIRST (&self->held), *flying = TAILQ_FIRST (&self->flying);
    return MIN (held ? held->began_ms : UINT64_MAX,
                flying ? flying->began_ms + dispatch_upload_ms (flying) : UINT64_MAX);
}

void try_queue_watch (const try_queue_t *queues, link_t *links, size_t count, cw_client_t *client,
                      uint64_t now_ms, uint64_t *due_ms)
{
    if (!client->silence)
        return;
    /* A blocking call watches a single link, which may be any of the client's. */
    size_t watched = links == client->links ? count : 0;
    for (size_t i = 0; i < count; i++)
        silence_watch (client, &links[i], s_began_ms (&queues[i]), watched, now_ms);
    for (size_t i = 0; i < count; i++)
        *due_ms = MIN (*due_ms, silence_due_ms (client, &links[i], s_began_ms (&queues[i])));
}

uint64_t try_queue_expiry_ms (const try_queue_t *self, const dispatch_t *job, bool flying)
{
    uint64_t until_ms = job->until_ms;
    bool connects = self->number == 0 || (self->unproven && !flying);
    if (connects && (job->links > 1 || job->owner_ms))
        return MIN (until_ms, job->began_ms + (job->repeats ? CONNECT_AGAIN_MS : CONNECT_MS));
    if (self->heard_sent_ms < until_ms)
        until_ms = MAX (until_ms, self->heard_ms + dispatch_time_ms (job));
    if (job->owner_ms && !job->write && !job->gathers)
        until_ms = MIN (until_ms, MAX (job->began_ms, self->heard_ms) + OWNER_SILENT_MS);
    return until_ms;
}
