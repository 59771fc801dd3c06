/*  resize_scenarios.c - see resize_scenarios.h. */
#include "resize_scenarios.h"

#include "messages/minmax.h"
#include "tests/sim/workloads/counter_clients.h"
#include "tests/sim/workloads/region_operator.h"
#include "tests/sim/workloads/scenario_changes.h"
#include "tests/sim/workloads/shop_clients.h"

/*  In every other run with faults, replicas miss many writes, and few of those are replaced. */
static void s_draw_gaps (scenario_t *self, rng_t *rng)
{
    self->gaps = !scenario_calm (self) && !scenario_has (self, &shop_clients_workload) &&
                 !self->expires && rng_below (rng, 2);
    if (!self->gaps)
        return;
    self->keys_count = 20;
    if (rng_below (rng, 3) > 0)
        self->settings.hints_bytes = 1;
    if (self->purges)
        return;
    self->settings.repair_s = 30;
    scenario_set_fault (self, FAULT_CUT_OFF, 1500000, 3000000);
    if (rng_below (rng, 2))
        scenario_set_fault (self, rng_below (rng, 2) ? FAULT_KILL : FAULT_WIPE, 3000000, 500000);
}

/*  Sets the least n and the quorums for the checkers, and adds the operator who changes n. */
static void s_allow_changes (scenario_t *self)
{
    bool loses = scenario_loses (self);
    for (size_t i = 0; i < self->reconfigs_count; i++)
        loses |= self->reconfigs[i].kind == RECONFIG_REMOVE;
    self->settings.r = 1;
    self->settings.w = self->min_n = loses ? 2 : 1;
    self->reconfigs[self->reconfigs_count++] =
        (reconfig_t){.kind = RECONFIG_REPLICAS, .after_us = 1};
}

void resize_scenarios_replicas (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x7265706c69636173);
    scenario_pace (self);
    s_draw_gaps (self, &rng);
    for (uint64_t min = scenario_between (&rng, 3, 5);
         self->first_count < min && self->nodes_count < PLAN_NODES; self->first_count++)
        self->nodes_count++;
    self->settings.n = (uint8_t) scenario_between (&rng, 3, MIN_OF (self->first_count, 5));
    s_allow_changes (self);
    self->first_n = (uint8_t) scenario_between (&rng, self->min_n, 3);
    if (!scenario_calm (self) && rng_below (&rng, 2)) /* steps and requests overlap */
        self->link_jitter_us = (uint32_t) scenario_between (&rng, 3000, 30000);
}

/*  Draws the faults of a plot with regions. */
static void s_draw_plot (scenario_t *self, rng_t *rng)
{
    self->plot_us = (uint32_t) scenario_between (rng, 1, scenario_load_us (self) / 2);
    if (self->plot >= PLOT_CUTS) {
        scenario_drop_faults (self);
        self->salvages = self->awaits_repair = false;
        scenario_set_option (self, &counter_clients_workload, COUNTS_BLACKOUT, false);
        scenario_set_option (self, &shop_clients_workload, SHOP_FOLDS, false);
        self->cold_share = 0;
    }
    scenario_pace (self);
    if (!self->awaits_repair)
        self->settings.repair_s = self->settings.repair_s < 10 ? 5 : 15;
    if (self->plot < PLOT_CUTS)
        s_draw_gaps (self, rng);
    else /* writes that wait for the link could fill it */
        self->settings.in_flight_count = self->clients_count + 3;
    if (self->plot >= PLOT_LOSS) {
        self->reconfigs_count = 0;
        self->nodes_count = self->first_count;
    }
    if (!self->on[FAULT_WIPE] && (self->plot == PLOT_LOSS || self->plot == PLOT_REPLACE))
        scenario_set_fault (self, FAULT_WIPE, 0, PLAN_SHORT_US / 2);
    if (rng_below (rng, 4) == 0)
        return;
    uint64_t length_us =
        scenario_between (rng, PLAN_SHORT_US / 10, PLAN_SHORT_US) * (self->purges ? 15 : 1);
    scenario_set_fault (self, FAULT_PARTITION, self->plot == PLOT_REPLACE ? 0 : length_us * 2 / 3,
                        length_us);
}

void resize_scenarios_regions (scenario_t *self, plot_t plot)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x726567696f6e73);
    self->plot = plot;
    s_draw_plot (self, &rng);
    self->regions_count = rng_below (&rng, 4) ? 2 : 3;
    if (self->plot == PLOT_LOSS && self->regions_count == 3 && !self->awaits_repair)
        self->settings.repair_s = 30; /* The lost region is removed in less time than this. */
    uint32_t joining = self->nodes_count - self->first_count;
    self->first_count = 2u * self->regions_count + (uint32_t) rng_below (&rng, 4);
    self->nodes_count = self->first_count + joining;
    self->remote_delay_us = (uint32_t) scenario_between (&rng, 30000, 100000);
    self->link_delay_us = self->link_delay_us / 4 + 1;
    self->link_jitter_us /= 4;
    self->settings.n = LIMIT_N;
    self->settings.timeout_ms = 2000;
    s_allow_changes (self);
    self->reconfigs[self->reconfigs_count - 1].script = &region_operator_script;
    scenario_add (self, &region_operator_workload);
    self->first_n =
        (uint8_t) scenario_between (&rng, self->min_n, self->first_count / self->regions_count);
    if (self->plot == PLOT_RESIZE) /* a region begins and ends with one replica */
        self->settings.w = 1;
}
