/*  thread.c - see thread.h. */
#include "thread.h"

#include "messages/memory.h"

struct thread {
    pthread_t id;
    zactor_fn *run;
    void *argument;
    zsock_t *pipe;  /* the owner's end */
    zsock_t *inner; /* the thread's end */
};

static void *s_run (void *argument)
{
    thread_t *self = argument;
    self->run (self->inner, self->argument);
    return NULL;
}

static void s_free (thread_t *self)
{
    zsock_destroy (&self->pipe);
    zsock_destroy (&self->inner);
    free (self);
}

thread_t *thread_new (zactor_fn *run, void *argument)
{
    thread_t *self = memory_new (1, sizeof *self);
    *self = (thread_t){.run = run, .argument = argument};
    self->pipe = zsys_create_pipe (&self->inner);
    if (self->pipe && pthread_create (&self->id, NULL, s_run, self) == 0)
        return self;
    s_free (self);
    return NULL;
}

void thread_destroy (thread_t **self_p)
{
    thread_t *self = *self_p;
    if (!self)
        return;
    zstr_send (self->pipe, "$TERM");
    pthread_join (self->id, NULL);
    s_free (self);
    *self_p = NULL;
}

zsock_t *thread_pipe (const thread_t *self)
{
    return self->pipe;
}

typedef struct {
    unsigned count; /* of threads that this one is to start */
    bool started;   /* All of those have run. */
    pid_t id;
} trial_t;

static void *s_try (void *argument)
{
    trial_t *trial = argument;
    trial->id = gettid ();
    trial->started = thread_has_room (trial->count);
    return NULL;
}

/*  Each thread starts the next one, so that all exist at once. */
bool thread_has_room (unsigned count)
{
    pthread_t thread;
    trial_t trial = {.count = count - 1};
    if (count == 0 || pthread_create (&thread, NULL, s_try, &trial) != 0)
        return count == 0;
    pthread_join (thread, NULL);
    /* The kernel counts a thread for a moment after the join. A debugger may keep it longer. */
    for (int ms = 0; ms < 100 && tgkill (getpid (), trial.id, 0) == 0; ms++)
        zclock_sleep (1);
    return trial.started;
}
