/*  process.c - see process.h. */
#include "process.h"

#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

static _Atomic pid_t s_id; /* 0: forks are not watched, so the kernel is asked */

static void s_note (void)
{
    s_id = getpid ();
}

static void s_watch_forks (void)
{
    if (pthread_atfork (NULL, NULL, s_note) == 0)
        s_note ();
}

pid_t process_id (void)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once (&once, s_watch_forks);
    pid_t id = s_id;
    return id != 0 ? id : getpid ();
}

size_t process_max_descriptors (void)
{
    return (size_t) sysconf (_SC_OPEN_MAX);
}
