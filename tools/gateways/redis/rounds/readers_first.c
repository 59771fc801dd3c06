/*  readers_first.c - see readers_first.h. */
#include "readers_first.h"

#include <sys/param.h>

#include "ordering.h"

#define LARGE_COUNT 1000u /* items; from here on, a write takes many times as long as a read */
#define TIME_MAX_MS 1000u /* It fits into a turn, beside its write. */
#define REST_ONE_IN 16u   /* of the time that is left */

/*  Returns how long a writer may wait in all, so that the readers cause no refusal. */
static uint64_t s_budget_ms (const service_t *service)
{
    uint64_t budget_ms = (uint64_t) service->options->timeout_ms / 4;
    return service->max_wait_ms > 0 ? MIN (budget_ms, service->max_wait_ms / 2) : budget_ms;
}

void readers_first_note_write (const flight_t *flight)
{
    round_t *round = flight->round;
    bool wanted = round->readers.have_come && !round->exact && !round->holder &&
                  flight->copy.count + flight->copy.omitted >= LARGE_COUNT;
    round->readers = (round_readers_t){0};
    if (!wanted)
        return;
    uint64_t now_ms = clock_now_ms ();
    uint64_t latest_ms =
        TAILQ_FIRST (&flight->taken)->root->arrived_ms + s_budget_ms (round->rounds->service);
    round->readers.until_ms =
        MIN (now_ms + MIN (now_ms - flight->began_ms, TIME_MAX_MS), latest_ms);
}

size_t readers_first_plan (round_t *round, method_t *method)
{
    round_readers_t *readers = &round->readers;
    uint64_t now_ms = readers->until_ms > 0 ? clock_now_ms () : 0;
    bool open = now_ms < readers->until_ms;
    size_t reads = open ? ordering_plan_reads (round, method) : 0;
    bool rests = open && readers->have_run;
    readers->have_run = reads > 0;
    if (reads > 0)
        return reads;
    if (rests) /* The last round's readers have only just got their replies. */
        round->resume_ms =
            MAX (round->resume_ms, now_ms + 1 + (readers->until_ms - now_ms) / REST_ONE_IN);
    return ordering_plan (round, method);
}
