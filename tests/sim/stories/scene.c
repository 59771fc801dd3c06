/*  scene.c - see scene.h. */
#include "scene.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "simulator/checkers/inventory.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/replies.h"
#include "simulator/checkers/slot_table.h"
#include "simulator/checkers/voting.h"
#include "simulator/clocks.h"
#include "simulator/machine_faults.h"
#include "simulator/names.h"
#include "simulator/sim_node.h"
#include "simulator/workload.h"
#include "tests/sim/workloads/scenario_changes.h"
#include "tests/sim/workloads/side_requests.h"

constexpr uint64_t CONNECTION_BYTES = 7; /* Each kind of client has another length. */
#define CALLS_COUNT 512u
constexpr uint64_t NOTICED_S = 8; /* Gossip has found a node that has started after this time. */

typedef struct {
    scene_call_t calls[CALLS_COUNT];
    size_t count;
    uint64_t offered; /* requests of scene_offer; their numbers follow those of all calls */
    void *state;      /* what scene_set_state was given, borrowed */
} scene_t;

static const workload_t s_workload;

static scene_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

void scene_plan (scenario_t *plan, uint32_t nodes, uint8_t n, void (*play) (sim_t *sim))
{
    scenario_drop_faults (plan);
    scenario_set_fault (plan, FAULT_CUT_OFF, 0, 0); /* The run is not calm. */
    plan->scene = play;
    plan->nodes_count = plan->first_count = nodes;
    plan->reconfigs_count = plan->cold_share = 0;
    plan->keys_count = 1;
    plan->start_us = 10000;
    settings_t *settings = &plan->settings;
    settings->partitions = 1;
    settings->n = n;
    settings->r = settings->w = n / 2 + 1;
    settings->policy = POLICY_SIBLINGS;
    settings->durability = DURABILITY_BATCH;
    settings->timeout_ms = 2000;
    settings->in_flight_count = 4096;
    settings->siblings_count = 100;
    settings->hints_bytes = 1u << 30;
    settings->repair_s = 10;
    settings->grace_s = 1;
}

void scene_forget (sim_t *sim)
{
    scene_t *self = s_self (sim);
    for (size_t i = 0; i < self->count; i++) {
        codec_clear (&get_reply_schema, &self->calls[i].reply);
        bytes_clear (&self->calls[i].frame);
        self->calls[i] = (scene_call_t){0};
    }
    self->count = 0;
}

void scene_play (sim_t *sim)
{
    workload_open (sim, &s_workload, sizeof (scene_t));
    sim->plan.scene (sim);
    scene_forget (sim);
    workload_close (sim, &s_workload);
}

void scene_set_state (sim_t *sim, void *state)
{
    s_self (sim)->state = state;
}

void *scene_state (const sim_t *sim)
{
    return s_self (sim)->state;
}

/* ---- time ---- */

void scene_pass (sim_t *sim, uint64_t seconds)
{
    sim_pass (sim, sim->now_us + seconds * 1000000, false);
}

void scene_reach (sim_t *sim, bool holds, const char *sentence)
{
    trace_say (&sim->trace, sim->now_us, "scene: %s%s", holds ? "" : "NOT: ", sentence);
    if (!holds)
        sim_fail (sim, "reached", "the scene does not get to where %s", sentence);
}

/* ---- requests ---- */

static bool s_owns_connection (bytes_t connection)
{
    return connection.size == CONNECTION_BYTES;
}

static void s_answer (sim_t *sim, bytes_t connection, bytes_t frame)
{
    size_t number = bytes_read_number (connection.data, connection.size);
    if (s_self (sim) == NULL || number >= CALLS_COUNT)
        return;
    scene_call_t *call = &s_self (sim)->calls[number];
    if (call->status != STATUS_NO_NODE) {
        sim_fail (sim, "answered", "call %zu of the scene is answered twice", number);
        return;
    }
    call->status = replies_status (frame);
    call->frame = bytes_copy (frame.data, frame.size);
    codec_decode_or_empty (&get_reply_schema, call->frame, &call->reply);
    trace_bytes (&sim->trace, sim->now_us, frame, "scene: call %zu is %s", number,
                 status_name (call->status));
}

static const workload_t s_workload = {
    .name = "scene",
    .owns_connection = s_owns_connection,
    .answer = s_answer,
};

static void s_post (sim_t *sim, const node_t *node, letter_t *letter)
{
    sim_after (sim, 100,
               (action_t){.kind = ACTION_ARRIVE, .who = (uint32_t) node->index, .letter = letter});
    sim->score.operations++;
}

void scene_offer (sim_t *sim, const node_t *node, op_t op, bytes_t key, request_t request)
{
    GIVE (request, &request, op, bytes_text (op_name (op)));
    GIVE (request, &request, key, key);
    s_post (
        sim, node,
        side_requests_letter (&request, CALLS_COUNT + s_self (sim)->offered++, CONNECTION_BYTES));
}

const scene_call_t *scene_send (sim_t *sim, const node_t *node, op_t op, request_t request)
{
    scene_t *self = s_self (sim);
    assert (self->count < CALLS_COUNT);
    GIVE (request, &request, op, bytes_text (op_name (op)));
    if (!op_reconfigures (op) && op != OP_BACKGROUND && op != OP_KEYS &&
        !HAS (request, &request, key))
        GIVE (request, &request, key, bytes_text (NAMES_SCENE));
    letter_t *letter = side_requests_letter (&request, self->count, CONNECTION_BYTES);
    trace_bytes (&sim->trace, sim->now_us, letter->frame, "scene: call %zu to node%zu, %s",
                 self->count, node->index + 1, op_name (op));
    s_post (sim, node, letter);
    self->calls[self->count].status = STATUS_NO_NODE;
    return &self->calls[self->count++];
}

const scene_call_t *scene_wait (sim_t *sim, const scene_call_t *call)
{
    uint64_t until_us = sim->now_us + LIMIT_TIMEOUT_MS * 1000ull + SIM_SLACK_US;
    while (call->status == STATUS_NO_NODE && !sim->failed && sim->now_us < until_us)
        sim_pass (sim, sim->now_us + 1000, false);
    if (call->status == STATUS_NO_NODE)
        sim_fail (sim, "answered", "a call of the scene gets no reply");
    return call;
}

const get_reply_t *scene_ask (sim_t *sim, const node_t *node, op_t op, request_t request)
{
    const scene_call_t *call = scene_wait (sim, scene_send (sim, node, op, request));
    if (call->status != STATUS_OK && call->status != STATUS_NOT_FOUND)
        sim_fail (sim, "reached", "call %td of the scene, a %s, is %s", call - s_self (sim)->calls,
                  op_name (op), status_name (call->status));
    return &call->reply;
}

request_t scene_value (const char *value)
{
    request_t request = {0};
    GIVE (request, &request, value, bytes_text (value));
    return request;
}

request_t scene_after (const get_reply_t *reply)
{
    request_t request = {0};
    GIVE (request, &request, context, bytes_lend (reply->context));
    return request;
}

request_t scene_value_after (const char *value, const get_reply_t *reply)
{
    request_t request = scene_after (reply);
    GIVE (request, &request, value, bytes_text (value));
    return request;
}

request_t scene_value_if (const char *value, const get_reply_t *reply)
{
    request_t request = scene_value (value);
    GIVE (request, &request, if_unchanged, bytes_lend (reply->tag));
    return request;
}

request_t scene_field (const char *name)
{
    request_t request = scene_value (name);
    GIVE (request, &request, field, bytes_text (name));
    return request;
}

request_t scene_changes (change_t *changes, size_t count)
{
    request_t request = {0};
    GIVE (request, &request, changes, ((change_list_t){changes, count}));
    return request;
}

change_t scene_change (const char *op, const char *field)
{
    change_t change = {0};
    GIVE (change, &change, op, bytes_text (op));
    if (field != NULL)
        GIVE (change, &change, field, bytes_text (field));
    if (field != NULL && strcmp (op, "put") == 0)
        GIVE (change, &change, value, bytes_text (field));
    return change;
}

request_t scene_expiring (request_t request, uint32_t ttl_s)
{
    GIVE (request, &request, ttl, ttl_s);
    return request;
}

request_t scene_named (request_t request)
{
    GIVE (request, &request, put_id, bytes_text ("0123456789abcdef"));
    return request;
}

request_t scene_again (request_t request)
{
    GIVE (request, &request, again, true);
    return scene_named (request);
}

request_t scene_alone (request_t request)
{
    GIVE (request, &request, w, 1);
    return request;
}

request_t scene_patient (request_t request)
{
    GIVE (request, &request, timeout, LIMIT_TIMEOUT_MS);
    return request;
}

static const get_reply_t *s_get_all (sim_t *sim, const node_t *node, request_t request)
{
    GIVE (request, &request, strict, true);
    GIVE (request, &request, r, node->settings.n);
    return scene_ask (sim, node, OP_GET, request);
}

const get_reply_t *scene_get (sim_t *sim, const node_t *node)
{
    return s_get_all (sim, node, (request_t){0});
}

const get_reply_t *scene_decide (sim_t *sim, const node_t *node)
{
    request_t request = {0};
    GIVE (request, &request, decided, true);
    return scene_ask (sim, node, OP_GET, request);
}

void scene_check_one (sim_t *sim, const scene_call_t *one, const scene_call_t *other)
{
    bool first = scene_wait (sim, one)->status == STATUS_OK;
    bool second = scene_wait (sim, other)->status == STATUS_OK;
    if (first && second)
        sim_fail (sim, "linearizable", "two writes take effect on the same revision");
    scene_reach (sim, first || second, "one of two writes on a revision takes effect");
}

bool scene_shows (const get_reply_t *reply, const char *value)
{
    for (size_t i = 0; i < reply->values.count; i++)
        if (bytes_equal (reply->values.items[i].bytes, bytes_text (value)))
            return true;
    return false;
}

bool scene_has_field (sim_t *sim, const node_t *node, const char *name)
{
    request_t request = {0};
    GIVE (request, &request, field, bytes_text (name));
    return scene_shows (s_get_all (sim, node, request), name);
}

void scene_work (sim_t *sim, const node_t *node, const char *work, bool runs)
{
    request_t request = {0};
    GIVE_ADMIN (&request, work, bytes_text (work));
    GIVE_ADMIN (&request, state, bytes_text (runs ? "run" : "pause"));
    scene_ask (sim, node, OP_BACKGROUND, request);
}

void scene_all_work (sim_t *sim, const char *work, bool runs)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        scene_work (sim, &sim->nodes[i], work, runs);
}

/* ---- regions ---- */

bool scene_plan_regions (scenario_t *plan, uint8_t regions, uint32_t nodes, uint8_t n,
                         void (*play) (sim_t *sim))
{
    scene_plan (plan, nodes, LIMIT_N, play);
    plan->regions_count = regions;
    plan->first_n = n;
    plan->min_n = plan->settings.r = plan->settings.w = 1;
    plan->remote_delay_us = 30000;
    plan->seeding = SEEDING_FIRST;
    return true;
}

void scene_ask_replicas (sim_t *sim, uint8_t n)
{
    region_replicas_t items[LIMIT_REGIONS] = {0};
    request_t request = {0};
    for (uint8_t i = 1; i < sim->plan.regions_count; i++) {
        GIVE (region_replicas, &items[i], name, bytes_text (sim->nodes[i].settings.region));
        GIVE (region_replicas, &items[i], n, n);
    }
    GIVE_ADMIN (&request, regions,
                ((region_replicas_list_t){items + 1, sim->plan.regions_count - 1u}));
    scene_ask (sim, &sim->nodes[0], OP_REPLICAS, request);
}

void scene_await_voters (sim_t *sim)
{
    scene_pass (sim, 2);
    SCENE_AWAIT (sim, 120,
                 membership_whole (sim) && membership_shared (sim) && voting_is_settled (sim),
                 "the voters are settled");
}

/* ---- nodes ---- */

node_t *scene_owner (sim_t *sim, uint8_t slot)
{
    return slot_table_owner (sim, 0, slot);
}

static bool s_owns (sim_t *sim, const node_t *node)
{
    for (uint8_t slot = 0; slot < sim->plan.settings.n; slot++)
        if (scene_owner (sim, slot) == node)
            return true;
    return false;
}

node_t *scene_fallback (sim_t *sim, unsigned skipped)
{
    for (node_t *node = sim->nodes;; node++) {
        assert (node < sim->nodes + sim->plan.nodes_count);
        if (!s_owns (sim, node) && skipped-- == 0)
            return node;
    }
}

void scene_cut (sim_t *sim, const node_t *node, bool cut)
{
    sim->changed_us = sim->now_us;
    machine_faults_isolate (sim, node->index, cut ? UINT64_MAX / 2 : sim->now_us);
}

void scene_start (sim_t *sim, node_t *node)
{
    sim_after (sim, 1, (action_t){.kind = ACTION_RESTART, .who = (uint32_t) node->index});
    scene_pass (sim, NOTICED_S);
}

void scene_set_clocks (sim_t *sim, int64_t off_ms)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        clocks_set (&sim->nodes[i], off_ms);
}

void scene_restart (sim_t *sim, node_t *node)
{
    sim_node_fall (sim, node, FAULT_KILL);
    scene_start (sim, node);
}

static bool s_is_comparison (const message_t *message)
{
    return message->from.role == ROLE_ANTIENTROPY;
}

/*  A restart ends a pause of anti-entropy, so its messages are held instead. */
void scene_hold_repair (sim_t *sim, bool held)
{
    scene_all_work (sim, "hints", !held);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        sim->nodes[i].holds = held ? s_is_comparison : NULL;
}

void scene_take_away (sim_t *sim, node_t *node, scene_away_t how, uint64_t length_us)
{
    if (how == SCENE_KILLED) {
        sim_node_fall (sim, node, FAULT_KILL);
        sim_after (sim, length_us,
                   (action_t){.kind = ACTION_RESTART, .who = (uint32_t) node->index});
    } else if (how == SCENE_PAUSED)
        node->paused_until_us = node->resumed_us = sim->now_us + length_us;
    else
        for (size_t i = 0; i < sim->plan.nodes_count; i++)
            sim->links[node->index][i].dead_until_us = sim->links[i][node->index].dead_until_us =
                sim->now_us + length_us;
}

bool scene_is_state (const message_t *message)
{
    return message->type == MESSAGE_replicate;
}

bool scene_is_proposal (const message_t *message)
{
    object_t object;
    if (message->type != MESSAGE_replicate || !message->replicate.vote)
        return false;
    object_decode_or_empty (message->replicate.state, &object);
    bool is = object.proposal.size > 0;
    object_clear (&object);
    return is;
}

bool scene_is_commit (const message_t *message)
{
    return scene_is_state (message) && !message->replicate.vote;
}

scene_record_t scene_record (sim_t *sim, const node_t *node)
{
    object_t object;
    bool has = inventory_load (sim, node->store, bytes_text (NAMES_SCENE), INVENTORY_OWN, &object);
    bool lives = object_live (&object) > 0;
    object_clear (&object);
    return lives ? SCENE_VALUE : has ? SCENE_TOMBSTONE : SCENE_NOTHING;
}

bool scene_owners_have (sim_t *sim, scene_record_t record)
{
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++)
        if (s_owns (sim, node) && scene_record (sim, node) != record)
            return false;
    return true;
}

bool scene_has_hint (const node_t *node)
{
    return inventory_count (node, STORE_HINTS, (bytes_t){0}, (bytes_t){0}) > 0;
}
