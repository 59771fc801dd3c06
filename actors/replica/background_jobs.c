/*  background_jobs.c - see background_jobs.h. */
#include "background_jobs.h"

#include "actors/replica/merkle/audit.h"
#include "actors/replica/purge/expiry.h"
#include "actors/replica/purge/folding.h"
#include "compaction.h"
#include "actors/replica/purge/overdue.h"
#include "actors/replica/purge/tombstones.h"
#include "messages/minmax.h"

static uint64_t s_summary_due_us (const replica_t *self)
{
    return summary_due (&self->summary) ? 0 : UINT64_MAX;
}

static int s_summary_walk (replica_t *self, uint64_t wall_ms)
{
    (void) wall_ms;
    return summary_tend (&self->summary, self->disk_free);
}

static uint64_t s_hints_due_us (const replica_t *self)
{
    return hints_due_us (&self->hints);
}

static int s_hints_walk (replica_t *self, uint64_t wall_ms)
{
    (void) wall_ms;
    return hints_walk (&self->hints, &self->budget, self->now_us);
}

static const struct {
    uint64_t (*due_us) (const replica_t *self);
    int (*slice) (replica_t *self, uint64_t wall_ms);
    account_t account;
} s_jobs[] = {
    {audit_due_us, audit_walk, ACCOUNT_SCRUB},          /* counts the keys, and checks all pages */
    {s_summary_due_us, s_summary_walk, ACCOUNT_NONE},   /* writes the first summary */
    {s_hints_due_us, s_hints_walk, ACCOUNT_HINTS},      /* counts hints, and finds the oldest */
    {tombstones_due_us, tombstones_walk, ACCOUNT_NONE}, /* removes old flags and wrong dates */
    {expiry_due_us, expiry_walk, ACCOUNT_NONE},         /* removes expired values */
    {folding_due_us, folding_walk, ACCOUNT_NONE},       /* flags full keys for a fold */
    {overdue_due_us, overdue_walk, ACCOUNT_NONE},       /* finds records that stay too long */
    {compaction_due_us, compaction_walk, ACCOUNT_COMPACTION}, /* compacts the files */
};
#define JOBS_COUNT (sizeof s_jobs / sizeof *s_jobs)

/*  Returns when the job has work, and the budget allows it. */
static uint64_t s_next_us (const replica_t *self, size_t job)
{
    uint64_t due_us = s_jobs[job].due_us (self);
    uint64_t ready_us = self->budget.ready_us[s_jobs[job].account];
    return MAX_OF (due_us, ready_us);
}

static uint64_t s_first_us (const replica_t *self)
{
    uint64_t first_us = UINT64_MAX;
    for (size_t job = 0; job < JOBS_COUNT; job++) {
        uint64_t next_us = s_next_us (self, job);
        first_us = MIN_OF (next_us, first_us);
    }
    return MAX_OF (first_us, self->now_us);
}

/*  Runs a slice of each job that is due. Returns false if the store has failed. */
static bool s_run_slices (replica_t *self, uint64_t wall_ms)
{
    int rc = STORE_OK;
    bool cold = false;
    store_set_blocking (self->store, self->job_tries == PARKING_TRIES);
    for (size_t job = 0; job < JOBS_COUNT && rc != STORE_FAILED; job++)
        if (s_next_us (self, job) <= self->now_us) {
            rc = s_jobs[job].slice (self, wall_ms);
            cold = cold || rc == STORE_COLD;
        }
    store_set_blocking (self->store, false);
    self->job_tries = cold ? self->job_tries + 1 : 0;
    return rc != STORE_FAILED;
}

void background_jobs_run (replica_t *self, const event_t *event)
{
    bool tick = event->kind == EVENT_START || event->kind == EVENT_TICK;
    if (tick && !self->jobs_wait && s_first_us (self) == self->now_us) {
        if (!s_run_slices (self, event->wall_ms)) {
            replica_halt (self);
            return;
        }
        self->jobs_wait = store_noted (self->store) > 0;
        store_read_ahead (self->store, READ_ID_JOBS);
    }
    if (!self->jobs_wait)
        effects_wake (EFFECTS (self), s_first_us (self));
}
