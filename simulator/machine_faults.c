/*  machine_faults.c - see machine_faults.h. */
#include "machine_faults.h"

#include <stdlib.h>

#include "disk_faults.h"
#include "messages/memory.h"
#include "sim_node.h"
#include "simulator/checkers/lost_disks.h"
#include "simulator/checkers/one_machine.h"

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
    if (sim->plan.machines_count == 0 ||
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
