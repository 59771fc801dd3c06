/*  purge_scenes.c - see purge_scenes.h. */
#include "purge_scenes.h"

#include "actors/replica/replica_state.h"
#include "core/key/delete_grace.h"
#include "core/key/key_expiry.h"
#include "scene.h"
#include "simulator/checkers/inventory.h"
#include "simulator/clocks.h"
#include "simulator/disk_faults.h"
#include "simulator/names.h"
#include "simulator/network.h"
#include "simulator/sim_node.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t PASS_S = 20; /* longer than a pass of the search */
/* A purge has ended by then. */
constexpr uint64_t PURGE_S = LIMIT_PURGE_AGE_MS / 1'000 + 2 * PASS_S;
/* A frame is so late, and still younger than LIMIT_MESSAGE_AGE_MS. */
constexpr uint64_t LATE_S = 24;
constexpr uint64_t DOWN_S = 8;  /* Gossip has found a node down after this time. */
constexpr uint64_t ALONE_S = 5; /* A node that no member confirms serves by then. */
constexpr int64_t HOUR_MS = 3'600'000;

static bool s_plan (scenario_t *plan, uint32_t nodes, void (*play) (sim_t *sim))
{
    scene_plan (plan, nodes, 3, play);
    plan->purges = true;
    return true;
}

static bool s_plan_without_hints (scenario_t *plan, void (*play) (sim_t *sim))
{
    s_plan (plan, 3, play);
    plan->settings.hints_bytes = 1;
    return true;
}

/*  Only the tombstones of values with a ttl are purged. */
static bool s_plan_brief (scenario_t *plan, void (*play) (sim_t *sim))
{
    s_plan (plan, 3, play);
    plan->purges_expired_only = true;
    plan->settings.grace_s = 86400;
    return true;
}

static void s_delete (sim_t *sim, const get_reply_t *seen)
{
    scene_ask (sim, scene_owner (sim, 0), OP_DELETE, scene_after (seen));
    SCENE_AWAIT (sim, 5, scene_owners_have (sim, SCENE_TOMBSTONE), "each owner has the tombstone");
}

static void s_check_deleted (sim_t *sim)
{
    scene_pass (sim, 1);
    if (scene_shows (scene_get (sim, scene_owner (sim, 0)), "old"))
        sim_fail (sim, "resurrection", "the deleted value is back");
}

/* ---- hints ---- */

/*  Leaves a hint of the value on a fallback, which does not hand it off, and deletes the value. */
static node_t *s_leave_hint (sim_t *sim)
{
    node_t *owner = scene_owner (sim, 2), *fallback = scene_fallback (sim, 0);
    scene_work (sim, fallback, "hints", false);
    sim_node_fall (sim, owner, FAULT_KILL);
    scene_pass (sim, DOWN_S);
    const get_reply_t *put = scene_ask (sim, scene_owner (sim, 0), OP_PUT, scene_value ("old"));
    scene_start (sim, owner);
    s_delete (sim, put);
    return fallback;
}

static void s_outlast_grace (sim_t *sim, const node_t *fallback)
{
    scene_pass (sim, PURGE_S);
    scene_reach (sim, scene_has_hint (fallback), "a hint outlasts the grace");
}

static void s_hand_off (sim_t *sim, const node_t *fallback)
{
    scene_work (sim, fallback, "hints", true);
    SCENE_AWAIT (sim, 60, !scene_has_hint (fallback), "the hint is delivered");
}

static void s_play_hint (sim_t *sim)
{
    const node_t *fallback = s_leave_hint (sim);
    s_outlast_grace (sim, fallback);
    s_hand_off (sim, fallback);
    s_check_deleted (sim);
}

bool purge_scenes_hint (scenario_t *plan)
{
    return s_plan (plan, 4, s_play_hint);
}

static void s_play_absent (sim_t *sim)
{
    const node_t *fallback = s_leave_hint (sim);
    scene_cut (sim, fallback, true);
    s_outlast_grace (sim, fallback);
    scene_cut (sim, fallback, false);
    s_hand_off (sim, fallback);
    s_check_deleted (sim);
}

bool purge_scenes_absent (scenario_t *plan)
{
    return s_plan (plan, 4, s_play_absent);
}

/* ---- late frames ---- */

/*  Lets the frames arrive that were held at that time. */
static void s_arrive_late (sim_t *sim, uint64_t held_us)
{
    uint64_t late_us = held_us + LATE_S * UINT64_C (1000000);
    scene_reach (sim, sim->held.count > 0 && sim->now_us + PASS_S * 750000ull < late_us,
                 "a frame with the value is under way for a whole pass of the search");
    if (sim->now_us < late_us)
        sim_pass (sim, late_us, false);
    network_release (sim);
}

static void s_play_late_hint (sim_t *sim)
{
    node_t *fallback = s_leave_hint (sim);
    s_outlast_grace (sim, fallback);
    fallback->holds = scene_is_state;
    scene_work (sim, fallback, "hints", true);
    SCENE_AWAIT (sim, 60, sim->held.count > 0, "the hint is sent");
    uint64_t held_us = sim->now_us;
    fallback->holds = NULL;
    SCENE_AWAIT (sim, LATE_S, !scene_has_hint (fallback), "the hint is sent again, and deleted");
    s_arrive_late (sim, held_us);
    s_check_deleted (sim);
}

bool purge_scenes_late_hint (scenario_t *plan)
{
    return s_plan (plan, 4, s_play_late_hint);
}

/*  Sends a put that only this owner stores, while its frames to the others are held. */
static const get_reply_t *s_put_alone (sim_t *sim, node_t *owner, request_t request)
{
    GIVE (request, &request, w, 1);
    owner->holds = scene_is_state;
    const get_reply_t *put = scene_ask (sim, owner, OP_PUT, request);
    scene_pass (sim, sim->plan.settings.timeout_ms / 1000 + 1);
    owner->holds = NULL;
    return put;
}

static void s_play_late_owner (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *late = scene_owner (sim, 2);
    request_t request = scene_named (scene_value ("old"));
    scene_all_work (sim, "anti_entropy", false);
    const get_reply_t *put = scene_ask (sim, first, OP_PUT, request);
    scene_pass (sim, 1);
    late->port_closed = true;
    scene_ask (sim, first, OP_DELETE, scene_after (put));
    scene_pass (sim, DOWN_S);
    late->port_closed = false;
    scene_pass (sim, LIMIT_PURGE_AGE_MS / 1000);
    scene_reach (sim, scene_record (sim, late) == SCENE_VALUE, "an owner has missed the delete");
    uint64_t held_us = sim->now_us;
    GIVE (request, &request, again, true);
    s_put_alone (sim, late, request);
    scene_get (sim, first);
    SCENE_AWAIT (sim, 1, scene_owners_have (sim, SCENE_TOMBSTONE), "a read has repaired the owner");
    scene_all_work (sim, "anti_entropy", true);
    s_arrive_late (sim, held_us);
    s_check_deleted (sim);
}

bool purge_scenes_late_owner (scenario_t *plan)
{
    return s_plan_without_hints (plan, s_play_late_owner);
}

static void s_play_jump (sim_t *sim)
{
    scene_pass (sim, LIMIT_PURGE_WAIT_MS / 1000); /* A younger process confirms nothing. */
    uint64_t held_us = sim->now_us;
    s_delete (sim, s_put_alone (sim, scene_owner (sim, 2), scene_value ("old")));
    scene_set_clocks (sim, HOUR_MS);
    s_arrive_late (sim, held_us);
    s_check_deleted (sim);
}

bool purge_scenes_jump (scenario_t *plan)
{
    return s_plan_without_hints (plan, s_play_jump);
}

/* ---- disks ---- */

static void s_play_lost_log (sim_t *sim)
{
    node_t *owner = scene_owner (sim, 2);
    const get_reply_t *put = scene_ask (sim, scene_owner (sim, 0), OP_PUT, scene_value ("old"));
    scene_pass (sim, 2);
    (void) store_flush (owner->store);
    owner->hung_until_us = UINT64_MAX / 2;
    s_delete (sim, put);
    scene_pass (sim, PURGE_S);
    sim_node_fall (sim, owner, FAULT_POWER);
    owner->hung_until_us = 0;
    scene_reach (sim, scene_record (sim, owner) == SCENE_VALUE, "a disk has lost the delete");
    scene_start (sim, owner);
    s_check_deleted (sim);
}

bool purge_scenes_lost_log (scenario_t *plan)
{
    s_plan (plan, 3, s_play_lost_log);
    scenario_set_fault (plan, FAULT_POWER, 0, 0);
    plan->settings.durability = DURABILITY_PERIODIC;
    return true;
}

static void s_play_import (sim_t *sim)
{
    const node_t *node = scene_owner (sim, 0);
    request_t export = {0}, import = {0};
    GIVE (request, &export, whole, true);
    const get_reply_t *put =
        scene_ask (sim, node, OP_PUT, scene_expiring (scene_value ("old"), 3600));
    GIVE (request, &import, object, bytes_lend (scene_ask (sim, node, OP_GET, export)->object));
    s_delete (sim, put);
    scene_pass (sim, PURGE_S);
    scene_ask (sim, node, OP_RESTORE, import);
    s_check_deleted (sim);
    s_delete (sim, scene_ask (sim, node, OP_PUT, scene_expiring (scene_value ("brief"), 2)));
    scene_pass (sim, PURGE_S);
    scene_ask (sim, node, OP_RESTORE, import);
    s_check_deleted (sim);
}

bool purge_scenes_import (scenario_t *plan)
{
    return s_plan_brief (plan, s_play_import);
}

static void s_end_at_once (sim_t *sim)
{
    const node_t *home = scene_owner (sim, 0);
    scene_ask (sim, home, OP_PUT, scene_value ("new"));
    scene_ask (sim, home, OP_EXPIRE, scene_expiring ((request_t){0}, 1));
    scene_pass (sim, 3 * PURGE_S);
    if (!scene_owners_have (sim, SCENE_NOTHING))
        sim_fail (sim, "purged", "a key that got its expiry time at once leaves a tombstone");
}

typedef enum { SOONER_EXPIRE, SOONER_PUT, SOONER_MISSED, SOONER_COUNT } sooner_t;

static void s_play_sooner (sim_t *sim)
{
    node_t *home = scene_owner (sim, 0), *other = scene_owner (sim, 1);
    sooner_t way = (sooner_t) (sim->plan.seed % SOONER_COUNT);
    request_t export = {0}, import = {0};
    GIVE (request, &export, whole, true);
    s_end_at_once (sim);
    scene_all_work (sim, "all", false);
    scene_cut (sim, home, way == SOONER_MISSED);
    scene_pass (sim, DOWN_S);
    const get_reply_t *put = scene_ask (sim, other, OP_PUT, scene_value ("old"));
    GIVE (request, &import, object, bytes_lend (scene_ask (sim, other, OP_GET, export)->object));
    scene_pass (sim, DELETE_GRACE_NEW_MS / 1000 + 1);
    scene_reach (sim, (scene_record (sim, home) == SCENE_NOTHING) == (way == SOONER_MISSED),
                 "the home has the value, unless it was cut off");
    if (way == SOONER_EXPIRE)
        scene_ask (sim, home, OP_EXPIRE, scene_expiring ((request_t){0}, 1));
    else
        scene_ask (sim, home, OP_PUT,
                   scene_alone (scene_expiring (scene_value_after ("brief", put), 1)));
    scene_cut (sim, home, false);
    scene_all_work (sim, "all", true);
    scene_pass (sim, 3 * PURGE_S);
    scene_reach (sim, scene_record (sim, home) != SCENE_VALUE, "the key has ended");
    scene_ask (sim, home, OP_RESTORE, import);
    s_check_deleted (sim);
}

bool purge_scenes_sooner (scenario_t *plan)
{
    return s_plan_brief (plan, s_play_sooner);
}

static void s_play_older_copy (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *node = scene_owner (sim, 2);
    scene_set_clocks (sim, HOUR_MS);
    scene_pass (sim, DOWN_S);
    const get_reply_t *put = scene_ask (sim, first, OP_PUT, scene_value ("old"));
    scene_set_clocks (sim, 0);
    scene_pass (sim, 1);
    node->copy = memory_store_backup (node->store);
    scene_restart (sim, node);
    s_delete (sim, put);
    SCENE_AWAIT (sim, 2 * PURGE_S, scene_owners_have (sim, SCENE_NOTHING), "the key is purged");
    sim_node_fall (sim, node, FAULT_RESTORE);
    disk_faults_restore (sim, node);
    scene_cut (sim, node, true);
    scene_start (sim, node);
    scene_reach (sim, scene_record (sim, node) == SCENE_VALUE, "a node serves the purged value");
    request_t alone = scene_value ("alone");
    GIVE (request, &alone, w, 1);
    scene_ask (sim, node, OP_PUT, alone);
    scene_set_clocks (sim, 2 * HOUR_MS); /* Its next start is later than any version. */
    scene_restart (sim, node);
    scene_cut (sim, node, false);
    SCENE_AWAIT (sim, 30, sim->score.asides == 1, "the copy is put aside");
    scene_pass (sim, PASS_S);
    s_check_deleted (sim);
    if (!scene_shows (scene_get (sim, first), "alone"))
        sim_fail (sim, "older-copy", "node%zu forgets the put that it took alone", node->index + 1);
}

bool purge_scenes_older_copy (scenario_t *plan)
{
    s_plan (plan, 3, s_play_older_copy);
    scenario_set_fault (plan, FAULT_RESTORE, 0, 0);
    return true;
}

static void s_play_two_copies (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *nodes[] = {scene_owner (sim, 1), scene_owner (sim, 2)};
    const char *const values[] = {"one", "other"};
    const get_reply_t *put = scene_ask (sim, first, OP_PUT, scene_value ("old"));
    scene_pass (sim, 1);
    for (size_t i = 0; i < 2; i++)
        nodes[i]->copy = memory_store_backup (nodes[i]->store);
    for (size_t i = 0; i < 2; i++)
        scene_restart (sim, nodes[i]);
    s_delete (sim, put);
    SCENE_AWAIT (sim, 2 * PURGE_S, scene_owners_have (sim, SCENE_NOTHING), "the key is purged");
    scene_cut (sim, first, true);
    for (size_t i = 0; i < 2; i++) {
        sim_node_fall (sim, nodes[i], FAULT_RESTORE);
        disk_faults_restore (sim, nodes[i]);
        scene_reach (sim, scene_record (sim, nodes[i]) == SCENE_VALUE,
                     "a folder has the purged value");
        sim_after (sim, 1, (action_t){.kind = ACTION_RESTART, .who = (uint32_t) nodes[i]->index});
    }
    scene_pass (sim, ALONE_S);
    for (size_t i = 0; i < 2; i++)
        scene_ask (sim, nodes[i], OP_PUT, scene_alone (scene_value (values[i])));
    scene_cut (sim, first, false);
    scene_pass (sim, 2 * PASS_S);
    s_check_deleted (sim);
    for (size_t i = 0; i < 2; i++)
        if (!scene_shows (scene_get (sim, first), values[i]))
            sim_fail (sim, "older-copy", "node%zu forgets the put that it took alone",
                      nodes[i]->index + 1);
}

bool purge_scenes_two_copies (scenario_t *plan)
{
    s_plan (plan, 3, s_play_two_copies);
    scenario_set_fault (plan, FAULT_RESTORE, 0, 0);
    return true;
}

static void s_play_snapshot (sim_t *sim)
{
    node_t *node = scene_owner (sim, 2);
    const get_reply_t *put = scene_ask (sim, node, OP_PUT, scene_value ("old"));
    scene_pass (sim, 1);
    node->copy = memory_store_backup (node->store);
    s_delete (sim, put);
    SCENE_AWAIT (sim, 2 * PURGE_S, scene_owners_have (sim, SCENE_NOTHING), "the key is purged");
    sim_node_fall (sim, node, FAULT_RESTORE);
    disk_faults_restore (sim, node);
    scene_reach (sim, scene_record (sim, node) == SCENE_VALUE, "a folder has the purged value");
    scene_start (sim, node);
    scene_pass (sim, PASS_S);
    s_check_deleted (sim);
}

bool purge_scenes_snapshot (scenario_t *plan)
{
    s_plan (plan, 3, s_play_snapshot);
    scenario_set_fault (plan, FAULT_RESTORE, 0, 0);
    return true;
}

static void s_play_old_mark (sim_t *sim)
{
    place_t place = place_of (1, bytes_text (NAMES_SCENE));
    node_t *lost = scene_owner (sim, 2);
    s_delete (sim, scene_ask (sim, lost, OP_PUT, scene_value ("old")));
    for (node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++) {
        replica_t *replica = node->actors[ROLE_REPLICA].core;
        stored_t record;
        bool marked = records_load (&replica->records, place, &record) == STORE_OK &&
                      records_set_stable (&replica->records, place, &record, true) == STORE_OK &&
                      summary_tend (&replica->summary, replica->disk_free) == STORE_OK &&
                      store_commit (node->store) == STORE_OK &&
                      store_flush (node->store) == STORE_OK;
        scene_reach (sim, marked, "a folder has a marked tombstone");
        sim_node_kill (sim, node, FAULT_KILL);
    }
    disk_faults_lose_node (sim, lost);
    scene_pass (sim, PASS_S);
}

bool purge_scenes_old_mark (scenario_t *plan)
{
    s_plan (plan, 3, s_play_old_mark);
    scenario_set_fault (plan, FAULT_WIPE, 0, 0);
    return true;
}

/* ---- what must stay ---- */

static void s_play_renewal (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *late = scene_owner (sim, 2);
    request_t get = {0};
    GIVE (request, &get, field, bytes_text ("old"));
    GIVE (request, &get, r, 3);
    scene_all_work (sim, "anti_entropy", false);
    const get_reply_t *written = scene_ask (sim, first, OP_PUT, scene_field ("old"));
    request_t put = scene_field ("new");
    if (sim->plan.seed % 2 == 1) /* With a context, it reads no other owner. */
        GIVE (request, &put, context, bytes_lend (written->context));
    scene_ask (sim, first, OP_EXPIRE, scene_expiring ((request_t){0}, DOWN_S));
    scene_pass (sim, 1);
    late->port_closed = true;
    scene_ask (sim, first, OP_EXPIRE, scene_expiring ((request_t){0}, 3600));
    scene_pass (sim, DOWN_S);
    late->port_closed = false;
    scene_pass (sim, DOWN_S);
    object_t state;
    inventory_load (sim, late->store, bytes_text (NAMES_SCENE), INVENTORY_OWN, &state);
    scene_reach (sim, key_expiry_is_over (&state, clocks_now_ms (sim, late)),
                 "an owner takes the renewed key for expired");
    object_clear (&state);
    scene_ask (sim, late, OP_PUT, put);
    scene_all_work (sim, "anti_entropy", true);
    if (!scene_shows (scene_ask (sim, first, OP_GET, get), "old"))
        sim_fail (sim, "lost-after-renewal", "a write has destroyed a field that was renewed");
}

bool purge_scenes_renewal (scenario_t *plan)
{
    return s_plan_without_hints (plan, s_play_renewal);
}

static void s_play_fast_clock (sim_t *sim)
{
    scene_ask (sim, scene_owner (sim, 0), OP_PUT, scene_expiring (scene_value ("old"), 1800));
    SCENE_AWAIT (sim, 1, scene_owners_have (sim, SCENE_VALUE), "each owner has the value");
    clocks_set (scene_owner (sim, 2), HOUR_MS);
    scene_pass (sim, PURGE_S);
    if (!scene_shows (scene_get (sim, scene_owner (sim, 0)), "old"))
        sim_fail (sim, "lost-by-wrong-clock", "one fast clock has removed a value");
}

bool purge_scenes_fast_clock (scenario_t *plan)
{
    return s_plan (plan, 3, s_play_fast_clock);
}

static void s_play_proposal (sim_t *sim)
{
    node_t *node = scene_fallback (sim, 0);
    s_delete (sim, scene_ask (sim, node, OP_PUT, scene_value ("old")));
    request_t put = scene_value_if ("chosen", scene_decide (sim, node));
    node->holds = scene_is_commit;
    scene_wait (sim, scene_send (sim, node, OP_PUT, put));
    bool chosen = sim->held.count > 0; /* Only a chosen write has a commit. */
    scene_pass (sim, 1);
    node->holds = NULL;
    scene_reach (sim, chosen && scene_owners_have (sim, SCENE_TOMBSTONE),
                 "a chosen write is only a proposal");
    scene_pass (sim, 2 * PURGE_S);
    if (!scene_shows (scene_decide (sim, node), "chosen"))
        sim_fail (sim, "decided-value", "a purge has taken a write that a majority had accepted");
}

bool purge_scenes_proposal (scenario_t *plan)
{
    s_plan (plan, 4, s_play_proposal);
    plan->settings.hints_bytes = 1;
    return true;
}

static void s_play_reused_id (sim_t *sim)
{
    const node_t *node = scene_owner (sim, 0);
    s_delete (sim, scene_ask (sim, node, OP_PUT, scene_named (scene_value ("old"))));
    /* Owners that restart forget the write, so only its witness is left. */
    for (uint8_t slot = 0; slot < sim->plan.settings.n && sim->plan.seed % 2 == 1; slot++)
        scene_restart (sim, scene_owner (sim, slot));
    const scene_call_t *put = scene_send (sim, node, OP_PUT, scene_named (scene_value ("new")));
    status_t status = scene_wait (sim, put)->status;
    scene_reach (sim, status == STATUS_OK || status == STATUS_BAD_REQUEST, "a home judges the id");
    if (status == STATUS_OK && !scene_shows (scene_get (sim, node), "new"))
        sim_fail (sim, "lost-write", "a put was acknowledged, and is not stored");
}

bool purge_scenes_reused_id (scenario_t *plan)
{
    return s_plan_brief (plan, s_play_reused_id);
}

static void s_play_revision (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0);
    request_t lock = scene_expiring (scene_value_if ("old", scene_decide (sim, node)), 1);
    uint64_t revision = scene_ask (sim, node, OP_PUT, lock)->revision;
    SCENE_AWAIT (sim, 4 * PURGE_S, scene_owners_have (sim, SCENE_NOTHING), "the lock is purged");
    scene_set_clocks (sim, -HOUR_MS);
    disk_faults_lose_node (sim, node); /* It must learn the purged promise from the others. */
    scene_start (sim, node);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) /* They forget their last ballots. */
        scene_restart (sim, &sim->nodes[i]);
    lock = scene_value_if ("new", scene_decide (sim, node));
    if (scene_ask (sim, node, OP_PUT, lock)->revision <= revision)
        sim_fail (sim, "linearizable", "the revision of a lock falls after its purge");
}

bool purge_scenes_revision (scenario_t *plan)
{
    s_plan_brief (plan, s_play_revision);
    scenario_set_fault (plan, FAULT_WIPE, 0, 0);
    return true;
}
