/*  split_brain.c - see split_brain.h. */
#include "split_brain.h"

#include <string.h>

#include "actors/replica/metadata_store.h"
#include "core/ring.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/lost_disks.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/slot_rows.h"
#include "simulator/operator.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t LATE_US = 8'000'000; /* the longest delay between the two operators */

typedef struct {
    unsigned side;       /* the nodes of one side, as bits */
    unsigned victims;    /* the nodes that the other side's operator removes, as bits */
    uint64_t from_us[2]; /* when the removals begin, by the victims' side */
    bool reconnected;    /* The sides reach each other again. */
} split_brain_t;

static const workload_t s_workload;

static split_brain_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

static bool s_side (const sim_t *sim, size_t node)
{
    return s_self (sim)->side >> sim->nodes[node].first & 1;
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

/*  Splits the nodes into two sides. */
static bool s_begin (sim_t *sim, operator_command_t *)
{
    split_brain_t *split_brain = s_self (sim);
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
    sim->sides = SIDES_DIVIDED;
    s_cut (sim, UINT64_MAX);
    if (rng_below (rng, 2))
        s_part_seeds (sim);
    return true;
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
            return s_self (sim)->victims >> sim->nodes[victim].first & 1;
    return false;
}

/*  Each operator asks a member of its side to remove the victims that are still members. */
static uint64_t s_send (sim_t *sim, operator_command_t *)
{
    split_brain_t *split_brain = s_self (sim);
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
    return 0;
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

/*  Whether all nodes agree on the members. The sides meet when both operators are done. */
static bool s_is_over (sim_t *sim, const operator_command_t *)
{
    split_brain_t *split_brain = s_self (sim);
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
    sim->sides = SIDES_REUNITED;
    slot_rows_agree (sim, membership_first (sim)->view.slots);
    lost_disks_reunite (sim);
    s_check_sides (sim);
    return true;
}

/*  After the sides have met, a halt means that the node was removed. */
static void s_halted (sim_t *sim, node_t *node)
{
    if (s_self (sim)->reconnected || sim->healed)
        node->standing = STANDING_REMOVED;
}

static bool s_silences (const sim_t *sim, const char *checker)
{
    /* While there are two sides, the rows and counts that these checkers use are ambiguous. */
    static const char *const contested[] = {
        "one-owner",         "row-writer", "left",      "retired",         "fence",
        "unmoved",           "hint-kept",  "identity",  "slot-forgets",    "dual",
        "rebuilt-too-early", "stale-read", "not-found", "no-double-count", "durable"};
    bool silent = false;
    for (size_t i = 0; i < sizeof contested / sizeof *contested; i++)
        silent = silent || strcmp (checker, contested[i]) == 0;
    return silent && exemptions_apply (sim, EXEMPT_SPLIT_BRAIN, sim->sides == SIDES_DIVIDED);
}

static void s_create (sim_t *sim)
{
    workload_open (sim, &s_workload, sizeof (split_brain_t));
}

static const operator_script_t s_script = {
    .begin = s_begin,
    .is_over = s_is_over,
    .send = s_send,
    .disrupts = true,
};

static const workload_t s_workload = {
    .name = "split-brain",
    .create = s_create,
    .halted = s_halted,
    .silences = s_silences,
};

bool split_brain_direct (scenario_t *plan)
{
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x66657564);
    scenario_add (plan, &s_workload);
    scenario_drop_faults (plan);
    plan->nodes_count = plan->first_count = (uint32_t) scenario_between (&rng, 4, 6);
    plan->zones_count = rng_below (&rng, 3) ? 1 : 7;
    plan->reconfigs[0] = (reconfig_t){
        .kind = RECONFIG_REMOVE, .alive = true, .after_us = 10000000, .script = &s_script};
    plan->reconfigs_count = 1;
    plan->keys_count = rng_below (&rng, 2) ? 5 : 20;
    scenario_keep_three (plan);
    plan->settings.policy = POLICY_SIBLINGS;
    return true;
}

bool split_brain_is_in (const scenario_t *plan)
{
    return scenario_has (plan, &s_workload);
}
