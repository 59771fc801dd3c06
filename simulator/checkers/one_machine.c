/*  one_machine.c - see one_machine.h. */
#include "one_machine.h"

#include <string.h>

#include "actors/coordinator/coordinator_state.h"
#include "actors/gossip/gossip_state.h"
#include "core/quorum_rule.h"
#include "exemptions.h"
#include "slot_table.h"

bool one_machine_has_both (const node_t *one, const node_t *other)
{
    return one->settings.machine[0] != '\0' &&
           strcmp (one->settings.machine, other->settings.machine) == 0;
}

uint32_t one_machine_count (const sim_t *sim, uint32_t nodes)
{
    uint32_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        count += nodes >> i & 1;
        for (size_t k = i + 1; k < sim->plan.nodes_count && (nodes >> i & 1); k++)
            if (one_machine_has_both (&sim->nodes[i], &sim->nodes[k]))
                nodes &= ~(1u << k);
    }
    return count;
}

bool one_machine_is_late (const sim_t *sim, const node_t *node)
{
    if (sim->plan.machines_count == 0 || sim->plan.first_count == sim->plan.machines_count)
        return false;
    const gossip_t *gossip = node->actors[ROLE_GOSSIP].core;
    const member_t *own = cluster_state_member (&gossip->table, gossip->node);
    return own == NULL || own->spread_time == 0;
}

bool one_machine_is_strict (const sim_t *sim)
{
    if (sim->plan.sharded) /* The shards of a lone node each count. */
        return sim->plan.first_count - sim->plan.shards_count > 1 && !sim->plan.lone_at_times;
    if (sim->plan.machines_count == 0)
        return false;
    for (size_t i = 0; i < sim->plan.reconfigs_count; i++)
        if (sim->plan.reconfigs[i].kind != RECONFIG_JOIN)
            return false;
    return true;
}

bool one_machine_is_crowded (sim_t *sim, uint32_t partition)
{
    uint32_t owners = slot_table_owners (sim, partition);
    return one_machine_count (sim, owners) < (uint32_t) __builtin_popcount (owners);
}

/* ---- nodes that are lone for a while ---- */

void one_machine_watch (sim_t *sim, node_t *self)
{
    if (!sim->plan.lone_at_times)
        return;
    const actor_t *coordinator = &self->actors[ROLE_COORDINATOR];
    uint32_t known[LIMIT_REGIONS] = {0};
    for (size_t i = 0; i < coordinator->routes_count; i++) {
        const node_t *member = &sim->nodes[coordinator->routes[i].node];
        known[member->region] |= 1u << member->first;
    }
    for (size_t region = 0; region < LIMIT_REGIONS; region++)
        if (__builtin_popcount (known[region]) == 1) {
            self->lone_us[region] = sim->now_us;
            sim->nodes[__builtin_ctz (known[region])].was_lone = true;
        }
}

/*  Returns true if the shards of `node` may each have counted for the attempt. */
static bool s_counts_shards (const sim_t *sim, const call_t *attempt, const node_t *node)
{
    return sim->plan.lone_at_times
               ? sim->nodes[attempt->node].lone_us[node->region] >= attempt->sent_us
               : !one_machine_is_strict (sim);
}

/*  Returns a partition of which the node, a first shard, has two replicas, or -1. */
static int s_find_crowded (sim_t *sim, const node_t *first)
{
    uint32_t shards = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        shards |= (uint32_t) (sim->nodes[i].first == first->index) << i;
    for (uint32_t p = 0; p < sim->plan.settings.partitions; p++)
        if (__builtin_popcount (slot_table_owners (sim, p) & shards) > 1)
            return (int) p;
    return -1;
}

static void s_check_shards (sim_t *sim)
{
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++) {
        int partition = node->was_lone ? -1 : s_find_crowded (sim, node);
        if (partition >= 0)
            sim_fail (sim, "one-machine", "partition %d has two replicas on node%zu", partition,
                      node->index + 1);
    }
}

void one_machine_settle (sim_t *sim, node_t *node, uint32_t nodes, uint32_t n)
{
    node->was_lone &= nodes == 1 || (nodes < n && s_find_crowded (sim, node) >= 0);
}

/* ---- replicas, writes and reads ---- */

void one_machine_check_replicas (sim_t *sim)
{
    if (sim->plan.lone_at_times)
        s_check_shards (sim);
    uint32_t members = 0;
    bool always = sim->plan.sharded && one_machine_is_strict (sim);
    if (sim->plan.machines_count == 0 && !always)
        return;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        members |= (uint32_t) (sim->nodes[i].standing == STANDING_IN) << i;
    for (uint32_t p = 0; p < sim->plan.settings.partitions && !sim->failed; p++)
        if ((always || one_machine_count (sim, members) >= sim->plan.settings.n) &&
            one_machine_is_crowded (sim, p))
            sim_fail (sim, "one-machine", "partition %u has two replicas on one machine", p);
}

void one_machine_check_acks (sim_t *sim, const call_t *attempt, uint32_t holding)
{
    const past_write_t *change = &sim->history.changes[attempt->change];
    if (!sim->plan.sharded && !one_machine_is_strict (sim))
        return;
    one_machine_check_replicas (sim);
    bool lone = false;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        lone |= (holding >> i & 1) && s_counts_shards (sim, attempt, &sim->nodes[i]);
    /* The clients of `any-order` give no w, so only the reply tells how many nodes have counted. */
    uint32_t w =
        sim->plan.lone_at_times && change->acked_us == sim->now_us ? change->acks : change->w;
    if (!exemptions_apply (sim, EXEMPT_LONE_NODE, lone) &&
        change->lost + one_machine_count (sim, holding) < w)
        sim_fail (sim, "one-machine",
                  "put %u of key-%u was answered ok with w=%u, and %u machines have it",
                  attempt->change, change->key, w, one_machine_count (sim, holding));
}

void one_machine_arrived (sim_t *sim, const node_t *node, const letter_t *letter)
{
    if (sim->plan.sharded && letter->message == NULL && letter->client.size == 0 &&
        letter->role != ROLE_GOSSIP && sim->nodes[letter->sender].first != node->first)
        sim->nodes[node->first].reached_us = sim->now_us;
}

void one_machine_check_read (sim_t *sim, uint32_t index)
{
    const call_t *read = &sim->history.attempts[index];
    const node_t *node = &sim->nodes[read->node];
    if (!sim->plan.sharded)
        return;
    const ring_t *ring = ((const coordinator_t *) node->actors[ROLE_COORDINATOR].core)->ring;
    uint32_t r = read->r;
    if (sim->plan.lone_at_times && r == 1) /* Its clients give no r either. */
        r = quorum_rule (ring, &node->settings, slot_table_partition (sim, read->key)).r;
    if (r > 1 && !exemptions_apply (sim, EXEMPT_LONE_NODE, s_counts_shards (sim, read, node)) &&
        sim->nodes[node->first].reached_us < read->sent_us)
        sim_fail (sim, "one-machine-read",
                  "attempt %u, a get with r=%u, was answered by one machine", index + 1, r);
}
