/*  settle.c - see settle.h. */
#include "settle.h"

#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/membership.h"
#include "core/ring.h"
#include "simulator/checkers/replies.h"
#include "operator.h"
#include "simulator/checkers/ownership.h"
#include "simulator/checkers/inventory.h"
#include "simulator/checkers/voting.h"

#define TRIES 10
constexpr uint64_t TRY_US = 500'000;
constexpr uint64_t LOOK_US = 200'000;
constexpr uint64_t COMPLETE_US = 300'000'000; /* from faults_pause to a complete cluster, at most */
#define COMMITS 100u /* of each node until then; slow disks need time for them */
constexpr uint64_t PEACE_US = 180'000'000;
constexpr uint64_t MOVES_US = 600'000'000;

status_t settle_try (sim_t *sim, request_spec_t *spec, const node_t *node)
{
    uint32_t examiner = sim->plan.clients_count;
    client_t *self = &sim->clients[examiner];
    spec->client = examiner;
    spec->change = NO_CHANGE;
    sim->answered = false;
    self->state = CLIENT_WAITING;
    self->attempt = random_clients_send (sim, spec, node);
    sim_pass (sim, sim->now_us + (uint64_t) sim->plan.settings.timeout_ms * 1000 + 500000, true);
    return sim->answered ? replies_status (sim->answer) : STATUS_COUNT;
}

bool settle_ask (sim_t *sim, request_spec_t *spec)
{
    status_t status = STATUS_COUNT;
    for (int i = 0; i < TRIES && !sim->failed; i++) {
        const node_t *node = membership_draw (sim, &sim->rng_clients);
        status = settle_try (sim, spec, node);
        if (status == STATUS_OK || status == STATUS_NOT_FOUND)
            return true;
        bool lone = sim->plan.settings.n == 1 ||
                    sim->plan.nodes_count - sim->plan.shards_count == 1 || sim->plan.reckless;
        if (status == STATUS_INTERNAL && spec->op == OP_GET &&
            exemptions_apply (sim, EXEMPT_ONLY_COPY, lone))
            return false; /* damage to the only copy stays an error until the next write */
        sim_pass (sim, sim->now_us + TRY_US, false);
    }
    sim_fail (sim, "answered",
              "at rest, with all nodes up, %s of key-%u is answered %s for the %dth time",
              op_name (spec->op), spec->key,
              status == STATUS_COUNT ? "nothing" : status_name (status), TRIES);
    return false;
}

bool settle_status (sim_t *sim, const node_t *node, status_reply_t *status)
{
    request_spec_t spec = {.op = OP_STATUS};
    return settle_try (sim, &spec, node) == STATUS_OK && !sim->failed &&
           codec_decode (&status_reply_schema, sim->answer, status, NULL) == 0;
}

/*  Whether each node reports `ready`. With `peace` it must also reach all members and hold no
 *  hint. */
static bool s_all_ready (sim_t *sim, bool peace)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        status_reply_t status;
        if (!membership_has (&sim->nodes[i]))
            continue;
        if (!settle_status (sim, &sim->nodes[i], &status))
            return false;
        bool ready = status.ready && status.members.count == membership_count (sim);
        for (size_t k = 0; peace && k < status.members.count; k++)
            ready = ready && status.members.items[k].reachable;
        ready = ready && (!peace || status.hints == 0);
        codec_clear (&status_reply_schema, &status);
        if (!ready)
            return false;
    }
    return true;
}

void settle_await_cluster (sim_t *sim)
{
    uint64_t max_us = COMPLETE_US + (uint64_t) COMMITS * sim->plan.slow_disk_us;
    uint64_t until_us = sim->now_us + max_us;
    while (!sim->failed && !(membership_complete (sim) && s_all_ready (sim, false))) {
        if (sim->now_us > until_us) {
            sim_fail (sim, "ready", "left in peace for %u s, the nodes have not become a cluster%s",
                      (unsigned) (max_us / 1000000),
                      membership_complete (sim) ? " that says so" : "");
            return;
        }
        sim_pass (sim, sim->now_us + LOOK_US, false);
    }
}

void settle_pause (sim_t *sim)
{
    request_spec_t spec = {.op = OP_BACKGROUND, .work = "anti_entropy", .pause = true};
    for (size_t i = 0; i < sim->plan.nodes_count && !sim->failed; i++)
        if (membership_has (&sim->nodes[i]))
            settle_try (sim, &spec, &sim->nodes[i]);
}

/*  Whether the node has work for the cluster: a leaving node must hand over its data. */
static bool s_works (const node_t *node)
{
    return membership_has (node) || node->standing == STANDING_LEAVING;
}

void settle_resume (sim_t *sim)
{
    request_spec_t spec = {.op = OP_BACKGROUND, .work = "all"};
    for (size_t i = 0; i < sim->plan.nodes_count && !sim->failed; i++) {
        int tries = TRIES;
        while (s_works (&sim->nodes[i]) && settle_try (sim, &spec, &sim->nodes[i]) != STATUS_OK &&
               !sim->failed && --tries > 0)
            sim_pass (sim, sim->now_us + TRY_US, false);
        if (tries == 0)
            sim_fail (sim, "answered", "at rest node%zu does not go on with its background work",
                      i + 1);
    }
}

/*  Hints in the stores of all nodes. */
static uint64_t s_hints (sim_t *sim)
{
    uint64_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        count += inventory_count (&sim->nodes[i], STORE_HINTS, (bytes_t){0}, (bytes_t){0});
    return count;
}

/*  The longest time from the end of the faults to rest. Moving slots need more. */
static uint64_t s_peace_us (const sim_t *sim)
{
    return scenario_reconfigures (&sim->plan) ? MOVES_US : PEACE_US;
}

/*  Whether each slot has the owner that the claim names. */
static bool s_is_placed (const sim_t *sim)
{
    return !scenario_reconfigures (&sim->plan) || membership_shared (sim);
}

/*  Reports why the cluster has not come to rest in time. */
static void s_no_peace (sim_t *sim)
{
    uint64_t hints = s_hints (sim);
    const slot_t *slot = membership_unready (sim);
    if (!membership_united (sim))
        sim_fail (sim, "ready", "%u s after the last fault some node does not reach another",
                  (unsigned) (s_peace_us (sim) / 1000000));
    else if (slot)
        sim_fail (sim, "stuck",
                  "%u s after the last fault slot %u of partition %u is not rebuilt, in version %d",
                  (unsigned) (s_peace_us (sim) / 1000000), slot->slot, slot->partition,
                  (int) slot->version);
    else if (hints > 0)
        sim_fail (sim, "hints-drained", "%u s after the last fault nodes hold %d hints",
                  (unsigned) (s_peace_us (sim) / 1000000), (int) hints);
    else if (!membership_renewed (sim))
        sim_fail (sim, "identity", "%u s after the last fault a lost disk has not been noticed",
                  (unsigned) (s_peace_us (sim) / 1000000));
    else if (!voting_is_settled (sim))
        sim_fail (sim, "voters", "%u s after the last fault a change of voters has not ended",
                  (unsigned) (s_peace_us (sim) / 1000000));
    else if (!s_is_placed (sim))
        membership_check_shares (sim);
    else
        sim_fail (sim, "ready", "%u s after the last fault some node does not say so in `status`",
                  (unsigned) (s_peace_us (sim) / 1000000));
}

void settle_await_peace (sim_t *sim)
{
    uint64_t until_us = sim->now_us + s_peace_us (sim);
    sim->score.hints = s_hints (sim);
    while (!sim->failed &&
           !(operator_is_done (sim) && membership_united (sim) && membership_whole (sim) &&
             s_is_placed (sim) && voting_is_settled (sim) && s_hints (sim) == 0 &&
             s_all_ready (sim, true))) {
        if (sim->now_us > until_us) {
            s_no_peace (sim); /* if `only` names another checker, the run goes on */
            return;
        }
        sim_pass (sim, sim->now_us + LOOK_US, false);
    }
}
