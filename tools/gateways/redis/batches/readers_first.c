/*  readers_first.c - see readers_first.h. */
#include "readers_first.h"

#include "ordering.h"
#include "messages/minmax.h"

#define LARGE_COUNT 1000u /* items; from here on, a write takes many times as long as a read */
constexpr uint64_t TIME_MAX_MS = 1'000; /* It fits into a turn, beside its write. */
#define REST_ONE_IN 16u                 /* of the time that is left */

/*  Returns how long a writer may wait in all, so that the readers cause no refusal. */
static uint64_t s_budget_ms (const service_t *service)
{
    uint64_t budget_ms = (uint64_t) service->options->timeout_ms / 4;
    return service->max_wait_ms > 0 ? MIN_OF (budget_ms, service->max_wait_ms / 2) : budget_ms;
}

void readers_first_note_write (const batch_t *batch)
{
    job_queue_t *queue = batch->queue;
    bool wanted = queue->readers.have_come && !queue->exact && !queue->reserved_by &&
                  batch->copy.count + batch->copy.omitted >= LARGE_COUNT;
    queue->readers = (key_readers_t){0};
    if (!wanted)
        return;
    uint64_t now_ms = clock_now_ms ();
    uint64_t latest_ms = TAILQ_FIRST (&batch->taken)->root->command.arrived_ms +
                         s_budget_ms (queue->batcher->service);
    queue->readers.until_ms =
        MIN_OF (now_ms + MIN_OF (now_ms - batch->began_ms, TIME_MAX_MS), latest_ms);
}

size_t readers_first_plan (job_queue_t *queue, method_t *method)
{
    key_readers_t *readers = &queue->readers;
    uint64_t now_ms = readers->until_ms > 0 ? clock_now_ms () : 0;
    bool open = now_ms < readers->until_ms;
    size_t reads = open ? ordering_plan_reads (queue, method) : 0;
    bool rests = open && readers->have_run;
    readers->have_run = reads > 0;
    if (reads > 0)
        return reads;
    if (rests) /* The last batch's readers have only just got their replies. */
        queue->resume_ms =
            MAX_OF (queue->resume_ms, now_ms + 1 + (readers->until_ms - now_ms) / REST_ONE_IN);
    return ordering_plan (queue, method);
}
