/*  region_loss.c - see region_loss.h. */
#include "region_loss.h"

#include "linearizable.h"
#include "counts.h"
#include "simulator/disk_faults.h"
#include "lags.h"

static bool s_outlives (const sim_t *sim, uint8_t region, locality_t scope, uint64_t acked_us)
{
    return acked_us > 0 &&
           (scope.each || scope.region != region || acked_us < lags_crossed_us (sim, region));
}

void region_loss_strike (sim_t *sim, uint8_t region)
{
    trace_say (&sim->trace, sim->now_us, "region %s is lost", sim->nodes[region].settings.region);
    sim->regions.lost |= 1u << region;
    for (uint32_t i = 0; i < sim->history.changes_count; i++) {
        past_write_t *change = &sim->history.changes[i];
        change->forfeit |= !s_outlives (sim, region, change->scope, change->acked_us);
    }
    for (uint32_t i = 0; i < counts_adds (sim); i++) {
        added_once_t *add = &counts_history (sim)->adds[i];
        add->forfeit |= !s_outlives (sim, region, add->scope, add->acked_us);
    }
    unsigned nodes = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        nodes |= (unsigned) (sim->nodes[i].region == region) << i;
    linearizable_lose_voters (sim, nodes);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        if (!(nodes >> i & 1))
            continue;
        sim->nodes[i].standing = STANDING_DEAD;
        disk_faults_lose_node (sim, &sim->nodes[i]);
    }
}
