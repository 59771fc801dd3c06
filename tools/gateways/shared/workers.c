/*  workers.c - see workers.h.
 *
 *  Two pipes carry task pointers: one to any idle thread, and one back. The kernel writes and reads
 *  a pointer atomically, and a pipe holds several times the maximum number of tasks.
 */
#include "workers.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "store/thread_limit.h"
#include "tools/cli/command.h"
#include "tools/cli/connect.h"

typedef struct {
    const workers_t *pool;
    cw_client_t *client;
    pthread_t thread;
} worker_t;

struct workers {
    int given[2]; /* a pipe of tasks to run */
    int done[2];  /* a pipe of finished tasks */
    worker_t workers[LIMIT_HTTP_THREADS_COUNT];
    size_t count;       /* running threads */
    fair_queue_t queue; /* Its window has a place for each thread. */
};

static_assert (LIMIT_HTTP_CONNECTIONS_COUNT * sizeof (task_t *) <= 65536 / 2,
               "a pipe has room for the tasks of all connections");

static void s_write (int pipe, task_t *task)
{
    ssize_t size;
    do
        size = write (pipe, &task, sizeof task);
    while (size < 0 && errno == EINTR);
    assert (size == sizeof task);
}

/*  The next task; NULL if the pipe is empty or closed. */
static task_t *s_read (int pipe)
{
    task_t *task = NULL;
    ssize_t size;
    do
        size = read (pipe, &task, sizeof task);
    while (size < 0 && errno == EINTR);
    return size == sizeof task ? task : NULL;
}

static void *s_work (void *argument)
{
    worker_t *self = argument;
    task_t *task;
    while ((task = s_read (self->pool->given[0])) != NULL) {
        cw_client_t *client = task->login ? task->borrowed : self->client;
        cw_set_quorum (client, task->quorum);
        task->run (task, client);
        s_write (self->pool->done[1], task);
    }
    return NULL;
}

workers_t *workers_new (const options_t *options, size_t threads)
{
    workers_t *self = memory_new (1, sizeof *self);
    self->given[0] = self->given[1] = self->done[0] = self->done[1] = -1;
    fair_queue_init (&self->queue, threads, (uint64_t) options->timeout_ms);
    if (pipe2 (self->given, O_CLOEXEC) || pipe2 (self->done, O_CLOEXEC) ||
        fcntl (self->done[0], F_SETFL, O_NONBLOCK)) {
        command_say ("there is no file descriptor left: %s; see `ulimit -n`", strerror (errno));
        workers_destroy (&self);
        return NULL;
    }
    for (size_t i = 0; i < threads; i++) {
        worker_t *worker = &self->workers[i];
        worker->pool = self;
        worker->client = connect_cluster (options);
        int error =
            worker->client ? pthread_create (&worker->thread, NULL, s_work, worker) : EINVAL;
        if (error) {
            cw_destroy (&worker->client);
            command_say ("cannot start a thread for %s: %s", options->endpoints,
                         thread_limit_strerror (error));
            workers_destroy (&self);
            return NULL;
        }
        self->count++;
    }
    return self;
}

void workers_destroy (workers_t **self_p)
{
    workers_t *self = *self_p;
    if (!self)
        return;
    close (self->given[1]); /* this ends the threads */
    for (size_t i = 0; i < self->count; i++) {
        pthread_join (self->workers[i].thread, NULL);
        cw_destroy (&self->workers[i].client);
    }
    for (task_t *task; self->count > 0 && (task = s_read (self->done[0]));)
        cw_destroy (&task->borrowed);
    close (self->given[0]);
    close (self->done[0]);
    close (self->done[1]);
    fair_queue_clear (&self->queue);
    free (self);
    *self_p = NULL;
}

static void s_start_tasks (workers_t *self)
{
    for (fair_entry_t *entry; (entry = fair_queue_next (&self->queue, NULL, 0));) {
        task_t *task = entry->owner;
        fair_queue_remove (entry);
        fair_queue_open (&self->queue, entry);
        if (task->login)
            task->borrowed = login_take_client (task->login);
        s_write (self->given[1], task);
    }
}

void workers_submit (workers_t *self, task_t *task)
{
    if (task->login)
        task->login->references++;
    task->entry = (fair_entry_t){.owner = task, .user = task->login ? task->login->user : 0};
    fair_queue_add (&self->queue, &task->entry);
    s_start_tasks (self);
}

int workers_descriptor (const workers_t *self)
{
    return self->done[0];
}

void workers_collect (workers_t *self)
{
    task_t *task;
    while ((task = s_read (self->done[0])) != NULL) {
        login_t *login = task->login;
        if (login)
            login_return_client (login, &task->borrowed);
        fair_queue_close (&self->queue, &task->entry);
        s_start_tasks (self);
        task->done (task);
        login_hold (&login, NULL);
    }
}
