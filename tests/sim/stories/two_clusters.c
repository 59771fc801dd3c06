/*  two_clusters.c - see two_clusters.h. */
#include "two_clusters.h"

#include <stdio.h>
#include <string.h>

#include "scene.h"
#include "simulator/checkers/hooks.h"
#include "simulator/network.h"
#include "simulator/sim_node.h"
#include "tests/sim/checkers/foundings.h"
#include "tests/sim/gateways/gateways.h"
#include "wrong_folders.h"

#define PRODUCTION_COUNT 3u
#define STAGING 3u /* the index of its first node */
/* Reports have begun or ended after this time, and slots are rebuilt. */
constexpr uint64_t SETTLE_S = 15;

/*  Checks a founding, and tells a founder that its seed is connected, as the transport does. Other
 *  stories have no seed that is connected and cannot answer. */
static void s_follow_founder (sim_t *sim, node_t *self, const node_t *to, const effect_t *effect)
{
    const message_t *sent = effect->message;
    foundings_sent (sim, self, sent);
    if (sent->type != MESSAGE_greet || !sent->greet.hello.founding || !to->up)
        return;
    message_t *report = message_new (MESSAGE_seed_connected);
    report->seed_connected.seed = sent->greet.seed;
    sim_node_post (sim, self, ROLE_GOSSIP, ROLE_GOSSIP, &report);
}

static const hooks_t s_hooks = {.foreign_sent = s_follow_founder};

static uint64_t s_draw (sim_t *sim, uint64_t count)
{
    return rng_below (&sim->rng_faults, count);
}

static void s_add_seed (const sim_t *sim, node_t *node, size_t seed)
{
    char *text = node->settings.seeds[node->settings.seeds_count++];
    if (sim->plan.seed % 2 == 0)
        snprintf (text, LIMIT_ENDPOINT_BYTES, NETWORK_ALIAS, seed + 1);
    else
        memcpy (text, sim->nodes[seed].settings.gossip, LIMIT_ENDPOINT_BYTES + 1);
}

static void s_start_within (sim_t *sim, size_t index, uint64_t seconds)
{
    sim_after (sim, s_draw (sim, seconds * 1000000),
               (action_t){.kind = ACTION_RESTART, .who = (uint32_t) index});
}

static void s_lose_disk (sim_t *sim, node_t *node)
{
    sim_node_fall (sim, node, FAULT_KILL);
    memory_store_wipe (node->store);
}

static bool s_together (const sim_t *sim, size_t one, size_t other)
{
    uint64_t cluster = sim->nodes[one].actors[ROLE_GOSSIP].cluster;
    return cluster != 0 && cluster == sim->nodes[other].actors[ROLE_GOSSIP].cluster;
}

static void s_check_reports (sim_t *sim)
{
    scene_pass (sim, SETTLE_S);
    for (unsigned i = 0; i < 5; i++) {
        foundings_check_reports (sim);
        scene_pass (sim, 1);
    }
}

static void s_await_production (sim_t *sim)
{
    SCENE_AWAIT (sim, 60, s_together (sim, 0, 1) && s_together (sim, 0, 2),
                 "production is one cluster");
    s_check_reports (sim);
}

static void s_check_value (sim_t *sim)
{
    const get_reply_t *reply = scene_ask (sim, sim->nodes, OP_GET, (request_t){0});
    if (!scene_shows (reply, "order") || scene_shows (reply, "trial"))
        sim_fail (sim, "lost-write", "production does not show exactly its own value");
}

/* ---- the acts ---- */

static void s_found_staging (sim_t *sim)
{
    node_t *node = &sim->nodes[STAGING];
    if (s_draw (sim, 4) == 0)
        snprintf (node->settings.cluster, sizeof node->settings.cluster, "staging");
    s_add_seed (sim, node, STAGING);
    s_add_seed (sim, node, 1);
    scene_start (sim, node);
    scene_ask (sim, node, OP_PUT, scene_alone (scene_value ("trial")));
}

static void s_found_production (sim_t *sim)
{
    for (size_t i = 0; i < PRODUCTION_COUNT; i++) {
        for (size_t seed = 0; seed < PRODUCTION_COUNT; seed++)
            s_add_seed (sim, &sim->nodes[i], seed);
        sim->nodes[i].settings.bootstrap = BOOTSTRAP_ALL_SEEDS;
        s_start_within (sim, i, 12);
    }
    s_await_production (sim);
    scene_ask (sim, sim->nodes, OP_PUT, scene_value ("order"));
    scene_pass (sim, 2);
}

/*  The first seed returns empty, with `timeout`, while its name is stale. Seeds that answer by that
 *  name accept its connection and stay silent, so the name must recover in time. */
static void s_replace_founder (sim_t *sim)
{
    node_t *node = sim->nodes;
    bool silent = s_draw (sim, 2);
    s_lose_disk (sim, node);
    sim->nodes[1].answers_by_name = sim->nodes[2].answers_by_name = silent;
    node->settings.bootstrap = BOOTSTRAP_TIMEOUT;
    node->stale = true;
    node->stale_target = s_draw (sim, 2) ? &sim->nodes[STAGING] : NULL;
    s_start_within (sim, 0, 5);
    scene_pass (sim, 10 + s_draw (sim, silent ? 60 : 150));
    node->stale = sim->nodes[1].answers_by_name = sim->nodes[2].answers_by_name = false;
    s_await_production (sim);
    s_check_value (sim);
}

/*  All restart, and two are empty. The one with the data comes last, and one of the others may have
 *  its former address. */
static void s_replace_two (sim_t *sim)
{
    size_t empty = 1 + s_draw (sim, 2);
    node_t *keeper = &sim->nodes[PRODUCTION_COUNT - empty];
    node_t *const targets[] = {NULL, sim->nodes, &sim->nodes[empty]};
    sim_node_fall (sim, keeper, FAULT_KILL);
    s_lose_disk (sim, sim->nodes);
    s_lose_disk (sim, &sim->nodes[empty]);
    scene_pass (sim, 5);
    sim->nodes[0].settings.bootstrap = BOOTSTRAP_ALL_SEEDS;
    keeper->stale = true;
    keeper->stale_target = targets[s_draw (sim, 3)];
    s_start_within (sim, 0, 3);
    s_start_within (sim, empty, 3);
    scene_pass (sim, 8 + s_draw (sim, 20));
    s_start_within (sim, keeper->index, 5);
    scene_pass (sim, s_draw (sim, 10));
    keeper->stale = false;
    s_await_production (sim);
    s_check_value (sim);
}

/*  A machine of production goes to staging, and its member is removed only later. */
static void s_reuse_address (sim_t *sim)
{
    node_t *node = &sim->nodes[2];
    s_lose_disk (sim, node);
    scene_pass (sim, 5);
    memcpy (node->settings.cluster, sim->nodes[STAGING].settings.cluster,
            sizeof node->settings.cluster);
    node->settings.seeds_count = 0;
    s_add_seed (sim, node, STAGING);
    s_start_within (sim, node->index, 5);
    SCENE_AWAIT (sim, 30, s_together (sim, node->index, STAGING), "staging has the address");
    s_check_reports (sim);
    request_t removal = {0};
    GIVE_ADMIN (&removal, node, bytes_text (node->settings.name));
    scene_ask (sim, sim->nodes, OP_REMOVE, scene_patient (removal));
    s_check_reports (sim);
    s_check_value (sim);
}

/* ---- gateways ---- */

/*  The gateways' given addresses: the one that will be reused, with a member's; that one alone; one
 *  address of each cluster. */
enum { GATEWAY_OF_TWO, GATEWAY_OF_ONE, GATEWAY_OF_BOTH, GATEWAYS_COUNT };

static void s_ignore (sim_t *sim, const gateway_news_t *news)
{
    (void) sim;
    (void) news;
}

/*  Each second, a new client of each gateway reads a key. */
static void s_read_for (sim_t *sim, unsigned seconds)
{
    for (unsigned second = 0; second < seconds && !sim->failed; second++) {
        for (uint32_t i = 0; i < GATEWAYS_COUNT; i++)
            gateways_send (sim, i, (uint32_t) (sim->now_us / 1000000), "GET cart");
        scene_pass (sim, 1);
    }
}

static void s_expect_cluster (sim_t *sim, uint32_t gateway, size_t node)
{
    if (gateways_of (sim)->items[gateway].served.cluster !=
        sim->nodes[node].actors[ROLE_GOSSIP].cluster)
        sim_fail (sim, "right-cluster", "gateway%u does not use the cluster of node%zu",
                  gateway + 1, node + 1);
}

static void s_start_gateways (sim_t *sim)
{
    const uint32_t given[] = {1u << 2 | 1u << s_draw (sim, 2), 1u << 2, 1u << 1 | 1u << STAGING};
    gateways_start_given (sim, GATEWAYS_COUNT, given, "", s_ignore);
    s_read_for (sim, 3 + (unsigned) s_draw (sim, 20));
    s_expect_cluster (sim, GATEWAY_OF_TWO, 0);
    s_expect_cluster (sim, GATEWAY_OF_ONE, 0);
}

/*  Staging has a given address now. Production then stops for a while, and comes back. */
static void s_interrupt_production (sim_t *sim)
{
    s_read_for (sim, 10);
    sim_node_fall (sim, &sim->nodes[0], FAULT_KILL);
    s_read_for (sim, (unsigned) s_draw (sim, 10));
    sim_node_fall (sim, &sim->nodes[1], FAULT_KILL);
    s_read_for (sim, 45);
    s_expect_cluster (sim, GATEWAY_OF_ONE, STAGING);
    s_start_within (sim, 0, 5);
    s_start_within (sim, 1, 5);
    s_read_for (sim, 20);
    s_expect_cluster (sim, GATEWAY_OF_TWO, 0);
}

/*  All nodes stop, and production is restored at the reused address. Then its old machines boot,
 *  and the restored node stops for a while. */
static void s_restore_production (sim_t *sim)
{
    node_t *node = &sim->nodes[2];
    for (size_t i = 0; i <= STAGING; i++)
        sim_node_fall (sim, &sim->nodes[i], FAULT_KILL);
    memory_store_wipe (node->store);
    memcpy (node->settings.cluster, sim->nodes[0].settings.cluster, sizeof node->settings.cluster);
    node->settings.seeds_count = 0;
    s_add_seed (sim, node, node->index);
    s_start_within (sim, node->index, 5);
    s_read_for (sim, 55);
    s_expect_cluster (sim, GATEWAY_OF_TWO, node->index);
    s_start_within (sim, 0, 5);
    s_start_within (sim, 1, 5);
    s_read_for (sim, 15);
    sim_node_fall (sim, node, FAULT_KILL);
    s_read_for (sim, 45);
    s_start_within (sim, node->index, 5);
    s_read_for (sim, 10);
    s_expect_cluster (sim, GATEWAY_OF_TWO, node->index);
}

static void s_play_acts (sim_t *sim)
{
    static void (*const acts[]) (sim_t *) = {
        s_found_staging,  s_found_production, s_replace_founder,      s_replace_two,
        s_start_gateways, s_reuse_address,    s_interrupt_production, s_restore_production};
    for (size_t i = 0; i < sizeof acts / sizeof *acts && !sim->failed; i++)
        acts[i](sim);
    gateways_stop (sim);
}

static void s_play (sim_t *sim)
{
    hooks_add (sim, &s_hooks, 0);
    wrong_folders_lend_all (sim, s_play_acts);
}

bool two_clusters_direct (scenario_t *plan)
{
    scene_plan (plan, PRODUCTION_COUNT + 1, PRODUCTION_COUNT, s_play);
    return true;
}

/* ---- a cluster that begins with `create` ---- */

#define BOOTS_COUNT 4u

static void s_watch (sim_t *sim, uint64_t seconds, uint64_t created)
{
    for (uint64_t second = 0; second <= seconds && !sim->failed; second++) {
        scene_pass (sim, 1);
        foundings_check_created (sim, created);
    }
}

/*  Works as `cartwheel create`. */
static status_t s_order (sim_t *sim, const node_t *node)
{
    status_t status = STATUS_UNAVAILABLE;
    for (unsigned tries = 0; status == STATUS_UNAVAILABLE && tries < 30; tries++) {
        status = scene_wait (sim, scene_send (sim, node, OP_CREATE, (request_t){0}))->status;
        scene_pass (sim, 1);
    }
    return status;
}

static uint64_t s_create (sim_t *sim, bool all_are_seeds)
{
    for (size_t i = 0; i < PRODUCTION_COUNT; i++) {
        for (size_t seed = 0; seed < (all_are_seeds ? PRODUCTION_COUNT : i > 0); seed++)
            s_add_seed (sim, &sim->nodes[i], seed);
        sim->nodes[i].settings.bootstrap = BOOTSTRAP_MANUAL;
        s_start_within (sim, i, 12);
    }
    s_watch (sim, 15 + s_draw (sim, 30), 0);
    s_order (sim, &sim->nodes[1 + s_draw (sim, 2)]);
    s_watch (sim, 1, 0);
    scene_reach (sim, s_order (sim, sim->nodes) == STATUS_OK, "the first node obeys `create`");
    s_await_production (sim);
    scene_ask (sim, sim->nodes, OP_PUT, scene_value ("order"));
    scene_pass (sim, 2);
    return sim->nodes[0].actors[ROLE_GOSSIP].cluster;
}

/*  All machines fall, and one or more keep their data. Those with empty folders boot first. */
static void s_boot_again (sim_t *sim, uint64_t created, bool all_are_seeds)
{
    store_t *volumes[PRODUCTION_COUNT] = {0};
    size_t keeper = s_draw (sim, PRODUCTION_COUNT);
    bool first_boots = false, one_is_down = false;
    for (size_t i = 0; i < PRODUCTION_COUNT; i++) {
        enum { DOWN, LATE_VOLUME, LOST_DISK };
        uint64_t fate = s_draw (sim, i == keeper ? LOST_DISK : LOST_DISK + 1);
        sim_node_fall (sim, &sim->nodes[i], FAULT_KILL);
        one_is_down |= fate == DOWN;
        if (fate == DOWN)
            continue;
        if (fate == LATE_VOLUME)
            volumes[i] = memory_store_backup (sim->nodes[i].store);
        memory_store_wipe (sim->nodes[i].store);
        first_boots |= i == 0;
        s_start_within (sim, i, 10);
    }
    s_watch (sim, 11, created);
    if (first_boots && all_are_seeds && one_is_down)
        s_order (sim, sim->nodes);
    s_watch (sim, s_draw (sim, 100), created);
    for (size_t i = 0; i < PRODUCTION_COUNT; i++)
        if (volumes[i] != NULL) {
            sim_node_fall (sim, &sim->nodes[i], FAULT_KILL);
            memory_store_restore (sim->nodes[i].store, volumes[i]);
            store_destroy (&volumes[i]);
        }
    for (size_t i = 0; i < PRODUCTION_COUNT; i++)
        if (!sim->nodes[i].up)
            s_start_within (sim, i, 10);
    s_watch (sim, 11, created);
}

/*  The first machine loses its disk while the others run, and gets `create` as it boots. */
static void s_create_again (sim_t *sim, uint64_t created)
{
    s_lose_disk (sim, sim->nodes);
    s_watch (sim, s_draw (sim, 2) * 20, created);
    sim_node_start (sim, sim->nodes);
    if (s_order (sim, sim->nodes) == STATUS_OK)
        sim_fail (sim, "created", "node1 obeys `create`, although its cluster runs");
}

static void s_play_create_acts (sim_t *sim)
{
    bool all_are_seeds = s_draw (sim, 2);
    uint64_t created = s_create (sim, all_are_seeds);
    for (unsigned boot = 0; boot <= BOOTS_COUNT && !sim->failed; boot++) {
        if (boot < BOOTS_COUNT)
            s_boot_again (sim, created, all_are_seeds);
        else
            s_create_again (sim, created);
        s_await_production (sim);
        foundings_check_created (sim, created);
        s_check_value (sim);
    }
}

static void s_play_create (sim_t *sim)
{
    hooks_add (sim, &s_hooks, 0);
    wrong_folders_lend_all (sim, s_play_create_acts);
}

bool two_clusters_direct_create (scenario_t *plan)
{
    scene_plan (plan, PRODUCTION_COUNT, PRODUCTION_COUNT, s_play_create);
    return true;
}
