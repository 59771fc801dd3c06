/*  user_operator.c - see user_operator.h. */
#include "user_operator.h"

#include <stdio.h>

#include "actors/gossip/users/user_sync.h"
#include "messages/certificate.h"
#include "messages/request.h"
#include "simulator/sim_node.h"
#include "tests/sim/checkers/tokens.h"
#include "tests/sim/workloads/scenario_changes.h"
#include "tests/sim/workloads/sim_keys.h"

constexpr uint64_t PAUSE_US = 500'000; /* the mean time between two changes */
#define RECENT_COUNT 4u /* Most changes go to this many recent users, so that they conflict. */

bool user_operator_plan (scenario_t *plan)
{
    if (plan->first_count < 2 || plan->first_count != plan->nodes_count || plan->lasting ||
        plan->on[FAULT_CLONE] || scenario_loses (plan) || scenario_reconfigures (plan))
        return false;
    scenario_set_fault (plan, FAULT_POWER, 4000000, 3000000);
    scenario_set_fault (plan, FAULT_PARTITION, 8000000, 5000000);
    return true;
}

void user_operator_begin (sim_t *sim, bool secrets)
{
    sim_keys_begin (sim);
    tokens_begin (sim);
    rng_seed (&tokens_of (sim)->rng, sim->plan.seed ^ 0x746f6b656e73);
    tokens_of (sim)->newest = RECENT_COUNT;
    tokens_of (sim)->was_open = !secrets || rng_below (&tokens_of (sim)->rng, 3) == 0;
    for (size_t i = 0; i < SIM_NODES; i++)
        tokens_of (sim)->nodes[i].file = secrets ? FILE_FORMER : FILE_BOTH;
}

static void s_ask (sim_t *sim, node_t *node, const char *action, unsigned user)
{
    token_history_t *self = tokens_of (sim);
    const uint8_t key[LIMIT_PUBLIC_KEY_BYTES] = {(uint8_t) self->count};
    char name[16], text[CERTIFICATE_KEY_CHARS + 1];
    request_t request = {0};
    buffer_t buffer;
    snprintf (name, sizeof name, TOKENS_USER_NAME, user);
    certificate_encode (key, text);
    GIVE (request, &request, op, bytes_text ("user"));
    GIVE_ADMIN (&request, action, bytes_text (action));
    GIVE_ADMIN (&request, name, bytes_text (name));
    GIVE_ADMIN (&request, public_key, bytes_text (text));
    if (strcmp (action, "add") == 0)
        GIVE_ADMIN (&request, role, bytes_text ("write"));
    buffer_init (&buffer, SIZE_MAX);
    (void) codec_encode (&request_schema, &request, &buffer);
    message_t *message = message_new (MESSAGE_admin);
    message->admin = (admin_t){
        .request = self->count, .op = OP_USER, .patience_ms = 1000, .frame = buffer_take (&buffer)};
    self->changes[self->count++] =
        (token_change_t){.user = user,
                         .removes = strcmp (action, "remove") == 0,
                         .former = self->nodes[node->index].file == FILE_FORMER};
    sim_node_post (sim, node, ROLE_COORDINATOR, ROLE_GOSSIP, &message);
}

void user_operator_play (sim_t *sim, size_t count)
{
    rng_t *rng = &tokens_of (sim)->rng;
    for (size_t i = 0; i < count && !sim->failed; i++) {
        node_t *node = &sim->nodes[rng_below (rng, sim->plan.nodes_count)];
        unsigned recent = tokens_of (sim)->newest - (unsigned) rng_below (rng, RECENT_COUNT);
        bool asks = node->up && tokens_of (sim)->count < TOKENS_CHANGES_COUNT;
        if (asks && rng_below (rng, 3) == 0)
            s_ask (sim, node, "add", ++tokens_of (sim)->newest);
        else if (asks)
            s_ask (sim, node, rng_below (rng, 2) ? "rotate" : "remove", recent);
        sim_pass (sim, sim->now_us + scenario_wait (rng, PAUSE_US), false);
    }
}

void user_operator_conclude (sim_t *sim)
{
    sim_pass (sim, sim->now_us + USER_SYNC_ALONE_US, false);
    tokens_check_at_rest (sim);
}

static void s_create (sim_t *sim)
{
    user_operator_begin (sim, false);
}

static void s_play (sim_t *sim)
{
    user_operator_play (sim, TOKENS_CHANGES_COUNT);
}

static const workload_t s_workload = {
    .name = "users",
    .keys = &sim_keys,
    .create = s_create,
    .play = s_play,
    .at_rest = user_operator_conclude,
};

bool user_operator_direct (scenario_t *plan)
{
    if (!user_operator_plan (plan))
        return false;
    scenario_add (plan, &s_workload);
    return true;
}
