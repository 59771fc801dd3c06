/*  read_scenes.c - see read_scenes.h. */
#include "read_scenes.h"

#include "actors/replica/replica_state.h"
#include "scene.h"
#include "simulator/checkers/inventory.h"
#include "simulator/names.h"

constexpr uint64_t DOWN_S = 10; /* Gossip has found a node down, or up again, after this time. */
constexpr uint64_t LARGE_BYTES = 24; /* Each state with a field is large then. */

/*  Gets the field `old` so often that the node keeps the key's state. Returns the last status. */
static status_t s_read_often (sim_t *sim, const node_t *node)
{
    key_name_t name = {.bytes = bytes_text ("old")};
    request_t get = {0};
    GIVE (request, &get, only, ((key_name_list_t){&name, 1}));
    for (unsigned i = 0; i < 3; i++)
        scene_ask (sim, node, OP_GET, get);
    return scene_wait (sim, scene_send (sim, node, OP_GET, get))->status;
}

static void s_play_kept (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0), *other = scene_owner (sim, 1);
    scene_all_work (sim, "anti_entropy", false);
    scene_ask (sim, other, OP_PUT, scene_field ("old"));
    s_read_often (sim, node);
    node->port_closed = true;
    scene_ask (sim, other, OP_PUT, scene_field ("new"));
    scene_pass (sim, 3);
    node->port_closed = false;
    if (!scene_has_field (sim, node, "new"))
        sim_fail (sim, "stale-read", "a get of all owners misses a field");
    scene_ask (sim, node, OP_EXPIRE, scene_expiring ((request_t){0}, 3));
    scene_pass (sim, 1);
    scene_reach (sim, s_read_often (sim, node) == STATUS_OK, "a key is read before it expires");
    scene_pass (sim, 3);
    if (s_read_often (sim, node) == STATUS_OK)
        sim_fail (sim, "ended", "a get finds an expired key");
    scene_all_work (sim, "anti_entropy", true);
}

bool read_scenes_kept (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_kept);
    plan->settings.large_bytes = plan->settings.kept_bytes = LARGE_BYTES;
    plan->settings.hints_bytes = 1;
    return true;
}

static void s_play_floor (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0), *other = scene_owner (sim, 1);
    const get_reply_t *old = scene_ask (sim, node, OP_PUT, scene_value ("old"));
    request_t put = scene_alone (scene_expiring (scene_value_after ("new", old), 1)), get = {0};
    scene_pass (sim, 1);
    scene_cut (sim, node, true);
    scene_pass (sim, DOWN_S);
    GIVE (request, &get, floor, bytes_lend (scene_ask (sim, node, OP_PUT, put)->context));
    scene_pass (sim, 2);
    const get_reply_t *reply = scene_ask (sim, other, OP_GET, get);
    scene_reach (sim, scene_shows (reply, "old"), "a majority has the replaced value");
    if (!reply->stale)
        sim_fail (sim, "floor", "a get shows a value that its client has replaced");
    scene_cut (sim, node, false);
}

bool read_scenes_floor (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_floor);
    return true;
}

/*  Gives the node a hint with the state of `from`, as if it had been a fallback before. */
static bool s_give_hint (sim_t *sim, node_t *node, const node_t *from, uint8_t slot)
{
    replica_t *replica = node->actors[ROLE_REPLICA].core;
    place_t place = place_of (1, bytes_text (NAMES_SCENE));
    object_t state;
    if (!inventory_load (sim, from->store, place.key, INVENTORY_OWN, &state))
        return false;
    int rc = hints_save (&replica->hints, place, slot, &state, &(stored_t){0},
                         object_hlc (&state) >> 16, NULL);
    object_clear (&state);
    return rc == STORE_OK;
}

static void s_play_hinted (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0), *other = scene_owner (sim, 1);
    scene_all_work (sim, "all", false);
    scene_ask (sim, other, OP_PUT, scene_field ("old"));
    scene_pass (sim, 1);
    scene_cut (sim, node, true);
    scene_ask (sim, other, OP_PUT, scene_field ("new"));
    scene_pass (sim, DOWN_S);
    scene_cut (sim, node, false);
    scene_pass (sim, DOWN_S);
    scene_reach (sim, s_give_hint (sim, node, other, 2), "an owner has a hint");
    scene_get (sim, other);
    scene_all_work (sim, "all", true);
}

bool read_scenes_hinted (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_hinted);
    plan->settings.large_bytes = LARGE_BYTES;
    return true;
}
