/*  scenario_draw.c - see scenario_draw.h. */
#include "scenario_draw.h"

#include <stdio.h>
#include <string.h>

#include "messages/minmax.h"
#include "tests/sim/workloads/cluster_merge.h"
#include "tests/sim/workloads/scenario_changes.h"

#define RECONFIG_EVERY 3u /* one seed in so many has reconfigurations */

/*  These traits combine with any story. A seed has one if seed % EVERY == FIRST, so a short range
 *  of seeds has them all. */
#define COLD_EVERY 5u
#define COLD_FIRST 2u
#define ALIASES_EVERY 11u
#define ALIASES_FIRST 7u
#define LATEST_EVERY 19u /* last-write-wins */
#define LATEST_FIRST 5u

static uint32_t s_pick (rng_t *rng, const uint32_t *choices, size_t count)
{
    return choices[rng_below (rng, count)];
}

#define PICK(rng, ...)                            \
    s_pick (rng, (const uint32_t[]){__VA_ARGS__}, \
            sizeof ((const uint32_t[]){__VA_ARGS__}) / sizeof (uint32_t))

static void s_draw_settings (scenario_t *self, rng_t *rng)
{
    settings_t *settings = &self->settings;
    snprintf (settings->cluster, sizeof settings->cluster, "sim");
    settings->weight = 1.0;
    settings->partitions = PICK (rng, 1, 4, 4, 4, 4, 16, 16, 128);
    settings->n = (uint8_t) PICK (rng, 1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 4, 5, 6, 7);
    uint8_t reach = (uint8_t) MIN_OF (settings->n, self->nodes_count);
    settings->r = (uint8_t) scenario_between (rng, 1, reach);
    settings->w = (uint8_t) scenario_between (rng, 1, reach);
    if (reach == 3 && rng_below (rng, 2))
        settings->r = settings->w = 2;
    if (rng_below (rng, 6) == 0) /* a minority can accept writes */
        settings->w = 1;
    settings->policy = POLICY_SIBLINGS;
    settings->timeout_ms = PICK (rng, 200, 1000, 1000, 1000, 2000);
    settings->durability =
        (durability_t) PICK (rng, DURABILITY_BATCH, DURABILITY_BATCH, DURABILITY_BATCH,
                             DURABILITY_PERIODIC, DURABILITY_NONE);
    settings->sync_ms = PICK (rng, 10, 100);
    settings->value_bytes = PICK (rng, 1024, 65536, 1048576);
    settings->siblings_count = PICK (rng, 100, 100, 100, 3, 8);
    settings->hints_bytes = PICK (rng, 1u << 30, 1u << 30, 1u << 30, 1u << 30, 3000);
    settings->in_flight_count = PICK (rng, 4096, 4096, 4096, 2, 6);
    settings->grace_s = 86400;
    settings->repair_s = 600;
    settings->monitor_ms = 1000;
}

static void s_draw_faults (scenario_t *self, rng_t *rng)
{
    /* One seed in ten has no faults, and stricter checks (checkers/replies.c). */
    bool calm = rng_below (rng, 10) == 0;
    for (int i = 0; i < FAULT_WIPE; i++)
        self->on[i] = !calm && rng_below (rng, 5) < 2;
    const fault_t rare[] = {FAULT_BROKEN_DISK, FAULT_FULL_DISK, FAULT_OVERFLOW};
    for (size_t i = 0; i < sizeof rare / sizeof rare[0]; i++)
        self->on[rare[i]] = self->on[rare[i]] && rng_below (rng, 3) == 0;
    const fault_t rated[] = {FAULT_LOSS, FAULT_DUPLICATE, FAULT_REORDER, FAULT_IMPATIENT,
                             FAULT_GARBAGE};
    for (size_t i = 0; i < sizeof rated / sizeof rated[0]; i++)
        if (self->on[rated[i]])
            self->rate[rated[i]] = (uint32_t) scenario_magnitude (rng, 2000, 250000);
    const fault_t timed[] = {FAULT_CUT_OFF,   FAULT_PARTITION, FAULT_KILL,
                             FAULT_POWER,     FAULT_PAUSE,     FAULT_BROKEN_DISK,
                             FAULT_FULL_DISK, FAULT_CLOCK,     FAULT_SLOW_DISK};
    /* Each fault strikes several times, whether the run is short and busy or long and slow. */
    uint64_t length_us = (uint64_t) self->ops_count / self->clients_count *
                         (self->mean_think_us + 3000u + self->flush_us);
    uint64_t min_us = length_us / 20 + 10000;
    bool long_ones = rng_below (rng, 3) == 0;
    if (self->on[FAULT_PARTITION] && rng_below (rng, 2))
        self->split_us = (uint32_t) scenario_magnitude (rng, 500000, 10000000);
    if (rng_below (rng, 3) == 0 && !calm)
        self->early_us = (uint32_t) scenario_magnitude (rng, 100000, 10000000);
    for (size_t i = 0; i < sizeof timed / sizeof timed[0]; i++)
        if (self->on[timed[i]]) {
            self->mean_us[timed[i]] = scenario_magnitude (rng, min_us, min_us * 20);
            /* Gossip detects long ones. Short ones only delay answers. */
            self->length_us[timed[i]] =
                scenario_magnitude (rng, 5000, long_ones ? 12000000 : 2500000);
        }
    /* A write waits for its flush, and the requests of checkers/at_rest.c must not time out. */
    if (self->length_us[FAULT_SLOW_DISK] > 2500000)
        self->length_us[FAULT_SLOW_DISK] = 2500000;
    self->mailbox_count =
        self->on[FAULT_OVERFLOW] ? (uint32_t) scenario_between (rng, 3, 40) : 100000;
}

/*  Draws lost disks and the interval of anti-entropy. It has its own generator, so the rest of the
 *  plan does not depend on it. */
static void s_draw_losses (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x6c6f73736573);
    self->settings.repair_s = PICK (&rng, 1, 1, 5, 10, 30, 3600, 3600, 3600);
    self->settings.repair_bytes = self->seed % 4 == 3 ? 16u << 20 : 0;
    bool none = scenario_calm (self) || self->lasting || self->nodes_count == 1;
    const uint32_t shares[] = {[FAULT_WIPE] = 30,
                               [FAULT_RESTORE] = 20,
                               [FAULT_CLONE] = 8,
                               [FAULT_DAMAGE] = 15,
                               [FAULT_WORK] = 20};
    for (int i = FAULT_WIPE; i <= FAULT_WORK; i++)
        self->on[i] = !none && rng_below (&rng, 100) < shares[i];
    if (self->settings.n == 1) /* a single replica cannot be rebuilt */
        self->on[FAULT_RESTORE] = false;
    if (self->nodes_count == 1 && !scenario_calm (self) && !self->lasting)
        self->on[FAULT_DAMAGE] = self->seed % 3 == 0;
    self->reads_off = !none && rng_below (&rng, 8) == 0;
    self->reckless = rng_below (&rng, 4) == 0;
    if (self->on[FAULT_CLONE]) /* a second process ends only if it detects the first */
        scenario_spare_nodes (self, FAULT_CLONE);
    else if (self->on[FAULT_RESTORE] && self->seed % 3 == 0) {
        /* A copy of the same process needs running peers. */
        scenario_spare_nodes (self, FAULT_RESTORE);
        self->on[FAULT_DAMAGE] = false;
    }
    /* A wiped node takes seconds to become a member again. */
    if (scenario_loses (self))
        self->rest_us = (uint32_t) (60000000u * 32 / self->ops_count * self->clients_count);
    for (int i = FAULT_WIPE; i <= FAULT_DAMAGE; i++)
        if (self->on[i]) {
            self->mean_us[i] = scenario_magnitude (&rng, i == FAULT_DAMAGE ? 250000 : 2000000,
                                                   i == FAULT_DAMAGE ? 4000000 : 20000000);
            self->length_us[i] =
                scenario_magnitude (&rng, 5000, rng_below (&rng, 3) ? 2500000 : 12000000);
        }
}

/*  Whether a wiped node may found its own cluster. Such runs have no quorum of one node, because
 *  only that node would have the write. One disk is lost at a time, because either of two empty
 *  clusters may yield. */
static void s_draw_lone (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x6c6f6e65);
    bool may = self->on[FAULT_WIPE] && !self->reckless && self->settings.r > 1 &&
               self->settings.w > 1 &&
               (self->settings.durability == DURABILITY_BATCH || !self->on[FAULT_POWER]);
    self->founds_alone = rng_below (&rng, 2) && may;
}

/*  The operator's commands and their times. One in three has the same time as the previous one. */
static void s_draw_commands (scenario_t *self, rng_t *rng)
{
    static const reconfig_kind_t kinds[] = {RECONFIG_JOIN,  RECONFIG_JOIN,  RECONFIG_JOIN,
                                            RECONFIG_LEAVE, RECONFIG_LEAVE, RECONFIG_REMOVE,
                                            RECONFIG_REMOVE};
    size_t max = 1 + rng_below (rng, PLAN_RECONFIGS);
    uint32_t members = self->nodes_count;
    for (size_t i = 0; i < max && self->reconfigs_count < PLAN_RECONFIGS; i++) {
        reconfig_t reconfig = {.kind = kinds[rng_below (rng, sizeof kinds / sizeof kinds[0])],
                               .after_us = scenario_between (rng, 1, PLAN_LOAD_US),
                               .manual = rng_below (rng, 2) == 0,
                               .parted = rng_below (rng, 3) == 0 && self->on[FAULT_PARTITION]};
        if (self->reconfigs_count > 0 && rng_below (rng, 3) == 0)
            reconfig.after_us = self->reconfigs[self->reconfigs_count - 1].after_us;
        bool joins = reconfig.kind == RECONFIG_JOIN;
        reconfig.manual = reconfig.manual && joins;
        bool removes = reconfig.kind == RECONFIG_REMOVE;
        if ((joins && self->nodes_count == PLAN_NODES) || (!joins && members < 3) ||
            (removes && self->settings.n == 1))
            continue;
        members = joins ? members + 1 : members - 1;
        self->nodes_count += joins;
        self->reconfigs[self->reconfigs_count++] = reconfig;
        if (removes && rng_below (rng, 2) && self->reconfigs_count < PLAN_RECONFIGS)
            self->reconfigs[self->reconfigs_count++] = (reconfig_t){
                .kind = RECONFIG_RETURN,
                .after_us = reconfig.after_us + scenario_between (rng, 1, PLAN_LOAD_US)};
    }
}

/*  Members come and go. These runs have no restored folders or clones. */
static void s_draw_reconfigs (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x736869667473);
    self->first_count = self->nodes_count;
    bool calm = scenario_calm (self);
    if (rng_below (&rng, RECONFIG_EVERY) || self->lasting || self->founds_alone ||
        self->on[FAULT_CLONE] || self->on[FAULT_RESTORE])
        return;
    s_draw_commands (self, &rng);
    if (self->reconfigs_count == 0)
        return;
    self->on[FAULT_DAMAGE] = false;
    self->mean_us[FAULT_DAMAGE] = 0;
    if (self->settings.partitions > 16)
        self->settings.partitions = 16;
    self->rest_us =
        (uint32_t) ((uint64_t) PLAN_LOAD_US * 32 / self->ops_count * self->clients_count);
    self->on[FAULT_STEP] = !calm && rng_below (&rng, 2);
    if (self->on[FAULT_STEP]) {
        self->rate[FAULT_STEP] = (uint32_t) scenario_magnitude (&rng, 50000, 500000);
        self->length_us[FAULT_STEP] =
            scenario_magnitude (&rng, 5000, rng_below (&rng, 3) ? 2500000 : 12000000);
    }
}

/*  The only faults are long outages of nodes and links. */
static void s_draw_lasting (scenario_t *self, rng_t *rng)
{
    const fault_t silent[] = {FAULT_CUT_OFF, FAULT_PARTITION, FAULT_KILL, FAULT_PAUSE};
    self->lasting = true;
    self->early_us = self->split_us = 0;
    memset (self->on, 0, sizeof self->on);
    memset (self->rate, 0, sizeof self->rate);
    memset (self->mean_us, 0, sizeof self->mean_us);
    memset (self->length_us, 0, sizeof self->length_us);
    for (int i = 0; i < 2; i++) {
        fault_t fault = silent[rng_below (rng, sizeof silent / sizeof silent[0])];
        self->on[fault] = true;
        self->mean_us[fault] = 25000000;
        self->length_us[fault] = 40000000;
    }
    self->mailbox_count = 100000;
    self->settings.timeout_ms = 1000;
    self->settings.in_flight_count = 4096;
    self->settings.hints_bytes = 1u << 30;
    self->settings.siblings_count = 100;
    self->mean_think_us = (uint32_t) (100000000u / self->ops_count * self->clients_count);
}

/*  Frames are lost, which makes hints, and are doubled with long delays; sometimes a node is
 *  killed. All members are nearly always reachable, so purges run all the time. */
static void s_draw_lossy (scenario_t *self, rng_t *rng)
{
    memset (self->on, 0, sizeof self->on);
    memset (self->rate, 0, sizeof self->rate);
    memset (self->mean_us, 0, sizeof self->mean_us);
    self->on[FAULT_LOSS] = self->on[FAULT_DUPLICATE] = true;
    self->rate[FAULT_LOSS] = PICK (rng, 50000, 100000, 150000);
    self->rate[FAULT_DUPLICATE] = 500000;
    self->on[FAULT_KILL] = rng_below (rng, 2) == 0;
    if (self->on[FAULT_KILL]) {
        self->mean_us[FAULT_KILL] = scenario_magnitude (rng, 20000000, 80000000);
        self->length_us[FAULT_KILL] = 100000;
        if (rng_below (rng, 2)) /* a purge's deletes stay in memory until a flush is requested */
            self->settings.durability = DURABILITY_NONE;
    }
    self->nodes_count = PICK (rng, 3, 4, 5);
    self->early_us = self->split_us = 0;
    self->mailbox_count = 100000;
    self->settings.partitions = PICK (rng, 1, 4);
    self->settings.n = (uint8_t) PICK (rng, 2, 3);
    self->settings.r = self->settings.w = (uint8_t) scenario_between (rng, 1, 2);
    self->settings.in_flight_count = 4096;
    self->settings.hints_bytes = 1u << 30;
    self->settings.siblings_count = 100;
    self->settings.grace_s = 1;
    self->keys_count = PICK (rng, 2, 5, 20);
    self->linger_us = 60000000;
}

/*  A few keys change all the time, for minutes. Their contexts must still shrink
 *  (actors/replica/purge/pruning.h). */
static void s_draw_restless (scenario_t *self, rng_t *rng)
{
    self->keys_count = PICK (rng, 1, 1, 2);
    self->settings.grace_s = PICK (rng, 5, 10);
    self->settings.idle_count = PICK (rng, 1, 1, 2);
    self->mean_think_us = (uint32_t) scenario_magnitude (rng, 700000, 3000000);
    self->rest_us = 0;
    if (!self->ops_given)
        self->ops_count = (uint32_t) scenario_between (rng, 120, 240) * self->clients_count;
}

/*  Purges need quiet minutes. So these runs have a short grace period, and few bursts of operations
 *  with pauses between. Faults still occur, but rarely. */
static void s_draw_purges (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x707572676573);
    self->deletes = 8;
    self->purges = !self->lasting && rng_below (&rng, 6) == 0;
    if (!self->purges)
        return;
    self->settings.grace_s = PICK (&rng, 1, 1, 1, 5, 30);
    if (!scenario_compares (self))
        self->settings.repair_s = PICK (&rng, 5, 30);
    self->deletes = 25;
    self->clients_count = (uint32_t) scenario_between (&rng, 1, 3);
    if (!self->ops_given)
        self->ops_count = (uint32_t) scenario_between (&rng, 40, 120) * self->clients_count;
    self->keys_count = PICK (&rng, 2, 5, 20);
    self->rest_us = (uint32_t) scenario_magnitude (&rng, 40000000, 120000000);
    if (self->on[FAULT_DUPLICATE] || rng_below (&rng, 3) == 0) {
        self->on[FAULT_DUPLICATE] = self->on[FAULT_DUPLICATE] || !scenario_calm (self);
        self->linger_us = 60000000;
        if (self->on[FAULT_DUPLICATE])
            self->rate[FAULT_DUPLICATE] = PICK (&rng, 20000, 200000, 500000);
    }
    if (self->on[FAULT_PAUSE])
        self->stall_us = 70000000;
    for (int i = 0; i < FAULT_COUNT; i++)
        if (self->on[i] && self->mean_us[i] > 0)
            self->mean_us[i] = scenario_magnitude (&rng, 10000000, 160000000);
    if (!scenario_calm (self) && rng_below (&rng, 3) == 0)
        s_draw_lossy (self, &rng);
    self->settings.idle_count = PICK (&rng, 1, 1, 2, 4, 32);
    if (rng_below (&rng, 3) == 0)
        s_draw_restless (self, &rng);
}

/*  Under last-write-wins clocks jump, unless the run has no faults, lasting faults, or purges. */
static void s_draw_policy (scenario_t *self)
{
    rng_t rng;
    if (self->seed % LATEST_EVERY != LATEST_FIRST)
        return;
    self->settings.policy = POLICY_LAST_WRITE_WINS;
    if (scenario_calm (self) || self->lasting || self->purges)
        return;
    rng_seed (&rng, self->seed ^ 0x6c6174657374);
    self->on[FAULT_CLOCK] = true;
    self->mean_us[FAULT_CLOCK] = scenario_magnitude (&rng, 50000, 5000000);
    self->length_us[FAULT_CLOCK] = 1; /* until it jumps again */
}

/*  Lets the joining node come from a cluster of its own. Another node that looks for a cluster
 *  could find that one, so there is no other join and no wipe. Checkers cannot follow the
 *  acknowledgements of that single node, so r and w are at least 2. */
static void s_draw_merger (scenario_t *self)
{
    reconfig_t *joins = NULL;
    size_t count = 0;
    for (size_t i = 0; i < self->reconfigs_count; i++)
        if (self->reconfigs[i].kind == RECONFIG_JOIN) {
            joins = &self->reconfigs[i];
            count++;
        }
    if (count != 1 || self->on[FAULT_WIPE] || self->settings.r < 2 || self->settings.w < 2 ||
        self->settings.policy != POLICY_SIBLINGS)
        return;
    joins->merges = true;
    joins->script = &cluster_merge_script;
    joins->manual = false;
}

/*  Lets the removed member run on, unreachable. It hands its data over only if it was in contact
 *  before. So no other fault occurs, and anti-entropy runs often. */
static void s_draw_expulsion (scenario_t *self)
{
    for (size_t i = 0; i < self->reconfigs_count; i++)
        if (self->reconfigs[i].kind == RECONFIG_RETURN)
            return;
    if (self->reconfigs_count == 0 || scenario_merges (self) || self->purges ||
        self->settings.r < 2 || self->settings.n < 3 || self->first_count < 4 ||
        self->settings.policy != POLICY_SIBLINGS || self->reconfigs[0].kind != RECONFIG_REMOVE)
        return;
    self->reconfigs_count = 1;
    self->nodes_count = self->first_count;
    self->reconfigs[0].alive = true;
    self->reconfigs[0].parted = false;
    self->reconfigs[0].after_us = 10000000;
    self->settings.repair_s = 1;
    self->rest_us = 2000000;
    memset (self->on, 0, sizeof self->on);
    memset (self->rate, 0, sizeof self->rate);
    memset (self->mean_us, 0, sizeof self->mean_us);
}

/*  In some seeds the data is larger than the memory, so reads wait for the disk. */
static void s_draw_cold (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x636f6c64);
    if (self->seed % COLD_EVERY != COLD_FIRST)
        return;
    self->cold_share = (uint32_t) scenario_between (&rng, 8, 512);
    self->read_us = (uint32_t) scenario_between (&rng, 100, rng_below (&rng, 4) ? 2000 : 10000);
}

void scenario_draw (scenario_t *self, uint64_t seed, uint32_t ops_count)
{
    memset (self, 0, sizeof *self);
    self->seed = seed;
    self->ops_given = ops_count > 0;
    rng_t rng;
    rng_seed (&rng, seed ^ 0x706c616e);
    self->nodes_count = PICK (&rng, 1, 2, 3, 3, 3, 3, 3, 3, 4, 5, 5, 6, 7);
    self->zones_count = PICK (&rng, 1, 1, 2, 3, 3, 7);
    self->seeding = (seeding_t) rng_below (&rng, SEEDING_COUNT);
    self->start_us = PICK (&rng, 1, 10000, 1000000, 5000000);
    self->clients_count = (uint32_t) scenario_between (&rng, 1, 8);
    self->keys_count = PICK (&rng, 1, 2, 5, 5, 20);
    self->ops_count = ops_count ? ops_count : (uint32_t) scenario_between (&rng, 150, 900);
    self->mean_think_us = (uint32_t) scenario_magnitude (&rng, 200, 200000);
    self->value_bytes = PICK (&rng, 16, 40, 200, 900);
    self->link_delay_us = (uint32_t) scenario_magnitude (&rng, 20, 3000);
    self->link_jitter_us = (uint32_t) scenario_magnitude (&rng, 10, 3000);
    self->flush_us = (uint32_t) scenario_magnitude (&rng, 100, 5000);
    self->batch_count = PICK (&rng, 1, 4, 64, 64);
    self->keep_timers = rng_below (&rng, 2) == 0;
    s_draw_settings (self, &rng);
    s_draw_faults (self, &rng);
    if (self->nodes_count > 1 && rng_below (&rng, 10) == 0)
        s_draw_lasting (self, &rng);
    if (scenario_calm (self) && rng_below (&rng, 2)) { /* reads that overtake writes */
        self->settings.r = self->settings.w = 1;
        self->mean_think_us = 300;
    }
    s_draw_losses (self);
    s_draw_lone (self);
    s_draw_purges (self);
    s_draw_reconfigs (self);
    s_draw_policy (self);
    s_draw_merger (self);
    s_draw_expulsion (self);
    s_draw_cold (self);
    self->aliases = seed % ALIASES_EVERY == ALIASES_FIRST;
}
