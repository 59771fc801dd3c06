/*  service_log.c - see service_log.h. */
#include "service_log.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

constexpr uint64_t BUFFER_BYTES = 16'384;
/* This wait lets a log that works have each line before the service goes on. */
constexpr uint64_t LINE_WAIT_MS = 100;
constexpr uint64_t FLUSH_WAIT_MS = 2'000;

/*  A process has one standard error, so this is static. */
static struct {
    bool started;
    pthread_mutex_t lock;
    pthread_cond_t changed;
    char lines[BUFFER_BYTES]; /* The first stays here while the thread writes it. */
    size_t size;
    unsigned long dropped; /* lines, since the last warning */
} s_log = {.lock = PTHREAD_MUTEX_INITIALIZER};

static bool s_put (const char *text, size_t size)
{
    while (size > 0) {
        ssize_t written = write (STDERR_FILENO, text, size);
        if (written >= 0) {
            text += written;
            size -= (size_t) written;
        } else if (errno == EAGAIN)
            poll (&(struct pollfd){.fd = STDERR_FILENO, .events = POLLOUT}, 1, -1);
        else if (errno != EINTR)
            return false;
    }
    return true;
}

/*  Each line is one write (2), so that lines of several processes do not mix. */
static void *s_run (void *unused)
{
    pthread_mutex_lock (&s_log.lock);
    for (unsigned long reported = 0;;) {
        while (s_log.size == 0)
            pthread_cond_wait (&s_log.changed, &s_log.lock);
        size_t size = (size_t) ((char *) memchr (s_log.lines, '\n', s_log.size) - s_log.lines) + 1;
        pthread_mutex_unlock (&s_log.lock);
        bool written = s_put (s_log.lines, size);
        pthread_mutex_lock (&s_log.lock);
        s_log.size -= size;
        memmove (s_log.lines, s_log.lines + size, s_log.size);
        if (!written) /* If the line was the warning, its count is still to be told. */
            s_log.dropped += reported > 0 ? reported : 1;
        reported = written && s_log.size == 0 ? s_log.dropped : 0;
        if (reported > 0)
            s_log.size = (size_t) snprintf (s_log.lines, sizeof s_log.lines,
                                            "cartwheel: warning: %lu lines of the log were "
                                            "dropped, because they could not be written\n",
                                            reported);
        s_log.dropped -= reported;
        pthread_cond_broadcast (&s_log.changed);
    }
    return unused;
}

void service_log_start (void)
{
    pthread_condattr_t attributes;
    pthread_condattr_init (&attributes);
    pthread_condattr_setclock (&attributes, CLOCK_MONOTONIC);
    pthread_cond_init (&s_log.changed, &attributes);
    pthread_condattr_destroy (&attributes);
    sigset_t all, before;
    sigfillset (&all);
    pthread_sigmask (SIG_SETMASK, &all, &before);
    pthread_t thread;
    s_log.started = pthread_create (&thread, NULL, s_run, NULL) == 0;
    pthread_sigmask (SIG_SETMASK, &before, NULL);
    if (s_log.started)
        pthread_detach (thread);
}

/*  The caller holds the lock. */
static void s_wait_until_empty (long max_ms)
{
    struct timespec end;
    clock_gettime (CLOCK_MONOTONIC, &end);
    long end_ms = end.tv_nsec / 1000000 + max_ms;
    end = (struct timespec){end.tv_sec + end_ms / 1000, end_ms % 1000 * 1000000};
    while (s_log.size > 0 && pthread_cond_timedwait (&s_log.changed, &s_log.lock, &end) == 0)
        continue;
}

void service_log_write (const char *line)
{
    if (!s_log.started) {
        fputs (line, stderr);
        return;
    }
    size_t size = strlen (line);
    pthread_mutex_lock (&s_log.lock);
    bool behind = s_log.size > 0;
    if (size > sizeof s_log.lines - s_log.size)
        s_log.dropped++;
    else {
        memcpy (s_log.lines + s_log.size, line, size);
        s_log.size += size;
        pthread_cond_broadcast (&s_log.changed);
    }
    if (!behind)
        s_wait_until_empty (LINE_WAIT_MS);
    pthread_mutex_unlock (&s_log.lock);
}

void service_log_flush (void)
{
    pthread_mutex_lock (&s_log.lock);
    s_wait_until_empty (FLUSH_WAIT_MS);
    pthread_mutex_unlock (&s_log.lock);
}
