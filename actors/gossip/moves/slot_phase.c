/*  slot_phase.c - see slot_phase.h. */
#include "slot_phase.h"

#include "actors/gossip/gossip_state.h"
#include "placement.h"
#include "voter_change.h"
#include "core/voters.h"

#define UNHEARD 1000u  /* versions that a process may have written without any reader here */
#define LEAPS 1000000u /* numbers by which processes leap over them */

/*  How far the version of a slot rises if this folder lacks data that the node had. Each process
 *  leaps by a number of its own: two processes that lost their folders one after the other may
 *  begin at the same old row, and other nodes have to tell their rows apart. */
static uint64_t s_leap (const gossip_t *self)
{
    return UNHEARD + self->nonce % LEAPS;
}

/*  Writes the slot's row with this phase, `later` versions above the last one. */
static void s_write (gossip_t *self, slot_t row, slot_phase_t phase, uint64_t later)
{
    row.version += later;
    row.phase = phase;
    if (!slot_is_whole (&row))
        row.pending = 0; /* it stays until it is whole */
    if (row_slot_valid (&self->table.identity, &row))
        cluster_state_offer_slot (&self->table, &row);
}

/*  Whether the row gives this node a slot that was on its way to it, before this process reported
 *  the copy as complete. If the giver is gone already, the copy may be deleted (cleanup.h). */
static bool s_comes_early (const gossip_t *self, const slot_t *known, const slot_t *row)
{
    slot_id_t id = {.partition = row->partition, .slot = row->slot};
    bool copied = transfers_has (&self->transfers, id, known->version) &&
                  !cluster_state_gone (&self->table, known->owner);
    return row->owner == self->node && row->phase == SLOT_READY && known->owner != self->node &&
           known->pending == self->node && !copied;
}

/*  Whether the row gives this node a second slot of its partition, as ready. That happens if two
 *  owners that did not know of each other gave it one each. */
static bool s_is_second (const gossip_t *self, const slot_t *known, const slot_t *row)
{
    bool given = row->owner == self->node && row->phase == SLOT_READY &&
                 known->owner != self->node && known->pending != self->node;
    for (uint8_t slot = 0; given && slot < self->table.identity.n; slot++)
        if (slot != row->slot &&
            cluster_state_newest_slot (&self->table, row->partition, slot)->owner == self->node)
            return true;
    return false;
}

/*  Whether the node is a member although another member removed it. */
static bool s_outlives (const gossip_t *self, uint64_t node)
{
    const entry_t *entry = cluster_state_find (&self->table, node);
    return entry != NULL && entry->newest.state <= MEMBER_LEAVING &&
           entry->newest.exclusions.count > 0;
}

/*  Whether the row takes a slot of this node by force because of a removal that does not stand. The
 *  row does not stand either. If two nodes take a slot back from each other, the one with the
 *  larger id yields. */
static bool s_is_robbed (const gossip_t *self, const slot_t *known, const slot_t *row)
{
    bool taken =
        known->owner == self->node && row->owner != self->node && row->force > known->force;
    return taken && s_outlives (self, self->node) &&
           (!s_outlives (self, row->owner) || self->node < row->owner);
}

slot_t slot_phase_row (const gossip_t *self, const slot_t *row)
{
    slot_t taken = *row;
    const slot_t *known = cluster_state_newest_slot (&self->table, row->partition, row->slot);
    const entry_t *own = cluster_state_find (&self->table, self->node);
    if (s_is_robbed (self, known, row)) {
        taken = placement_force (row, self->node, self->node, known->phase);
        taken.stage = known->stage;
        taken.region = known->region;
        return row_slot_valid (&self->table.identity, &taken) ? taken : *known;
    }
    if (row->owner == self->node && own != NULL && own->newest.state >= MEMBER_LEFT)
        return *known; /* the writer did not know yet that this node leaves: the slot is vacant */
    /* After an unclean stop or a restore, the last process may have owned the slot without this
     * folder's knowledge, and stored writes. */
    bool once = (self->doubt.unclean || self->doubt.copy) && row->phase == SLOT_READY &&
                known->pending != self->node;
    /* A copy that this process has just made is whole, whatever an earlier one has lost. */
    bool moved = known->pending == self->node && row->version == known->version + 1 &&
                 row->phase == SLOT_READY && !s_comes_early (self, known, row);
    bool lost = (self->table.identity.adopted && !moved) || known->owner == self->node || once;
    bool whole = !s_comes_early (self, known, row) && !s_is_second (self, known, row);
    if (!whole && cluster_state_takes_slot (&self->table, row)) {
        taken.version += lost ? s_leap (self) : 1;
        taken.phase = SLOT_REBUILD;
        return row_slot_valid (&self->table.identity, &taken) ? taken : *known;
    }
    if (row->owner != self->node || !lost)
        return taken;
    /* If one version has two phases, another process of this node wrote it too, and was further. */
    bool twice = known->owner == self->node && known->version == row->version &&
                 known->force == row->force && known->phase != row->phase;
    if (!twice && !cluster_state_takes_slot (&self->table, row))
        return taken;
    taken.version += s_leap (self);
    taken.phase = SLOT_REBUILD;
    return row_slot_valid (&self->table.identity, &taken) ? taken : *known;
}

void slot_phase_set_all (gossip_t *self, slot_phase_t phase)
{
    const identity_t *identity = &self->table.identity;
    for (uint32_t partition = 0; partition < identity->partitions; partition++)
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            const slot_t *row = cluster_state_newest_slot (&self->table, partition, slot);
            const slot_id_t id = {.partition = partition, .slot = slot};
            if (row->owner != self->node)
                continue;
            if (transfers_gives (self,
                                 id)) { /* the empty move has the next version, and may fail */
                self->doubt.rebuild_if_move_fails = true;
                continue;
            }
            /* REBUILD is stronger than DOUBT, so it stays. */
            s_write (self, *row, row->phase == SLOT_REBUILD ? SLOT_REBUILD : phase,
                     phase == SLOT_REBUILD ? s_leap (self) : 1);
        }
}

/*  The newest row of a slot of this node, if it still has that version; otherwise NULL. */
static const slot_t *s_own_slot (const gossip_t *self, slot_id_t id, uint64_t version)
{
    const identity_t *identity = &self->table.identity;
    if (gossip_cluster (self) == 0 || id.partition >= identity->partitions ||
        id.slot >= identity->n)
        return NULL;
    const slot_t *row = cluster_state_newest_slot (&self->table, id.partition, id.slot);
    bool ours = row->owner == self->node && row->version == version;
    return ours && !transfers_gives (self, id) ? row : NULL;
}

void slot_phase_rebuilt (gossip_t *self, const slot_rebuilt_t *rebuilt)
{
    const slot_t *row = s_own_slot (self, rebuilt->id, rebuilt->version);
    if (row == NULL)
        return;
    const slot_t *rows = cluster_state_newest_slot (&self->table, row->partition, 0);
    if (rebuilt->stages != row_stages (rows, self->table.identity.n))
        return;
    slot_t merged = *row;
    merged.copied = false;
    voters_raise (&merged, voters_of (rows, self->table.identity.n)); /* that of its sources */
    if (row_stage (row) == STAGE_OPENING)
        s_write (self, placement_stage (&merged, STAGE_OPEN, self->node, self->nonce), SLOT_READY,
                 0);
    else if (!slot_is_whole (row))
        s_write (self, merged, SLOT_READY, 1);
    else if (row_stage (row) == STAGE_CLOSING)
        s_write (self, placement_stage (&merged, STAGE_CLOSED, 0, self->nonce), SLOT_READY, 0);
    else
        voter_change_settle (self, row);
}

/*  Whether another member has a copy of the partition. A copy that is being rebuilt counts: it may
 *  have data that no other has. */
static bool s_shared (const gossip_t *self, uint32_t partition)
{
    for (uint8_t slot = 0; slot < self->table.identity.n; slot++) {
        uint64_t owner = cluster_state_newest_slot (&self->table, partition, slot)->owner;
        if (owner != self->node && cluster_state_active (&self->table, owner))
            return true;
    }
    return false;
}

void slot_phase_copy (gossip_t *self)
{
    const identity_t *identity = &self->table.identity;
    for (uint32_t partition = 0; partition < identity->partitions; partition++)
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            slot_t row = *cluster_state_newest_slot (&self->table, partition, slot);
            if (row.owner != self->node || !s_shared (self, partition))
                continue;
            row.copied = row.phase == SLOT_READY && row_stage (&row) == STAGE_OPEN;
            s_write (self, row, row.copied ? SLOT_READY : SLOT_REBUILD, s_leap (self));
        }
}

void slot_phase_beat (gossip_t *self)
{
    const identity_t *identity = &self->table.identity;
    if (!self->doubt.copy || !failure_detector_heard (&self->detector) ||
        self->persist.in_flight != NULL || cluster_state_waits (&self->table))
        return;
    for (uint32_t partition = 0; partition < identity->partitions; partition++)
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            const slot_t *row = cluster_state_newest_slot (&self->table, partition, slot);
            if (row->owner == self->node && !slot_is_whole (row))
                return;
        }
    self->doubt.copy = false;
    effects_merged (EFFECTS (self),
                    "the restored data directory has merged with the other replicas, and "
                    "takes part in conditional writes again");
}

void slot_phase_doubt (gossip_t *self, const slot_damaged_t *doubt)
{
    const slot_t *row = s_own_slot (self, doubt->id, doubt->version);
    if (row == NULL)
        return;
    bool shared = s_shared (self, doubt->id.partition);
    if (shared) {
        s_write (self, *row, SLOT_REBUILD, 1);
        failure_detector_unhear (&self->detector);
    }
    if (!gossip_may_complain (self, bytes_text (shared ? "damage" : "damage without a copy")))
        return;
    if (shared)
        effects_log (EFFECTS (self), LEVEL_ERROR,
                     "a record of partition %u is damaged on this disk: its keys are fetched from "
                     "the other nodes; check the disk",
                     doubt->id.partition);
    else
        effects_log (EFFECTS (self), LEVEL_ERROR,
                     "a record of partition %u is damaged on this disk, and no other node has a "
                     "copy: `get` of its key fails until it is written again; restore a backup if "
                     "there is one, and check the disk",
                     doubt->id.partition);
}

void slot_phase_given (gossip_t *self, bool all)
{
    self->store.has_data |= !all; /* the replica keeps slots that are not empty */
    if (self->doubt.rebuild_if_move_fails && !all)
        slot_phase_set_all (self, SLOT_REBUILD);
    self->doubt.rebuild_if_move_fails = false;
}
