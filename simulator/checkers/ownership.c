/*  ownership.c - see ownership.h. */
#include "ownership.h"

#include <stdlib.h>
#include <string.h>

#include "core/ring.h"
#include "actors/gossip/cluster_state.h"
#include "exemptions.h"
#include "repeated_mints.h"
#include "slot_rows.h"
#include "stamps.h"
#include "last_write_wins.h"
#include "messages/memory.h"
#include "read_quorum.h"
#include "simulator/transfer_faults.h"
#include "slot_table.h"
#include "hooks.h"

void ownership_start (sim_t *sim)
{
    slot_rows_start (sim);
    for (size_t i = 0; i < sim->hosts_count; i++) {
        node_view_t *view = &sim->nodes[i].view;
        view->slots = memory_new (slot_table_places (sim), sizeof *view->slots);
        view->kept = memory_new (slot_table_places (sim), sizeof *view->kept);
    }
}

void ownership_clear (sim_t *sim)
{
    slot_rows_clear (sim);
    for (size_t i = 0; i < sim->hosts_count; i++) {
        node_view_t *view = &sim->nodes[i].view;
        free (view->slots);
        free (view->kept);
        message_destroy (&view->persisting);
    }
}

void ownership_ended (node_t *self)
{
    self->view.cluster = 0; /* the view of the ended process is void */
    self->view.reached_count = 0;
    self->view.settled = false;
}

/* ---- owners ---- */

/*  A removed node and an older copy use their old rows until a member answers them. */
static bool s_has_old_rows (const sim_t *sim, const node_t *node)
{
    return exemptions_apply (sim, EXEMPT_REMOVED_NODE, node->standing == STANDING_REMOVED) ||
           exemptions_apply (sim, EXEMPT_OLD_ROWS, slot_rows_are_void (node));
}

/*  Compares this node's current rows with those of the others. The owner of a reclaimed slot is
 *  exempt. */
static void s_check_owned (sim_t *sim, const node_t *self)
{
    const node_view_t *mine = &self->view;
    uint8_t n = sim->plan.settings.n;
    if (s_has_old_rows (sim, self))
        return;
    for (size_t i = 0; i < slot_table_places (sim) && mine->cluster != 0; i++) {
        if (mine->slots[i].owner != mine->node)
            continue;
        /* Two owners may give an empty slot of one partition to the same node, which then passes
         * one on. In a complete cluster such slots are rebuilt first. */
        for (size_t k = i - i % n; k < i && sim->observed.founded; k++)
            if (mine->slots[k].owner == mine->node && mine->slots[k].phase != SLOT_REBUILD &&
                mine->slots[i].phase != SLOT_REBUILD && row_serves (&mine->slots[i]) &&
                row_serves (&mine->slots[k]))
                sim_fail (sim, "one-owner", "node%zu owns two slots of partition %zu",
                          self->index + 1, i / n);
        for (size_t k = 0; k < sim->plan.nodes_count; k++) {
            const node_view_t *other = &sim->nodes[k].view;
            if (&sim->nodes[k] != self && !s_has_old_rows (sim, &sim->nodes[k]) &&
                other->cluster == mine->cluster && other->slots[i].owner == other->node &&
                !exemptions_apply (sim, EXEMPT_SLOT_TAKEN_BACK,
                                   slot_table_reclaimed (sim, &mine->slots[i]) ||
                                       slot_table_reclaimed (sim, &other->slots[i])))
                sim_fail (sim, "one-owner",
                          "node%zu and node%zu both own slot %zu of partition %zu", self->index + 1,
                          k + 1, i % n, i / n);
        }
    }
}

/*  Whether the node has founded a cluster of its own, in a run that allows that. */
static bool s_is_apart (const sim_t *sim, const node_view_t *view)
{
    return sim->plan.founds_alone && view->cluster != sim->observed.cluster;
}

/*  Checks a row of a node's table after the cluster is complete. An older row is only late. */
static void s_check_unmoved (sim_t *sim, const node_t *self, const slot_t *row)
{
    const slot_t *first = &sim->observed.first[slot_table_place (sim, row)];
    if (sim->observed.founded && !scenario_reconfigures (&sim->plan) &&
        !exemptions_apply (sim, EXEMPT_LONE_FOUNDER, s_is_apart (sim, &self->view)) &&
        first->owner != row->owner && first->version <= row->version)
        sim_fail (sim, "unmoved",
                  "by node%zu slot %u of partition %u has moved, in version %d, and nobody joined "
                  "or left",
                  self->index + 1, row->slot, row->partition, (int) row->version);
}

/*  A slot answers no reads only after a loss. */
static void s_check_phase (sim_t *sim, const node_t *self, const slot_t *row)
{
    if (row->phase == SLOT_READY || !sim->observed.founded || s_is_apart (sim, &self->view) ||
        row->version <= sim->observed.first[slot_table_place (sim, row)].version)
        return;
    sim->score.rebuilds++;
    if (!scenario_reconfigures (&sim->plan) &&
        !exemptions_apply (sim, EXEMPT_REBUILD_AFTER_LOSS, scenario_loses (&sim->plan)))
        sim_fail (sim, "unmoved",
                  "by node%zu slot %u of partition %u is being rebuilt, in version %d, and no disk "
                  "was lost",
                  self->index + 1, row->slot, row->partition, (int) row->version);
}

/*  Whether the rows of the node's own slots are from after their last loss. */
static bool s_has_noticed (const sim_t *sim, const node_view_t *view)
{
    for (size_t i = 0; i < slot_table_places (sim); i++)
        if (view->slots[i].owner == view->node && view->slots[i].version < sim->renewed[i])
            return false;
    return true;
}

static void s_take_members (sim_t *sim, node_view_t *view, const member_list_t *members)
{
    view->up_count = view->known_count = 0;
    for (size_t i = 0; i < members->count; i++) {
        const member_t *member = &members->items[i];
        replication_merge (&view->replication, member);
        view->up_count += member->state == MEMBER_UP;
        view->known_count += member->state <= MEMBER_LEAVING;
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            if (bytes_equal (member->name, bytes_text (sim->nodes[k].settings.name)))
                view->nonces[k] = member->nonce;
    }
}

static void s_take_snapshot (sim_t *sim, node_t *self, const snapshot_t *snapshot)
{
    node_view_t *view = &self->view;
    if (self->clone) {
        sim_fail (sim, "identity", "a second process of %s serves", self->settings.name);
        return;
    }
    bool same =
        view->cluster == snapshot->identity.cluster && view->node == snapshot->identity.node;
    view->cluster = snapshot->identity.cluster;
    view->node = snapshot->identity.node;
    view->settled = snapshot->settled;
    sim->score.apart += !same && sim->observed.founded && s_is_apart (sim, view);
    if (sim->observed.founded && !sim->plan.founds_alone && !sim->plan.own &&
        !scenario_reconfigures (&sim->plan) && view->cluster != sim->observed.cluster)
        sim_fail (sim, "two-clusters", "node%zu is in a second cluster of the name",
                  self->index + 1);
    view->replication = replication_first (&snapshot->identity);
    s_take_members (sim, view, &snapshot->members);
    if (!same)
        memset (view->slots, 0, slot_table_places (sim) * sizeof *view->slots);
    for (size_t i = 0; i < snapshot->slots.count && !sim->failed; i++) {
        const slot_t *row = &snapshot->slots.items[i];
        if (!slot_table_fit (sim, row)) {
            sim_fail (sim, "contract", "node%zu has a slot that there is not", self->index + 1);
            return;
        }
        if (!same ||
            !slot_table_newer (&view->slots[slot_table_place (sim, row)], row)) /* it may be late */
            view->slots[slot_table_place (sim, row)] = *row;
        slot_rows_seen (sim, self, view->cluster, row);
        s_check_unmoved (sim, self, row);
        s_check_phase (sim, self, row);
    }
    self->unclean = self->unclean && !s_has_noticed (sim, view);
    s_check_owned (sim, self);
}

/*  Applies a row to the view. Returns whether it has made one of the node's slots ready, or has
 *  another stage. */
static bool s_go_by (const sim_t *sim, node_view_t *view, const slot_t *row)
{
    slot_t *place = &view->slots[slot_table_place (sim, row)];
    bool changed = place->owner == view->node && place->phase != SLOT_READY &&
                   row->owner == view->node && row->phase == SLOT_READY;
    changed |= place->stage != row->stage;
    *place = *row;
    return changed;
}

/*  The replica applies rows as soon as it takes them. */
static void s_obey (sim_t *sim, node_t *self, const slot_list_t *rows)
{
    node_view_t *view = &self->view;
    bool *changed = memory_new (sim->plan.settings.partitions, sizeof *changed), any = false;
    for (size_t i = 0; i < rows->count; i++) {
        const slot_t *row = &rows->items[i];
        if (view->cluster != 0 && slot_table_fit (sim, row) &&
            slot_table_newer (row, &view->slots[slot_table_place (sim, row)]) &&
            s_go_by (sim, view, row))
            any = changed[row->partition] = true;
    }
    s_check_owned (sim, self);
    if (any)
        read_quorum_check (sim, self, changed);
    free (changed);
}

/* ---- what was persisted ---- */

static void s_keep_slots (sim_t *sim, node_view_t *view, const slot_list_t *rows)
{
    for (size_t i = 0; i < rows->count; i++) {
        const slot_t *row = &rows->items[i];
        if (slot_table_fit (sim, row) &&
            slot_table_newer (row, &view->kept[slot_table_place (sim, row)]))
            view->kept[slot_table_place (sim, row)] = *row;
    }
}

static void s_keep_member (node_view_t *view, const member_t *row)
{
    size_t i = 0;
    while (i < view->members_count && view->member_ids[i] != row->node)
        i++;
    if (i == SIM_ROUTES)
        return;
    if (i == view->members_count) {
        view->member_ids[i] = row->node;
        view->member_revisions[i] = 0;
        view->members_count++;
    }
    uint64_t revision = cluster_state_revision (row);
    if (view->member_revisions[i] < revision)
        view->member_revisions[i] = revision;
}

static void s_forget (sim_t *sim, node_view_t *view)
{
    view->identity = (identity_t){0};
    view->members_count = 0;
    memset (view->kept, 0, slot_table_places (sim) * sizeof *view->kept);
}

/*  Notes the node's id, after it has joined, or has lost its folder and its name. */
static void s_is_member (sim_t *sim, const node_t *self, uint64_t cluster, uint64_t id)
{
    bool joins = self->standing == STANDING_IN || self->standing == STANDING_LEAVING;
    if (sim->observed.founded && scenario_reconfigures (&sim->plan) && joins && !self->clone &&
        id != 0 && cluster == sim->observed.cluster)
        sim->observed.nodes[self->index] = id;
}

/*  Whether the rows replace those of another cluster, which this node gives up. */
static bool s_replaces (const node_view_t *view, const persist_rows_t *persist)
{
    return !persist->dissolve && persist->identity.node != 0 && view->identity.cluster != 0 &&
           view->identity.cluster != persist->identity.cluster;
}

/*  Records the rows that the node has on its disk. */
static void s_keep (sim_t *sim, node_view_t *view, const persist_rows_t *persist)
{
    if (s_replaces (view, persist))
        s_forget (sim, view);
    if (persist->identity.node != 0)
        view->identity = (identity_t){.cluster = persist->identity.cluster,
                                      .node = persist->identity.node,
                                      .boots = persist->identity.boots};
    for (size_t i = 0; i < persist->members.count; i++)
        s_keep_member (view, &persist->members.items[i]);
    s_keep_slots (sim, view, &persist->slots);
}

/*  The replica confirms that the rows are on its disk. */
static void s_confirmed (sim_t *sim, node_t *self, const persist_rows_reply_t *reply)
{
    node_view_t *view = &self->view;
    if (!view->persisting || view->persisting->persist_rows.request != reply->request)
        return;
    const persist_rows_t *persist = &view->persisting->persist_rows;
    if (reply->dissolved) {
        s_forget (sim, view);
        view->cluster = 0;
    } else if (!persist->dissolve) {
        s_keep (sim, view, persist);
        for (size_t i = 0; i < persist->members.count; i++)
            sim->observers->member_persisted (sim, &persist->members.items[i]);
        s_keep_slots (sim, view, &reply->empty_moves);
        s_is_member (sim, self, view->identity.cluster, view->identity.node);
        slot_rows_flushed (sim, self);
        if (!slot_rows_are_void (self))
            slot_rows_kept (sim, view->identity.cluster, &persist->slots);
        slot_rows_told (sim, self, view->identity.cluster, &reply->empty_moves);
        slot_rows_kept (sim, view->identity.cluster, &reply->empty_moves);
        if (persist->slots.count > 0)
            HOOKS_CALL (sim, rows_stored);
        s_obey (sim, self, &reply->empty_moves);
    }
    message_destroy (&view->persisting);
}

static bool s_loads_members (const node_view_t *view, const load_rows_reply_t *reply)
{
    for (size_t i = 0; i < view->members_count; i++) {
        bool found = false;
        for (size_t k = 0; k < reply->members.count; k++)
            found = found || (reply->members.items[k].node == view->member_ids[i] &&
                              cluster_state_revision (&reply->members.items[k]) >=
                                  view->member_revisions[i]);
        if (!found)
            return false;
    }
    return true;
}

static bool s_loads_slots (const sim_t *sim, const node_view_t *view,
                           const load_rows_reply_t *reply)
{
    size_t count = 0, found = 0;
    for (size_t i = 0; i < slot_table_places (sim); i++)
        count += view->kept[i].version > 0;
    for (size_t i = 0; i < reply->slots.count; i++) {
        const slot_t *row = &reply->slots.items[i];
        const slot_t *kept =
            slot_table_fit (sim, row) ? &view->kept[slot_table_place (sim, row)] : NULL;
        if (kept && slot_table_newer (kept, row))
            return false;
        found += kept && kept->version > 0;
    }
    return found == count;
}

void ownership_forget (sim_t *sim, node_t *self)
{
    s_forget (sim, &self->view);
    message_destroy (&self->view.persisting);
    memset (self->view.slots, 0, slot_table_places (sim) * sizeof *self->view.slots);
    self->view.unsure = true;
    slot_rows_lost (sim, self);
}

/*  After a folder was replaced, its rows count as the persisted ones. */
static void s_learn (sim_t *sim, node_view_t *view, const load_rows_reply_t *reply)
{
    view->unsure = false;
    view->identity = (identity_t){.cluster = reply->identity.cluster,
                                  .node = reply->identity.node,
                                  .boots = reply->identity.boots};
    for (size_t i = 0; i < reply->members.count; i++)
        s_keep_member (view, &reply->members.items[i]);
    s_keep_slots (sim, view, &reply->slots);
    message_destroy (&view->persisting);
}

/*  The replica must load the rows that it had confirmed, or those it was persisting when it
 *  ended. */
static void s_loaded (sim_t *sim, node_t *self, const load_rows_reply_t *reply)
{
    node_view_t *view = &self->view;
    const message_t *persisting = view->persisting;
    view->unconfirmed = reply->identity.unconfirmed > 0;
    slot_rows_loaded (sim, self, reply->identity.cluster, &reply->slots);
    if (view->unsure) {
        s_learn (sim, view, reply);
        return;
    }
    /* It ended before it could confirm. */
    if (persisting && s_replaces (view, &persisting->persist_rows) &&
        reply->identity.cluster == persisting->persist_rows.identity.cluster)
        s_keep (sim, view, &persisting->persist_rows);
    bool dissolved = persisting && persisting->persist_rows.dissolve && reply->identity.node == 0;
    bool whole = reply->identity.node == view->identity.node &&
                 reply->identity.cluster == view->identity.cluster;
    bool fresh = persisting && persisting->persist_rows.identity.node == reply->identity.node;
    if (!dissolved && !((whole || fresh) && reply->identity.boots >= view->identity.boots &&
                        s_loads_members (view, reply) && s_loads_slots (sim, view, reply)))
        sim_fail (sim, "kept-ring",
                  "node%zu does not recall the ring that it had persisted: %zu members, %zu "
                  "slots, %d boots",
                  self->index + 1, reply->members.count, reply->slots.count,
                  (int) reply->identity.boots);
    if (dissolved)
        s_forget (sim, view);
    /* Unconfirmed rows may be loaded again, until the next `persist_rows`. */
    if (persisting && persisting->persist_rows.dissolve)
        message_destroy (&view->persisting);
}

/* ---- minting ---- */

static void s_minting (sim_t *sim, const node_t *at, const mint_t *mint)
{
    uint32_t put = last_write_wins_change (sim, mint);
    if (put == NO_CHANGE)
        return;
    past_write_t *change = &sim->history.changes[put];
    /* The hint may be delivered and gone. */
    bool elsewhere = change->minter != at->index + 1 || mint->hint;
    if (change->minter != 0 && (elsewhere || change->life != at->life)) {
        sim->score.twins += !change->twin;
        change->twin = true;
        change->scattered = change->scattered || elsewhere;
    }
    change->minter = (uint32_t) at->index + 1;
    change->life = at->life;
    size_t known = 0;
    while (known + 1 < HISTORY_TRIES && change->requests[known] != 0 &&
           change->requests[known] != mint->request)
        known++;
    change->requests[known] = mint->request;
}

/*  ---- observed messages ---- */

/*  The cluster to which the rows belong. */
static uint64_t s_cluster (const node_t *self, const persist_rows_t *persist)
{
    return persist->identity.node != 0 ? persist->identity.cluster : self->view.identity.cluster;
}

static void s_note_unconfirmed (sim_t *sim, node_t *self, bool unconfirmed)
{
    bool was_void = slot_rows_are_void (self);
    self->view.unconfirmed = unconfirmed;
    if (was_void && !unconfirmed)
        slot_rows_confirmed (sim, self);
    if (!unconfirmed || self->alone_us == 0)
        self->alone_us = unconfirmed ? sim->now_us : 0;
}

void ownership_taken (sim_t *sim, node_t *self, role_id_t role, const message_t *message)
{
    transfer_faults_taken (sim, self, role, message);
    if (message->type == MESSAGE_mint_reply)
        repeated_mints_answered (sim, self, &message->mint_reply);
    if (role != ROLE_REPLICA)
        return;
    if (message->type == MESSAGE_snapshot)
        s_take_snapshot (sim, self, &message->snapshot);
    else if (message->type == MESSAGE_persist_rows) {
        message_destroy (&self->view.persisting);
        self->view.persisting = message_copy (message);
        if (message->persist_rows.identity.node != 0)
            s_note_unconfirmed (sim, self, message->persist_rows.identity.unconfirmed > 0);
        if (!message->persist_rows.dissolve) {
            slot_rows_told (sim, self, s_cluster (self, &message->persist_rows),
                            &message->persist_rows.slots);
            s_obey (sim, self, &message->persist_rows.slots);
        }
    }
}

static void s_take_peers (node_t *self, const peers_t *peers)
{
    node_view_t *view = &self->view;
    view->reached_count = 0;
    for (size_t i = 0; i < peers->peers.count; i++)
        view->reached_count +=
            peers->peers.items[i].reachable && peers->peers.items[i].node != view->node;
}

void ownership_said (sim_t *sim, node_t *self, role_id_t role, const node_t *to,
                     const message_t *message)
{
    if (to != self)
        slot_rows_sent (sim, self, message);
    if (message->type == MESSAGE_mint) {
        s_minting (sim, to, &message->mint);
        repeated_mints_sent (sim, self, &message->mint);
    } else if (role == ROLE_REPLICA && message->type == MESSAGE_persist_rows_reply)
        s_confirmed (sim, self, &message->persist_rows_reply);
    else if (role == ROLE_REPLICA && message->type == MESSAGE_load_rows_reply)
        s_loaded (sim, self, &message->load_rows_reply);
    else if (role == ROLE_GOSSIP && message->type == MESSAGE_peers) {
        s_take_peers (self, &message->peers);
        stamps_check (sim, self, &message->peers);
    }
}
