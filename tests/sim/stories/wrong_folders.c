/*  wrong_folders.c - see wrong_folders.h. */
#include "wrong_folders.h"

#include <stdlib.h>
#include <string.h>

#include "actors/replica/metadata_store.h"
#include "messages/memory.h"
#include "simulator/checkers/slot_table.h"
#include "simulator/disk_faults.h"
#include "simulator/faults.h"
#include "simulator/settle.h"
#include "simulator/sim_node.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t BOOT_US = 3'000'000;   /* Machines start within this time. */
constexpr uint64_t WRONG_US = 15'000'000; /* They run on the wrong folders for this long. */
constexpr uint64_t NEWS_US = 10'000'000;  /* All members learn of a new process within this time. */

/*  A shelf keeps a member's own folder and settings while its machine runs on wrong ones. */
typedef struct {
    store_t *store;
    settings_t settings;
    char seed[SIM_NODES][LIMIT_ENDPOINT_BYTES + 1]; /* the seeds in the wrong settings */
} shelf_t;

static void s_boot (sim_t *sim, const node_t *node)
{
    sim_after (sim, scenario_magnitude (&sim->rng_faults, 1000, BOOT_US),
               (action_t){.kind = ACTION_RESTART, .who = (uint32_t) node->index});
}

/*  Stops the machine, and gives it `store`, which it then owns. NULL gives it an empty folder. */
static void s_shelve (sim_t *sim, shelf_t *shelves, node_t *node, store_t *store)
{
    sim_node_fall (sim, node, FAULT_KILL);
    shelves[node->index] = (shelf_t){.store = node->store, .settings = node->settings};
    node->store = store ? store : memory_store_new (node->settings.durability);
    node->foreign = true;
    codec_clear (&load_rows_reply_schema, &node->former);
}

static void s_swap (sim_t *sim, shelf_t *shelves, node_t *node, store_t *store)
{
    s_shelve (sim, shelves, node, store);
    s_boot (sim, node);
}

static void s_move (node_t *node)
{
    node->settings.gossip[strlen (node->settings.gossip) - 2] = '9';
}

static uint64_t s_cluster (const node_t *node)
{
    return node->actors[ROLE_GOSSIP].cluster;
}

/*  Lets the wrong folders run. None may end up in the cluster. */
static void s_watch (sim_t *sim, const char *checker, const char *folder)
{
    sim_pass (sim, sim->now_us + WRONG_US, false);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].foreign && s_cluster (&sim->nodes[i]) == sim->observed.cluster)
            sim_fail (sim, checker, "node%zu has become a member on %s", i + 1, folder);
}

static void s_put_back (sim_t *sim, const shelf_t *shelves)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        node_t *node = &sim->nodes[i];
        if (!node->foreign)
            continue;
        sim_node_end (sim, node);
        store_destroy (&node->store);
        codec_clear (&load_rows_reply_schema, &node->former);
        node->store = shelves[i].store;
        node->settings = shelves[i].settings;
        node->foreign = false;
        s_boot (sim, node);
    }
}

static void s_lose_all_owners (sim_t *sim, shelf_t *shelves)
{
    uint32_t partition = (uint32_t) rng_below (&sim->rng_faults, sim->plan.settings.partitions);
    for (uint8_t slot = 0; slot < sim->plan.settings.n; slot++) {
        node_t *node = &sim->nodes[slot_table_owner (sim, partition, slot)->index];
        s_swap (sim, shelves, node, NULL);
        if (rng_below (&sim->rng_faults, 2))
            metadata_store_load (shelves[node->index].store, &node->former);
    }
    s_watch (sim, "last-copy", "an empty folder, though no owner of a partition has its data");
}

static void s_lose_two_owners (sim_t *sim, shelf_t *shelves)
{
    if (sim->plan.settings.n != 3 || sim->plan.settings.w != 2)
        return;
    uint32_t partition = (uint32_t) rng_below (&sim->rng_faults, sim->plan.settings.partitions);
    node_t *wiped = &sim->nodes[slot_table_owner (sim, partition, 0)->index];
    node_t *unmounted = &sim->nodes[slot_table_owner (sim, partition, 1)->index];
    if (!disk_faults_may_lose (sim, wiped))
        return;
    s_shelve (sim, shelves, unmounted, NULL);
    sim_pass (sim, sim->now_us + NEWS_US, false);
    disk_faults_strike (sim, wiped, FAULT_WIPE);
    sim_pass (sim, sim->now_us + WRONG_US, false);
    if (s_cluster (wiped) != sim->observed.cluster)
        sim_fail (sim, "lost-quorum", "node%zu waits, though only its own disk is lost",
                  wiped->index + 1);
    s_boot (sim, unmounted);
    s_watch (sim, "lost-quorum", "an empty folder, though another owner is not rebuilt yet");
}

static void s_reuse_address (sim_t *sim, shelf_t *shelves)
{
    size_t index = (size_t) rng_below (&sim->rng_faults, sim->plan.nodes_count);
    node_t *heir = &sim->nodes[index], *founder = &sim->nodes[(index + 1) % sim->plan.nodes_count];
    s_swap (sim, shelves, founder, NULL);
    s_move (founder);
    founder->settings.seeds_count = 0;
    s_swap (sim, shelves, heir, NULL);
    heir->settings.seeds = shelves[index].seed;
    heir->settings.seeds_count = 1;
    memcpy (shelves[index].seed[0], founder->settings.gossip, sizeof founder->settings.gossip);
    s_watch (sim, "stranger", "a folder of another cluster");
    if (s_cluster (heir) == 0 || s_cluster (heir) != s_cluster (founder))
        sim_fail (sim, "stranger", "node%zu is not in the cluster of its seed", index + 1);
}

static void s_start_copy (sim_t *sim, shelf_t *shelves)
{
    node_t *node = &sim->nodes[rng_below (&sim->rng_faults, sim->plan.nodes_count)];
    sim_node_fall (sim, node, FAULT_KILL);
    store_t *copy = memory_store_backup (node->store);
    s_boot (sim, node);
    sim_pass (sim, sim->now_us + NEWS_US, false);
    s_swap (sim, shelves, node, copy);
    s_move (node);
    s_watch (sim, "older-copy", "an older copy at another address");
}

static void s_play (sim_t *sim)
{
    static void (*const acts[]) (sim_t *, shelf_t *) = {s_lose_all_owners, s_reuse_address,
                                                        s_start_copy, s_lose_two_owners};
    shelf_t *shelves = memory_new (sim->plan.nodes_count, sizeof *shelves);
    faults_pause (sim);
    for (size_t i = 0; i < sizeof acts / sizeof acts[0]; i++) {
        settle_await_peace (sim);
        if (sim->failed)
            break;
        acts[i](sim, shelves);
        s_put_back (sim, shelves);
    }
    free (shelves);
}

void wrong_folders_lend_all (sim_t *sim, void (*play) (sim_t *sim))
{
    shelf_t *shelves = memory_new (sim->plan.nodes_count, sizeof *shelves);
    for (node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++) {
        s_shelve (sim, shelves, node, NULL);
        node->settings.seeds = shelves[node->index].seed;
        node->settings.seeds_count = 0;
    }
    sim_pass (sim, sim->now_us + NEWS_US, false); /* Frames that are under way get lost. */
    play (sim);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        sim_node_end (sim, &sim->nodes[i]);
    sim_pass (sim, sim->now_us + NEWS_US, false);
    s_put_back (sim, shelves);
    free (shelves);
}

static const workload_t s_workload = {.name = "wrong-folders", .after_load = s_play};

/*  During the load, disks are lost one at a time, and no operator accepts a loss. */
bool wrong_folders_direct (scenario_t *plan)
{
    static const fault_t wires[] = {FAULT_LOSS, FAULT_DUPLICATE, FAULT_REORDER};
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x77726f6e67);
    scenario_drop_faults (plan);
    scenario_keep_three (plan);
    scenario_add (plan, &s_workload);
    plan->guards_last_copy = true;
    plan->reconfigs_count = 0;
    plan->nodes_count = plan->first_count = (uint32_t) scenario_between (&rng, 4, 6);
    plan->settings.n = (uint8_t) scenario_between (&rng, 1, 3);
    if (plan->settings.n == 1)
        plan->settings.r = plan->settings.w = 1;
    else
        scenario_set_fault (plan, FAULT_WIPE, 4000000, 2000000);
    for (size_t i = 0; i < sizeof wires / sizeof wires[0]; i++) {
        plan->on[wires[i]] = rng_below (&rng, 2);
        plan->rate[wires[i]] = plan->on[wires[i]] ? 20000 : 0;
    }
    plan->ops_count = plan->ops_given ? plan->ops_count : 100;
    scenario_pace (plan);
    return true;
}
