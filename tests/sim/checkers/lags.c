/*  lags.c - see lags.h. */
#include "lags.h"

#include "counts.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/checkers/hooks.h"
#include "simulator/checkers/inventory.h"
#include "simulator/checkers/ttl.h"

/* A node's actors need this long to pass the news on. */
constexpr uint64_t SILENCE_SLACK_US = 500'000;

/*  The replies to one `status` command claim that a region does not lag. */
typedef struct {
    uint8_t remote;    /* the region that is said not to lag */
    unsigned sources;  /* the regions whose writes it is said to have, as bits */
    bool all;          /* All members of the cluster have made the claim. */
    uint64_t since_us; /* when the members were asked */
} claim_of_lag_t;

typedef struct {
    uint64_t level_us[SIM_NODES];       /* when each node was last asked, and reported no lag */
    uint32_t followers[LIMIT_REGIONS];  /* the nodes that knew of each region's replicas, as bits */
    uint64_t crossed_us[LIMIT_REGIONS]; /* when all nodes of each region at once had no lag */
    uint64_t even_us;                   /* when all members at once last had no lag */
} lags_t;

static const hooks_t s_hooks;

static lags_t *s_self (const sim_t *sim)
{
    return hooks_state (sim, &s_hooks);
}

/*  Returns true if the node is a member that runs, or may run again. */
static bool s_lives (const node_t *node)
{
    return node->standing == STANDING_IN || node->standing == STANDING_LEAVING;
}

static uint32_t s_living (const sim_t *sim, unsigned regions)
{
    uint32_t nodes = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (s_lives (&sim->nodes[i]) && (regions >> sim->nodes[i].region & 1))
            nodes |= 1u << i;
    return nodes;
}

/*  Reports that the region lacks a write. `lost` is true if a disk with that write was lost. */
static void s_report (sim_t *sim, const claim_of_lag_t *claim, locality_t scope, bool lost,
                      const char *what, uint32_t number, uint32_t key)
{
    if (!(claim->sources >> scope.region & 1) || ((lost || scope.abroad) && !claim->all))
        return; /* A member of another region may report this lag. */
    sim_fail (sim, "lag", "no member%s reports a lag, and %s lacks %s %u of key-%u from %s",
              claim->all ? "" : " of its region", sim->nodes[claim->remote].settings.region, what,
              number, key, sim->nodes[scope.region].settings.region);
}

/*  Returns true if the write has taken effect in `anywhere`, but not in `there`. */
static bool s_is_missing (const sim_t *sim, uint32_t index, const inventory_t *there,
                          const inventory_t *anywhere)
{
    const history_t *history = &sim->history;
    const past_write_t *change = &history->changes[index];
    for (uint32_t i = 0; !change->forfeit && i < history->changes_count; i++)
        if (set_has (change->shown, i) && set_has (there->puts, i) &&
            !set_has (anywhere->puts, i) && !history->changes[i].doubled)
            return true;
    return set_has (anywhere->puts, index) && !exemptions_of_replaced (sim, index) &&
           !set_has (there->puts, index) && !ttl_is_gone (sim, change);
}

static void s_check (sim_t *sim, const claim_of_lag_t *claim)
{
    inventory_t *there = inventory_merged (sim, s_living (sim, 1u << claim->remote));
    inventory_t *anywhere = inventory_merged (sim, s_living (sim, ~0u));
    history_touch (&sim->history);
    for (uint32_t i = 0; i < sim->history.changes_count; i++) {
        const past_write_t *change = &sim->history.changes[i];
        if (change->acked_us > 0 && change->acked_us < claim->since_us &&
            s_is_missing (sim, i, there, anywhere))
            s_report (sim, claim, change->scope, change->lost > 0, "change", i, change->key);
    }
    for (uint32_t i = 0; i < counts_adds (sim); i++) {
        const added_once_t *increment = &counts_history (sim)->adds[i];
        uint64_t missing = anywhere->adds[increment->key] & ~there->adds[increment->key];
        if (increment->acked_us > 0 && increment->acked_us < claim->since_us &&
            (missing >> 2 * increment->place & 3))
            s_report (sim, claim, increment->scope, increment->lost > 0, "add", i, increment->key);
    }
    inventory_destroy (&there);
    inventory_destroy (&anywhere);
}

/*  `cartwheel status` shows the lag only of a region with replicas and members. */
static bool s_can_lag (const region_status_t *region)
{
    return region->n > 0 && region->nodes > 0;
}

static bool s_follows (const sim_t *sim, const status_reply_t *status, uint8_t region)
{
    for (size_t i = 0; i < status->regions.count; i++) {
        const region_status_t *item = &status->regions.items[i];
        if (bytes_equal (item->name, bytes_text (sim->nodes[region].settings.region)))
            return s_can_lag (item) && s_living (sim, 1u << region) != 0;
    }
    return false;
}

/*  Returns true if each member in the regions has answered the command without a lag. */
static bool s_are_level (const sim_t *sim, unsigned regions, uint64_t sent_us)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        const node_t *node = &sim->nodes[i];
        if ((regions >> node->region & 1) && (s_lives (node) || node->standing == STANDING_DEAD) &&
            s_self (sim)->level_us[i] != sent_us)
            return false;
    }
    return true;
}

/*  Returns true if each member in the regions knows that `remote` has replicas. Otherwise the lag
 *  of `remote` is unknown. */
static bool s_all_follow (const sim_t *sim, unsigned regions, uint8_t remote)
{
    return (s_living (sim, regions) & ~s_self (sim)->followers[remote]) == 0;
}

static void s_check_silence (sim_t *sim, size_t node, uint64_t asked_us,
                             const region_status_t *region)
{
    uint64_t heard_us = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (bytes_equal (region->name, bytes_text (sim->nodes[i].settings.region)) &&
            sim->links[i][node].last_us > heard_us)
            heard_us = sim->links[i][node].last_us;
    if (region->reachable == 0 && heard_us + region->silent * 1000 + SILENCE_SLACK_US < asked_us)
        sim_fail (sim, "silence", "node%zu reports a silence of %.1f s, which has lasted %.1f s",
                  node + 1, (double) region->silent / 1e3, (double) (asked_us - heard_us) / 1e6);
}

/*  Requests for `status` that were sent at one time are one command. */
static void s_status_read (sim_t *sim, const call_t *attempt, const status_reply_t *status)
{
    size_t node = attempt->node; /* This node may have forwarded the request. */
    for (size_t i = 0; sim->plan.plot == PLOT_CUTS && i < sim->plan.nodes_count; i++)
        if (bytes_equal (status->node, bytes_text (sim->nodes[i].settings.name)))
            node = i;
    uint8_t region = sim->nodes[node].region;
    if (sim->regions.begun_us == 0 || status->regions.count == 0)
        return;
    for (size_t i = 0; sim->plan.plot == PLOT_CUTS && i < status->regions.count; i++)
        s_check_silence (sim, node, attempt->sent_us, &status->regions.items[i]);
    for (size_t i = 0; i < status->regions.count; i++)
        if (status->regions.items[i].lag > 0 && s_can_lag (&status->regions.items[i]))
            return;
    s_self (sim)->level_us[node] = attempt->sent_us;
    for (uint8_t remote = 0; remote < sim->plan.regions_count; remote++) {
        s_self (sim)->followers[remote] &= ~(1u << node);
        s_self (sim)->followers[remote] |= (uint32_t) s_follows (sim, status, remote) << node;
    }
    if (!s_are_level (sim, 1u << region, attempt->sent_us))
        return;
    claim_of_lag_t claim = {.since_us = attempt->sent_us};
    /* The lag is unknown while the reply lists a member that has not answered. */
    claim.all = s_are_level (sim, ~0u, attempt->sent_us) &&
                status->members.count <= (size_t) __builtin_popcount (s_living (sim, ~0u));
    claim.sources = claim.all ? ~0u : 1u << region;
    s_self (sim)->crossed_us[region] = attempt->sent_us;
    trace_say (&sim->trace, sim->now_us, "no member%s reports a lag",
               claim.all ? "" : " of its region");
    if (claim.all)
        s_self (sim)->even_us = attempt->sent_us;
    for (; claim.remote < sim->plan.regions_count; claim.remote++)
        if ((claim.all || claim.remote != region) && s_follows (sim, status, claim.remote) &&
            !exemptions_apply (sim, EXEMPT_UNKNOWN_LAG,
                               !s_all_follow (sim, claim.sources, claim.remote)))
            s_check (sim, &claim);
}

bool lags_are_open (const sim_t *sim)
{
    bool open = sim->regions.written_us > s_self (sim)->even_us;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        open |= sim->nodes[i].lost_us > s_self (sim)->even_us;
    return open;
}

uint64_t lags_crossed_us (const sim_t *sim, uint8_t region)
{
    return s_self (sim)->crossed_us[region];
}

static const hooks_t s_hooks = {.status_read = s_status_read};

void lags_begin (sim_t *sim)
{
    hooks_add (sim, &s_hooks, sizeof (lags_t));
}
