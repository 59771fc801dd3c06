/*  faults.c - see faults.h. */
#include "faults.h"

#include "clocks.h"
#include "disk_faults.h"
#include "simulator/checkers/lost_disks.h"
#include "machine_faults.h"
#include "sim_node.h"
#include "stub_roles.h"
#include "network.h"

/* By then all nodes have noticed that a link works again. */
constexpr uint64_t RECOVERY_US = 6'000'000;

static void s_schedule (sim_t *sim, fault_t fault)
{
    sim_after (sim, scenario_wait (&sim->rng_faults, sim->plan.mean_us[fault]),
               (action_t){.kind = ACTION_FAULT, .what = fault, .life = sim->fault_epoch});
}

void faults_start (sim_t *sim)
{
    sim->faults_paused = false;
    sim->fault_epoch++;
    for (int i = 0; i < FAULT_COUNT; i++)
        if (sim->plan.on[i] && sim->plan.mean_us[i] > 0)
            s_schedule (sim, (fault_t) i);
}

/*  Cuts one link of a node, or all its incoming links, or all outgoing ones, or both. */
static void s_cut_off (sim_t *sim, size_t node, uint64_t until_us)
{
    uint64_t kind = rng_below (&sim->rng_faults, 4);
    size_t other = rng_below (&sim->rng_faults, sim->plan.nodes_count);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        if (kind == 0 && i != other)
            continue;
        if (kind != 1)
            machine_faults_cut (sim, node, i, until_us);
        if (kind != 2)
            machine_faults_cut (sim, i, node, until_us);
        if (kind == 0 && rng_below (&sim->rng_faults, 2))
            machine_faults_cut (sim, i, node, 0);
    }
}

/*  Cuts some links of a node, but not all. Does nothing until gossip has seen the last cut end,
 *  or while the node coordinates a request, whose relay could be cut after it has answered. */
static void s_cut_some (sim_t *sim, size_t node, uint64_t until_us)
{
    size_t count = sim->plan.nodes_count;
    const actor_t *coordinator = &sim->nodes[node].actors[ROLE_COORDINATOR];
    if (coordinator->role->busy (coordinator->core))
        return;
    for (size_t i = 0; i < count * count; i++)
        if (sim->now_us < sim->links[i / count][i % count].dead_until_us + RECOVERY_US)
            return;
    size_t kept = (node + 1 + rng_below (&sim->rng_faults, count - 1)) % count;
    for (size_t i = 0; i < count; i++)
        if (i != node && i != kept && rng_below (&sim->rng_faults, 4) != 0)
            sim->links[node][i].dead_until_us = sim->links[i][node].dead_until_us = until_us;
}

void faults_cut_region (sim_t *sim, const node_t *node, uint64_t until_us)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            if (network_is_remote (node, &sim->nodes[i]) !=
                network_is_remote (node, &sim->nodes[k]))
                sim->links[i][k].dead_until_us = until_us;
}

/*  Neither side reaches the other, or only one direction works. */
void faults_part (sim_t *sim, uint64_t until_us)
{
    uint32_t count = sim->plan.nodes_count;
    uint64_t side = count > 1 ? scenario_between (&sim->rng_faults, 1, (1u << count) - 2) : 0;
    bool both = rng_below (&sim->rng_faults, 3) != 0;
    for (size_t i = 0; i < count; i++)
        for (size_t k = 0; k < count; k++)
            if (sim->nodes[i].first == i && sim->nodes[k].first == k &&
                (side >> i & 1) != (side >> k & 1) && (both || (side >> i & 1)))
                machine_faults_cut (sim, i, k, until_us);
    sim->score.faults[FAULT_PARTITION]++;
}

static void s_end_all (sim_t *sim, fault_t fault)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].up)
            sim_node_kill (sim, &sim->nodes[i], fault);
}

/*  Kills one node, at once or between two steps or effects. Or kills all nodes, at once or right
 *  after the next acknowledgement. */
static void s_end (sim_t *sim, node_t *node, fault_t fault)
{
    uint64_t kind = rng_below (&sim->rng_faults, 8);
    if (sim->plan.lasting)
        sim_node_kill (sim, node, fault);
    else if (kind == 0)
        s_end_all (sim, fault);
    else if (kind <= 3)
        sim->fault_at_ack = fault;
    else if (kind <= 5 && fault == FAULT_KILL) {
        node->kill_countdown = (uint32_t) scenario_between (&sim->rng_faults, 1, 40);
        node->kill_by = FAULT_KILL;
    } else
        sim_node_kill (sim, node, fault);
}

void faults_acknowledged (sim_t *sim)
{
    fault_t fault = sim->fault_at_ack;
    sim->fault_at_ack = FAULT_COUNT;
    if (fault != FAULT_COUNT && !sim->healed && !sim->faults_paused)
        s_end_all (sim, fault);
}

static void s_clock (sim_t *sim, node_t *node)
{
    if (sim->plan.seed / 8 % 2) /* In these seeds, only one node's clock is ever wrong. */
        node = &sim->nodes[sim->plan.seed % sim->plan.first_count];
    /* A node on an older copy needs its clock to recognise its recent versions. */
    for (size_t i = 0; i < sim->plan.nodes_count && sim->plan.purges; i++)
        if (sim->nodes[i].restored && sim->nodes[i].first == node->first)
            return;
    int64_t hour = 3600000;
    int64_t max = rng_below (&sim->rng_faults, 4) == 0 ? 365 * 24 * hour : hour;
    bool right = rng_below (&sim->rng_faults, 3) == 0;
    int64_t off_ms = right ? 0 : (int64_t) rng_below (&sim->rng_faults, (uint64_t) (2 * max)) - max;
    /* One error in four is a matter of seconds, as after some weeks without NTP. */
    clocks_set (node, off_ms % 4 == 0 ? off_ms % 5001 : off_ms);
    machine_faults_share (sim, node);
}

static void s_break_disk (sim_t *sim, node_t *node)
{
    node->broken = true;
    if (rng_below (&sim->rng_faults, 2))
        memory_store_fail_commit (node->store);
    else
        memory_store_fail_flush (node->store);
}

/*  Slows the wire from the node to a random one. */
static void s_slow_link (sim_t *sim, const node_t *node, uint64_t until_us)
{
    const node_t *other = &sim->nodes[rng_below (&sim->rng_faults, sim->plan.nodes_count)];
    network_wire (sim, node, other)->slow_until_us = until_us;
    sim->score.faults[FAULT_SLOW_LINK]++;
}

/*  Pauses one thread of the node. */
static void s_stall (sim_t *sim, node_t *node)
{
    static const role_id_t roles[] = {ROLE_COORDINATOR, ROLE_HANDOFF, ROLE_ANTIENTROPY};
    role_id_t role = roles[rng_below (&sim->rng_faults, 3)];
    uint64_t until_us = sim->now_us + scenario_between (&sim->rng_faults, 1, sim->plan.stall_us);
    node->actors[role].stalled_until_us = until_us;
    if (role == ROLE_COORDINATOR && until_us > node->resumed_us)
        node->resumed_us = until_us; /* no reply is due earlier */
}

void faults_strike (sim_t *sim, fault_t fault, uint64_t fault_epoch)
{
    if (sim->healed || sim->faults_paused || fault_epoch != sim->fault_epoch)
        return;
    s_schedule (sim, fault);
    node_t *node = &sim->nodes[rng_below (&sim->rng_faults, sim->plan.nodes_count)];
    uint64_t max_us = sim->plan.length_us[fault];
    uint64_t min_us = sim->plan.lasting ? max_us / 2 : 1;
    uint64_t until_us = sim->now_us + scenario_between (&sim->rng_faults, min_us, max_us);
    if (!node->up)
        return;
    sim->changed_us = sim->now_us;
    if (machine_faults_strike (sim, node, fault))
        return;
    trace_say (&sim->trace, sim->now_us, "node%zu is struck by %s", node->index + 1,
               fault_name (fault));
    /* Kills and cuts are counted when they take effect, the other faults here. */
    if (fault != FAULT_KILL && fault != FAULT_POWER && fault != FAULT_BROKEN_DISK &&
        fault < FAULT_WIPE && fault != FAULT_CUT_OFF && fault != FAULT_PARTITION &&
        fault != FAULT_SLOW_DISK)
        sim->score.faults[fault]++;
    switch (fault) {
    case FAULT_KILL:
    case FAULT_POWER: s_end (sim, node, fault); break;
    case FAULT_PAUSE:
        if (sim->plan.stall_us > 0 && rng_below (&sim->rng_faults, 2))
            s_stall (sim, node);
        else if (until_us > node->paused_until_us)
            node->paused_until_us = node->resumed_us = until_us;
        break;
    case FAULT_SLOW_DISK: node->slow_until_us = until_us; break;
    case FAULT_CUT_OFF:
        (sim->plan.partial_cuts ? s_cut_some : s_cut_off) (sim, node->index, until_us);
        break;
    case FAULT_PARTITION:
        if (sim->plan.regions_count > 0 &&
            (sim->plan.plot == PLOT_CUTS || rng_below (&sim->rng_faults, 4)))
            faults_cut_region (sim, node, until_us);
        else
            faults_part (sim, until_us);
        break;
    case FAULT_SLOW_LINK: s_slow_link (sim, node, until_us); break;
    case FAULT_CLOCK: s_clock (sim, node); break;
    case FAULT_BROKEN_DISK: s_break_disk (sim, node); break;
    case FAULT_FULL_DISK:
        node->full_until_us = until_us;
        stub_roles_host (sim, node);
        break;
    case FAULT_WIPE:
    case FAULT_RESTORE:
    case FAULT_CLONE:
    case FAULT_DAMAGE:
        lost_disks_settle (sim);
        disk_faults_strike (sim, node, fault);
        break;
    default: break;
    }
    machine_faults_share (sim, node);
}

void faults_wipe (sim_t *sim, node_t *node)
{
    if (sim->healed || sim->faults_paused || !node->up)
        return;
    lost_disks_settle (sim);
    disk_faults_strike (sim, node, FAULT_WIPE);
}

void faults_pause (sim_t *sim)
{
    sim->faults_paused = true;
    sim->fault_at_ack = FAULT_COUNT;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        sim->nodes[i].kill_countdown = 0;
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            sim->links[i][k].dead_until_us = 0;
    }
}

static void s_latest (const sim_t *sim, uint64_t ended_us, uint64_t *latest_us)
{
    if (ended_us <= sim->now_us && ended_us > *latest_us)
        *latest_us = ended_us;
}

uint64_t faults_changed_us (const sim_t *sim)
{
    uint64_t latest_us = sim->changed_us;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        s_latest (sim, sim->nodes[i].resumed_us, &latest_us);
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            s_latest (sim, sim->links[i][k].dead_until_us, &latest_us);
    }
    return latest_us;
}

void faults_heal (sim_t *sim)
{
    sim->healed = true;
    trace_say (&sim->trace, sim->now_us, "the faults are over");
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        node_t *node = &sim->nodes[i];
        node->kill_countdown = 0;
        for (int k = 0; k < ROLE_COUNT; k++)
            node->actors[k].stalled_until_us = 0;
        node->slow_until_us = 0;
        node->clock_ms = 0;
        node->full_until_us = 0;
        memory_store_clear_faults (node->store);
        if (node->up)
            stub_roles_host (sim, node);
    }
}
