/*  foundings.c - see foundings.h. */
#include "foundings.h"

#include <string.h>

#include "actors/coordinator/coordinator_state.h"
#include "actors/replica/metadata_store.h"
#include "simulator/network.h"

/*  Returns the cluster on the node's disk, or 0. */
static uint64_t s_cluster (const node_t *node)
{
    load_rows_reply_t rows = {0};
    metadata_store_load (node->store, &rows);
    uint64_t cluster = rows.identity.cluster;
    codec_clear (&load_rows_reply_schema, &rows);
    return cluster;
}

static void s_check_seed (sim_t *sim, const node_t *self, const node_t *seed)
{
    if (seed->up && s_cluster (seed) != 0)
        sim_fail (sim, "founding", "node%zu founds a cluster, but its seed node%zu has one",
                  self->index + 1, seed->index + 1);
    else if (!seed->up && self->settings.bootstrap != BOOTSTRAP_TIMEOUT)
        sim_fail (sim, "founding", "node%zu founds a cluster without a word of its seed node%zu",
                  self->index + 1, seed->index + 1);
}

void foundings_sent (sim_t *sim, const node_t *self, const message_t *message)
{
    if (message->type != MESSAGE_persist_rows || message->persist_rows.identity.cluster == 0 ||
        message->persist_rows.members.count != 1 || s_cluster (self) != 0)
        return;
    for (size_t i = 0; i < self->settings.seeds_count; i++)
        for (const node_t *seed = sim->nodes; seed < sim->nodes + sim->plan.nodes_count; seed++)
            if (network_leads_to (bytes_text (self->settings.seeds[i]), seed))
                s_check_seed (sim, self, seed);
}

void foundings_check_created (sim_t *sim, uint64_t created)
{
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++)
        if (s_cluster (node) != 0 && s_cluster (node) != created)
            sim_fail (sim, "created", "node%zu has a cluster that no operator wanted",
                      node->index + 1);
}

/*  Returns true if a member's address leads the node into another cluster of its name. */
static bool s_overlaps (const sim_t *sim, const node_t *node)
{
    const actor_t *gossip = &node->actors[ROLE_GOSSIP];
    for (size_t i = 0; i < gossip->routes_count; i++) {
        const node_t *there = &sim->nodes[gossip->routes[i].node];
        uint64_t cluster = there->actors[ROLE_GOSSIP].cluster;
        if (cluster != 0 && cluster != gossip->cluster &&
            strcmp (there->settings.cluster, node->settings.cluster) == 0)
            return true;
    }
    return false;
}

void foundings_check_reports (sim_t *sim)
{
    const node_t *end = sim->nodes + sim->plan.nodes_count;
    bool overlaps = false;
    for (const node_t *node = sim->nodes; node < end; node++)
        overlaps |= s_overlaps (sim, node);
    for (const node_t *node = sim->nodes; node < end; node++) {
        const coordinator_t *coordinator = node->actors[ROLE_COORDINATOR].core;
        if (node->up &&
            overlaps != (sim->now_us + node->ahead_us < coordinator->second_cluster_until_us))
            sim_fail (sim, "second-cluster", "node%zu %s", node->index + 1,
                      overlaps ? "does not report the second cluster"
                               : "reports a second cluster without a cause");
    }
}
