/*  run.c - see run.h. */
#include "run.h"

#include <assert.h>
#include <stdlib.h>

#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/membership.h"
#include "random_clients.h"
#include "disk_faults.h"
#include "settle.h"
#include "faults.h"
#include "simulator/checkers/at_rest.h"
#include "simulator/checkers/lost_disks.h"
#include "messages/memory.h"
#include "network.h"
#include "sim_node.h"
#include "operator.h"
#include "simulator/checkers/slot_acks.h"
#include "stub_roles.h"
#include "simulator/checkers/ownership.h"
#include "simulator/checkers/remembered_writes.h"
#include "sick_node.h"
#include "simulator/checkers/hooks.h"
#include "workload.h"

constexpr uint64_t START_US = 1'000'000'000; /* machines have been running for a while */
constexpr uint64_t WALL_MS = 1'700'000'000'000;
#define ACTIONS_MAX 50000000u /* a run with more actions counts as stuck */

static void s_on_node (sim_t *self, action_t *action)
{
    node_t *node = &self->nodes[action->who];
    if (action->kind == ACTION_RESTART && !node->up && sim_node_may_start (node)) {
        self->score.restarts += node->life > 0;
        sim_node_start (self, node);
    }
    if (action->kind == ACTION_ARRIVE && !node->up && action->life == 0)
        network_keep (self, node, &action->letter);
    /* Messages inside a process end with it. Frames between processes do not. */
    if (!node->up || (action->life != 0 && action->life != node->life))
        return;
    switch (action->kind) {
    case ACTION_ARRIVE: sim_node_arrive (self, node, &action->letter); break;
    case ACTION_WAKE: sim_node_wake (self, node, (role_id_t) action->what); break;
    case ACTION_TICK: sim_node_tick (self, node, (role_id_t) action->what); break;
    case ACTION_FLUSHED: stub_roles_flushed (self, node); break;
    case ACTION_READ: sim_node_read (self, node); break;
    case ACTION_BEAT: stub_roles_beat (self, node); break;
    default: break;
    }
}

static void s_act (sim_t *self, action_t *action)
{
    self->score.actions++;
    switch (action->kind) {
    case ACTION_ARRIVE:
    case ACTION_WAKE:
    case ACTION_TICK:
    case ACTION_FLUSHED:
    case ACTION_READ:
    case ACTION_BEAT:
    case ACTION_RESTART: s_on_node (self, action); break;
    case ACTION_SEGMENT: network_segment_sent (self, action->who); break;
    case ACTION_CLIENT:
        if (self->clients[action->who].generation == action->life)
            random_clients_act (self, action->who);
        break;
    case ACTION_REPLY: random_clients_receive (self, action->letter); break;
    case ACTION_WORKLOAD: action->workload->act (self, action); break;
    case ACTION_DEADLINE: random_clients_deadline (self, (uint32_t) action->life); break;
    case ACTION_RECONFIG: operator_act (self, action->who, action->life); break;
    case ACTION_PROOF: disk_faults_end_clone (self, action->life); break;
    case ACTION_FAULT: faults_strike (self, (fault_t) action->what, action->life); break;
    case ACTION_WIPE: faults_wipe (self, &self->nodes[action->who]); break;
    case ACTION_STUTTER: sick_node_stutter (self, &self->nodes[action->who]); break;
    }
    letter_destroy (&action->letter);
    if (self->score.actions > ACTIONS_MAX && !self->plan.own) /* a trial has a time limit */
        sim_fail (self, "answered", "after %u actions nothing has come to rest", ACTIONS_MAX);
}

static bool s_silences (const sim_t *self, const char *checker)
{
    for (size_t i = 0; i < self->workloads_count; i++) {
        const workload_t *workload = self->workloads[i].table;
        if (workload->silences != NULL && workload->silences (self, checker))
            return true;
    }
    return false;
}

static void s_halted (sim_t *self, node_t *node)
{
    WORKLOADS_CALL (self, halted, node);
}

/*  Returns the workload that owns the connection, or NULL if it is one of random_clients.h. */
static const workload_t *s_owner (const sim_t *self, bytes_t connection)
{
    for (size_t i = 0; i < self->workloads_count; i++) {
        const workload_t *workload = self->workloads[i].table;
        if (workload->owns_connection != NULL && workload->owns_connection (connection))
            return workload;
    }
    return NULL;
}

static void s_taken (sim_t *self, const node_t *node, bytes_t connection)
{
    if (s_owner (self, connection) == NULL)
        random_clients_taken (self, node, connection);
}

static void s_answered (sim_t *self, const node_t *node, bytes_t connection, bytes_t frame)
{
    const workload_t *owner = s_owner (self, connection);
    if (owner == NULL)
        random_clients_answer (self, node, connection, frame);
    else if (owner->answer != NULL)
        owner->answer (self, connection, frame);
}

static const observers_t s_observers = {
    .act = s_act,
    .silences = s_silences,
    .taken = s_taken,
    .answered = s_answered,
    .halted = s_halted,
    .put_aside = disk_faults_put_aside,
    .beat = stub_roles_beat,
    .stand_in = stub_roles_take,
    .operator_answered = operator_receive,
    .member_persisted = operator_learn,
};

static void s_make_nodes (sim_t *self)
{
    size_t count = self->plan.nodes_count + 1;
    assert (count <= SIM_NODES || self->plan.prepared);
    self->nodes = memory_new (count, sizeof *self->nodes);
    self->links = memory_new (count, sizeof (link_t *));
    for (size_t i = 0; i < count; i++)
        self->links[i] = memory_new (count, sizeof (link_t));
    self->hosts_count = self->plan.nodes_count + self->plan.on[FAULT_CLONE];
    for (size_t i = 0; i < self->plan.nodes_count; i++)
        sim_node_init (self, i);
}

sim_t *sim_new_planned (const scenario_t *plan, bool verbose)
{
    sim_t *self = memory_new (1, sizeof *self);
    uint64_t seed = plan->seed;
    self->plan = *plan;
    trace_init (&self->trace, verbose);
    effects_init (&self->effects);
    rng_seed (&self->rng_nodes, seed ^ 0x6e6f646573);
    rng_seed (&self->rng_network, seed ^ 0x6e6574776f726b);
    rng_seed (&self->rng_faults, seed ^ 0x6661756c7473);
    rng_seed (&self->rng_clients, seed ^ 0x636c69656e7473);
    self->observers = &s_observers;
    self->exemptions = memory_new (1, sizeof *self->exemptions);
    self->remembered = remembered_writes_new ();
    self->fault_at_ack = FAULT_COUNT;
    self->now_us = START_US;
    self->wall_ms = WALL_MS;
    self->ops_left = self->plan.ops_count;
    self->clients_left = self->plan.clients_count;
    self->clients = memory_new (self->plan.clients_count + 2, sizeof *self->clients);
    history_prepare (&self->history, self->plan.keys_count, self->plan.ops_count);
    self->history.latest = self->plan.settings.policy == POLICY_LAST_WRITE_WINS;
    for (size_t i = 0; i < plan->workloads_count; i++)
        workload_add (self, plan->workloads[i].table);
    WORKLOADS_CALL (self, create);
    s_make_nodes (self);
    ownership_start (self);
    lost_disks_start (self);
    slot_acks_start (self);
    operator_init (self);
    return self;
}

void sim_destroy (sim_t **self_p)
{
    sim_t *self = *self_p;
    if (!self)
        return;
    /* A workload that was added later may use an earlier one, and any checker, as it ends. */
    for (size_t i = self->workloads_count; i-- > 0;)
        workload_close (self, self->workloads[i].table);
    while (self->checkers_count > 0)
        hooks_remove (self, self->checkers[self->checkers_count - 1].table);
    ownership_clear (self);
    lost_disks_clear (self);
    slot_acks_clear (self);
    operator_clear (self);
    for (size_t i = 0; i < self->hosts_count; i++)
        sim_node_clear (&self->nodes[i]);
    for (size_t i = 0; i <= self->plan.nodes_count; i++)
        free (self->links[i]);
    free (self->links);
    free (self->nodes);
    for (size_t i = 0; i < SIM_WIRES; i++)
        bottleneck_clear (&self->wires[i].queues);
    queue_clear (&self->queue);
    queue_clear (&self->held);
    history_clear (&self->history);
    trace_clear (&self->trace);
    effects_clear (&self->effects);
    bytes_clear (&self->answer);
    bytes_clear (&self->damaged_record.key);
    free (self->exemptions);
    free (self->remembered);
    free (self->clients);
    free (self);
    *self_p = NULL;
}

/*  A supervisor starts further shards when the first one is a member. */
static void s_start_shards (sim_t *self)
{
    for (uint32_t i = self->plan.first_count - self->plan.shards_count; i < self->plan.first_count;
         i++) {
        self->nodes[i].standing = STANDING_IN;
        sim_after (self, 1, (action_t){.kind = ACTION_RESTART, .who = i});
    }
    settle_await_cluster (self);
}

/*  The nodes start at different times and form a cluster, with or without faults. */
void sim_bring_up (sim_t *self)
{
    for (uint32_t i = 0; i < self->plan.first_count - self->plan.shards_count; i++)
        sim_after (self, scenario_between (&self->rng_nodes, 1, self->plan.start_us),
                   (action_t){.kind = ACTION_RESTART, .who = i});
    self->faults_paused = self->plan.early_us == 0;
    if (!self->faults_paused)
        faults_start (self);
    uint64_t split_us = self->now_us + self->plan.split_us;
    if (self->plan.split_us > 0)
        faults_part (self, split_us);
    sim_pass (self, self->now_us + self->plan.start_us + self->plan.early_us, false);
    if (self->now_us < split_us)
        sim_pass (self, split_us, false);
    faults_pause (self);
    settle_await_cluster (self);
    if (self->plan.shards_count > 0)
        s_start_shards (self);
    if (!self->failed)
        membership_found (self);
}

void sim_stop (sim_t *self)
{
    size_t stops = self->plan.first_n > 0 ? 1 : self->plan.nodes_count; /* those runs are short */
    for (size_t i = 0; i < stops && !self->failed; i++)
        sim_node_stop (self, &self->nodes[i]);
    self->score.us = self->now_us - START_US;
}

void sim_conclude (sim_t *self)
{
    if (!self->failed)
        at_rest_check (self);
    sim_stop (self);
}
