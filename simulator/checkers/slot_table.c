/*  slot_table.c - see slot_table.h. */
#include "slot_table.h"

#include "core/hash.h"
#include "core/ring.h"
#include "simulator/names.h"

size_t slot_table_places (const sim_t *sim)
{
    return (size_t) sim->plan.settings.partitions * sim->plan.settings.n;
}

uint32_t slot_table_partition (const sim_t *sim, uint32_t key)
{
    char text[32];
    return ring_partition (sim->plan.settings.partitions,
                           hash_bytes (names_key (key, text, sizeof text)));
}

size_t slot_table_place (const sim_t *sim, const slot_t *row)
{
    return (size_t) row->partition * sim->plan.settings.n + row->slot;
}

bool slot_table_fit (const sim_t *sim, const slot_t *row)
{
    return row->partition < sim->plan.settings.partitions && row->slot < sim->plan.settings.n;
}

bool slot_table_newer (const slot_t *row, const slot_t *than)
{
    return row->force != than->force ? row->force > than->force : row->version > than->version;
}

node_t *slot_table_node (sim_t *sim, uint64_t id)
{
    for (size_t i = 0; i < sim->plan.nodes_count && id != 0; i++)
        if (sim->observed.nodes[i] == id)
            return &sim->nodes[i];
    return NULL;
}

node_t *slot_table_owner (sim_t *sim, uint32_t partition, uint32_t slot)
{
    node_t *owner = slot_table_node (
        sim, sim->observed.now[(size_t) partition * sim->plan.settings.n + slot].owner);
    bool vacant =
        owner && (owner->standing == STANDING_LEFT || owner->standing == STANDING_REMOVED);
    return vacant ? NULL : owner;
}

uint32_t slot_table_owners (sim_t *sim, uint32_t partition)
{
    uint32_t owners = 0;
    for (uint32_t slot = 0; slot < sim->plan.settings.n; slot++) {
        const node_t *owner = slot_table_owner (sim, partition, slot);
        owners |= owner != NULL ? 1u << owner->index : 0;
    }
    return owners;
}

bool slot_table_reclaimed (const sim_t *sim, const slot_t *row)
{
    const row_history_t *versions = &sim->observed.slots[slot_table_place (sim, row)];
    for (size_t i = 0; i < versions->count; i++)
        if (versions->items[i].reclaims && slot_table_newer (&versions->items[i].row, row))
            return true;
    return false;
}
