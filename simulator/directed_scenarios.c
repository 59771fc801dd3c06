/*  directed_scenarios.c - see directed_scenarios.h. */
#include "directed_scenarios.h"

#include <string.h>

#define LOAD_US 60000000ull /* the duration of the load */

/*  A scenario takes each seed whose remainder by EVERY is FIRST. The numbers are chosen so that the
 *  seeds which broken/ and seeds.txt name keep their scenarios. */
#define SPLIT_BRAIN_EVERY 41u
#define SPLIT_BRAIN_FIRST 21u
#define DUPLICATE_NAME_EVERY 47u
#define DUPLICATE_NAME_FIRST 6u
#define DOUBLE_REMOVAL_EVERY 53u
#define DOUBLE_REMOVAL_FIRST 22u
#define SLUGGISH_EVERY 43u
#define SLUGGISH_FIRST 5u
#define EXPIRY_EVERY 53u
#define EXPIRY_FIRST 19u
#define COUNTS_EVERY 29u
#define COUNTS_FIRST 9u
#define BLACKOUT_EVERY (4 * COUNTS_EVERY)
#define BLACKOUT_FIRST (COUNTS_FIRST + 3 * COUNTS_EVERY)
#define FIELDS_EVERY 61u
#define FIELDS_FIRST 23u
#define ALIASES_EVERY 11u
#define ALIASES_FIRST 7u
#define SALVAGE_EVERY 27u
#define SALVAGE_FIRST 7u
#define COLD_EVERY 5u
#define COLD_FIRST 2u
#define LARGE_FIRST 1000000u /* the range of seeds with large clusters */
#define LARGE_LAST 1999999u
#define SHOP_FROM 2000000u /* all seeds of this range have the shop, and some beyond it */
#define SHOP_TO 2999999u
#define SHOP_EVERY 13u
#define SHOP_FIRST 3u
#define FOLDS_FROM 2900000u /* likewise, of those with the shop */
#define FOLDS_EVERY 4u
#define REPLICAS_FROM 3000000u /* all seeds of this range change n */
#define REGIONS_FROM 4000000u  /* and those of this one have regions */
#define REGIONS_TO 4999999u
#define SHORT_US 15000000u /* the duration of the load in these two ranges */

#define LOST_GIVER_FROM 5000000u
#define LOST_GIVER_TO 5099999u

/*  Turns off all faults that the seed has drawn. */
static void s_calm (scenario_t *self)
{
    memset (self->on, 0, sizeof self->on);
    memset (self->rate, 0, sizeof self->rate);
    memset (self->mean_us, 0, sizeof self->mean_us);
    self->early_us = self->split_us = self->stall_us = self->linger_us = 0;
    self->mailbox_count = 100000;
    self->lasting = self->lone = self->homecoming = self->purges = self->restless = false;
    self->reckless = self->reads_off = false;
    self->settings.grace_s = 86400;
    self->rest_us = (uint32_t) (LOAD_US * 32ull / self->ops_count * self->clients_count);
}

/*  Each key has three replicas, and a write is on disk before it is acknowledged. */
static void s_keep_three (scenario_t *self)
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

/*  Two operators remove each other's members, and no other fault occurs. */
static void s_draw_split_brain (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x66657564);
    self->split_brain = self->seed % SPLIT_BRAIN_EVERY == SPLIT_BRAIN_FIRST;
    if (!self->split_brain)
        return;
    s_calm (self);
    self->nodes_count = self->first_count = (uint32_t) scenario_between (&rng, 4, 6);
    self->zones_count = rng_below (&rng, 3) ? 1 : 7;
    self->reconfigs[0] = (reconfig_t){.kind = RECONFIG_REMOVE, .alive = true, .after_us = 10000000};
    self->reconfigs_count = 1;
    self->keys_count = rng_below (&rng, 2) ? 5 : 20;
    s_keep_three (self);
    self->settings.policy = POLICY_SIBLINGS;
}

/*  Two machines have the same name. */
static void s_draw_duplicate_name (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x6e616d65);
    self->duplicate_name =
        !self->split_brain && self->seed % DUPLICATE_NAME_EVERY == DUPLICATE_NAME_FIRST;
    if (!self->duplicate_name)
        return;
    s_calm (self);
    self->first_count = (uint32_t) scenario_between (&rng, 2, 5);
    self->nodes_count = self->first_count + 2;
    self->reconfigs[0] = (reconfig_t){.kind = RECONFIG_JOIN, .after_us = 5000000};
    self->reconfigs_count = 1;
    if (self->settings.partitions > 16)
        self->settings.partitions = 16;
    self->settings.n = (uint8_t) scenario_between (&rng, 2, 3);
    self->settings.r = self->settings.w = 2;
    self->settings.policy = POLICY_SIBLINGS;
}

/*  Two machines are lost at once, and two operators remove one each, independently. */
static void s_draw_double_removal (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x726976616c);
    self->double_removal = !self->split_brain && !self->duplicate_name &&
                           self->seed % DOUBLE_REMOVAL_EVERY == DOUBLE_REMOVAL_FIRST;
    if (!self->double_removal)
        return;
    s_calm (self);
    self->nodes_count = self->first_count = (uint32_t) scenario_between (&rng, 4, 7);
    self->zones_count = 1;
    self->reconfigs[0] = (reconfig_t){.kind = RECONFIG_REMOVE, .after_us = 10000000};
    self->reconfigs_count = 1;
    if (self->settings.partitions > 16)
        self->settings.partitions = 16;
    self->settings.n = self->settings.r = self->settings.w = 2;
    self->settings.policy = POLICY_SIBLINGS;
    self->settings.durability = DURABILITY_BATCH;
}

/*  All disks are slow from the first start on, and some nodes are killed. Members may change. */
static void s_draw_sluggish (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x736c7567);
    if (self->seed % SLUGGISH_EVERY != SLUGGISH_FIRST || self->duplicate_name ||
        self->double_removal || scenario_expels (self))
        return;
    s_calm (self);
    self->sluggish_us = (uint32_t) scenario_between (&rng, 500000, 6000000);
    self->on[FAULT_SLOW_DISK] = true;
    self->on[FAULT_KILL] = rng_below (&rng, 2) == 0;
    if (self->on[FAULT_KILL]) {
        self->mean_us[FAULT_KILL] = scenario_between (&rng, 5000000, 30000000);
        self->length_us[FAULT_KILL] = 1000000;
    }
}

/*  Values have a ttl, clocks jump, and frames are lost. No other fault occurs. */
static void s_draw_expiry (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x657870697279);
    if (self->seed % EXPIRY_EVERY != EXPIRY_FIRST || self->duplicate_name || self->split_brain)
        return;
    s_calm (self);
    self->expires = true;
    self->reconfigs_count = 0;
    self->nodes_count = self->first_count = (uint32_t) scenario_between (&rng, 3, 5);
    self->on[FAULT_CLOCK] = true;
    self->mean_us[FAULT_CLOCK] = scenario_between (&rng, 1000000, 30000000);
    self->length_us[FAULT_CLOCK] = 1;
    self->on[FAULT_LOSS] = rng_below (&rng, 2) == 0;
    self->rate[FAULT_LOSS] = self->on[FAULT_LOSS] ? 20000 : 0;
    self->keys_count = rng_below (&rng, 2) ? 5 : 20;
    s_keep_three (self);
    self->settings.policy = rng_below (&rng, 3) ? POLICY_SIBLINGS : POLICY_LAST_WRITE_WINS;
    self->settings.expire_ms = 5000;
}

/*  Clients add to counts. The seed keeps its faults, except those that may lose an acknowledged
 *  write. */
static void s_draw_counts (scenario_t *self)
{
    bool often = self->seed >= REPLICAS_FROM && self->seed <= REGIONS_TO && self->seed % 7 == 0;
    bool other = self->duplicate_name || self->split_brain || self->double_removal ||
                 self->expires || self->lasting || self->homecoming || self->purges ||
                 scenario_expels (self);
    if (!(self->seed % COUNTS_EVERY == COUNTS_FIRST || often) || other)
        return;
    self->counts = true;
    self->reckless = self->lone = self->reads_off = false;
    self->on[FAULT_DAMAGE] = false;
    if (self->nodes_count < 3)
        self->nodes_count = self->first_count = 3;
    if (self->first_count < 3)
        self->first_count = 3;
    self->keys_count = 20;
    s_keep_three (self);
    self->blackout = self->seed % BLACKOUT_EVERY == BLACKOUT_FIRST;
    if (!self->blackout)
        return;
    s_calm (self);
    self->reconfigs_count = 0;
    self->nodes_count = self->first_count;
    self->on[FAULT_KILL] = true;
    self->mean_us[FAULT_KILL] = LOAD_US;
    self->length_us[FAULT_KILL] = LOAD_US / 3;
}

/*  Keys have fields, nodes are killed, and frames are lost, so homes know less than their
 *  clients. */
static void s_draw_fields (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x6669656c6473);
    if (self->seed % FIELDS_EVERY != FIELDS_FIRST || self->expires || self->counts ||
        self->duplicate_name || self->split_brain || self->double_removal)
        return;
    s_calm (self);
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
    s_keep_three (self);
    self->settings.policy = POLICY_SIBLINGS;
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

/*  Clients keep sessions, carts and counts. The seed keeps most of its faults, and often gets
 *  more of those that make an owner miss a write. Returns whether it is such a seed. */
static bool s_draw_shop (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x73686f70);
    if (self->seed < SHOP_FROM || (self->seed > SHOP_TO && self->seed % SHOP_EVERY != SHOP_FIRST))
        return false;
    self->shop = true;
    self->resets = rng_below (&rng, 4) == 0;
    if (scenario_expels (self) || scenario_merges (self)) {
        self->reconfigs_count = 0;
        self->nodes_count = self->first_count;
    }
    self->reckless = self->lone = self->reads_off = self->on[FAULT_DAMAGE] = false;
    for (; self->first_count < 3; self->first_count++)
        self->nodes_count++;
    self->keys_count = 40;
    /* Clients pause after one operation in three. */
    self->mean_think_us = 3 * self->mean_think_us + 100000;
    s_keep_three (self);
    self->settings.repair_s = rng_below (&rng, 3) ? 10 : 1;
    self->settings.policy = rng_below (&rng, 3) ? POLICY_SIBLINGS : POLICY_LAST_WRITE_WINS;
    self->settings.expire_ms = rng_below (&rng, 2) ? 1000 : 5000;
    if (scenario_calm (self) || self->lasting || self->homecoming || self->on[FAULT_CLONE])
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

/*  The shop runs for about twenty minutes, in which nodes restart. Faults leave time for purges. */
static void s_draw_folds (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x666f6c64);
    if (!self->shop || self->seed < FOLDS_FROM || self->lasting || self->homecoming ||
        (self->seed > SHOP_TO && self->seed % FOLDS_EVERY != 0))
        return;
    self->folds = self->purges = self->on[FAULT_KILL] = true;
    self->length_us[FAULT_KILL] = 2000000;
    for (int i = 0; i < FAULT_COUNT; i++)
        if (self->mean_us[i] > 0)
            self->mean_us[i] = scenario_between (&rng, 200000000, 1000000000);
    self->mean_us[FAULT_KILL] = scenario_between (&rng, 60000000, 150000000);
    for (uint32_t i = 0; i < self->reconfigs_count; i++)
        self->reconfigs[i].after_us *= 10;
    self->clients_count = 3;
    self->keys_count = 12;
    self->ops_count = 400;
    self->mean_think_us = 25000000;
    self->rest_us = 0;
    self->settings.partitions = self->settings.partitions > 4 ? 4 : self->settings.partitions;
    self->settings.repair_s = rng_below (&rng, 2) ? 30 : 120;
    self->resets = rng_below (&rng, 4) > 0;
    if (self->rate[FAULT_LOSS] > 50000)
        self->rate[FAULT_LOSS] = 50000;
    self->settings.grace_s = scenario_between (&rng, 1, 20);
    self->settings.idle_count = rng_below (&rng, 2) ? 4 : 32;
    self->settings.shares_count = (uint32_t) scenario_between (&rng, 1, 3);
}

/*  Stores are damaged and salvaged. A seed that wipes folders does this instead, and keeps its
 *  other faults. */
static void s_draw_salvage (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x73616c76616765);
    if (self->seed % SALVAGE_EVERY != SALVAGE_FIRST || self->expires || self->fields ||
        self->duplicate_name || self->split_brain || self->double_removal ||
        self->sluggish_us > 0 || scenario_expels (self) || self->first_count < 2)
        return;
    if (!self->on[FAULT_WIPE]) {
        s_calm (self);
        self->on[FAULT_WIPE] = true;
        self->mean_us[FAULT_WIPE] = scenario_between (&rng, 2000000, 10000000);
        self->length_us[FAULT_WIPE] = 1000000;
        self->reckless = !self->counts && !self->shop && rng_below (&rng, 2);
    }
    self->salvages = true;
    self->lone = self->homecoming = false;
}

/*  The cluster is so large that its members do not all probe each other, or becomes so by a join.
 *  The rest of the plan stays as drawn. */
static void s_draw_large (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x6c61726765);
    if (self->seed < LARGE_FIRST || self->seed > LARGE_LAST || self->duplicate_name ||
        self->split_brain || self->double_removal)
        return;
    uint32_t joining = self->nodes_count - self->first_count;
    self->first_count = (uint32_t) scenario_between (&rng, LIMIT_MESH_COUNT + (joining == 0), 16);
    self->nodes_count = self->first_count + joining;
    if (self->settings.partitions > 16)
        self->settings.partitions = 16;
}

/*  The nodes hold more than their memory. This goes with any other scenario. */
static void s_draw_cold (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x636f6c64);
    if (self->seed % COLD_EVERY != COLD_FIRST)
        return;
    self->cold_share = (uint32_t) scenario_between (&rng, 8, 512);
    self->read_us = (uint32_t) scenario_between (&rng, 100, rng_below (&rng, 4) ? 2000 : 10000);
}

/*  Makes the run short, so that many can be tried. Faults leave time for the steps of a change. */
static void s_shorten (scenario_t *self)
{
    self->lone = self->reckless = self->lasting = self->homecoming = false;
    self->on[FAULT_CLONE] = self->on[FAULT_RESTORE] = self->on[FAULT_DAMAGE] = false;
    self->early_us = self->split_us = 0;
    self->start_us = self->start_us / 10 + 1;
    if (self->settings.partitions > PLAN_PARTITIONS)
        self->settings.partitions = PLAN_PARTITIONS;
    uint32_t most = self->purges && !self->folds ? 50 * self->clients_count : 150;
    self->ops_count = self->ops_count < most ? self->ops_count : most;
    if (self->purges)
        return;
    self->clients_count += self->clients_count < 3 ? 2 : 0;
    uint32_t each_us = SHORT_US / self->ops_count * self->clients_count;
    self->mean_think_us = self->mean_think_us < each_us ? self->mean_think_us : each_us;
    self->rest_us = 16 * each_us;
    for (int i = 0; i < FAULT_COUNT; i++) {
        if (self->mean_us[i] > 0)
            self->mean_us[i] = self->mean_us[i] % (SHORT_US / 2) + SHORT_US / 10;
        self->length_us[i] = self->length_us[i] < SHORT_US ? self->length_us[i] : SHORT_US / 2;
    }
    for (size_t i = 0; i < self->reconfigs_count; i++)
        self->reconfigs[i].after_us /= LOAD_US / SHORT_US;
}

static void s_set_fault (scenario_t *self, fault_t fault, uint64_t mean_us, uint64_t length_us)
{
    self->on[fault] = true;
    self->mean_us[fault] = mean_us;
    self->length_us[fault] = length_us;
}

/*  In every other run with faults, replicas miss many writes, and few of those are replaced. */
static void s_draw_gaps (scenario_t *self, rng_t *rng)
{
    self->gaps = !scenario_calm (self) && !self->shop && !self->expires && rng_below (rng, 2);
    if (!self->gaps)
        return;
    self->keys_count = 20;
    if (rng_below (rng, 3) > 0)
        self->settings.hints_bytes = 1;
    if (self->purges)
        return;
    self->settings.repair_s = 30;
    s_set_fault (self, FAULT_CUT_OFF, 1500000, 3000000);
    if (rng_below (rng, 2))
        s_set_fault (self, rng_below (rng, 2) ? FAULT_KILL : FAULT_WIPE, 3000000, 500000);
}

/*  Sets the least n and the quorums for the checkers, and adds the operator who changes n. */
static void s_allow_changes (scenario_t *self)
{
    bool loses = scenario_loses (self);
    for (size_t i = 0; i < self->reconfigs_count; i++)
        loses |= self->reconfigs[i].kind == RECONFIG_REMOVE;
    self->settings.r = 1;
    self->settings.w = self->least_n = loses ? 2 : 1;
    self->reconfigs[self->reconfigs_count++] =
        (reconfig_t){.kind = RECONFIG_REPLICAS, .after_us = 1};
}

/*  Operators change n all the time. The seed keeps its clients, faults and other commands. */
static void s_draw_replicas (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x7265706c69636173);
    s_shorten (self);
    s_draw_gaps (self, &rng);
    for (uint64_t least = scenario_between (&rng, 3, 5);
         self->first_count < least && self->nodes_count < PLAN_NODES; self->first_count++)
        self->nodes_count++;
    self->settings.n =
        (uint8_t) scenario_between (&rng, 3, self->first_count < 5 ? self->first_count : 5);
    s_allow_changes (self);
    self->first_n = (uint8_t) scenario_between (&rng, self->least_n, 3);
    if (!scenario_calm (self) && rng_below (&rng, 2)) /* steps and requests overlap */
        self->link_jitter_us = (uint32_t) scenario_between (&rng, 3000, 30000);
}

/*  The faults of a story with regions. */
static void s_draw_story (scenario_t *self, rng_t *rng)
{
    self->story = (story_t) (self->seed / COLD_EVERY % STORY_COUNT);
    if (self->story == STORY_LOSS && self->shop)
        self->story = STORY_FAULTS;
    self->story_us = (uint32_t) scenario_between (rng, 1, SHORT_US / 2);
    if (self->story >= STORY_CUTS) {
        s_calm (self);
        self->salvages = self->blackout = self->folds = false;
        self->cold_share = 0;
    }
    s_shorten (self);
    if (!self->folds)
        self->settings.repair_s = self->settings.repair_s < 10 ? 5 : 15;
    if (self->story < STORY_CUTS)
        s_draw_gaps (self, rng);
    else /* writes that wait for the link could fill it */
        self->settings.in_flight_count = self->clients_count + 3;
    if (self->story >= STORY_LOSS) {
        self->reconfigs_count = 0;
        self->nodes_count = self->first_count;
    }
    if (!self->on[FAULT_WIPE] && (self->story == STORY_LOSS || self->story == STORY_REPLACE))
        s_set_fault (self, FAULT_WIPE, 0, SHORT_US / 2);
    if (rng_below (rng, 4) == 0)
        return;
    uint64_t length_us = scenario_between (rng, SHORT_US / 10, SHORT_US) * (self->purges ? 15 : 1);
    s_set_fault (self, FAULT_PARTITION, self->story == STORY_REPLACE ? 0 : length_us * 2 / 3,
                 length_us);
}

/*  Two or three regions of two to four nodes. The seed keeps its clients. */
static void s_draw_regions (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x726567696f6e73);
    s_draw_story (self, &rng);
    self->regions_count = rng_below (&rng, 4) ? 2 : 3;
    uint32_t joining = self->nodes_count - self->first_count;
    self->first_count = 2u * self->regions_count + (uint32_t) rng_below (&rng, 4);
    self->nodes_count = self->first_count + joining;
    self->far_delay_us = (uint32_t) scenario_between (&rng, 30000, 100000);
    self->link_delay_us = self->link_delay_us / 4 + 1;
    self->link_jitter_us /= 4;
    self->settings.n = LIMIT_N;
    self->settings.timeout_ms = 2000;
    s_allow_changes (self);
    self->first_n =
        (uint8_t) scenario_between (&rng, self->least_n, self->first_count / self->regions_count);
    if (self->story == STORY_RESIZE) /* a region begins and ends with one replica */
        self->settings.w = 1;
}

/*  Nodes join, and those that give them slots lose their disks (transfer_faults.h). */
static void s_draw_lost_giver (scenario_t *self)
{
    rng_t rng;
    rng_seed (&rng, self->seed ^ 0x6769766572);
    s_calm (self);
    s_keep_three (self);
    self->lost_giver = true;
    self->first_count = (uint32_t) scenario_between (&rng, 3, 4);
    self->nodes_count = self->first_count + 2;
    self->reconfigs_count = 2;
    for (size_t i = 0; i < self->reconfigs_count; i++)
        self->reconfigs[i] = (reconfig_t){.kind = RECONFIG_JOIN,
                                          .after_us = scenario_between (&rng, 1, LOAD_US / 2)};
    s_set_fault (self, FAULT_WIPE, 0, 300000);
    s_set_fault (self, FAULT_CUT_OFF, 0, 6000000);
    s_shorten (self);
}

void directed_scenarios_draw (scenario_t *self)
{
    if (self->seed >= LOST_GIVER_FROM && self->seed <= LOST_GIVER_TO) {
        s_draw_lost_giver (self);
        s_draw_cold (self);
        return;
    }
    bool resizes = self->seed >= REPLICAS_FROM && self->seed <= REGIONS_TO;
    for (size_t i = 0; resizes && i < self->reconfigs_count; i++)
        self->reconfigs[i].alive = self->reconfigs[i].merges = false;
    if (!s_draw_shop (self)) {
        if (!resizes) {
            s_draw_split_brain (self);
            s_draw_duplicate_name (self);
            s_draw_double_removal (self);
            s_draw_sluggish (self);
        }
        s_draw_expiry (self);
        s_draw_counts (self);
        s_draw_fields (self);
    }
    s_draw_salvage (self);
    s_draw_folds (self);
    s_draw_large (self);
    s_draw_cold (self);
    if (resizes)
        self->seed < REGIONS_FROM ? s_draw_replicas (self) : s_draw_regions (self);
    self->aliases = self->seed % ALIASES_EVERY == ALIASES_FIRST;
}
