/*  story_run.c - see story_run.h. */
#include "story_run.h"

#include "scene.h"
#include "simulator/checkers/at_rest.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/lost_disks.h"
#include "simulator/faults.h"
#include "simulator/operator.h"
#include "simulator/settle.h"
#include "simulator/workload.h"
#include "split_brain.h"
#include "tests/sim/checkers/data_path.h"

/*  The bound shortens only the load, and all checks follow. checkers/backlogs.h needs the whole. */
static void s_await_clients (sim_t *sim, uint64_t max_load)
{
    uint64_t before = sim->score.actions;
    bool bounded = max_load > 0 && sim->plan.plot != PLOT_BACKLOG;
    while (sim->clients_left > 0 && !sim->failed) {
        sim_pass (sim, sim->now_us + 100000, false);
        lost_disks_settle (sim);
        if (bounded && sim->score.actions - before > max_load)
            sim->ops_left = 0;
    }
}

void story_run (sim_t *sim, uint64_t max_load)
{
    sim_bring_up (sim);
    if (sim->plan.scene != NULL) {
        if (!sim->failed)
            scene_play (sim);
        sim_conclude (sim);
        return;
    }
    if (!scenario_compares (&sim->plan) && !sim->failed)
        settle_pause (sim);
    WORKLOADS_CALL (sim, prepare);
    random_clients_start (sim);
    /* No story gives a split brain conditional writes, and each run counts towards that share. */
    exemptions_apply (sim, EXEMPT_UNDECIDED_SPLIT, split_brain_is_in (&sim->plan));
    WORKLOADS_CALL (sim, start);
    operator_start (sim);
    faults_start (sim);
    WORKLOADS_CALL (sim, play);
    s_await_clients (sim, max_load);
    WORKLOADS_CALL (sim, after_load);
    if (!sim->failed)
        at_rest_check (sim);
    if (!sim->failed)
        WORKLOADS_CALL (sim, at_rest);
    if (!sim->failed)
        data_path_check (sim);
    sim_stop (sim);
}
