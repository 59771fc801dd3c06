/*  stories.c - see stories.h. */
#include "stories.h"

#include <string.h>

#include "any_order.h"
#include "ballot_scenes.h"
#include "burst.h"
#include "busy_key.h"
#include "count_scenes.h"
#include "deadline_scenes.h"
#include "directed_scenarios.h"
#include "double_removal.h"
#include "duplicate_name.h"
#include "expiry_scenes.h"
#include "folder_scenes.h"
#include "last_owner.h"
#include "lazy_sessions.h"
#include "listing_scene.h"
#include "logout_scene.h"
#include "machine_story.h"
#include "neighbours.h"
#include "one_by_one.h"
#include "purge_backlog.h"
#include "purge_scenes.h"
#include "read_scenes.h"
#include "redis_burst.h"
#include "redis_claims.h"
#include "resize_scenarios.h"
#include "retreat.h"
#include "return_scenes.h"
#include "scarcity.h"
#include "scenario_draw.h"
#include "scene.h"
#include "secret_operator.h"
#include "short_scenes.h"
#include "simulator/faults.h"
#include "simulator/sim_node.h"
#include "slow_scene.h"
#include "split_brain.h"
#include "tests/sim/checkers/backlogs.h"
#include "tests/sim/workloads/lock_clients.h"
#include "tests/sim/workloads/redis_clients.h"
#include "tests/sim/workloads/region_operator.h"
#include "tests/sim/workloads/scenario_changes.h"
#include "tests/sim/workloads/shop_clients.h"
#include "tidy_scenes.h"
#include "turn_clients.h"
#include "twin_scenes.h"
#include "two_clusters.h"
#include "unseen_scenes.h"
#include "user_operator.h"
#include "vote_scenes.h"
#include "waiting_sessions.h"
#include "wrong_folders.h"

#define STRIDE 23u /* Consecutive seeds are this many places apart in the table. */

static bool s_plain (scenario_t *plan)
{
    (void) plan;
    return true;
}

static bool s_purges (scenario_t *plan)
{
    return plan->purges;
}

static bool s_members (scenario_t *plan)
{
    return scenario_reconfigures (plan);
}

/* ---- stories that combine others ---- */

/*  With `hosts`, it returns the story on which `conditional`, `deltas` or `redis` builds. */
static const story_t *s_choose (uint64_t seed, bool hosts);

/*  Draws what the clients do, and whether lost disks are salvaged. Of 16 plans, `plain` keep the
 *  clients that read and write values. */
static bool s_draw_clients (scenario_t *plan, unsigned plain)
{
    static bool (*const others[]) (scenario_t *) = {
        directed_counts, directed_counts, directed_counts, directed_shop,   directed_shop,
        directed_shop,   directed_shop,   directed_folds,  directed_expiry, directed_fields};
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x757365727320);
    for (size_t i = 0; i < plan->reconfigs_count; i++) {
        plan->reconfigs[i].alive = plan->reconfigs[i].merges = false;
        plan->reconfigs[i].script = NULL;
    }
    if (rng_below (&rng, 16) >= plain &&
        !others[rng_below (&rng, sizeof others / sizeof others[0])](plan))
        return false;
    return !plan->on[FAULT_WIPE] || rng_below (&rng, 8) > 0 || directed_salvage (plan);
}

static bool s_replicas (scenario_t *plan)
{
    if (!s_draw_clients (plan, 11))
        return false;
    resize_scenarios_replicas (plan);
    return true;
}

static bool s_retreat (scenario_t *plan)
{
    bool leaves = false;
    for (size_t i = 0; i < plan->reconfigs_count; i++)
        leaves |= plan->reconfigs[i].kind == RECONFIG_LEAVE;
    if (!leaves || plan->lasting || !s_replicas (plan))
        return false;
    retreat_direct (plan);
    return true;
}

/*  A shop never loses a region, because its checkers cannot tell which writes go with it. */
static bool s_with_regions (scenario_t *plan, plot_t plot)
{
    if (!s_draw_clients (plan, 11) ||
        (plot == PLOT_LOSS && scenario_has (plan, &shop_clients_workload)))
        return false;
    resize_scenarios_regions (plan, plot);
    return true;
}

static bool s_regions (scenario_t *plan)
{
    return s_with_regions (plan, PLOT_FAULTS);
}

static bool s_region_resize (scenario_t *plan)
{
    return s_with_regions (plan, PLOT_RESIZE);
}

static bool s_region_loss (scenario_t *plan)
{
    return s_with_regions (plan, PLOT_LOSS);
}

static bool s_region_cuts (scenario_t *plan)
{
    return s_with_regions (plan, PLOT_CUTS);
}

static bool s_region_replace (scenario_t *plan)
{
    return s_with_regions (plan, PLOT_REPLACE);
}

/*  Folders are put back to copies from before a purge, and their nodes start cut off. */
static bool s_older_copy (scenario_t *plan)
{
    if (plan->on[FAULT_CLONE] || plan->founds_alone || plan->first_count < 2 ||
        plan->first_count > 4 || plan->settings.n < 2 || !s_draw_clients (plan, 8) || !plan->purges)
        return false;
    scenario_set_fault (plan, FAULT_RESTORE,
                        scenario_has_option (plan, &shop_clients_workload, SHOP_FOLDS) ? 200000000
                                                                                       : 25000000,
                        1000000);
    scenario_set_fault (plan, FAULT_PARTITION, 1000000000, 1000000);
    return true;
}

/*  Keys expire and are purged, although `delete/grace` is a day. Some seeds add locks, older copies
 *  of folders, or wrong clocks. */
static bool s_short_lived (scenario_t *plan)
{
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x6272696566);
    if (!plan->purges || plan->on[FAULT_CLONE])
        return false;
    if (!(rng_below (&rng, 4) > 0 ? directed_shop : directed_expiry) (plan))
        return false;
    plan->purges_expired_only = true;
    plan->settings.grace_s = 86400;
    if (rng_below (&rng, 2) == 0 && scenario_compares (plan))
        scenario_add (plan, &lock_clients_workload);
    if (rng_below (&rng, 3) == 0)
        scenario_set_fault (plan, FAULT_CLOCK, scenario_magnitude (&rng, 60000000, 400000000), 1);
    if (rng_below (&rng, 3) == 0 && plan->first_count <= 4 && plan->reconfigs_count == 0) {
        scenario_set_fault (plan, FAULT_RESTORE, 100000000, 1000000);
        scenario_set_fault (plan, FAULT_PARTITION, 1000000000, 1000000);
    }
    return true;
}

/*  Clients write larger values through narrow links, in one region or several. */
static bool s_congestion (scenario_t *plan)
{
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x6e6172726f77);
    if (plan->first_count < 3 || plan->settings.n < 2 || plan->settings.value_bytes < 65536 ||
        !s_draw_clients (plan, 16))
        return false;
    if (rng_below (&rng, 2))
        resize_scenarios_regions (plan, PLOT_FAULTS);
    else
        scenario_pace (plan);
    plan->keys_count = 20;
    plan->value_bytes = (uint32_t) scenario_magnitude (&rng, 1000, 8000);
    directed_narrow (plan, &rng);
    return true;
}

/*  Clients put new keys, which use 10 to 70 % of the bandwidth between regions or zones. */
static bool s_region_backlog (scenario_t *plan)
{
    if (plan->settings.value_bytes < 65536 || !s_draw_clients (plan, 16))
        return false;
    plan->ops_count = plan->ops_given ? plan->ops_count : 900;
    resize_scenarios_regions (plan, PLOT_BACKLOG);
    scenario_drop_faults (plan);
    if (plan->seed % 5 == 3) {
        plan->distant_zone = true;
        plan->regions_count = plan->first_n = plan->min_n = 0;
        plan->reconfigs_count = 0;
        plan->nodes_count = plan->first_count = plan->zones_count = plan->settings.n = 3;
        plan->settings.r = plan->settings.w = 2;
    }
    plan->settings.in_flight_count = 4096;
    plan->settings.hints_bytes = 1u << 30;
    plan->settings.repair_s = 30;
    plan->settings.durability = DURABILITY_PERIODIC;
    plan->keys_count = plan->ops_count;
    plan->value_bytes = 12000;
    plan->rest_us = 0;
    plan->mean_think_us = BACKLOGS_LOAD_US / plan->ops_count * plan->clients_count;
    uint64_t load = (uint64_t) plan->ops_count * plan->value_bytes * 1000000 / BACKLOGS_LOAD_US;
    plan->remote_bytes = (uint32_t) (load * 100 / (10 + plan->seed % 3 * 30));
    plan->link_bytes = 100u << 20;
    plan->queue_bytes = LIMIT_PEER_BYTES;
    scenario_set_fault (plan, FAULT_SLOW_LINK, 0, 0);
    return true;
}

/*  Conditional writes can run beside most plans. Left out are those in which two sides both take
 *  themselves for the cluster, and those that measure a link or read repair. */
static bool s_may_decide (const scenario_t *plan)
{
    return !split_brain_is_in (plan) && plan->plot != PLOT_BACKLOG && scenario_compares (plan);
}

/*  Under last-write-wins, a conditional write does not yield to all that it has missed. */
static bool s_may_serve_redis (const scenario_t *plan)
{
    return s_may_decide (plan) && plan->settings.policy == POLICY_SIBLINGS;
}

/*  Draws the clients, the replicas and each further fault independently, so that they combine. */
static bool s_mix (scenario_t *plan)
{
    static const fault_t faults[] = {FAULT_DAMAGE, FAULT_RESTORE, FAULT_WIPE,
                                     FAULT_CLOCK,  FAULT_KILL,    FAULT_PARTITION};
    rng_t rng;
    rng_seed (&rng, plan->seed ^ 0x6d6978);
    if (plan->on[FAULT_CLONE] || plan->lasting || plan->founds_alone || plan->first_count < 3 ||
        plan->settings.n < 2 || !s_draw_clients (plan, 6))
        return false;
    uint64_t slower = scenario_has_option (plan, &shop_clients_workload, SHOP_FOLDS) ? 40
                      : plan->purges                                                 ? 10
                                                                                     : 1;
    for (size_t i = 0; i < sizeof faults / sizeof faults[0]; i++)
        if (!plan->on[faults[i]] && rng_below (&rng, 5) < 2) {
            /* Compilers differ in the order of arguments, so a call draws only once. */
            uint64_t length_us = scenario_magnitude (&rng, 5000, 8000000);
            scenario_set_fault (plan, faults[i],
                                slower * scenario_magnitude (&rng, 2000000, 16000000), length_us);
        }
    switch (rng_below (&rng, 4)) {
    case 0: scenario_pace (plan); break;
    case 1: resize_scenarios_replicas (plan); break;
    case 2: resize_scenarios_regions (plan, PLOT_FAULTS); break;
    default: resize_scenarios_regions (plan, PLOT_RESIZE); break;
    }
    if (rng_below (&rng, 3) == 0)
        directed_narrow (plan, &rng);
    if (rng_below (&rng, 4) == 0 && s_may_serve_redis (plan))
        scenario_add (plan, &redis_clients_workload);
    return true;
}

/*  The clients of a shop replace keys without reading them. Some seeds add the story `mix`. */
static bool s_blind (scenario_t *plan)
{
    bool mixes = plan->seed % 4 == 1;
    if (!(mixes ? s_mix : directed_shop) (plan) || !scenario_has (plan, &shop_clients_workload))
        return false;
    scenario_set_option (plan, &shop_clients_workload, SHOP_BLIND, true);
    if (mixes || plan->seed % 2 == 0)
        return true;
    /* Many mints are late, and go to another node than their coordinator. */
    scenario_drop_faults (plan);
    plan->on[FAULT_REORDER] = plan->on[FAULT_IMPATIENT] = true;
    plan->rate[FAULT_REORDER] = 400000;
    plan->mean_think_us = 100000;
    plan->reconfigs_count = 0;
    plan->nodes_count = plan->first_count = 6;
    if (plan->seed % 8 == 7)
        scenario_set_fault (plan, FAULT_PAUSE, 500000, 700000);
    return plan->settings.n == 3;
}

/*  The keys of conditional writes count as large in half of the seeds, and as busy in half. */
static void s_vary_ballots (scenario_t *plan)
{
    if (plan->seed / 2 % 2 == 1)
        plan->settings.large_bytes = 24;
    scenario_set_option (plan, &lock_clients_workload, LOCKS_BUSY, plan->seed / 4 % 2 == 1);
}

/*  Conditional writes run beside any other story. */
static bool s_conditional (scenario_t *plan)
{
    const story_t *story = s_choose (plan->seed, true);
    if (story->direct != s_conditional)
        stories_draw (story, plan->seed, plan->ops_given ? plan->ops_count : 0, plan);
    scenario_add (plan, &lock_clients_workload);
    s_vary_ballots (plan);
    return s_may_decide (plan);
}

/*  Redis gateways run beside any other story. In even seeds they race on three to five nodes,
 *  whose messages overtake each other, and whose clocks differ a little. */
static bool s_redis (scenario_t *plan)
{
    const story_t *story = s_choose (plan->seed, true);
    bool races = plan->seed % 2 == 0;
    if (races) {
        directed_fields (plan);
        plan->on[FAULT_REORDER] = true;
        plan->rate[FAULT_REORDER] = 20000;
        plan->rate[FAULT_LOSS] /= 5;
        plan->mean_think_us = 20000 * plan->clients_count;
    } else if (story->direct != s_redis)
        stories_draw (story, plan->seed, plan->ops_given ? plan->ops_count : 0, plan);
    scenario_add (plan, &redis_clients_workload);
    if (races)
        scenario_set_option (plan, &redis_clients_workload, REDIS_CLOCKS_DIFFER, true);
    if (plan->plot >= PLOT_CUTS) /* Their decisions wait for the link beside the other requests. */
        plan->settings.in_flight_count += 2 * REDIS_CLIENTS_COUNT;
    s_vary_ballots (plan);
    return s_may_serve_redis (plan);
}

/*  Runs any other story, and sends nearly all states as digests and patches, like large ones. */
static bool s_deltas (scenario_t *plan)
{
    const story_t *story = s_choose (plan->seed, true);
    if (story->direct == s_deltas)
        story = stories_find ("mix");
    stories_draw (story, plan->seed, plan->ops_given ? plan->ops_count : 0, plan);
    plan->settings.large_bytes = plan->settings.kept_bytes = 48;
    return true;
}

/*  Coordinators keep nearly all states that have fields, like large ones. */
static bool s_kept (scenario_t *plan)
{
    plan->settings.large_bytes = plan->settings.kept_bytes = 48;
    return plan->seed % 3 == 0 ? directed_fields (plan) : directed_shop (plan);
}

/*  Locks expire while clocks jump. In odd seeds, nodes also restart and lose their links. */
static bool s_leases (scenario_t *plan)
{
    if (!directed_expiry (plan))
        return false;
    scenario_add (plan, &lock_clients_workload);
    if (plan->seed % 2 == 1) {
        scenario_set_fault (plan, FAULT_KILL, 20000000, 1000000);
        scenario_set_fault (plan, FAULT_CUT_OFF, 20000000, 3000000);
    }
    return s_may_decide (plan);
}

/*  Most conditional writes can take the short path, and power cuts are frequent. */
static bool s_short_path (scenario_t *plan)
{
    if (plan->settings.n != 3 || plan->first_count < 3 || plan->first_count > 4 ||
        plan->founds_alone || plan->lasting)
        return false;
    scenario_add (plan, &lock_clients_workload);
    plan->settings.durability = DURABILITY_BATCH;
    plan->settings.large_bytes = 0;
    plan->on[FAULT_LOSS] &= plan->seed % 4 == 0; /* Time-outs close the short path. */
    scenario_set_fault (plan, FAULT_POWER, 3000000, 100000);
    return s_may_decide (plan);
}

/*  Owners miss many conditional writes, and one after another loses its disk or gets an old one. */
static bool s_lost_ballots (scenario_t *plan)
{
    if (plan->settings.n != 3 || plan->first_count < 3 || plan->first_count > 4 || plan->purges ||
        plan->founds_alone || plan->lasting || plan->on[FAULT_CLONE] || !s_draw_clients (plan, 16))
        return false;
    scenario_add (plan, &lock_clients_workload);
    s_vary_ballots (plan);
    plan->reckless = false;
    plan->settings.hints_bytes = 1;
    plan->settings.repair_s = 30;
    scenario_pace (plan);
    scenario_spare_nodes (plan, FAULT_COUNT);
    scenario_set_fault (plan, FAULT_CUT_OFF, 700000, 1500000);
    scenario_set_fault (plan, plan->seed % 3 ? FAULT_WIPE : FAULT_RESTORE, 1000000, 50000);
    plan->unnoticed = plan->seed % 6 == 3;
    return true;
}

/*  Conditional writes run in two or three regions. Most plans cut them off in turn, and change the
 *  voters before hints or anti-entropy have mended that. Few of those stop nodes too, because a
 *  change needs all owners. */
static bool s_voters (scenario_t *plan)
{
    static const plot_t plots[] = {PLOT_FAULTS, PLOT_FAULTS, PLOT_RESIZE, PLOT_RESIZE,
                                   PLOT_RESIZE, PLOT_LOSS,   PLOT_CUTS};
    plot_t plot = plots[plan->seed / 3 % (sizeof plots / sizeof plots[0])];
    if (!s_draw_clients (plan, 16))
        return false;
    resize_scenarios_regions (plan, plot);
    scenario_add (plan, &lock_clients_workload);
    s_vary_ballots (plan);
    if (plot == PLOT_CUTS) /* Decisions wait for the link beside the other requests. */
        plan->settings.in_flight_count = 4096;
    if (plot < PLOT_LOSS && !plan->purges) {
        scenario_set_option (plan, &region_operator_workload, REGIONS_SEESAW, true);
        plan->settings.hints_bytes = 1;
        plan->settings.repair_s = 30;
        plan->mean_think_us += plan->rest_us / 16;
        if (plan->seed / 32 % 4 > 0)
            scenario_spare_nodes (plan, FAULT_WIPE);
        plan->on[FAULT_PARTITION] = true;
    }
    return (plan->regions_count == 3 && plot != PLOT_FAULTS) || plan->seed % 2 == 0;
}

/* ---- the table ---- */

/*  The kept seeds of `conditional`, `deltas` and `redis` depend on these weights. */
static const story_t s_stories[] = {
    {"plain", 6, s_plain},
    {"bridged", 1, directed_bridged},
    {"secret", 1, secret_operator_direct},
    {"deltas", 1, s_deltas},
    {"kept", 0, s_kept},
    {"users", 1, user_operator_direct},
    {"conditional", 2, s_conditional},
    {"voters", 1, s_voters},
    {"lost-ballots", 1, s_lost_ballots},
    {"leases", 0, s_leases},
    {"short-path", 0, s_short_path},
    {"older-copy", 1, s_older_copy},
    {"retreat", 1, s_retreat},
    {"wrong-folders", 1, wrong_folders_direct},
    {"purges", 1, s_purges},
    {"short-lived", 1, s_short_lived},
    {"members", 2, s_members},
    {"large", 1, directed_large},
    {"homecoming", 1, directed_homecoming},
    {"split-brain", 1, split_brain_direct},
    {"duplicate-name", 1, duplicate_name_direct},
    {"double-removal", 1, double_removal_direct},
    {"lost-giver", 1, directed_lost_giver},
    {"sluggish", 1, directed_sluggish},
    {"burst", 0, burst_direct},
    {"redis-burst", 0, redis_burst_direct},
    {"scarcity", 0, scarcity_direct},
    {"neighbours", 0, neighbours_direct},
    {"turns", 0, turn_clients_direct},
    {"salvage", 2, directed_salvage},
    {"fields", 1, directed_fields},
    {"expiry", 1, directed_expiry},
    {"counts", 2, directed_counts},
    {"blackout", 1, directed_blackout},
    {"shop", 3, directed_shop},
    {"blind", 1, s_blind},
    {"folds", 1, directed_folds},
    {"replicas", 3, s_replicas},
    {"regions", 3, s_regions},
    {"region-resize", 2, s_region_resize},
    {"region-loss", 2, s_region_loss},
    {"region-cuts", 1, s_region_cuts},
    {"region-replace", 1, s_region_replace},
    {"region-backlog", 1, s_region_backlog},
    {"congestion", 2, s_congestion},
    {"mix", 5, s_mix},
    {"redis", 1, s_redis},
    {"purge-absent", 0, purge_scenes_absent},
    {"purge-hint", 0, purge_scenes_hint},
    {"purge-late-hint", 0, purge_scenes_late_hint},
    {"purge-late-owner", 0, purge_scenes_late_owner},
    {"purge-jump", 0, purge_scenes_jump},
    {"purge-lost-log", 0, purge_scenes_lost_log},
    {"purge-import", 0, purge_scenes_import},
    {"purge-older-copy", 0, purge_scenes_older_copy},
    {"purge-snapshot", 0, purge_scenes_snapshot},
    {"folder-reverted", 0, folder_scenes_reverted},
    {"folder-last-copy", 0, folder_scenes_last_copy},
    {"folder-fallbacks", 0, folder_scenes_fallbacks},
    {"purge-renewal", 0, purge_scenes_renewal},
    {"purge-fast-clock", 0, purge_scenes_fast_clock},
    {"purge-proposal", 0, purge_scenes_proposal},
    {"purge-reused-id", 0, purge_scenes_reused_id},
    {"purge-old-mark", 0, purge_scenes_old_mark},
    {"purge-revision", 0, purge_scenes_revision},
    {"vote-put", 0, vote_scenes_put},
    {"vote-tags", 0, vote_scenes_tags},
    {"vote-power", 0, vote_scenes_power},
    {"vote-hand-over", 0, vote_scenes_hand_over},
    {"vote-lost-voter", 0, vote_scenes_lost_voter},
    {"vote-lost-hand-over", 0, vote_scenes_lost_hand_over},
    {"vote-first-slot", 0, vote_scenes_first_slot},
    {"vote-bystander", 0, vote_scenes_bystander},
    {"ballot-lost-promise", 0, ballot_scenes_lost_promise},
    {"ballot-late-promise", 0, ballot_scenes_late_promise},
    {"ballot-digest", 0, ballot_scenes_digest},
    {"ballot-patch", 0, ballot_scenes_patch},
    {"claims-cut", 0, redis_claims_cut},
    {"claims-regions", 0, redis_claims_regions},
    {"ballot-loser", 0, ballot_scenes_loser},
    {"ballot-no-commit", 0, ballot_scenes_no_commit},
    {"ballot-one-commit", 0, ballot_scenes_one_commit},
    {"ballot-lost-commit", 0, ballot_scenes_lost_commit},
    {"ballot-same-context", 0, ballot_scenes_same_context},
    {"ballot-renewal", 0, ballot_scenes_renewal},
    {"ballot-unread", 0, ballot_scenes_unread},
    {"short-stale-peer", 0, short_scenes_stale_peer},
    {"short-open-proposal", 0, short_scenes_open_proposal},
    {"short-higher-promise", 0, short_scenes_higher_promise},
    {"short-late-home", 0, short_scenes_late_home},
    {"short-overtaken", 0, short_scenes_overtaken},
    {"short-one-peer", 0, short_scenes_one_peer},
    {"short-home-power", 0, short_scenes_home_power},
    {"short-peer-power", 0, short_scenes_peer_power},
    {"tidy-late-frame", 0, tidy_scenes_late_frame},
    {"tidy-proposal", 0, tidy_scenes_proposal},
    {"tidy-expired", 0, tidy_scenes_expired},
    {"tidy-missed-delete", 0, tidy_scenes_missed_delete},
    {"tidy-fast-clocks", 0, tidy_scenes_fast_clocks},
    {"tidy-since", 0, tidy_scenes_since},
    {"purge-backlog", 0, purge_backlog_direct},
    {"twin-hint", 0, twin_scenes_hint},
    {"twin-fields", 0, twin_scenes_fields},
    {"twin-late-try", 0, twin_scenes_late_try},
    {"count-purged", 0, count_scenes_purged},
    {"count-narrow", 0, count_scenes_narrow},
    {"count-import", 0, count_scenes_import},
    {"count-overruled", 0, count_scenes_overruled},
    {"count-outlived", 0, count_scenes_outlived},
    {"count-folded", 0, count_scenes_folded},
    {"read-kept", 0, read_scenes_kept},
    {"read-floor", 0, read_scenes_floor},
    {"twin-latest", 0, twin_scenes_latest},
    {"twin-once", 0, twin_scenes_once},
    {"count-tie", 0, count_scenes_tie},
    {"count-homes", 0, count_scenes_homes},
    {"read-hinted", 0, read_scenes_hinted},
    {"listing-behind", 0, listing_scene_direct},
    {"expiry-carried", 0, expiry_scenes_carried},
    {"expiry-ahead", 0, expiry_scenes_ahead},
    {"count-twin", 0, count_scenes_twin},
    {"last-owner", 0, last_owner_direct},
    {"return-owners", 0, return_scenes_owners},
    {"return-site", 0, return_scenes_site},
    {"return-delivery", 0, return_scenes_delivery},
    {"one-by-one", 0, one_by_one_direct},
    {"busy-readers", 0, busy_key_readers},
    {"busy-ranking", 0, busy_key_ranking},
    {"busy-rename", 0, busy_key_rename},
    {"deadline-slow", 0, deadline_scenes_slow},
    {"deadline-failing", 0, deadline_scenes_failing},
    {"deadline-sick", 0, deadline_scenes_sick},
    {"deadline-until", 0, deadline_scenes_until},
    {"deadline-abandoned", 0, deadline_scenes_abandoned},
    {"deadline-uploads", 0, deadline_scenes_uploads},
    {"http-logout", 0, logout_scene_plan},
    {"lazy-sessions", 0, lazy_sessions_direct},
    {"careless-pages", 0, lazy_sessions_direct_pages},
    {"waiting-sessions", 0, waiting_sessions_direct},
    {"machines", 0, machine_story_direct},
    {"shards", 0, machine_story_direct_shards},
    {"slow-node", 0, slow_scene_direct},
    {"two-clusters", 0, two_clusters_direct},
    {"create", 0, two_clusters_direct_create},
    {"any-order", 0, any_order_direct},
    {"purge-two-copies", 0, purge_scenes_two_copies},
    {"purge-sooner", 0, purge_scenes_sooner},
    {"unseen-presumed", 0, unseen_scenes_presumed},
    {"unseen-resent", 0, unseen_scenes_resent},
    {"unseen-record", 0, unseen_scenes_record},
    {"unseen-chain", 0, unseen_scenes_chain},
};

const story_t *stories_at (size_t index)
{
    return index < sizeof s_stories / sizeof s_stories[0] ? &s_stories[index] : NULL;
}

const story_t *stories_find (const char *name)
{
    for (size_t i = 0; stories_at (i); i++)
        if (strcmp (s_stories[i].name, name) == 0)
            return &s_stories[i];
    return NULL;
}

const story_t *stories_of_overload (size_t index)
{
    static const char *const names[] = {"burst",      "redis-burst",  "scarcity",
                                        "neighbours", "busy-readers", "waiting-sessions"};
    return index < sizeof names / sizeof *names ? stories_find (names[index]) : NULL;
}

static unsigned s_seeds (size_t index, bool hosts)
{
    unsigned weight = s_stories[index].weight;
    return hosts ? weight : weight > 0 ? 2 * weight : 1;
}

/*  Returns the sum of s_seeds or the next prime, so each story meets each trait of scenario.c. */
static unsigned s_period (bool hosts)
{
    unsigned period = 0;
    for (size_t i = 0; stories_at (i); i++)
        period += s_seeds (i, hosts);
    for (unsigned divisor = 2; divisor < period; divisor++)
        if (period % divisor == 0)
            period++, divisor = 1;
    return period;
}

/*  The first story also gets the places that are left over. */
static const story_t *s_choose (uint64_t seed, bool hosts)
{
    uint64_t place = seed % s_period (hosts) * STRIDE % s_period (hosts);
    for (size_t i = 0; stories_at (i); place -= s_seeds (i++, hosts))
        if (place < s_seeds (i, hosts))
            return &s_stories[i];
    return s_stories;
}

const story_t *stories_of_seed (uint64_t seed)
{
    return s_choose (seed, false);
}

void stories_draw (const story_t *story, uint64_t seed, uint32_t ops_count, scenario_t *plan)
{
    rng_t others;
    rng_seed (&others, seed ^ 0x73746f7279);
    scenario_draw (plan, seed, ops_count);
    while (!story->direct (plan))
        scenario_draw (plan, rng_next (&others), ops_count);
}

bool stories_redis_is_due (uint64_t seed)
{
    rng_t rng; /* Stories choose their variants by the seed's remainders, so this does not. */
    rng_seed (&rng, seed ^ 0x7479706573);
    return rng_below (&rng, 4) > 0;
}

/*  Returns true if the cluster may end without a majority of n. A write that was being decided then
 *  stays open, and its key is never purged. */
static bool s_may_lack_majority (const scenario_t *plan)
{
    uint32_t needed = plan->settings.n / 2u + 1;
    for (size_t i = 0; i < plan->reconfigs_count; i++)
        needed +=
            plan->reconfigs[i].kind == RECONFIG_LEAVE || plan->reconfigs[i].kind == RECONFIG_REMOVE;
    return plan->first_count - plan->shards_count < needed;
}

void stories_add_redis (const story_t *story, scenario_t *plan)
{
    if (story->weight == 0 || scenario_has (plan, &redis_clients_workload) ||
        !s_may_serve_redis (plan) || (plan->purges && s_may_lack_majority (plan)))
        return;
    scenario_add (plan, &redis_clients_workload);
    scenario_set_option (plan, &redis_clients_workload, REDIS_ALL_TYPES, true);
    if (plan->plot >= PLOT_CUTS) /* As in s_redis. Clients that hang up leave further requests. */
        plan->settings.in_flight_count += 16 * REDIS_CLIENTS_COUNT;
}
