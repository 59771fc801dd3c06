/*  loop.h - lets any number of threads, and an event loop, share a client and its dispatchers.
 *
 *  The library has no thread for requests. One waiting caller, the *driver*, starts the jobs of all
 *  and takes their replies, while the others sleep. When its own task has ended, it hands the role
 *  on. That is the Leader/Followers pattern (Schmidt et al. 2000). Jobs that arrive during one turn
 *  begin together in the next, and so share bundles. cw_process drives one turn if nobody else
 *  does.
 *
 *  The program's callbacks run in the thread that they belong to, with no lock and no role.
 *  All functions may be called from any thread, and none is a cancellation point.
 */
#ifndef CARTWHEEL_CLIENT_LOOP_H
#define CARTWHEEL_CLIENT_LOOP_H

#include <semaphore.h>

#include "client/call_report.h"
#include "connection_sets.h"
#include "reply_sizes.h"

typedef struct loop loop_t;
typedef struct loop_task loop_task_t;

/*  A request uses its key in one of these ways. A write's `changes` may widen USE_FIELDS. */
typedef enum { USE_READS, USE_ADDS, USE_FIELDS, USE_KEY } loop_use_t;

/*  Embed it in your struct, and set the caller's members of `job` except `group`. */
typedef struct {
    dispatch_t job; /* must be the first member */
    loop_task_t *task;
    read_id_t read; /* of the read that it makes, or that a put changes; else zero */
    bool reads;
    size_t put_bytes; /* of a put's value, plus 1; else 0 */
    /* Borrowed from its request, for key_order.h: */
    bytes_t key, field; /* The key is empty if the request is not about one. */
    change_list_t changes;
    uint32_t ttl;
    loop_use_t use;
} loop_job_t;

/*  The jobs of one call of the library. */
struct loop_task {
    /* Set by the caller. Both functions may run in any thread, and must not use the client. */
    dispatcher_prepare_fn *prepare;
    connection_sets_take_fn *take;
    void *argument;
    bool batch, persists; /* as in dispatcher_options_t; a batch is `bulk` too */
    size_t answer_bytes;  /* likewise, for a batch */
    /* For loop_start: tells the program, unless the task is `dropped`, and frees the task. */
    void (*finish) (loop_task_t *self, bool dropped);
    call_report_t *report; /* It gets the tries, and may be NULL. loop_run sets it by itself. */

    /* Set by loop_add: */
    queue_t jobs;        /* that have yet to be started */
    size_t open;         /* jobs that have not ended */
    uint64_t sent_bytes; /* of the largest job */

    uint64_t queued_ms; /* out: how long it has waited for started calls on its key */

    /* The loop's own: */
    uint64_t came_ms;
    uint32_t queue_ms;           /* as in cw_set_queue_timeout */
    struct key_order_turn *turn; /* while it holds one */
    dispatch_group_t *group;     /* of a batch */
    bool has_ended, sleeps;
    sem_t wake;
    buffer_t sentences; /* for the log, each with its NUL */
    TAILQ_ENTRY (loop_task) stage, member;
    loop_task_t *next_woken;
};
typedef TAILQ_HEAD (loop_tasks, loop_task) loop_tasks_t;

loop_t *loop_new (cw_client_t *client);
/*  Ends and finishes the started tasks, and frees the loop. Returns false, and does nothing, if it
 *  is called from such a `finish`. */
bool loop_destroy (loop_t **self_p);

/*  Adds a job to a task that has not begun. It calls `prepare`, to judge the job's size. */
void loop_add (loop_task_t *task, loop_job_t *job);
/*  Runs the task, and waits until `take` has had all its jobs. */
void loop_run (cw_client_t *client, loop_task_t *task);
/*  Begins the task, which may have no job. cw_process calls its `finish` after its end. */
void loop_start (cw_client_t *client, loop_task_t *task);

/*  Keeps all other threads from the sets and their clients, until loop_release. */
connection_sets_t *loop_hold (const cw_client_t *client);
void loop_release (const cw_client_t *client);

#endif
