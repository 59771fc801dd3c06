/*  cluster_merge.c - see cluster_merge.h. */
#include "cluster_merge.h"

#include <stdio.h>

#include "actors/replica/records.h"
#include "simulator/checkers/membership.h"
#include "simulator/names.h"

#define WRITES_MAX 12u

/*  Stores one acknowledged put, under a unique actor. */
static void s_write (sim_t *sim, records_t *holdings, uint32_t key)
{
    char name[32];
    uint32_t event = history_add_change (&sim->history, key, false, NULL);
    if (event == NO_CHANGE)
        return;
    past_write_t *change = &sim->history.changes[event];
    change->value = history_value (event, key, HISTORY_VALUE_BYTES + sim->plan.value_bytes / 2);
    change->w = change->acked_w = 1;
    change->sent = 1;
    change->acked_us = sim->now_us;
    dot_t dot = {.actor = rng_next (&sim->operator.rng), .counter = 1};
    sibling_t sibling = {.dot = dot, .value = change->value};
    const object_t object = {.context = {.vv = {.items = &dot, .count = 1}},
                             .siblings = {.items = &sibling, .count = 1}};
    const stored_t nothing = {0};
    place_t place = place_of (sim->plan.settings.partitions, names_key (key, name, sizeof name));
    if (records_save (holdings, place, &object, &nothing, 0, NULL) != STORE_OK)
        sim_fail (sim, "contract", "a record cannot be written");
}

/*  Before the node's first start, prepares it to found its own cluster, with data. */
static bool s_begin (sim_t *sim, operator_command_t *command)
{
    if (!operator_join (sim, command))
        return false;
    node_t *node = &sim->nodes[command->node];
    records_t holdings;
    node->settings.seeds_count = 0;
    records_init (&holdings, node->store, sim->plan.settings.partitions);
    for (uint32_t key = 0; key < sim->plan.keys_count && key < WRITES_MAX; key++)
        if (rng_below (&sim->operator.rng, 2))
            s_write (sim, &holdings, key);
    records_clear (&holdings);
    (void) store_commit (node->store);
    (void) store_flush (node->store);
    return true;
}

/*  Tells the node to join another member, which is one of the first cluster. */
static uint64_t s_send (sim_t *sim, operator_command_t *command)
{
    const node_t *node, *host;
    request_spec_t spec = operator_describe (sim, command, &node);
    do
        host = membership_draw (sim, &sim->operator.rng);
    while (host == node);
    spec.merge = true;
    spec.seed = host->settings.gossip;
    random_clients_send (sim, &spec, node);
    return 0;
}

/*  Once the node has joined the first cluster, the other nodes become its seeds. */
static bool s_is_over (sim_t *sim, const operator_command_t *command)
{
    node_t *node = &sim->nodes[command->node];
    if (node->standing >= STANDING_DEAD)
        return true;
    if (node->view.identity.cluster != sim->observed.cluster)
        return false;
    size_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (i != node->index)
            snprintf (node->seeds[count++], sizeof node->seeds[0], "%s",
                      sim->nodes[i].settings.gossip);
    node->settings.seeds_count = count;
    return true;
}

const operator_script_t cluster_merge_script = {
    .begin = s_begin,
    .is_over = s_is_over,
    .send = s_send,
};
