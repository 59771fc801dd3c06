/*  turn_clients.c - see turn_clients.h. */
#include "turn_clients.h"

#include <inttypes.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "simulator/checkers/replies.h"
#include "simulator/names.h"
#include "simulator/settle.h"
#include "simulator/workload.h"
#include "tests/sim/workloads/scenario_changes.h"
#include "tests/sim/workloads/side_requests.h"

/*  Each kind of client has another length. The first byte counts a gateway's requests, and the node
 *  takes it for flags. It is 0 if no reply is awaited. */
constexpr uint64_t CONNECTION_BYTES = 6;
#define GATEWAYS_COUNT 5u
constexpr uint64_t MS_US = 1'000;
constexpr uint64_t KEEP_US = 80 * MS_US;
constexpr uint64_t DEATH_US = 600 * MS_US;
constexpr uint64_t LOSS_US = 40 * MS_US;
constexpr uint64_t LOSSES_APART_US = 400 * MS_US; /* So a gateway loses no two renewals in a row. */
constexpr uint64_t FREEZE_US = 2'000 * MS_US;
constexpr uint64_t ASK_MS = 4'000;
#define DEATHS_ONE_IN 12u

typedef enum { RESTS, ASKS, READS, WRITES } activity_t;

typedef struct {
    activity_t activity;
    uint8_t serial; /* the number of the request whose reply the gateway awaits */
    size_t node;
    uint64_t lease_id;
    bool holds;
    uint64_t due_us; /* the end of its rest, or the next renewal */
    uint64_t number; /* the number that the gateway has read */
} gateway_t;

typedef struct {
    rng_t rng;
    gateway_t items[GATEWAYS_COUNT];
    uint64_t lease_ids;
    uint8_t sold[1u << 16]; /* how many increments have read each number */
    bool rough;             /* Nodes freeze, and the first gateway takes no turns. */
    bool ends;
} turn_clients_t;

static const workload_t s_workload;

static turn_clients_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

/* ---- requests ---- */

static void s_send (sim_t *sim, gateway_t *gateway, request_t *request, bool awaited)
{
    char key[32];
    if (awaited)
        gateway->serial = (uint8_t) (gateway->serial % UINT8_MAX + 1);
    uint64_t connection = (uint64_t) (awaited ? gateway->serial : 0) << 8 * (CONNECTION_BYTES - 1) |
                          (uint64_t) (gateway - s_self (sim)->items);
    GIVE (request, request, key, names_burst ((uint32_t) sim->plan.seed, key, sizeof key));
    sim_after (sim, scenario_between (&s_self (sim)->rng, 10, 300),
               (action_t){.kind = ACTION_ARRIVE,
                          .who = (uint32_t) gateway->node,
                          .letter = side_requests_letter (request, connection, CONNECTION_BYTES)});
}

static void s_step (sim_t *sim, gateway_t *gateway, const char *step)
{
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("turn"));
    GIVE (request, &request, holder, gateway->lease_id);
    GIVE (request, &request, step, bytes_text (step));
    GIVE (request, &request, timeout, ASK_MS);
    s_send (sim, gateway, &request, gateway->activity == ASKS);
}

static void s_read (sim_t *sim, gateway_t *gateway)
{
    request_t request = {0};
    gateway->activity = READS;
    GIVE (request, &request, op, bytes_text ("get"));
    GIVE (request, &request, decided, true);
    s_send (sim, gateway, &request, true);
}

static void s_write (sim_t *sim, gateway_t *gateway, const get_reply_t *got)
{
    uint8_t next[8];
    request_t request = {0};
    gateway->activity = WRITES;
    gateway->number =
        got->values.count > 0 ? bytes_read_number (got->values.items[0].bytes.data, 8) : 0;
    bytes_write_number (next, gateway->number + 1, sizeof next);
    GIVE (request, &request, op, bytes_text ("put"));
    GIVE (request, &request, value, bytes_view (next, sizeof next));
    GIVE (request, &request, if_unchanged, bytes_lend (got->tag));
    s_send (sim, gateway, &request, true);
}

static void s_begin (sim_t *sim, gateway_t *gateway)
{
    turn_clients_t *self = s_self (sim);
    do
        gateway->node = rng_below (&self->rng, sim->plan.nodes_count);
    while (sim->nodes[gateway->node].paused_until_us > sim->now_us);
    gateway->lease_id = ++self->lease_ids;
    gateway->holds = false;
    gateway->activity = ASKS;
    if (self->rough && gateway == self->items)
        s_read (sim, gateway);
    else
        s_step (sim, gateway, "ask");
}

static void s_rest (sim_t *sim, gateway_t *gateway, uint64_t length_us)
{
    gateway->activity = RESTS;
    gateway->holds = false;
    gateway->due_us = sim->now_us + length_us;
}

/* ---- replies ---- */

static void s_take_turn (sim_t *sim, gateway_t *gateway, bytes_t frame)
{
    turn_clients_t *self = s_self (sim);
    turn_reply_t reply = {0};
    if (codec_decode (&turn_reply_schema, frame, &reply, NULL) != 0 || !reply.granted)
        sim_fail (sim, "turn-comes", "node%zu gives holder %" PRIu64 " no turn", gateway->node + 1,
                  gateway->lease_id);
    for (size_t i = 0; i < GATEWAYS_COUNT && reply.granted && !self->rough; i++)
        if (self->items[i].holds)
            sim_fail (sim, "one-turn", "holder %" PRIu64 " gets the turn of holder %" PRIu64,
                      gateway->lease_id, self->items[i].lease_id);
    gateway->holds = reply.granted;
    gateway->due_us = sim->now_us + KEEP_US;
    if (rng_below (&self->rng, DEATHS_ONE_IN) == 0)
        s_rest (sim, gateway, DEATH_US);
    else
        s_read (sim, gateway);
}

static bool s_owns (bytes_t connection)
{
    return connection.size == CONNECTION_BYTES;
}

static void s_answer (sim_t *sim, bytes_t connection, bytes_t frame)
{
    turn_clients_t *self = s_self (sim);
    gateway_t *gateway = self ? &self->items[connection.data[CONNECTION_BYTES - 1]] : NULL;
    if (gateway == NULL || gateway->activity == RESTS || connection.data[0] != gateway->serial)
        return;
    status_t status = replies_status (frame);
    get_reply_t got;
    trace_bytes (&sim->trace, sim->now_us, frame, "holder %" PRIu64 " gets %s", gateway->lease_id,
                 status_name (status));
    if (gateway->activity == ASKS)
        s_take_turn (sim, gateway, frame);
    else if (gateway->activity == READS && (status == STATUS_OK || status == STATUS_NOT_FOUND) &&
             codec_decode (&get_reply_schema, frame, &got, NULL) == 0) {
        s_write (sim, gateway, &got);
        codec_clear (&get_reply_schema, &got);
    } else if (status == STATUS_CHANGED && gateway->holds) {
        gateway->activity = ASKS;
        gateway->holds = false;
        s_step (sim, gateway, "ask");
    } else {
        if (status == STATUS_OK && self->sold[gateway->number % sizeof self->sold]++ > 0)
            sim_fail (sim, "turn-is-advice", "two increments have read %" PRIu64, gateway->number);
        if (gateway->holds)
            s_step (sim, gateway, "end");
        s_rest (sim, gateway, scenario_magnitude (&self->rng, MS_US, 200 * MS_US));
    }
}

/* ---- the acts ---- */

static void s_pass (sim_t *sim, uint64_t length_us)
{
    turn_clients_t *self = s_self (sim);
    for (uint64_t end_us = sim->now_us + length_us; sim->now_us < end_us && !sim->failed;) {
        for (gateway_t *gateway = self->items; gateway < self->items + GATEWAYS_COUNT; gateway++)
            if (sim->nodes[gateway->node].paused_until_us > sim->now_us)
                s_begin (sim, gateway);
            else if (gateway->due_us > sim->now_us)
                continue;
            else if (gateway->activity == RESTS && !self->ends)
                s_begin (sim, gateway);
            else if (gateway->holds) {
                gateway->due_us = sim->now_us + KEEP_US;
                s_step (sim, gateway, "keep");
            }
        sim_pass (sim, sim->now_us + MS_US, false);
    }
}

static void s_lose_messages (sim_t *sim)
{
    size_t count = sim->plan.nodes_count, from = rng_below (&s_self (sim)->rng, count);
    for (size_t i = 0; i < count; i++)
        sim->nodes[i].deaf_to = &sim->nodes[i == from ? (from + 1) % count : from];
    s_pass (sim, LOSS_US);
    for (size_t i = 0; i < count; i++)
        sim->nodes[i].deaf_to = NULL;
    s_pass (sim, LOSSES_APART_US);
}

static void s_play (sim_t *sim)
{
    turn_clients_t *self = workload_open (sim, &s_workload, sizeof *self);
    rng_seed (&self->rng, sim->plan.seed ^ 0x7475726e73);
    for (unsigned i = 0; i < 40; i++)
        s_lose_messages (sim);
    self->rough = true;
    for (size_t i = 0; i < sim->plan.nodes_count && !sim->failed; i++) {
        sim->nodes[i].paused_until_us = sim->nodes[i].resumed_us = sim->now_us + FREEZE_US;
        s_pass (sim, 3 * FREEZE_US);
    }
    self->ends = true;
    s_pass (sim, ASK_MS * MS_US);
    workload_close (sim, &s_workload);
    settle_await_peace (sim);
}

static const workload_t s_workload = {
    .name = "turns",
    .at_rest = s_play,
    .owns_connection = s_owns,
    .answer = s_answer,
};

bool turn_clients_direct (scenario_t *plan)
{
    if (plan->settings.n != 3 || plan->first_count < 3 || plan->first_count > 5 ||
        plan->settings.value_bytes < 100 || plan->settings.policy == POLICY_LAST_WRITE_WINS)
        return false;
    scenario_drop_faults (plan);
    scenario_add (plan, &s_workload);
    plan->reconfigs_count = plan->cold_share = 0;
    plan->nodes_count = plan->first_count;
    plan->ops_count = plan->ops_given ? plan->ops_count : 50;
    plan->flush_us = 5000 + (uint32_t) (plan->seed % 4) * 20000;
    plan->link_jitter_us = 2000;
    plan->link_delay_us = 100;
    plan->settings.r = plan->settings.w = 2;
    plan->settings.timeout_ms = 1000;
    plan->settings.in_flight_count = 4096;
    return true;
}
