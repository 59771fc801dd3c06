/*  secret_operator.c - see secret_operator.h. */
#include "secret_operator.h"

#include "core/secret_change.h"
#include "messages/request.h"
#include "simulator/checkers/replies.h"
#include "simulator/faults.h"
#include "simulator/sim_node.h"
#include "tests/sim/workloads/scenario_changes.h"
#include "tests/sim/workloads/sim_keys.h"
#include "user_operator.h"

constexpr uint64_t OWN_BYTES = 1; /* the size of the operator's connection id */
constexpr uint64_t ANSWER_US = 2'000'000;
/* The wait for a node that has gone back to learn of the change. */
constexpr uint64_t NOTICE_US = 10'000'000;
/* Faults stop after `secret finish` has failed for this long. */
constexpr uint64_t FAULTS_US = 60'000'000;
/* The run fails if the command has not succeeded by this time. */
constexpr uint64_t FINISH_US = 240'000'000;

static bool s_one_in (sim_t *sim, unsigned count)
{
    return rng_below (&tokens_of (sim)->rng, count) == 0;
}

/* ---- requests ---- */

static bool s_owns (bytes_t connection)
{
    return connection.size == OWN_BYTES || connection.size == SIM_KEYS_FORMER_BYTES;
}

static void s_answer (sim_t *sim, bytes_t connection, bytes_t frame)
{
    if (connection.data[0] != tokens_of (sim)->asked)
        return;
    bytes_clear (&sim->answer);
    sim->answer = bytes_copy (frame.data, frame.size);
    sim->answered = true;
}

/*  Sends the action, or `status` if it is NULL. The `size` of the connection id selects the
 *  client's key (sim_keys.h). Returns true if sim->answer is `ok`. */
static bool s_ask (sim_t *sim, size_t node, size_t size, const char *action)
{
    const uint8_t connection[SIM_KEYS_FORMER_BYTES] = {++tokens_of (sim)->asked};
    request_t request = {0};
    buffer_t buffer;
    if (!sim->nodes[node].up || tokens_of (sim)->nodes[node].stage == KEYS_NONE)
        return false; /* No port of the node has the new key. */
    GIVE (request, &request, op, bytes_text (action ? "secret" : "status"));
    if (action)
        GIVE_ADMIN (&request, action, bytes_text (action));
    buffer_init (&buffer, SIZE_MAX);
    (void) codec_encode (&request_schema, &request, &buffer);
    letter_t *letter = letter_new (ROLE_COORDINATOR);
    letter->client = bytes_copy (connection, size);
    letter->frame = buffer_take (&buffer);
    sim->answered = false;
    sim_node_arrive (sim, &sim->nodes[node], &letter);
    sim_pass (sim, sim->now_us + ANSWER_US, true);
    tokens_of (sim)->asked++; /* A late reply now has the wrong number, and is ignored. */
    return sim->answered && !sim->failed && replies_status (sim->answer) == STATUS_OK;
}

/* ---- secret finish ---- */

static bool s_await (sim_t *sim, const key_step_t *step)
{
    for (uint64_t until_us = sim->now_us + step->wait_ms * 1000ull;;) {
        status_reply_t status;
        if (step->wait_ms > 0)
            sim_pass (sim, sim->now_us + SECRET_CHANGE_RECONNECT_MS * 1000ull, false);
        if (!s_ask (sim, step->member, OWN_BYTES, NULL) ||
            codec_decode (&status_reply_schema, sim->answer, &status, NULL) != 0)
            return false;
        bool whole = secret_change_reaches_all (&status);
        codec_clear (&status_reply_schema, &status);
        if (whole || sim->now_us >= until_us)
            return whole;
    }
}

/*  Runs `secret finish` once. `switched` gets a bit for each member that acknowledges `switch`. */
static bool s_finish (sim_t *sim, unsigned *switched)
{
    key_step_t step;
    bool force = s_one_in (sim, 2);
    for (size_t i = 0; secret_change_step (i, sim->plan.nodes_count, force, &step); i++) {
        node_t *node = &sim->nodes[step.member];
        if (!step.spare && !secret_change_binds_new (tokens_of (sim)->nodes[step.member].stage))
            return false;
        if (step.action && !s_ask (sim, step.member, OWN_BYTES, step.action))
            return false;
        if (step.action && strcmp (step.action, "switch") == 0)
            *switched |= 1u << step.member;
        if (!sim->healed && node->up && s_one_in (sim, 16))
            sim_node_kill (sim, node, FAULT_POWER);
        if ((!sim->healed && s_one_in (sim, 32)) || (step.awaits && !s_await (sim, &step)))
            return false;
    }
    return true;
}

static void s_check (sim_t *sim, unsigned switched, bool finished)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        if ((switched >> i & 1) && s_ask (sim, i, SIM_KEYS_FORMER_BYTES, NULL))
            sim_fail (sim, "secret", "node%zu serves a former client after its switch", i + 1);
        if (finished && tokens_of (sim)->nodes[i].stage != KEYS_FINISHED)
            sim_fail (sim, "secret", "the command has finished, but node%zu has not", i + 1);
    }
}

/* ---- the procedure ---- */

/*  Writes the node's file, and sends it SIGHUP. */
static void s_give (sim_t *sim, node_t *node, secret_file_t file)
{
    tokens_of (sim)->nodes[node->index].file = file;
    if (!node->up)
        return;
    message_t *access = sim_keys_read (sim, node);
    sim_node_post (sim, node, ROLE_COORDINATOR, ROLE_GOSSIP, &access);
}

/*  Starts a node with both lines, and without its stage. The members must bring it forward. */
static void s_go_back (sim_t *sim, node_t *node)
{
    if (!sim->healed)
        faults_heal (sim);
    sim_pass (sim, sim->now_us + NOTICE_US, false);
    tokens_of (sim)->nodes[node->index].file = FILE_BOTH;
    tokens_of (sim)->went_back = node;
    sim_node_kill (sim, node, FAULT_KILL);
    while (!sim->failed && !node->up)
        sim_pass (sim, sim->now_us + ANSWER_US, false);
    sim_pass (sim, sim->now_us + NOTICE_US, false);
    if (tokens_of (sim)->nodes[node->index].stage != KEYS_FINISHED)
        sim_fail (sim, "secret", "node%zu stays at the first line of its secret", node->index + 1);
    tokens_of (sim)->went_back = NULL;
    s_give (sim, node, FILE_NEW);
}

static void s_play (sim_t *sim)
{
    unsigned switched = 0;
    user_operator_play (sim, tokens_of (sim)->was_open ? 1 : TOKENS_CHANGES_COUNT / 4);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        s_give (sim, &sim->nodes[i], FILE_BOTH);
        user_operator_play (sim, 4);
        if (s_one_in (sim, 4))
            s_finish (sim, &switched);
    }
    for (uint64_t began_us = sim->now_us; !sim->failed && !s_finish (sim, &switched);) {
        user_operator_play (sim, 2);
        s_check (sim, switched, false);
        if (!sim->healed && sim->now_us > began_us + FAULTS_US)
            faults_heal (sim);
        if (sim->now_us > began_us + FINISH_US) {
            sim_fail (sim, "secret", "`secret finish` still fails long after the last fault");
            return;
        }
    }
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        user_operator_play (sim, 4);
        s_check (sim, switched, true);
        s_give (sim, &sim->nodes[i], FILE_NEW);
    }
    if (!sim->failed && s_one_in (sim, 2))
        s_go_back (sim, &sim->nodes[rng_below (&tokens_of (sim)->rng, sim->plan.nodes_count)]);
}

static void s_create (sim_t *sim)
{
    user_operator_begin (sim, true);
}

static const workload_t s_workload = {
    .name = "secret",
    .keys = &sim_keys,
    .create = s_create,
    .play = s_play,
    .at_rest = user_operator_conclude,
    .owns_connection = s_owns,
    .answer = s_answer,
};

bool secret_operator_direct (scenario_t *plan)
{
    if (plan->nodes_count > 5 || !user_operator_plan (plan))
        return false;
    if (plan->seed % 3 > 0) /* With the seed's faults, `secret finish` seldom finds all members. */
        scenario_drop_faults (plan);
    scenario_set_fault (plan, FAULT_POWER, 15000000, 2000000);
    scenario_set_fault (plan, FAULT_PARTITION, 10000000, 8000000);
    scenario_add (plan, &s_workload);
    return true;
}
