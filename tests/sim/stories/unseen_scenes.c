/*  unseen_scenes.c - see unseen_scenes.h. */
#include "unseen_scenes.h"

#include "scene.h"

constexpr uint64_t DOWN_S = 10; /* Gossip has found a node down, or up again, after this time. */

/*  Cuts off the nodes in the list, which ends with NULL, and joins all others. */
static void s_cut_only (sim_t *sim, const node_t *const *nodes)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        scene_cut (sim, &sim->nodes[i], false);
    for (; *nodes != NULL; nodes++)
        scene_cut (sim, *nodes, true);
    scene_pass (sim, DOWN_S);
}

#define CUT_ONLY(sim, ...) s_cut_only ((sim), (const node_t *const[]){__VA_ARGS__, NULL})

/*  Puts a value with w = 1. `seen` is NULL for a put without a context. */
static const get_reply_t *s_put (sim_t *sim, const node_t *node, const char *value,
                                 const get_reply_t *seen)
{
    request_t put = seen != NULL ? scene_value_after (value, seen) : scene_value (value);
    const get_reply_t *reply = scene_ask (sim, node, OP_PUT, scene_alone (put));
    scene_pass (sim, 1); /* The owners that it reaches have it by then. */
    return reply;
}

static const get_reply_t *s_resend (sim_t *sim, const node_t *node, const char *value)
{
    scene_ask (sim, node, OP_PUT, scene_named (scene_value (value)));
    const get_reply_t *reply = scene_ask (sim, node, OP_PUT, scene_again (scene_value (value)));
    scene_pass (sim, 1);
    return reply;
}

static void s_check_milk (sim_t *sim, const node_t *node)
{
    request_t get = {0};
    GIVE (request, &get, r, 1);
    const get_reply_t *reply = scene_ask (sim, node, OP_GET, scene_patient (get));
    scene_reach (sim, !scene_shows (reply, "milk eggs"), "an owner lacks the successor");
    if (!scene_shows (reply, "milk"))
        sim_fail (sim, "stale-read", "a write has removed a value that its client has never seen");
}

/*  Lets all nodes meet. The key must then have `count` values, and these two among them. */
static void s_check_end (sim_t *sim, size_t count, const char *phone, const char *laptop)
{
    s_cut_only (sim, (const node_t *const[]){NULL});
    const get_reply_t *reply = scene_get (sim, scene_owner (sim, 0));
    if (!scene_shows (reply, phone) || !scene_shows (reply, laptop))
        sim_fail (sim, "lost-write", "the last value of a client is gone");
    else if (reply->values.count != count)
        sim_fail (sim, "false-siblings", "a spared value stays beside its successor");
}

static void s_play_presumed (sim_t *sim)
{
    const node_t *near = scene_owner (sim, 0), *far = scene_owner (sim, 1);
    s_put (sim, near, "milk", NULL);
    CUT_ONLY (sim, far, scene_owner (sim, 2));
    s_put (sim, near, "milk eggs", scene_ask (sim, near, OP_GET, (request_t){0}));
    const get_reply_t *laptop = s_put (sim, near, "bread", NULL);
    CUT_ONLY (sim, near, scene_fallback (sim, 0));
    s_put (sim, far, "bread butter", laptop);
    s_check_milk (sim, far);
    s_check_end (sim, 2, "milk eggs", "bread butter");
}

bool unseen_scenes_presumed (scenario_t *plan)
{
    scene_plan (plan, 4, 3, s_play_presumed);
    return true;
}

static void s_play_resent (sim_t *sim)
{
    const node_t *near = scene_owner (sim, 0), *far = scene_owner (sim, 1);
    const get_reply_t *phone = s_resend (sim, near, "milk");
    CUT_ONLY (sim, near);
    s_put (sim, near, "milk eggs", phone);
    s_put (sim, far, "bread butter", s_put (sim, near, "bread", NULL));
    s_check_milk (sim, far);
    s_check_end (sim, 2, "milk eggs", "bread butter");
}

bool unseen_scenes_resent (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_resent);
    return true;
}

static void s_play_record (sim_t *sim)
{
    const node_t *near = scene_owner (sim, 0), *between = scene_owner (sim, 1),
                 *far = scene_owner (sim, 2);
    const get_reply_t *phone = s_put (sim, near, "milk", NULL);
    CUT_ONLY (sim, far);
    const get_reply_t *tablet = s_resend (sim, near, "tea");
    s_put (sim, near, "milk eggs", phone);
    CUT_ONLY (sim, far, near);
    s_put (sim, near, "green tea", tablet);
    const get_reply_t *laptop = s_put (sim, near, "bread", NULL);
    s_put (sim, far, "bread jam", s_put (sim, between, "bread butter", laptop));
    s_check_milk (sim, far);
    s_check_end (sim, 3, "milk eggs", "bread jam");
}

bool unseen_scenes_record (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_record);
    return true;
}

static void s_play_chain (sim_t *sim)
{
    const node_t *near = scene_owner (sim, 0), *far = scene_owner (sim, 2);
    const get_reply_t *phone = s_put (sim, near, "milk", NULL);
    CUT_ONLY (sim, far);
    phone = s_put (sim, near, "milk eggs", phone);
    CUT_ONLY (sim, far, near);
    s_put (sim, near, "milk eggs ham", phone);
    s_put (sim, far, "bread butter", s_put (sim, near, "bread", NULL));
    s_check_milk (sim, far);
    CUT_ONLY (sim, near);
    scene_reach (sim, !scene_shows (scene_ask (sim, far, OP_GET, (request_t){0}), "milk"),
                 "the first successor has arrived");
    s_check_end (sim, 2, "milk eggs ham", "bread butter");
}

bool unseen_scenes_chain (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_chain);
    return true;
}
