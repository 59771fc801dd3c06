/*  quiet_clock.c - see quiet_clock.h. Its thread allocates nothing, so that a test may fork. */
#include "quiet_clock.h"

#include <assert.h>
#include <dirent.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "messages/minmax.h"

constexpr uint64_t START_US = 3'600'000'000; /* The client takes a time of 0 for long ago. */
constexpr uint64_t TICK_US = 5'000;
constexpr uint64_t TICK_MAX_US = 20'000; /* A tick that comes later counts only so much. */
constexpr uint64_t LISTING_BYTES = 4096;

static _Atomic uint64_t s_asleep_us;

static uint64_t s_read_us (clockid_t clock)
{
    struct timespec now;
    clock_gettime (clock, &now);
    return (uint64_t) now.tv_sec * 1000000 + (uint64_t) now.tv_nsec / 1000;
}

static bool s_is_awake (long thread)
{
    char path[64], text[64] = "";
    snprintf (path, sizeof path, "/proc/self/task/%ld/stat", thread);
    int file = open (path, O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return false;
    const char *name_end = read (file, text, sizeof text - 1) > 0 ? strrchr (text, ')') : NULL;
    close (file);
    return name_end && name_end[2] != 'S';
}

/*  Without a free descriptor or without /proc, all threads count as asleep. */
static bool s_others_sleep (void)
{
    alignas (struct dirent64) char listing[LISTING_BYTES];
    int folder = open ("/proc/self/task", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder < 0)
        return true;
    ssize_t size = getdents64 (folder, listing, sizeof listing);
    close (folder);
    for (ssize_t at = 0; at < size;) {
        const struct dirent64 *entry = (const void *) (listing + at);
        long thread = strtol (entry->d_name, NULL, 10);
        if (thread > 0 && thread != gettid () && s_is_awake (thread))
            return false;
        at += entry->d_reclen;
    }
    return true;
}

static void *s_tick (void *argument)
{
    for (;;) {
        uint64_t began_us = s_read_us (CLOCK_MONOTONIC);
        usleep (TICK_US);
        uint64_t slept_us = s_read_us (CLOCK_MONOTONIC) - began_us;
        if (s_others_sleep ())
            atomic_fetch_add (&s_asleep_us, MIN_OF (slept_us, TICK_MAX_US));
    }
    return argument;
}

static void s_start (void)
{
    pthread_t thread;
    int rc = pthread_create (&thread, NULL, s_tick, NULL);
    assert (rc == 0);
    pthread_detach (thread);
}

uint64_t clock_now_us (void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once (&once, s_start);
    return START_US + atomic_load (&s_asleep_us) + s_read_us (CLOCK_PROCESS_CPUTIME_ID);
}

uint64_t clock_now_ms (void)
{
    return clock_now_us () / 1000;
}

void quiet_clock_pause (uint64_t pause_ms)
{
    for (uint64_t until_ms = clock_now_ms () + pause_ms; clock_now_ms () < until_ms;)
        usleep (TICK_US);
}
