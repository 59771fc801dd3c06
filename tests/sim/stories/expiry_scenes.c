/*  expiry_scenes.c - see expiry_scenes.h. */
#include "expiry_scenes.h"

#include "scene.h"
#include "simulator/checkers/replies.h"
#include "simulator/clocks.h"
#include "simulator/settle.h"
#include "tests/sim/checkers/shop_history.h"
#include "tests/sim/workloads/scenario_changes.h"
#include "tests/sim/workloads/shop_clients.h"

/* Gossip has noticed a cut, its end, or another time after so long. */
constexpr uint64_t NOTICED_S = 10;
constexpr uint64_t LIFE_S = 60;
constexpr uint64_t HOUR_MS = 3'600'000;

/*  Sends an `add` or an `expire` of the shop's first key. It is strict unless `w` is 1. */
static void s_write (sim_t *sim, const node_t *node, op_t op, uint64_t ttl_ms, uint8_t w)
{
    shop_key_t *key = shop_history_key (sim, 0);
    uint8_t number = (uint8_t) key->count++;
    shop_write_t *write = &key->writes[number];
    *write = (shop_write_t){.op = op,
                            .id = {0, number},
                            .adds = op == OP_ADD ? SHOP_OWN : 0,
                            .key_end.ttl_ms = ttl_ms,
                            .strict = w > 1,
                            .w = w,
                            .sent = 1,
                            .sent_us = sim->now_us,
                            .tried_us = sim->now_us};
    request_t request = {0};
    GIVE (request, &request, w, w);
    if (op == OP_ADD)
        GIVE (request, &request, amount, (int64_t) 1 << 2 * number);
    else
        GIVE (request, &request, put_id, bytes_view (write->id, sizeof write->id));
    if (ttl_ms > 0)
        GIVE (request, &request, ttl_ms, ttl_ms);
    request_spec_t spec = {
        .op = op, .strict = write->strict, .own_write = number + 1u, .rest = &request};
    scene_reach (sim, settle_try (sim, &spec, node) == STATUS_OK, "a write is acknowledged");
    write->done_us = sim->now_us;
}

/*  Returns the increments that a get of all owners shows, with a bit for each write. */
static uint32_t s_read (sim_t *sim, const node_t *node)
{
    request_spec_t spec = {.op = OP_GET, .fields = true, .strict = true, .r = 3};
    status_t status = settle_try (sim, &spec, node);
    scene_reach (sim, status == STATUS_OK || status == STATUS_NOT_FOUND, "a get is answered");
    return shop_history_key (sim, 0)->bases[0].shown.of[0];
}

static void s_play_carried (sim_t *sim)
{
    node_t *apart = scene_owner (sim, 0), *other = scene_owner (sim, 1);
    s_write (sim, other, OP_ADD, LIFE_S * 1000, 3);
    scene_cut (sim, apart, true);
    scene_pass (sim, NOTICED_S);
    s_write (sim, other, OP_EXPIRE, 50, 2);
    scene_pass (sim, 1);
    s_write (sim, apart, OP_ADD, 0, 1);
    scene_cut (sim, apart, false);
    scene_pass (sim, NOTICED_S);
    scene_reach (sim, s_read (sim, other) >> 2 & 1, "an increment outlives the sooner time");
    scene_pass (sim, 1);
    s_write (sim, other, OP_ADD, 0, 3);
    scene_reach (sim, s_read (sim, other) >> 3 & 1, "a second increment joins the live key");
    scene_pass (sim, LIFE_S);
    scene_reach (sim, s_read (sim, other) == 0, "both expire at the former time");
}

static void s_play_ahead (sim_t *sim)
{
    node_t *node = &sim->nodes[0];
    s_write (sim, node, OP_ADD, 500, 3);
    scene_pass (sim, 1);
    clocks_set (&sim->nodes[0], HOUR_MS);
    clocks_set (&sim->nodes[1], HOUR_MS);
    scene_pass (sim, NOTICED_S);
    s_write (sim, node, OP_ADD, 500, 3);
    scene_reach (sim, s_read (sim, node) == 1u << 1, "the key begins anew");
    scene_pass (sim, 1);
    scene_reach (sim, s_read (sim, node) == 0, "it expires by the cluster's time");
    s_write (sim, node, OP_ADD, LIFE_S * 1000, 3);
    s_write (sim, node, OP_EXPIRE, HOUR_MS, 3);
    scene_reach (sim, s_read (sim, node) == 1u << 2, "a renewal brings nothing back");
}

static bool s_plan (scenario_t *plan, void (*play) (sim_t *sim))
{
    scene_plan (plan, 3, 3, play);
    scenario_add (plan, &shop_clients_workload);
    plan->settings.grace_s = 86400;
    return true;
}

bool expiry_scenes_carried (scenario_t *plan)
{
    return s_plan (plan, s_play_carried);
}

bool expiry_scenes_ahead (scenario_t *plan)
{
    return s_plan (plan, s_play_ahead);
}
