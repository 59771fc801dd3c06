/*  node_settings.c - see node_settings.h. */
#include "node_settings.h"

#include <stdio.h>
#include <string.h>

#include "network.h"

#define FIRST_HUNDREDS 71u /* The ports of node1 begin at 7101, and those of node10 at 8001. */

constexpr uint64_t SUMMARY_BYTES = 100; /* so that a run sees many rewrites of a summary */

static void s_seed (sim_t *sim, node_t *self, size_t node)
{
    snprintf (self->seeds[self->settings.seeds_count++], sizeof self->seeds[0],
              sim->plan.aliases ? NETWORK_ALIAS : "tcp://127.0.0.1:%zu03",
              node + (sim->plan.aliases ? 1 : FIRST_HUNDREDS));
}

/*  A node that joins later has all others as seeds. */
static void s_list_all (sim_t *sim, node_t *self)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (i != self->index)
            s_seed (sim, self, i);
}

static void s_list_seeds (sim_t *sim, node_t *self)
{
    size_t index = self->index;
    self->settings.seeds = self->seeds;
    self->settings.seeds_count = 0;
    if (self->standing == STANDING_OUT) {
        s_list_all (sim, self);
        return;
    }
    switch (sim->plan.seeding) {
    case SEEDING_CHAIN:
        if (index > 0)
            s_seed (sim, self, index - 1);
        break;
    case SEEDING_FIRST: s_seed (sim, self, 0); break;
    case SEEDING_ITSELF: s_seed (sim, self, index); break;
    case SEEDING_SAME:
    case SEEDING_COUNT: index = SIM_NODES; break;
    }
    for (size_t i = 0; i < sim->plan.first_count - sim->plan.shards_count; i++)
        if (sim->plan.seeding == SEEDING_SAME ||
            (sim->plan.seeding == SEEDING_ITSELF && i != index))
            s_seed (sim, self, i);
}

static void s_set_endpoints (node_t *self)
{
    size_t hundreds = FIRST_HUNDREDS + self->index;
    snprintf (self->settings.client, sizeof self->settings.client, "tcp://127.0.0.1:%zu01",
              hundreds);
    snprintf (self->settings.peer, sizeof self->settings.peer, "tcp://127.0.0.1:%zu02", hundreds);
    snprintf (self->settings.gossip, sizeof self->settings.gossip, "tcp://127.0.0.1:%zu03",
              hundreds);
}

/*  Returns the index of the first shard of the member with that index. */
static size_t s_first (const scenario_t *plan, size_t index)
{
    size_t founders = plan->first_count - plan->shards_count;
    if (plan->sharded && plan->machines_count > 0)
        return index % plan->machines_count;
    return index >= founders && index < plan->first_count ? plan->shard_of[index - founders]
                                                          : index;
}

/*  Returns the index that the member's machine has among the machines. */
static size_t s_machine (const scenario_t *plan, const node_t *node)
{
    if (plan->machines_count > 0)
        return node->index % plan->machines_count;
    return node->first < plan->first_count ? node->first : node->first - plan->shards_count;
}

/*  Sets what a supervisor would set for the shards of its node. */
static void s_supervise (sim_t *sim, node_t *node)
{
    settings_t *settings = &node->settings;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (s_first (&sim->plan, i) == node->first) {
            settings->shards++;
            if (i < node->index)
                settings->shard++;
        }
    settings->sharers = settings->shards > 1 ? settings->shards : 0;
    if (settings->shard == 0)
        return;
    snprintf (settings->shard_of, sizeof settings->shard_of, "node%zu", node->first + 1);
    settings->seeds_count = 0;
    s_seed (sim, node, node->first);
}

/*  Numbers the operator's regions in the order of their first nodes. */
static uint8_t s_number_region (const settings_t *nodes, size_t index)
{
    const char *names[SIM_NODES];
    uint8_t count = 0, number = 0;
    for (size_t i = 0; i <= index; i++) {
        names[count] = nodes[i].region;
        for (number = 0; strcmp (names[number], nodes[i].region) != 0;)
            number++;
        if (number == count)
            count++;
    }
    return number;
}

/*  Uses the operator's own settings. */
static void s_configure (node_t *self, const settings_t *nodes)
{
    const settings_t *own = &nodes[self->index];
    self->region = s_number_region (nodes, self->index);
    self->settings = *own;
    self->settings.samples_latency = false; /* A trial reports no slow nodes. */
    self->settings.seeds = self->seeds;
    for (size_t i = 0; i < own->seeds_count; i++)
        memcpy (self->seeds[i], own->seeds[i], sizeof self->seeds[i]);
}

/*  Uses the settings that the seed has drawn. */
static void s_invent (sim_t *sim, node_t *self)
{
    size_t index = self->index, machine = s_machine (&sim->plan, self);
    self->settings = sim->plan.settings;
    if (sim->plan.first_n > 0) {
        self->settings.n = sim->plan.first_n;
        self->settings.w = sim->plan.first_n / 2 + 1;
        self->settings.r = (uint8_t) ((sim->plan.first_n + 1) / 2);
    }
    if (sim->plan.regions_count > 0) {
        static const char *const regions[LIMIT_REGIONS] = {"eu", "us", "default"};
        self->region = (uint8_t) (machine % sim->plan.regions_count);
        snprintf (self->settings.region, sizeof self->settings.region, "%s", regions[self->region]);
    }
    self->site = sim->plan.distant_zone ? machine + 1 == sim->plan.zones_count : self->region;
    snprintf (self->settings.name, sizeof self->settings.name, "node%zu", index + 1);
    snprintf (self->settings.zone, sizeof self->settings.zone, "zone%zu",
              machine % sim->plan.zones_count);
    if (sim->plan.machines_count > 0 || sim->plan.sharded)
        snprintf (self->settings.machine, sizeof self->settings.machine, "machine%zu", machine + 1);
    self->settings.summary_bytes = index % 2 == 0 ? SUMMARY_BYTES : 0;
    s_set_endpoints (self);
    s_list_seeds (sim, self);
    if (sim->plan.sharded)
        s_supervise (sim, self);
}

void node_settings_init (sim_t *sim, node_t *self)
{
    self->first = s_first (&sim->plan, self->index);
    if (sim->plan.own)
        s_configure (self, sim->plan.own);
    else
        s_invent (sim, self);
    /* In most plans a lost disk never returns, and checkers/lost_disks.h counts its cost. */
    self->settings.lose_data = !sim->plan.guards_last_copy;
}

void node_settings_clone (sim_t *sim, node_t *self, const node_t *original)
{
    self->first = original->first;
    self->settings = original->settings;
    s_set_endpoints (self);
    s_list_seeds (sim, self);
}
