/*  twin_scenes.c - see twin_scenes.h. */
#include "twin_scenes.h"

#include "scene.h"
#include "simulator/network.h"

constexpr uint64_t DOWN_S = 10; /* Gossip has found a node down, or up again, after this time. */

static void s_delete_field (sim_t *sim, const node_t *node, const char *name)
{
    request_t get = {0};
    GIVE (request, &get, field, bytes_text (name));
    request_t delete = scene_after (scene_ask (sim, node, OP_GET, get));
    GIVE (request, &delete, field, bytes_text (name));
    scene_ask (sim, node, OP_DELETE, delete);
}

/*  Sends a write to an owner, and again to a fallback that is cut off. */
static void s_leave_twin (sim_t *sim, op_t op, request_t request)
{
    node_t *fallback = scene_fallback (sim, 0);
    scene_cut (sim, fallback, true);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, scene_owner (sim, 0), op, scene_named (request));
    scene_ask (sim, fallback, op, scene_alone (scene_again (request)));
}

static void s_hand_off (sim_t *sim)
{
    const node_t *fallback = scene_fallback (sim, 0);
    scene_reach (sim, scene_has_hint (fallback), "a twin waits in a hint");
    scene_cut (sim, fallback, false);
    SCENE_AWAIT (sim, 60, !scene_has_hint (fallback), "the hint is delivered");
}

static void s_play_hint (sim_t *sim)
{
    const node_t *owner = scene_owner (sim, 0);
    s_leave_twin (sim, OP_PUT, scene_value ("old"));
    scene_ask (sim, owner, OP_DELETE, scene_after (scene_get (sim, owner)));
    s_hand_off (sim);
    if (scene_shows (scene_get (sim, owner), "old"))
        sim_fail (sim, "resurrection-by-twin", "the deleted value is back");
}

bool twin_scenes_hint (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_hint);
    return true;
}

static void s_play_fields (sim_t *sim)
{
    static const char *const names[] = {"one", "other"};
    const node_t *owner = scene_owner (sim, 0);
    const char *deleted = names[sim->plan.seed % 2], *kept = names[1 - sim->plan.seed % 2];
    change_t changes[] = {scene_change ("put", names[0]), scene_change ("put", names[1])};
    s_leave_twin (sim, OP_WRITE, scene_changes (changes, 2));
    s_delete_field (sim, owner, deleted);
    s_hand_off (sim);
    if (!scene_has_field (sim, owner, kept))
        sim_fail (sim, "lost-write", "the delete of one field has removed another");
    if (scene_has_field (sim, owner, deleted))
        sim_fail (sim, "resurrection-by-twin", "the deleted field is back");
}

bool twin_scenes_fields (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_fields);
    return true;
}

static bool s_is_mint (const message_t *message)
{
    return message->type == MESSAGE_mint;
}

static void s_play_late_try (sim_t *sim)
{
    node_t *owner = scene_owner (sim, 0), *node = scene_fallback (sim, 0);
    request_t put = scene_again (scene_field ("member"));
    GIVE (request, &put, strict, true);
    scene_ask (sim, owner, OP_PUT, scene_named (scene_field ("member")));
    node->holds = s_is_mint;
    const scene_call_t *late = scene_send (sim, node, OP_PUT, scene_patient (put));
    SCENE_AWAIT (sim, 1, sim->held.count > 0, "a resend is under way");
    s_delete_field (sim, owner, "member");
    scene_ask (sim, owner, OP_PUT, scene_field ("member"));
    scene_reach (sim, late->status == STATUS_NO_NODE, "the field is put anew before the resend");
    node->holds = NULL;
    network_release (sim);
    scene_wait (sim, late);
    if (!scene_has_field (sim, owner, "member"))
        sim_fail (sim, "lost-write", "a late resend has removed a later put");
}

bool twin_scenes_late_try (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_late_try);
    return true;
}

static void s_play_latest (sim_t *sim)
{
    node_t *owner = scene_owner (sim, 0), *fallback = scene_fallback (sim, 0);
    request_t resend = scene_again (scene_value ("old"));
    scene_cut (sim, fallback, true);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, owner, OP_PUT, resend);
    scene_ask (sim, owner, OP_PUT, scene_value_after ("new", scene_get (sim, owner)));
    scene_pass (sim, 1);
    scene_ask (sim, fallback, OP_PUT, scene_alone (resend));
    s_hand_off (sim);
    if (scene_get (sim, owner)->values.count == 0)
        sim_fail (sim, "lost-write", "a key that nobody has deleted has no value");
}

bool twin_scenes_latest (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_latest);
    plan->settings.policy = POLICY_LAST_WRITE_WINS;
    return true;
}

/*  Sends a first try, and lets another client change it. Returns the node for the resend. */
static const node_t *s_overtake (sim_t *sim, op_t op, request_t first, void (*change) (sim_t *sim))
{
    uint64_t trouble = sim->plan.seed / 3 % 4;
    node_t *home = scene_owner (sim, 0), *last = scene_owner (sim, 2);
    scene_ask (sim, home, op, scene_named (first));
    scene_pass (sim, 1);
    change (sim);
    scene_pass (sim, 1);
    if (trouble == 1) { /* Only the owner that a quorum leaves out remembers the first try. */
        scene_restart (sim, home);
        scene_restart (sim, scene_owner (sim, 1));
        return home;
    }
    if (trouble == 2) { /* The others know the first try only from its state. */
        scene_cut (sim, home, true);
        scene_pass (sim, DOWN_S);
    }
    return trouble == 3 ? scene_fallback (sim, 0) : last;
}

static void s_replace_value (sim_t *sim)
{
    const node_t *owner = scene_owner (sim, 1);
    scene_ask (sim, owner, OP_PUT, scene_value_after ("new", scene_get (sim, owner)));
}

static void s_remove_member (sim_t *sim)
{
    s_delete_field (sim, scene_owner (sim, 1), "member");
}

static void s_persist (sim_t *sim)
{
    scene_ask (sim, scene_owner (sim, 1), OP_PERSIST, (request_t){0});
}

static void s_play_once (sim_t *sim)
{
    static const struct {
        op_t op;
        void (*change) (sim_t *sim);
    } kinds[] = {{OP_PUT, s_replace_value}, {OP_PUT, s_remove_member}, {OP_EXPIRE, s_persist}};
    uint64_t kind = sim->plan.seed % 3;
    request_t first = kind == 0   ? scene_value ("old")
                      : kind == 1 ? scene_field ("member")
                                  : scene_expiring ((request_t){0}, 600);
    if (kind == 2)
        scene_ask (sim, scene_owner (sim, 0), OP_PUT, scene_value ("kept"));
    const node_t *node = s_overtake (sim, kinds[kind].op, first, kinds[kind].change);
    scene_ask (sim, node, kinds[kind].op, scene_again (first));
    scene_cut (sim, scene_owner (sim, 0), false);
    scene_pass (sim, kind == 2 ? 620 : DOWN_S);
    if (kind == 0 && scene_shows (scene_get (sim, node), "old"))
        sim_fail (sim, "false-siblings-by-twin", "a resend has brought a replaced value back");
    if (kind == 1 && scene_has_field (sim, node, "member"))
        sim_fail (sim, "resurrection-by-twin", "a resend has brought a removed member back");
    if (kind == 2 && !scene_shows (scene_get (sim, node), "kept"))
        sim_fail (sim, "renewed", "a resent expiry time has undone a persist");
}

bool twin_scenes_once (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_once);
    return true;
}
