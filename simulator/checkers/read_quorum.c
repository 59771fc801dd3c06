/*  read_quorum.c - see read_quorum.h. */
#include "read_quorum.h"

#include "core/hash.h"
#include "core/ring.h"
#include "messages/minmax.h"
#include "exemptions.h"
#include "simulator/names.h"
#include "slot_table.h"
#include "inventory.h"
#include "one_machine.h"
#include "ttl.h"

static uint32_t s_partition (const sim_t *sim, bytes_t key)
{
    return ring_partition (sim->plan.settings.partitions, hash_bytes (key));
}

static const slot_t *s_row (const sim_t *sim, const node_t *node, uint32_t partition, uint32_t slot)
{
    return &node->view.slots[(size_t) partition * sim->plan.settings.n + slot];
}

static uint32_t s_partition_of (const sim_t *sim, const past_write_t *change)
{
    return slot_table_partition (sim, change->key);
}

/* ---- writes whose only copy may be with the other owner of a reclaimed slot ---- */

static bool s_may_strand (const sim_t *sim, const past_write_t *write)
{
    for (uint8_t s = 0;
         sim->observed.reclaimed_us > 0 && write->acked_w == 1 && s < sim->plan.settings.n; s++)
        if (slot_table_reclaimed (sim,
                                  &(slot_t){.partition = s_partition_of (sim, write), .slot = s}))
            return true;
    return false;
}

/*  Whether the write may have been stranded at this time, or later. */
static bool s_is_stranded (const sim_t *sim, const past_write_t *write, uint64_t since_us)
{
    return s_may_strand (sim, write) &&
           (write->handed_us <= sim->observed.reclaimed_us || write->handed_us > since_us);
}

/*  Whether the node has a record of the write's key, and no slot for it. */
static bool s_holds_stray (sim_t *sim, const node_t *node, const past_write_t *write)
{
    for (uint32_t s = 0; s < sim->plan.settings.n; s++)
        if (slot_table_owner (sim, s_partition_of (sim, write), s) == node)
            return false;
    inventory_t *inventory = inventory_new (sim, node);
    bool holds = inventory->states[write->key] != 0;
    inventory_destroy (&inventory);
    return holds;
}

void read_quorum_watch (sim_t *sim)
{
    for (uint32_t i = 0; sim->observed.reclaimed_us > 0 && i < sim->history.changes_count; i++) {
        past_write_t *write = &sim->history.changes[i];
        bool handed = s_is_stranded (sim, write, sim->now_us);
        for (size_t k = 0; handed && k < sim->plan.nodes_count; k++)
            handed = !s_holds_stray (sim, &sim->nodes[k], write);
        if (handed)
            write->handed_us = sim->now_us;
    }
}

/* ---- quorums that meet ---- */

bool read_quorum_meets (const sim_t *sim, locality_t read, locality_t write)
{
    bool wanders = sim->plan.regions_count > 2 && (read.abroad || write.abroad);
    return read.each || write.each ||
           (!exemptions_apply (sim, EXEMPT_OTHER_REGION, read.region != write.region) &&
            !exemptions_apply (sim, EXEMPT_NO_OPEN_SLOT, wanders));
}

bool read_quorum_overlaps (const sim_t *sim, const call_t *read, const past_write_t *write)
{
    /* A node that was lone may own several slots of a partition. */
    uint32_t coshards = one_machine_is_strict (sim) ? sim->plan.shards_count : 0;
    uint32_t nodes = sim->plan.nodes_count - coshards, n = sim->plan.settings.n;
    if (exemptions_apply (sim, EXEMPT_SLOT_TAKEN_BACK, s_is_stranded (sim, write, read->sent_us)))
        return false;
    if (sim->plan.first_n > 0)
        return read_quorum_meets (sim, read->scope, write->scope);
    return !exemptions_apply (sim, EXEMPT_WEAK_QUORUM,
                              (uint32_t) write->acked_w + read->r <= MIN_OF (n, nodes));
}

/* ---- how many slots there are ---- */

static uint8_t s_filled (sim_t *sim, uint32_t partition)
{
    uint8_t filled = 0;
    for (uint32_t s = 0; s < sim->plan.settings.n; s++)
        if (slot_table_owner (sim, partition, s))
            filled++;
    return filled;
}

static void s_raise (past_write_t *change, uint8_t filled)
{
    if (change->filled < filled)
        change->filled = filled;
}

void read_quorum_sent (sim_t *sim, uint32_t index)
{
    past_write_t *change = &sim->history.changes[index];
    s_raise (change, s_filled (sim, s_partition_of (sim, change)));
}

void read_quorum_filled (sim_t *sim, uint32_t partition)
{
    uint8_t filled = s_filled (sim, partition);
    for (uint32_t i = 0; i < sim->history.changes_count; i++)
        if (sim->history.changes[i].sent > 0 &&
            s_partition_of (sim, &sim->history.changes[i]) == partition)
            s_raise (&sim->history.changes[i], filled);
}

/* ---- slots that lack a write ---- */

static bool s_is_ahead (const sim_t *sim, const node_t *node, const node_t *of, uint32_t partition)
{
    for (uint32_t s = 0; s < sim->plan.settings.n; s++)
        if (s_row (sim, node, partition, s)->version > s_row (sim, of, partition, s)->version)
            return true;
    return false;
}

/*  Counts the readable slots that lack one write. The limit follows from the most slots that were
 *  filled, because a slot that was vacated since took its copy with it. */
static void s_check (sim_t *sim, const node_t *self, uint32_t index, uint32_t partition,
                     inventory_t *const *inventories)
{
    const past_write_t *change = &sim->history.changes[index];
    uint32_t ready = 0, lack = 0, slots = 0;
    for (uint32_t s = 0; s < sim->plan.settings.n; s++) {
        const node_t *owner = slot_table_owner (sim, partition, s);
        /* A node in a cluster of its own has other rows, and answers no read here. */
        /* A damaged record gives no answer. */
        bool answers =
            owner && s_row (sim, owner, partition, s)->owner == sim->observed.nodes[owner->index] &&
            owner->standing != STANDING_DEAD &&
            s_row (sim, owner, partition, s)->phase == SLOT_READY &&
            inventories[owner->index]->damaged == 0;
        const slot_t *row = s_row (sim, self, partition, s);
        if (sim->plan.regions_count > 0 &&
            (row->version == 0 || row->region != region_id (bytes_text (self->settings.region))))
            continue;
        slots += row->version > 0 ? row_stage (row) != STAGE_CLOSED : s < sim->plan.first_n;
        /* If n changes, the slot counts if it would answer a read under this node's rows. */
        answers = answers && (sim->plan.first_n == 0 ||
                              (row_serves (row) && !s_is_ahead (sim, owner, self, partition)));
        ready += answers;
        lack += answers && !set_has (inventories[owner->index]->owned, index);
    }
    if (sim->plan.first_n > 0 ? lack > 0 && 2 * lack >= slots
                              : lack + change->acked_w > change->filled)
        sim_fail (sim, "rebuilt-too-early",
                  "with node%zu's slot of partition %u ready, %u of %u ready slots lack put %u of "
                  "key-%u, which was acknowledged at w=%u with %u slots",
                  self->index + 1, partition, lack, ready, index, change->key, change->acked_w,
                  change->filled);
}

void read_quorum_check (sim_t *sim, const node_t *self, const bool *partitions)
{
    inventory_t *inventories[SIM_NODES];
    if (!sim->observed.founded)
        return;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        inventories[i] = inventory_new (sim, &sim->nodes[i]);
    history_touch (&sim->history);
    read_quorum_watch (sim);
    for (uint32_t i = 0; i < sim->history.changes_count && !sim->failed; i++) {
        const past_write_t *change = &sim->history.changes[i];
        uint32_t partition = s_partition_of (sim, change);
        if (partitions[partition] && !change->remove && change->strict &&
            !exemptions_of_unnoticed (sim, change->unnoticed) && !ttl_is_gone (sim, change) &&
            read_quorum_meets (sim, (locality_t){.region = self->region}, change->scope) &&
            history_is_promised (change) && !set_has (sim->history.touched, i) &&
            !exemptions_apply (sim, EXEMPT_SLOT_TAKEN_BACK,
                               s_is_stranded (sim, change, sim->now_us)))
            s_check (sim, self, i, partition, inventories);
    }
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        inventory_destroy (&inventories[i]);
}

void read_quorum_acknowledged (sim_t *sim, const node_t *self, const past_write_t *change)
{
    bool partitions[PLAN_PARTITIONS] = {false};
    if (!sim->plan.gaps || !change->strict)
        return;
    partitions[s_partition_of (sim, change)] = true;
    read_quorum_check (sim, self, partitions);
}

bool read_quorum_too_early (const sim_t *sim, const node_t *self, const message_t *message)
{
    if (message->type != MESSAGE_read || message->read.hint || self->view.cluster == 0 ||
        message->read.slot >= sim->plan.settings.n)
        return false;
    const slot_t *row = s_row (sim, self, s_partition (sim, message->read.key), message->read.slot);
    return row->owner == self->view.node && row->phase != SLOT_READY;
}
