/*  chosen_writes.c - see chosen_writes.h. */
#include "chosen_writes.h"

#include "core/hash.h"
#include "core/key/paxos.h"
#include "core/vote_rule.h"
#include "messages/minmax.h"
#include "simulator/checkers/inventory.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/slot_table.h"
#include "simulator/checkers/voting.h"

/* Gossip has found a link that works again after this time. */
constexpr uint64_t MENDED_US = 10'000'000;

static uint32_t s_partition (const sim_t *sim, bytes_t name)
{
    return ring_partition (sim->plan.settings.partitions, hash_bytes (name));
}

/*  Returns true if no node can have taken a region for silent. */
static bool s_is_faultless (const sim_t *sim)
{
    for (int fault = 0; fault < FAULT_COUNT; fault++)
        if (sim->score.faults[fault] > 0)
            return false;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            if (sim->links[i][k].dead_until_us > 0)
                return false;
    return true;
}

/* ---- chosen writes ---- */

/*  Returns true if the slot's owner would vote, and has not even a proposal of the revision. */
static bool s_lacks (sim_t *sim, const slot_t *row, bytes_t name, uint64_t revision)
{
    const node_t *owner = slot_table_node (sim, row->owner);
    if (owner == NULL || owner->standing == STANDING_DEAD ||
        (owner->lost &&
         (sim->plan.on[FAULT_DAMAGE] || row->version < sim->renewed[slot_table_place (sim, row)])))
        return false;
    object_t object, base;
    inventory_load (sim, owner->store, name, INVENTORY_OWN, &object);
    paxos_base (&object, &base);
    bool lacks = revisions_last (base.revisions) < revision;
    object_clear (&base);
    object_clear (&object);
    return lacks;
}

static void s_check_key (sim_t *sim, unsigned key, uint64_t reported)
{
    char text[32];
    bytes_t name = names_lock (key, text, sizeof text);
    true_partition_t truth;
    voting_look (sim, s_partition (sim, name), &truth);
    unsigned lacking = 0;
    for (uint8_t slot = 0; slot < truth.view.count; slot++)
        lacking |= (unsigned) s_lacks (sim, &truth.rows[slot], name, reported) << slot;
    vote_rule_t rule = vote_rule (&truth.view, 0);
    if (vote_rule_decides (&rule, lacking))
        sim_fail (sim, "chosen-kept",
                  "the slots %#x lack a chosen write of lock-%u, and are a quorum", lacking, key);
    if (sim->plan.plot == PLOT_CUTS && vote_rule_agreed (&rule, lacking) != 0 &&
        s_is_faultless (sim))
        sim_fail (sim, "all-regions", "the slots %#x lack a chosen write of lock-%u", lacking, key);
}

void chosen_writes_check (sim_t *sim, const lock_history_t *locks)
{
    if (sim->plan.regions_count == 0)
        return;
    for (unsigned key = 0; key < locks->used; key++) {
        const lock_key_t *lock = &locks->keys[key];
        if (lock->reported > 0 && lock->purged == 0 && !lock->forfeit)
            s_check_key (sim, key, lock->reported);
    }
}

bool chosen_writes_may_lose (sim_t *sim, unsigned nodes)
{
    if (sim->plan.regions_count == 0 || s_is_faultless (sim))
        return false;
    const node_t *victim = &sim->nodes[__builtin_ctz (nodes)];
    for (uint32_t partition = 0; partition < sim->plan.settings.partitions; partition++) {
        true_partition_t truth;
        voting_look (sim, partition, &truth);
        voters_t record = voters_of (truth.rows, truth.view.count);
        bool alone =
            voters_are_unsettled (record) ||
            (voters_count (record) == 1 && record.regions[0] == membership_region (victim));
        for (const slot_t *row = truth.rows; row < truth.rows + truth.view.count; row++) {
            const node_t *owner = slot_table_node (sim, row->owner);
            alone &= owner == NULL || owner->region != victim->region ||
                     row_stage (row) != STAGE_OPEN || (nodes >> owner->index & 1);
        }
        if (alone)
            return true;
    }
    return false;
}

unsigned chosen_writes_vacated (const sim_t *sim, uint64_t since_us)
{
    unsigned nodes = 0;
    for (size_t place = 0; place < slot_table_places (sim); place++) {
        const slot_t *row = &sim->observed.now[place];
        for (size_t i = 0; row_serves (row) && i < sim->plan.nodes_count; i++)
            if (sim->observed.nodes[i] == row->owner &&
                sim->nodes[i].standing == STANDING_REMOVED && sim->nodes[i].lost_us > since_us)
                nodes |= 1u << i;
    }
    return nodes;
}

/* ---- progress ---- */

void chosen_writes_unavailable (sim_t *sim, const node_t *node, unsigned key, uint64_t sent_us)
{
    if (sim->plan.plot != PLOT_CUTS)
        return;
    unsigned reached = (1u << sim->plan.regions_count) - 1;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        uint64_t there_us = sim->links[node->index][i].dead_until_us;
        uint64_t back_us = sim->links[i][node->index].dead_until_us;
        if (there_us + back_us > 0 && MAX_OF (there_us, back_us) + MENDED_US > sent_us)
            reached &= ~(1u << sim->nodes[i].region);
    }
    char text[32];
    true_partition_t truth;
    voting_look (sim, s_partition (sim, names_lock (key, text, sizeof text)), &truth);
    uint32_t deciding = voters_of (truth.rows, truth.view.count).regions[0];
    bool suffices = __builtin_popcount (reached) >= 2;
    for (size_t i = 0; i < 2 && sim->plan.regions_count == 2; i++)
        suffices |= (reached >> i & 1) && membership_region (&sim->nodes[i]) == deciding;
    if (suffices)
        sim_fail (sim, "outlives", "node%zu reaches the regions %#x, and cannot decide lock-%u",
                  node->index + 1, reached, key);
}
