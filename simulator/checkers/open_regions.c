/*  open_regions.c - see open_regions.h. */
#include "open_regions.h"

#include "actors/coordinator/coordinator_state.h"
#include "inventory.h"
#include "slot_table.h"
#include "ttl.h"

static uint32_t s_id (const sim_t *sim, uint8_t region)
{
    return region_id (bytes_text (sim->nodes[region].settings.region));
}

/*  Returns true if the rows of one partition have an open slot in the region. */
static bool s_is_open (const slot_t *rows, uint8_t n, uint32_t region)
{
    for (uint8_t slot = 0; slot < n; slot++)
        if (rows[slot].version > 0 && rows[slot].region == region &&
            row_stage (&rows[slot]) == STAGE_OPEN)
            return true;
    return false;
}

void open_regions_written (sim_t *sim)
{
    uint8_t n = sim->plan.settings.n;
    for (uint8_t region = 0; region < sim->plan.regions_count; region++) {
        uint32_t id = s_id (sim, region);
        bool filled = true;
        for (size_t place = 0; place < slot_table_places (sim); place++) {
            const slot_t *row = &sim->observed.now[place];
            filled &=
                s_is_open (row - place % n, n, id) && !(row->region == id && row_changes (row));
        }
        if (!filled || sim->regions.filled_us[region] == 0)
            sim->regions.filled_us[region] = filled ? sim->now_us : 0;
    }
}

void open_regions_observe (sim_t *sim, call_t *attempt)
{
    const node_t *node = &sim->nodes[attempt->node];
    const ring_t *ring = ((const coordinator_t *) node->actors[ROLE_COORDINATOR].core)->ring;
    if (sim->plan.regions_count == 0 || !ring)
        return;
    uint32_t partition = slot_table_partition (sim, attempt->key);
    attempt->scope.abroad |= ring_local_region (ring, partition) != ring_region (ring);
}

void open_regions_acknowledged (sim_t *sim, const call_t *attempt)
{
    const past_write_t *put = &sim->history.changes[attempt->change];
    if (!attempt->scope.each || put->remove || put->lost > 0 || put->forfeit ||
        ttl_is_gone (sim, put))
        return;
    history_touch (&sim->history);
    for (uint8_t region = 0; region < sim->plan.regions_count; region++) {
        uint64_t filled_us = sim->regions.filled_us[region];
        bool there = filled_us == 0 || filled_us >= attempt->sent_us ||
                     set_has (sim->history.touched, attempt->change);
        for (size_t i = 0; !there && i < sim->plan.nodes_count; i++) {
            if (sim->nodes[i].region != region)
                continue;
            inventory_t *inventory = inventory_new (sim, &sim->nodes[i]);
            there = set_has (inventory->puts, attempt->change);
            inventory_destroy (&inventory);
        }
        if (!there && !(sim->regions.lost >> region & 1))
            sim_fail (sim, "durable",
                      "put %u of key-%u was answered ok with `each`, and %s does not have it",
                      attempt->change, put->key, sim->nodes[region].settings.region);
    }
}
