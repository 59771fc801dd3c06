/*  deadline_scenes.c - see deadline_scenes.h. */
#include "deadline_scenes.h"

#include <string.h>

#include "actors/replica/replica_state.h"
#include "scene.h"
#include "simulator/names.h"
#include "simulator/network.h"
#include "simulator/sick_node.h"
#include "tests/sim/gateways/gateway_link.h"
#include "tests/sim/gateways/gateways.h"

#define NODES_COUNT 3u
constexpr uint64_t TIMEOUT_US = 3'000'000; /* a gateway's default */
constexpr uint64_t SLACK_US = 150'000;
constexpr uint64_t LEAVE_US = 1'000'000;
constexpr uint64_t LARGE_BYTES = 40'000;
#define LATE_PERCENT 2u /* A gateway tries a sick node every 20 s, for up to four late calls. */
#define LATE_FLOOR_PERCENT 10u

/*  Each has a verb, the bytes of its value, a last word, and the most flushes that it waits for. */
static const struct {
    const char *verb;
    size_t bytes;
    const char *last;
    unsigned flushes;
} s_calls[] = {{"HTTP", 1, NULL, 1},
               {"HTTP", LARGE_BYTES, NULL, 1},
               {"SET", 1, "NX", 8},
               {"INCRBY", 1, NULL, 8},
               {"GET", 0, NULL, 1}};
#define CALLS_COUNT (sizeof s_calls / sizeof *s_calls)

/*  Makes a call on a new key, while each flush takes `flush_us`. Returns the call's time. */
static uint64_t s_call (sim_t *sim, size_t kind, uint64_t flush_us, uint64_t limit_us)
{
    char name[32], value[LARGE_BYTES];
    const char *last = s_calls[kind].last;
    size_t bytes = s_calls[kind].bytes;
    const bytes_t words[] = {bytes_text (s_calls[kind].verb),
                             names_burst ((uint32_t) (sim->now_us / 1000), name, sizeof name),
                             bytes_view (memset (value, '1', bytes), bytes),
                             bytes_text (last ? last : "")};
    bytes_t *reply = &gateways_of (sim)->reply;
    uint64_t began_us = sim->now_us;
    bytes_clear (reply);
    gateways_send_words (sim, 0, 0, words, 2u + (bytes > 0) + (last != NULL));
    while (reply->size == 0 && !sim->failed && sim->now_us < began_us + 2 * (uint64_t) TIMEOUT_US) {
        for (size_t i = 0; i < NODES_COUNT; i++)
            sim->nodes[i].hung_until_us = sim->now_us + flush_us;
        sim_pass (sim, sim->now_us + 1000, false);
    }
    uint64_t took_us = sim->now_us - began_us;
    trace_say (&sim->trace, sim->now_us, "scene: %s takes %u ms", s_calls[kind].verb,
               (unsigned) (took_us / 1000));
    if (reply->size == 0)
        sim_fail (sim, "answered", "%s of %zu bytes gets no reply", s_calls[kind].verb, bytes);
    else if (reply->data[0] == '-' && took_us <= limit_us)
        sim_fail (sim, "available", "%s of %zu bytes gets %.*s", s_calls[kind].verb, bytes,
                  (int) reply->size, (const char *) reply->data);
    sim_measure (sim, "in-time", checker_class_grade_cost (took_us, limit_us, limit_us + LEAVE_US),
                 "%s of %zu bytes needs %u ms at most, but after %u ms it has: %.*s",
                 s_calls[kind].verb, bytes, (unsigned) (limit_us / 1000),
                 (unsigned) (took_us / 1000), (int) reply->size,
                 reply->size > 0 ? (const char *) reply->data : "");
    return took_us;
}

/*  Starts a gateway that knows all nodes, and uses the first one. */
static void s_begin (sim_t *sim)
{
    gateways_start_given (sim, 1, (const uint32_t[]){(1u << NODES_COUNT) - 1}, "--no-discovery",
                          NULL);
    scene_pass (sim, 8);
    s_call (sim, 0, 0, SLACK_US);
}

static void s_play_slow (sim_t *sim)
{
    s_begin (sim);
    for (size_t i = 0; i < 2 * CALLS_COUNT && !sim->failed; i++) {
        size_t kind = (sim->plan.seed + i) % CALLS_COUNT;
        uint64_t work_us = scenario_between (&sim->rng_nodes, TIMEOUT_US / 3, TIMEOUT_US / 2);
        s_call (sim, kind, work_us / s_calls[kind].flushes, work_us + SLACK_US);
        scene_pass (sim, 4);
    }
    gateways_stop (sim);
}

static bool s_is_any (const message_t *message)
{
    return message != NULL;
}

static void s_play_failing (sim_t *sim)
{
    node_t *node = &sim->nodes[0];
    for (size_t i = 0; i < 2 * CALLS_COUNT && !sim->failed; i++) {
        s_begin (sim);
        if (s_calls[i / 2].bytes == LARGE_BYTES) /* Its connections open with the first call. */
            s_call (sim, i / 2, 0, LEAVE_US);
        if (i % 2 == 0)
            node->paused_until_us = node->resumed_us = sim->now_us + TIMEOUT_US;
        else
            node->holds = s_is_any;
        scene_reach (sim, s_call (sim, i / 2, 0, LEAVE_US) > SLACK_US,
                     "a call meets the failing node");
        s_call (sim, i / 2, 0, SLACK_US);
        node->holds = NULL;
        network_release (sim);
        gateways_stop (sim);
        scene_pass (sim, 3);
    }
}

typedef struct {
    unsigned calls, late;
    size_t busiest; /* the node with most of the gateway's requests */
} load_t;

/*  Makes up to 20 small calls a second, of all kinds. Each must succeed within `limit_us`. */
static load_t s_load (sim_t *sim, unsigned seconds, uint64_t limit_us)
{
    load_t load = {0};
    uint64_t end_us = sim->now_us + seconds * UINT64_C (1000000);
    while (sim->now_us < end_us && !sim->failed) {
        size_t kind = rng_below (&sim->rng_nodes, CALLS_COUNT);
        if (s_calls[kind].bytes < LARGE_BYTES) {
            load.calls++;
            load.late += s_call (sim, kind, 0, limit_us) > SLACK_US;
        }
        sim_pass (sim, sim->now_us + 40000, false);
    }
    unsigned counts[NODES_COUNT];
    for (size_t i = 0; i < NODES_COUNT; i++) {
        counts[i] = gateway_link_take_count (&gateways_of (sim)->items[0], &sim->nodes[i]);
        load.busiest = counts[i] > counts[load.busiest] ? i : load.busiest;
    }
    return load;
}

static void s_play_sick (sim_t *sim)
{
    gateways_start_given (sim, 1, (const uint32_t[]){(1u << NODES_COUNT) - 1},
                          sim->plan.seed % 2 == 0 ? "--no-discovery" : "", NULL);
    scene_pass (sim, 8);
    size_t sick = s_load (sim, 5, SLACK_US).busiest;
    sick_node_set (sim, &sim->nodes[sick], sick_node_draw (&sim->rng_faults));
    s_load (sim, 10, TIMEOUT_US);
    load_t load = s_load (sim, 45, TIMEOUT_US);
    sim_measure (sim, "leaves-slow",
                 checker_class_grade_cost (100 * load.late, LATE_PERCENT * load.calls,
                                           LATE_FLOOR_PERCENT * load.calls),
                 "node%zu is sick, and %u of %u calls are late", sick + 1, load.late, load.calls);
    sick_node_set (sim, &sim->nodes[sick], (sickness_t){0});
    s_load (sim, 30, TIMEOUT_US);
    if (s_load (sim, 5, SLACK_US).busiest != sick)
        sim_fail (sim, "recovers", "the gateway does not return to node%zu", sick + 1);
    gateways_stop (sim);
}

static bool s_is_mint (const message_t *message)
{
    return message->type == MESSAGE_mint;
}

static void s_play_until (sim_t *sim)
{
    node_t *node = scene_fallback (sim, 0);
    request_t put = scene_patient (scene_value ("old"));
    GIVE (request, &put, strict, true);
    GIVE (request, &put, until, scene_get (sim, node)->clock + 500);
    node->holds = s_is_mint;
    const scene_call_t *call = scene_send (sim, node, OP_PUT, put);
    scene_pass (sim, 2);
    scene_reach (sim, sim->held.count > 0, "the write is on its way to an owner");
    node->holds = NULL;
    network_release (sim);
    scene_wait (sim, call);
    scene_pass (sim, 1);
    if (!scene_owners_have (sim, SCENE_NOTHING))
        sim_fail (sim, "past-until", "a write is stored 1.5 s after its `until`");
}

bool deadline_scenes_until (scenario_t *plan)
{
    scene_plan (plan, NODES_COUNT + 1, NODES_COUNT, s_play_until);
    return true;
}

/*  Begins an HTTP PUT of so many bytes, which are all `letter`. */
static void s_begin_put (sim_t *sim, char letter, size_t bytes)
{
    char value[LARGE_BYTES];
    const bytes_t words[] = {bytes_text ("HTTP"), bytes_text ("burst-page"),
                             bytes_view (memset (value, letter, bytes), bytes)};
    bytes_clear (&gateways_of (sim)->reply);
    gateways_send_words (sim, 0, 0, words, 3);
}

static void s_await_put (sim_t *sim)
{
    const bytes_t *reply = &gateways_of (sim)->reply;
    SCENE_AWAIT (sim, 4, bytes_begin (*reply, bytes_text ("+OK")), "the put is acknowledged");
}

/*  The node pauses during an upload, and goes on soon after the client's next write. */
static void s_play_abandoned (sim_t *sim)
{
    node_t *node = &sim->nodes[0];
    s_begin (sim);
    sim->plan.uplink_bytes = 10 * LARGE_BYTES;
    s_begin_put (sim, 'o', LARGE_BYTES);
    sim_pass (sim, sim->now_us + 50000, false);
    node->paused_until_us = node->resumed_us =
        sim->now_us + scenario_between (&sim->rng_faults, 1300000, 2500000);
    s_await_put (sim);
    s_begin_put (sim, 'n', 1);
    s_await_put (sim);
    scene_reach (sim, sim->now_us < node->paused_until_us, "both puts end during the pause");
    scene_pass (sim, 4);
    if (!bytes_equal (gateways_ask (sim, 0, "GET burst-page"), bytes_text ("$1\r\nn\r\n")))
        sim_fail (sim, "past-until", "a large put that was given up replaces a later one");
    /* A home that knows the resend stores nothing, but it may have forgotten that. */
    for (size_t i = 0; i < NODES_COUNT; i++)
        if (((const replica_t *) sim->nodes[i].actors[ROLE_REPLICA].core)->recent_writes.known > 0)
            sim_fail (sim, "past-until", "a large put that was given up reaches its home");
    gateways_stop (sim);
}

/*  The link gets slower and slower. Each call has the time for only one upload. */
static void s_play_uploads (sim_t *sim)
{
    s_begin (sim);
    for (uint64_t upload_us = 700000; upload_us < TIMEOUT_US && !sim->failed; upload_us *= 2) {
        sim->plan.uplink_bytes = (uint32_t) (LARGE_BYTES * UINT64_C (1000000) / upload_us);
        s_call (sim, 1, 0, upload_us + SLACK_US);
    }
    gateways_stop (sim);
}

static bool s_plan (scenario_t *plan, void (*play) (sim_t *sim))
{
    scene_plan (plan, NODES_COUNT, NODES_COUNT, play);
    plan->flush_us = plan->link_jitter_us = 1000;
    plan->link_delay_us = 100;
    plan->settings.timeout_ms = 1000;
    plan->settings.value_bytes = 1u << 20;
    return true;
}

bool deadline_scenes_slow (scenario_t *plan)
{
    return s_plan (plan, s_play_slow);
}

bool deadline_scenes_failing (scenario_t *plan)
{
    return s_plan (plan, s_play_failing);
}

bool deadline_scenes_sick (scenario_t *plan)
{
    return s_plan (plan, s_play_sick);
}

bool deadline_scenes_abandoned (scenario_t *plan)
{
    s_plan (plan, s_play_abandoned);
    plan->settings.policy = POLICY_LAST_WRITE_WINS;
    return true;
}

bool deadline_scenes_uploads (scenario_t *plan)
{
    return s_plan (plan, s_play_uploads);
}
