/*  scarcity.c - see scarcity.h. */
#include "scarcity.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "burst.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "simulator/checkers/replies.h"
#include "simulator/names.h"
#include "simulator/settle.h"
#include "simulator/workload.h"
#include "tests/sim/gateways/gateways.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t SECOND_US = 1'000'000;
#define GATEWAYS_COUNT 3u
constexpr uint64_t RECORD_BYTES = 150; /* that a write needs beside its value */
/* A link takes at least this much a second for each member. Gossip and pings grow with the members,
 * while each one's share of the writes shrinks, so they would leave no room for small values. */
constexpr uint64_t MEMBER_LINK_BYTES = 3'000;
constexpr uint64_t PATIENCE_US = 4 * SECOND_US;
constexpr uint64_t HALF_US = 5 * SECOND_US; /* of the burst */
#define BUSY_PERCENT 80u /* of its time, in which the short resource can do useful work */
#define TIMES 3u
#define GOODPUT_PERCENT 70u
#define LIGHT_PERCENT 30u

typedef enum { WAY_NATIVE, WAY_HTTP, WAY_REDIS, WAYS_COUNT } way_t;
typedef enum { SHORT_CPU, SHORT_DISK, SHORT_LINK, SHORT_UPLINK, SHORTS_COUNT } short_t;

static const char *const s_ways[] = {"natively", "by HTTP", "by Redis"};
static const char *const s_resources[] = {"cpu", "disk", "link", "uplink"};

/*  The short resource takes `rate` such values a second. With fewer, a lone write would need most
 *  of its time-out, and leave no room for any queue. */
static const struct {
    uint32_t bytes, rate, workers;
} s_sizes[] = {{100, 200, 24}, {10000, 100, 16}, {100000, 20, 6}, {1000000, 20, 6}};

typedef struct {
    rng_t rng;
    way_t way;
    short_t resource;
    size_t size; /* an index of s_sizes */
    bool pool;
    bytes_t value;
    /* When each write was sent. A write's number is also its key and its client. */
    uint64_t *sent_us;
    uint32_t sent, open;
    uint32_t workers; /* A write follows each success while fewer are open. */
    bool patient;     /* Native writes have the longest time-out. */
    uint32_t first;   /* The replies to writes from this number on are counted. */
    uint32_t served, failed;
    uint64_t waited_us; /* the time that the served writes have waited, in all */
} scarcity_t;

static const workload_t s_workload;

static scarcity_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

bool scarcity_plan (scenario_t *plan)
{
    if (plan->settings.policy != POLICY_SIBLINGS || plan->purges ||
        plan->settings.durability != DURABILITY_BATCH || !burst_plan (plan))
        return false;
    plan->service_us = 0;
    /* With uneven shares, a short run overrates the capacity: the busiest node falls behind. */
    plan->settings.partitions = 64;
    plan->zones_count = 1;
    plan->settings.value_bytes = 1u << 20;
    return true;
}

/* ---- the clients ---- */

static void s_send (sim_t *sim)
{
    scarcity_t *self = s_self (sim);
    char name[32];
    uint32_t number = self->sent++;
    self->sent_us = memory_grow (self->sent_us, number, sizeof *self->sent_us);
    self->sent_us[number] = sim->now_us;
    self->open++;
    bytes_t key = names_burst (number, name, sizeof name);
    if (self->way != WAY_NATIVE) {
        const bytes_t words[] = {bytes_text (self->way == WAY_HTTP ? "HTTP" : "SET"), key,
                                 self->value};
        gateways_send_words (sim, (uint32_t) rng_below (&self->rng, GATEWAYS_COUNT), number, words,
                             3);
        return;
    }
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("put"));
    GIVE (request, &request, key, key);
    GIVE (request, &request, value, bytes_lend (self->value));
    if (self->patient)
        GIVE (request, &request, timeout, LIMIT_TIMEOUT_MS);
    burst_send (sim, &request, number, rng_below (&self->rng, sim->plan.nodes_count));
}

static void s_take (sim_t *sim, uint32_t number, bool served)
{
    scarcity_t *self = s_self (sim);
    uint64_t waited_us = sim->now_us - self->sent_us[number];
    served = served && waited_us < PATIENCE_US;
    self->open--;
    if (number >= self->first) {
        ++*(served ? &self->served : &self->failed);
        self->waited_us += served ? waited_us : 0;
    }
    if (served && self->open < self->workers)
        s_send (sim);
}

static void s_answer (sim_t *sim, bytes_t connection, bytes_t frame)
{
    if (s_self (sim) != NULL)
        s_take (sim, (uint32_t) bytes_read_number (connection.data, connection.size),
                replies_status (frame) == STATUS_OK);
}

static void s_listen (sim_t *sim, const gateway_news_t *news)
{
    if (news->merged || news->catching_up)
        sim_fail (sim, "needless-merge", "with all nodes up, the command of client %u has merged",
                  news->client);
    if (news->ends)
        s_take (sim, news->client, news->reply.data[0] != '-');
}

static void s_count_from (scarcity_t *self, uint32_t first)
{
    self->first = first;
    self->served = self->failed = 0;
    self->waited_us = 0;
}

/*  Sends `rate` writes a second for this long. In a pool, only idle workers send them. */
static void s_offer (sim_t *sim, uint64_t rate, uint64_t length_us)
{
    scarcity_t *self = s_self (sim);
    assert (rate > 0);
    for (uint64_t end_us = sim->now_us + length_us; sim->now_us < end_us && !sim->failed;) {
        if (self->workers == 0 || self->open < self->workers)
            s_send (sim);
        sim_pass (sim, sim->now_us + scenario_wait (&self->rng, SECOND_US / rate), false);
    }
}

static void s_await_replies (sim_t *sim)
{
    scarcity_t *self = s_self (sim);
    self->workers = 0;
    for (unsigned i = 0; i < 600 && self->open > 0; i++)
        sim_pass (sim, sim->now_us + SECOND_US / 10, false);
    if (self->open > 0)
        sim_fail (sim, "answered", "%u writes get no reply", self->open);
}

/* ---- the acts ---- */

/*  Returns the part of `bytes` that falls to the member with most slots. No node has two slots of a
 *  partition, so one with few shards beside larger ones has more than an even part in each. */
static uint32_t s_largest_share (const sim_t *sim, uint32_t bytes)
{
    const scenario_t *plan = &sim->plan;
    if (!plan->sharded)
        return bytes / plan->nodes_count;
    uint64_t slots = (uint64_t) plan->settings.partitions * plan->settings.n, max = 0;
    for (size_t i = 0; i < plan->nodes_count; i++) {
        uint64_t owned = 0;
        for (size_t k = 0; k < slots; k++)
            owned += sim->observed.now[k].owner == sim->observed.nodes[i];
        max = MAX_OF (owned, max);
    }
    assert (max > 0);
    return (uint32_t) (bytes * max / slots);
}

/*  Makes the resource short. Each write goes to three replicas, and two of them by a link. */
static void s_limit (sim_t *sim)
{
    const scarcity_t *self = s_self (sim);
    scenario_t *plan = &sim->plan;
    uint32_t bytes =
        (s_sizes[self->size].bytes + (uint32_t) RECORD_BYTES) * s_sizes[self->size].rate;
    uint32_t share = s_largest_share (sim, bytes);
    if (self->resource == SHORT_CPU) {
        plan->cpu_bytes = 3 * share;
        plan->service_us = 300;
    } else if (self->resource == SHORT_DISK)
        plan->disk_bytes = 3 * share;
    else if (self->resource == SHORT_UPLINK)
        plan->uplink_bytes = bytes / GATEWAYS_COUNT;
    else {
        plan->on[FAULT_SLOW_LINK] = true;
        plan->link_bytes = MAX_OF (3 * share, (uint32_t) (plan->nodes_count * MEMBER_LINK_BYTES));
        plan->queue_bytes = LIMIT_PEER_BYTES;
    }
}

/*  Returns the writes a second. */
static uint32_t s_measure_capacity (sim_t *sim)
{
    scarcity_t *self = s_self (sim);
    self->patient = true;
    self->workers = s_sizes[self->size].workers;
    s_offer (sim, self->workers * UINT64_C (4), SECOND_US);
    s_count_from (self, 0);
    s_offer (sim, self->workers, 2 * SECOND_US);
    uint32_t capacity = self->served / 2;
    s_await_replies (sim);
    self->patient = false;
    /* Of a large write, the value is nearly all. So waste cannot lower the measure by much. */
    uint32_t min = self->size > 0 ? s_sizes[self->size].rate * BUSY_PERCENT / 100 : 0;
    return MAX_OF (capacity, min);
}

static void s_check_status (sim_t *sim)
{
    const scarcity_t *self = s_self (sim);
    const char *name = s_resources[self->resource];
    status_reply_t status = {0};
    size_t named = 0, right = 0;
    settle_status (sim, &sim->nodes[0], &status);
    for (size_t i = 0; i < status.members.count; i++) {
        const member_status_t *member = &status.members.items[i];
        named += member->overload.size > 0;
        right += bytes_equal (member->link_bound ? bytes_text ("link") : member->overload,
                              bytes_text (name));
    }
    codec_clear (&status_reply_schema, &status);
    if (named > 0 ? 2 * right <= named : self->way == WAY_NATIVE)
        sim_fail (sim, "names-shortage", "%zu nodes name a short resource, and %zu of them the %s",
                  named, right, name);
}

/*  Returns the writes a second that were served in its second half. */
static uint32_t s_play_burst (sim_t *sim, uint32_t capacity)
{
    scarcity_t *self = s_self (sim);
    self->workers = self->pool ? TIMES * capacity : 0;
    s_offer (sim, (uint64_t) TIMES * capacity, HALF_US);
    s_count_from (self, 0);
    s_offer (sim, (uint64_t) TIMES * capacity, HALF_US);
    self->workers = 0;
    uint64_t percent = 100 * SECOND_US * self->served / HALF_US / capacity;
    trace_say (&sim->trace, sim->now_us, "burst: %u %% of %u a second are completed, in %u ms each",
               (unsigned) percent, capacity,
               (unsigned) (self->waited_us / 1000 / (self->served + 1)));
    sim_measure (sim, "goodput", checker_class_grade_rate (percent, GOODPUT_PERCENT),
                 "under %u times its capacity, the cluster completes %u %% of it", TIMES,
                 (unsigned) percent);
    return (uint32_t) (SECOND_US * self->served / HALF_US);
}

static uint32_t s_load_lightly (sim_t *sim, uint32_t rate)
{
    scarcity_t *self = s_self (sim);
    s_count_from (self, self->sent);
    s_offer (sim, rate, 2 * SECOND_US);
    s_await_replies (sim);
    return self->failed;
}

static void s_play_recovery (sim_t *sim, uint32_t light, uint64_t ended_us)
{
    if (sim->now_us < ended_us + 5 * SECOND_US)
        s_offer (sim, light, ended_us + 5 * SECOND_US - sim->now_us);
    burst_check_recovery (sim, "writes of a light load", s_load_lightly, light);
}

/*  A node that no quorum has waited for may have a flush of many seconds left. */
static void s_await_flushes (sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (unsigned k = 0; k < 600 && sim->nodes[i].flushing && !sim->failed; k++)
            sim_pass (sim, sim->now_us + SECOND_US / 10, false);
}

static void s_draw (sim_t *sim, scarcity_t *self)
{
    rng_seed (&self->rng, sim->plan.seed ^ 0x736361726365);
    self->way = (way_t) rng_below (&self->rng, WAYS_COUNT);
    self->resource = (short_t) rng_below (&self->rng, SHORTS_COUNT - (self->way == WAY_NATIVE));
    self->size = rng_below (&self->rng, sizeof s_sizes / sizeof *s_sizes);
    self->pool = rng_below (&self->rng, 3) == 0;
    uint32_t bytes = s_sizes[self->size].bytes;
    self->value = bytes_view (memset (memory_new (bytes, 1), 'v', bytes), bytes);
    trace_say (&sim->trace, sim->now_us, "burst: %s writes %u bytes %s, and the %s is short",
               self->pool ? "a pool" : "an open loop", bytes, s_ways[self->way],
               s_resources[self->resource]);
}

static void s_play (sim_t *sim)
{
    scarcity_t *self = workload_open (sim, &s_workload, sizeof *self);
    s_draw (sim, self);
    if (self->way != WAY_NATIVE)
        gateways_start (sim, GATEWAYS_COUNT, "", s_listen);
    sim_pass (sim, sim->now_us + SECOND_US, false);
    s_limit (sim);
    uint32_t capacity = s_measure_capacity (sim);
    if (capacity * LIGHT_PERCENT < 100)
        sim_fail (sim, "reached", "the cluster serves only %u patient writes a second", capacity);
    else {
        uint32_t served = s_play_burst (sim, capacity);
        if (served > TIMES * capacity) { /* The measure was too low, so that was no overload. */
            capacity = served;
            s_play_burst (sim, capacity);
        }
        uint64_t ended_us = sim->now_us;
        s_check_status (sim);
        s_play_recovery (sim, capacity * LIGHT_PERCENT / 100, ended_us);
    }
    s_await_flushes (sim);
    gateways_stop (sim);
    free ((void *) self->value.data);
    free (self->sent_us);
    workload_close (sim, &s_workload);
    settle_await_peace (sim);
}

static const workload_t s_workload = {
    .name = "scarcity",
    .at_rest = s_play,
    .owns_connection = burst_has,
    .answer = s_answer,
};

bool scarcity_direct (scenario_t *plan)
{
    if (!scarcity_plan (plan))
        return false;
    scenario_add (plan, &s_workload);
    return true;
}
