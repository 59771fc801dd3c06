/*  folder_scenes.c - see folder_scenes.h. */
#include "folder_scenes.h"

#include <string.h>

#include "scene.h"
#include "simulator/disk_faults.h"
#include "simulator/sim_node.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t DOWN_S = 8;    /* Gossip has found a node down after this time. */
constexpr uint64_t SETTLE_S = 20; /* A node has got its place, or is known to wait for it. */
constexpr uint64_t PURGE_S = LIMIT_PURGE_AGE_MS / 1'000 + 40; /* A purge has ended by then. */
constexpr uint64_t PAUSE_S = 14; /* The others find a paused node down, and take a put. */
#define HOLDERS_COUNT 3u         /* the highest w */
#define READS_COUNT 6u
#define WRITES_COUNT 200u /* They take a store further than a delete and its purge do. */

/* ---- a reverted machine ---- */

static void s_check_deleted (sim_t *sim, const get_reply_t *got)
{
    if (scene_shows (got, "old"))
        sim_fail (sim, "resurrection", "the deleted value is back");
}

static void s_write_alone (sim_t *sim, node_t *node)
{
    scene_cut (sim, node, true);
    scene_pass (sim, DOWN_S);
    for (unsigned i = 0; i < WRITES_COUNT; i++) {
        request_t put = scene_alone (scene_value ("alone"));
        scene_offer (sim, node, OP_PUT, bytes_view (&i, sizeof i), put);
        sim_pass (sim, sim->now_us + 20000, false);
    }
    scene_pass (sim, 2);
    scene_cut (sim, node, false);
}

static void s_read_at_once (sim_t *sim)
{
    const scene_call_t *gets[READS_COUNT];
    request_t get = {0};
    GIVE (request, &get, r, 3);
    for (uint8_t i = 0; i < READS_COUNT; i++)
        gets[i] = scene_send (sim, scene_owner (sim, i % 3), OP_GET, get);
    scene_pass (sim, DOWN_S); /* The reverted node may end before it replies. */
    for (unsigned i = 0; i < READS_COUNT; i++)
        s_check_deleted (sim, &gets[i]->reply);
}

static void s_play_reverted (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *node = scene_owner (sim, 2);
    const get_reply_t *put = scene_ask (sim, first, OP_PUT, scene_value ("old"));
    node->paused_until_us = sim->now_us + PURGE_S * UINT64_C (1000000);
    scene_pass (sim, PURGE_S + SETTLE_S);
    sim_node_snapshot_t snapshot;
    sim_node_take_snapshot (sim, node, &snapshot);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, first, OP_DELETE, scene_after (put));
    SCENE_AWAIT (sim, 2 * PURGE_S, scene_owners_have (sim, SCENE_NOTHING), "the key is purged");
    sim_node_fall (sim, node, FAULT_RESTORE);
    node->copy = memory_store_backup (snapshot.store);
    disk_faults_restore (sim, node);
    sim_node_revert (sim, node, &snapshot);
    scene_reach (sim, scene_record (sim, node) == SCENE_VALUE, "a node runs with the purged value");
    if (sim->plan.seed % 3 == 0)
        s_write_alone (sim, node);
    else
        s_read_at_once (sim);
    scene_pass (sim, 2 * SETTLE_S);
    s_check_deleted (sim, scene_get (sim, node));
    scene_reach (sim, sim->score.asides == 1, "the folder is put aside");
}

bool folder_scenes_reverted (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_reverted);
    plan->purges = true;
    scenario_set_fault (plan, FAULT_RESTORE, 0, 0);
    return true;
}

/* ---- a removal and an empty folder ---- */

static status_t s_remove (sim_t *sim, const node_t *asked, const node_t *dead)
{
    request_t request = {0};
    GIVE_ADMIN (&request, node, bytes_text (dead->settings.name));
    GIVE_ADMIN (&request, replicated, true);
    return scene_wait (sim, scene_send (sim, asked, OP_REMOVE, scene_patient (request)))->status;
}

/*  The nodes run without their volumes for a while, and must not get their places, `because`. */
static void s_boot_unmounted (sim_t *sim, node_t **nodes, size_t count, const char *because)
{
    store_t *volumes[HOLDERS_COUNT];
    for (size_t i = 0; i < count; i++) {
        node_t *node = nodes[i];
        volumes[i] = node->store;
        node->store = memory_store_new (node->settings.durability);
        node->foreign = true;
        node->settings.lose_data = false;
        sim_after (sim, 1, (action_t){.kind = ACTION_RESTART, .who = (uint32_t) node->index});
    }
    scene_pass (sim, DOWN_S + SETTLE_S);
    for (size_t i = 0; i < count; i++) {
        node_t *node = nodes[i];
        if (node->actors[ROLE_GOSSIP].cluster == sim->observed.cluster)
            sim_fail (sim, "lost-quorum", "node%zu gets its place, though %s", node->index + 1,
                      because);
        sim_node_end (sim, node);
        store_destroy (&node->store);
        node->store = volumes[i];
        node->foreign = false;
    }
}

static void s_play_last_copy (sim_t *sim)
{
    node_t *late = &sim->nodes[0], *lost = &sim->nodes[1], *last = &sim->nodes[2];
    scene_cut (sim, late, true);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, last, OP_PUT, scene_value ("paid"));
    sim_node_fall (sim, last, FAULT_KILL);
    disk_faults_lose_node (sim, lost);
    scene_cut (sim, late, false);
    if (sim->plan.seed % 2 == 0) {
        lost->standing = STANDING_DEAD;
        scene_reach (sim, s_remove (sim, late, lost) == STATUS_OK, "one dead node is removed");
        s_boot_unmounted (sim, &last, 1, "another owner was removed");
    } else {
        scene_start (sim, lost);
        scene_pass (sim, SETTLE_S);
    }
    if (s_remove (sim, late, last) != STATUS_UNAVAILABLE)
        sim_fail (sim, "lost-quorum", "the second lost owner is removed without consent");
    scene_start (sim, last);
    scene_pass (sim, SETTLE_S);
    if (!scene_shows (scene_ask (sim, late, OP_GET, (request_t){0}), "paid"))
        sim_fail (sim, "lost-write", "the put is gone, though its last copy has returned");
}

bool folder_scenes_last_copy (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_last_copy);
    scenario_set_fault (plan, FAULT_WIPE, 0, 0);
    return true;
}

/* ---- an owner and its fallbacks ---- */

/*  Pauses all owners but the one in the first fallback's zone, which it returns. */
static node_t *s_pause_other_zones (sim_t *sim, uint64_t until_us)
{
    node_t *awake = NULL;
    for (uint8_t slot = 0; slot < sim->plan.settings.n; slot++) {
        node_t *owner = scene_owner (sim, slot);
        if (strcmp (owner->settings.zone, scene_fallback (sim, 0)->settings.zone) == 0)
            awake = owner;
        else
            owner->paused_until_us = until_us;
    }
    return awake;
}

static void s_play_fallbacks (sim_t *sim)
{
    uint8_t w = sim->plan.settings.w;
    uint64_t resume_us = sim->now_us + PAUSE_S * UINT64_C (1000000);
    node_t *holders[HOLDERS_COUNT] = {s_pause_other_zones (sim, resume_us)};
    scene_reach (sim, holders[0] != NULL, "an owner shares its zone with a fallback");
    if (sim->failed)
        return;
    node_t *survivor = scene_owner (sim, scene_owner (sim, 0) == holders[0]);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, holders[0], OP_PUT, scene_value ("paid"));
    for (uint8_t i = 1; i < w; i++) {
        holders[i] = scene_fallback (sim, i - 1u);
        scene_reach (sim, scene_has_hint (holders[i]), "a fallback has the put");
    }
    for (uint8_t i = 0; i < w; i++)
        sim_node_fall (sim, holders[i], FAULT_KILL);
    sim_pass (sim, resume_us - 100000, false);
    if (sim->plan.seed % 2 == 0)
        s_boot_unmounted (sim, holders, w, "w machines are down");
    scene_pass (sim, 1);
    for (uint8_t i = 0; i < w; i++)
        if (s_remove (sim, survivor, holders[i]) == STATUS_OK)
            sim_fail (sim, "lost-quorum", "one of w dead machines is removed without consent");
    for (uint8_t i = 0; i < w; i++)
        scene_start (sim, holders[i]);
    scene_pass (sim, SETTLE_S);
    if (!scene_shows (scene_get (sim, survivor), "paid"))
        sim_fail (sim, "lost-write", "the put is gone, though its copies have returned");
}

bool folder_scenes_fallbacks (scenario_t *plan)
{
    uint8_t w = plan->seed / 2 % 2 == 0 ? 2 : HOLDERS_COUNT, n = (uint8_t) (2 * w - 1);
    scene_plan (plan, n + w - 1u, n, s_play_fallbacks);
    plan->zones_count = n;
    scenario_set_fault (plan, FAULT_WIPE, 0, 0);
    return true;
}
