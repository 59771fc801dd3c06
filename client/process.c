/*  process.c - see process.h. */
#include "process.h"

#include <poll.h>
#include <stdatomic.h>
#include <unistd.h>

static _Atomic pid_t s_id; /* 0: forks are not watched, so the kernel is asked */
static _Atomic (resolver_t *) s_resolver;
static _Atomic uint64_t s_number;
static pthread_mutex_t s_list_mutex = PTHREAD_MUTEX_INITIALIZER;
static TAILQ_HEAD (, process_lock) s_locks = TAILQ_HEAD_INITIALIZER (s_locks);

static void s_lock_all (void)
{
    pthread_mutex_lock (&s_list_mutex);
    for (process_lock_t *lock = TAILQ_FIRST (&s_locks); lock; lock = TAILQ_NEXT (lock, link))
        process_lock (lock);
}

static void s_unlock_all (void)
{
    for (process_lock_t *lock = TAILQ_FIRST (&s_locks); lock; lock = TAILQ_NEXT (lock, link))
        process_unlock (lock);
    pthread_mutex_unlock (&s_list_mutex);
}

/*  A child does not inherit the resolver, whose lock may stay held for ever. */
static void s_begin_child (void)
{
    s_resolver = NULL;
    s_id = getpid ();
    s_unlock_all ();
}

static void s_watch_forks (void)
{
    if (pthread_atfork (s_lock_all, s_unlock_all, s_begin_child) == 0)
        s_id = getpid ();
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

void process_lock_init (process_lock_t *self)
{
    process_id (); /* From here on, forks are watched. */
    pthread_mutex_init (&self->mutex, NULL);
    pthread_mutex_lock (&s_list_mutex);
    TAILQ_INSERT_TAIL (&s_locks, self, link);
    pthread_mutex_unlock (&s_list_mutex);
}

void process_lock_clear (process_lock_t *self)
{
    pthread_mutex_lock (&s_list_mutex);
    TAILQ_REMOVE (&s_locks, self, link);
    pthread_mutex_unlock (&s_list_mutex);
    pthread_mutex_destroy (&self->mutex);
}

void process_lock (process_lock_t *self)
{
    pthread_mutex_lock (&self->mutex);
}

void process_unlock (process_lock_t *self)
{
    pthread_mutex_unlock (&self->mutex);
}

int process_defer_cancel (void)
{
    int state;
    pthread_setcancelstate (PTHREAD_CANCEL_DISABLE, &state);
    return state;
}

void process_restore_cancel (const int *state)
{
    pthread_setcancelstate (*state, &(int){0});
}

void process_pause (uint32_t pause_ms)
{
    if (pause_ms == 0)
        return;
    PROCESS_DEFER_CANCEL;
    poll (NULL, 0, (int) pause_ms);
}
