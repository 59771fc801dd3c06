/*  slot_rows.c - see slot_rows.h. */
#include "slot_rows.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "core/ring.h"
#include "exemptions.h"
#include "messages/memory.h"
#include "open_regions.h"
#include "slot_acks.h"
#include "read_quorum.h"
#include "simulator/transfer_faults.h"
#include "slot_table.h"
#include "stages.h"
#include "inventory.h"

/*  The versions that a node skips after it has lost its rows (actors/gossip/moves/slot_phase.c). */
#define LEAP 1000u

void slot_rows_start (sim_t *sim)
{
    sim->observed.slots = memory_new (slot_table_places (sim), sizeof *sim->observed.slots);
    sim->observed.first = memory_new (slot_table_places (sim), sizeof (slot_t));
    sim->observed.now = memory_new (slot_table_places (sim), sizeof (slot_t));
}

void slot_rows_clear (sim_t *sim)
{
    for (size_t i = 0; i < slot_table_places (sim); i++)
        free (sim->observed.slots[i].items);
    free (sim->observed.slots);
    free (sim->observed.first);
    free (sim->observed.now);
}

bool slot_rows_await (const sim_t *sim, const slot_t *place, uint64_t id)
{
    const row_history_t *versions = &sim->observed.slots[slot_table_place (sim, place)];
    for (size_t i = 0; i < versions->count; i++)
        if (versions->items[i].row.pending == id &&
            !slot_table_newer (place, &versions->items[i].row))
            return true;
    return false;
}

/* ---- one slot's history ---- */

static row_version_t *s_find (sim_t *sim, uint64_t cluster, const slot_t *row)
{
    row_history_t *versions = &sim->observed.slots[slot_table_place (sim, row)];
    for (size_t i = versions->count; i-- > 0;)
        if (versions->items[i].cluster == cluster &&
            versions->items[i].row.version == row->version &&
            versions->items[i].row.force == row->force)
            return &versions->items[i];
    return NULL;
}

/*  The row that this one replaces, or NULL. Ignores rows that existed only on a lost disk. */
static const slot_t *s_before (const sim_t *sim, uint64_t cluster, const slot_t *row)
{
    const row_history_t *versions = &sim->observed.slots[slot_table_place (sim, row)];
    const slot_t *before = NULL;
    for (size_t i = 0; i < versions->count; i++)
        if (versions->items[i].cluster == cluster &&
            (versions->items[i].kept || !versions->items[i].lost) &&
            slot_table_newer (row, &versions->items[i].row) &&
            (!before || slot_table_newer (&versions->items[i].row, before)))
            before = &versions->items[i].row;
    return before;
}

/*  Makes the newest kept row the current one. If all were on lost disks, the slot is vacant. */
static void s_settle (sim_t *sim, size_t place)
{
    const row_history_t *versions = &sim->observed.slots[place];
    slot_t former = sim->observed.now[place];
    uint8_t n = sim->plan.settings.n;
    const slot_t none = {.partition = (uint32_t) (place / n), .slot = (uint8_t) (place % n)};
    const slot_t *newest = NULL;
    if (!sim->observed.founded)
        return;
    for (size_t i = 0; i < versions->count; i++)
        if (versions->items[i].kept && versions->items[i].cluster == sim->observed.cluster &&
            (!newest || slot_table_newer (&versions->items[i].row, newest)))
            newest = &versions->items[i].row;
    newest = newest ? newest : &none;
    if (newest->version == former.version && newest->force == former.force)
        return;
    bool vacant = !slot_table_owner (sim, newest->partition, newest->slot);
    sim->observed.now[place] = *newest;
    sim->observed.written_us = sim->now_us;
    if (!row_serves (&former) && row_serves (newest))
        sim->observed.slots[place].opened_us = sim->now_us;
    if (vacant)
        read_quorum_filled (sim, newest->partition);
    sim->score.moves += former.owner != 0 && newest->owner != 0 && former.owner != newest->owner &&
                        former.force == newest->force;
    slot_acks_pass (sim, &former, newest);
    stages_written (sim, newest);
    open_regions_written (sim);
    transfer_faults_written (sim, &former, newest);
}

static row_version_t *s_add (sim_t *sim, uint64_t cluster, const slot_t *row, size_t writer)
{
    row_history_t *versions = &sim->observed.slots[slot_table_place (sim, row)];
    versions->items = memory_resize (versions->items, versions->count + 1, sizeof *versions->items);
    row_version_t *entry = &versions->items[versions->count++];
    *entry = (row_version_t){.cluster = cluster, .row = *row, .writer = writer};
    return entry;
}

/* ---- permitted writers ---- */

/*  Whether the node holds no record of the partition. */
static bool s_is_empty (const node_t *node, uint32_t partition)
{
    uint8_t from[2] = {(uint8_t) (partition >> 8), (uint8_t) partition};
    uint8_t to[2] = {(uint8_t) ((partition + 1) >> 8), (uint8_t) (partition + 1)};
    return inventory_count (node, STORE_DATA, bytes_view (from, 2),
                            partition == UINT16_MAX ? (bytes_t){0} : bytes_view (to, 2)) == 0;
}

static bool s_owns_any (const sim_t *sim, const node_t *node, uint32_t partition)
{
    for (uint32_t s = 0; s < sim->plan.settings.n; s++) {
        const slot_t *row = &node->view.slots[(size_t) partition * sim->plan.settings.n + s];
        if (row->owner != 0 && row->owner == sim->observed.nodes[node->index])
            return true;
    }
    return false;
}

/*  Whether no slot of the partition has a living owner. */
static bool s_is_orphaned (sim_t *sim, uint32_t partition)
{
    for (uint32_t s = 0; s < sim->plan.settings.n; s++) {
        const node_t *owner =
            slot_table_node (sim, sim->observed.now[partition * sim->plan.settings.n + s].owner);
        if (owner && owner->standing < STANDING_DEAD)
            return false;
    }
    return true;
}

/*  Why the node must not write `row` after `before`; NULL if it may. */
static const char *s_objection (sim_t *sim, const node_t *writer, const slot_t *before,
                                const slot_t *row)
{
    const node_t *owner = slot_table_node (sim, before->owner);
    bool gone = owner && owner->standing >= STANDING_LEFT;
    assert (writer);
    bool survivor = s_owns_any (sim, writer, row->partition) || s_is_orphaned (sim, row->partition);
    if (row->stage > before->stage && owner == writer)
        return NULL;
    if (row->force > before->force) {
        if (owner && !gone) /* or vacant: a node that was wiped as it joined has a new id */
            return "its owner is neither removed nor dead";
        return survivor ? NULL : "its writer has no slot of the partition";
    }
    if (before->owner == 0 || gone)
        return survivor ? NULL : "its writer has no slot of the partition";
    if (owner != writer)
        return "its writer does not own the slot";
    if (row->owner == before->owner || row->owner == before->pending || row->owner == 0)
        return NULL;
    return s_is_empty (writer, row->partition) ? NULL : "the slot was not pending to its new owner";
}

/*  Whether a wiped or restored node rebuilds the slot. It has only the rows that it received. */
static bool s_leaps (const node_t *writer, const slot_t *before, const slot_t *row)
{
    return writer->lost_us > 0 && row->version >= before->version + LEAP &&
           (row->phase == SLOT_REBUILD || row->copied);
}

/*  Whether `row` opens a slot again that a removed node has opened with `before`. That is allowed
 *  only if no remaining member has `before`, so that nobody can tell the writer of it. */
static bool s_is_rival (sim_t *sim, const slot_t *before, const slot_t *row)
{
    const row_version_t *entry = s_find (sim, sim->observed.cluster, before);
    if (row_stage (before) != STAGE_OPENING || before->stage != row->stage ||
        before->force != row->force || entry == NULL || entry->writer >= SIM_NODES)
        return false;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].standing < STANDING_LEFT &&
            sim->nodes[i].view.slots[slot_table_place (sim, row)].force >= before->force)
            return false;
    return sim->nodes[entry->writer].standing == STANDING_REMOVED;
}

/*  Checks the writer of a new row. */
static void s_check_writer (sim_t *sim, const node_t *writer, uint64_t cluster,
                            const slot_t *before, const slot_t *row)
{
    if (!sim->observed.founded || cluster != sim->observed.cluster || !before)
        return;
    const slot_t *known = &writer->view.slots[slot_table_place (sim, row)];
    before = s_is_rival (sim, before, row) ? known : before;
    const char *why = exemptions_apply (sim, EXEMPT_SLOT_TAKEN_BACK, s_leaps (writer, before, row))
                          ? NULL
                          : s_objection (sim, writer, before, row);
    if (why)
        sim_fail (sim, "row-writer",
                  "node%zu writes version %d of slot %u of partition %u, after version %d, and %s",
                  writer->index + 1, (int) row->version, row->slot, row->partition,
                  (int) before->version, why);
    sim->score.aborts += before->pending != 0 && row->pending == 0 && row->owner == before->owner;
}

static bool s_same (const slot_t *one, const slot_t *other)
{
    return one->owner == other->owner && one->pending == other->pending;
}

/*  A version of a slot has one owner, on all nodes. */
static void s_check_same (sim_t *sim, const node_t *self, const row_version_t *entry,
                          const slot_t *row)
{
    if (!s_same (&entry->row, row))
        sim_fail (sim, "one-owner",
                  "node%zu says that slot %u of partition %u has another owner in its version %d "
                  "than was said before",
                  self->index + 1, row->slot, row->partition, (int) row->version);
}

/*  ---- observed messages ---- */

bool slot_rows_are_void (const node_t *self)
{
    return self->restored && self->view.unconfirmed;
}

/*  The writer of a new row that `teller` has. An owner's void rows are first seen at a receiver. */
static const node_t *s_writer (sim_t *sim, const node_t *teller, const slot_t *row)
{
    const node_t *owner = slot_table_node (sim, row->owner);
    if (!owner || !owner->restored)
        return teller;
    const slot_t *own = &owner->view.slots[slot_table_place (sim, row)];
    return own->version == row->version && s_same (own, row) ? owner : teller;
}

void slot_rows_told (sim_t *sim, const node_t *self, uint64_t cluster, const slot_list_t *rows)
{
    for (size_t i = 0; i < rows->count && !sim->failed; i++) {
        const slot_t *row = &rows->items[i];
        row_version_t *entry = slot_table_fit (sim, row) ? s_find (sim, cluster, row) : NULL;
        if (!slot_table_fit (sim, row) ||
            exemptions_apply (sim, EXEMPT_OLD_ROWS, slot_rows_are_void (self)))
            continue;
        if (entry && entry->lost && !entry->kept && !s_same (&entry->row, row)) {
            entry->cluster = 0; /* only its writer had it, and writes another after the loss */
            entry = NULL;
        }
        if (entry)
            s_check_same (sim, self, entry, row);
        else {
            const slot_t *before = s_before (sim, cluster, row);
            s_check_writer (sim, s_writer (sim, self, row), cluster, before, row);
            bool reclaims = before && before->force == row->force && before->owner != row->owner &&
                            s_leaps (self, before, row);
            entry = s_add (sim, cluster, row, self->index);
            entry->reclaims = reclaims;
            if (reclaims)
                sim->observed.reclaimed_us = sim->now_us;
        }
        entry->taken |= 1u << self->index;
        if (entry->writer != self->index && !entry->kept) {
            entry->kept = true; /* another node got it from its writer */
                                /* A row that gives the slot away leaves nothing to rebuild. */
            bool own =
                entry->writer < SIM_NODES && row->owner == sim->observed.nodes[entry->writer];
            if (entry->lost && own && sim->renewed[slot_table_place (sim, row)] <= row->version)
                sim->renewed[slot_table_place (sim, row)] = row->version + 1;
            s_settle (sim, slot_table_place (sim, row));
        }
    }
}

void slot_rows_kept (sim_t *sim, uint64_t cluster, const slot_list_t *rows)
{
    for (size_t i = 0; i < rows->count; i++) {
        const slot_t *row = &rows->items[i];
        row_version_t *entry = slot_table_fit (sim, row) ? s_find (sim, cluster, row) : NULL;
        if (!entry || entry->kept)
            continue;
        entry->kept = true;
        s_settle (sim, slot_table_place (sim, row));
    }
}

void slot_rows_confirmed (sim_t *sim, const node_t *self)
{
    uint64_t cluster = self->view.identity.cluster;
    for (size_t place = 0; place < slot_table_places (sim); place++) {
        const slot_list_t row = {.items = &self->view.kept[place], .count = 1};
        if (row.items->version == 0 || s_find (sim, cluster, row.items))
            continue;
        slot_rows_told (sim, self, cluster, &row);
        slot_rows_kept (sim, cluster, &row);
    }
}

void slot_rows_loaded (sim_t *sim, const node_t *self, uint64_t cluster, const slot_list_t *rows)
{
    unsigned by = 1u << self->index;
    for (size_t place = 0; place < slot_table_places (sim); place++)
        for (size_t i = 0; i < sim->observed.slots[place].count; i++)
            sim->observed.slots[place].items[i].loaded &= ~by;
    for (size_t i = 0; i < rows->count && !sim->failed; i++) {
        const slot_t *row = &rows->items[i];
        row_version_t *entry = slot_table_fit (sim, row) ? s_find (sim, cluster, row) : NULL;
        /* An empty move whose replica died before it confirmed it, unless the folder was
         * replaced. */
        if (!entry && slot_table_fit (sim, row) && !self->view.unsure &&
            !slot_rows_are_void (self)) {
            s_check_writer (sim, self, cluster, s_before (sim, cluster, row), row);
            entry = s_add (sim, cluster, row, self->index);
            entry->taken = by;
        }
        if (entry && !entry->kept)
            entry->loaded |= by;
    }
    for (size_t place = 0; place < slot_table_places (sim); place++) {
        row_history_t *versions = &sim->observed.slots[place];
        size_t left = 0;
        for (size_t i = 0; i < versions->count; i++)
            if (versions->items[i].kept || versions->items[i].lost ||
                versions->items[i].loaded != 0 || versions->items[i].taken != by)
                versions->items[left++] = versions->items[i];
        versions->count = left; /* the others were never on disk */
    }
}

void slot_rows_flushed (sim_t *sim, const node_t *self)
{
    for (size_t place = 0; place < slot_table_places (sim); place++) {
        row_history_t *versions = &sim->observed.slots[place];
        bool any = false;
        for (size_t i = 0; i < versions->count; i++) {
            row_version_t *entry = &versions->items[i];
            if (!(entry->loaded >> self->index & 1))
                continue;
            any |= !entry->kept;
            entry->kept = true;
            entry->loaded = 0;
        }
        if (any)
            s_settle (sim, place);
    }
}

void slot_rows_lost (sim_t *sim, const node_t *self)
{
    for (size_t place = 0; place < slot_table_places (sim); place++) {
        row_history_t *versions = &sim->observed.slots[place];
        for (size_t i = 0; i < versions->count; i++)
            if (versions->items[i].taken == 1u << self->index) { /* on that disk, or about to be */
                versions->items[i].kept = false;
                versions->items[i].lost = true;
            }
        s_settle (sim, place);
    }
}

void slot_rows_seen (sim_t *sim, const node_t *self, uint64_t cluster, const slot_t *row)
{
    const row_version_t *entry = s_find (sim, cluster, row);
    if (slot_rows_are_void (self))
        return;
    if (entry)
        s_check_same (sim, self, entry, row);
    else if (!sim->observed.founded || cluster != sim->observed.cluster)
        s_add (sim, cluster, row, SIM_NODES);
}

static const slot_list_t *s_rows (const message_t *message)
{
    switch (message->type) {
    case MESSAGE_rows: return &message->rows.slots;
    case MESSAGE_read_reply: return &message->read_reply.rows;
    case MESSAGE_mint_reply: return &message->mint_reply.rows;
    case MESSAGE_replicate_reply: return &message->replicate_reply.rows;
    case MESSAGE_scan_reply: return &message->scan_reply.rows;
    case MESSAGE_branches: return &message->branches.rows;
    default: return NULL;
    }
}

void slot_rows_sent (sim_t *sim, const node_t *self, const message_t *message)
{
    const slot_list_t *rows = s_rows (message);
    uint64_t cluster = message->origin.cluster;
    if (!rows || !sim->observed.founded || cluster != sim->observed.cluster)
        return;
    for (size_t i = 0; i < rows->count && !sim->failed; i++) {
        const slot_t *row = &rows->items[i];
        const row_version_t *entry = slot_table_fit (sim, row) ? s_find (sim, cluster, row) : NULL;
        const slot_t *before = entry && !entry->kept ? s_before (sim, cluster, row) : NULL;
        if (before && entry->writer == self->index &&
            (before->owner != row->owner || before->pending != row->pending))
            sim_fail (sim, "row-writer",
                      "node%zu tells another node of version %d of slot %u of partition %u, which "
                      "is not on its disk yet",
                      self->index + 1, (int) row->version, row->slot, row->partition);
    }
}

/* ---- the complete cluster ---- */

void slot_rows_found (sim_t *sim, const slot_t *table)
{
    sim->observed.founded = true;
    for (size_t place = 0; place < slot_table_places (sim); place++) {
        row_version_t *entry = s_find (sim, sim->observed.cluster, &table[place]);
        if (!entry && table[place].version > 0)
            entry = s_add (sim, sim->observed.cluster, &table[place], SIM_NODES);
        if (entry)
            entry->kept = true;
        sim->observed.first[place] = sim->observed.now[place] = table[place];
    }
}

void slot_rows_agree (sim_t *sim, const slot_t *table)
{
    for (size_t place = 0; place < slot_table_places (sim); place++) {
        row_history_t *versions = &sim->observed.slots[place];
        for (size_t i = 0; i < versions->count; i++)
            if (slot_table_newer (&versions->items[i].row, &table[place])) {
                versions->items[i].kept = false;
                versions->items[i].lost = true;
            }
    }
    slot_rows_found (sim, table);
}

uint64_t slot_rows_newest (const sim_t *sim, const node_t *self, uint32_t partition, uint32_t slot)
{
    const row_history_t *versions =
        &sim->observed.slots[(size_t) partition * sim->plan.settings.n + slot];
    uint64_t newest = 0;
    for (size_t i = 0; i < versions->count; i++)
        if (versions->items[i].cluster == sim->observed.cluster &&
            versions->items[i].row.version > newest &&
            versions->items[i].taken != 1u << self->index)
            newest = versions->items[i].row.version;
    return newest;
}
