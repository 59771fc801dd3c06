/*  neighbours.c - see neighbours.h. */
#include "neighbours.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "scarcity.h"
#include "simulator/settle.h"
#include "simulator/workload.h"
#include "tests/sim/gateways/gateways.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t SECOND_US = 1'000'000;
#define PAGES_COUNT 200u
#define WORKERS_COUNT 6u
constexpr uint64_t VALUE_MAX_BYTES = 50'000;
constexpr uint64_t SMALL_BYTES = 100;
#define LINK_RATE 25u /* values a second */
#define TIMES 4u
#define SHOP_SHARE 5u
constexpr uint64_t WARM_S = 3;
constexpr uint64_t WATCH_S = 8;
#define SERVED_PERCENT 95u
#define GOODPUT_PERCENT 70u

enum { SHARED, OTHER, GATEWAYS_COUNT };

typedef struct {
    const char *name;
    uint32_t bytes; /* the size of a value, or 0 if the CPU is short, and not a link */
    bool writes;
} greed_t;

static const greed_t s_greeds[] = {
    {"reads large values", .bytes = VALUE_MAX_BYTES},
    {"reads values of 10 KB", .bytes = 10000},
    {"reads small values", .bytes = 0},
    {"writes small values", 3000, .writes = true},
    {"writes large values", VALUE_MAX_BYTES, .writes = true},
};

typedef struct {
    uint64_t sent_us;
    bool shop;
} visit_t;

typedef struct {
    rng_t rng;
    const greed_t *greed;
    bool http;
    bool measures;   /* A request follows each reply. */
    visit_t *visits; /* the requests, by their numbers */
    uint32_t sent, open, served;
    uint32_t first; /* The shop's requests count from this number on. */
    uint32_t shop_ended, shop_served;
    uint8_t value[VALUE_MAX_BYTES];
} neighbours_t;

static const workload_t s_workload;

static neighbours_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

static bool s_reads_pages (const neighbours_t *self)
{
    return self->greed->bytes > 0 && !self->greed->writes;
}

/* ---- the clients ---- */

/*  Writes so many bytes, or reads if that is 0. */
static void s_send (sim_t *sim, uint32_t gateway, bool shop, uint32_t key, uint32_t bytes)
{
    neighbours_t *self = s_self (sim);
    char name[32];
    uint32_t number = self->sent++;
    self->visits = memory_grow (self->visits, number, sizeof *self->visits);
    self->visits[number] = (visit_t){sim->now_us, shop};
    self->open++;
    snprintf (name, sizeof name, "burst-%s-%u", shop ? "cart" : "page", key);
    const char *verb = bytes > 0 ? "SET" : "GET";
    const bytes_t words[] = {bytes_text (self->http ? "HTTP" : verb), bytes_text (name),
                             bytes_view (self->value, bytes)};
    uint32_t token = shop || s_reads_pages (self) ? 0 : 1 + number % (GATEWAY_TOKENS_COUNT - 1);
    gateways_send_words (sim, gateway, number * GATEWAY_TOKENS_COUNT + token, words,
                         bytes > 0 ? 3 : 2);
}

static void s_visit (sim_t *sim, uint32_t gateway, bool shop)
{
    neighbours_t *self = s_self (sim);
    if (!s_reads_pages (self))
        s_send (sim, gateway, shop, self->sent, self->greed->bytes);
    else if (shop)
        s_send (sim, gateway, true, self->sent, self->sent % 2 * SMALL_BYTES);
    else
        s_send (sim, gateway, false, (uint32_t) rng_below (&self->rng, PAGES_COUNT), 0);
}

static void s_listen (sim_t *sim, const gateway_news_t *news)
{
    neighbours_t *self = s_self (sim);
    uint32_t number = news->client / GATEWAY_TOKENS_COUNT;
    const visit_t visit = self->visits[number];
    if (!news->ends)
        return;
    bool passes = visit.shop && s_reads_pages (self);
    uint64_t took_us = sim->now_us - visit.sent_us;
    bool served = news->reply.data[0] != '-' && (!passes || took_us < SECOND_US);
    trace_say (&sim->trace, sim->now_us, "neighbours: the %s is %s after %u ms",
               visit.shop ? "shop" : "job", served ? "served" : "not served",
               (unsigned) (took_us / 1000));
    self->open--;
    self->served += served && !passes;
    if (visit.shop && number >= self->first) {
        self->shop_ended++;
        self->shop_served += served;
    }
    if (self->measures)
        s_visit (sim, OTHER, false);
}

static void s_await_replies (sim_t *sim)
{
    for (unsigned i = 0; i < 6000 && s_self (sim)->open > 0; i++)
        sim_pass (sim, sim->now_us + SECOND_US / 100, false);
    if (s_self (sim)->open > 0)
        sim_fail (sim, "answered", "%u requests get no reply", s_self (sim)->open);
}

/* ---- the acts ---- */

static void s_prepare (sim_t *sim)
{
    const greed_t *greed = s_self (sim)->greed;
    scenario_t *plan = &sim->plan;
    for (uint32_t key = 0; s_reads_pages (s_self (sim)) && key < PAGES_COUNT; key++) {
        s_send (sim, OTHER, false, key, greed->bytes);
        s_await_replies (sim);
    }
    if (greed->bytes == 0)
        plan->service_us = 8000;
    else if (!greed->writes)
        plan->downlink_bytes = greed->bytes * LINK_RATE;
    else {
        plan->on[FAULT_SLOW_LINK] = true;
        plan->link_bytes = 2 * greed->bytes * LINK_RATE; /* Each value goes to two peers. */
        plan->queue_bytes = LIMIT_PEER_BYTES;
    }
}

/*  Returns the requests a second. */
static uint32_t s_measure_capacity (sim_t *sim)
{
    neighbours_t *self = s_self (sim);
    self->measures = true;
    for (unsigned i = 0; i < WORKERS_COUNT; i++)
        s_visit (sim, OTHER, false);
    sim_pass (sim, sim->now_us + SECOND_US, false);
    self->served = 0;
    sim_pass (sim, sim->now_us + 2 * SECOND_US, false);
    uint32_t capacity = self->served / 2;
    self->measures = false;
    s_await_replies (sim);
    return capacity;
}

static void s_offer (sim_t *sim, uint64_t capacity, uint64_t length_s)
{
    neighbours_t *self = s_self (sim);
    for (uint64_t end_us = sim->now_us + length_s * SECOND_US;
         sim->now_us < end_us && !sim->failed;) {
        s_visit (sim, SHARED, self->sent % (TIMES * SHOP_SHARE + 1) == 0);
        sim_pass (sim, sim->now_us + scenario_wait (&self->rng, SECOND_US / (TIMES * capacity)),
                  false);
    }
}

static void s_play_burst (sim_t *sim, uint32_t capacity)
{
    neighbours_t *self = s_self (sim);
    self->first = UINT32_MAX;
    s_offer (sim, capacity, WARM_S);
    self->first = self->sent;
    self->served = 0;
    s_offer (sim, capacity, WATCH_S);
    uint32_t percent = 100 * self->served / WATCH_S / capacity;
    s_await_replies (sim);
    char text[256];
    snprintf (text, sizeof text,
              "a job %s by %s; %u of the shop's %u requests are served, and %u %% of %u a second",
              self->greed->name, self->http ? "HTTP" : "Redis", self->shop_served, self->shop_ended,
              percent, capacity);
    trace_say (&sim->trace, sim->now_us, "burst: %s", text);
    sim_measure (
        sim, s_reads_pages (self) ? "small-pass" : "fair-share",
        checker_class_grade_rate (100 * self->shop_served, SERVED_PERCENT * self->shop_ended), "%s",
        text);
    sim_measure (sim, "goodput", checker_class_grade_rate (percent, GOODPUT_PERCENT), "%s", text);
}

static void s_play (sim_t *sim)
{
    neighbours_t *self = workload_open (sim, &s_workload, sizeof *self);
    rng_seed (&self->rng, sim->plan.seed ^ 0x677265656479);
    self->http = sim->plan.seed % 2;
    self->greed = &s_greeds[sim->plan.seed / 2 % (sizeof s_greeds / sizeof *s_greeds)];
    memset (self->value, 'v', sizeof self->value);
    gateways_start_given (sim, GATEWAYS_COUNT, (const uint32_t[]){7, 7}, "--users", s_listen);
    sim_pass (sim, sim->now_us + SECOND_US, false);
    s_prepare (sim);
    uint32_t capacity = s_measure_capacity (sim);
    if (capacity < SHOP_SHARE)
        sim_fail (sim, "reached", "a few workers get only %u replies a second", capacity);
    else
        s_play_burst (sim, capacity);
    gateways_stop (sim);
    free (self->visits);
    workload_close (sim, &s_workload);
    settle_await_peace (sim);
}

static const workload_t s_workload = {.name = "neighbours", .at_rest = s_play};

bool neighbours_direct (scenario_t *plan)
{
    if (!scarcity_plan (plan))
        return false;
    scenario_add (plan, &s_workload);
    return true;
}
