/*  listing_scene.c - see listing_scene.h. */
#include "listing_scene.h"

#include "scene.h"
#include "simulator/checkers/inventory.h"
#include "simulator/names.h"

constexpr uint64_t NOTICED_S = 10; /* Gossip has noticed a cut, or its end, after this time. */
constexpr uint64_t TTL_S = 15;     /* It outlasts one such wait, and not two. */

typedef struct {
    sim_t *sim;
    node_t *behind, *current, *third;
} cast_t;

static void s_cut (sim_t *sim, const node_t *node, bool cut)
{
    scene_cut (sim, node, cut);
    scene_pass (sim, NOTICED_S);
}

static bool s_differ (const cast_t *cast, const node_t *one, const node_t *other)
{
    bytes_t states[2] = {};
    for (size_t i = 0; i < 2; i++) {
        object_t object;
        if (!inventory_load (cast->sim, (i == 0 ? one : other)->store, bytes_text (NAMES_SCENE),
                             INVENTORY_OWN, &object))
            continue;
        states[i] = object_encode (&object);
        object_clear (&object);
    }
    bool differ = !bytes_equal (states[0], states[1]);
    bytes_clear (&states[0]);
    bytes_clear (&states[1]);
    return differ;
}

static void s_list (sim_t *sim, const node_t *node, bool live, const char *history)
{
    request_t request = {0};
    GIVE (request, &request, partition, 0);
    const scene_call_t *call = scene_wait (sim, scene_send (sim, node, OP_KEYS, request));
    keys_reply_t page = {0};
    bool whole = call->status == STATUS_OK &&
                 codec_decode (&keys_reply_schema, call->frame, &page, NULL) == 0;
    scene_reach (sim, whole, "a listing is answered");
    if (whole && page.keys.count != live)
        sim_fail (sim, "listing", "node%zu lists the key %zu times, after %s", node->index + 1,
                  page.keys.count, history);
    codec_clear (&keys_reply_schema, &page);
}

/*  Parts one owner from the others. What either side writes then stays there until s_judge. */
static void s_part (const cast_t *cast)
{
    scene_pass (cast->sim, 1);
    scene_all_work (cast->sim, "all", false);
    s_cut (cast->sim, cast->behind, true);
}

/*  Ends the cut, lists the key, and lets the owners become equal. A write with w = 1 is promised
 *  only to a listing that asks its owner, so `majority` says whether two owners have each write. */
static void s_judge (const cast_t *cast, bool majority, bool live, const char *history)
{
    sim_t *sim = cast->sim;
    s_cut (sim, cast->behind, false);
    for (uint8_t slot = 0; slot < 3 && majority; slot++)
        s_list (sim, scene_owner (sim, slot), live, history);
    s_cut (sim, cast->third, true);
    s_list (sim, cast->behind, live, history);
    s_list (sim, cast->current, live, history);
    scene_reach (sim, s_differ (cast, cast->behind, cast->current), "an owner is still behind");
    s_cut (sim, cast->third, false);
    scene_all_work (sim, "all", true);
    SCENE_AWAIT (sim, 60,
                 !s_differ (cast, cast->behind, cast->current) &&
                     !s_differ (cast, cast->third, cast->current),
                 "the owners are equal");
}

static request_t s_delete_field (const char *name, const get_reply_t *put)
{
    request_t request = scene_after (put);
    GIVE (request, &request, field, bytes_text (name));
    return request;
}

static void s_play (sim_t *sim)
{
    uint64_t first = sim->plan.seed % 3;
    node_t *behind = &sim->nodes[first], *current = &sim->nodes[(first + 1) % 3];
    const cast_t cast = {sim, behind, current, &sim->nodes[(first + 2) % 3]};

    s_part (&cast);
    const get_reply_t *put = scene_ask (sim, current, OP_PUT, scene_value ("first"));
    s_judge (&cast, true, true, "a missed put");

    s_part (&cast);
    scene_ask (sim, current, OP_DELETE, scene_after (put));
    s_judge (&cast, true, false, "a missed delete");

    s_part (&cast);
    scene_ask (sim, behind, OP_PUT, scene_alone (scene_value ("again")));
    s_judge (&cast, false, true, "a put at one owner, after a delete");

    s_part (&cast);
    scene_ask (sim, current, OP_EXPIRE, scene_expiring ((request_t){0}, 1));
    s_judge (&cast, true, false, "a missed expiry time");

    scene_ask (sim, current, OP_PUT, scene_expiring (scene_value ("brief"), TTL_S));
    s_part (&cast);
    scene_ask (sim, current, OP_PERSIST, (request_t){0});
    s_judge (&cast, true, true, "a missed renewal");

    scene_ask (sim, current, OP_DELETE, scene_after (scene_get (sim, current)));
    const get_reply_t *one = scene_ask (sim, current, OP_PUT, scene_field ("one"));
    const get_reply_t *two = scene_ask (sim, current, OP_PUT, scene_field ("two"));
    s_part (&cast);
    scene_ask (sim, current, OP_DELETE, s_delete_field ("one", one));
    scene_ask (sim, behind, OP_DELETE, scene_alone (s_delete_field ("two", two)));
    s_judge (&cast, false, false, "each side has deleted one of two fields");
}

bool listing_scene_direct (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play);
    plan->settings.grace_s = 3600; /* The tombstones stay. */
    return true;
}
