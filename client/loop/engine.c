/*  engine.c - see engine.h. */
#include "engine.h"

#include <limits.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <xxhash.h>

#include "client/client.h"
#include "messages/memory.h"
#include "messages/minmax.h"

/* A reply of which so much is missing holds up its connection. */
constexpr uint64_t DOWNLOAD_BYTES = 65'536;
#define DESTROYED "the client was destroyed before the call had ended"
#define LATE                                                                                    \
    "the call has waited longer than the queue time-out for earlier calls on its key; nothing " \
    "was sent"
#define STALLED "the earlier calls on this key have got no answer, so this one was not sent"

/* ---- the sizes of jobs ---- */

/*  A write is taken for a get of its key. */
static read_id_t s_read_id (const request_t *request, bool writes)
{
    bytes_t op = writes ? bytes_text ("get") : request->op;
    uint64_t kind = XXH3_64bits_withSeed (op.data, op.size, request->fields);
    kind = XXH3_64bits_withSeed (request->field.data, request->field.size, kind);
    return reply_sizes_id (kind, request->key);
}

static loop_use_t s_use (const call_t *call)
{
    const request_t *request = &call->request;
    if (!call->write)
        return USE_READS;
    if (request->if_unchanged.size > 0 || request->persist)
        return USE_KEY;
    if (HAS (request, request, amount))
        return USE_ADDS;
    if (request->changes.count > 0)
        return request->ttl > 0 ? USE_KEY : USE_FIELDS;
    return request->field.size > 0 ? USE_FIELDS : USE_KEY;
}

void loop_add (loop_task_t *task, loop_job_t *job)
{
    data_request_t prepared;
    task->prepare (task->argument, &job->job, &prepared);
    const request_t *request = &prepared.call.request;
    job->task = task;
    job->key = prepared.call.keyed ? request->key : (bytes_t){0};
    job->field = request->field;
    job->changes = request->changes;
    job->ttl = request->ttl;
    job->use = s_use (&prepared.call);
    job->reads = job->job.replace || !prepared.call.write;
    job->put_bytes = HAS (request, request, value) ? request->value.size + 1 : 0;
    if (job->reads || job->put_bytes > 0)
        job->read = s_read_id (request, prepared.call.write);
    task->sent_bytes = MAX_OF (task->sent_bytes, data_value_bytes (request));
    if (task->open++ == 0)
        TAILQ_INIT (&task->jobs);
    TAILQ_INSERT_TAIL (&task->jobs, &job->job, queue);
}

/*  A task has one window, so all its jobs take the set of the largest. */
static set_size_t s_size (const engine_t *self, const loop_task_t *task)
{
    uint64_t read_bytes = task->answer_bytes;
    for (dispatch_t *job = TAILQ_FIRST (&task->jobs); self->sizes && job;
         job = TAILQ_NEXT (job, queue)) {
        const loop_job_t *own = (loop_job_t *) job;
        uint64_t guess = own->reads ? reply_sizes_guess (self->sizes, own->read) : 0;
        read_bytes = MAX_OF (read_bytes, guess);
    }
    return connection_sets_size (task->sent_bytes, read_bytes,
                                 MAX_OF (task->sent_bytes, read_bytes));
}

/*  A put tells the size of its own key's next read, and nothing of the key's family. */
static void s_note_size (engine_t *self, const loop_job_t *job, const dispatch_outcome_t *outcome)
{
    if (job->read.key == 0 || (outcome->status != CW_OK && outcome->status != CW_NOT_FOUND))
        return;
    size_t bytes = job->job.replace ? job->job.replace->read_bytes : outcome->reply.size;
    read_id_t id = job->read;
    if (job->put_bytes > 0) {
        bytes = job->put_bytes;
        id.family = id.key;
    }
    if (!self->sizes && bytes >= REPLY_SIZES_LARGE_BYTES)
        self->sizes = memory_new (1, sizeof *self->sizes);
    if (self->sizes)
        reply_sizes_note (self->sizes, id, bytes);
}

static bool s_is_busy (const connection_set_t *set)
{
    return set->dispatcher && dispatcher_pending (set->dispatcher) > 0;
}

static bool s_downloads (const connection_set_t *set)
{
    for (size_t i = 0; s_is_busy (set) && i < set->client->count; i++) {
        zmtp_t *zmtp = set->client->links[i].zmtp;
        if (zmtp && channel_awaited (zmtp_channel (zmtp)) >= DOWNLOAD_BYTES)
            return true;
    }
    return false;
}

/*  Nothing foretells the first read of a large value. While it arrives on the connections for small
 *  requests, those change places with an idle set. */
static void s_pass_download (engine_t *self)
{
    connection_set_t *sets = self->sets.sets;
    set_size_t other = s_is_busy (&sets[SET_LARGE]) ? SET_MEDIUM : SET_LARGE;
    if (s_is_busy (&sets[other]) || !s_downloads (&sets[SET_SMALL]))
        return;
    const connection_set_t set = sets[SET_SMALL];
    dispatch_group_t *group = self->started[SET_SMALL];
    sets[SET_SMALL] = sets[other];
    self->started[SET_SMALL] = self->started[other];
    sets[other] = set;
    self->started[other] = group;
}

/* ---- jobs ---- */

static void s_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    (void) argument;
    const loop_task_t *task = ((loop_job_t *) job)->task;
    task->prepare (task->argument, job, prepared);
}

static void s_end (engine_t *self, loop_task_t *task)
{
    free (task->group);
    task->group = NULL;
    TAILQ_INSERT_TAIL (&self->ended, task, stage);
}

/*  Ends tasks that were never started, and empties their list. */
static void s_end_unsent (engine_t *self, loop_tasks_t *tasks, dispatch_outcome_t outcome)
{
    for (loop_task_t *task; (task = TAILQ_FIRST (tasks));) {
        TAILQ_REMOVE (tasks, task, stage);
        for (dispatch_t *job; (job = TAILQ_FIRST (&task->jobs)); task->open--) {
            TAILQ_REMOVE (&task->jobs, job, queue);
            task->take (task->argument, job, &outcome);
        }
        s_end (self, task);
    }
}

static void s_end_overdue (engine_t *self)
{
    if (!TAILQ_EMPTY (&self->order.late))
        s_end_unsent (self, &self->order.late,
                      (dispatch_outcome_t){CW_OVERLOADED, .message = LATE});
    if (!TAILQ_EMPTY (&self->order.stalled))
        s_end_unsent (self, &self->order.stalled,
                      (dispatch_outcome_t){CW_TIMEOUT, .message = STALLED});
}

static void s_take (void *argument, dispatch_t *job, const dispatch_outcome_t *outcome)
{
    engine_t *self = argument;
    loop_task_t *task = ((loop_job_t *) job)->task;
    dispatch_outcome_t told = *outcome;
    if (self->is_aborting && (told.status == CW_NO_NODE || told.status == CW_TIMEOUT))
        told.message = DESTROYED;
    s_note_size (self, (loop_job_t *) job, outcome);
    call_report_add_tries (task->report, job->sent_count, outcome->node);
    task->take (task->argument, job, &told);
    if (--task->open > 0)
        return;
    if (task->turn) {
        key_order_leave (&self->order, task, told.status, self->woke_ms);
        s_end_unsent (self, &self->order.skipped,
                      (dispatch_outcome_t){told.status, told.reason, .message = told.message});
    }
    s_end (self, task);
}

/*  Blocking calls need no window, because each has a thread that waits for it. */
static dispatch_group_t *s_group (engine_t *self, loop_task_t *task, set_size_t size)
{
    if (task->batch)
        return task->group = dispatcher_new_group (
                   &(dispatcher_options_t){s_prepare, .persists = task->persists, .batch = true,
                                           .bulk = true, .answer_bytes = task->answer_bytes});
    if (task->finish && !self->started[size])
        self->started[size] = dispatcher_new_group (&self->sets.options);
    return task->finish ? self->started[size] : NULL;
}

static void s_start (engine_t *self, loop_task_t *task, bool corks)
{
    set_size_t size = s_size (self, task);
    if (size == SET_SMALL)
        s_pass_download (self);
    bool is_new = !self->sets.sets[size].dispatcher;
    dispatcher_t *dispatcher = connection_sets_open (&self->sets, size);
    dispatch_group_t *group = s_group (self, task, size);
    uint64_t waited_ms = clock_now_ms () - task->came_ms;
    if (is_new && corks)
        dispatcher_cork (dispatcher, true);
    for (dispatch_t *job; (job = TAILQ_FIRST (&task->jobs));) {
        TAILQ_REMOVE (&task->jobs, job, queue);
        job->group = group;
        job->pace = task->finish ? PACE_BEGUN : PACE_NONE;
        if (!job->replace || !job->replace->shares_time)
            job->waited_ms = (uint32_t) MIN_OF (waited_ms, job->timeout_ms);
        dispatcher_start (dispatcher, job);
    }
}

void engine_work (engine_t *self, bool has_polled, loop_tasks_t *tasks)
{
    const loop_task_t *first = TAILQ_FIRST (tasks);
    size_t count = connection_sets_pending (&self->sets) + (first ? first->open : 0);
    bool corks = count > 1 || self->order.waiting > 0 || (first && TAILQ_NEXT (first, stage));
    if (corks || self->order.started_count > 0) /* Otherwise no task waits, or will. */
        self->woke_ms = clock_now_ms ();
    if (corks)
        connection_sets_cork (&self->sets, SETS_COUNT, true);
    connection_sets_work (&self->sets, has_polled ? self->items : NULL, s_take, self);
    for (loop_task_t *task; (task = TAILQ_FIRST (tasks));) {
        TAILQ_REMOVE (tasks, task, stage);
        key_order_enter (&self->order, task, self->woke_ms);
    }
    key_order_expire (&self->order, self->woke_ms);
    s_end_overdue (self);
    for (loop_task_t *task; (task = TAILQ_FIRST (&self->order.ready));) {
        TAILQ_REMOVE (&self->order.ready, task, stage);
        s_start (self, task, corks);
    }
    if (corks)
        connection_sets_cork (&self->sets, SETS_COUNT, false);
}

void engine_abort (engine_t *self, loop_tasks_t *tasks)
{
    self->is_aborting = true;
    for (size_t i = 0; i < SETS_COUNT; i++)
        if (self->sets.sets[i].dispatcher)
            dispatcher_abort (self->sets.sets[i].dispatcher);
    while (connection_sets_pending (&self->sets) > 0)
        connection_sets_work (&self->sets, NULL, s_take, self);
    for (size_t i = 0; i < SETS_COUNT; i++)
        dispatcher_destroy (&self->sets.sets[i].dispatcher);
    const dispatch_outcome_t destroyed = {CW_NO_NODE, .message = DESTROYED};
    s_end_overdue (self);
    key_order_abort (&self->order);
    s_end_unsent (self, &self->order.ready, destroyed);
    s_end_unsent (self, tasks, destroyed);
    self->is_aborting = false;
}

/* ---- waiting ---- */

uint64_t engine_due_ms (const engine_t *self)
{
    uint64_t due_ms = connection_sets_due_ms (&self->sets);
    return self->order.waiting > 0 ? MIN_OF (due_ms, self->order.due_ms) : due_ms;
}

void engine_list (engine_t *self)
{
    size_t room = connection_sets_max_items (&self->sets) + 1;
    if (room > self->room) {
        self->room = room;
        self->items = memory_resize (self->items, room, sizeof *self->items);
        self->sockets = memory_resize (self->sockets, room, sizeof *self->sockets);
        self->polled = memory_resize (self->polled, room, sizeof *self->polled);
    }
    self->items_count = connection_sets_poll (&self->sets, self->items);
    self->sockets_count = 0;
    for (const connection_set_t *set = self->sets.sets; set < self->sets.sets + SETS_COUNT; set++)
        for (size_t i = 0; i < set->count; i++)
            if (self->items[set->first + i].fd >= 0)
                self->sockets[self->sockets_count++] = (beacon_socket_t){
                    self->items[set->first + i],
                    channel_socket_id (zmtp_channel (set->client->links[i].zmtp))};
}

/*  poll refuses more items than the limit on descriptors, so it gets none of a closed link. */
void engine_poll (engine_t *self, int bell, uint64_t wait_ms)
{
    size_t count = self->sockets_count;
    for (size_t i = 0; i < count; i++)
        self->polled[i] = self->sockets[i].item;
    self->polled[count] = (struct pollfd){.fd = bell, .events = POLLIN};
    poll (self->polled, count + (bell >= 0), (int) MIN_OF (wait_ms, INT_MAX));
    if (self->polled[count].revents)
        eventfd_read (bell, &(eventfd_t){0});
    for (size_t i = 0, k = 0; i < self->items_count; i++)
        if (self->items[i].fd >= 0)
            self->items[i].revents = self->polled[k++].revents;
}

channel_t *engine_lone_channel (const engine_t *self, uint64_t wait_ms)
{
    channel_t *channel = NULL;
    if (connection_sets_pending (&self->sets) != 1)
        return NULL;
    for (size_t i = 0; i < SETS_COUNT && !channel; i++)
        if (self->sets.sets[i].dispatcher)
            channel = dispatcher_lone_channel (self->sets.sets[i].dispatcher);
    return channel && channel_may_lend (channel, wait_ms) ? channel : NULL;
}

/* ---- creation and destruction ---- */

void engine_init (engine_t *self, cw_client_t *client)
{
    *self = (engine_t){.sets = {client, .options = {s_prepare, .owners = DISPATCHER_OWNERS_COUNT,
                                                    .on_demand = true}}};
    TAILQ_INIT (&self->ended);
    key_order_init (&self->order);
}

void engine_clear (engine_t *self)
{
    connection_sets_close (&self->sets);
    for (size_t i = 0; i < SETS_COUNT; i++)
        free (self->started[i]);
    key_order_clear (&self->order);
    free (self->sizes);
    free (self->items);
    free (self->sockets);
    free (self->polled);
}
