/*  machine_story.c - see machine_story.h. */
#include "machine_story.h"

#include <stdio.h>

#include "scene.h"
#include "shard_draw.h"
#include "simulator/checkers/one_machine.h"
#include "simulator/clocks.h"
#include "tests/sim/workloads/scenario_changes.h"

#define REPLICAS 3u
#define NODES_COUNT 8u
constexpr uint64_t DOWN_S = 15; /* Gossip has found a node down after this time. */
constexpr uint64_t AHEAD_MS = 7'200'000;

static void s_move (sim_t *sim, node_t *node, const char *machine)
{
    snprintf (node->settings.machine, sizeof node->settings.machine, "%s", machine);
    scene_restart (sim, node);
}

static void s_cut_others (sim_t *sim, const node_t *kept, bool cut)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (!one_machine_has_both (kept, &sim->nodes[i]))
            scene_cut (sim, &sim->nodes[i], cut);
}

/*  Two owners turn out to share a machine. After `spread` one of them is a fallback. */
static void s_play_spread (sim_t *sim)
{
    node_t *one = scene_owner (sim, 0), *other = scene_owner (sim, 1);
    scene_ask (sim, one, OP_PUT, scene_value ("old"));
    s_move (sim, one, "shared");
    s_move (sim, other, "shared");
    scene_pass (sim, DOWN_S);
    scene_reach (sim, one_machine_is_crowded (sim, 0),
                 "a cluster with data waits for its operator");
    scene_ask (sim, scene_owner (sim, 2), OP_SPREAD, (request_t){0});
    scene_pass (sim, 2 * DOWN_S);
    if (one_machine_is_crowded (sim, 0))
        sim_fail (sim, "one-machine", "`spread` leaves two replicas on one machine");
    s_cut_others (sim, one, true);
    for (unsigned i = 0; i < 2 && !sim->failed; i++) { /* before and after gossip has noticed */
        if (scene_wait (sim, scene_send (sim, one, OP_PUT, scene_value ("new")))->status ==
            STATUS_OK)
            sim_fail (sim, "one-machine", "a put with w=2 is answered ok by one machine");
        scene_pass (sim, DOWN_S);
    }
    s_cut_others (sim, one, false);
    scene_pass (sim, DOWN_S);
    scene_reach (sim, scene_shows (scene_get (sim, one), "old"), "the value has moved");
}

/*  Members join until there are NODES_COUNT. With plain nodes, some may go instead. */
static void s_reconfigure (scenario_t *plan, rng_t *rng)
{
    bool departs = !plan->sharded && rng_below (rng, 3) == 0;
    plan->nodes_count = plan->first_count;
    plan->reconfigs_count = 0;
    for (; plan->nodes_count < NODES_COUNT; plan->nodes_count++)
        plan->reconfigs[plan->reconfigs_count++] =
            (reconfig_t){.kind = RECONFIG_JOIN, .after_us = scenario_between (rng, 1, 3000000)};
    if (departs)
        plan->reconfigs[plan->reconfigs_count++] =
            (reconfig_t){.kind = rng_below (rng, 2) ? RECONFIG_LEAVE : RECONFIG_REMOVE,
                         .after_us = scenario_between (rng, 1, 3000000)};
}

bool machine_story_direct (scenario_t *plan)
{
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x6d616368696e65);
    if (plan->seed % 4 == 0) {
        scene_plan (plan, 4, REPLICAS, s_play_spread);
        plan->zones_count = 1;
        plan->machines_count = 4;
        return true;
    }
    if (plan->purges)
        return false;
    plan->settings.n = REPLICAS;
    plan->settings.r = plan->settings.w = 2;
    plan->machines_count = (uint32_t) scenario_between (&rng, 3, 4);
    plan->sharded = rng_below (&rng, 2);
    plan->first_count =
        plan->sharded ? plan->machines_count : (uint32_t) scenario_between (&rng, 5, 7);
    plan->settings.durability = DURABILITY_BATCH;
    s_reconfigure (plan, &rng);
    scenario_pace (plan);
    scenario_set_fault (plan, FAULT_POWER, 4000000, 6000000);
    scenario_set_fault (plan, FAULT_WIPE, 10000000, 1000000);
    return true;
}

/* ---- the story `shards` ---- */

/*  No shard of a machine that is cut off has a quorum, before or after gossip has noticed. */
static void s_play_cut (sim_t *sim)
{
    node_t *first = &sim->nodes[0],
           *shard = &sim->nodes[sim->plan.first_count - sim->plan.shards_count];
    scene_pass (sim, DOWN_S);
    scene_ask (sim, first, OP_PUT, scene_value ("old"));
    s_cut_others (sim, first, true);
    for (unsigned i = 0; i < 4 && !sim->failed; i++) {
        const node_t *asked = i % 2 ? shard : first;
        if (scene_wait (sim, scene_send (sim, asked, OP_GET, (request_t){0}))->status == STATUS_OK)
            sim_fail (sim, "one-machine", "a get with r=2 is answered ok by one machine");
        if (scene_wait (sim, scene_send (sim, asked, OP_PUT, scene_value ("new")))->status ==
            STATUS_OK)
            sim_fail (sim, "one-machine", "a put with w=2 is answered ok by one machine");
        scene_pass (sim, i == 1 ? DOWN_S : 0);
    }
    s_cut_others (sim, first, false);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, shard, OP_PUT, scene_value ("mended"));
}

/*  One wrong clock among three moves the time of no member. */
static void s_play_clock (sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        clocks_set (&sim->nodes[i],
                    one_machine_has_both (&sim->nodes[0], &sim->nodes[i]) ? AHEAD_MS : 0);
    scene_pass (sim, DOWN_S);
    uint64_t limit_ms = clocks_now_ms (sim, &sim->nodes[1]) + AHEAD_MS / 2;
    for (size_t i = 0; i < sim->plan.nodes_count && !sim->failed; i++)
        if (clocks_used_ms (sim, &sim->nodes[i], ROLE_COORDINATOR) > limit_ms ||
            clocks_used_ms (sim, &sim->nodes[i], ROLE_REPLICA) > limit_ms)
            sim_fail (sim, "one-machine", "node%zu follows the wrong clock of one machine", i + 1);
    scene_set_clocks (sim, 0);
    scene_pass (sim, DOWN_S);
}

bool machine_story_direct_shards (scenario_t *plan)
{
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x736861726473);
    bool clock = plan->seed % 3 == 0;
    uint32_t machines = plan->seed % 3 == 1 ? REPLICAS - 1 : REPLICAS;
    uint32_t shards = (uint32_t) scenario_between (&rng, 2, 4);
    scene_plan (plan, machines, REPLICAS, clock ? s_play_clock : s_play_cut);
    plan->zones_count = 1;
    uint32_t hosts = clock ? 1 : (uint32_t) scenario_between (&rng, 1, machines);
    for (uint32_t i = 0; i < shards; i++)
        shard_draw_add (plan, i % hosts);
    return true;
}
