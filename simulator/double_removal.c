/*  double_removal.c - see double_removal.h. */
#include "double_removal.h"

#include "simulator/checkers/membership.h"
#include "random_clients.h"
#include "disk_faults.h"
#include "sim_node.h"
#include "simulator/checkers/slot_table.h"

#define SENDINGS_MAX 20u /* of the commands, within which one of the two has to be removed */

bool double_removal_begin (sim_t *sim)
{
    double_removal_t *state = &sim->operator.double_removal;
    size_t n = sim->plan.settings.n, partitions = slot_table_places (sim) / n;
    const slot_t *row = &sim->observed.now[rng_below (&sim->operator.rng, partitions) * n];
    for (size_t i = 0; i < DOUBLE_REMOVAL_COUNT; i++) {
        state->victims[i] = slot_table_node (sim, row[i].owner);
        if (!state->victims[i] || !state->victims[i]->up || !membership_has (state->victims[i]))
            return false;
    }
    for (size_t i = 0; i < DOUBLE_REMOVAL_COUNT; i++) {
        sim_node_fall (sim, state->victims[i], FAULT_KILL);
        state->victims[i]->standing = STANDING_DEAD;
    }
    return true;
}

void double_removal_send_commands (sim_t *sim)
{
    rng_t *rng = &sim->operator.rng;
    const node_t *first = membership_draw (sim, rng), *other;
    do
        other = membership_draw (sim, rng);
    while (other == first);
    for (size_t i = 0; i < DOUBLE_REMOVAL_COUNT; i++) {
        const request_spec_t spec = {.client = sim->plan.clients_count + 1,
                                     .op = OP_REMOVE,
                                     .change = NO_CHANGE,
                                     .member =
                                         sim->operator.double_removal.victims[i]->settings.name,
                                     .replicated = true};
        random_clients_send (sim, &spec, i == 0 ? first : other);
    }
    sim->operator.double_removal.sendings++;
}

bool double_removal_is_over (sim_t *sim)
{
    double_removal_t *state = &sim->operator.double_removal;
    size_t removed = 0;
    for (size_t i = 0; i < DOUBLE_REMOVAL_COUNT; i++)
        removed += state->victims[i]->standing == STANDING_REMOVED;
    if (removed == DOUBLE_REMOVAL_COUNT)
        sim_fail (sim, "last-replica",
                  "node%zu and node%zu were removed at once, and held both replicas of a partition",
                  state->victims[0]->index + 1, state->victims[1]->index + 1);
    else if (removed == 0 && state->sendings > SENDINGS_MAX)
        sim_fail (sim, "last-replica", "neither node%zu nor node%zu can be removed",
                  state->victims[0]->index + 1, state->victims[1]->index + 1);
    if (removed != 1)
        return false;
    for (size_t i = 0; i < DOUBLE_REMOVAL_COUNT; i++) {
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
