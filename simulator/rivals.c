/*  rivals.c - see rivals.h. */
#include "rivals.h"

#include "simulator/checkers/membership.h"
#include "random_clients.h"
#include "disk_faults.h"
#include "node.h"
#include "simulator/checkers/slot_table.h"

#define ROUNDS 20u /* in which one of the two has to be removed */

bool rivals_begin (sim_t *sim)
{
    rivals_t *state = &sim->operator.rivals;
    size_t n = sim->plan.settings.n, partitions = slot_table_places (sim) / n;
    const slot_t *row = &sim->witness.now[rng_below (&sim->operator.rng, partitions) * n];
    for (size_t i = 0; i < RIVALS_COUNT; i++) {
        state->victims[i] = slot_table_node (sim, row[i].owner);
        if (!state->victims[i] || !state->victims[i]->up || !membership_has (state->victims[i]))
            return false;
    }
    for (size_t i = 0; i < RIVALS_COUNT; i++) {
        node_fall (sim, state->victims[i], FAULT_KILL);
        state->victims[i]->standing = STANDING_DEAD;
    }
    return true;
}

void rivals_wish (sim_t *sim)
{
    rng_t *rng = &sim->operator.rng;
    const node_t *first = membership_draw (sim, rng), *other;
    do
        other = membership_draw (sim, rng);
    while (other == first);
    for (size_t i = 0; i < RIVALS_COUNT; i++) {
        const wish_t wish = {.client = sim->plan.clients_count + 1,
                             .op = OP_REMOVE,
                             .change = NO_CHANGE,
                             .member = sim->operator.rivals.victims[i]->settings.name,
                             .replicated = true};
        random_clients_send (sim, &wish, i == 0 ? first : other);
    }
    sim->operator.rivals.rounds++;
}

bool rivals_are_settled (sim_t *sim)
{
    rivals_t *state = &sim->operator.rivals;
    size_t removed = 0;
    for (size_t i = 0; i < RIVALS_COUNT; i++)
        removed += state->victims[i]->standing == STANDING_REMOVED;
    if (removed == RIVALS_COUNT)
        sim_fail (sim, "last-replica",
                  "node%zu and node%zu were removed at once, and held both replicas of a partition",
                  state->victims[0]->index + 1, state->victims[1]->index + 1);
    else if (removed == 0 && state->rounds > ROUNDS)
        sim_fail (sim, "last-replica", "neither node%zu nor node%zu can be removed",
                  state->victims[0]->index + 1, state->victims[1]->index + 1);
    if (removed != 1)
        return false;
    for (size_t i = 0; i < RIVALS_COUNT; i++) {
        node_t *node = state->victims[i];
        if (node->standing == STANDING_REMOVED) {
            disk_faults_bury (sim, node);
            continue;
        }
        node->standing = STANDING_IN;
        sim_after (
            sim, 1,
            (action_t){.kind = ACTION_RESTART, .who = (uint32_t) node->index, .life = node->life});
    }
    return true;
}
