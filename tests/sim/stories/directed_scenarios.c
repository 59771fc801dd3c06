/*  directed_scenarios.c - see directed_scenarios.h. */
#include "directed_scenarios.h"

#include <string.h>
#include "messages/minmax.h"
#include "tests/sim/workloads/counter_clients.h"
#include "tests/sim/workloads/shop_clients.h"
#include "tests/sim/workloads/scenario_changes.h"

bool directed_homecoming (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x686f6d65);
    if (self->nodes_count == 1 || self->settings.n == 1 || self->lasting || self->purges ||
        scenario_reconfigures (self))
        return false;
    self->wipe_cuts_power = true;
    scenario_spare_nodes (self, FAULT_WIPE);
    self->on[FAULT_CLONE] = self->on[FAULT_DAMAGE] = self->on[FAULT_FULL_DISK] = false;
    self->on[FAULT_WIPE] = true;
    self->mean_us[FAULT_WIPE] = scenario_magnitude (&rng, 2000000, 20000000);
    self->length_us[FAULT_WIPE] = scenario_magnitude (&rng, 5000, 2500000);
    self->mean_us[FAULT_DAMAGE] = self->mean_us[FAULT_FULL_DISK] = 0;
    self->reckless = self->founds_alone = false;
    self->seeding = rng_below (&rng, 2) ? SEEDING_SAME : SEEDING_ITSELF;
    self->settings.durability = DURABILITY_BATCH;
    self->rest_us = (uint32_t) (60000000u * 32 / self->ops_count * self->clients_count);
    return true;
}

bool directed_bridged (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x627269646765);
    self->partial_cuts = true;
    scenario_drop_faults (self);
    self->nodes_count = self->first_count = (uint32_t) scenario_between (&rng, 4, 6);
    self->reconfigs_count = 0;
    scenario_keep_three (self);
    self->settings.timeout_ms = 2000;
    self->cold_share = 0;
    scenario_set_fault (self, FAULT_CUT_OFF, 500000, 12000000);
    return true;
}

bool directed_sluggish (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x736c7567);
    if (scenario_expels (self))
        return false;
    scenario_drop_faults (self);
    self->slow_disk_us = (uint32_t) scenario_between (&rng, 500000, 6000000);
    self->on[FAULT_SLOW_DISK] = true;
    self->on[FAULT_KILL] = rng_below (&rng, 2) == 0;
    if (self->on[FAULT_KILL]) {
        self->mean_us[FAULT_KILL] = scenario_between (&rng, 5000000, 30000000);
        self->length_us[FAULT_KILL] = 1000000;
    }
    return true;
}

bool directed_expiry (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x657870697279);
    scenario_drop_faults (self);
    self->expires = true;
    self->reconfigs_count = 0;
    self->nodes_count = self->first_count = (uint32_t) scenario_between (&rng, 3, 5);
    self->on[FAULT_CLOCK] = true;
    self->mean_us[FAULT_CLOCK] = scenario_between (&rng, 1000000, 30000000);
    self->length_us[FAULT_CLOCK] = 1;
    self->on[FAULT_LOSS] = rng_below (&rng, 2) == 0;
    self->rate[FAULT_LOSS] = self->on[FAULT_LOSS] ? 20000 : 0;
    self->keys_count = rng_below (&rng, 2) ? 5 : 20;
    scenario_keep_three (self);
    self->settings.policy = rng_below (&rng, 3) ? POLICY_SIBLINGS : POLICY_LAST_WRITE_WINS;
    self->settings.expire_ms = 5000;
    return true;
}

bool directed_counts (scenario_t *self)
{
    if (self->lasting || self->purges || scenario_expels (self))
        return false;
    scenario_add (self, &counter_clients_workload);
    self->reckless = self->founds_alone = self->reads_off = false;
    self->on[FAULT_DAMAGE] = false;
    if (self->nodes_count < 3)
        self->nodes_count = self->first_count = 3;
    if (self->first_count < 3)
        self->first_count = 3;
    self->keys_count = 20;
    scenario_keep_three (self);
    return true;
}

bool directed_blackout (scenario_t *self)
{
    if (!directed_counts (self))
        return false;
    scenario_set_option (self, &counter_clients_workload, COUNTS_BLACKOUT, true);
    scenario_drop_faults (self);
    self->reconfigs_count = 0;
    self->nodes_count = self->first_count;
    self->on[FAULT_KILL] = true;
    self->mean_us[FAULT_KILL] = PLAN_LOAD_US;
    self->length_us[FAULT_KILL] = PLAN_LOAD_US / 3;
    return true;
}

bool directed_fields (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x6669656c6473);
    scenario_drop_faults (self);
    self->fields = true;
    self->reconfigs_count = 0;
    self->nodes_count = self->first_count = (uint32_t) scenario_between (&rng, 3, 5);
    self->on[FAULT_LOSS] = true;
    self->rate[FAULT_LOSS] = 50000;
    self->on[FAULT_KILL] = rng_below (&rng, 2) == 0;
    if (self->on[FAULT_KILL]) {
        self->mean_us[FAULT_KILL] = scenario_between (&rng, 5000000, 30000000);
        self->length_us[FAULT_KILL] = 1000000;
    }
    self->keys_count = rng_below (&rng, 2) ? 2 : 5;
    scenario_keep_three (self);
    self->settings.policy = POLICY_SIBLINGS;
    return true;
}

/*  Adds a timed fault that the seed has not drawn, in one run of three. */
static void s_add_fault (scenario_t *self, rng_t *rng, fault_t fault)
{
    if (self->on[fault] || rng_below (rng, 3) > 0)
        return;
    self->on[fault] = true;
    self->mean_us[fault] = scenario_between (rng, 3000000, 15000000) * (self->purges ? 10 : 1);
    self->length_us[fault] = 8000000;
}

bool directed_shop (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x73686f70);
    scenario_add (self, &shop_clients_workload);
    scenario_set_option (self, &shop_clients_workload, SHOP_RESETS, rng_below (&rng, 4) == 0);
    if (scenario_expels (self) || scenario_merges (self)) {
        self->reconfigs_count = 0;
        self->nodes_count = self->first_count;
    }
    self->reckless = self->founds_alone = self->reads_off = self->on[FAULT_DAMAGE] = false;
    for (; self->first_count < 3; self->first_count++)
        self->nodes_count++;
    self->keys_count = 40;
    /* Clients pause after one operation in three. */
    self->mean_think_us = 3 * self->mean_think_us + 100000;
    scenario_keep_three (self);
    self->settings.repair_s = rng_below (&rng, 3) ? 10 : 1;
    self->settings.policy = rng_below (&rng, 3) ? POLICY_SIBLINGS : POLICY_LAST_WRITE_WINS;
    self->settings.expire_ms = rng_below (&rng, 2) ? 1000 : 5000;
    if (scenario_calm (self) || self->lasting || self->on[FAULT_CLONE])
        return true;
    for (int i = 0; i < FAULT_COUNT; i++) /* so that most writes succeed */
        if (self->mean_us[i] > 0 && self->mean_us[i] < 2000000)
            self->mean_us[i] += 2000000;
    s_add_fault (self, &rng, FAULT_CUT_OFF);
    s_add_fault (self, &rng, FAULT_PARTITION);
    if (!self->on[FAULT_LOSS] && rng_below (&rng, 2)) {
        self->on[FAULT_LOSS] = true;
        self->rate[FAULT_LOSS] = self->purges ? 50000 : 200000;
    }
    return true;
}

bool directed_folds (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x666f6c64);
    if (self->lasting)
        return false;
    directed_shop (self);
    scenario_set_option (self, &shop_clients_workload, SHOP_FOLDS, true);
    self->awaits_repair = self->purges = self->on[FAULT_KILL] = true;
    self->length_us[FAULT_KILL] = 2000000;
    for (int i = 0; i < FAULT_COUNT; i++)
        if (self->mean_us[i] > 0)
            self->mean_us[i] = scenario_between (&rng, 200000000, 1000000000);
    self->mean_us[FAULT_KILL] = scenario_between (&rng, 60000000, 150000000);
    for (uint32_t i = 0; i < self->reconfigs_count; i++)
        self->reconfigs[i].after_us *= 10;
    self->clients_count = 3;
    self->keys_count = 12;
    self->ops_count = self->ops_given ? self->ops_count : 400;
    self->mean_think_us = 25000000;
    self->rest_us = 0;
    self->settings.partitions = MIN_OF (self->settings.partitions, 4);
    self->settings.repair_s = rng_below (&rng, 2) ? 30 : 120;
    scenario_set_option (self, &shop_clients_workload, SHOP_RESETS, rng_below (&rng, 4) > 0);
    if (self->rate[FAULT_LOSS] > 50000)
        self->rate[FAULT_LOSS] = 50000;
    self->settings.grace_s = scenario_between (&rng, 1, 20);
    self->settings.idle_count = rng_below (&rng, 2) ? 4 : 32;
    self->settings.shares_count = (uint32_t) scenario_between (&rng, 1, 3);
    return true;
}

bool directed_salvage (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x73616c76616765);
    if (scenario_expels (self) || self->first_count < 2)
        return false;
    if (!self->on[FAULT_WIPE]) {
        scenario_drop_faults (self);
        self->on[FAULT_WIPE] = true;
        self->mean_us[FAULT_WIPE] = scenario_between (&rng, 2000000, 10000000);
        self->length_us[FAULT_WIPE] = 1000000;
        self->reckless = !scenario_has (self, &counter_clients_workload) &&
                         !scenario_has (self, &shop_clients_workload) && rng_below (&rng, 2);
    }
    self->salvages = true;
    self->founds_alone = false;
    return true;
}

bool directed_large (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x6c61726765);
    uint32_t joining = self->nodes_count - self->first_count;
    self->first_count = (uint32_t) scenario_between (&rng, LIMIT_MESH_COUNT + (joining == 0), 16);
    self->nodes_count = self->first_count + joining;
    if (self->settings.partitions > 16)
        self->settings.partitions = 16;
    return true;
}

bool directed_lost_giver (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x6769766572);
    scenario_drop_faults (self);
    scenario_keep_three (self);
    self->wipes_givers = true;
    self->first_count = (uint32_t) scenario_between (&rng, 3, 4);
    self->nodes_count = self->first_count + 2;
    self->reconfigs_count = 2;
    for (size_t i = 0; i < self->reconfigs_count; i++)
        self->reconfigs[i] = (reconfig_t){.kind = RECONFIG_JOIN,
                                          .after_us = scenario_between (&rng, 1, PLAN_LOAD_US / 2)};
    scenario_set_fault (self, FAULT_WIPE, 0, 300000);
    scenario_set_fault (self, FAULT_CUT_OFF, 0, 6000000);
    self->ops_count = self->ops_given ? self->ops_count : 150;
    scenario_pace (self);
    return true;
}

void directed_narrow (scenario_t *plan, rng_t *rng)
{
    plan->link_bytes = (uint32_t) scenario_magnitude (rng, 256u << 10, 16u << 20);
    plan->remote_bytes = (uint32_t) scenario_magnitude (rng, 128u << 10, 4u << 20);
    plan->queue_bytes = (uint32_t) scenario_magnitude (rng, 16u << 10, LIMIT_PEER_BYTES / 16);
    plan->settings.timeout_ms = 2000;
    scenario_set_fault (plan, FAULT_SLOW_LINK,
                        scenario_magnitude (rng, 1000000, 8000000) * (plan->purges ? 10 : 1),
                        PLAN_SHORT_US / 2);
}
