/*  usage.c - see usage.h. */
#include "usage.h"

#include <dirent.h>
#include <errno.h>
#include <linux/perf_event.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "messages/minmax.h"

typedef void (each_fn) (void *argument, pid_t pid, pid_t thread);

static void s_each (const pid_t *pids, size_t count, each_fn *each, void *argument)
{
    for (size_t i = 0; i < count; i++) {
        char path[64];
        snprintf (path, sizeof path, "/proc/%d/task", (int) pids[i]);
        DIR *tasks = opendir (path);
        if (tasks == NULL)
            continue; /* it is gone */
        for (struct dirent *task = readdir (tasks); task != NULL; task = readdir (tasks))
            if (task->d_name[0] != '.')
                each (argument, pids[i], (pid_t) strtol (task->d_name, NULL, 10));
        closedir (tasks);
    }
}

/*  A file as text; empty when it is gone. */
static void s_read (const char *path, char *text, size_t size)
{
    FILE *file = fopen (path, "r");
    size_t length = file == NULL ? 0 : fread (text, 1, size - 1, file);
    text[length] = 0;
    if (file != NULL)
        fclose (file);
}

static void s_file (pid_t pid, pid_t thread, const char *name, char *text, size_t size)
{
    char path[96];
    snprintf (path, sizeof path, "/proc/%d/task/%d/%s", (int) pid, (int) thread, name);
    s_read (path, text, size);
}

static uint64_t s_number (const char *text, const char *name)
{
    const char *place = strstr (text, name);
    return place == NULL ? 0 : strtoull (place + strlen (name), NULL, 10);
}

static usage_thread_t *s_thread (usage_t *usage, const char *name)
{
    size_t i = 0;
    while (i < usage->count && strcmp (usage->threads[i].name, name) != 0)
        i++;
    if (i == USAGE_THREADS_MAX)
        return &usage->threads[i - 1]; /* the last one has the rest */
    if (i == usage->count) {
        usage->threads[usage->count++] = (usage_thread_t){0};
        snprintf (usage->threads[i].name, sizeof usage->threads[i].name, "%s", name);
    }
    return &usage->threads[i];
}

static void s_add (void *argument, pid_t pid, pid_t thread)
{
    char text[4096];
    s_file (pid, thread, "comm", text, sizeof text);
    text[strcspn (text, "\n")] = 0;
    usage_t *usage = argument;
    usage_thread_t *sum = s_thread (usage, text);
    s_file (pid, thread, "io", text, sizeof text);
    usage->read_bytes += s_number (text, "rchar:");
    s_file (pid, thread, "schedstat", text, sizeof text);
    sum->cpu_ns += strtoull (text, NULL, 10);
    s_file (pid, thread, "status", text, sizeof text);
    sum->switches += s_number (text, "\nvoluntary_ctxt_switches:") +
                     s_number (text, "\nnonvoluntary_ctxt_switches:");
}

void usage_read (const pid_t *pids, size_t count, usage_t *usage)
{
    *usage = (usage_t){0};
    s_each (pids, count, s_add, usage);
    for (size_t i = 0; i < count;
         i++) { /* This file includes children, such as Redis's rewrites. */
        char path[64], text[512];
        snprintf (path, sizeof path, "/proc/%d/io", (int) pids[i]);
        s_read (path, text, sizeof text);
        usage->written_bytes += s_number (text, "\nwrite_bytes:");
    }
}

void usage_since (usage_t *usage, const usage_t *before)
{
    usage->read_bytes -= MIN_OF (before->read_bytes, usage->read_bytes);
    usage->written_bytes -= MIN_OF (before->written_bytes, usage->written_bytes);
    for (size_t i = 0; i < before->count; i++) {
        usage_thread_t *thread = s_thread (usage, before->threads[i].name);
        const usage_thread_t *then = &before->threads[i];
        /* A thread that has ended takes its counters with it. */
        thread->cpu_ns -= MIN_OF (then->cpu_ns, thread->cpu_ns);
        thread->switches -= MIN_OF (then->switches, thread->switches);
    }
}

void usage_add (usage_t *usage, const usage_t *other)
{
    for (size_t i = 0; i < other->count; i++) {
        usage_thread_t *thread = s_thread (usage, other->threads[i].name);
        thread->cpu_ns += other->threads[i].cpu_ns;
        thread->switches += other->threads[i].switches;
    }
}

uint64_t usage_cpu_ns (const usage_t *usage)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < usage->count; i++)
        sum += usage->threads[i].cpu_ns;
    return sum;
}

uint64_t usage_switches (const usage_t *usage)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < usage->count; i++)
        sum += usage->threads[i].switches;
    return sum;
}

uint64_t usage_memory (const pid_t *pids, size_t count)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < count; i++) {
        char text[4096];
        s_file (pids[i], pids[i], "status", text, sizeof text);
        sum += s_number (text, "\nVmRSS:") * 1024;
    }
    return sum;
}

/* ---- system calls ---- */

static void s_open (void *argument, pid_t pid, pid_t thread)
{
    usage_calls_t *self = argument;
    struct perf_event_attr event = {.type = PERF_TYPE_TRACEPOINT, .size = sizeof event};
    FILE *file = fopen ("/sys/kernel/tracing/events/raw_syscalls/sys_enter/id", "r");
    (void) pid;
    int found = file == NULL ? 0 : fscanf (file, "%llu", &event.config);
    if (file != NULL)
        fclose (file);
    if (found != 1 || self->count == USAGE_CALLS_MAX)
        return;
    int fd = (int) syscall (SYS_perf_event_open, &event, thread, -1, -1, PERF_FLAG_FD_CLOEXEC);
    if (fd >= 0)
        self->fds[self->count++] = fd;
}

void usage_count_calls (usage_calls_t *self, const pid_t *pids, size_t count)
{
    self->count = 0;
    s_each (pids, count, s_open, self);
}

int64_t usage_calls (usage_calls_t *self)
{
    int64_t sum = self->count > 0 ? 0 : -1;
    for (size_t i = 0; i < self->count; i++) {
        int64_t calls = 0;
        if (read (self->fds[i], &calls, sizeof calls) == sizeof calls)
            sum += calls;
        close (self->fds[i]);
    }
    self->count = 0;
    return sum;
}

/* ---- processors ---- */

static void s_place (void *argument, pid_t pid, pid_t thread)
{
    (void) pid;
    sched_setaffinity (thread, sizeof (cpu_set_t), argument);
}

void usage_gather (const pid_t *pids, size_t count, bool together)
{
    cpu_set_t all, one;
    pid_t us = getpid ();
    /* The parent's affinity is the full set; this process may be pinned already. */
    if (sched_getaffinity (getppid (), sizeof all, &all) != 0)
        return;
    CPU_ZERO (&one);
    for (int i = 0; i < CPU_SETSIZE && CPU_COUNT (&one) == 0; i++)
        if (CPU_ISSET (i, &all))
            CPU_SET (i, &one);
    s_each (pids, count, s_place, together ? &one : &all);
    s_place (together ? &one : &all, us, 0);
}
