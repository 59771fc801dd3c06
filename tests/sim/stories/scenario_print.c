/*  scenario_print.c - see scenario_print.h. */
#include "scenario_print.h"

#include <inttypes.h>
#include <stdio.h>

#include "simulator/workload.h"

static void s_print_parts (const scenario_t *self)
{
    for (uint32_t i = 0; i < self->shards_count; i++)
        printf ("; node%u is a shard of node%u", self->first_count - self->shards_count + i + 1,
                self->shard_of[i] + 1u);
    if (scenario_reconfigures (self))
        printf ("; %u nodes found the cluster", self->first_count);
    for (size_t i = 0; i < self->workloads_count; i++) {
        const planned_workload_t *workload = &self->workloads[i];
        printf ("; workload %s", workload->table->name);
        for (unsigned bit = 0; bit < WORKLOAD_OPTIONS_COUNT; bit++)
            if (workload->options >> bit & 1)
                printf (", %s", workload->table->options[bit]);
    }
}

void scenario_print (const scenario_t *self)
{
#define SEEDING(upper, lower) #lower,
    static const char *const seedings[] = {SEEDINGS (SEEDING)};
#undef SEEDING
#define PLOT(upper, lower) #lower,
    static const char *const plots[] = {PLOTS (PLOT)};
#undef PLOT
    const settings_t *settings = &self->settings;
    printf (
        "%u nodes, %u zones, seeds %s, started within %.2f s, %u partitions, n=%u r=%u w=%u, %s, "
        "timeout %u ms, %u clients, %u keys, %u operations, siblings %u, in flight %u, "
        "hints %" PRIu64 ", repair every %u s, grace %" PRIu64
        " s%s%s%s%s%s%s%s%s; split for %.2f s; faults (%.2f s before the load):",
        self->nodes_count, self->zones_count, seedings[self->seeding], self->start_us / 1e6,
        settings->partitions, settings->n, settings->r, settings->w,
        durability_name (settings->durability), settings->timeout_ms, self->clients_count,
        self->keys_count, self->ops_count, settings->siblings_count, settings->in_flight_count,
        settings->hints_bytes, settings->repair_s, settings->grace_s,
        settings->policy == POLICY_SIBLINGS ? "" : ", last write wins",
        self->purges ? ", purges" : "", self->reads_off ? ", no reads" : "",
        self->reckless ? ", reckless" : "",
        self->fields    ? ", fields"
        : self->expires ? ", expiry"
                        : "",
        self->salvages ? ", salvages" : "", self->cold_share > 0 ? ", cold" : "",
        self->founds_alone       ? ", lone"
        : self->wipe_cuts_power  ? ", homecoming"
        : self->wipes_givers     ? ", lost-giver"
        : self->slow_disk_us > 0 ? ", sluggish disks"
                                 : "",
        self->split_us / 1e6, self->early_us / 1e6);
    for (int i = 0; i < FAULT_COUNT; i++)
        if (self->on[i] && self->rate[i])
            printf (" %s %.1f%%", fault_name ((fault_t) i), self->rate[i] / 1e4);
        else if (self->on[i] && self->mean_us[i])
            printf (" %s every %.1f s up to %.2f s", fault_name ((fault_t) i),
                    (double) self->mean_us[i] / 1e6, (double) self->length_us[i] / 1e6);
        else if (self->on[i])
            printf (" %s %u", fault_name ((fault_t) i), self->mailbox_count);
    printf ("%s", scenario_calm (self) ? " none" : "");
    if (self->on[FAULT_SLOW_LINK])
        printf ("; links of %u KB/s, far ones of %u KB/s, queues of %u KB", self->link_bytes >> 10,
                self->remote_bytes >> 10, self->queue_bytes >> 10);
    if (self->first_n > 0)
        printf ("; n begins at %u, and is at least %u%s", self->first_n, self->min_n,
                self->gaps ? ", gaps" : "");
    if (self->regions_count > 0)
        printf ("; %u regions, %u ms apart: %s", self->regions_count, self->remote_delay_us / 1000,
                plots[self->plot]);
    s_print_parts (self);
    for (size_t i = 0; i < self->reconfigs_count; i++)
        printf ("%s %s%s%s after %.1f s", i == 0 ? "; then" : ",",
                reconfig_name (self->reconfigs[i].kind),
                self->reconfigs[i].merges   ? " with data"
                : self->reconfigs[i].manual ? " by hand"
                                            : "",
                self->reconfigs[i].parted ? " on two sides" : "",
                (double) self->reconfigs[i].after_us / 1e6);
    printf ("\n");
}
