/*  duplicate_name.c - see duplicate_name.h. */
#include "duplicate_name.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "actors/replica/metadata_store.h"
#include "core/ring.h"
#include "simulator/checkers/membership.h"
#include "simulator/disk_faults.h"
#include "simulator/operator.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t REMOVED_US = 60'000'000; /* the longest time that the removal may take */

typedef struct {
    bool reconnected;  /* Both nodes are members, and the sides reach each other again. */
    uint64_t ended_us; /* when one of the two nodes was found dead, or 0 before that */
} duplicate_name_t;

static const workload_t s_workload;

static duplicate_name_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

/*  The two nodes of one name are the last two. */
static node_t *s_one (sim_t *sim, size_t which)
{
    return &sim->nodes[sim->plan.nodes_count - 2 + which];
}

/*  The nodes alternate between the sides. */
static size_t s_side (size_t node)
{
    return node % 2;
}

static void s_cut (sim_t *sim, uint64_t until_us)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            if (s_side (sim->nodes[i].first) != s_side (sim->nodes[k].first))
                sim->links[i][k].dead_until_us = until_us;
    sim->changed_us = sim->now_us;
}

/*  Splits the nodes into two sides, and starts one of the two machines on each. */
static bool s_begin (sim_t *sim, operator_command_t *)
{
    s_cut (sim, UINT64_MAX);
    for (size_t which = 0; which < 2; which++) {
        node_t *node = s_one (sim, which);
        const node_t *seed = &sim->nodes[s_side (node->index)];
        memcpy (node->settings.name, s_one (sim, 0)->settings.name, sizeof node->settings.name);
        memcpy (node->seeds[0], seed->settings.gossip, sizeof node->seeds[0]);
        node->settings.seeds_count = 1;
        node->standing = STANDING_IN;
        node->has_namesake = true;
        sim_after (sim, scenario_between (&sim->operator.rng, 1, 3000000),
                   (action_t){.kind = ACTION_RESTART, .who = (uint32_t) node->index});
    }
    return true;
}

/*  The node that has halted, or NULL. */
static node_t *s_dead (sim_t *sim)
{
    for (size_t which = 0; which < 2; which++)
        if (s_one (sim, which)->standing >= STANDING_DEAD)
            return s_one (sim, which);
    return NULL;
}

/*  Asks a member to remove the node that has halted. */
static uint64_t s_send (sim_t *sim, operator_command_t *)
{
    const node_t *dead = s_dead (sim);
    if (!dead)
        return 0;
    const request_spec_t spec = {.client = sim->plan.clients_count + 1,
                                 .op = OP_REMOVE,
                                 .change = NO_CHANGE,
                                 .member = dead->settings.name};
    random_clients_send (sim, &spec, membership_draw (sim, &sim->operator.rng));
    return 0;
}

/*  How many members have the node's removal on their disks. */
static uint32_t s_count (const sim_t *sim, const node_t *node)
{
    uint32_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        load_rows_reply_t table = {0};
        if (!membership_has (&sim->nodes[i]))
            continue;
        metadata_store_load (sim->nodes[i].store, &table);
        for (size_t k = 0; k < table.members.count; k++)
            count += table.members.items[k].node == sim->observed.nodes[node->index] &&
                     table.members.items[k].state == MEMBER_REMOVED;
        codec_clear (&load_rows_reply_schema, &table);
    }
    return count;
}

/*  Lets the sides meet once both nodes have joined. */
static void s_meet (sim_t *sim)
{
    for (size_t which = 0; which < 2; which++)
        if (s_one (sim, which)->view.cluster != sim->observed.cluster)
            return;
    s_cut (sim, 0);
    s_self (sim)->reconnected = true;
}

/*  Whether the node that has halted is removed. */
static bool s_is_over (sim_t *sim, const operator_command_t *)
{
    duplicate_name_t *state = s_self (sim);
    node_t *dead = s_dead (sim);
    if (!state->reconnected)
        s_meet (sim);
    if (!dead)
        return false;
    const node_t *living = dead == s_one (sim, 0) ? s_one (sim, 1) : s_one (sim, 0);
    if (state->ended_us == 0) {
        disk_faults_lose_node (sim, dead); /* it never starts again */
        state->ended_us = sim->now_us;
    }
    if (s_count (sim, living) > 0)
        sim_fail (sim, "duplicate-name",
                  "node%zu lives, and was removed for the dead one of its name", living->index + 1);
    if (s_count (sim, dead) == membership_count (sim))
        return true;
    if (sim->now_us - state->ended_us > REMOVED_US)
        sim_fail (sim, "duplicate-name",
                  "node%zu has been dead for %" PRIu64
                  " s, and cannot be removed beside the living one of "
                  "its name",
                  dead->index + 1, REMOVED_US / 1000000);
    return false;
}

/*  One of the two may halt after the sides have met. */
static void s_halted (sim_t *sim, node_t *node)
{
    if ((s_self (sim)->reconnected || sim->healed) && !s_dead (sim) &&
        (node == s_one (sim, 0) || node == s_one (sim, 1)))
        node->standing = STANDING_DEAD;
}

static void s_create (sim_t *sim)
{
    workload_open (sim, &s_workload, sizeof (duplicate_name_t));
}

static const operator_script_t s_script = {
    .begin = s_begin,
    .is_over = s_is_over,
    .send = s_send,
    .disrupts = true,
};

static const workload_t s_workload = {
    .name = "duplicate-name",
    .create = s_create,
    .halted = s_halted,
};

bool duplicate_name_direct (scenario_t *plan)
{
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x6e616d65);
    scenario_add (plan, &s_workload);
    scenario_drop_faults (plan);
    plan->first_count = (uint32_t) scenario_between (&rng, 2, 5);
    plan->nodes_count = plan->first_count + 2;
    plan->reconfigs[0] =
        (reconfig_t){.kind = RECONFIG_JOIN, .after_us = 5000000, .script = &s_script};
    plan->reconfigs_count = 1;
    if (plan->settings.partitions > 16)
        plan->settings.partitions = 16;
    plan->settings.n = (uint8_t) scenario_between (&rng, 2, 3);
    plan->settings.r = plan->settings.w = 2;
    plan->settings.policy = POLICY_SIBLINGS;
    return true;
}
