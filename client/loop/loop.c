/*  loop.c - see loop.h. A task passes these stages:
 *
 *      arrived -> in the engine -> ended: its thread wakes, or it waits in `ended` for cw_process
 *
 *  There are two locks, and no thread waits for a node with either. `engine_lock` guards the sets
 *  and their clients, and is taken first. `lock` guards the lists and the driver's role. So a
 *  caller can hand in its task while the driver is in a system call.
 *
 *  A lone caller waits in recv (channel.h), which no other thread can interrupt. It therefore gives
 *  up the role meanwhile, and a second caller drives at once.
 */
#include "loop.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "client/client.h"
#include "client/process.h"
#include "engine.h"
#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t DEAF_MS = 10; /* the longest wait of a driver that has got no bell */
/* The longest time that a task waits for those of waking callers. */
constexpr uint64_t GATHER_MS = 1;
/* The bytes that wait for one thread's log; further sentences are dropped. */
constexpr uint64_t SENTENCES_BYTES = 1 << 16;

struct loop {
    _Atomic pid_t process; /* whose threads and descriptors these are */

    process_lock_t engine_lock;
    engine_t engine;
    channel_loan_t loan;
    int held_cancel_state; /* of the thread between loop_hold and loop_release */

    process_lock_t lock;
    loop_task_t *driver;   /* NULL: the role is free */
    loop_task_t events;    /* stands for the program's event loop, as a driver and in the log */
    loop_tasks_t arrived;  /* by their `stage` */
    loop_tasks_t ended;    /* the started tasks among those, by their `stage` */
    loop_tasks_t sleepers; /* by their `member` */
    loop_tasks_t started;  /* until their `finish`, by their `member` */
    size_t started_count, ended_count;
    size_t waking_count; /* of the callers that were woken, and have not run yet */
    int bell;            /* an eventfd that ends the driver's poll; -1: none yet */
    bool is_polling;     /* The driver waits, and nobody has rung the bell. */
    bool is_hurried;     /* The next turn must not wait. */
    bool rings;          /* s_unlock rings the bell. */
    loop_task_t *woken;  /* s_unlock wakes these. */
    beacon_t *beacon;    /* NULL until cw_fd */
    uint32_t queue_ms;   /* of cw_set_queue_timeout */
    cw_log_t *log;
    void *log_argument;
    unsigned processors; /* calls of cw_process, of which a `finish` may destroy the loop */
    enum { LOOP_RUNS, LOOP_CLOSES, LOOP_IS_GONE } phase;
};

/* ---- the locks ---- */

static void s_init_lists (loop_t *self)
{
    TAILQ_INIT (&self->arrived);
    TAILQ_INIT (&self->ended);
    TAILQ_INIT (&self->sleepers);
    TAILQ_INIT (&self->started);
    self->started_count = self->ended_count = self->waking_count = 0;
}

static void s_close_descriptors (loop_t *self)
{
    beacon_destroy (&self->beacon);
    if (self->bell >= 0)
        close (self->bell);
    self->bell = -1;
}

/*  Forgets the parent's calls in the child of a fork. The tasks of other threads are not touched,
 *  because new threads may have their stacks by now. */
static void s_leave_parent (loop_t *self)
{
    cw_client_t *client = self->engine.sets.client;
    channel_loan_drop (&self->loan);
    engine_clear (&self->engine);
    engine_init (&self->engine, client);
    client_reconnect (client);
    for (loop_task_t *task = TAILQ_FIRST (&self->started), *next; task; task = next) {
        next = TAILQ_NEXT (task, member);
        task->finish (task, true);
    }
    s_init_lists (self);
    s_close_descriptors (self);
    buffer_clear (&self->events.sentences);
    self->driver = NULL;
    self->is_polling = self->is_hurried = false;
}

/*  Call this before the first lock, and after each callback of the program. */
static void s_check_fork (loop_t *self)
{
    if (self->process == process_id ())
        return;
    process_lock (&self->engine_lock);
    process_lock (&self->lock);
    if (self->process != process_id () && self->phase != LOOP_IS_GONE)
        s_leave_parent (self);
    self->process = process_id ();
    process_unlock (&self->lock);
    process_unlock (&self->engine_lock);
}

static void s_lock (loop_t *self)
{
    s_check_fork (self);
    process_lock (&self->lock);
}

static bool s_has_open_started (const loop_t *self)
{
    return self->started_count > self->ended_count;
}

/*  Makes cw_fd show whether cw_process has work. While a blocking caller drives, it does that. */
static void s_set_beacon (loop_t *self)
{
    bool is_open = s_has_open_started (self);
    bool needs_turn =
        is_open && !self->driver && (self->is_hurried || !TAILQ_EMPTY (&self->arrived));
    beacon_set (self->beacon,
                needs_turn || self->ended_count > 0 || self->events.sentences.size > 0,
                is_open && (!self->driver || self->driver == &self->events));
}

/*  Other threads are woken after the lock is free, because they need it first. */
static void s_unlock (loop_t *self)
{
    if (self->beacon)
        s_set_beacon (self);
    int bell = self->rings ? self->bell : -1;
    loop_task_t *woken = self->woken;
    self->rings = false;
    self->woken = NULL;
    process_unlock (&self->lock);
    if (bell >= 0)
        eventfd_write (bell, 1);
    for (loop_task_t *next; woken; woken = next) {
        next = woken->next_woken;
        sem_post (&woken->wake);
    }
}

connection_sets_t *loop_hold (const cw_client_t *client)
{
    loop_t *self = client->loop;
    int cancel_state = process_defer_cancel ();
    s_check_fork (self);
    process_lock (&self->engine_lock);
    self->held_cancel_state = cancel_state;
    return &self->engine.sets;
}

void loop_release (const cw_client_t *client)
{
    int cancel_state = client->loop->held_cancel_state;
    process_unlock (&client->loop->engine_lock);
    process_restore_cancel (&cancel_state);
}

/* ---- sleeping and waking; all with `lock` ---- */

static void s_ring (loop_t *self)
{
    self->rings |= self->is_polling;
    self->is_polling = false;
}

/*  Tells the driver of the tasks that have arrived. Callers that were woken together tend to come
 *  back together, so the bell waits until the last of them runs. They then share a bundle. */
static void s_announce (loop_t *self)
{
    if (self->waking_count == 0 && !TAILQ_EMPTY (&self->arrived))
        s_ring (self);
}

static void s_wake (loop_t *self, loop_task_t *task)
{
    if (!task->sleeps)
        return;
    task->sleeps = false;
    self->waking_count++;
    TAILQ_REMOVE (&self->sleepers, task, member);
    task->next_woken = self->woken;
    self->woken = task;
}

static void s_sleep (loop_t *self, loop_task_t *task)
{
    task->sleeps = true;
    TAILQ_INSERT_TAIL (&self->sleepers, task, member);
    s_unlock (self);
    while (sem_wait (&task->wake) != 0)
        assert (errno == EINTR);
    s_lock (self);
    self->waking_count--;
    s_announce (self);
}

/*  Gives up the role, if the task has it or nobody does. The caller that came last is likely to
 *  stay longest, so the role changes hands seldom. */
static void s_resign (loop_t *self, const loop_task_t *task)
{
    if (self->driver && self->driver != task)
        return;
    self->driver = TAILQ_LAST (&self->sleepers, loop_tasks);
    if (self->driver)
        s_wake (self, self->driver);
}

static void s_end (loop_t *self, loop_task_t *task)
{
    task->has_ended = true;
    if (task->finish) {
        TAILQ_INSERT_TAIL (&self->ended, task, stage);
        self->ended_count++;
    } else
        s_wake (self, task);
}

static void s_submit (loop_t *self, loop_task_t *task)
{
    task->queue_ms = self->queue_ms;
    if (task->open == 0) {
        s_end (self, task);
        return;
    }
    TAILQ_INSERT_TAIL (&self->arrived, task, stage);
    s_announce (self);
}

void cw_set_queue_timeout (cw_client_t *client, unsigned timeout_ms)
{
    assert (client);
    PROCESS_DEFER_CANCEL;
    s_lock (client->loop);
    client->loop->queue_ms = timeout_ms;
    s_unlock (client->loop);
}

/* ---- the log ---- */

/*  Keeps a sentence for the thread whose job has caused it, or else for the driver. */
static void s_note (const cw_client_t *client, dispatch_t *job, const char *sentence)
{
    loop_t *self = client->first->loop;
    process_lock (&self->lock);
    loop_task_t *task = job ? ((loop_job_t *) job)->task : self->driver;
    if (!task || task->finish)
        task = &self->events;
    task->sentences.maximum = SENTENCES_BYTES;
    buffer_append (&task->sentences, sentence, strlen (sentence) + 1);
    s_wake (self, task);
    s_unlock (self);
}

/*  Gives the task's sentences to the program. It frees `lock` meanwhile. */
static void s_log (loop_t *self, loop_task_t *task)
{
    if (task->sentences.size == 0)
        return;
    bytes_t sentences = buffer_take (&task->sentences);
    cw_log_t *log = self->log;
    void *argument = self->log_argument;
    s_unlock (self);
    const char *text = (const char *) sentences.data;
    for (size_t at = 0; log && at < sentences.size; at += strlen (text + at) + 1)
        log (argument, text + at);
    bytes_clear (&sentences);
    s_lock (self);
}

void cw_set_log (cw_client_t *client, cw_log_t *log, void *argument)
{
    assert (client);
    connection_sets_t *sets = loop_hold (client);
    client->log = log ? s_note : NULL;
    for (size_t i = 0; i < SETS_COUNT; i++)
        if (sets->sets[i].client)
            sets->sets[i].client->log = client->log;
    process_lock (&client->loop->lock);
    client->loop->log = log;
    client->loop->log_argument = argument;
    process_unlock (&client->loop->lock);
    loop_release (client);
}

/* ---- a turn ---- */

/*  The two waits begin and end with both locks. This one returns false if another thread has taken
 *  the role meanwhile, which then reads what has arrived. */
static bool s_wait_alone (loop_t *self, loop_task_t *driver, channel_t *channel)
{
    channel_lend (channel, &self->loan);
    self->driver = NULL;
    process_unlock (&self->engine_lock);
    s_unlock (self);
    channel_loan_wait (&self->loan);
    process_lock (&self->engine_lock);
    channel_loan_end (&self->loan);
    process_lock (&self->lock);
    if (self->driver) {
        self->is_hurried = true;
        s_ring (self);
        return false;
    }
    self->driver = driver;
    return true;
}

static void s_poll (loop_t *self, uint64_t wait_ms)
{
    if (wait_ms > 0 && self->bell < 0)
        self->bell = eventfd (0, EFD_CLOEXEC | EFD_NONBLOCK);
    int bell = self->bell;
    if (self->waking_count > 0)
        wait_ms = MIN_OF (wait_ms, GATHER_MS);
    self->is_polling = wait_ms > 0;
    s_unlock (self);
    engine_list (&self->engine);
    process_unlock (&self->engine_lock);
    engine_poll (&self->engine, bell, bell >= 0 ? wait_ms : MIN_OF (wait_ms, DEAF_MS));
    process_lock (&self->engine_lock);
    process_lock (&self->lock);
    self->is_polling = false;
}

/*  Takes the tasks that have ended in the engine. It has both locks. */
static void s_collect (loop_t *self)
{
    engine_t *engine = &self->engine;
    for (loop_task_t *task; (task = TAILQ_FIRST (&engine->ended));) {
        TAILQ_REMOVE (&engine->ended, task, stage);
        s_end (self, task);
    }
    if (self->beacon && s_has_open_started (self)) {
        engine_list (engine);
        beacon_watch (self->beacon, engine->sockets, engine->sockets_count, engine_due_ms (engine));
    }
}

/*  Waits until there is work, unless the driver is the event loop, and does that work. It begins
 *  and ends with `lock`. */
static void s_turn (loop_t *self, loop_task_t *driver)
{
    engine_t *engine = &self->engine;
    self->driver = driver;
    s_unlock (self);
    process_lock (&self->engine_lock);
    bool is_busy = connection_sets_pending (&engine->sets) > 0;
    uint64_t due_ms = engine_due_ms (engine), now_ms = is_busy ? clock_now_ms () : 0;
    process_lock (&self->lock);
    bool waits = driver != &self->events && !self->is_hurried && TAILQ_EMPTY (&self->arrived);
    uint64_t wait_ms = waits && due_ms > now_ms ? due_ms - now_ms : 0;
    channel_t *lone = self->loan.room ? NULL : engine_lone_channel (engine, wait_ms);
    if (lone && !s_wait_alone (self, driver, lone)) {
        process_unlock (&self->engine_lock);
        return;
    }
    if (!lone && is_busy)
        s_poll (self, wait_ms);
    loop_tasks_t tasks = TAILQ_HEAD_INITIALIZER (tasks);
    TAILQ_CONCAT (&tasks, &self->arrived, stage);
    self->is_hurried = false;
    s_unlock (self);
    engine_work (engine, !lone && is_busy, &tasks);
    process_lock (&self->lock);
    s_collect (self);
    process_unlock (&self->engine_lock);
}

/* ---- blocking calls ---- */

void loop_run (cw_client_t *client, loop_task_t *task)
{
    PROCESS_DEFER_CANCEL;
    loop_t *self = client->loop;
    sem_init (&task->wake, 0, 0);
    task->report = call_report_current (client);
    task->came_ms = clock_now_ms ();
    s_lock (self);
    s_submit (self, task);
    while (!task->has_ended)
        if (task->sentences.size > 0) {
            s_resign (self, task);
            s_log (self, task);
        } else if (self->driver && self->driver != task)
            s_sleep (self, task);
        else
            s_turn (self, task);
    s_resign (self, task);
    s_log (self, task);
    s_unlock (self);
    sem_destroy (&task->wake);
}

/* ---- event loops ---- */

static void s_turn_if_free (loop_t *self)
{
    if (self->driver || !s_has_open_started (self))
        return;
    s_turn (self, &self->events);
    s_resign (self, &self->events);
}

/*  The only open call is sent at once. Further ones wait for the next turn, to share bundles. */
void loop_start (cw_client_t *client, loop_task_t *task)
{
    PROCESS_DEFER_CANCEL;
    loop_t *self = client->loop;
    task->came_ms = clock_now_ms ();
    s_lock (self);
    bool is_alone = !s_has_open_started (self);
    TAILQ_INSERT_TAIL (&self->started, task, member);
    self->started_count++;
    s_submit (self, task);
    if (is_alone && self->phase == LOOP_RUNS)
        s_turn_if_free (self);
    s_unlock (self);
}

int cw_fd (cw_client_t *client)
{
    assert (client);
    PROCESS_DEFER_CANCEL;
    loop_t *self = client->loop;
    s_lock (self);
    if (!self->beacon) {
        self->beacon = beacon_new ();
        self->is_hurried = true; /* Only a turn tells the beacon its sockets. */
    }
    int fd = self->beacon ? beacon_fd (self->beacon) : -1, error = errno;
    s_unlock (self);
    errno = error;
    return fd;
}

/*  Finishes the tasks that have ended by now. It frees `lock` meanwhile. */
static void s_finish (loop_t *self)
{
    s_log (self, &self->events);
    for (size_t count = self->ended_count; count > 0 && self->ended_count > 0; count--) {
        loop_task_t *task = TAILQ_FIRST (&self->ended);
        TAILQ_REMOVE (&self->ended, task, stage);
        TAILQ_REMOVE (&self->started, task, member);
        self->ended_count--;
        self->started_count--;
        s_unlock (self);
        task->finish (task, false);
        s_lock (self);
    }
}

/*  Unlocks the loop, and frees it if it is destroyed and no cw_process is left in it. */
static void s_leave (loop_t *self)
{
    bool is_last = self->phase == LOOP_IS_GONE && self->processors == 0;
    s_unlock (self);
    if (!is_last)
        return;
    process_lock_clear (&self->lock);
    process_lock_clear (&self->engine_lock);
    free (self);
}

void cw_process (cw_client_t *client)
{
    assert (client);
    PROCESS_DEFER_CANCEL;
    loop_t *self = client->loop;
    s_lock (self);
    self->processors++;
    s_turn_if_free (self);
    s_finish (self);
    self->processors--;
    if (self->beacon)
        beacon_repeat (self->beacon);
    s_leave (self);
}

/* ---- creation and destruction ---- */

loop_t *loop_new (cw_client_t *client)
{
    loop_t *self = memory_new (1, sizeof *self);
    self->process = process_id ();
    self->bell = -1;
    process_lock_init (&self->engine_lock);
    process_lock_init (&self->lock);
    process_lock_init (&client->hook_lock);
    engine_init (&self->engine, client);
    s_init_lists (self);
    return self;
}

/*  Ends the open started tasks. The nodes are not to blame for that, so the log gets nothing. */
static void s_abort (loop_t *self)
{
    loop_tasks_t tasks = TAILQ_HEAD_INITIALIZER (tasks);
    TAILQ_CONCAT (&tasks, &self->arrived, stage);
    s_unlock (self);
    cw_set_log (self->engine.sets.client, NULL, NULL);
    process_lock (&self->engine_lock);
    engine_abort (&self->engine, &tasks);
    process_lock (&self->lock);
    s_collect (self);
    process_unlock (&self->engine_lock);
}

bool loop_destroy (loop_t **self_p)
{
    loop_t *self = *self_p;
    s_lock (self);
    if (self->phase != LOOP_RUNS) {
        s_unlock (self);
        return false;
    }
    self->phase = LOOP_CLOSES;
    s_log (self, &self->events);
    while (self->started_count > 0) {
        s_abort (self);
        s_finish (self);
    }
    self->phase = LOOP_IS_GONE;
    cw_client_t *client = self->engine.sets.client;
    engine_clear (&self->engine);
    s_close_descriptors (self);
    buffer_clear (&self->events.sentences);
    s_leave (self);
    process_lock_clear (&client->hook_lock);
    *self_p = NULL;
    return true;
}
