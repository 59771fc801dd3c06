/*  redis_burst.c - see redis_burst.h. */
#include "redis_burst.h"

#include <inttypes.h>
#include <stdlib.h>

#include "burst.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "simulator/names.h"
#include "simulator/settle.h"
#include "simulator/workload.h"
#include "tests/sim/checkers/one_redis.h"
#include "tests/sim/gateways/gateways.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t SECOND_US = 1'000'000;
#define GATEWAYS_COUNT 3u
#define FIRST_WORKERS_COUNT 48u /* They measure the capacity. */
#define WORKERS_MAX_COUNT 8192u /* Higher numbers are visitors, who send one command. */
#define FIRST_BUYER 65536u      /* From this number on, they are the clients of the sale. */
#define LIGHT_SHARE 5u          /* A light load is this share of the capacity. */
#define ARTICLES_COUNT 4u       /* Their keys have the lowest numbers. */
constexpr uint64_t SALE_US = 8 * SECOND_US;
#define SALE_PERCENT 10u /* of the capacity */
#define NUMBERS_COUNT 4096u

typedef struct {
    rng_t rng;
    uint32_t keys;    /* Each command but those of buyers has a new key. */
    uint32_t workers; /* The clients with a lower number than this go on after a reply. */
    uint32_t open;    /* the number of commands without a reply */
    uint32_t served, failed;
    uint32_t visitors;    /* the number that the next visitor gets */
    uint32_t first_light; /* The visitors from this number on are the light load. */
    uint32_t light_served;
    bool sold[ARTICLES_COUNT][NUMBERS_COUNT];
} redis_burst_t;

static const workload_t s_workload;

static redis_burst_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

/* ---- the clients ---- */

static void s_send (sim_t *sim, uint32_t client, const char *verb, uint32_t key, const char *rest)
{
    char name[32];
    names_burst (key, name, sizeof name);
    s_self (sim)->open++;
    gateways_send (sim, client < FIRST_BUYER ? 0 : client % GATEWAYS_COUNT, client, "%s %s%s", verb,
                   name, rest);
}

/*  A visitor writes only in the light load. */
static bool s_writes (const redis_burst_t *self, uint32_t client)
{
    return client % 2 == 1 && (client < WORKERS_MAX_COUNT || client >= self->first_light);
}

/*  The key is missing, so the write costs the nodes about as much as the read. */
static void s_work (sim_t *sim, uint32_t client)
{
    redis_burst_t *self = s_self (sim);
    s_send (sim, client, s_writes (self, client) ? "PERSIST" : "EXISTS", self->keys++, "");
}

/*  A buyer's number tells the article. */
static void s_check_number (sim_t *sim, uint32_t client, bytes_t reply)
{
    int64_t number = one_redis_number (bytes_view (reply.data + 1, reply.size - 1));
    bool *sold = &s_self (sim)->sold[client % ARTICLES_COUNT][number % NUMBERS_COUNT];
    if (*sold)
        sim_fail (sim, "one-redis", "two buyers get the number %" PRId64, number);
    *sold = true;
}

static void s_listen (sim_t *sim, const gateway_news_t *news)
{
    redis_burst_t *self = s_self (sim);
    if (!news->ends)
        return;
    trace_bytes (&sim->trace, sim->now_us, news->reply, "client %u gets %.*s", news->client,
                 (int) news->reply.size - 2, (const char *) news->reply.data);
    self->open--;
    ++*(news->reply.data[0] == '-' ? &self->failed : &self->served);
    if (news->merged || news->catching_up)
        sim_fail (sim, "needless-merge", "with all nodes up, the command of client %u has merged",
                  news->client);
    if (news->reply.data[0] != '-')
        self->light_served += news->client >= self->first_light;
    else if (news->client < FIRST_BUYER && !s_writes (self, news->client))
        sim_fail (sim, "session-waits", "the read of client %u fails in an overload", news->client);
    if (news->client >= FIRST_BUYER && news->reply.data[0] == ':')
        s_check_number (sim, news->client, news->reply);
    if (news->client < self->workers)
        s_work (sim, news->client);
}

/*  Counts the replies of this time alone. */
static void s_watch (sim_t *sim, uint64_t length_us)
{
    redis_burst_t *self = s_self (sim);
    self->served = self->failed = 0;
    sim_pass (sim, sim->now_us + length_us, false);
    trace_say (&sim->trace, sim->now_us, "burst: %u workers; %u commands are served, and %u fail",
               self->workers, self->served, self->failed);
}

/*  Adds workers, one after another. */
static void s_grow (sim_t *sim, uint32_t workers, uint64_t apart_us)
{
    redis_burst_t *self = s_self (sim);
    while (self->workers < workers && self->workers < WORKERS_MAX_COUNT) {
        s_work (sim, self->workers++);
        sim_pass (sim, sim->now_us + apart_us, false);
    }
}

static void s_await_replies (sim_t *sim)
{
    redis_burst_t *self = s_self (sim);
    self->workers = 0;
    for (unsigned i = 0; i < 600 && self->open > 0; i++)
        sim_pass (sim, sim->now_us + SECOND_US / 10, false);
    if (self->open > 0)
        sim_fail (sim, "answered", "%u commands get no reply", self->open);
}

/* ---- the acts ---- */

static uint32_t s_load_by_pool (sim_t *sim, uint32_t workers)
{
    s_self (sim)->workers = workers;
    s_watch (sim, 2 * SECOND_US);
    return s_self (sim)->failed;
}

/*  Returns the reads that the cluster serves in a second. */
static uint32_t s_play_pool (sim_t *sim)
{
    redis_burst_t *self = s_self (sim);
    s_grow (sim, FIRST_WORKERS_COUNT, SECOND_US / 100);
    s_watch (sim, SECOND_US);
    uint32_t capacity = self->served;
    uint32_t size = capacity * (uint32_t) scenario_between (&self->rng, 30, 60) / 100;
    s_grow (sim, size, SECOND_US / 200);
    size = self->workers;
    s_watch (sim, 2 * SECOND_US);
    /* A refused worker tries again at once, so the failures do not say how bad a miss is. */
    grade_t miss = MAX_OF (GRADE_MISSED, checker_class_grade_rate (self->served / 2, capacity));
    sim_measure (sim, "no-overload", self->failed == 0 ? GRADE_MET : miss,
                 "%u commands of %u workers fail, and %u are served", self->failed, size,
                 self->served);
    s_grow (sim, 5 * size, 10);
    s_watch (sim, 2 * SECOND_US);
    /* If the capacity was measured too low, those wait for less than 1.5 s. These wait for 2 s. */
    if (self->failed == 0 && 4 * self->workers < 3 * self->served) {
        s_grow (sim, self->served, 10);
        s_watch (sim, 2 * SECOND_US);
    }
    if (self->failed == 0)
        sim_fail (sim, "reached", "%u workers are no overload", self->workers);
    self->workers = size;
    s_watch (sim, 5 * SECOND_US);
    burst_check_recovery (sim, "commands of the pool", s_load_by_pool, size);
    s_await_replies (sim);
    return capacity;
}

/*  Sends so many visitors a second. */
static void s_visit (sim_t *sim, uint32_t rate, uint64_t length_us)
{
    redis_burst_t *self = s_self (sim);
    for (uint64_t end_us = sim->now_us + length_us; sim->now_us < end_us && !sim->failed;) {
        if (self->visitors < FIRST_BUYER)
            s_work (sim, self->visitors++);
        sim_pass (sim, sim->now_us + scenario_wait (&self->rng, SECOND_US / rate), false);
    }
}

/*  Returns how many of its commands have failed, or lack a reply a second after the last one. */
static uint32_t s_load_lightly (sim_t *sim, uint32_t rate)
{
    redis_burst_t *self = s_self (sim);
    self->light_served = 0;
    uint32_t first = self->first_light = self->visitors;
    s_visit (sim, rate, SECOND_US / 2);
    sim_pass (sim, sim->now_us + SECOND_US, false);
    return self->visitors - first - self->light_served;
}

static void s_play_readers (sim_t *sim, uint32_t capacity)
{
    redis_burst_t *self = s_self (sim);
    uint32_t light = 1 + capacity / LIGHT_SHARE;
    s_visit (sim, 3 * capacity, 5 * SECOND_US);
    if (self->open < capacity)
        sim_fail (sim, "reached", "only %u reads wait after their burst", self->open);
    s_visit (sim, light, 5 * SECOND_US);
    trace_say (&sim->trace, sim->now_us, "burst: %u reads still wait", self->open);
    burst_check_recovery (sim, "commands behind the readers", s_load_lightly, light);
    s_await_replies (sim);
}

static void s_play_sale (sim_t *sim, uint32_t capacity)
{
    redis_burst_t *self = s_self (sim);
    uint64_t times = scenario_between (&self->rng, 1, 3); /* A put costs more than a read. */
    uint32_t client = FIRST_BUYER;
    for (uint64_t end_us = sim->now_us + SALE_US; sim->now_us < end_us && !sim->failed;) {
        burst_send_put (sim, self->keys++, rng_below (&self->rng, sim->plan.nodes_count));
        if (rng_below (&self->rng, 100 * times) < SALE_PERCENT) {
            if (rng_below (&self->rng, 2) == 0)
                s_send (sim, client, "INCR", client % ARTICLES_COUNT, "");
            else
                s_send (sim, client, "SET", self->keys++, " alice");
            client++;
        }
        sim_pass (sim, sim->now_us + scenario_wait (&self->rng, SECOND_US / (times * capacity)),
                  false);
    }
    s_await_replies (sim);
}

static void s_play (sim_t *sim)
{
    redis_burst_t *self = workload_open (sim, &s_workload, sizeof *self);
    rng_seed (&self->rng, sim->plan.seed ^ 0x7065616b);
    self->keys = ARTICLES_COUNT;
    self->visitors = WORKERS_MAX_COUNT;
    self->first_light = FIRST_BUYER;
    gateways_start (sim, GATEWAYS_COUNT, "", s_listen);
    sim_pass (sim, sim->now_us + SECOND_US, false);
    uint32_t capacity = s_play_pool (sim);
    if (capacity > 0) {
        s_play_readers (sim, capacity);
        s_play_sale (sim, capacity);
    }
    gateways_stop (sim);
    workload_close (sim, &s_workload);
    sim_pass (sim, sim->now_us + 5 * SECOND_US, false);
    settle_await_peace (sim);
}

/*  The replies to its native puts are ignored. */
static const workload_t s_workload = {
    .name = "redis-burst",
    .at_rest = s_play,
    .owns_connection = burst_has,
};

bool redis_burst_direct (scenario_t *plan)
{
    if (plan->settings.policy != POLICY_SIBLINGS || plan->purges || !burst_plan (plan))
        return false;
    scenario_add (plan, &s_workload);
    return true;
}
