/*  double_removal.c - see double_removal.h. */
#include "double_removal.h"

#include "simulator/checkers/membership.h"
#include "simulator/checkers/slot_table.h"
#include "simulator/disk_faults.h"
#include "simulator/operator.h"
#include "simulator/sim_node.h"
#include "tests/sim/workloads/scenario_changes.h"

#define VICTIMS_COUNT 2u
#define SENDINGS_MAX 20u /* of the commands, within which one of the two has to be removed */

typedef struct {
    node_t *victims[VICTIMS_COUNT];
    unsigned sendings; /* how often the operators have sent their commands */
} double_removal_t;

static const workload_t s_workload;

static double_removal_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

/*  Kills both owners of a random partition. Returns false if they are not both running members. */
static bool s_begin (sim_t *sim, operator_command_t *)
{
    double_removal_t *state = s_self (sim);
    size_t n = sim->plan.settings.n, partitions = slot_table_places (sim) / n;
    const slot_t *row = &sim->observed.now[rng_below (&sim->operator.rng, partitions) * n];
    for (size_t i = 0; i < VICTIMS_COUNT; i++) {
        state->victims[i] = slot_table_node (sim, row[i].owner);
        if (!state->victims[i] || !state->victims[i]->up || !membership_has (state->victims[i]))
            return false;
    }
    for (size_t i = 0; i < VICTIMS_COUNT; i++) {
        sim_node_fall (sim, state->victims[i], FAULT_KILL);
        state->victims[i]->standing = STANDING_DEAD;
    }
    return true;
}

/*  Each operator asks a member. */
static uint64_t s_send (sim_t *sim, operator_command_t *)
{
    rng_t *rng = &sim->operator.rng;
    const node_t *first = membership_draw (sim, rng), *other;
    do
        other = membership_draw (sim, rng);
    while (other == first);
    for (size_t i = 0; i < VICTIMS_COUNT; i++) {
        const request_spec_t spec = {.client = sim->plan.clients_count + 1,
                                     .op = OP_REMOVE,
                                     .change = NO_CHANGE,
                                     .member = s_self (sim)->victims[i]->settings.name,
                                     .replicated = true};
        random_clients_send (sim, &spec, i == 0 ? first : other);
    }
    s_self (sim)->sendings++;
    return 0;
}

/*  Whether one victim is removed, and the other one runs. */
static bool s_is_over (sim_t *sim, const operator_command_t *)
{
    double_removal_t *state = s_self (sim);
    size_t removed = 0;
    for (size_t i = 0; i < VICTIMS_COUNT; i++)
        removed += state->victims[i]->standing == STANDING_REMOVED;
    if (removed == VICTIMS_COUNT)
        sim_fail (sim, "last-replica",
                  "node%zu and node%zu were removed at once, and held both replicas of a partition",
                  state->victims[0]->index + 1, state->victims[1]->index + 1);
    else if (removed == 0 && state->sendings > SENDINGS_MAX)
        sim_fail (sim, "last-replica", "neither node%zu nor node%zu can be removed",
                  state->victims[0]->index + 1, state->victims[1]->index + 1);
    if (removed != 1)
        return false;
    for (size_t i = 0; i < VICTIMS_COUNT; i++) {
        node_t *node = state->victims[i];
        if (node->standing == STANDING_REMOVED) {
            disk_faults_lose_node (sim, node);
            continue;
        }
        node->standing = STANDING_IN;
        sim_after (
            sim, 1,
            (action_t){.kind = ACTION_RESTART, .who = (uint32_t) node->index, .life = node->life});
    }
    return true;
}

static void s_create (sim_t *sim)
{
    workload_open (sim, &s_workload, sizeof (double_removal_t));
}

static const operator_script_t s_script = {
    .begin = s_begin,
    .is_over = s_is_over,
    .send = s_send,
    .disrupts = true,
};

static const workload_t s_workload = {
    .name = "double-removal",
    .create = s_create,
};

bool double_removal_direct (scenario_t *plan)
{
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x726976616c);
    scenario_add (plan, &s_workload);
    scenario_drop_faults (plan);
    plan->nodes_count = plan->first_count = (uint32_t) scenario_between (&rng, 4, 7);
    plan->zones_count = 1;
    plan->reconfigs[0] =
        (reconfig_t){.kind = RECONFIG_REMOVE, .after_us = 10000000, .script = &s_script};
    plan->reconfigs_count = 1;
    if (plan->settings.partitions > 16)
        plan->settings.partitions = 16;
    plan->settings.n = plan->settings.r = plan->settings.w = 2;
    plan->settings.policy = POLICY_SIBLINGS;
    plan->settings.durability = DURABILITY_BATCH;
    return true;
}
