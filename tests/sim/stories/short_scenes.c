/*  short_scenes.c - see short_scenes.h. */
#include "short_scenes.h"

#include "core/wall_clocks.h"
#include "scene.h"
#include "simulator/clocks.h"
#include "simulator/sim_node.h"

/* After this time, no node counts as down or late, and no key as contested. */
constexpr uint64_t QUIET_S = 12;
#define TRIES_COUNT 20u /* By chance, an owner may be the slow one in several writes. */
constexpr uint64_t RIVAL_US = 20'000; /* A rival has its promises after this time. */
constexpr uint64_t SECOND_US = 1'000'000;

typedef bool (holds_fn) (const message_t *message);

static void s_plan (scenario_t *plan, uint32_t nodes, void (*play) (sim_t *sim))
{
    scene_plan (plan, nodes, 3, play);
    plan->settings.large_bytes = 0;
    plan->flush_us = 500;
}

/*  Writes the key until a write has taken the short path, and returns that one's reply. */
static const get_reply_t *s_warm_up (sim_t *sim)
{
    const node_t *home = scene_owner (sim, 0);
    scene_pass (sim, QUIET_S);
    const get_reply_t *seen = scene_decide (sim, home);
    bool is_short = false;
    for (unsigned i = 0; i < TRIES_COUNT && !is_short; i++) {
        uint64_t before = sim->score.short_steps;
        seen = scene_ask (sim, home, OP_PUT, scene_value_if ("old", seen));
        scene_pass (sim, 3);
        is_short = sim->score.short_steps == before + 3;
    }
    scene_reach (sim, is_short, "a write takes the short path");
    return seen;
}

static const scene_call_t *s_write (sim_t *sim, const node_t *node, const char *value,
                                    const get_reply_t *seen)
{
    return scene_send (sim, node, OP_PUT, scene_patient (scene_value_if (value, seen)));
}

/*  Plays the part with repair paused, with each peer as the one that is `behind`. */
static void s_with_each_peer (sim_t *sim, void (*part) (sim_t *sim, uint8_t behind))
{
    static const uint8_t slots[] = {1, 1, 2}; /* After a late answer, the home picks the other. */
    scene_all_work (sim, "all", false);
    for (size_t i = 0; i < sizeof slots && !sim->failed; i++)
        part (sim, slots[i]);
    scene_all_work (sim, "all", true);
}

static bool s_is_for_0 (const message_t *message)
{
    return scene_is_state (message) && message->replicate.slot == 0;
}

static bool s_is_for_1 (const message_t *message)
{
    return scene_is_state (message) && message->replicate.slot == 1;
}

static bool s_is_for_2 (const message_t *message)
{
    return scene_is_state (message) && message->replicate.slot == 2;
}

static bool s_is_commit_or_for_1 (const message_t *message)
{
    return scene_is_commit (message) || s_is_for_1 (message);
}

static bool s_is_commit_or_for_2 (const message_t *message)
{
    return scene_is_commit (message) || s_is_for_2 (message);
}

static bool s_is_proposal_or_for_1 (const message_t *message)
{
    return scene_is_proposal (message) || s_is_for_1 (message);
}

static bool s_is_proposal_or_for_2 (const message_t *message)
{
    return scene_is_proposal (message) || s_is_for_2 (message);
}

static bool s_follows_promise (const message_t *message)
{
    return scene_is_state (message) && message->replicate.step != SHORT_PROMISE;
}

static bool s_follows_promise_for_2 (const message_t *message)
{
    return s_follows_promise (message) && s_is_for_2 (message);
}

/* ---- the home's checks ---- */

static void s_stale_peer (sim_t *sim, uint8_t behind)
{
    node_t *home = scene_owner (sim, 0), *other = scene_owner (sim, 3 - behind);
    const get_reply_t *seen = s_warm_up (sim);
    other->holds = behind == 1 ? s_is_for_1 : s_is_for_2;
    scene_ask (sim, other, OP_PUT, scene_value_after ("plain", seen));
    if (scene_wait (sim, s_write (sim, home, "late", seen))->status == STATUS_OK)
        sim_fail (sim, "condition",
                  "a condition holds, although a plain write has changed the key");
    other->holds = NULL;
}

static void s_play_stale_peer (sim_t *sim)
{
    s_with_each_peer (sim, s_stale_peer);
}

bool short_scenes_stale_peer (scenario_t *plan)
{
    s_plan (plan, 3, s_play_stale_peer);
    return true;
}

/*  The rival gets as far as `holds` lets it, and then the home writes on the same tag. Only
 *  the peer that is `behind` hears from the home. */
static void s_race (sim_t *sim, uint8_t behind, holds_fn *holds)
{
    node_t *home = scene_owner (sim, 0), *rival = scene_fallback (sim, 0);
    const get_reply_t *seen = s_warm_up (sim);
    home->holds = behind == 1 ? s_is_for_2 : s_is_for_1;
    rival->holds = holds;
    const scene_call_t *first = s_write (sim, rival, "first", seen);
    sim_pass (sim, sim->now_us + RIVAL_US, false);
    const scene_call_t *second = s_write (sim, home, "second", seen);
    scene_pass (sim, 1);
    home->holds = rival->holds = NULL;
    scene_check_one (sim, first, second);
    const get_reply_t *after = scene_decide (sim, rival);
    if (scene_shows (after, "first") && scene_shows (after, "second"))
        sim_fail (sim, "linearizable", "a get shows two writes on the same revision");
}

static void s_open_proposal (sim_t *sim, uint8_t behind)
{
    s_race (sim, behind, behind == 1 ? s_is_commit_or_for_1 : s_is_commit_or_for_2);
}

static void s_play_open_proposal (sim_t *sim)
{
    s_with_each_peer (sim, s_open_proposal);
}

bool short_scenes_open_proposal (scenario_t *plan)
{
    s_plan (plan, 4, s_play_open_proposal);
    return true;
}

static void s_higher_promise (sim_t *sim, uint8_t behind)
{
    s_race (sim, behind, behind == 1 ? s_is_proposal_or_for_1 : s_is_proposal_or_for_2);
}

static void s_play_higher_promise (sim_t *sim)
{
    scene_set_clocks (sim, 0);
    clocks_set (scene_fallback (sim, 0), WALL_CLOCKS_TOLERANCE_MS - 5);
    s_with_each_peer (sim, s_higher_promise);
}

bool short_scenes_higher_promise (scenario_t *plan)
{
    s_plan (plan, 4, s_play_higher_promise);
    return true;
}

static void s_late_home (sim_t *sim, uint8_t behind)
{
    node_t *home = scene_owner (sim, 0), *reader = scene_owner (sim, behind);
    /* The late answers of the last part would keep the path closed for hundreds of writes. */
    scene_restart (sim, home);
    scene_work (sim, home, "all", false);
    const get_reply_t *seen = s_warm_up (sim);
    home->holds = s_follows_promise;
    reader->holds = behind == 1 ? s_is_for_2 : s_is_for_1;
    home->channel_us[ROLE_COORDINATOR][ROLE_REPLICA] = sim->now_us + 4 * SECOND_US;
    scene_wait (sim, scene_send (sim, home, OP_PUT, scene_value_if ("late", seen)));
    scene_reach (sim, scene_shows (scene_decide (sim, reader), "old"), "a get has missed a write");
    scene_pass (sim, 5);
    if (scene_shows (scene_decide (sim, reader), "late"))
        sim_fail (sim, "late-write", "a write takes effect after a decided get has missed it");
    home->holds = reader->holds = NULL;
}

static void s_play_late_home (sim_t *sim)
{
    s_with_each_peer (sim, s_late_home);
}

bool short_scenes_late_home (scenario_t *plan)
{
    s_plan (plan, 3, s_play_late_home);
    return true;
}

/* ---- the peers' step ---- */

static void s_play_overtaken (sim_t *sim)
{
    node_t *home = scene_owner (sim, 0), *rival = scene_fallback (sim, 0);
    scene_all_work (sim, "all", false);
    const get_reply_t *seen = s_warm_up (sim);
    home->holds = s_follows_promise;
    rival->holds = s_is_for_0;
    const scene_call_t *first = s_write (sim, home, "first", seen);
    SCENE_AWAIT (sim, 1, sim->held.count > 0, "a write has its promise");
    const scene_call_t *second = s_write (sim, rival, "second", seen);
    scene_reach (sim, scene_wait (sim, second)->status == STATUS_OK, "the peers choose another");
    home->holds = rival->holds = NULL;
    scene_check_one (sim, first, second);
    if (scene_shows (scene_get (sim, rival), "first"))
        sim_fail (sim, "linearizable", "a get shows a write that another one has defeated");
    scene_all_work (sim, "all", true);
}

bool short_scenes_overtaken (scenario_t *plan)
{
    s_plan (plan, 4, s_play_overtaken);
    return true;
}

static void s_play_one_peer (sim_t *sim)
{
    node_t *home = scene_owner (sim, 0), *stored = scene_owner (sim, 1);
    request_t get = {0};
    GIVE (request, &get, strict, true);
    scene_all_work (sim, "all", false);
    const get_reply_t *seen = s_warm_up (sim);
    home->holds = s_follows_promise_for_2;
    scene_ask (sim, home, OP_PUT, scene_value_if ("new", seen));
    sim_node_fall (sim, home, FAULT_POWER);
    scene_start (sim, home);
    scene_cut (sim, stored, true);
    scene_pass (sim, QUIET_S);
    if (!scene_shows (scene_ask (sim, home, OP_GET, get), "new"))
        sim_fail (sim, "decided-value", "a strict get misses an acknowledged write");
    scene_cut (sim, stored, false);
    home->holds = NULL;
    scene_all_work (sim, "all", true);
}

bool short_scenes_one_peer (scenario_t *plan)
{
    s_plan (plan, 3, s_play_one_peer);
    return true;
}

/* ---- power cuts before a flush ---- */

/*  Returns true if a get of one owner shows the value. Repair runs meanwhile. */
static bool s_is_shown (sim_t *sim, const node_t *node, const char *value)
{
    request_t get = {0};
    GIVE (request, &get, r, 1);
    const scene_call_t *call = scene_send (sim, node, OP_GET, get);
    scene_pass (sim, QUIET_S);
    return call->status == STATUS_OK && scene_shows (&call->reply, value);
}

static void s_cut_power (sim_t *sim, node_t *node)
{
    sim_node_fall (sim, node, FAULT_POWER);
    node->hung_until_us = 0;
}

static void s_play_home_power (sim_t *sim)
{
    node_t *home = scene_owner (sim, 0), *other = scene_owner (sim, 1);
    const get_reply_t *seen = s_warm_up (sim);
    home->hung_until_us = UINT64_MAX / 2;
    const scene_call_t *first = s_write (sim, home, "first", seen);
    sim_pass (sim, sim->now_us + 2000, false);
    s_is_shown (sim, home, "first");
    scene_reach (sim, first->status == STATUS_OK, "the peers decide without the home's disk");
    s_cut_power (sim, home);
    scene_start (sim, home);
    scene_check_one (sim, first, s_write (sim, other, "second", seen));
}

bool short_scenes_home_power (scenario_t *plan)
{
    s_plan (plan, 3, s_play_home_power);
    return true;
}

static void s_play_peer_power (sim_t *sim)
{
    node_t *home = scene_owner (sim, 0), *one = scene_owner (sim, 1), *other = scene_owner (sim, 2);
    const get_reply_t *seen = s_warm_up (sim);
    home->holds = s_follows_promise;
    s_write (sim, home, "first", seen);
    SCENE_AWAIT (sim, 1, sim->held.count > 0, "a write has its promise");
    one->hung_until_us = other->hung_until_us = UINT64_MAX / 2;
    home->holds = NULL;
    scene_pass (sim, 1);
    bool shown = s_is_shown (sim, one, "first");
    sim_node_fall (sim, home, FAULT_KILL);
    s_cut_power (sim, one);
    s_cut_power (sim, other);
    scene_start (sim, one);
    scene_start (sim, other);
    scene_pass (sim, QUIET_S); /* Nodes that have both restarted wait for the third member. */
    if (scene_wait (sim, s_write (sim, one, "second", seen))->status == STATUS_OK && shown)
        sim_fail (sim, "linearizable", "a write takes effect in place of one that a get has shown");
    scene_start (sim, home);
}

bool short_scenes_peer_power (scenario_t *plan)
{
    s_plan (plan, 3, s_play_peer_power);
    plan->settings.repair_s = 2;
    return true;
}
