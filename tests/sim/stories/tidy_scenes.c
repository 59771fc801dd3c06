/*  tidy_scenes.c - see tidy_scenes.h. */
#include "tidy_scenes.h"

#include "scene.h"
#include "simulator/checkers/inventory.h"
#include "simulator/names.h"
#include "simulator/network.h"

constexpr uint64_t PASS_S = 20; /* longer than a pass of the search */
/* A frame is so late, and still younger than LIMIT_MESSAGE_AGE_MS. */
constexpr uint64_t LATE_S = 27;
constexpr uint64_t DOWN_S = 8; /* Gossip has found a node down after this time. */
constexpr int64_t DAY_MS = 86'400'000;
constexpr uint64_t WAIT_S = LIMIT_PURGE_WAIT_MS / 1'000;

static bool s_plan (scenario_t *plan, uint32_t nodes, void (*play) (sim_t *sim))
{
    scene_plan (plan, nodes, 3, play);
    plan->purges = true;
    plan->settings.hints_bytes = 1;
    plan->settings.idle_count = 1;
    return true;
}

/* ---- pruning ---- */

static size_t s_entries (sim_t *sim, const node_t *node)
{
    object_t state;
    inventory_load (sim, node->store, bytes_text (NAMES_SCENE), INVENTORY_OWN, &state);
    size_t count = state.context.vv.count;
    object_clear (&state);
    return count;
}

/*  Replaces the key's values through the first owner. */
static void s_update (sim_t *sim, const get_reply_t *seen)
{
    scene_ask (sim, scene_owner (sim, 0), OP_PUT, scene_value_after ("new", seen));
}

static void s_check_replaced (sim_t *sim, const get_reply_t *reply)
{
    if (scene_shows (reply, "old"))
        sim_fail (sim, "false-siblings", "the replaced value is back");
}

static void s_play_late_frame (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *late = scene_owner (sim, 2);
    scene_pass (sim, WAIT_S); /* A younger process confirms nothing. */
    scene_ask (sim, scene_owner (sim, 1), OP_PUT, scene_value ("other"));
    scene_work (sim, first, "anti_entropy", false);
    uint64_t late_us = sim->now_us + LATE_S * UINT64_C (1000000);
    late->holds = scene_is_state;
    scene_ask (sim, late, OP_PUT, scene_alone (scene_value ("old")));
    s_update (sim, scene_get (sim, first));
    scene_work (sim, first, "anti_entropy", true);
    scene_pass (sim, sim->plan.settings.timeout_ms / 1000 + 1);
    late->holds = NULL;
    size_t entries = s_entries (sim, first);
    scene_reach (sim, sim->held.count > 0, "a frame with the value is under way");
    sim_pass (sim, late_us, false);
    network_release (sim);
    scene_pass (sim, 1);
    s_check_replaced (sim, scene_get (sim, first));
    SCENE_AWAIT (sim, WAIT_S, s_entries (sim, first) < entries, "the context is pruned");
}

bool tidy_scenes_late_frame (scenario_t *plan)
{
    return s_plan (plan, 3, s_play_late_frame);
}

static void s_play_proposal (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *node = scene_fallback (sim, 0);
    scene_ask (sim, scene_owner (sim, 1), OP_PUT, scene_value ("other"));
    scene_ask (sim, scene_owner (sim, 2), OP_PUT, scene_value ("old"));
    const get_reply_t *seen = scene_decide (sim, node);
    request_t renewal = scene_expiring ((request_t){0}, 3600);
    GIVE (request, &renewal, if_unchanged, bytes_lend (seen->tag));
    node->holds = scene_is_commit;
    scene_wait (sim, scene_send (sim, node, OP_WRITE, renewal));
    scene_pass (sim, 1);
    scene_reach (sim, sim->held.count > 0, "the commit of a proposal with the value is lost");
    node->holds = NULL;
    uint64_t compactions = sim->score.compactions;
    /* The proposal of a key that rests would be committed. */
    for (unsigned i = 0; i < 5; i++) {
        s_update (sim, scene_get (sim, first));
        scene_pass (sim, PASS_S);
    }
    scene_reach (sim, sim->score.compactions > compactions, "the owners are told to prune");
    s_check_replaced (sim, scene_decide (sim, node));
}

bool tidy_scenes_proposal (scenario_t *plan)
{
    return s_plan (plan, 4, s_play_proposal);
}

/* ---- deletes ---- */

static void s_play_missed_delete (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *late = scene_owner (sim, 2);
    scene_ask (sim, first, OP_PUT, scene_again (scene_value ("old")));
    const get_reply_t *seen = scene_get (sim, first);
    scene_pass (sim, 1);
    late->port_closed = true;
    scene_ask (sim, first, OP_DELETE, scene_after (seen));
    scene_pass (sim, DOWN_S);
    scene_reach (sim, scene_record (sim, late) == SCENE_VALUE, "an owner has missed the delete");
    late->port_closed = false;
    SCENE_AWAIT (sim, 12 * PASS_S, scene_record (sim, first) == SCENE_NOTHING, "the key is purged");
    if (scene_shows (scene_get (sim, first), "old"))
        sim_fail (sim, "resurrection", "the deleted value is back");
}

bool tidy_scenes_missed_delete (scenario_t *plan)
{
    return s_plan (plan, 3, s_play_missed_delete);
}

/* ---- expired keys ---- */

static bool s_is_drop (const message_t *message)
{
    return message->type == MESSAGE_purge && message->purge.step == PURGE_DROP;
}

static bool s_is_answer (const message_t *message)
{
    return message->type == MESSAGE_purge_reply;
}

static void s_check_ended (sim_t *sim)
{
    if (scene_has_field (sim, scene_owner (sim, 0), "old"))
        sim_fail (sim, "ended", "an expired field is back");
}

static void s_play_expired (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *node = scene_owner (sim, 1);
    node_t *third = scene_owner (sim, 2);
    change_t change = scene_change ("put", "new");
    request_t write = scene_changes (&change, 1);
    scene_ask (sim, third, OP_PUT, scene_field ("old"));
    const get_reply_t *seen = scene_ask (sim, node, OP_WRITE, scene_expiring (write, 1));
    first->holds = s_is_drop;
    SCENE_AWAIT (sim, 6 * PASS_S, sim->held.count > 0, "the purge of the expired key has begun");
    first->holds = NULL;
    node->holds = third->holds = s_is_answer;
    network_release (sim);
    scene_pass (sim, 1);
    scene_reach (
        sim, scene_record (sim, first) == SCENE_VALUE && scene_record (sim, node) != SCENE_VALUE,
        "only the leader still has the key");
    GIVE (request, &write, context, bytes_lend (seen->context));
    scene_ask (sim, node, OP_WRITE, scene_expiring (write, 3600));
    node->holds = third->holds = NULL;
    s_check_ended (sim);
}

bool tidy_scenes_expired (scenario_t *plan)
{
    return s_plan (plan, 3, s_play_expired);
}

static void s_play_fast_clocks (sim_t *sim)
{
    scene_set_clocks (sim, DAY_MS);
    scene_pass (sim, DOWN_S);
    const node_t *node = scene_owner (sim, 0);
    scene_ask (sim, node, OP_PUT, scene_expiring (scene_value ("old"), 1));
    SCENE_AWAIT (sim, 6 * PASS_S, scene_owners_have (sim, SCENE_TOMBSTONE), "the key has expired");
    scene_pass (sim, 1);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        scene_restart (sim, &sim->nodes[i]);
    scene_reach (sim, scene_owners_have (sim, SCENE_TOMBSTONE), "a tombstone is dated tomorrow");
    scene_set_clocks (sim, 0);
}

bool tidy_scenes_fast_clocks (scenario_t *plan)
{
    return s_plan (plan, 3, s_play_fast_clocks);
}

static void s_play_since (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *node = scene_owner (sim, 1);
    scene_ask (sim, first, OP_PUT, scene_field ("old"));
    scene_pass (sim, 1);
    first->holds = scene_is_state;
    scene_ask (sim, first, OP_EXPIRE, scene_alone (scene_expiring ((request_t){0}, 3600)));
    scene_cut (sim, first, true);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, node, OP_EXPIRE, scene_expiring ((request_t){0}, 1));
    first->holds = NULL;
    scene_cut (sim, first, false);
    scene_pass (sim, DOWN_S);
    scene_reach (sim, !scene_has_field (sim, node, "old"),
                 "the later expiry time has ended the key");
    scene_ask (sim, node, OP_PUT, scene_field ("new"));
    scene_ask (sim, node, OP_EXPIRE, scene_expiring ((request_t){0}, 7200));
    s_check_ended (sim);
}

bool tidy_scenes_since (scenario_t *plan)
{
    return s_plan (plan, 3, s_play_since);
}
