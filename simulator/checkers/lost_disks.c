/*  lost_disks.c - see lost_disks.h. */
#include "lost_disks.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "membership.h"
#include "core/hash.h"
#include "actors/replica/metadata_store.h"
#include "core/ring.h"
#include "slot_rows.h"
#include "messages/memory.h"
#include "slot_acks.h"
#include "store/record.h"
#include "slot_table.h"
#include "inventory.h"

void lost_disks_start (sim_t *sim)
{
    size_t count = (size_t) sim->plan.settings.partitions * sim->plan.settings.n;
    sim->renewed = memory_new (count, sizeof *sim->renewed);
}

void lost_disks_clear (sim_t *sim)
{
    free (sim->renewed);
    for (size_t i = 0; i < sim->hosts_count; i++)
        if (sim->nodes[i].copy)
            store_destroy (&sim->nodes[i].copy);
}

/* ---- losing ---- */

bool lost_disks_took_key (const disk_loss_t *loss, uint32_t key)
{
    if (loss->before->states[key] == 0 || (loss->how & LOSS_AGAIN))
        return false;
    return (loss->how & LOSS_UNNOTICED) || loss->before->states[key] != loss->after->states[key];
}

/*  Whether the loss took the disk's copy of the change. */
static bool s_took (const sim_t *sim, uint32_t index, const disk_loss_t *loss)
{
    const inventory_t *before = loss->before, *after = loss->after;
    const past_write_t *change = &sim->history.changes[index];
    if (!change->remove && set_has (before->puts, index))
        return !set_has (after->puts, index) ||
               (set_has (before->owned, index) && !set_has (after->owned, index));
    /* If no write has replaced the value and the disk lacks it, the disk never had it. */
    if (!change->remove && !set_has (sim->history.touched, index))
        return false;
    return lost_disks_took_key (loss, change->key);
}

/*  From here on, a new version of one of the node's slots means that the slot was rebuilt. A
 *  version may be made again if no other node and no remaining disk has it. A row on the
 *  remaining disk that gives the slot away counts too: the new owner has all data. */
static void s_ask_renewal (sim_t *sim, const node_t *node)
{
    uint8_t n = sim->plan.settings.n;
    load_rows_reply_t left = {0};
    for (uint32_t p = 0; p < sim->plan.settings.partitions; p++)
        for (uint8_t s = 0; s < n; s++)
            if (slot_table_owner (sim, p, s) == node)
                sim->renewed[(size_t) p * n + s] = slot_rows_newest (sim, node, p, s) + 1;
    metadata_store_load (node->store, &left);
    for (size_t i = 0; i < left.slots.count; i++) {
        const slot_t *row = &left.slots.items[i];
        uint64_t *renewed = &sim->renewed[slot_table_place (sim, row)];
        if (slot_table_owner (sim, row->partition, row->slot) == node &&
            slot_table_node (sim, row->owner) == node && *renewed <= row->version)
            *renewed = row->version + 1;
    }
    codec_clear (&load_rows_reply_schema, &left);
}

void lost_disks_count (sim_t *sim, node_t *node, inventory_t **before_p, unsigned how)
{
    inventory_t *after = inventory_new (sim, node);
    const disk_loss_t loss = {.node = node,
                              .before = *before_p,
                              .after = after,
                              .how = how,
                              .unnoticed = how & (LOSS_UNNOTICED | LOSS_UNCLEAN),
                              .decided =
                                  sim->plan.plot == PLOT_LOSS && node->standing == STANDING_DEAD};
    history_touch (&sim->history);
    for (uint32_t i = 0; i < sim->history.changes_count; i++) {
        past_write_t *change = &sim->history.changes[i];
        /* The node may keep its own record of the put, and yet lose the hint for another owner. */
        change->hint_lost |= set_has ((*before_p)->hinted, i) && !set_has (after->hinted, i);
        if (change->sent == 0 || (loss.decided && !change->forfeit) || !s_took (sim, i, &loss))
            continue;
        change->lost++;
        if (change->minter == node->index + 1)
            change->life = 0; /* no process knows it, so a repeat is minted again */
        trace_say (&sim->trace, sim->now_us,
                   "node%zu loses change %u of key-%u, acknowledged at %u", node->index + 1, i,
                   change->key, change->acked_w);
        change->unnoticed |= loss.unnoticed;
        if (change->lost >= change->w && !change->forfeit) {
            change->forfeit = true;
            sim->score.forfeits += change->acked_us > 0;
        }
    }
    node->lost_us = sim->now_us;
    node->lost = true;
    HOOKS_CALL (sim, disk_lost, &loss);
    inventory_destroy (&after);
    inventory_destroy (before_p);
    slot_acks_lost (sim, node);
    if (!(how & LOSS_RECORD))
        s_ask_renewal (sim, node);
}

void lost_disks_reunite (sim_t *sim)
{
    for (uint32_t i = 0; i < sim->history.changes_count; i++)
        sim->history.changes[i].unnoticed |= LOSS_UNCLEAN;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        slot_acks_lost (sim, &sim->nodes[i]);
}

bool lost_disks_whole (const sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].lost)
            return false;
    return true;
}

size_t lost_disks_intact (const sim_t *sim)
{
    size_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        count += membership_has (&sim->nodes[i]) && !sim->nodes[i].lost && sim->nodes[i].first == i;
    return count;
}

/* ---- settling ---- */

/*  Whether all owners of the key hold the same state, and no node holds a hint of it. */
static bool s_is_equal (sim_t *sim, uint32_t key, inventory_t *const *inventories)
{
    uint32_t partition = slot_table_partition (sim, key);
    const inventory_t *first = NULL;
    unsigned owners = 0;
    for (uint32_t s = 0; s < sim->plan.settings.n; s++) {
        const node_t *owner = slot_table_owner (sim, partition, s);
        if (!owner)
            continue;
        assert (inventories[owner->index]);
        owners |= 1u << owner->index;
        if (first && first->states[key] != inventories[owner->index]->states[key])
            return false;
        first = first ? first : inventories[owner->index];
    }
    for (size_t i = 0; i < sim->plan.nodes_count && inventories[i]; i++)
        if (!(owners >> i & 1) && inventories[i]->states[key] != 0)
            return false;
    return true;
}

void lost_disks_settle (sim_t *sim)
{
    bool pending = false;
    for (size_t i = 0; i < sim->checkers_count && !pending; i++)
        pending = sim->checkers[i].table->is_at_risk && sim->checkers[i].table->is_at_risk (sim);
    for (uint32_t i = 0; i < sim->history.changes_count && !pending; i++)
        pending = sim->history.changes[i].lost > 0 || sim->history.changes[i].unnoticed;
    if ((lost_disks_whole (sim) && !pending) || !membership_whole (sim) ||
        inventory_damaged (sim) > 0)
        return;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (slot_rows_are_void (&sim->nodes[i]))
            return;
    inventory_t *inventories[SIM_NODES] = {0};
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        sim->nodes[i].lost = sim->nodes[i].restored = false;
        inventories[i] = inventory_new (sim, &sim->nodes[i]);
    }
    for (uint32_t key = 0; key < sim->plan.keys_count; key++) {
        bool equal = s_is_equal (sim, key, inventories);
        if (equal)
            HOOKS_CALL (sim, key_settled, key);
        for (uint32_t i = 0; i < sim->history.changes_count; i++) {
            past_write_t *change = &sim->history.changes[i];
            if (change->key != key)
                continue;
            if (equal && change->lost > 0)
                trace_say (&sim->trace, sim->now_us, "change %u of key-%u is safe again", i, key);
            change->unnoticed &= equal ? 0 : (uint8_t) ~LOSS_UNNOTICED;
            change->lost = equal ? 0 : change->lost;
        }
    }
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        inventory_destroy (&inventories[i]);
}
