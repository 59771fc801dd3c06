/*  search.c - see search.h. */
#include "search.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "messages/minmax.h"

#define JOBS_MAX_COUNT 256
#define OVERLOAD_EVERY 50u
#define OVERLOAD_OFFSET 500000000u /* Those seeds lie so far behind the others. */
constexpr uint64_t RUN_MAX_CPU_S = 1'800;

typedef struct {
    pid_t pid; /* 0: the job is idle */
    run_t run;
    totals_t totals; /* of this run alone; its process writes them */
} job_t;

typedef struct {
    const options_t *options;
    totals_t *totals;
    job_t *jobs; /* shared with their processes */
    size_t count;
    size_t running;
    uint64_t started; /* runs */
} search_t;

[[noreturn]] static void s_give_up (const char *call)
{
    fprintf (stderr, "sim: %s: %s\n", call, strerror (errno));
    exit (2);
}

static size_t s_count_cores (void)
{
    cpu_set_t cores;
    int count = sched_getaffinity (0, sizeof cores, &cores) == 0 ? CPU_COUNT (&cores) : 1;
    return (size_t) MIN_OF (count, JOBS_MAX_COUNT);
}

static job_t *s_find (search_t *self, pid_t pid)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->jobs[i].pid == pid)
            return &self->jobs[i];
    return NULL;
}

/*  Waits for the end of a process, and counts its run. */
static void s_reap (search_t *self)
{
    int status;
    pid_t pid = wait (&status);
    if (pid < 0)
        s_give_up ("wait");
    job_t *job = s_find (self, pid);
    if (job == NULL) /* A shell has left this child to the program that it became. */
        return;
    if (status != 0) {
        printf ("FAILED seed %" PRIu64 " is cut short: its process ends with %s %d\n",
                job->run.seed, WIFSIGNALED (status) ? "signal" : "status",
                WIFSIGNALED (status) ? WTERMSIG (status) : WEXITSTATUS (status));
        runner_print_replay (job->run, self->options);
        job->totals.seeds = job->totals.failed = 1;
    }
    runner_add (self->totals, &job->totals);
    job->pid = 0;
    self->running--;
}

static void s_start (search_t *self, run_t run)
{
    while (self->running == self->count)
        s_reap (self);
    job_t *job = s_find (self, 0);
    assert (job != NULL);
    *job = (job_t){.run = run, .totals.known_count = self->totals->known_count};
    memcpy (job->totals.known, self->totals->known, sizeof job->totals.known);
    options_t own = *self->options;
    own.twice = own.twice > 0 && self->started % own.twice == 0;
    fflush (stdout);
    pid_t pid = fork ();
    if (pid < 0)
        s_give_up ("fork");
    if (pid == 0) {
        setrlimit (RLIMIT_CPU, &(struct rlimit){RUN_MAX_CPU_S, RUN_MAX_CPU_S});
        runner_run (run, &own, &job->totals);
        exit (0);
    }
    job->pid = pid;
    self->running++;
    self->started++;
}

void search_run (const options_t *options, totals_t *totals)
{
    time_t started = time (NULL);
    search_t self = {.options = options, .totals = totals, .count = s_count_cores ()};
    size_t bytes = self.count * sizeof *self.jobs;
    self.jobs = mmap (NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (self.jobs == MAP_FAILED)
        s_give_up ("mmap");
    setvbuf (stdout, NULL, _IOFBF, BUFSIZ); /* The lines of a finding stay together. */
    printf ("search: seeds from %" PRIu64 " on, %zu at once\n", options->first, self.count);
    for (uint64_t i = 0; runner_goes_on (options, totals, i, started); i++) {
        s_start (&self, runner_choose (options->first + i, options));
        bool more = options->story == NULL && (i + 1) % OVERLOAD_EVERY == 0;
        for (size_t k = 0; more && stories_of_overload (k); k++)
            s_start (&self, (run_t){stories_of_overload (k),
                                    options->first + OVERLOAD_OFFSET + i / OVERLOAD_EVERY});
        runner_print_progress (options, totals, i + 1);
    }
    while (self.running > 0)
        s_reap (&self);
    munmap (self.jobs, bytes);
}

void search_print_exemptions (const totals_t *totals)
{
    for (int i = 0; i < EXEMPTIONS_COUNT; i++) {
        char line[160];
        exemptions_describe (&totals->exemptions, (exemption_t) i, line, sizeof line);
        puts (line);
    }
}

bool search_judge_measures (const totals_t *totals)
{
    bool met = true;
    for (size_t i = 0; checker_class_measure_at (i); i++) {
        const measure_t *measure = checker_class_measure_at (i);
        uint64_t taken = totals->taken[i], missed = totals->missed[i];
        bool fails = missed > checker_class_max_misses (measure, taken);
        if (taken > 0)
            printf ("%smeasure %s: %" PRIu64 " of %" PRIu64 " runs miss it, %.1f %%; max %u %%\n",
                    fails ? "FAILED " : "", measure->name, missed, taken,
                    100.0 * (double) missed / (double) taken, measure->max_percent);
        met &= !fails;
    }
    return met;
}
