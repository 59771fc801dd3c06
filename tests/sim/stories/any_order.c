/*  any_order.c - see any_order.h. */
#include "any_order.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "actors/gossip/gossip_state.h"
#include "messages/minmax.h"
#include "scene.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/one_machine.h"
#include "simulator/checkers/voting.h"
#include "simulator/random_clients.h"
#include "simulator/sim_node.h"

#define NODES_COUNT 3u /* at the end */
#define MAX_REPLICAS 3u
#define MAX_SHARDS 3u
#define MAX_STEPS 100u
/*  A run has TRIAL_NODES members in all. When so many have started, no step goes against the
 *  direction, or starts a shard. The rest suffices for the joins. */
#define DETOUR_MEMBERS 14u
#define SHARD_MEMBERS (TRIAL_NODES - NODES_COUNT)
constexpr uint64_t POLL_US = 50'000;
constexpr uint64_t STOP_US = 3'000'000; /* from the end of a leave to the stop of its process */
constexpr uint64_t END_S = 300;
constexpr uint64_t LOAD_US = 120'000'000;

typedef struct {
    sim_t *sim;
    rng_t rng;
    size_t started;              /* members; the next one has this index */
    bool must_leave[SIM_NODES];  /* The node has accepted a leave that was not called off. */
    uint64_t stop_us[SIM_NODES]; /* when a member that has left is stopped; 0: it has not left */
} any_order_t;

/*  Returns the state in the member's own row, or -1 if its process has no such row. */
static int s_state (const node_t *node)
{
    const gossip_t *gossip = node->actors[ROLE_GOSSIP].core;
    const entry_t *own = node->up && gossip_cluster (gossip) != 0
                             ? cluster_state_find (&gossip->table, gossip->node)
                             : NULL;
    return own != NULL ? own->newest.state : -1;
}

static bool s_stays (const node_t *node)
{
    return s_state (node) == MEMBER_JOINING || s_state (node) == MEMBER_UP;
}

/* ---- the supervisors ---- */

static bool s_has_shard (const any_order_t *self, const node_t *first, unsigned number)
{
    for (const node_t *node = first; node < self->sim->nodes + self->started; node++)
        if (node->up && node->first == first->index && node->settings.shard == number)
            return true;
    return false;
}

static node_t *s_take_member (any_order_t *self)
{
    assert (self->started < self->sim->plan.nodes_count);
    node_t *node = &self->sim->nodes[self->started++];
    node->standing = STANDING_IN;
    return node;
}

static void s_start_shard (any_order_t *self, const node_t *first, unsigned number)
{
    node_t *shard = s_take_member (self);
    settings_t *settings = &shard->settings;
    shard->first = first->index;
    shard->site = first->site;
    shard->region = first->region;
    memcpy (settings->zone, first->settings.zone, sizeof settings->zone);
    memcpy (settings->region, first->settings.region, sizeof settings->region);
    memcpy (settings->machine, first->settings.machine, sizeof settings->machine);
    snprintf (settings->shard_of, sizeof settings->shard_of, "node%zu", first->index + 1);
    memcpy (shard->seeds[0], first->settings.gossip, sizeof shard->seeds[0]);
    settings->seeds_count = 1;
    settings->shard = (uint8_t) number;
    settings->shards = first->settings.shards;
    settings->sharers = first->settings.sharers;
    sim_node_start (self->sim, shard);
}

/*  Follows the member's own row, starts its missing shards, and stops it after its leave. */
static void s_supervise (any_order_t *self, node_t *node)
{
    sim_t *sim = self->sim;
    if (node->standing == STANDING_IN && s_state (node) == MEMBER_LEAVING)
        node->standing = STANDING_LEAVING;
    if (node->standing == STANDING_LEAVING && s_stays (node))
        node->standing = STANDING_IN;
    if (sim->nodes[node->first].standing == STANDING_LEFT && s_state (node) < 0)
        node->standing = STANDING_LEFT; /* This shard has come too late to join. */
    for (unsigned i = 1; node->settings.shard == 0 && i < node->settings.shards; i++)
        if (s_stays (node) && !s_has_shard (self, node, i) && self->started < SHARD_MEMBERS)
            s_start_shard (self, node, i);
    uint64_t *stop_us = &self->stop_us[node->index];
    if (node->standing == STANDING_LEFT && *stop_us == 0)
        *stop_us = sim->now_us + STOP_US;
    if (node->standing == STANDING_LEFT && *stop_us <= sim->now_us)
        sim_node_end (sim, node);
}

/*  Lets some time pass. Clients turn to members, as discovery makes them do. */
static void s_pass (any_order_t *self, uint64_t duration_us)
{
    sim_t *sim = self->sim;
    uint64_t until_us = sim->now_us + duration_us;
    do {
        for (size_t i = 0; i < self->started; i++)
            if (sim->nodes[i].up)
                s_supervise (self, &sim->nodes[i]);
        for (uint32_t i = 0; i < sim->plan.clients_count; i++)
            if (!sim->nodes[sim->clients[i].home].up)
                sim->clients[i].home = (uint32_t) membership_draw (sim, &self->rng)->index;
        sim_pass (sim, sim->now_us + POLL_US, false);
    } while (sim->now_us < until_us && !sim->failed);
}

/* ---- the steps ---- */

/*  Returns the first shard of a random node in that standing, or NULL. */
static node_t *s_draw_node (any_order_t *self, standing_t standing)
{
    node_t *drawn = NULL;
    uint64_t count = 0;
    for (node_t *node = self->sim->nodes; node < self->sim->nodes + self->started; node++)
        if (node->standing == standing && node->settings.shard == 0 &&
            rng_below (&self->rng, ++count) == 0)
            drawn = node;
    return drawn;
}

/*  Sends a command, which the node may refuse. Returns true if it does not. */
static bool s_command (any_order_t *self, const node_t *node, op_t op, request_t request)
{
    return scene_wait (self->sim, scene_send (self->sim, node, op, request))->status == STATUS_OK;
}

/*  Sets n, which with regions is that of the node's region. */
static bool s_set_replicas (any_order_t *self, const node_t *node, const node_t *asked, unsigned n)
{
    request_t request = {0};
    region_replicas_t region = {0};
    GIVE (region_replicas, &region, name, bytes_text (node->settings.region));
    GIVE (region_replicas, &region, n, (uint8_t) n);
    if (self->sim->plan.regions_count > 0)
        GIVE_ADMIN (&request, regions, ((region_replicas_list_t){&region, 1}));
    else
        GIVE_ADMIN (&request, n, (uint8_t) n);
    trace_say (&self->sim->trace, self->sim->now_us, "the operator wishes: n = %u at node%zu", n,
               node->index + 1);
    return s_command (self, asked, OP_REPLICAS, request);
}

/*  Draws node/shards, and starts all shards of the node anew. */
static void s_set_shards (any_order_t *self, node_t *first)
{
    sim_t *sim = self->sim;
    unsigned shards = (unsigned) scenario_between (&self->rng, 1, MAX_SHARDS), sharers = shards;
    trace_say (&sim->trace, sim->now_us, "the operator wishes: %u shards of node%zu", shards,
               first->index + 1);
    for (unsigned i = shards; i < MAX_SHARDS; i++)
        sharers += s_has_shard (self, first, i);
    for (node_t *node = first; node < sim->nodes + self->started; node++) {
        if (node->first != first->index || node->standing == STANDING_LEFT)
            continue;
        if (node->up)
            sim_node_fall (sim, node, FAULT_KILL);
        node->settings.shards = (uint8_t) shards;
        node->settings.sharers = (uint8_t) (sharers > 1 ? sharers : 0);
        sim_node_start (sim, node);
    }
}

/*  The last node of a region follows the advice of its refusal. */
static void s_leave (any_order_t *self, node_t *node)
{
    sim_t *sim = self->sim;
    bool regions = sim->plan.regions_count > 0;
    if (membership_nodes (sim) == 1)
        return;
    trace_say (&sim->trace, sim->now_us, "the operator wishes: leave of node%zu", node->index + 1);
    if (regions && membership_near (sim, node) == 1 && !s_set_replicas (self, node, node, 0)) {
        const node_t *other = s_draw_node (self, STANDING_IN);
        assert (other != NULL);
        s_set_replicas (self, other, other, 1);
    }
    if (s_command (self, node, OP_LEAVE, (request_t){0}))
        self->must_leave[node->index] = !regions; /* A region that gets replicas keeps a node. */
}

static void s_cancel (any_order_t *self, const node_t *node)
{
    request_t request = {0};
    GIVE_ADMIN (&request, cancel, true);
    trace_say (&self->sim->trace, self->sim->now_us, "the operator wishes: node%zu stays",
               node->index + 1);
    if (s_command (self, node, OP_LEAVE, request))
        self->must_leave[node->index] = false;
}

/*  The largest n is the most frequent one, so that many leaves go below it. */
static unsigned s_draw_replicas (any_order_t *self)
{
    uint64_t min = self->sim->plan.regions_count > 0 ? 0 : 1;
    uint64_t n = scenario_between (&self->rng, min, MAX_REPLICAS + 2);
    return (unsigned) MIN_OF (n, MAX_REPLICAS);
}

/*  Takes one step. Most joins and leaves go in the direction: up if the cluster `grows`. */
static void s_step (any_order_t *self, bool grows)
{
    node_t *node = s_draw_node (self, STANDING_IN), *leaving = s_draw_node (self, STANDING_LEAVING);
    uint64_t kind = rng_below (&self->rng, 10);
    bool detour = kind == 0 && self->started < DETOUR_MEMBERS;
    assert (node != NULL); /* One node always stays. */
    if (kind < 5 && grows != detour)
        s_set_shards (self, s_take_member (self)); /* The new node starts, and joins. */
    else if (kind < 5)
        s_leave (self, node);
    else if (kind == 5 && leaving != NULL)
        s_cancel (self, leaving);
    else if (kind < 8)
        s_set_replicas (self, node, node, s_draw_replicas (self));
    else
        s_set_shards (self, kind == 8 && leaving != NULL ? leaving : node);
    s_pass (self, 0);
}

/* ---- the end of the changes ---- */

static bool s_has_surplus_slot (const sim_t *sim)
{
    for (uint32_t p = 0; p < sim->plan.settings.partitions; p++) {
        const slot_t *rows = &sim->observed.now[(size_t) p * sim->plan.settings.n];
        unsigned count = 0;
        for (uint8_t i = 0; i < sim->plan.settings.n; i++)
            count += rows[i].version != 0 && row_stage (&rows[i]) != STAGE_CLOSED;
        if (count > membership_replicas (sim))
            return true;
    }
    return false;
}

/*  Returns the change that has not ended, or NULL. */
static const char *s_find_unfinished (const any_order_t *self)
{
    const sim_t *sim = self->sim;
    for (const node_t *node = sim->nodes; node < sim->nodes + self->started; node++) {
        if (node->standing == STANDING_LEFT)
            continue;
        if (node->settings.shard >= node->settings.shards)
            return "a change of shards";
        if (node->standing == STANDING_LEAVING || self->must_leave[node->index])
            return "a leave";
    }
    if (!membership_whole (sim))
        return "a join, a move or a rebuild";
    if (!membership_shared (sim) || s_has_surplus_slot (sim))
        return "a change of owners or of n";
    return voting_is_settled (sim) ? NULL : "a change of voters";
}

/*  A region keeps its slots while another one lacks nodes for its replicas. So this lowers the n of
 *  such a region. */
static void s_fit_regions (any_order_t *self)
{
    sim_t *sim = self->sim;
    const node_t *asked = membership_first (sim);
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.regions_count; node++)
        if (replication_in (&asked->view.replication, membership_region (node)) >
            membership_near (sim, node))
            s_set_replicas (self, node, asked, membership_near (sim, node));
}

static void s_check_machines (sim_t *sim)
{
    const replication_t *wanted = &membership_first (sim)->view.replication;
    for (node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++)
        one_machine_settle (sim, node, membership_near (sim, node),
                            replication_in (wanted, membership_region (node)));
    one_machine_check_replicas (sim);
}

static void s_await_end (any_order_t *self)
{
    sim_t *sim = self->sim;
    const char *unfinished = "";
    for (unsigned spent = 0; spent < END_S && unfinished != NULL && !sim->failed; spent++) {
        if (spent % 30 == 5)
            s_fit_regions (self);
        s_pass (self, 1000000);
        unfinished = s_find_unfinished (self);
    }
    if (unfinished != NULL)
        sim_fail (sim, "change-ends", "%s has not ended after %" PRIu64 " s, and no node is down",
                  unfinished, END_S);
    else
        s_check_machines (sim);
}

/*  Takes steps until so many nodes stay. */
static void s_go (any_order_t *self, bool grows)
{
    sim_t *sim = self->sim;
    uint32_t goal = grows ? NODES_COUNT : 1;
    for (unsigned i = 0; i < MAX_STEPS && membership_nodes (sim) != goal && !sim->failed; i++) {
        s_step (self, grows);
        if (rng_below (&self->rng, 2) == 0)
            s_await_end (self);
        else
            s_pass (self, scenario_magnitude (&self->rng, POLL_US, 4000000));
    }
    scene_reach (sim, membership_nodes (sim) == goal, "the steps lead to the number of nodes");
    s_await_end (self);
}

static void s_play (sim_t *sim)
{
    any_order_t self = {.sim = sim, .started = sim->plan.first_count};
    rng_seed (&self.rng, sim->plan.seed ^ 0x6f72646572);
    for (uint32_t i = 0; i < sim->plan.first_count; i++)
        s_set_shards (&self, &sim->nodes[i]);
    s_await_end (&self);
    if (sim->plan.regions_count > 0)
        s_set_replicas (&self, &sim->nodes[1], &sim->nodes[1], sim->plan.first_n);
    random_clients_start (sim);
    s_pass (&self, scenario_between (&self.rng, 1, LOAD_US / 8));
    s_go (&self, false);
    s_go (&self, true);
    while (sim->clients_left > 0 && !sim->failed)
        s_pass (&self, 1000000);
}

bool any_order_direct (scenario_t *plan)
{
    bool regions = plan->seed % 3 == 0;
    if (regions)
        scene_plan_regions (plan, 2, 4, 2, s_play);
    else {
        scene_plan (plan, plan->seed % 4 == 0 ? 4 : NODES_COUNT, MAX_REPLICAS, s_play);
        plan->first_n = plan->seed % 5 == 0 ? 2 : MAX_REPLICAS;
        plan->min_n = plan->settings.r = plan->settings.w = 1;
    }
    plan->nodes_count = TRIAL_NODES;
    plan->sharded = plan->lone_at_times = true;
    plan->settings.partitions = PLAN_PARTITIONS;
    plan->settings.grace_s = 86400;
    plan->keys_count = 20;
    plan->ops_count = plan->ops_given ? plan->ops_count : 300;
    plan->rest_us = 0;
    plan->mean_think_us = LOAD_US / plan->ops_count * plan->clients_count;
    return true;
}
