/*  membership.c - see membership.h. */
#include "membership.h"

#include <assert.h>
#include <stdlib.h>

#include "core/claim.h"
#include "actors/replica/metadata_store.h"
#include "core/ring.h"
#include "exemptions.h"
#include "slot_rows.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "one_machine.h"
#include "slot_table.h"

bool membership_has (const node_t *node)
{
    return node->standing == STANDING_IN;
}

uint32_t membership_count (const sim_t *sim)
{
    uint32_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        count += membership_has (&sim->nodes[i]);
    return count;
}

static bool s_is_node (const node_t *node)
{
    return membership_has (node) && node->settings.shard == 0;
}

uint32_t membership_nodes (const sim_t *sim)
{
    uint32_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        count += s_is_node (&sim->nodes[i]);
    return count;
}

uint32_t membership_region (const node_t *node)
{
    return region_id (bytes_text (node->settings.region));
}

static uint32_t s_count_in (const sim_t *sim, uint32_t region)
{
    uint32_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        count += s_is_node (&sim->nodes[i]) && membership_region (&sim->nodes[i]) == region;
    return count;
}

uint32_t membership_near (const sim_t *sim, const node_t *node)
{
    return s_count_in (sim, membership_region (node));
}

/*  The owners that each partition can have. Further shards add none. */
static uint32_t s_count_owners (const sim_t *sim)
{
    const replication_t *wanted = &membership_first (sim)->view.replication;
    uint32_t owners = 0;
    for (uint8_t i = 0; i < wanted->count; i++) {
        uint32_t count = s_count_in (sim, wanted->regions[i].region);
        owners += MIN_OF (count, wanted->regions[i].n);
    }
    return owners;
}

node_t *membership_draw (sim_t *sim, rng_t *rng)
{
    uint64_t nth = rng_below (rng, membership_count (sim));
    size_t i = 0;
    while (!membership_has (&sim->nodes[i]) || nth-- > 0)
        i++;
    return &sim->nodes[i];
}

const node_t *membership_first (const sim_t *sim)
{
    size_t i = 0;
    while (!membership_has (&sim->nodes[i]))
        i++;
    return &sim->nodes[i];
}

uint8_t membership_replicas (const sim_t *sim)
{
    return membership_first (sim)->view.replication.n;
}

bool membership_vacant (const sim_t *sim, size_t place)
{
    uint64_t owner = sim->observed.now[place].owner;
    for (size_t i = 0; i < sim->plan.nodes_count && owner != 0; i++)
        if (sim->observed.nodes[i] == owner && sim->nodes[i].standing != STANDING_LEFT &&
            sim->nodes[i].standing != STANDING_REMOVED)
            return false;
    return true;
}

bool membership_complete (const sim_t *sim)
{
    const node_view_t *first = &membership_first (sim)->view;
    uint32_t count = membership_count (sim);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        const node_view_t *view = &sim->nodes[i].view;
        if (sim->nodes[i].standing == STANDING_LEAVING || sim->nodes[i].standing == STANDING_DEAD)
            return false;
        if (!membership_has (&sim->nodes[i]))
            continue;
        if (!sim->nodes[i].up || view->cluster == 0 || view->cluster != first->cluster ||
            replication_compare (&view->replication, &first->replication) != 0 || !view->settled ||
            view->up_count != count || view->known_count != count ||
            one_machine_is_late (sim, &sim->nodes[i]))
            return false;
        for (size_t k = 0; k < slot_table_places (sim); k++)
            if (view->slots[k].owner != first->slots[k].owner ||
                view->slots[k].version != first->slots[k].version ||
                (view->slots[k].pending != 0 && !membership_vacant (sim, k)))
                return false;
    }
    return true;
}

bool membership_renewed (const sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (size_t k = 0; membership_has (&sim->nodes[i]) && k < slot_table_places (sim); k++)
            if (sim->nodes[i].view.slots[k].version < sim->renewed[k] &&
                !membership_vacant (sim, k))
                return false;
    return true;
}

const slot_t *membership_unready (const sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (size_t k = 0; membership_has (&sim->nodes[i]) && k < slot_table_places (sim); k++)
            if (!slot_is_whole (&sim->nodes[i].view.slots[k]) &&
                !exemptions_apply (sim, EXEMPT_VACANT_SLOT, membership_vacant (sim, k)))
                return &sim->nodes[i].view.slots[k];
    return NULL;
}

bool membership_whole (const sim_t *sim)
{
    return sim->observed.founded && membership_first (sim)->view.cluster == sim->observed.cluster &&
           membership_complete (sim) && membership_renewed (sim) && !membership_unready (sim);
}

bool membership_united (const sim_t *sim)
{
    uint32_t count = membership_count (sim);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (membership_has (&sim->nodes[i]) &&
            (!sim->nodes[i].up || sim->nodes[i].view.reached_count + 1 < count))
            return false;
    return true;
}

/*  The owners of a partition, as bits: by `target`, or by the current rows if that is NULL. */
static unsigned s_owners (const sim_t *sim, size_t partition, const uint64_t *target)
{
    unsigned owners = 0;
    size_t n = target ? membership_replicas (sim) : sim->plan.settings.n;
    for (size_t i = 0; i < n; i++) {
        size_t place = partition * n + i;
        uint64_t owner = target ? target[place] : sim->observed.now[place].owner;
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            if (owner != 0 && sim->observed.nodes[k] == owner && membership_has (&sim->nodes[k]))
                owners |= 1u << k;
    }
    return owners;
}

/*  With a single zone and no machines, each node must have its share. */
static void s_check_loads (sim_t *sim, const uint32_t *loads, uint32_t share)
{
    uint32_t count = membership_count (sim);
    bool even = sim->plan.zones_count == 1 && sim->plan.machines_count == 0 && !sim->plan.sharded;
    assert (count > 0); /* one member always stays */
    for (uint32_t i = 0; i < sim->plan.nodes_count; i++) {
        bool fair = loads[i] >= share / count && loads[i] <= (share + count - 1) / count;
        if (membership_has (&sim->nodes[i]) ? even && !fair : loads[i] > 0)
            sim_fail (sim, "one-owner", "node%u owns %u of %u slots, and there are %u nodes", i + 1,
                      loads[i], share, count);
    }
}

/*  The claim for the first member's table, at partition * n + slot. The caller frees it. */
static uint64_t *s_claim (const sim_t *sim)
{
    const settings_t *settings = &sim->plan.settings;
    claim_t *claims[LIMIT_REGIONS] = {NULL};
    load_rows_reply_t table = {0};
    metadata_store_load (membership_first (sim)->store, &table);
    uint64_t *target = replication_target (&membership_first (sim)->view.replication,
                                           settings->partitions, &table.members, claims);
    replication_forget (claims);
    codec_clear (&load_rows_reply_schema, &table);
    return target;
}

/*  A lone node (core/machines.h) may get a second slot. It keeps that until its region has a node
 *  for each replica. */
static bool s_may_keep_slot (const sim_t *sim, const node_t *shard)
{
    uint32_t nodes = membership_near (sim, shard);
    return shard->settings.shards > 1 && (nodes == 1 || !one_machine_is_strict (sim)) &&
           nodes < membership_replicas (sim);
}

/*  Whether the partition has the owners that the claim gives it, as many as there can be. */
static bool s_is_shared (const sim_t *sim, size_t partition, const uint64_t *target)
{
    unsigned owners = s_owners (sim, partition, NULL);
    for (size_t i = 0; i < sim->plan.settings.n; i++)
        if (row_changes (&sim->observed.now[partition * sim->plan.settings.n + i]))
            return false;
    unsigned claimed = s_owners (sim, partition, target);
    /* While a region lacks members for its replicas, another keeps the third copy. */
    int count = __builtin_popcount (owners);
    if (sim->plan.plot == PLOT_RESIZE && count <= 3 && count <= membership_replicas (sim))
        owners &= claimed;
    for (size_t i = 0; sim->plan.sharded && i < sim->plan.nodes_count; i++)
        if (s_may_keep_slot (sim, &sim->nodes[i]))
            owners &= claimed | ~(1u << i);
    return owners == claimed && (uint32_t) __builtin_popcount (owners) == s_count_owners (sim);
}

bool membership_shared (const sim_t *sim)
{
    uint64_t *target = s_claim (sim);
    bool shared = true;
    for (size_t p = 0; p < sim->plan.settings.partitions; p++)
        shared = shared && s_is_shared (sim, p, target);
    free (target);
    return shared;
}

void membership_check_shares (sim_t *sim)
{
    const settings_t *settings = &sim->plan.settings;
    uint32_t count = membership_nodes (sim), loads[SIM_NODES] = {0};
    uint32_t each = s_count_owners (sim);
    uint64_t *target = s_claim (sim);
    for (size_t p = 0; p < settings->partitions; p++) {
        unsigned owners = s_owners (sim, p, NULL);
        if (!s_is_shared (sim, p, target))
            sim_fail (sim, "one-owner", "partition %zu has not the %u owners that the claim wants",
                      p, each);
        for (uint32_t i = 0; i < sim->plan.nodes_count; i++)
            loads[i] += owners >> i & 1;
    }
    if (membership_near (sim, membership_first (sim)) == count)
        s_check_loads (sim, loads, settings->partitions * each);
    one_machine_check_replicas (sim);
    free (target);
}

void membership_found (sim_t *sim)
{
    sim->observed.cluster = membership_first (sim)->view.cluster;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (membership_has (&sim->nodes[i]))
            sim->observed.nodes[i] = sim->nodes[i].view.node;
    slot_rows_found (sim, membership_first (sim)->view.slots);
    membership_check_shares (sim);
}
