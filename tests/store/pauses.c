/*  pauses.c - see pauses.h. */
#include "pauses.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/rng.h"

#define THREADS_MAX 128u
constexpr uint64_t PAUSE_US_MAX = 2'000;
constexpr uint64_t GAP_US_MAX = 500;

static pthread_t s_pauser;
static rng_t s_rng;
static atomic_bool s_ended;
static atomic_uint s_pause_us, s_count;

/*  Tests may replace nanosleep. */
static void s_sleep (unsigned us)
{
    ppoll (NULL, 0, &(struct timespec){.tv_nsec = (long) us * 1000}, NULL);
}

static void s_on_signal (int number)
{
    (void) number;
    int error = errno;
    s_count++;
    s_sleep (s_pause_us);
    errno = error;
}

/*  Returns the kernel's id of another thread, or 0. */
static pid_t s_draw_thread (void)
{
    pid_t threads[THREADS_MAX];
    unsigned count = 0;
    DIR *entries = opendir ("/proc/self/task");
    for (struct dirent *entry; entries && count < THREADS_MAX && (entry = readdir (entries));) {
        threads[count] = (pid_t) strtol (entry->d_name, NULL, 10);
        count += threads[count] > 0 && threads[count] != gettid ();
    }
    if (entries)
        closedir (entries);
    return count > 0 ? threads[rng_below (&s_rng, count)] : 0;
}

static void *s_run (void *argument)
{
    while (!s_ended) {
        s_pause_us = (unsigned) rng_below (&s_rng, PAUSE_US_MAX) >> rng_below (&s_rng, 4);
        tgkill (getpid (), s_draw_thread (), SIGUSR2);
        s_sleep (s_pause_us + (unsigned) rng_below (&s_rng, GAP_US_MAX));
    }
    return argument;
}

void pauses_begin (uint64_t seed)
{
    const char *more = getenv ("SEED");
    rng_seed (&s_rng, seed + (more ? strtoull (more, NULL, 10) : 0));
    sigaction (SIGUSR2, &(struct sigaction){.sa_handler = s_on_signal, .sa_flags = SA_RESTART},
               NULL);
    int error = pthread_create (&s_pauser, NULL, s_run, NULL);
    assert (error == 0);
}

unsigned pauses_end (void)
{
    s_ended = true;
    pthread_join (s_pauser, NULL);
    return s_count;
}
