/*  count_scenes.c - see count_scenes.h. */
#include "count_scenes.h"

#include "scene.h"
#include "simulator/checkers/inventory.h"
#include "simulator/disk_faults.h"
#include "simulator/names.h"
#include "simulator/network.h"
#include "simulator/sim_node.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t DOWN_S = 10;  /* Gossip has found a node down, or up again, after this time. */
constexpr uint64_t TIDY_S = 300; /* A purge or a fold has ended by then. */
/* Clocks that are set back so far stay behind a value for a scene. */
constexpr int64_t BEHIND_MS = 30'000;

/*  Sends a `write` that adds to the field, or to the key's own counter. */
static const get_reply_t *s_add (sim_t *sim, const node_t *node, const char *field, int64_t amount,
                                 request_t request)
{
    change_t change = scene_change ("add", field);
    GIVE (change, &change, amount, amount);
    GIVE (request, &request, changes, ((change_list_t){&change, 1}));
    return scene_ask (sim, node, OP_WRITE, request);
}

/*  Likewise, but on a condition, as a gateway does. */
static void s_add_decided (sim_t *sim, const node_t *node, int64_t amount)
{
    const get_reply_t *seen = scene_decide (sim, node);
    request_t request = scene_after (seen);
    GIVE (request, &request, if_unchanged, bytes_lend (seen->tag));
    GIVE (request, &request, merge, true);
    s_add (sim, node, NULL, amount, request);
}

static void s_check (sim_t *sim, const char *checker, const get_reply_t *reply, int64_t count)
{
    if (reply->count != count)
        sim_fail (sim, checker, "the count is %lld, and not %lld", (long long) reply->count,
                  (long long) count);
}

static bool s_plan (scenario_t *plan, uint8_t n, void (*play) (sim_t *sim))
{
    scene_plan (plan, n, n, play);
    plan->purges = true;
    plan->settings.shares_count = 3;
    return true;
}

/* ---- deletes ---- */

static void s_play_purged (sim_t *sim)
{
    const node_t *node = scene_owner (sim, 0);
    s_add_decided (sim, node, 1);
    const get_reply_t *seen = scene_get (sim, node);
    scene_ask (sim, node, OP_DELETE, scene_after (seen));
    SCENE_AWAIT (sim, TIDY_S, scene_owners_have (sim, SCENE_NOTHING), "the counter is purged");
    s_add_decided (sim, node, 10);
    scene_ask (sim, node, OP_DELETE, scene_after (seen));
    s_check (sim, "reset", scene_get (sim, node), 10);
}

bool count_scenes_purged (scenario_t *plan)
{
    return s_plan (plan, 3, s_play_purged);
}

static void s_play_narrow (sim_t *sim)
{
    const node_t *node = scene_owner (sim, 0);
    key_name_t name = {.bytes = bytes_text ("named")};
    request_t get = {0};
    s_add (sim, node, "one", 1, (request_t){0});
    s_add (sim, node, "other", 1, (request_t){0});
    s_add (sim, node, "named", 1, (request_t){0});
    GIVE (request, &get, only, ((key_name_list_t){&name, 1}));
    GIVE (request, &get, limit, 1);
    const get_reply_t *seen = scene_ask (sim, node, OP_GET, get);
    scene_reach (sim, seen->narrow, "a context is narrow");
    s_add (sim, node, "named", 10, (request_t){0});
    request_t delete = scene_after (seen), field = {0};
    GIVE (request, &delete, field, name.bytes);
    GIVE (request, &field, field, name.bytes);
    scene_ask (sim, node, OP_DELETE, delete);
    s_check (sim, "reset", scene_ask (sim, node, OP_GET, field), 10);
}

bool count_scenes_narrow (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_narrow);
    return true;
}

static void s_play_outlived (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0), *away = scene_owner (sim, 2);
    s_add (sim, away, NULL, 100, (request_t){0});
    scene_pass (sim, 1);
    scene_cut (sim, away, true);
    scene_pass (sim, DOWN_S);
    for (unsigned i = 0; i < 3; i++) {
        s_add (sim, node, NULL, 1, scene_expiring ((request_t){0}, i < 2 ? 1 : 3600));
        scene_pass (sim, 2);
    }
    s_add (sim, away, NULL, 10, scene_alone ((request_t){0}));
    scene_cut (sim, away, false);
    scene_pass (sim, DOWN_S);
    s_check (sim, "ended", scene_get (sim, node), 11);
}

bool count_scenes_outlived (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_outlived);
    return true;
}

/* ---- deciders ---- */

static void s_play_import (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0);
    request_t export = {0}, import = {0};
    GIVE (request, &export, whole, true);
    s_add_decided (sim, node, 1);
    scene_pass (sim, 1);
    node->copy = memory_store_backup (node->store);
    s_add_decided (sim, node, 10);
    GIVE (request, &import, object, bytes_lend (scene_ask (sim, node, OP_GET, export)->object));
    sim_node_fall (sim, node, FAULT_RESTORE);
    disk_faults_restore (sim, node);
    sim->renewed[0] = 0; /* There is no other member that could notice it. */
    scene_start (sim, node);
    s_add_decided (sim, node, 100);
    scene_reach (sim, scene_get (sim, node)->count == 101, "only an export has an increment");
    scene_ask (sim, node, OP_RESTORE, import);
    s_check (sim, "counted", scene_get (sim, node), 111);
}

bool count_scenes_import (scenario_t *plan)
{
    scene_plan (plan, 1, 1, s_play_import);
    scenario_set_fault (plan, FAULT_RESTORE, 0, 0);
    return true;
}

/*  Returns true if the node has two values, and both have the same time. */
static bool s_has_tie (sim_t *sim, const node_t *node)
{
    object_t state;
    size_t count = 0;
    inventory_load (sim, node->store, bytes_text (NAMES_SCENE), INVENTORY_OWN, &state);
    for (size_t i = 0; i < state.siblings.count; i++)
        count += sibling_is (&state.siblings.items[i], KIND_VALUE) &&
                 state.siblings.items[i].hlc == object_hlc (&state);
    object_clear (&state);
    return count == 2;
}

/*  Cuts `apart` off. It puts 100, and the node 200, both just after the value that they replace. */
static void s_put_apart (sim_t *sim, const node_t *node, const node_t *apart)
{
    scene_ask (sim, node, OP_PUT, scene_value ("0"));
    const get_reply_t *seen = scene_get (sim, node);
    scene_set_clocks (sim, -BEHIND_MS);
    scene_pass (sim, DOWN_S);
    scene_cut (sim, apart, true);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, apart, OP_PUT, scene_alone (scene_value_after ("100", seen)));
    scene_ask (sim, node, OP_PUT, scene_value_after ("200", seen));
}

/*  Checks that one increment counts if the newest value is its `base`, and else none. */
static void s_check_base (sim_t *sim, const node_t *node, const char *base)
{
    request_t get = {0};
    GIVE (request, &get, newest, true);
    GIVE (request, &get, overrules, true); /* so that the value and the count stand apart */
    const get_reply_t *seen = scene_ask (sim, node, OP_GET, get);
    s_check (sim, "tally", seen, scene_shows (seen, base) ? 1 : 0);
}

static void s_play_tie (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0), *fallback = scene_fallback (sim, 0);
    s_put_apart (sim, node, fallback); /* Both mint for the same slot. */
    scene_ask (sim, node, OP_PUT, scene_value_if ("300", scene_decide (sim, node)));
    s_add_decided (sim, node, 1);
    scene_set_clocks (sim, 0);
    scene_cut (sim, fallback, false);
    SCENE_AWAIT (sim, 60, s_has_tie (sim, node), "two values have one time");
    s_check_base (sim, node, "300");
}

bool count_scenes_tie (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_tie);
    return true;
}

static void s_play_homes (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0), *other = scene_owner (sim, 1);
    s_put_apart (sim, node, other);
    s_add_decided (sim, node, 1);
    scene_set_clocks (sim, 0);
    scene_cut (sim, other, false);
    scene_pass (sim, DOWN_S);
    scene_reach (sim, scene_get (sim, node)->values.count == 2, "two values meet");
    s_check_base (sim, node, "200");
}

bool count_scenes_homes (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_homes);
    return true;
}

/* ---- folds ---- */

static size_t s_count (sim_t *sim, const node_t *node, unsigned kinds)
{
    object_t state;
    size_t count = 0;
    inventory_load (sim, node->store, bytes_text (NAMES_SCENE), INVENTORY_OWN, &state);
    for (size_t i = 0; i < state.siblings.count; i++)
        count += sibling_is (&state.siblings.items[i], kinds);
    object_clear (&state);
    return count;
}

/*  Adds 1110 under three new deciders. With one more share, the counter wants a fold. */
static void s_crowd (sim_t *sim, node_t *node)
{
    for (int64_t amount = 10; amount <= 1000; amount *= 10) {
        scene_pass (sim, 1); /* A start in the millisecond of an increment keeps its decider. */
        scene_restart (sim, node);
        s_add_decided (sim, node, amount);
    }
}

static bool s_is_folded (sim_t *sim, const node_t *node)
{
    return s_count (sim, node, KINDS_COUNTED) <= 2;
}

/*  Returns true if the reply has only this value, and no count. */
static bool s_shows (const get_reply_t *reply, const char *value)
{
    return reply->values.count == 1 && !HAS (get_reply, reply, count) &&
           bytes_equal (reply->values.items[0].bytes, bytes_text (value));
}

static void s_play_overruled (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0);
    s_add_decided (sim, node, 1);
    scene_pass (sim, 2);
    scene_ask (sim, node, OP_PUT, scene_value ("0"));
    scene_reach (sim, s_shows (scene_get (sim, node), "0"), "a value overrules a share");
    s_crowd (sim, node);
    SCENE_AWAIT (sim, TIDY_S, s_is_folded (sim, node), "the counter is folded");
    if (!s_shows (scene_get (sim, node), "1110"))
        sim_fail (sim, "tally", "the value is not 1110, or has a count beside it");
}

bool count_scenes_overruled (scenario_t *plan)
{
    return s_plan (plan, 1, s_play_overruled);
}

static bool s_is_last_step (const message_t *message)
{
    return message->type == MESSAGE_purge && message->purge.step == PURGE_REMOVE;
}

static void s_play_folded (sim_t *sim)
{
    node_t *first = scene_owner (sim, 0), *ahead = scene_owner (sim, 1);
    node_t *behind = scene_owner (sim, 2);
    s_add_decided (sim, first, 1);
    s_crowd (sim, first);
    SCENE_AWAIT (sim, TIDY_S, s_count (sim, first, KIND_FOLD_PLAN) > 0, "a fold is planned");
    first->holds = s_is_last_step;
    SCENE_AWAIT (sim, TIDY_S, sim->held.count > 0, "the owners are told to fold");
    scene_all_work (sim, "anti_entropy", false);
    network_release_to (sim, ahead);
    SCENE_AWAIT (sim, 1, s_is_folded (sim, ahead), "one owner has folded");
    scene_cut (sim, ahead, true);
    scene_pass (sim, DOWN_S);
    scene_reach (sim, !s_is_folded (sim, first) && !s_is_folded (sim, behind),
                 "a majority has not folded");
    s_add_decided (sim, first, 10000);
    first->holds = NULL;
    scene_cut (sim, ahead, false);
    scene_pass (sim, DOWN_S);
    s_check (sim, "tally", scene_get (sim, first), 11111);
    scene_all_work (sim, "anti_entropy", true);
}

bool count_scenes_folded (scenario_t *plan)
{
    return s_plan (plan, 3, s_play_folded);
}

static void s_play_twin (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0), *fallback = scene_fallback (sim, 0);
    scene_cut (sim, fallback, true);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, fallback, OP_PUT, scene_alone (scene_again (scene_value ("100"))));
    scene_pass (sim, 1);
    scene_ask (sim, node, OP_PUT, scene_value ("200"));
    scene_pass (sim, 1);
    scene_ask (sim, node, OP_PUT, scene_again (scene_value ("100")));
    s_add_decided (sim, node, 1);
    scene_reach (sim, scene_has_hint (fallback), "the earlier twin waits in a hint");
    scene_cut (sim, fallback, false);
    SCENE_AWAIT (sim, 60, !scene_has_hint (fallback), "the hint is delivered");
    s_check_base (sim, node, "100");
}

bool count_scenes_twin (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_twin);
    return true;
}
