/*  region_operator.c - see region_operator.h. */
#include "region_operator.h"

#include <inttypes.h>

#include "lock_clients.h"
#include "redis_clients.h"
#include "scenario_changes.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/slot_table.h"
#include "simulator/checkers/voting.h"
#include "simulator/disk_faults.h"
#include "simulator/faults.h"
#include "simulator/random_clients.h"
#include "tests/sim/checkers/backlogs.h"
#include "tests/sim/checkers/lags.h"
#include "tests/sim/checkers/region_loss.h"

constexpr uint64_t STEP_US = 500'000;
#define BACKLOG_STEP 6u
constexpr uint64_t SPREAD_US = 300'000'000;
constexpr uint64_t REPLACE_US = 40'000'000;
constexpr uint64_t SEESAW_US = 6'000'000; /* Gossip finds a region down within this time. */

typedef struct {
    uint64_t seesaw_us; /* With REGIONS_SEESAW, the next cut or request is due at this time. */
    const node_t *away; /* a node of the region that is cut off until `seesaw_us`, or NULL */
} region_operator_t;

static region_operator_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &region_operator_workload);
}

static bool s_seesaws (const sim_t *sim)
{
    return scenario_has_option (&sim->plan, &region_operator_workload, REGIONS_SEESAW);
}

static void s_send (sim_t *sim, request_spec_t spec, const node_t *node)
{
    spec.client = sim->plan.clients_count + 1;
    spec.change = NO_CHANGE;
    random_clients_send (sim, &spec, node);
}

/*  Returns true if the operator chooses the deciding region this time. */
static bool s_chooses (sim_t *sim, unsigned one_in)
{
    return (scenario_has (&sim->plan, &lock_clients_workload) ||
            scenario_has (&sim->plan, &redis_clients_workload)) &&
           rng_below (&sim->operator.rng, one_in) == 0;
}

/*  Prefers a region that has missed decisions. */
static void s_choose (sim_t *sim, request_t *request)
{
    const node_t *node = s_self (sim)->away;
    if (node == NULL)
        node = &sim->nodes[rng_below (&sim->operator.rng, sim->plan.regions_count)];
    GIVE_ADMIN (request, deciding, bytes_text (node->settings.region));
}

/*  Asks any member for `n[i]` replicas in each region i of the mask. Without any, the request only
 *  moves the decision. */
static void s_ask (sim_t *sim, unsigned regions, const uint8_t *n)
{
    region_replicas_t items[LIMIT_REGIONS] = {0};
    region_replicas_list_t list = {.items = items};
    request_t request = {0};
    for (uint32_t i = 0; i < sim->plan.regions_count; i++)
        if (regions >> i & 1) {
            region_replicas_t *item = &items[list.count++];
            GIVE (region_replicas, item, name, bytes_text (sim->nodes[i].settings.region));
            GIVE (region_replicas, item, n, n[i]);
        }
    if (regions != 0)
        GIVE_ADMIN (&request, regions, list);
    if (regions == 0 || (sim->regions.lost == 0 && s_chooses (sim, 2)))
        s_choose (sim, &request);
    s_send (sim, (request_spec_t){.op = OP_REPLICAS, .rest = &request},
            membership_draw (sim, &sim->operator.rng));
    sim->score.reconfigs[RECONFIG_REPLICAS]++;
}

/*  Draws the replicas of each region. One in `none_in` gets none; 0: each gets some. */
static void s_draw (sim_t *sim, unsigned none_in, uint8_t *n)
{
    rng_t *rng = &sim->operator.rng;
    for (uint32_t i = 0; i < sim->plan.regions_count; i++) {
        n[i] = membership_near (sim, &sim->nodes[i]) > 2 ? 3 : 2;
        if (rng_below (rng, 2))
            n[i] = (uint8_t) scenario_between (rng, sim->plan.min_n, n[i]);
        if (none_in > 0 && rng_below (rng, none_in) == 0)
            n[i] = 0;
    }
}

/*  Returns false if the regions do not have these replicas in time. */
static bool s_spread (sim_t *sim, const uint8_t *n)
{
    uint64_t until_us = sim->now_us + SPREAD_US;
    while ((sim->plan.plot != PLOT_RESIZE || s_seesaws (sim)) && !sim->failed) {
        if (membership_first (sim)->view.replication.time == 0)
            s_ask (sim, ~0u, n);
        else if (membership_whole (sim) && membership_shared (sim) && voting_is_settled (sim))
            break;
        if (sim->now_us > until_us)
            return false;
        sim_pass (sim, sim->now_us + STEP_US, false);
    }
    return true;
}

/*  Gives each region replicas before the load, unless the plot does that later. */
static void s_prepare (sim_t *sim)
{
    if (sim->plan.regions_count == 0)
        return;
    uint8_t n[LIMIT_REGIONS] = {0};
    s_draw (sim, 0, n);
    if (!s_spread (sim, n)) {
        /* Each lost message delays a pass of anti-entropy, so the limit holds only without loss. */
        uint32_t loss = sim->plan.rate[FAULT_LOSS];
        sim->plan.rate[FAULT_LOSS] = 0;
        if (loss == 0 || !s_spread (sim, n))
            sim_fail (sim, "stuck", "the regions do not get their replicas");
        sim->plan.rate[FAULT_LOSS] = loss;
    }
    sim->regions.begun_us = sim->now_us;
}

/*  The next request may come before this one has spread. Runs with purges leave time for them. */
static uint64_t s_resize (sim_t *sim)
{
    rng_t *rng = &sim->operator.rng;
    uint8_t n[LIMIT_REGIONS] = {0};
    s_draw (sim, 3, n);
    s_ask (sim, (unsigned) scenario_between (rng, 1, (1u << sim->plan.regions_count) - 1), n);
    bool rival = rng_below (rng, 3) == 0;
    if (rival && sim->plan.gaps)
        faults_part (sim, sim->now_us + STEP_US);
    return scenario_wait (rng, rival ? 1000 : sim->plan.purges ? 50000000 : 3000000);
}

/*  Cuts a region off for long enough to be left out, or asks for other voters as that cut ends. */
static void s_seesaw (sim_t *sim)
{
    rng_t *rng = &sim->operator.rng;
    region_operator_t *self = s_self (sim);
    if (self->away == NULL) {
        self->away = &sim->nodes[rng_below (rng, sim->plan.regions_count)];
        self->seesaw_us = sim->now_us + scenario_between (rng, SEESAW_US, 2 * SEESAW_US);
        faults_cut_region (sim, self->away, self->seesaw_us + STEP_US);
        return;
    }
    if (sim->plan.plot == PLOT_RESIZE)
        s_resize (sim);
    else
        s_ask (sim, 0, NULL);
    self->away = NULL;
    self->seesaw_us = sim->now_us + scenario_between (rng, 2 * STEP_US, 2 * SEESAW_US);
}

/* ---- a disk is replaced ---- */

static bool s_is_rebuilt (sim_t *sim, const node_t *node)
{
    for (size_t place = 0; place < slot_table_places (sim); place++) {
        const slot_t *row = &sim->observed.now[place];
        if (slot_table_node (sim, row->owner) == node &&
            (row->phase != SLOT_READY || row->version < sim->renewed[place]))
            return false;
    }
    return true;
}

/*  Returns whether that is over. */
static bool s_replace (sim_t *sim, operator_command_t *command)
{
    node_t *node = &sim->nodes[command->node];
    if (!command->begun) {
        if (sim->plan.on[FAULT_PARTITION])
            faults_cut_region (sim, node, UINT64_MAX);
        disk_faults_strike (sim, node, FAULT_WIPE);
        sim->clients_left++; /* the faults must not end before */
        command->begun = true;
    }
    bool late = sim->now_us > node->lost_us + REPLACE_US;
    if (late)
        sim_fail (sim, "near-rebuild",
                  "node%zu is not rebuilt %" PRIu64 " s after it lost its disk", node->index + 1,
                  REPLACE_US / 1000000);
    else if (!s_is_rebuilt (sim, node))
        return false;
    faults_cut_region (sim, node, 0);
    sim->clients_left--;
    return true;
}

/* ---- a region is lost ---- */

/*  Returns true if only one of the region's two links is cut before its loss. Only one surviving
 *  region then has its last writes. */
static bool s_cuts_one_link (const sim_t *sim)
{
    return sim->plan.regions_count == 3 && sim->plan.seed % 2 == 1;
}

/*  Removes its members, and gives its replicas up. Returns whether that is over. */
static bool s_lose (sim_t *sim, operator_command_t *command)
{
    const node_t *victim = &sim->nodes[command->node];
    if (!command->begun && !disk_faults_may_lose (sim, victim))
        return false;
    if (!command->begun)
        region_loss_strike (sim, victim->region);
    if (s_cuts_one_link (sim)) /* Further requests would repair writes that the lag overlooks. */
        sim->ops_left = 0;
    command->begun = true;
    const node_t *node = membership_draw (sim, &sim->operator.rng);
    if (node->view.known_count > membership_count (sim)) {
        for (size_t i = 0; i < sim->plan.nodes_count; i++)
            if (sim->nodes[i].region == victim->region && rng_below (&sim->operator.rng, 2))
                s_send (sim,
                        (request_spec_t){.op = OP_REMOVE, .member = sim->nodes[i].settings.name},
                        node);
    } else if (s_cuts_one_link (sim) && lags_are_open (sim))
        return false; /* The operator waits for "no region lags". */
    else if (replication_in (&node->view.replication, membership_region (victim)) > 0)
        s_ask (sim, 1u << victim->region, (const uint8_t[LIMIT_REGIONS]){0});
    else
        return membership_complete (sim);
    return false;
}

/*  Asks all members, as `cartwheel status` does. Runs with purges are long, and ask less often. */
static void s_ask_lags (sim_t *sim)
{
    if (!lags_are_open (sim) || (sim->plan.purges && sim->now_us / STEP_US % 16 != 0))
        return;
    bool forwards = sim->plan.plot == PLOT_CUTS && scenario_calm (&sim->plan);
    for (const node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++)
        if (membership_has (node) || node->standing == STANDING_LEAVING)
            s_send (
                sim,
                (request_spec_t){.op = OP_STATUS, .member = forwards ? node->settings.name : NULL},
                forwards ? sim->nodes : node);
}

/*  Cuts off the victim's region in half of the runs. Other runs may cut one of its links. */
static void s_cut_before_loss (sim_t *sim, const node_t *victim)
{
    uint64_t until_us = sim->now_us + 2 * STEP_US;
    if (sim->plan.seed % 2 == 0) {
        faults_cut_region (sim, victim, until_us);
        return;
    }
    for (size_t i = 0; s_cuts_one_link (sim) && i < sim->plan.nodes_count; i++)
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            if (sim->nodes[i].region == victim->region &&
                sim->nodes[k].region == (victim->region + 1) % 3)
                sim->links[i][k].dead_until_us = sim->links[k][i].dead_until_us = until_us;
}

/*  Cuts the first region off, or one remote node from all others. */
static void s_make_backlog (sim_t *sim)
{
    uint64_t until_us = sim->now_us + BACKLOGS_AWAY_US;
    if (sim->plan.seed % 4 > 0)
        faults_cut_region (sim, &sim->nodes[0], until_us);
    for (size_t i = 0; sim->plan.seed % 4 == 0 && i < sim->plan.nodes_count; i++)
        sim->links[i][1].dead_until_us = sim->links[1][i].dead_until_us = until_us;
}

/*  Lets the load begin, and then cuts a distant zone off (checkers/backlogs.h). */
static void s_play (sim_t *sim)
{
    if (!sim->plan.distant_zone)
        return;
    sim->regions.begun_us = sim->now_us;
    sim_pass (sim, sim->now_us + BACKLOG_STEP * STEP_US, false);
    faults_cut_region (sim, &sim->nodes[0], sim->now_us + BACKLOGS_AWAY_US);
}

/*  Also asks each member for its lags. The command is `begun` while the run must not come to
 *  rest. */
static uint64_t s_act (sim_t *sim, operator_command_t *command)
{
    plot_t plot = sim->plan.plot;
    if (plot != PLOT_BACKLOG || sim->healed) /* A backlog has too many keys to check often. */
        s_ask_lags (sim);
    if (sim->healed && !command->begun) /* Lags seldom reach 0 before the load has stopped. */
        return lags_are_open (sim) ? STEP_US : 0;
    if (s_seesaws (sim) && sim->now_us >= s_self (sim)->seesaw_us)
        s_seesaw (sim);
    if (s_seesaws (sim))
        return STEP_US;
    if (plot == PLOT_RESIZE)
        return s_resize (sim);
    if (plot == PLOT_FAULTS && s_chooses (sim, sim->plan.purges ? 60 : 6))
        s_ask (sim, 0, NULL);
    if (plot == PLOT_BACKLOG && (sim->now_us - sim->regions.begun_us) / STEP_US == BACKLOG_STEP)
        s_make_backlog (sim);
    command->node = sim->plan.plot_us % sim->plan.first_count;
    if (plot == PLOT_LOSS && !command->begun &&
        sim->now_us >= sim->regions.begun_us + sim->plan.plot_us / 2)
        s_cut_before_loss (sim, &sim->nodes[command->node]);
    if (sim->now_us >= sim->regions.begun_us + sim->plan.plot_us)
        command->done = (plot == PLOT_REPLACE && s_replace (sim, command)) ||
                        (plot == PLOT_LOSS && s_lose (sim, command) && !lags_are_open (sim));
    return STEP_US;
}

static void s_create (sim_t *sim)
{
    workload_open (sim, &region_operator_workload, sizeof (region_operator_t));
    lags_begin (sim);
    if (sim->plan.plot == PLOT_BACKLOG)
        backlogs_begin (sim);
}

static void s_after_load (sim_t *sim)
{
    if (sim->plan.plot == PLOT_BACKLOG && !sim->failed)
        backlogs_check (sim);
}

const operator_script_t region_operator_script = {.act = s_act};

const workload_t region_operator_workload = {
    .name = "regions",
    .options = {"seesaw"},
    .create = s_create,
    .prepare = s_prepare,
    .play = s_play,
    .after_load = s_after_load,
};
