/*  scenario_changes.c - changes that several stories make to a plan; see scenario.h. */
#include "scenario.h"

#include <string.h>

#define OPERATION_US 66667u /* the mean time between two operations after scenario_pace */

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
    self->lasting = self->founds_alone = self->purges = self->restless = self->short_lived = false;
    self->reckless = self->reads_off = false;
    self->settings.grace_s = 86400;
    self->rest_us = (uint32_t) (PLAN_LOAD_US * 32ull / self->ops_count * self->clients_count);
}

uint64_t scenario_load_us (const scenario_t *self)
{
    uint64_t load_us = (uint64_t) self->ops_count * OPERATION_US;
    return load_us > PLAN_SHORT_US ? load_us : PLAN_SHORT_US;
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
    self->mean_think_us = self->mean_think_us < each_us ? self->mean_think_us : each_us;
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
