/*  operator.c - see operator.h. */
#include "operator.h"

#include "simulator/checkers/membership.h"
#include "actors/replica/metadata_store.h"
#include "core/ring.h"
#include "disk_faults.h"
#include "faults.h"
#include "machine_faults.h"
#include "sim_node.h"
#include "simulator/checkers/ownership.h"
#include "simulator/checkers/slot_table.h"
#include "simulator/checkers/inventory.h"

constexpr uint64_t PARTED_US = 10'000'000; /* the longest partition during a command */
#define MEMBERS_MIN 2u
constexpr uint64_t RETURN_US = 60'000'000; /* for a removed node to learn of its removal */

void operator_init (sim_t *sim)
{
    rng_seed (&sim->operator.rng, sim->plan.seed ^ 0x6f70657261746f72);
    for (size_t i = 0; i < sim->plan.reconfigs_count; i++)
        sim->operator.commands[i].kind = sim->plan.reconfigs[i].kind;
}

void operator_clear (sim_t *sim)
{
    for (size_t i = 0; i < SIM_NODES; i++)
        if (sim->operator.dead_folders[i])
            store_destroy (&sim->operator.dead_folders[i]);
}

static const reconfig_t *s_plan (const sim_t *sim, const operator_command_t *command)
{
    return &sim->plan.reconfigs[command - sim->operator.commands];
}

/*  Returns the command's script, which has no functions if the plan gives none. */
static const operator_script_t *s_script (const sim_t *sim, const operator_command_t *command)
{
    static const operator_script_t none = {0};
    return s_plan (sim, command)->script != NULL ? s_plan (sim, command)->script : &none;
}

static void s_schedule (sim_t *sim, uint32_t reconfig, uint64_t delay_us)
{
    sim_after (sim, delay_us,
               (action_t){.kind = ACTION_RECONFIG,
                          .who = reconfig,
                          .life = ++sim->operator.commands[reconfig].generation});
}

void operator_start (sim_t *sim)
{
    for (uint32_t i = 0; i < sim->plan.reconfigs_count; i++)
        if (sim->plan.reconfigs[i].kind != RECONFIG_RETURN)
            s_schedule (sim, i, sim->plan.reconfigs[i].after_us);
}

/* ---- beginning ---- */

bool operator_join (sim_t *sim, operator_command_t *command)
{
    size_t i = 0;
    while (i < sim->plan.nodes_count && sim->nodes[i].standing != STANDING_OUT)
        i++;
    if (i == sim->plan.nodes_count)
        return false;
    node_t *node = &sim->nodes[i];
    command->node = i;
    node->standing = STANDING_IN;
    node->settings.join_manual = s_plan (sim, command)->manual;
    sim_after (sim, 1, (action_t){.kind = ACTION_RESTART, .who = (uint32_t) i});
    return true;
}

/*  Draws a member's node, and returns its first shard. */
static node_t *s_draw_node (sim_t *sim)
{
    return &sim->nodes[membership_draw (sim, &sim->operator.rng)->first];
}

/*  Returns the next shard of the same node, or NULL. */
static node_t *s_next_shard (sim_t *sim, const node_t *shard)
{
    for (size_t i = shard->index + 1; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].first == shard->first)
            return &sim->nodes[i];
    return NULL;
}

static bool s_leave (sim_t *sim, operator_command_t *command)
{
    if (membership_count (sim) <= MEMBERS_MIN)
        return false;
    node_t *node = s_draw_node (sim);
    if (membership_near (sim, node) <= MEMBERS_MIN)
        return false;
    command->node = node->index;
    for (; node != NULL; node = s_next_shard (sim, node))
        node->standing = STANDING_LEAVING;
    return true;
}

/*  Ends a node for good. Returns false if that would lose one disk too many. */
static bool s_lose_node (sim_t *sim, operator_command_t *command)
{
    node_t *node = s_draw_node (sim);
    if (membership_near (sim, node) <= MEMBERS_MIN || !disk_faults_may_lose (sim, node))
        return false;
    command->node = node->index;
    for (; node != NULL; node = s_next_shard (sim, node)) {
        sim->operator.dead_folders[node->index] = memory_store_backup (node->store);
        disk_faults_lose_node (sim, node);
        node->standing = STANDING_DEAD;
    }
    return true;
}

/*  Cuts the links between the node and all others until `until_us`. */
static void s_cut (sim_t *sim, size_t index, uint64_t until_us)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].first != sim->nodes[index].first) {
            machine_faults_cut (sim, index, i, until_us);
            machine_faults_cut (sim, i, index, until_us);
        }
}

/*  Cuts a running node off until it is removed. */
static bool s_expel (sim_t *sim, operator_command_t *command)
{
    node_t *node = s_draw_node (sim);
    command->node = node->index;
    s_cut (sim, node->index, UINT64_MAX);
    for (; node != NULL; node = s_next_shard (sim, node))
        node->standing = STANDING_DEAD;
    return true;
}

/*  Begins the reconfiguration, and returns whether that was possible. */
static bool s_begin (sim_t *sim, uint32_t reconfig)
{
    const reconfig_t *plan = &sim->plan.reconfigs[reconfig];
    operator_command_t *command = &sim->operator.commands[reconfig];
    if (s_script (sim, command)->begin != NULL)
        command->begun = s_script (sim, command)->begin (sim, command);
    else if (command->kind == RECONFIG_JOIN)
        command->begun = operator_join (sim, command);
    else if (command->kind == RECONFIG_LEAVE)
        command->begun = s_leave (sim, command);
    else if (command->kind == RECONFIG_REMOVE)
        command->begun = plan->alive ? s_expel (sim, command) : s_lose_node (sim, command);
    if (!command->begun)
        return false;
    trace_say (&sim->trace, sim->now_us, "the operator wishes: %s of node%zu",
               reconfig_name (command->kind), command->node + 1);
    sim->score.reconfigs[command->kind]++;
    if (plan->parted)
        faults_part (sim, sim->now_us + scenario_between (&sim->operator.rng, 1, PARTED_US));
    return true;
}

/* ---- commands ---- */

request_spec_t operator_describe (sim_t *sim, const operator_command_t *command, const node_t **to)
{
    const node_t *node = *to = &sim->nodes[command->node];
    request_spec_t spec = {.client = sim->plan.clients_count + 1, .change = NO_CHANGE};
    if (command->kind == RECONFIG_JOIN) {
        spec.op = OP_JOIN;
        spec.seed = membership_first (sim)->settings.gossip;
        if (membership_first (sim) == node)
            spec.seed = membership_draw (sim, &sim->operator.rng)->settings.gossip;
    } else if (command->kind == RECONFIG_LEAVE)
        spec.op = OP_LEAVE;
    else {
        spec.op = OP_REMOVE;
        spec.member = node->settings.name;
        *to = membership_draw (sim, &sim->operator.rng);
    }
    return spec;
}

void operator_send (sim_t *sim, operator_command_t *command)
{
    const node_t *to;
    const request_spec_t spec = operator_describe (sim, command, &to);
    command->attempt = random_clients_send (sim, &spec, to);
}

/*  Whether `other` has the node's row on its disk; with `removed`, in that state. A disk that
 *  cannot be read may have the row, but confirms no removal. */
static bool s_knows (const sim_t *sim, const node_t *other, const node_t *node, bool removed)
{
    load_rows_reply_t table = {0};
    bool known = metadata_store_load (other->store, &table) == STORE_FAILED && !removed;
    for (size_t i = 0; i < table.members.count; i++)
        known |= table.members.items[i].node == sim->observed.nodes[node->index] &&
                 (!removed || table.members.items[i].state == MEMBER_REMOVED);
    codec_clear (&load_rows_reply_schema, &table);
    return known;
}

/*  Whether all members know that the node is removed. */
static bool s_all_know (const sim_t *sim, const node_t *node)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (membership_has (&sim->nodes[i]) && !s_knows (sim, &sim->nodes[i], node, true))
            return false;
    return true;
}

/*  Whether the cluster has carried the command out. */
static bool s_is_noted (sim_t *sim, const operator_command_t *command)
{
    node_t *node = &sim->nodes[command->node];
    if (command->kind == RECONFIG_JOIN) /* a node that is removed meanwhile does not join */
        return !node->settings.join_manual || node->view.cluster == sim->observed.cluster ||
               node->standing >= STANDING_DEAD;
    if (command->kind == RECONFIG_LEAVE)
        return node->standing == STANDING_LEFT;
    if (s_plan (sim, command)->alive) {
        if (node->standing == STANDING_REMOVED && s_next_shard (sim, node) != NULL)
            return true;
        if (node->standing == STANDING_REMOVED)
            s_cut (sim, node->index, 0);
        if (sim->healed && node->standing == STANDING_DEAD) /* reachable again, so it stays */
            node->standing = STANDING_IN;
        if (node->standing == STANDING_IN)
            return true;
        return node->standing == STANDING_REMOVED && !node->up;
    }
    /* While only one member has the removal on its disk, it can be lost. */
    return node->standing == STANDING_REMOVED &&
           (!sim->operator.dead_folders[node->index] || s_all_know (sim, node));
}

/*  Likewise, but a removal goes on with the node's next shard, as `cartwheel remove` does. */
static bool s_is_done (sim_t *sim, operator_command_t *command)
{
    if (s_script (sim, command)->is_over != NULL)
        return s_script (sim, command)->is_over (sim, command);
    bool each = command->kind == RECONFIG_REMOVE;
    while (s_is_noted (sim, command)) {
        const node_t *next = each ? s_next_shard (sim, &sim->nodes[command->node]) : NULL;
        if (next == NULL)
            return true;
        command->node = next->index;
    }
    return false;
}

/*  Asks a member for any n, until the faults end. The next request may come before this one has
 *  spread. Runs with purges leave time for them. */
static void s_resize (sim_t *sim, uint32_t reconfig)
{
    rng_t *rng = &sim->operator.rng;
    request_spec_t spec = {
        .client = sim->plan.clients_count + 1, .op = OP_REPLICAS, .change = NO_CHANGE};
    if (sim->healed)
        return;
    spec.n = (uint8_t) scenario_between (rng, sim->plan.min_n, sim->plan.settings.n);
    random_clients_send (sim, &spec, membership_draw (sim, rng));
    sim->score.reconfigs[RECONFIG_REPLICAS]++;
    uint64_t mean_us = sim->plan.purges ? 25 * OPERATOR_AGAIN_US : OPERATOR_AGAIN_US / 2;
    bool rival = rng_below (rng, 3) == 0;
    if (rival && sim->plan.gaps)
        faults_part (sim, sim->now_us + OPERATOR_AGAIN_US / 4);
    s_schedule (sim, reconfig, scenario_wait (rng, rival ? 1000 : mean_us));
}

void operator_act (sim_t *sim, uint32_t reconfig, uint64_t generation)
{
    operator_command_t *command = &sim->operator.commands[reconfig];
    if (command->generation != generation || command->done)
        return;
    const operator_script_t *script = s_script (sim, command);
    if (script->act != NULL) {
        uint64_t delay_us = script->act (sim, command);
        if (delay_us > 0)
            s_schedule (sim, reconfig, delay_us);
        return;
    }
    if (command->kind == RECONFIG_REPLICAS) {
        s_resize (sim, reconfig);
        return;
    }
    if (!command->begun && (sim->healed || !s_begin (sim, reconfig))) {
        command->done = sim->healed || command->kind != RECONFIG_REMOVE;
        if (!command->done)
            s_schedule (sim, reconfig, OPERATOR_AGAIN_US);
        return;
    }
    command->done = s_is_done (sim, command);
    if (command->done)
        return;
    uint64_t delay_us = 0;
    if (script->send != NULL)
        delay_us = script->send (sim, command);
    else
        operator_send (sim, command);
    uint64_t usual_us = (uint64_t) sim->plan.settings.timeout_ms * 1000 + OPERATOR_AGAIN_US;
    s_schedule (sim, reconfig, delay_us > 0 ? delay_us : usual_us);
}

/*  A member is forgotten if only a lost node knew it, until it returns. A leaving node counts
 *  too, because nodes that join through it get its rows. */
static void s_forget (sim_t *sim, node_t *node)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        const node_t *other = &sim->nodes[i];
        if ((membership_has (other) || other->standing == STANDING_LEAVING) &&
            s_knows (sim, other, node, false))
            return;
    }
    node->standing = STANDING_REMOVED;
    store_destroy (&sim->operator.dead_folders[node->index]);
}

void operator_receive (sim_t *sim, uint32_t attempt, status_t status)
{
    for (size_t i = 0; i < sim->plan.reconfigs_count; i++) {
        const operator_command_t *command = &sim->operator.commands[i];
        if (command->begun && !command->done && command->attempt == attempt &&
            command->kind == RECONFIG_REMOVE && s_script (sim, command)->send == NULL &&
            status == STATUS_BAD_REQUEST)
            s_forget (sim, &sim->nodes[command->node]);
    }
}

bool operator_is_done (const sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.reconfigs_count; i++)
        if (sim->operator.commands[i].begun && !sim->operator.commands[i].done)
            return false;
    return true;
}

/*  ---- outcomes ---- */

static void s_check_left (sim_t *sim, const node_t *node)
{
    if (inventory_count (node, STORE_DATA, (bytes_t){0}, (bytes_t){0}) > 0 ||
        inventory_count (node, STORE_HINTS, (bytes_t){0}, (bytes_t){0}) > 0)
        sim_fail (sim, "left", "node%zu says that it has left, and holds records", node->index + 1);
    for (size_t place = 0; place < slot_table_places (sim); place++)
        if (sim->observed.now[place].owner == sim->observed.nodes[node->index])
            sim_fail (
                sim, "left", "node%zu says that it has left, and owns slot %u of partition %u",
                node->index + 1, sim->observed.now[place].slot, sim->observed.now[place].partition);
}

void operator_learn (sim_t *sim, const member_t *member)
{
    node_t *node = sim->observed.founded ? slot_table_node (sim, member->node) : NULL;
    if (!node)
        return;
    if (member->state == MEMBER_REMOVED && node->standing == STANDING_DEAD)
        node->standing = STANDING_REMOVED;
    if (member->state == MEMBER_LEAVING && node->standing == STANDING_IN &&
        !membership_has (&sim->nodes[node->first]))
        node->standing = STANDING_LEAVING; /* A shard follows its first one. */
    if (member->state == MEMBER_LEFT && node->standing == STANDING_LEAVING) {
        s_check_left (sim, node);
        node->standing = STANDING_LEFT;
    }
    if (member->state == MEMBER_LEFT && node->standing == STANDING_IN)
        sim_fail (sim, "left", "node%zu has left, and nobody told it to", node->index + 1);
}

void operator_return (sim_t *sim)
{
    size_t count = 0, started = 0;
    for (size_t i = 0; i < sim->plan.reconfigs_count; i++)
        count += sim->plan.reconfigs[i].kind == RECONFIG_RETURN;
    for (size_t i = 0; i < sim->plan.nodes_count && started < count; i++) {
        node_t *node = &sim->nodes[i];
        if (node->standing != STANDING_REMOVED || !sim->operator.dead_folders[i])
            continue;
        memory_store_restore (node->store, sim->operator.dead_folders[i]);
        ownership_forget (sim, node);
        sim->score.reconfigs[RECONFIG_RETURN]++;
        started++;
        sim_node_start (sim, node);
    }
    if (started > 0)
        sim_pass (sim, sim->now_us + RETURN_US, false);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].standing == STANDING_REMOVED && sim->nodes[i].up)
            sim_fail (sim, "removed", "node%zu was removed and came back, and runs on", i + 1);
    for (size_t i = 0; i < sim->plan.nodes_count && started > 0; i++)
        if (sim->nodes[i].standing == STANDING_REMOVED) {
            memory_store_wipe (sim->nodes[i].store); /* as an operator would */
            ownership_forget (sim, &sim->nodes[i]);
        }
}

void operator_dismiss (sim_t *sim)
{
    size_t leaving = membership_count (sim);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        if (!membership_has (&sim->nodes[i]))
            continue;
        const request_spec_t spec = {
            .client = sim->plan.clients_count + 1, .op = OP_LEAVE, .change = NO_CHANGE};
        sim->nodes[i].standing = STANDING_LEAVING;
        random_clients_send (sim, &spec, &sim->nodes[i]);
    }
    for (unsigned spent = 0; spent < OPERATOR_DISMISS_S && leaving > 1 && !sim->failed; spent++) {
        sim_pass (sim, sim->now_us + 1000000, false);
        leaving = 0;
        for (size_t i = 0; i < sim->plan.nodes_count; i++)
            leaving += sim->nodes[i].standing == STANDING_LEAVING;
    }
    if (leaving != 1)
        sim_fail (sim, "one-stays", "all members were told to leave, and %zu have not", leaving);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].standing == STANDING_LEAVING)
            sim->nodes[i].standing = STANDING_IN;
}
