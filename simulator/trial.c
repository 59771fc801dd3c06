/*  trial.c - see trial.h. */
#include "trial.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "network.h"
#include "run.h"
#include "simulator/checkers/membership.h"
#include "disk_faults.h"
#include "simulator/checkers/lost_disks.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "sim_node.h"
#include "simulator/checkers/inventory.h"

constexpr uint64_t LOOK_US = 100'000;
constexpr uint64_t WELL_MS = 180'000; /* after the load, at most */
/* The longest time that the checkers take after the load. */
constexpr uint64_t AFTERWARDS_S = 1'200;
constexpr uint64_t FILL_US = 500'000; /* enough to give each key its first value */
constexpr uint64_t FILL_THINK_US = 10'000;
constexpr uint64_t SPREAD_US = 300'000'000; /* until each region has its replicas, at most */
#define DRAWN 4u                            /* random troubles */
constexpr uint64_t TEXT_BYTES = 1'000;

/* ---- the plan ---- */

/*  If the nodes' settings differ, the checkers use the weakest value of each. */
static void s_plan_settings (scenario_t *plan)
{
    plan->settings = plan->own[0];
    for (size_t i = 1; i < plan->nodes_count; i++) {
        const settings_t *own = &plan->own[i];
        settings_t *all = &plan->settings;
        all->durability = MAX_OF (own->durability, all->durability);
        all->timeout_ms = MAX_OF (own->timeout_ms, all->timeout_ms);
        all->value_bytes = MIN_OF (own->value_bytes, all->value_bytes);
        all->repair_s = MAX_OF (own->repair_s, all->repair_s);
        all->grace_s = MAX_OF (own->grace_s, all->grace_s);
        if (own->hints_bytes < all->hints_bytes)
            all->hints_bytes = own->hints_bytes;
        if (own->in_flight_count < all->in_flight_count)
            all->in_flight_count = own->in_flight_count;
    }
}

size_t trial_regions (const trial_order_t *order, region_replicas_t regions[TRIAL_NODES])
{
    size_t count = 0;
    uint8_t n = order->replicas > 0 ? order->replicas : order->nodes[0].n;
    for (size_t i = 0; i < order->nodes_count; i++) {
        bytes_t name = region_shown (bytes_text (order->nodes[i].region));
        region_replicas_t *region = regions;
        while (region < regions + count && !bytes_equal (region->name, name))
            region++;
        if (region == regions + count)
            regions[count++] = (region_replicas_t){0};
        GIVE (region_replicas, region, name, name);
        GIVE (region_replicas, region, n, region->n < n ? region->n + 1 : n);
    }
    return count;
}

static void s_plan (scenario_t *plan, const trial_order_t *order, bool regions)
{
    *plan = (scenario_t){.seed = order->seed,
                         .own = order->nodes,
                         .nodes_count = (uint32_t) order->nodes_count,
                         .first_count = (uint32_t) order->nodes_count,
                         .start_us = 1000000,
                         .clients_count = TRIAL_CLIENTS,
                         .keys_count = TRIAL_KEYS,
                         .ops_count = TRIAL_REQUESTS,
                         .value_bytes = TRIAL_VALUE_BYTES,
                         .link_delay_us = TRIAL_LINK_MIN_US,
                         .link_jitter_us = TRIAL_LINK_MAX_US - TRIAL_LINK_MIN_US,
                         .remote_delay_us = TRIAL_REMOTE_US,
                         .flush_us = TRIAL_FLUSH_MAX_US,
                         .mailbox_count = 100000,
                         .batch_count = 64,
                         .keep_timers = true};
    s_plan_settings (plan);
    if (regions) {
        plan->first_n = plan->settings.n;
        plan->settings.n = LIMIT_N;
        plan->min_n = plan->settings.r = plan->settings.w = 1;
    } else if (order->replicas > 0) {
        settings_t *all = &plan->settings;
        plan->first_n = all->n;
        plan->min_n = (uint8_t) MIN_OF (order->replicas, all->n);
        all->n = (uint8_t) MAX_OF (order->replicas, all->n);
        all->r = all->w = 1;
    }
    /* With lower limits a node may refuse requests even after it has detected all failures. */
    plan->lasting = plan->settings.timeout_ms >= 200 && plan->settings.in_flight_count >= 100 &&
                    plan->settings.hints_bytes >= 1u << 24;
    plan->purges = plan->settings.grace_s < order->minutes * 60 + AFTERWARDS_S;
    if (plan->settings.value_bytes < plan->value_bytes)
        plan->value_bytes = (uint32_t) plan->settings.value_bytes;
    plan->mean_think_us = (uint32_t) (order->minutes * 60000000 * TRIAL_CLIENTS / TRIAL_REQUESTS);
    plan->on[FAULT_POWER] = plan->on[FAULT_CUT_OFF] = plan->on[FAULT_PAUSE] = true;
    plan->on[FAULT_WIPE] = plan->reckless = order->forgetful != 0;
}

/*  Draws troubles in sequence, with time between them for the cluster to recover. */
static void s_draw (trial_t *self, uint64_t seed)
{
    rng_t rng;
    rng_seed (&rng, seed ^ 0x747269616c);
    uint64_t count = self->sim->plan.nodes_count, part_ms = self->minutes * 60000 / (DRAWN + 1);
    for (size_t i = 0; i < DRAWN; i++) {
        trouble_t *trouble = &self->troubles[self->troubles_count++];
        trouble->kind = count == 1 ? TROUBLE_LOST : (trouble_kind_t) rng_below (&rng, 4);
        trouble->node = rng_below (&rng, count);
        if (count > 1)
            trouble->other = (trouble->node + 1 + rng_below (&rng, count - 1)) % count;
        trouble->from_ms = part_ms * i + part_ms / 2 + rng_below (&rng, part_ms / 4);
        trouble->until_ms = trouble->from_ms + part_ms / 8 + rng_below (&rng, part_ms * 3 / 8);
    }
}

trial_t *trial_new (const trial_order_t *order)
{
    trial_t *self = memory_new (1, sizeof *self);
    scenario_t plan;
    region_replicas_t regions[TRIAL_NODES];
    self->regions = trial_regions (order, regions) > 1;
    s_plan (&plan, order, self->regions);
    self->minutes = order->minutes;
    self->replicas = order->replicas;
    self->forgetful = order->forgetful;
    self->sim = sim_new_planned (&plan, false);
    self->sim->trace.muted = true;
    self->users = trial_clients_add (self->sim);
    for (size_t i = 0; i < order->troubles_count; i++)
        self->troubles[self->troubles_count++] = order->troubles[i];
    if (order->troubles_count == 0)
        s_draw (self, order->seed);
    return self;
}

void trial_destroy (trial_t **self_p)
{
    trial_t *self = *self_p;
    if (!self)
        return;
    for (size_t i = 0; i < self->occurrences_count; i++)
        free (self->occurrences[i].text);
    free (self->occurrences);
    sim_destroy (&self->sim);
    free (self);
    *self_p = NULL;
}

/*  ---- the report ---- */

static uint64_t s_now_ms (const trial_t *self)
{
    return (self->sim->now_us - self->began_us) / 1000;
}

static void s_say (trial_t *self, const char *format, ...) __attribute__ ((format (printf, 2, 3)));
static void s_say (trial_t *self, const char *format, ...)
{
    char text[TEXT_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    self->occurrences =
        memory_grow (self->occurrences, self->occurrences_count, sizeof *self->occurrences);
    self->occurrences[self->occurrences_count++] =
        (occurrence_t){.at_ms = s_now_ms (self), .text = memory_string (text)};
}

static const char *s_name (const trial_t *self, size_t node)
{
    return self->sim->nodes[node].settings.name;
}

/*  The nodes with hints: "node1 12, node4 9"; empty: none. */
static const char *s_keepers (const trial_t *self, char text[TEXT_BYTES])
{
    size_t size = 0;
    text[0] = 0;
    for (size_t i = 0; i < self->sim->plan.nodes_count && size < TEXT_BYTES / 2; i++) {
        uint64_t hints =
            inventory_count (&self->sim->nodes[i], STORE_HINTS, (bytes_t){0}, (bytes_t){0});
        if (hints > 0)
            size += (size_t) snprintf (text + size, TEXT_BYTES - size, "%s%s %d", size ? ", " : "",
                                       s_name (self, i), (int) hints);
    }
    return text;
}

/* ---- troubles ---- */

/*  Whether the trouble is on at this moment. */
static bool s_is_on (const trial_t *self, size_t index)
{
    return (self->begun & ~self->ended) >> index & 1;
}

static void s_cut (sim_t *sim, size_t a, size_t b, uint64_t until_us)
{
    uint64_t *there = &sim->links[a][b].dead_until_us, *back = &sim->links[b][a].dead_until_us;
    *there = MAX_OF (*there, until_us);
    *back = MAX_OF (*back, until_us);
}

static void s_lose (trial_t *self, node_t *node)
{
    if (node->up && (self->forgetful >> node->index & 1))
        disk_faults_lose_node (self->sim, node);
    else if (node->up)
        sim_node_fall (self->sim, node, FAULT_POWER);
}

static void s_begin (trial_t *self, const trouble_t *trouble)
{
    sim_t *sim = self->sim;
    node_t *node = &sim->nodes[trouble->node];
    const char *name = s_name (self, trouble->node);
    uint64_t until_us = self->began_us + trouble->until_ms * 1000;
    sim->changed_us = sim->now_us;
    switch (trouble->kind) {
    case TROUBLE_LOST:
        s_lose (self, node);
        s_say (self, "%s is lost: its machine loses power", name);
        break;
    case TROUBLE_CUT:
        s_cut (sim, trouble->node, trouble->other, until_us);
        s_say (self, "%s and %s do not reach each other", name, s_name (self, trouble->other));
        break;
    case TROUBLE_ALONE:
        for (size_t i = 0; i < sim->plan.nodes_count; i++)
            if (i != trouble->node)
                s_cut (sim, trouble->node, i, until_us);
        s_say (self, "%s reaches no other node, but clients still reach it", name);
        break;
    case TROUBLE_STILL:
        node->paused_until_us = node->resumed_us = until_us;
        s_say (self, "%s freezes: its process gets no CPU time", name);
        break;
    case TROUBLE_REGION_LOST:
        for (size_t i = 0; i < sim->plan.nodes_count; i++)
            if (!network_is_remote (node, &sim->nodes[i]))
                s_lose (self, &sim->nodes[i]);
        s_say (self, "region %s is lost: its machines lose power", node->settings.region);
        break;
    case TROUBLE_REGION_CUT:
        for (size_t i = 0; i < sim->plan.nodes_count; i++)
            for (size_t k = 0; k < sim->plan.nodes_count; k++)
                if (!network_is_remote (node, &sim->nodes[i]) &&
                    network_is_remote (node, &sim->nodes[k]))
                    s_cut (sim, i, k, until_us);
        s_say (self, "region %s is cut off, but clients still reach it", node->settings.region);
        break;
    }
}

static void s_end (trial_t *self, const trouble_t *trouble)
{
    sim_t *sim = self->sim;
    const node_t *node = &sim->nodes[trouble->node];
    const char *name = s_name (self, trouble->node);
    switch (trouble->kind) {
    case TROUBLE_LOST:
        sim_after (sim, 1, (action_t){.kind = ACTION_RESTART, .who = (uint32_t) trouble->node});
        s_say (self, "%s is back, %s", name,
               self->forgetful >> trouble->node & 1 ? "empty, because its store is in memory"
                                                    : "with its disk");
        break;
    case TROUBLE_CUT:
        s_say (self, "%s and %s reach each other again", name, s_name (self, trouble->other));
        break;
    case TROUBLE_ALONE: s_say (self, "%s reaches the others again", name); break;
    case TROUBLE_STILL: s_say (self, "%s runs again", name); break;
    case TROUBLE_REGION_LOST:
        for (uint32_t i = 0; i < sim->plan.nodes_count; i++)
            if (!network_is_remote (node, &sim->nodes[i]))
                sim_after (sim, 1, (action_t){.kind = ACTION_RESTART, .who = i});
        s_say (self, "region %s is back", node->settings.region);
        break;
    case TROUBLE_REGION_CUT:
        s_say (self, "region %s reaches the others again", node->settings.region);
        break;
    }
}

/*  Begins and ends the troubles that are due. */
static void s_trouble (trial_t *self)
{
    char keepers[TEXT_BYTES];
    size_t ended = self->ended, begun = self->begun;
    for (size_t i = 0; i < self->troubles_count; i++) {
        const trouble_t *trouble = &self->troubles[i];
        if (s_is_on (self, i) && s_now_ms (self) >= trouble->until_ms) {
            self->ended |= (size_t) 1 << i;
            s_end (self, trouble);
        } else if (!(self->begun >> i & 1) && s_now_ms (self) >= trouble->from_ms) {
            self->begun |= (size_t) 1 << i;
            s_begin (self, trouble);
        }
    }
    if (self->ended != ended && *s_keepers (self, keepers))
        s_say (self, "writes that other nodes kept for it, as hints: %s", keepers);
    if (self->ended != ended || self->begun != begun)
        self->noticed = self->well = false;
    self->users->phase = self->begun != self->ended ? PHASE_DURING
                         : self->begun              ? PHASE_AFTER
                                                    : PHASE_BEFORE;
}

/*  ---- observing ---- */

static bool s_runs (const sim_t *sim, const node_t *node)
{
    return node->up && !sim_node_paused (sim, node);
}

/*  Whether each node that runs knows how many others it reaches. */
static bool s_is_noticed (const sim_t *sim)
{
    bool any = false;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        uint32_t reached = 0;
        for (size_t k = 0; k < sim->plan.nodes_count; k++)
            reached += k != i && s_runs (sim, &sim->nodes[k]) &&
                       sim->links[i][k].dead_until_us <= sim->now_us;
        if (s_runs (sim, &sim->nodes[i]) && sim->nodes[i].view.reached_count != reached)
            return false;
        any = any || s_runs (sim, &sim->nodes[i]);
    }
    return any;
}

static bool s_is_well (const trial_t *self)
{
    char keepers[TEXT_BYTES];
    return membership_united (self->sim) && membership_whole (self->sim) &&
           !*s_keepers (self, keepers);
}

static void s_look (trial_t *self)
{
    bool over = self->begun == self->ended;
    if (self->resizing && membership_replicas (self->sim) == self->replicas &&
        membership_whole (self->sim)) {
        self->resizing = false;
        s_say (self, "each partition has n = %u", self->replicas);
    }
    if (!self->noticed && !over && s_is_noticed (self->sim)) {
        self->noticed = true;
        s_say (self,
               "the nodes have noticed the failure, so requests no longer wait for a time-out");
    }
    if (!self->well && over && s_is_well (self)) {
        self->well = true;
        if (self->begun)
            s_say (self, "recovered: each node has the writes that it missed");
    }
}

/*  Counts the acknowledged writes that no write has replaced and no disk has. */
static uint64_t s_count_lost (sim_t *sim)
{
    uint64_t *found = set_new (&sim->history), count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        inventory_t *inventory = inventory_new (sim, &sim->nodes[i]);
        set_unite (&sim->history, found, inventory->puts);
        inventory_destroy (&inventory);
    }
    history_touch (&sim->history);
    for (uint32_t i = 0; i < sim->history.changes_count; i++)
        count += sim->history.changes[i].acked_us > 0 && !sim->history.changes[i].remove &&
                 !set_has (found, i) && !set_has (sim->history.touched, i);
    free (found);
    return count;
}

/*  Starts the clients. Their requests are not counted until each key has a value. */
static void s_fill (trial_t *self)
{
    sim_t *sim = self->sim;
    uint32_t think_us = sim->plan.mean_think_us;
    sim->plan.mean_think_us = FILL_THINK_US;
    random_clients_start (sim);
    sim_pass (sim, sim->now_us + FILL_US, false);
    sim->plan.mean_think_us = think_us;
    sim_pass (sim, sim->now_us + 10 * FILL_THINK_US, false);
    trial_clients_reset (self->users);
    self->began_us = sim->now_us;
}

static void s_resize (trial_t *self)
{
    const request_spec_t spec = {
        .client = TRIAL_CLIENTS + 1, .op = OP_REPLICAS, .change = NO_CHANGE, .n = self->replicas};
    random_clients_send (self->sim, &spec, &self->sim->nodes[0]);
    self->resizing = true;
    s_say (self, "an operator runs `cartwheel replicas %u`", self->replicas);
}

/*  Gives each region its replicas, as an operator would. */
static void s_spread (trial_t *self)
{
    sim_t *sim = self->sim;
    const trial_order_t order = {
        .nodes = sim->plan.own, .nodes_count = sim->plan.nodes_count, .replicas = self->replicas};
    region_replicas_t items[TRIAL_NODES];
    region_replicas_list_t list = {.items = items, .count = trial_regions (&order, items)};
    for (size_t i = 0; i < list.count; i++)
        s_say (self, "region %.*s has n = %u", (int) items[i].name.size,
               (const char *) items[i].name.data, items[i].n);
    request_t request = {0};
    GIVE_ADMIN (&request, regions, list);
    const request_spec_t spec = {
        .client = TRIAL_CLIENTS + 1, .op = OP_REPLICAS, .change = NO_CHANGE, .rest = &request};
    while (!sim->failed) {
        if (sim->nodes[0].view.replication.time == 0)
            random_clients_send (sim, &spec, &sim->nodes[0]);
        else if (membership_whole (sim) && membership_shared (sim))
            break;
        if (sim->now_us > self->began_us + SPREAD_US)
            sim_fail (sim, "stuck", "the regions do not get their replicas");
        sim_pass (sim, sim->now_us + 10 * LOOK_US, false);
    }
}

void trial_run (trial_t *self)
{
    sim_t *sim = self->sim;
    uint64_t end_ms = self->minutes * 60000;
    sim_bring_up (sim);
    self->founded = !sim->failed;
    self->began_us = sim->now_us;
    if (self->regions && !sim->failed)
        s_spread (self);
    if (sim->failed)
        return;
    s_fill (self);
    if (self->replicas > 0 && !self->regions)
        s_resize (self);
    while (!sim->failed &&
           (s_now_ms (self) < end_ms || (!self->well && s_now_ms (self) < end_ms + WELL_MS))) {
        s_trouble (self);
        sim_pass (sim, sim->now_us + LOOK_US, false);
        lost_disks_settle (sim);
        s_look (self);
    }
    if (!self->well && !sim->failed)
        s_say (self, "a node still lacks writes that it missed");
    self->users->closing = true;
    while (sim->clients_left > 0 && !sim->failed)
        sim_pass (sim, sim->now_us + LOOK_US, false);
    sim_conclude (sim);
    self->lost = s_count_lost (sim);
}
