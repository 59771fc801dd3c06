/*  process.c - see process.h. */
#include "process.h"

#include <pthread.h>
#include <stdatomic.h>
#include <unistd.h>

static _Atomic pid_t s_id; /* 0: forks are not watched, so the kernel is asked */
static _Atomic (resolver_t *) s_resolver;
static _Atomic uint64_t s_number;

/*  A child does not inherit the resolver, whose lock may stay held for ever. */
static void s_note (void)
{
    s_resolver = NULL;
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

uint64_t process_next_number (void)
{
    return ++s_number;
}

resolver_t *process_resolver (void)
{
    process_id (); /* From here on, forks are watched. */
    if (!s_resolver) {
        resolver_t *none = NULL, *made = resolver_new ();
        if (!atomic_compare_exchange_strong (&s_resolver, &none, made))
            resolver_destroy (&made);
    }
    return s_resolver;
}
