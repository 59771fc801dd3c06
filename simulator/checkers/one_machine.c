/*  one_machine.c - see one_machine.h. */
#include "one_machine.h"

#include <string.h>

#include "actors/gossip/gossip_state.h"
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
        return sim->plan.first_count - sim->plan.shards_count > 1 && !sim->plan.any_order;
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

void one_machine_check_replicas (sim_t *sim)
{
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

void one_machine_check_acks (sim_t *sim, uint32_t index, uint32_t holding)
{
    const past_write_t *change = &sim->history.changes[index];
    if (!one_machine_is_strict (sim))
        return;
    one_machine_check_replicas (sim);
    if (change->lost + one_machine_count (sim, holding) < change->w)
        sim_fail (sim, "one-machine",
                  "put %u of key-%u was answered ok with w=%u, and %u machines have it", index,
                  change->key, change->w, one_machine_count (sim, holding));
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
    if (sim->plan.sharded && one_machine_is_strict (sim) && read->r > 1 &&
        sim->nodes[sim->nodes[read->node].first].reached_us < read->sent_us)
        sim_fail (sim, "one-machine-read",
                  "attempt %u, a get with r=%u, was answered by one machine", index + 1, read->r);
}
