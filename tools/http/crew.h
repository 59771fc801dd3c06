/*  crew.h - worker threads for the blocking calls of libcartwheel, so that HTTP never blocks.
 *
 *  A task belongs to the pool from crew_give until its `done` is called. Each connection has at
 *  most one task, so their number is bounded.
 */
#ifndef CARTWHEEL_CREW_H
#define CARTWHEEL_CREW_H

#include "tools/options.h"

typedef struct crew crew_t;

/*  Embed this as the first member of a larger struct. */
typedef struct task {
    void (*run) (struct task *self, cw_client_t *client); /* in a worker thread */
    void (*done) (struct task *self);                     /* later, in crew_work */
} task_t;

/*  `threads` is at most LIMIT_HTTP_THREADS_COUNT. On failure, prints the error and returns NULL. */
crew_t *crew_new (const options_t *options, size_t threads);
/*  Waits for the running tasks. Tasks that crew_work has not collected are dropped. */
void crew_destroy (crew_t **self_p);

void crew_give (crew_t *self, task_t *task);

/*  Readable when crew_work has finished tasks to collect. */
int crew_descriptor (const crew_t *self);
void crew_work (crew_t *self);

#endif
