/*  region_loss.c - see region_loss.h. */
#include "region_loss.h"

#include <stdlib.h>

#include "simulator/counter_clients.h"
#include "simulator/disk_faults.h"
#include "inventory.h"
#include "membership.h"

/*  Checks that `far` has the puts which `region` has acknowledged before its last round. */
static void s_check (sim_t *sim, uint8_t region, uint8_t far)
{
    history_t *history = &sim->history;
    uint64_t *there = set_copy (history, history->touched);
    for (size_t i = far; i < sim->plan.nodes_count; i += sim->plan.regions_count) {
        inventory_t *inventory = inventory_new (sim, &sim->nodes[i]);
        set_unite (history, there, inventory->puts);
        inventory_destroy (&inventory);
    }
    for (uint32_t i = 0; i < history->changes_count; i++) {
        const past_write_t *change = &history->changes[i];
        if (history_is_promised (change) && change->scope.region == region && !change->remove &&
            change->acked_us < sim->regions.crossed_us[region] && change->ttl_s == 0 &&
            change->lost == 0 && !set_has (there, i))
            sim_fail (sim, "lag",
                      "no member of region %s reports a lag, and %s lacks put %u of key-%u",
                      sim->nodes[region].settings.region, sim->nodes[far].settings.region, i,
                      change->key);
    }
    free (there);
}

void region_loss_status (sim_t *sim, const call_t *attempt, const status_reply_t *status)
{
    uint8_t region = attempt->scope.region;
    if (sim->regions.begun_us == 0 || sim->plan.plot == PLOT_RESIZE || status->regions.count == 0)
        return;
    for (size_t i = 0; i < status->regions.count; i++)
        if (status->regions.items[i].lag > 0)
            return;
    sim->regions.level_us[attempt->node] = attempt->sent_us;
    for (size_t i = region; i < sim->plan.nodes_count; i += sim->plan.regions_count) {
        standing_t standing = sim->nodes[i].standing;
        if (standing != STANDING_OUT && standing != STANDING_LEFT &&
            sim->regions.level_us[i] != attempt->sent_us)
            return;
    }
    sim->regions.crossed_us[region] = attempt->sent_us;
    history_touch (&sim->history);
    for (uint8_t far = 0; far < sim->plan.regions_count; far++)
        if (far != region && membership_near (sim, &sim->nodes[far]) > 0)
            s_check (sim, region, far);
}

bool region_loss_is_pending (const sim_t *sim, const node_t *node)
{
    return sim->regions.written_us[node->region] > sim->regions.crossed_us[node->region];
}

static bool s_outlives (const sim_t *sim, uint8_t region, locality_t scope, uint64_t acked_us)
{
    return acked_us > 0 &&
           (scope.each || scope.region != region || acked_us < sim->regions.crossed_us[region]);
}

void region_loss_strike (sim_t *sim, uint8_t region)
{
    trace_say (&sim->trace, sim->now_us, "region %s is lost", sim->nodes[region].settings.region);
    for (uint32_t i = 0; i < sim->history.changes_count; i++) {
        past_write_t *change = &sim->history.changes[i];
        change->forfeit |= !s_outlives (sim, region, change->scope, change->acked_us);
    }
    for (uint32_t i = 0; sim->plan.counts && i < sim->counter_clients->adds_count; i++) {
        added_once_t *add = &sim->counter_clients->adds[i];
        add->forfeit |= !s_outlives (sim, region, add->scope, add->acked_us);
    }
    for (size_t i = region; i < sim->plan.nodes_count; i += sim->plan.regions_count) {
        sim->nodes[i].standing = STANDING_DEAD;
        disk_faults_lose_node (sim, &sim->nodes[i]);
    }
}
