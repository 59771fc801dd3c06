/*  logout_scene.c - see logout_scene.h. */
#include "logout_scene.h"

#include "scene.h"
#include "tests/sim/gateways/gateways.h"

#define RACES_COUNT 30u
constexpr uint64_t HEAD_START_US = 12'000; /* It is about as long as a decided write takes. */

enum { PAGE, LOGOUT, CLIENTS_COUNT }; /* Each client has its own gateway. */
typedef enum { WAITS, SERVED, REFUSED } call_state_t;

static thread_local call_state_t s_calls[CLIENTS_COUNT];

static void s_listen (sim_t *, const gateway_news_t *news)
{
    if (news->ends)
        s_calls[news->client] = bytes_begin (news->reply, bytes_text ("+OK")) ? SERVED : REFUSED;
}

static void s_send (sim_t *sim, uint32_t client, const char *words)
{
    s_calls[client] = WAITS;
    gateways_send (sim, client, client, "%s", words);
}

static bool s_is_served (sim_t *sim, uint32_t client)
{
    SCENE_AWAIT (sim, 10, s_calls[client] != WAITS, "the call ends");
    return s_calls[client] == SERVED;
}

static void s_log_in (sim_t *sim)
{
    s_send (sim, PAGE, "HTTP burst-session anna");
    scene_reach (sim, s_is_served (sim, PAGE), "the login is stored");
}

static void s_check_logout (sim_t *sim)
{
    if (!s_is_served (sim, LOGOUT))
        sim_fail (sim, "available", "a DELETE without an ETag is refused");
    request_t get = {};
    GIVE (request, &get, key, bytes_text ("burst-session"));
    if (scene_ask (sim, scene_owner (sim, 0), OP_GET, get)->values.count > 0)
        sim_fail (sim, "linearizable", "a session is alive after its logout");
    scene_forget (sim);
}

static void s_play (sim_t *sim)
{
    static const char *const words[] = {[PAGE] = "HTTP-IF-PRESENT burst-session cart",
                                        [LOGOUT] = "HTTP-DELETE burst-session"};
    const uint32_t given[] = {1u << (scene_owner (sim, 0) - sim->nodes),
                              1u << (scene_fallback (sim, 0) - sim->nodes)};
    gateways_start_given (sim, CLIENTS_COUNT, given, "--no-discovery", s_listen);
    scene_pass (sim, 8);
    unsigned stored = 0;
    for (uint32_t race = 0; race < RACES_COUNT && !sim->failed; race++) {
        uint32_t first = race % CLIENTS_COUNT, second = 1 - first;
        s_log_in (sim);
        s_send (sim, first, words[first]);
        sim_pass (sim, sim->now_us + rng_below (&sim->rng_faults, HEAD_START_US), false);
        s_send (sim, second, words[second]);
        stored += s_is_served (sim, PAGE);
        s_check_logout (sim);
    }
    scene_reach (sim, stored > 0 && stored < RACES_COUNT, "each of the two comes first sometimes");

    s_log_in (sim);
    scene_pass (sim, 1);
    for (uint8_t slot = 1; slot < 3; slot++)
        scene_take_away (sim, scene_owner (sim, slot),
                         sim->plan.seed % 2 ? SCENE_KILLED : SCENE_PAUSED, 60000000);
    s_send (sim, LOGOUT, words[LOGOUT]);
    if (!s_is_served (sim, LOGOUT))
        sim_fail (sim, "available", "a DELETE without an ETag needs a majority");
    s_log_in (sim);
    s_send (sim, PAGE, words[PAGE]);
    if (s_is_served (sim, PAGE))
        sim_fail (sim, "linearizable", "a PUT with If-Match: * is stored without a majority");
    gateways_stop (sim);
}

bool logout_scene_plan (scenario_t *plan)
{
    scene_plan (plan, 5, 3, s_play);
    plan->flush_us = plan->link_jitter_us = 1000;
    plan->link_delay_us = 100;
    return true;
}
