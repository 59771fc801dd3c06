/*  machine_faults.c - see machine_faults.h. */
#include "machine_faults.h"

#include <stdlib.h>

#include "clocks.h"
#include "disk_faults.h"
#include "messages/memory.h"
#include "sim_node.h"
#include "simulator/checkers/lost_disks.h"
#include "simulator/checkers/one_machine.h"
#include "stub_roles.h"

/*  Wipes all disks of the machine. Together they cost a write only one of its w copies. */
static void s_wipe (sim_t *sim, const node_t *node)
{
    lost_disks_settle (sim);
    size_t count = sim->history.changes_count;
    past_write_t *changes = sim->history.changes, *before = memory_new (count, sizeof *before);
    for (size_t i = 0; i < count; i++)
        before[i] = changes[i];
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].up && one_machine_has_both (node, &sim->nodes[i]))
            disk_faults_strike (sim, &sim->nodes[i], FAULT_WIPE);
    for (size_t i = 0; i < count && one_machine_is_strict (sim); i++)
        if (changes[i].lost > before[i].lost + 1) {
            changes[i].lost = before[i].lost + 1;
            changes[i].forfeit = before[i].forfeit || changes[i].lost >= changes[i].w;
        }
    free (before);
}

bool machine_faults_strike (sim_t *sim, node_t *node, fault_t fault)
{
    if ((sim->plan.machines_count == 0 && node->settings.sharers == 0) ||
        (fault != FAULT_KILL && fault != FAULT_POWER && fault != FAULT_WIPE) ||
        (fault == FAULT_KILL && rng_below (&sim->rng_faults, 2)))
        return false;
    trace_say (&sim->trace, sim->now_us, "%s is struck by %s", node->settings.machine,
               fault_name (fault));
    if (fault == FAULT_WIPE)
        s_wipe (sim, node);
    for (size_t i = 0; i < sim->plan.nodes_count && fault != FAULT_WIPE; i++)
        if (sim->nodes[i].up && one_machine_has_both (node, &sim->nodes[i]))
            sim_node_kill (sim, &sim->nodes[i], fault);
    return true;
}

void machine_faults_share (sim_t *sim, const node_t *node)
{
    for (node_t *shard = sim->nodes; shard < sim->nodes + sim->plan.nodes_count; shard++) {
        if (shard == node || shard->first != node->first)
            continue;
        bool fills = shard->full_until_us != node->full_until_us;
        clocks_set (shard, node->clock_ms);
        shard->slow_until_us = node->slow_until_us;
        shard->full_until_us = node->full_until_us;
        if (fills && shard->up)
            stub_roles_host (sim, shard);
    }
}

void machine_faults_cut (sim_t *sim, size_t from, size_t to, uint64_t until_us)
{
    size_t one = sim->nodes[from].first, other = sim->nodes[to].first;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (size_t k = 0; sim->nodes[i].first == one && k < sim->plan.nodes_count; k++)
            if (sim->nodes[k].first == other && (one != other || i == k))
                sim->links[i][k].dead_until_us = until_us;
}

void machine_faults_isolate (sim_t *sim, size_t member, uint64_t until_us)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        machine_faults_cut (sim, member, i, until_us);
        machine_faults_cut (sim, i, member, until_us);
    }
}
