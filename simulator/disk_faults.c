/*  disk_faults.c - see disk_faults.h. */
#include "disk_faults.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/membership.h"
#include "actors/gossip/gossip_state.h"
#include "actors/replica/metadata_store.h"
#include "actors/replica/older_copy.h"
#include "clocks.h"
#include "core/ring.h"
#include "disk_damage.h"
#include "simulator/checkers/lost_disks.h"
#include "network.h"
#include "sim_node.h"
#include "simulator/checkers/one_machine.h"
#include "simulator/checkers/ownership.h"
#include "simulator/checkers/inventory.h"
#include "simulator/checkers/read_quorum.h"
#include "simulator/checkers/slot_rows.h"
#include "simulator/checkers/slot_table.h"
#include "messages/memory.h"

/* This is longer than a second process takes to detect the first. */
constexpr uint64_t CLONE_US = 30'000'000;
/* Some nodes reach the others during their 3 s of asking. */
constexpr uint64_t ALONE_MIN_US = 1'000'000;
constexpr uint64_t ALONE_MAX_US = 12'000'000;
/* This is shorter than the time for which a founder asks its seeds. */
constexpr uint64_t HOME_US = 2'400'000;

/* ---- seeds ---- */

/*  Whether a node that greets its seeds for 3 s is sure to reach one that is in the cluster. */
static bool s_is_heard (const sim_t *sim)
{
    const fault_t off[] = {FAULT_CUT_OFF, FAULT_PARTITION,   FAULT_KILL,    FAULT_POWER,
                           FAULT_PAUSE,   FAULT_BROKEN_DISK, FAULT_OVERFLOW};
    for (size_t i = 0; i < sizeof off / sizeof off[0]; i++)
        if (sim->plan.on[off[i]])
            return false;
    return !sim->plan.reckless;
}

/*  Whether the node may found a cluster when it reaches no other node. That cluster yields later,
 *  because all other nodes hold a record. */
static bool s_may_found (const sim_t *sim, const node_t *self)
{
    for (size_t i = 0; sim->plan.founds_alone && i < sim->plan.nodes_count; i++)
        if (&sim->nodes[i] != self &&
            inventory_count (&sim->nodes[i], STORE_DATA, (bytes_t){0}, (bytes_t){0}) == 0)
            return false;
    return sim->plan.founds_alone;
}

static void s_add_seed (node_t *self, const node_t *seed)
{
    snprintf (self->seeds[self->settings.seeds_count++], sizeof self->seeds[0], "%s",
              seed->settings.gossip);
}

/*  Whether the seed can lead an empty node to its cluster. A former member can, because the node
 *  finds it in the cluster's rows (strangers.h), but only under the name that it advertised. */
static bool s_leads_home (const sim_t *sim, const node_t *self, bytes_t seed)
{
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++)
        if (network_leads_to (seed, node))
            return node != self && (membership_has (node) ||
                                    bytes_equal (seed, bytes_text (node->settings.gossip)));
    return true;
}

/*  A node with an empty folder may found a cluster. So the operator lists all other nodes as its
 *  seeds. The node itself comes first only if it cannot be isolated, or if founding does no
 *  harm. */
static void s_name_seeds (sim_t *sim, node_t *self)
{
    settings_t *settings = &self->settings;
    bool alone = true, founder = s_may_found (sim, self);
    if (settings->shard > 0)
        return;                    /* Its only seed is its first shard. */
    settings->join_manual = false; /* the operator need not repeat `join` */
    for (size_t i = 0; i < settings->seeds_count; i++)
        alone = alone && !s_leads_home (sim, self, bytes_text (settings->seeds[i]));
    if (s_is_heard (sim) && !alone && !founder)
        return;
    settings->seeds_count = 0;
    if (founder)
        s_add_seed (self, self);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (i != self->index)
            s_add_seed (self, &sim->nodes[i]);
}

/*  ---- losing the whole folder ---- */

/*  Whether another disk has the cluster too. If the last member loses its folder, nodes that
 *  only ask to join found no cluster. */
static bool s_outlives (const sim_t *sim, const node_t *node)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].first != node->first && sim->observed.nodes[i] != 0 &&
            membership_has (&sim->nodes[i]) && !sim->nodes[i].lost)
            return true;
    return sim->plan.nodes_count == 1;
}

/*  Returns true if no disk is lost, except on the node's machine. */
static bool s_is_confined (const sim_t *sim, const node_t *node)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].lost && !one_machine_has_both (node, &sim->nodes[i]))
            return false;
    return true;
}

bool disk_faults_may_lose (const sim_t *sim, const node_t *node)
{
    if (node->clone || node->lost || !sim->observed.founded || node->standing != STANDING_IN ||
        sim->observed.nodes[node->index] == 0 || !s_outlives (sim, node))
        return false;
    return sim->plan.reckless ? lost_disks_intact (sim) > 2 : s_is_confined (sim, node);
}

/*  Says what a node keeps when it copies its store into a new one. */
typedef struct {
    older_copy_rule_t rule; /* Unless its cutoff is 0, only these versions are kept. */
    uint64_t lost_in;       /* Unless this is 0, one in this many records is lost. */
    rng_t *rng;
    store_t *to;
    store_database_t database;
} rewrite_t;

static bool s_rewrite_one (void *argument, bytes_t key, bytes_t value)
{
    const rewrite_t *how = argument;
    buffer_t buffer;
    buffer_init (&buffer, SIZE_MAX);
    if (how->rule.cutoff_ms > 0)
        value = older_copy_prune (value, how->database == STORE_HINTS, how->rule, &buffer);
    if (how->lost_in == 0 || how->database >= STORE_SLOTS || rng_below (how->rng, how->lost_in) > 0)
        (void) store_put (how->to, how->database, key, value);
    buffer_clear (&buffer);
    return true;
}

/*  Rewrites the store, and keeps only the databases before `end`. The caller commits. */
static void s_rewrite (rewrite_t how, store_database_t end)
{
    memory_store_clear_faults (how.to);
    (void) store_flush (how.to);
    store_t *old = memory_store_backup (how.to);
    memory_store_wipe (how.to);
    for (how.database = 0; how.database < end; how.database++)
        (void) store_scan (old, how.database, (bytes_t){0}, (bytes_t){0}, 0, s_rewrite_one, &how);
    store_destroy (&old);
}

/*  Fails the run if the store has lost a put that was sent while the node served unconfirmed. */
static void s_check_kept (sim_t *sim, const node_t *self, const inventory_t *before)
{
    inventory_t *after = inventory_new (sim, self);
    for (uint32_t i = 0; self->alone_us > 0 && i < sim->history.changes_count; i++)
        if (sim->history.changes[i].sent_us > self->alone_us && set_has (before->puts, i) &&
            !set_has (after->puts, i))
            sim_fail (sim, "older-copy", "node%zu forgets change %u, which it took alone",
                      self->index + 1, i);
    inventory_destroy (&after);
}

/*  Empties the node's folder. Unless `cutoff_ms` is 0, the versions from that time on stay. */
static void s_empty (sim_t *sim, node_t *self, unsigned how, uint64_t cutoff_ms)
{
    inventory_t *before = inventory_new (sim, self);
    if (cutoff_ms > 0) {
        older_copy_rule_t rule = {cutoff_ms, older_copy_brand (self->store)};
        s_rewrite ((rewrite_t){.to = self->store, .rule = rule}, STORE_SLOTS);
        (void) store_commit (self->store);
        (void) store_flush (self->store);
        s_check_kept (sim, self, before);
    } else
        memory_store_wipe (self->store);
    lost_disks_count (sim, self, &before, how);
    ownership_forget (sim, self);
    self->restored = self->unclean = self->has_copy_file = false;
    self->miscounted &= self->copy != NULL;
    codec_clear (&load_rows_reply_schema, &self->former);
}

static void s_wipe (sim_t *sim, node_t *self)
{
    s_empty (sim, self, 0, 0);
    s_name_seeds (sim, self);
}

void disk_faults_lose_node (sim_t *sim, node_t *self)
{
    sim_node_end (sim, self);
    memory_store_kill (self->store);
    s_wipe (sim, self);
}

/*  Isolates the node until it has started after that fault, and clients have tried to write
 *  there. */
static void s_leave_alone (sim_t *sim, const node_t *self, fault_t fault)
{
    uint64_t until_us = sim->now_us + sim->plan.length_us[fault] +
                        scenario_between (&sim->rng_faults, ALONE_MIN_US, ALONE_MAX_US);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        sim->links[self->index][i].dead_until_us = sim->links[i][self->index].dead_until_us =
            until_us;
}

/*  Moves the node to a new address, and updates the seeds of all nodes. Without that update, a
 *  second node that is replaced later would find no seed. */
static void s_move (sim_t *sim, node_t *self)
{
    char former[LIMIT_ENDPOINT_BYTES + 1];
    memcpy (former, self->settings.gossip, sizeof former);
    char *digit = self->settings.gossip + strlen (former) - 2;
    *digit = *digit == '0' ? '1' : '0';
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (size_t k = 0; k < sim->nodes[i].settings.seeds_count; k++)
            if (strcmp (sim->nodes[i].seeds[k], former) == 0)
                memcpy (sim->nodes[i].seeds[k], self->settings.gossip, sizeof former);
}

/*  All machines stop, and the first seed loses its disk. It keeps its seeds, so it may found a
 *  cluster. But another machine boots while it still asks them. Only a first shard founds, so the
 *  times depend on its start, whichever shard loses its folder now. */
static void s_come_home (sim_t *sim, node_t *self)
{
    uint64_t base_us = scenario_between (&sim->rng_faults, HOME_US, 5 * HOME_US);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        node_t *node = &sim->nodes[i];
        if (node->up)
            sim_node_fall (sim, node, node == self ? FAULT_WIPE : FAULT_POWER);
        uint64_t at_us = i == self->first
                             ? base_us
                             : base_us - HOME_US + rng_below (&sim->rng_faults, 2 * HOME_US);
        sim_after (sim, at_us,
                   (action_t){.kind = ACTION_RESTART, .who = (uint32_t) i, .life = node->life});
    }
    s_empty (sim, self, 0, 0);
    if (rng_below (&sim->rng_faults, 2))
        s_move (sim, self);
}

/*  The salvage writes rows that no gossip has persisted, so the checkers are told here. */
static void s_keep_rows (sim_t *sim, node_t *self)
{
    load_rows_reply_t rows = {.mark = 0};
    slot_rows_loaded (sim, self, self->former.identity.cluster, &self->former.slots);
    slot_rows_flushed (sim, self);
    metadata_store_salvaged (self->store);
    metadata_store_load (self->store, &rows);
    slot_rows_told (sim, self, rows.identity.cluster, &rows.slots);
    slot_rows_kept (sim, rows.identity.cluster, &rows.slots);
    bool *partitions = memory_new (sim->plan.settings.partitions, sizeof *partitions);
    for (size_t i = 0; i < rows.slots.count && rows.identity.cluster == sim->observed.cluster;
         i++) {
        const slot_t *row = &rows.slots.items[i];
        self->view.slots[slot_table_place (sim, row)] = *row;
        partitions[row->partition] |= row->owner == rows.identity.node && row->phase == SLOT_READY;
    }
    read_quorum_check (sim, self, partitions);
    free (partitions);
    codec_clear (&load_rows_reply_schema, &rows);
    self->view.unsure = true;
}

/*  Writes a new store that lacks some records, or all rows too
 *  (actors/runtime/folder/store_replacement.h). */
static void s_salvage (sim_t *sim, node_t *self)
{
    bool rows = rng_below (&sim->rng_faults, 4) > 0;
    uint64_t lost_in = scenario_between (&sim->rng_faults, 2, 10);
    trace_say (&sim->trace, sim->now_us, "node%zu salvages its store%s", self->index + 1,
               rows ? "" : ", without its rows");
    inventory_t *before = inventory_new (sim, self);
    memory_store_clear_faults (self->store);
    (void) store_flush (self->store);
    codec_clear (&load_rows_reply_schema, &self->former);
    metadata_store_load (self->store, &self->former);
    s_rewrite ((rewrite_t){.to = self->store, .lost_in = lost_in, .rng = &sim->rng_faults},
               rows ? STORE_DATABASES : STORE_SLOTS);
    lost_disks_count (sim, self, &before, 0);
    if (rows)
        s_keep_rows (sim, self);
    else
        ownership_forget (sim, self);
    (void) store_commit (self->store);
    (void) store_flush (self->store);
    self->restored = self->unclean = self->has_copy_file = false;
}

static void s_strike_wipe (sim_t *sim, node_t *self)
{
    if (sim->plan.wipe_cuts_power && sim->plan.seeding == SEEDING_SAME)
        self = &sim->nodes[0];
    if (!disk_faults_may_lose (sim, self))
        return;
    if (sim->plan.wipe_cuts_power) {
        s_come_home (sim, self);
        return;
    }
    sim_node_kill (sim, self, FAULT_WIPE);
    if (sim->plan.salvages) {
        s_salvage (sim, self);
        return;
    }
    s_wipe (sim, self);
    if (s_may_found (sim, self))
        s_leave_alone (sim, self, FAULT_WIPE);
}

void disk_faults_put_aside (sim_t *sim, node_t *self, const effect_t *effect)
{
    const char *why = effect->text;
    trace_say (&sim->trace, sim->now_us, "node%zu puts its folder aside: %s", self->index + 1, why);
    sim->score.asides++;
    if (self->foreign)
        sim_fail (sim, "older-copy", "node%zu empties a copy to take a place", self->index + 1);
    if (!self->restored && !self->clone)
        sim_fail (sim, "identity", "node%zu puts a sound folder aside: %s", self->index + 1, why);
    bool restored = self->restored;
    sim_node_end (sim, self);
    memory_store_kill (self->store);
    if (self->clone)
        return;
    load_rows_reply_t former = {.mark = 0};
    if (metadata_store_load (self->store, &former) != STORE_OK)
        sim_fail (sim, "identity", "node%zu: nobody can read who was in its cluster",
                  self->index + 1);
    s_empty (sim, self, restored ? LOSS_AGAIN : 0, effect->cutoff_ms);
    former.outdated = true;
    self->former = former;
    sim_after (
        sim, scenario_between (&sim->rng_nodes, 1, 1000000),
        (action_t){.kind = ACTION_RESTART, .who = (uint32_t) self->index, .life = self->life});
}

/* ---- older copies ---- */

/*  Whether each other node knows the node's current process, so that none takes the copy for
 *  newer. */
static bool s_is_known (const sim_t *sim, const node_t *self)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (&sim->nodes[i] != self && (sim->nodes[i].view.cluster == 0 ||
                                       sim->nodes[i].view.nonces[self->index] != self->nonce))
            return false;
    return true;
}

static void s_take_copy (sim_t *sim, node_t *self, bool stopped)
{
    if (stopped)
        sim_node_kill (sim, self, FAULT_KILL);
    trace_say (&sim->trace, sim->now_us, "node%zu: its folder is copied", self->index + 1);
    self->copy = memory_store_backup (self->store);
    self->copy_life = self->life;
    self->copy_is_backup = !stopped;
}

/*  Whether the node's current process has told each other node that its store is ahead of the
 *  copy. */
static bool s_is_ahead (const sim_t *sim, const node_t *self)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        const gossip_t *other = sim->nodes[i].actors[ROLE_GOSSIP].core;
        if (&sim->nodes[i] != self &&
            (!other || failure_detector_watermark (&other->detector, self->view.node,
                                                   self->nonce) <= store_watermark (self->copy)))
            return false;
    }
    return true;
}

static bool s_any_restored (const sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].restored)
            return true;
    return false;
}

/*  Kills the other nodes, which so forget how far this one had come. One of them returns late. */
static void s_stop_others (sim_t *sim, const node_t *self)
{
    size_t count = sim->plan.nodes_count;
    size_t late = (self->index + 1 + rng_below (&sim->rng_faults, count - 1)) % count;
    for (node_t *node = sim->nodes; node < sim->nodes + count; node++) {
        if (node == self || !node->up)
            continue;
        sim_node_fall (sim, node, FAULT_KILL);
        store_destroy (&node->copy); /* the next one is of its next process */
        sim_after (
            sim,
            node->index == late ? scenario_between (&sim->rng_faults, ALONE_MIN_US, ALONE_MAX_US)
                                : 1,
            (action_t){.kind = ACTION_RESTART, .who = (uint32_t) node->index, .life = node->life});
    }
}

void disk_faults_restore (sim_t *sim, node_t *self)
{
    inventory_t *before = inventory_new (sim, self);
    memory_store_restore (self->store, self->copy);
    store_destroy (&self->copy);
    trace_say (&sim->trace, sim->now_us, "node%zu: its folder is the copy%s", self->index + 1,
               self->copy_life == self->life ? ", of the same life" : "");
    lost_disks_count (sim, self, &before, LOSS_UNNOTICED);
    ownership_forget (sim, self);
    self->restored = true;
    self->has_copy_file = self->copy_is_backup;
    self->alone_us = 0;
}

/*  Copies a folder, lets processes run on it, and then restores the copy. If the same process
 *  still runs, only its running peers can detect that. So this happens only while all other
 *  nodes keep running, unless the plan says `unnoticed`. */
static void s_strike_restore (sim_t *sim, node_t *self)
{
    bool heard = s_is_heard (sim);
    if (self->clone || !sim->observed.founded || self->view.cluster == 0 ||
        (heard && s_any_restored (sim)))
        return;
    if (!self->copy) {
        if (!self->lost && !self->unclean && !self->restored && !self->has_copy_file)
            s_take_copy (sim, self, !sim->plan.unnoticed && rng_below (&sim->rng_faults, 2));
        return;
    }
    bool same = self->copy_life == self->life;
    if (same && !sim->plan.unnoticed &&
        (!heard || !self->up || !s_is_ahead (sim, self) || rng_below (&sim->rng_faults, 4) == 0)) {
        sim_node_kill (sim, self, FAULT_KILL);
        return;
    }
    if (self->unclean || !disk_faults_may_lose (sim, self) || !s_is_known (sim, self))
        return;
    if (sim->plan.unnoticed)
        s_stop_others (sim, self);
    sim_node_kill (sim, self, FAULT_RESTORE);
    disk_faults_restore (sim, self);
    if (sim->plan.purges && exemptions_apply (sim, EXEMPT_SLOW_OLDER_COPY, self->clock_ms < 0))
        clocks_set (self, 0);
    if (sim->plan.purges && sim->plan.on[FAULT_PARTITION])
        s_leave_alone (sim, self, FAULT_RESTORE);
}

/* ---- two processes ---- */

static void s_strike_clone (sim_t *sim, node_t *self)
{
    node_t *twin = &sim->nodes[sim->plan.nodes_count];
    if (self->clone || twin->up || sim->healed || !sim->observed.founded || self->view.cluster == 0)
        return;
    trace_say (&sim->trace, sim->now_us, "node%zu: a second process starts on a copy of its folder",
               self->index + 1);
    sim_node_clone (sim, twin, self);
    ownership_forget (sim, twin);
    sim->score.faults[FAULT_CLONE]++;
    sim_after (
        sim, scenario_between (&sim->rng_faults, 1, 1000000),
        (action_t){.kind = ACTION_RESTART, .who = (uint32_t) twin->index, .life = twin->life});
    sim_after (sim, CLONE_US,
               (action_t){.kind = ACTION_PROOF, .life = sim->score.faults[FAULT_CLONE]});
}

void disk_faults_end_clone (sim_t *sim, uint64_t which)
{
    node_t *twin = &sim->nodes[sim->plan.nodes_count];
    if (which == sim->score.faults[FAULT_CLONE] && twin->clone && twin->up)
        sim_fail (sim, "identity", "after %" PRIu64 " s a second process of a node has not ended",
                  CLONE_US / 1000000);
}

void disk_faults_strike (sim_t *sim, node_t *node, fault_t fault)
{
    switch (fault) {
    case FAULT_WIPE: s_strike_wipe (sim, node); break;
    case FAULT_RESTORE: s_strike_restore (sim, node); break;
    case FAULT_CLONE: s_strike_clone (sim, node); break;
    case FAULT_DAMAGE: disk_damage_strike (sim, node); break;
    default: break;
    }
}

void disk_faults_check (sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].restored && !membership_renewed (sim))
            sim_fail (sim, "identity",
                      "node%zu runs on an older copy of its folder, and nobody has noticed", i + 1);
}
