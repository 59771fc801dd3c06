/*  thread.h - a thread with a pipe to its owner, and a check of the limit on threads.
 *
 *  The thread is like CZMQ's zactor. But zactor_new waits forever if it gets no thread.
 */
#ifndef CARTWHEEL_THREAD_H
#define CARTWHEEL_THREAD_H

#include <czmq.h>

typedef struct thread thread_t;

/*  Runs `run`, which gets the other end of the pipe. NULL if no thread can be started. */
thread_t *thread_new (zactor_fn *run, void *argument);
/*  Sends "$TERM" through the pipe, and waits for the thread's end. */
void thread_destroy (thread_t **self_p);
/*  The owner's end of the pipe. */
zsock_t *thread_pipe (const thread_t *self);

/*  Whether the process can start so many further threads now. */
bool thread_has_room (unsigned count);

#endif
