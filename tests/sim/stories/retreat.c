/*  retreat.c - see retreat.h. */
#include "retreat.h"

#include "core/ring.h"
#include "simulator/checkers/hooks.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/slot_table.h"
#include "simulator/operator.h"
#include "tests/sim/workloads/scenario_changes.h"

/*  Tells a node to leave, or to stay. It leaves for good when the faults end. */
static uint64_t s_waver (sim_t *sim, operator_command_t *command)
{
    if (sim->healed) {
        operator_send (sim, command);
        return 0;
    }
    request_t request = {0};
    GIVE_ADMIN (&request, cancel, rng_below (&sim->operator.rng, 2) == 0);
    const request_spec_t spec = {.client = sim->plan.clients_count + 1,
                                 .op = OP_LEAVE,
                                 .change = NO_CHANGE,
                                 .rest = &request};
    random_clients_send (sim, &spec, &sim->nodes[command->node]);
    return scenario_wait (&sim->operator.rng, OPERATOR_AGAIN_US / 4);
}

static void s_shrink (sim_t *sim)
{
    const request_spec_t spec = {
        .client = sim->plan.clients_count + 1, .op = OP_REPLICAS, .change = NO_CHANGE, .n = 1};
    size_t surplus = SIZE_MAX;
    for (unsigned spent = 0; spent < OPERATOR_DISMISS_S && surplus > 0 && !sim->failed; spent++) {
        if (membership_replicas (sim) != 1)
            random_clients_send (sim, &spec, membership_first (sim));
        sim_pass (sim, sim->now_us + 1000000, false);
        surplus = 0;
        for (size_t place = 0; place < slot_table_places (sim); place++) {
            const slot_t *row = &sim->observed.now[place];
            surplus += row->version != 0 && row_stage (row) != STAGE_CLOSED &&
                       (row_changes (row) || membership_vacant (sim, place));
        }
    }
    if (surplus > 0)
        sim_fail (sim, "one-stays",
                  "the last member is to have n = 1, and %zu other slots are not closed", surplus);
}

static void s_create (sim_t *sim)
{
    static const hooks_t hooks = {.dismissed = s_shrink};
    hooks_add (sim, &hooks, 0);
}

void retreat_direct (scenario_t *plan)
{
    static const workload_t workload = {.name = "retreat", .create = s_create};
    static const operator_script_t script = {.send = s_waver};
    scenario_add (plan, &workload);
    for (size_t i = 0; i < plan->reconfigs_count; i++)
        if (plan->reconfigs[i].kind == RECONFIG_LEAVE)
            plan->reconfigs[i].script = &script;
    plan->full_stops_copies = true;
    scenario_set_fault (plan, FAULT_FULL_DISK, PLAN_SHORT_US / 5 * (plan->purges ? 10 : 1),
                        PLAN_SHORT_US / 2);
}
