/*  waiting_sessions.c - see waiting_sessions.h. Each command has a connection of its own. */
#include "waiting_sessions.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "scene.h"
#include "simulator/names.h"
#include "tests/sim/gateways/gateways.h"

constexpr uint64_t SECOND_US = 1'000'000;
constexpr uint64_t TICK_US = 100'000;
#define VISITORS_COUNT 20u
#define CLIENTS_COUNT 16384u
#define WORKERS_COUNT 16u /* They measure the capacity. */
constexpr uint64_t BURST_US = 14 * SECOND_US;
/* From then on, clients leave as fast as the excess comes. */
constexpr uint64_t SETTLED_US = 9 * SECOND_US;
constexpr uint64_t CLIENT_TIMEOUT_US = 5 * SECOND_US;
constexpr uint64_t GATEWAY_TIMEOUT_US = 3 * SECOND_US;
#define GOODPUT_PERCENT 60u

typedef enum { STALL_PROCESS, STALL_REPLICA, STALL_DISK, STALLS_COUNT } stall_t;

/*  What a visitor does in a stall. All but the first begin with a SET of `cart`. */
typedef enum {
    VISIT_READS,
    VISIT_WAITS,
    VISIT_WRITES_AGAIN,
    VISIT_LEAVES_AND_WRITES,
    VISIT_LEAVES_AND_LOGS_OUT,
    VISIT_LEAVES,
    VISITS_COUNT
} visit_t;

typedef struct {
    uint32_t key;
    uint64_t sent_us;
    bool open, has_left;
    bool is_page; /* Its GET is followed by a SET. */
    char reply[24];
} session_client_t;

typedef struct {
    rng_t rng;
    session_client_t clients[CLIENTS_COUNT];
    uint32_t count, open;
    uint32_t keys;  /* Each page has a new one. */
    uint32_t pages; /* that have succeeded */
    bool has_pool;  /* Each page is followed by a new one. */
} waiting_sessions_t;

static waiting_sessions_t *s_self (const sim_t *sim)
{
    return scene_state (sim);
}

/* ---- the clients ---- */

static uint32_t s_send (sim_t *sim, uint32_t gateway, const char *verb, uint32_t key,
                        const char *rest)
{
    waiting_sessions_t *self = s_self (sim);
    char name[32];
    scene_reach (sim, self->count < CLIENTS_COUNT, "the clients are enough");
    if (sim->failed)
        return 0;
    names_burst (key, name, sizeof name);
    self->clients[self->count] = (session_client_t){key, sim->now_us, .open = true};
    self->open++;
    gateways_send (sim, gateway, self->count, "%s %s%s", verb, name, rest);
    return self->count++;
}

static void s_begin_page (sim_t *sim)
{
    waiting_sessions_t *self = s_self (sim);
    self->clients[s_send (sim, 0, "GET", self->keys++, "")].is_page = true;
}

static void s_hang_up (sim_t *sim, uint32_t number)
{
    s_self (sim)->clients[number].has_left = true;
    gateways_hang_up (sim, 0, number);
}

static void s_listen (sim_t *sim, const gateway_news_t *news)
{
    waiting_sessions_t *self = s_self (sim);
    session_client_t *client = &self->clients[news->client];
    if (!news->ends)
        return;
    trace_bytes (&sim->trace, sim->now_us, news->reply, "client %u gets %.*s", news->client,
                 (int) news->reply.size - 2, (const char *) news->reply.data);
    snprintf (client->reply, sizeof client->reply, "%.*s", (int) news->reply.size,
              (const char *) news->reply.data);
    client->open = false;
    self->open--;
    if (client->has_left)
        return;
    if (client->reply[0] == '-')
        sim_fail (sim, "session-waits", "client %u has waited, and gets %.*s", news->client,
                  (int) news->reply.size - 2, (const char *) news->reply.data);
    else if (client->is_page)
        s_send (sim, 0, "SET", client->key, " cart");
    else if (client->key >= STALLS_COUNT * VISITORS_COUNT) {
        self->pages++;
        if (self->has_pool)
            s_begin_page (sim);
    }
}

static void s_await_replies (sim_t *sim, uint64_t limit_us)
{
    waiting_sessions_t *self = s_self (sim);
    for (uint64_t end_us = sim->now_us + limit_us;
         self->open > 0 && sim->now_us < end_us && !sim->failed;)
        sim_pass (sim, sim->now_us + TICK_US, false);
    if (self->open > 0)
        sim_fail (sim, "session-waits", "%u commands are still open", self->open);
}

/* ---- stalls ---- */

static void s_stall (sim_t *sim, stall_t stall, uint64_t until_us)
{
    for (node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++)
        if (stall == STALL_PROCESS)
            node->paused_until_us = node->resumed_us =
                until_us + rng_below (&s_self (sim)->rng, 3 * TICK_US);
        else if (stall == STALL_REPLICA)
            node->actors[ROLE_REPLICA].stalled_until_us = until_us;
        else
            node->hung_until_us = until_us;
}

/*  Takes a visitor's second step. `first` is the client of its first one. */
static void s_go_on (sim_t *sim, visit_t visit, uint32_t first)
{
    uint32_t key = s_self (sim)->clients[first].key;
    if (visit >= VISIT_LEAVES_AND_WRITES)
        s_hang_up (sim, first);
    if (visit == VISIT_WRITES_AGAIN || visit == VISIT_LEAVES_AND_WRITES)
        s_send (sim, 0, "SET", key, " paid");
    else if (visit == VISIT_LEAVES_AND_LOGS_OUT)
        s_send (sim, 0, "DEL", key, "");
}

/*  Compares a session with what its visitor has done, through the other gateway. A write that a
 *  node has begun may be stored whenever its disk goes on. */
static void s_check (sim_t *sim, stall_t stall, visit_t visit, uint32_t first)
{
    static const char *const expected[VISITS_COUNT] = {
        [VISIT_READS] = "$4\r\nanna\r\n",        [VISIT_WAITS] = "$4\r\ncart\r\n",
        [VISIT_WRITES_AGAIN] = "$4\r\npaid\r\n", [VISIT_LEAVES_AND_WRITES] = "$4\r\npaid\r\n",
        [VISIT_LEAVES_AND_LOGS_OUT] = "$-1\r\n", [VISIT_LEAVES] = "$4\r\nanna\r\n"};
    const session_client_t *clients = s_self (sim)->clients;
    uint32_t reader = visit == VISIT_READS ? first : s_send (sim, 1, "GET", clients[first].key, "");
    s_await_replies (sim, GATEWAY_TIMEOUT_US);
    if (strcmp (clients[reader].reply, expected[visit]) != 0 &&
        !(visit == VISIT_LEAVES && stall == STALL_DISK))
        sim_fail (sim, "session-order", "after visit %u in stall %u, client %u reads %s",
                  (unsigned) visit, (unsigned) stall, reader, clients[reader].reply);
}

static void s_play_stall (sim_t *sim, stall_t stall)
{
    rng_t *rng = &s_self (sim)->rng;
    uint32_t keys = stall * VISITORS_COUNT, firsts[VISITORS_COUNT];
    for (uint32_t i = 0; i < VISITORS_COUNT; i++)
        s_send (sim, i % 2, "SET", keys + i, " anna");
    s_await_replies (sim, GATEWAY_TIMEOUT_US);
    scene_pass (sim, 2);
    /* Pings and expired requests pile up at a stalled replica, and each costs `service_us`. That
     * prolongs the stall by up to half, and the sum must stay well below a session's 30 s. */
    uint64_t max_us = (stall == STALL_REPLICA ? 14 : 20) * SECOND_US;
    uint64_t until_us = sim->now_us + scenario_between (rng, 8 * SECOND_US, max_us);
    s_stall (sim, stall, until_us);
    for (uint32_t i = 0; i < VISITORS_COUNT; i++) {
        bool reads = i % VISITS_COUNT == VISIT_READS;
        sim_pass (sim, sim->now_us + rng_below (rng, TICK_US), false);
        firsts[i] = s_send (sim, 0, reads ? "GET" : "SET", keys + i, reads ? "" : " cart");
    }
    /* The last visitor leaves over a time-out before the nodes go on. */
    uint64_t apart_us = (until_us - GATEWAY_TIMEOUT_US - SECOND_US - sim->now_us) / VISITORS_COUNT;
    for (uint32_t i = 0; i < VISITORS_COUNT; i++) {
        sim_pass (sim, sim->now_us + 1000 + rng_below (rng, apart_us), false);
        s_go_on (sim, (visit_t) (i % VISITS_COUNT), firsts[i]);
    }
    s_await_replies (sim, until_us + 3 * GATEWAY_TIMEOUT_US - sim->now_us);
    sim_pass (sim, until_us + 12 * SECOND_US, false);
    for (uint32_t i = 0; i < VISITORS_COUNT && !sim->failed; i++)
        s_check (sim, stall, (visit_t) (i % VISITS_COUNT), firsts[i]);
}

/* ---- a burst ---- */

/*  Returns the pages that succeed in a second. */
static uint32_t s_measure_capacity (sim_t *sim)
{
    waiting_sessions_t *self = s_self (sim);
    self->has_pool = true;
    for (uint32_t i = 0; i < WORKERS_COUNT; i++)
        s_begin_page (sim);
    scene_pass (sim, 1);
    self->pages = 0;
    scene_pass (sim, 2);
    self->has_pool = false;
    uint32_t capacity = self->pages / 2;
    s_await_replies (sim, GATEWAY_TIMEOUT_US);
    return capacity;
}

/*  Lets the clients leave whose time is over. All before `oldest` have done so. */
static uint32_t s_time_out (sim_t *sim, uint32_t oldest)
{
    const waiting_sessions_t *self = s_self (sim);
    for (; oldest < self->count && sim->now_us >= self->clients[oldest].sent_us + CLIENT_TIMEOUT_US;
         oldest++)
        if (self->clients[oldest].open)
            s_hang_up (sim, oldest);
    return oldest;
}

static void s_play_burst (sim_t *sim, uint32_t capacity)
{
    waiting_sessions_t *self = s_self (sim);
    assert (capacity > 0);
    uint32_t oldest = self->count;
    uint64_t began_us = sim->now_us;
    while (sim->now_us < began_us + BURST_US && !sim->failed) {
        if (sim->now_us < began_us + SETTLED_US)
            self->pages = 0;
        s_begin_page (sim);
        sim_pass (sim, sim->now_us + scenario_wait (&self->rng, SECOND_US / 3 / capacity), false);
        oldest = s_time_out (sim, oldest);
    }
    uint64_t percent = 100 * SECOND_US * self->pages / (BURST_US - SETTLED_US) / capacity;
    trace_say (&sim->trace, sim->now_us, "burst: 3 times %u pages a second; %u %% succeed",
               capacity, (unsigned) percent);
    sim_measure (sim, "goodput", checker_class_grade_rate (percent, GOODPUT_PERCENT),
                 "under 3 times the capacity, pages succeed at %u %% of it", (unsigned) percent);
    while (sim->now_us < began_us + BURST_US + CLIENT_TIMEOUT_US && !sim->failed) {
        sim_pass (sim, sim->now_us + TICK_US, false);
        oldest = s_time_out (sim, oldest);
    }
    s_await_replies (sim, GATEWAY_TIMEOUT_US);
}

static void s_play (sim_t *sim)
{
    waiting_sessions_t *self = memory_new (1, sizeof *self);
    scene_set_state (sim, self);
    rng_seed (&self->rng, sim->plan.seed ^ 0x77616974);
    self->keys = STALLS_COUNT * VISITORS_COUNT;
    const char *options = sim->plan.seed % 2 ? "--sessions php=*" : "--sessions php=* --users";
    gateways_start (sim, 2, options, s_listen);
    scene_pass (sim, 1);
    for (stall_t stall = 0; stall < STALLS_COUNT && !sim->failed; stall++)
        s_play_stall (sim, stall);
    uint32_t capacity = s_measure_capacity (sim);
    scene_reach (sim, capacity > 0, "pages succeed");
    if (capacity > 0 && !sim->failed)
        s_play_burst (sim, capacity);
    gateways_stop (sim);
    free (self);
    scene_set_state (sim, NULL);
}

bool waiting_sessions_direct (scenario_t *plan)
{
    scene_plan (plan, 3 + (uint32_t) (plan->seed % 3), 3, s_play);
    plan->service_us = 3000 + (uint32_t) (plan->seed % 4) * 1000;
    plan->batch_count = 16;
    plan->flush_us = plan->link_jitter_us = 2000;
    plan->link_delay_us = 100;
    return plan->settings.value_bytes >= 100;
}
