/*  trial_clients.c - see trial_clients.h. */
#include "trial_clients.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "workload.h"

/* The time to notice a broken connection, or to try another one. */
constexpr uint64_t LOOK_US = 100'000;
#define PATIENCE 3u /* a client gives up after so many time-outs of a node */
constexpr uint64_t PATIENCE_MIN_US = 3'000'000;
#define WRITES_PERCENT 40u
#define DELETES_PERCENT 10u

/*  A request, through all its tries. */
struct operation {
    op_t op;
    uint32_t key;
    uint32_t change;
    uint64_t began_us;
    phase_t phase;
    uint32_t tries;
    uint64_t life;   /* of the process that got the last try */
    uint64_t due_us; /* when that try times out */
    bool asks;       /* the client waits for a reply, and not for a running node */
    bool doubtful;   /* a write that may have been stored */
    bool first;      /* the first operation on its key */
    status_t status; /* of the last reply */
};

static const workload_t s_workload;

static users_t *s_users (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

void trial_clients_reset (users_t *self)
{
    memset (self->reads, 0, sizeof self->reads);
    memset (self->writes, 0, sizeof self->writes);
}

bool trial_clients_are_served (status_t status)
{
    return status == STATUS_OK || status == STATUS_NOT_FOUND;
}

/*  Wakes the client after the delay, and cancels its earlier timer. */
static void s_wait (sim_t *sim, uint32_t client, uint64_t delay_us)
{
    sim_after (sim, delay_us,
               (action_t){.kind = ACTION_CLIENT,
                          .who = client,
                          .life = ++sim->clients[client].generation});
}

/*  Sends the request to the client's usual node, or to the next one that runs. */
static void s_ask (sim_t *sim, uint32_t client)
{
    operation_t *operation = &s_users (sim)->operations[client];
    client_t *self = &sim->clients[client];
    uint32_t nodes = sim->plan.nodes_count, passed = 0;
    while (passed < nodes && !sim->nodes[self->home].up) {
        self->home = (self->home + 1) % nodes;
        passed++;
    }
    operation->asks = passed < nodes;
    if (operation->asks) {
        const node_t *node = &sim->nodes[self->home];
        request_spec_t spec = {.op = operation->op,
                               .client = client,
                               .key = operation->key,
                               .change = operation->change};
        self->attempt = random_clients_send (sim, &spec, node);
        operation->life = node->life;
        operation->due_us = sim->now_us + sim->history.attempts[self->attempt].due_us;
        operation->tries++;
    }
    self->state = CLIENT_WAITING;
    s_wait (sim, client, LOOK_US);
}

static void s_begin (sim_t *sim, uint32_t client, op_t op, uint32_t key, uint32_t change)
{
    sim->score.operations++;
    s_users (sim)->operations[client] = (operation_t){.op = op,
                                                      .key = key,
                                                      .change = change,
                                                      .began_us = sim->now_us,
                                                      .phase = s_users (sim)->phase,
                                                      .status = STATUS_NO_NODE};
    s_ask (sim, client);
}

/*  Writes with the context of the last read. If that read failed, uses an earlier context. */
static void s_begin_write (sim_t *sim, uint32_t client, status_t status)
{
    client_t *self = &sim->clients[client];
    uint32_t key = s_users (sim)->operations[client].key;
    bool remove = status == STATUS_OK && rng_below (&self->rng, 100) < DELETES_PERCENT;
    const knowledge_t *basis = trial_clients_are_served (status)
                                   ? sim->history.learnt
                                   : history_recall (&sim->history, &self->rng, key, client);
    uint32_t index = history_add_change (&sim->history, key, remove, basis);
    if (index == NO_CHANGE)
        return;
    past_write_t *change = &sim->history.changes[index];
    change->w = sim->plan.first_n > 0 ? sim->plan.settings.w : sim->nodes[self->home].settings.w;
    change->has_put_id = true;
    for (size_t i = 0; i < sizeof change->put_id; i++)
        change->put_id[i] = (uint8_t) rng_next (&self->rng);
    if (!remove)
        change->value = history_value (index, key, sim->plan.value_bytes);
    s_begin (sim, client, remove ? OP_DELETE : OP_PUT, key, index);
}

/*  Counts the outcome of the request, and begins or schedules the next one. */
static void s_end (sim_t *sim, uint32_t client, status_t status, size_t values)
{
    users_t *users = s_users (sim);
    const operation_t *operation = &users->operations[client];
    bool read = operation->op == OP_GET, served = trial_clients_are_served (status),
         first = operation->first;
    phase_t phase = users->phase == PHASE_DURING ? PHASE_DURING : operation->phase;
    experience_t *experience = read ? &users->reads[phase] : &users->writes[phase];
    experience->count++;
    experience->outcomes[!served && operation->doubtful ? STATUS_UNKNOWN : status]++;
    experience->conflicts += values > 1;
    histogram_add (&experience->latency, sim->now_us - operation->began_us);
    sim->clients[client].state = CLIENT_IDLE;
    if (read && (first || rng_below (&sim->clients[client].rng, 100) < WRITES_PERCENT))
        s_begin_write (sim, client, status);
    if (sim->clients[client].state == CLIENT_IDLE)
        s_wait (sim, client, scenario_wait (&sim->clients[client].rng, sim->plan.mean_think_us));
}

/*  Retries after a failed try. A write with an unknown outcome goes once more to the same node,
 *  which knows its put_id. */
static void s_go_on (sim_t *sim, uint32_t client, bool same)
{
    operation_t *operation = &s_users (sim)->operations[client];
    client_t *self = &sim->clients[client];
    uint64_t max_us = (uint64_t) sim->plan.settings.timeout_ms * 1000 * PATIENCE;
    max_us = MAX_OF (max_us, PATIENCE_MIN_US);
    bool write = operation->op != OP_GET;
    if (operation->tries > sim->plan.nodes_count + write ||
        sim->now_us - operation->began_us > max_us) {
        s_end (sim, client, operation->status, 0);
        return;
    }
    if (!same)
        self->home = (self->home + 1) % sim->plan.nodes_count;
    s_ask (sim, client);
}

static void s_choose (sim_t *sim, uint32_t client)
{
    client_t *self = &sim->clients[client];
    if (s_users (sim)->closing) {
        self->state = CLIENT_DONE;
        sim->clients_left--;
        return;
    }
    uint32_t key = (uint32_t) rng_below (&self->rng, sim->plan.keys_count);
    bool first = s_users (sim)->filled < sim->plan.keys_count;
    if (first)
        key = s_users (sim)->filled++;
    s_begin (sim, client, OP_GET, key, NO_CHANGE);
    s_users (sim)->operations[client].first = first;
}

static void s_act (sim_t *sim, uint32_t client)
{
    operation_t *operation = &s_users (sim)->operations[client];
    const client_t *self = &sim->clients[client];
    const node_t *node = &sim->nodes[self->home];
    if (self->state != CLIENT_WAITING) {
        s_choose (sim, client);
        return;
    }
    bool broken = !node->up || node->life != operation->life;
    if (operation->asks && !broken && sim->now_us < operation->due_us) {
        s_wait (sim, client, LOOK_US);
        return;
    }
    operation->doubtful = operation->doubtful || (operation->asks && operation->op != OP_GET);
    s_go_on (sim, client, false);
}

static void s_receive (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame)
{
    uint32_t client = sim->history.attempts[attempt].client;
    operation_t *operation = &s_users (sim)->operations[client];
    get_reply_t got;
    size_t values = 0;
    operation->status = status;
    if (operation->op == OP_GET && status == STATUS_OK &&
        codec_decode (&get_reply_schema, frame, &got, NULL) == 0) {
        values = got.values.count;
        codec_clear (&get_reply_schema, &got);
    }
    bool elsewhere = status == STATUS_UNAVAILABLE || status == STATUS_TIMEOUT ||
                     status == STATUS_UNKNOWN || status == STATUS_OVERLOADED ||
                     status == STATUS_READ_ONLY;
    bool open = status == STATUS_UNKNOWN;
    if (!elsewhere) {
        s_end (sim, client, status, values);
        return;
    }
    bool same = open && !operation->doubtful;
    operation->doubtful = operation->doubtful || open;
    s_go_on (sim, client, same);
}

static void s_clear (sim_t *sim)
{
    free (s_users (sim)->operations);
}

static const workload_t s_workload = {
    .name = "trial",
    .main_clients = &(const main_clients_t){.act = s_act, .receive = s_receive},
    .clear = s_clear,
};

users_t *trial_clients_add (sim_t *sim)
{
    users_t *self = workload_open (sim, &s_workload, sizeof *self);
    self->operations = memory_new (sim->plan.clients_count, sizeof *self->operations);
    return self;
}
