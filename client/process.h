/*  process.h - what all clients of a process share. Any thread may call these functions. */
#ifndef CARTWHEEL_PROCESS_H
#define CARTWHEEL_PROCESS_H

#include <pthread.h>
#include <sys/queue.h>
#include <sys/types.h>

#include "messages/resolver.h"

/*  As getpid, also in the child of a fork, but without a system call. */
pid_t process_id (void);
/*  Returns 1, 2, 3 and so on. */
uint64_t process_next_number (void);
/*  Returns the resolver that keeps the addresses of all host names. It is never destroyed. */
resolver_t *process_resolver (void);

/*  A mutex that the child of a fork finds free, and what it guards whole: a fork waits for all of
 *  them. A thread that holds two must have taken them in the order of their process_lock_init. */
typedef struct process_lock {
    pthread_mutex_t mutex;
    TAILQ_ENTRY (process_lock) link;
} process_lock_t;

void process_lock_init (process_lock_t *self);
void process_lock_clear (process_lock_t *self);
void process_lock (process_lock_t *self);
void process_unlock (process_lock_t *self);

/*  Keeps the thread from being cancelled, until the returned state is restored. */
int process_defer_cancel (void);
void process_restore_cancel (const int *state);
/*  Does both for the rest of a block. */
#define PROCESS_DEFER_CANCEL                                                         \
    [[gnu::cleanup (process_restore_cancel), maybe_unused]] const int cancel_state = \
        process_defer_cancel ()
/*  Sleeps, unless the time is 0. It is no cancellation point. */
void process_pause (uint32_t pause_ms);

#endif
