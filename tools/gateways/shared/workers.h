/*  workers.h - worker threads for the blocking calls of libcartwheel, so that no gateway blocks.
 *
 *  A task belongs to the pool from workers_submit until its `done` is called. Each connection has
 *  at most one task, so their number is bounded. Users share the threads by fair_queue.h.
 */
#ifndef CARTWHEEL_WORKERS_H
#define CARTWHEEL_WORKERS_H

#include "fair_queue.h"
#include "login.h"

typedef struct workers workers_t;

/*  Embed this as the first member of a larger struct. */
typedef struct task {
    void (*run) (struct task *self, cw_client_t *client); /* in a worker thread */
    void (*done) (struct task *self);                     /* later, in workers_collect */
    cw_quorum_t quorum;                                   /* of the client in `run` */
    login_t *login;        /* `run` gets a client of this login; NULL: of the gateway. */
    cw_client_t *borrowed; /* internal */
    fair_entry_t entry;    /* internal */
} task_t;

/*  `threads` is at most LIMIT_HTTP_THREADS_COUNT. On failure, prints the error and returns NULL. */
workers_t *workers_new (const options_t *options, size_t threads);
/*  Waits for the running tasks. Tasks that workers_collect has not collected are dropped. */
void workers_destroy (workers_t **self_p);

void workers_submit (workers_t *self, task_t *task);

/*  Readable when workers_collect has finished tasks to collect. */
int workers_descriptor (const workers_t *self);
void workers_collect (workers_t *self);

#endif
