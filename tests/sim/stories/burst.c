/*  burst.c - see burst.h. */
#include "burst.h"

#include <inttypes.h>
#include <stdlib.h>

#include "core/hash.h"
#include "core/key/paxos.h"
#include "messages/memory.h"
#include "simulator/checkers/replies.h"
#include "simulator/names.h"
#include "simulator/settle.h"
#include "simulator/workload.h"
#include "tests/sim/checkers/needless_repeats.h"
#include "tests/sim/workloads/scenario_changes.h"
#include "tests/sim/workloads/side_requests.h"

constexpr uint64_t CONNECTION_BYTES = 3; /* Each kind of client has another length. */
constexpr uint64_t SECOND_US = 1'000'000;
#define WORKERS_COUNT 32u /* for each node, while the capacity is measured */
#define COUNTERS_COUNT 64u
#define GOODPUT_PERCENT 70u
#define LIGHT_PERCENT 30u
#define POOL_PERCENT 42u /* of the time-out, that a worker of the pool waits */
#define SLOWDOWN 30u
constexpr uint64_t SENT_ON_US = 800'000;
constexpr uint64_t RECOVERY_MAX_S = 60;

typedef struct {
    rng_t rng;
    uint32_t sent;
    uint32_t answered;
    uint32_t first; /* Only the replies to requests from this number on are counted. */
    uint32_t statuses[STATUS_COUNT]; /* how many of the counted replies had each status */
    uint32_t first_node;             /* Clients ask no node before this one. */
    bool closed;                     /* Each reply is followed by a new request. */
    uint32_t workers;                /* A get follows each reply while fewer requests are open. */
} burst_t;

static const workload_t s_workload;

static burst_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &s_workload);
}

bool burst_plan (scenario_t *plan)
{
    if (plan->settings.n != 3 || plan->first_count < 3 || plan->first_count > 5 ||
        plan->settings.value_bytes < 100)
        return false;
    scenario_drop_faults (plan);
    plan->service_us = 3000 + (uint32_t) (plan->seed % 4) * 1000;
    plan->reconfigs_count = plan->cold_share = 0;
    plan->nodes_count = plan->first_count;
    plan->ops_count = plan->ops_given ? plan->ops_count : 50;
    plan->clients_count = 2;
    plan->batch_count = 16;
    plan->flush_us = plan->link_jitter_us = 2000;
    plan->link_delay_us = 100;
    plan->settings.r = plan->settings.w = 2;
    plan->settings.timeout_ms = 1000;
    plan->settings.in_flight_count = 4096;
    plan->settings.repair_s = 30;
    return true;
}

/* ---- the clients ---- */

void burst_send (sim_t *sim, const request_t *request, uint32_t number, size_t node)
{
    letter_t *letter = side_requests_letter (request, number, CONNECTION_BYTES);
    sim_after (sim, 100,
               (action_t){.kind = ACTION_ARRIVE, .who = (uint32_t) node, .letter = letter});
}

static void s_send (sim_t *sim, const request_t *request, uint32_t node)
{
    burst_send (sim, request, s_self (sim)->sent++, node);
}

/*  Sends a get, an increment, or a put of a new key. */
static void s_send_any (sim_t *sim)
{
    burst_t *self = s_self (sim);
    char key[32];
    request_t request = {0};
    uint64_t kind = rng_below (&self->rng, 10);
    uint32_t number =
        kind < 2 ? COUNTERS_COUNT + self->sent : (uint32_t) rng_below (&self->rng, COUNTERS_COUNT);
    GIVE (request, &request, op, bytes_text (kind < 2 ? "put" : kind < 4 ? "add" : "get"));
    GIVE (request, &request, key, names_burst (number, key, sizeof key));
    if (kind < 2)
        GIVE (request, &request, value, bytes_text ("milk"));
    if (self->closed)
        GIVE (request, &request, timeout, LIMIT_TIMEOUT_MS);
    s_send (sim, &request,
            (uint32_t) scenario_between (&self->rng, self->first_node, sim->plan.nodes_count - 1));
}

/*  Sends a get to the first node. */
static void s_send_get (sim_t *sim)
{
    char key[32];
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("get"));
    GIVE (request, &request, key,
          names_burst (s_self (sim)->sent % COUNTERS_COUNT, key, sizeof key));
    s_send (sim, &request, 0);
}

void burst_send_put (sim_t *sim, uint32_t key, size_t node)
{
    char name[32];
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("put"));
    GIVE (request, &request, key, names_burst (key, name, sizeof name));
    GIVE (request, &request, value, bytes_text ("milk"));
    burst_send (sim, &request, key, node);
}

bool burst_has (bytes_t connection)
{
    return connection.size == CONNECTION_BYTES;
}

static void s_answer (sim_t *sim, bytes_t connection, bytes_t frame)
{
    burst_t *self = s_self (sim);
    status_t status = replies_status (frame);
    if (self == NULL || status == STATUS_COUNT)
        return;
    self->answered++;
    if (bytes_read_number (connection.data, CONNECTION_BYTES) >= self->first)
        self->statuses[status == STATUS_NOT_FOUND ? STATUS_OK : status]++;
    if (self->closed)
        s_send_any (sim);
    else if (self->sent - self->answered < self->workers)
        s_send_get (sim);
}

/*  Begins a new count, of the replies to requests from number `first` on. */
static void s_count_from (burst_t *self, uint32_t first)
{
    self->first = first;
    for (int status = 0; status < STATUS_COUNT; status++)
        self->statuses[status] = 0;
}

/*  Sends `rate` requests a second for this long. */
static void s_offer (sim_t *sim, uint64_t rate, uint64_t length_us)
{
    for (uint64_t end_us = sim->now_us + length_us; sim->now_us < end_us && !sim->failed;) {
        s_send_any (sim);
        sim_pass (sim, sim->now_us + scenario_wait (&s_self (sim)->rng, SECOND_US / rate), false);
    }
}

static void s_await_replies (sim_t *sim)
{
    for (unsigned i = 0; i < 1000 && s_self (sim)->answered < s_self (sim)->sent; i++)
        sim_pass (sim, sim->now_us + SECOND_US / 100, false);
}

/* ---- the acts ---- */

void burst_check_recovery (sim_t *sim, const char *what, burst_load_fn *load, uint32_t size)
{
    uint64_t until_us = sim->now_us + RECOVERY_MAX_S * SECOND_US;
    uint32_t failed = load (sim, size);
    /* The checker `recovers` is the floor of this measure. */
    sim_measure (sim, "recovery-time", failed == 0 ? GRADE_MET : GRADE_MISSED,
                 "5 s after the burst, %u %s fail", failed, what);
    while (failed > 0 && !sim->failed && sim->now_us < until_us)
        failed = load (sim, size);
    if (failed > 0)
        sim_fail (sim, "recovers", "%" PRIu64 " s after the burst, %u %s still fail",
                  RECOVERY_MAX_S, failed, what);
}

/*  Returns the requests a second. */
static uint64_t s_measure_capacity (sim_t *sim)
{
    burst_t *self = s_self (sim);
    self->closed = true;
    for (uint32_t i = 0; i < WORKERS_COUNT * sim->plan.nodes_count; i++)
        s_send_any (sim);
    sim_pass (sim, sim->now_us + SECOND_US, false);
    s_count_from (self, 0);
    sim_pass (sim, sim->now_us + 2 * SECOND_US, false);
    uint64_t capacity = self->statuses[STATUS_OK] / 2;
    self->closed = false;
    s_await_replies (sim);
    return capacity;
}

static bool s_status_names_overload (sim_t *sim)
{
    status_reply_t status = {0};
    size_t named = 0;
    settle_status (sim, &sim->nodes[0], &status);
    for (size_t i = 0; i < status.members.count; i++)
        named += status.members.items[i].overload.size > 0;
    codec_clear (&status_reply_schema, &status);
    return named > 1;
}

static uint32_t s_load_lightly (sim_t *sim, uint32_t rate)
{
    burst_t *self = s_self (sim);
    s_count_from (self, self->sent);
    s_offer (sim, rate, SECOND_US);
    s_await_replies (sim);
    return self->sent - self->first - self->statuses[STATUS_OK];
}

static void s_play_burst (sim_t *sim, uint64_t capacity)
{
    burst_t *self = s_self (sim);
    uint64_t times = 3 + sim->plan.seed / 4 % 3, light = capacity * LIGHT_PERCENT / 100;
    s_offer (sim, times * capacity, 4 * SECOND_US);
    s_count_from (self, 0);
    s_offer (sim, times * capacity, 4 * SECOND_US);
    uint64_t percent = 100 * (uint64_t) self->statuses[STATUS_OK] / 4 / capacity;
    trace_say (&sim->trace, sim->now_us, "burst: %u times %u a second; %u %% are completed",
               (unsigned) times, (unsigned) capacity, (unsigned) percent);
    sim_measure (sim, "goodput", checker_class_grade_rate (percent, GOODPUT_PERCENT),
                 "under %u times its capacity, the cluster completes %u %% of it", (unsigned) times,
                 (unsigned) percent);
    uint64_t ended_us = sim->now_us;
    if (!s_status_names_overload (sim))
        sim_fail (sim, "names-shortage", "the status of node1 does not name the overload");
    s_offer (sim, light, ended_us + 5 * SECOND_US - sim->now_us);
    burst_check_recovery (sim, "requests of a light load", s_load_lightly, (uint32_t) light);
}

static void s_expect_no_refusal (sim_t *sim, const char *when)
{
    s_await_replies (sim);
    uint32_t refused = s_self (sim)->statuses[STATUS_OVERLOADED];
    sim_measure (sim, "no-overload",
                 checker_class_grade_cost (refused, 0, s_self (sim)->statuses[STATUS_OK]),
                 "%u requests are refused %s", refused, when);
}

/*  A node with fewer shards than the others falls behind in a burst, and then gets their hints. Its
 *  queue would be a second fault beside each of the delays. */
static void s_await_backlogs (sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].actors[ROLE_REPLICA].count * sim->plan.service_us > SECOND_US / 5)
            settle_await_peace (sim);
}

static void s_play_delays (sim_t *sim, uint64_t light)
{
    burst_t *self = s_self (sim);
    s_count_from (self, self->sent);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        sim->nodes[i].hung_until_us = sim->now_us + 2 * SECOND_US;
    s_offer (sim, light, 3 * SECOND_US);
    s_expect_no_refusal (sim, "because all flushes have paused");
    sim_pass (sim, sim->now_us + 5 * SECOND_US, false);
    s_count_from (self, self->sent);
    self->first_node = 1;
    sim->nodes[0].slowdown = SLOWDOWN;
    s_offer (sim, light, 3 * SECOND_US);
    s_expect_no_refusal (sim, "beside one slow node");
    sim->nodes[0].slowdown = 0;
}

static void s_send_conditional (sim_t *sim)
{
    burst_t *self = s_self (sim);
    char key[32];
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("put"));
    GIVE (request, &request, key, names_burst (COUNTERS_COUNT + self->sent, key, sizeof key));
    GIVE (request, &request, value, bytes_text ("milk"));
    GIVE (request, &request, timeout, 3000);
    GIVE (request, &request, if_unchanged,
          paxos_encode_tag (paxos_tag (&(object_t){0}, hash_bytes (request.key), 0)));
    s_count_from (self, self->sent);
    s_send (sim, &request, 0);
    bytes_clear (&request.if_unchanged);
}

static void s_play_stall (sim_t *sim)
{
    burst_t *self = s_self (sim);
    node_t *node = &sim->nodes[0];
    bool cut = sim->plan.seed % 2 == 0;
    s_send_conditional (sim); /* The first one waits until its capability is on disk. */
    s_await_replies (sim);
    if (!cut)
        node->actors[ROLE_REPLICA].stalled_until_us = sim->now_us + 2 * SECOND_US;
    for (size_t i = 1; cut && i < sim->plan.nodes_count; i++)
        sim->nodes[i].deaf_to = node;
    uint32_t answered = self->answered;
    s_send_conditional (sim);
    sim_pass (sim, sim->now_us + SENT_ON_US, false);
    bool sent_on = self->statuses[STATUS_UNAVAILABLE] + self->statuses[STATUS_OK] == 1;
    if (self->answered == answered)
        sim_pass (sim, sim->now_us + SENT_ON_US, false);
    if (cut && self->statuses[STATUS_OK] + self->statuses[STATUS_CHANGED] > 0)
        sim_fail (sim, "decides-alone", "node1 decides a conditional write, and no peer hears it");
    sim_measure (sim, "sent-on",
                 sent_on                     ? GRADE_MET
                 : self->answered > answered ? GRADE_MISSED
                                             : GRADE_BELOW_FLOOR,
                 "node1 keeps a conditional write, although %s",
                 cut ? "no peer hears it" : "its replica is silent");
    for (size_t i = 1; i < sim->plan.nodes_count; i++)
        sim->nodes[i].deaf_to = NULL;
}

/*  Runs a pool of this size, and returns how many of its requests have failed. */
static uint32_t s_run_pool (sim_t *sim, uint32_t workers, uint64_t length_us)
{
    burst_t *self = s_self (sim);
    s_count_from (self, 0);
    uint32_t answered = self->answered;
    for (; self->workers < workers; self->workers++)
        s_send_get (sim);
    self->workers = workers;
    sim_pass (sim, sim->now_us + length_us, false);
    uint32_t failed = self->answered - answered - self->statuses[STATUS_OK];
    trace_say (&sim->trace, sim->now_us, "burst: %u workers; %u gets are served, and %u fail",
               workers, self->statuses[STATUS_OK], failed);
    return failed;
}

static uint32_t s_load_by_pool (sim_t *sim, uint32_t workers)
{
    return s_run_pool (sim, workers, SECOND_US);
}

/*  The pool's wait lies between the limits that begin and end an overload. */
static void s_play_pool (sim_t *sim)
{
    burst_t *self = s_self (sim);
    self->answered = self->sent;
    s_run_pool (sim, WORKERS_COUNT, SECOND_US);
    uint32_t size = self->statuses[STATUS_OK] * POOL_PERCENT / 100;
    if (s_run_pool (sim, size, 2 * SECOND_US) == 0) {
        s_run_pool (sim, 2 * size, SECOND_US);
        s_run_pool (sim, size, 5 * SECOND_US);
        burst_check_recovery (sim, "gets of the pool", s_load_by_pool, size);
    }
    self->workers = 0;
    s_await_replies (sim);
}

/*  The nodes are hundreds of times slower than real ones, but ping as often. If shards outnumber
 *  the slots, the pings of so many coordinators would use up most of the few owners' time. */
static void s_fit_speed (scenario_t *plan)
{
    if (plan->sharded && plan->nodes_count > plan->settings.partitions * plan->settings.n)
        plan->service_us /= 4;
}

static void s_play (sim_t *sim)
{
    s_fit_speed (&sim->plan);
    workload_open (sim, &s_workload, sizeof (burst_t));
    rng_seed (&s_self (sim)->rng, sim->plan.seed ^ 0x6275727374);
    needless_repeats_begin (sim);
    uint64_t capacity = s_measure_capacity (sim);
    if (capacity * LIGHT_PERCENT < 100)
        sim_fail (sim, "reached", "the cluster serves no clients that wait for their replies");
    else {
        s_play_burst (sim, capacity);
        s_await_backlogs (sim);
        s_play_delays (sim, capacity * LIGHT_PERCENT / 100);
    }
    needless_repeats_end (sim);
    sim_pass (sim, sim->now_us + 5 * SECOND_US, false);
    settle_await_peace (sim);
    s_play_stall (sim);
    settle_await_peace (sim);
    sim_pass (sim, sim->now_us + 5 * SECOND_US, false);
    s_play_pool (sim);
    workload_close (sim, &s_workload);
}

static const workload_t s_workload = {
    .name = "burst",
    .at_rest = s_play,
    .owns_connection = burst_has,
    .answer = s_answer,
};

bool burst_direct (scenario_t *plan)
{
    if (!burst_plan (plan))
        return false;
    scenario_add (plan, &s_workload);
    return true;
}
