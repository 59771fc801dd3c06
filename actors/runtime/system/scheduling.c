/*  scheduling.c - see scheduling.h. */
#include "scheduling.h"

#include <dirent.h>
#include <errno.h>
#include <sched.h>
#include <stdlib.h>

#define WRITE_REQUESTS_COUNT 2u /* A conditional write counts as so many more requests. */

/*  Linux has a policy for each thread. Only threads with the policy `from` change. */
static void s_change (scheduling_t *self, int from, int to)
{
    DIR *threads = opendir ("/proc/self/task");
    if (!threads)
        return;
    for (const struct dirent *entry; (entry = readdir (threads));) {
        pid_t thread = (pid_t) strtol (entry->d_name, NULL, 10);
        if (thread > 0 && sched_getscheduler (thread) == from &&
            sched_setscheduler (thread, to, &(struct sched_param){0}) != 0 && errno != ESRCH)
            self->refusal = errno; /* ESRCH only says that the thread has ended */
    }
    closedir (threads);
}

void scheduling_init (scheduling_t *self, scheduling_mode_t mode)
{
    bool normal = sched_getscheduler (0) == SCHED_OTHER;
    *self = (scheduling_t){.adapts = normal && mode == SCHEDULING_AUTO};
    if (normal && mode == SCHEDULING_BATCH)
        s_change (self, SCHED_OTHER, SCHED_BATCH);
}

void scheduling_note_write (scheduling_t *self)
{
    self->writes++;
}

static size_t s_behind_first (size_t count)
{
    return count > 0 ? count - 1 : 0;
}

void scheduling_note (scheduling_t *self, size_t requests, uint64_t now_us)
{
    if (!self->adapts)
        return;
    if (now_us >= self->window_us) {
        self->window_us = now_us + SCHEDULING_WINDOW_US;
        self->queued = 0;
    }
    self->queued +=
        s_behind_first (requests) + WRITE_REQUESTS_COUNT * s_behind_first (self->writes);
    self->writes = 0;
    if (self->queued >= SCHEDULING_QUEUED_COUNT)
        self->hold_us = now_us + SCHEDULING_HOLD_US;
    bool batch = now_us < self->hold_us;
    if (batch != self->batch)
        s_change (self, batch ? SCHED_OTHER : SCHED_BATCH, batch ? SCHED_BATCH : SCHED_OTHER);
    self->batch = batch;
}

int scheduling_refusal (scheduling_t *self)
{
    int error = self->refusal_told ? 0 : self->refusal;
    if (error)
        self->refusal_told = true;
    return error;
}

void scheduling_clear (scheduling_t *self)
{
    if (self->batch)
        s_change (self, SCHED_BATCH, SCHED_OTHER);
    *self = (scheduling_t){.adapts = false};
}
