/*  admission_queue.h - the dispatcher's window (window.h), and the new jobs that wait for room in
 *  it.
 *
 *  Jobs that have begun come first, so the cluster finishes what it has worked for. Their resends
 *  need room too. dispatch_pace_t says how each job is treated.
 */
#ifndef CARTWHEEL_CLIENT_ADMISSION_QUEUE_H
#define CARTWHEEL_CLIENT_ADMISSION_QUEUE_H

#include "try_queue.h"
#include "window.h"

typedef struct {
    window_t window;
    queue_t waiting;
    size_t tries;   /* jobs that are held or flying; the dispatcher counts them ... */
    uint64_t bytes; /* ... and their bytes */
} admission_queue_t;

void admission_queue_init (admission_queue_t *self, size_t max);
/*  Puts a new job into the queue `ready`, or lets it wait. */
void admission_queue_add (admission_queue_t *self, dispatch_t *job, queue_t *ready);
/*  Returns the first job of `ready`, which may be one that has waited, or NULL. With `all`, no job
 *  waits any longer. */
dispatch_t *admission_queue_next (admission_queue_t *self, queue_t *ready, bool all);
/*  Returns true if a ready job may begin a try. */
bool admission_queue_has_room (const admission_queue_t *self, const dispatch_t *job);

/*  Records how a try has ended. CW_NO_NODE stands for a broken connection. */
void admission_queue_take (admission_queue_t *self, const dispatch_t *job, cw_status_t status,
                           uint64_t now_ms);

#endif
