/*  scenario_changes.c - see scenario_changes.h. */
#include "scenario_changes.h"

#include <assert.h>
#include <string.h>

#include "messages/minmax.h"

/* The mean time between two operations after scenario_pace. */
constexpr uint64_t OPERATION_US = 66'667;

/*  Returns the workload's index in the plan, or `workloads_count` if it has none. */
static size_t s_find (const scenario_t *self, const workload_t *workload)
{
    size_t i = 0;
    while (i < self->workloads_count && self->workloads[i].table != workload)
        i++;
    return i;
}

void scenario_add (scenario_t *self, const workload_t *workload)
{
    if (scenario_has (self, workload))
        return;
    assert (self->workloads_count < PLAN_WORKLOADS);
    size_t i = self->workloads_count++;
    for (; i > 0 && self->workloads[i - 1].table->rank > workload->rank; i--)
        self->workloads[i] = self->workloads[i - 1];
    self->workloads[i] = (planned_workload_t){.table = workload};
}

bool scenario_has (const scenario_t *self, const workload_t *workload)
{
    return s_find (self, workload) < self->workloads_count;
}

void scenario_set_option (scenario_t *self, const workload_t *workload, unsigned bits, bool on)
{
    if (!scenario_has (self, workload))
        return;
    unsigned *options = &self->workloads[s_find (self, workload)].options;
    *options = on ? *options | bits : *options & ~bits;
}

bool scenario_has_option (const scenario_t *self, const workload_t *workload, unsigned bits)
{
    size_t i = s_find (self, workload);
    return i < self->workloads_count && (self->workloads[i].options & bits) != 0;
}

void scenario_set_fault (scenario_t *self, fault_t fault, uint64_t mean_us, uint64_t length_us)
{
    self->on[fault] = true;
    self->mean_us[fault] = mean_us;
    self->length_us[fault] = length_us;
}

void scenario_spare_nodes (scenario_t *self, fault_t but)
{
    const fault_t off[] = {FAULT_CUT_OFF,  FAULT_PARTITION, FAULT_KILL,
                           FAULT_POWER,    FAULT_PAUSE,     FAULT_BROKEN_DISK,
                           FAULT_OVERFLOW, FAULT_WIPE,      FAULT_RESTORE};
    for (size_t i = 0; i < sizeof off / sizeof off[0]; i++)
        if (off[i] != but) {
            self->on[off[i]] = false;
            self->mean_us[off[i]] = self->length_us[off[i]] = self->rate[off[i]] = 0;
        }
    self->split_us = 0;
    self->mailbox_count = 100000;
}

void scenario_drop_faults (scenario_t *self)
{
    memset (self->on, 0, sizeof self->on);
    memset (self->rate, 0, sizeof self->rate);
    memset (self->mean_us, 0, sizeof self->mean_us);
    self->early_us = self->split_us = self->stall_us = self->linger_us = 0;
    self->mailbox_count = 100000;
    self->lasting = self->founds_alone = self->purges = self->purges_expired_only = false;
    self->reckless = self->reads_off = false;
    self->settings.grace_s = 86400;
    self->rest_us = (uint32_t) (PLAN_LOAD_US * 32ull / self->ops_count * self->clients_count);
}

uint64_t scenario_load_us (const scenario_t *self)
{
    uint64_t load_us = (uint64_t) self->ops_count * OPERATION_US;
    return MAX_OF (load_us, PLAN_SHORT_US);
}

void scenario_pace (scenario_t *self)
{
    uint64_t load_us = scenario_load_us (self);
    self->founds_alone = self->reckless = self->lasting = self->on[FAULT_CLONE] = false;
    self->early_us = self->split_us = 0;
    self->start_us = self->start_us / 10 + 1;
    if (self->settings.partitions > PLAN_PARTITIONS)
        self->settings.partitions = PLAN_PARTITIONS;
    if (self->purges)
        return;
    self->clients_count += self->clients_count < 3 ? 2 : 0;
    uint32_t each_us = (uint32_t) (load_us / self->ops_count * self->clients_count);
    self->mean_think_us = MIN_OF (self->mean_think_us, each_us);
    self->rest_us = 16 * each_us;
    for (int i = 0; i < FAULT_COUNT; i++) {
        if (self->mean_us[i] > 0)
            self->mean_us[i] = self->mean_us[i] % (PLAN_SHORT_US / 2) + PLAN_SHORT_US / 10;
        if (self->length_us[i] >= PLAN_SHORT_US)
            self->length_us[i] = PLAN_SHORT_US / 2;
    }
    for (size_t i = 0; i < self->reconfigs_count; i++)
        self->reconfigs[i].after_us = self->reconfigs[i].after_us * load_us / PLAN_LOAD_US;
}

void scenario_keep_three (scenario_t *self)
{
    if (self->settings.partitions > 16)
        self->settings.partitions = 16;
    self->settings.n = 3;
    self->settings.r = self->settings.w = 2;
    self->settings.durability = DURABILITY_BATCH;
    self->settings.siblings_count = 100;
    self->settings.in_flight_count = 4096;
    self->settings.hints_bytes = 1u << 30;
    self->settings.repair_s = 1;
}
