/*  split_brain.c - see split_brain.h. */
#include "split_brain.h"

#include <string.h>

#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/membership.h"
#include "random_clients.h"
#include "actors/replica/metadata_store.h"
#include "core/ring.h"
#include "simulator/checkers/lost_disks.h"
#include "simulator/checkers/slot_rows.h"

#define LATE_US 8000000u /* the longest delay between the two operators */

static bool s_side (const sim_t *sim, size_t node)
{
    return sim->operator.split_brain.side >> sim->nodes[node].first & 1;
}

/*  Cuts the links between the sides until `until_us`. */
static void s_cut (sim_t *sim, uint64_t until_us)
{
    for (size_t i = 0; i < sim->plan.first_count; i++)
        for (size_t k = 0; k < sim->plan.first_count; k++)
            if (s_side (sim, i) != s_side (sim, k))
                sim->links[i][k].dead_until_us = until_us;
    sim->changed_us = sim->now_us;
}

/*  Replaces each seed on the other side by the node itself. */
static void s_part_seeds (sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.first_count; i++)
        for (size_t k = 0; k < sim->plan.first_count; k++)
            for (size_t s = 0; s < sim->nodes[i].settings.seeds_count; s++)
                if (s_side (sim, i) != s_side (sim, k) &&
                    strcmp (sim->nodes[i].seeds[s], sim->nodes[k].settings.gossip) == 0)
                    memcpy (sim->nodes[i].seeds[s], sim->nodes[i].settings.gossip,
                            sizeof sim->nodes[i].seeds[s]);
}

void split_brain_begin (sim_t *sim)
{
    split_brain_t *split_brain = &sim->operator.split_brain;
    rng_t *rng = &sim->operator.rng;
    unsigned count = sim->plan.first_count - sim->plan.shards_count, all = (1u << count) - 1;
    do
        split_brain->side = (unsigned) scenario_between (rng, 1, all - 1);
    while (__builtin_popcount (split_brain->side) < 2 ||
           __builtin_popcount (all & ~split_brain->side) < 2);
    /* Each side has at least one victim. */
    split_brain->victims = (unsigned) rng_below (rng, all + 1) |
                           1u << __builtin_ctz (split_brain->side) |
                           1u << __builtin_ctz (all & ~split_brain->side);
    for (int i = 0; i < 2; i++)
        split_brain->from_us[i] = sim->now_us + rng_below (rng, LATE_US);
    s_cut (sim, UINT64_MAX);
    if (rng_below (rng, 2))
        s_part_seeds (sim);
}

/*  Whether the node's disk says that the victim is removed. */
static bool s_has_noted (const sim_t *sim, size_t node, size_t victim)
{
    load_rows_reply_t table = {0};
    bool noted = false;
    metadata_store_load (sim->nodes[node].store, &table);
    for (size_t i = 0; i < table.members.count; i++)
        noted = noted || (table.members.items[i].node == sim->observed.nodes[victim] &&
                          table.members.items[i].state == MEMBER_REMOVED);
    codec_clear (&load_rows_reply_schema, &table);
    return noted;
}

/*  Whether a node on the other side does not know yet that the victim is removed. */
static bool s_is_open (const sim_t *sim, size_t victim)
{
    for (size_t i = 0; i < sim->plan.first_count; i++)
        if (s_side (sim, i) != s_side (sim, victim) && !s_has_noted (sim, i, victim))
            return sim->operator.split_brain.victims >> sim->nodes[victim].first & 1;
    return false;
}

void split_brain_send_commands (sim_t *sim)
{
    split_brain_t *split_brain = &sim->operator.split_brain;
    request_spec_t spec = {
        .client = sim->plan.clients_count + 1, .op = OP_REMOVE, .change = NO_CHANGE};
    for (size_t i = 0; i < sim->plan.first_count && !split_brain->reconnected; i++) {
        const node_t *to;
        if (!s_is_open (sim, i) || sim->now_us < split_brain->from_us[s_side (sim, i)])
            continue;
        do
            to = membership_draw (sim, &sim->operator.rng);
        while (s_side (sim, to->index) == s_side (sim, i));
        spec.member = sim->nodes[i].settings.name;
        random_clients_send (sim, &spec, to);
    }
}

static void s_check_sides (sim_t *sim)
{
    unsigned gone[2] = {0};
    for (size_t i = 0; i < sim->plan.first_count; i++)
        gone[s_side (sim, i)] += !membership_has (&sim->nodes[i]);
    if (gone[0] > 0 && gone[1] > 0)
        sim_fail (sim, "one-side",
                  "two operators removed members of each other's side, and %u of one and %u of the "
                  "other had to go",
                  gone[0], gone[1]);
}

bool split_brain_is_over (sim_t *sim)
{
    split_brain_t *split_brain = &sim->operator.split_brain;
    if (!split_brain->reconnected) {
        for (size_t i = 0; i < sim->plan.first_count && !sim->healed; i++)
            if (s_is_open (sim, i))
                return false;
        s_cut (sim, 0);
        split_brain->reconnected = true;
        return false;
    }
    if (!membership_complete (sim))
        return false;
    split_brain->agreed = true;
    slot_rows_agree (sim, membership_first (sim)->view.slots);
    lost_disks_reunite (sim);
    s_check_sides (sim);
    return true;
}

void split_brain_halted (sim_t *sim, node_t *node)
{
    if (sim->plan.split_brain && (sim->operator.split_brain.reconnected || sim->healed))
        node->standing = STANDING_REMOVED;
}

bool split_brain_silences (const sim_t *sim, const char *checker)
{
    /* While there are two sides, the rows and counts that these checkers use are ambiguous. */
    static const char *const contested[] = {
        "one-owner",         "row-writer", "left",      "retired",         "fence",
        "unmoved",           "hint-kept",  "identity",  "slot-forgets",    "dual",
        "rebuilt-too-early", "stale-read", "not-found", "no-double-count", "durable"};
    bool silent = false;
    for (size_t i = 0; i < sizeof contested / sizeof *contested; i++)
        silent = silent || strcmp (checker, contested[i]) == 0;
    return silent && exemptions_apply (sim, EXEMPT_SPLIT_BRAIN,
                                       split_brain_lasts (&sim->operator.split_brain));
}
