/*  busy_key.c - see busy_key.h. */
#include "busy_key.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "scene.h"
#include "simulator/names.h"
#include "tests/sim/checkers/one_redis.h"
#include "tests/sim/gateways/gateways.h"

constexpr uint64_t MS_US = 1'000;
constexpr uint64_t SECOND_US = 1'000'000;
#define CLIENTS_COUNT 1024u
#define NATIVE_COUNT 120u /* calls of a scene */
constexpr uint64_t SALE_S = 8;
#define ITEMS_COUNT 1000u /* of a large key */
#define WAITS \
    "buyers wait %" PRIu64 " ms alone, and %" PRIu64 " ms beside readers, who wait %" PRIu64 " ms"
#define RENAMES_COUNT 3u      /* of each kind */
#define JOB_GATEWAY 2u        /* The gateways before it write the key. */
#define OTHER_KEY "burst-one" /* The checkers of other clients leave such names alone. */

typedef enum { WRITER, READER, JOB, PURPOSES_COUNT } purpose_t;

typedef struct {
    purpose_t purpose;
    uint64_t began_us;        /* 0: it has no open request */
    int64_t min;              /* the highest number that was answered before */
    const scene_call_t *call; /* of a native reader */
} visitor_t;

typedef struct {
    uint64_t count, waited_us;
} replies_t;

typedef struct {
    rng_t rng;
    const char *checker; /* It fails if a request is refused. */
    bool rises;          /* The key's number never falls. */
    visitor_t clients[CLIENTS_COUNT];
    unsigned open[PURPOSES_COUNT];
    replies_t replies[PURPOSES_COUNT];
    int64_t highest, last; /* of all replies; that to a job */
    const char *write;     /* the command of writers */
    uint32_t writers;      /* So many gateways get it, ... */
    uint64_t apart_us;     /* ... at this mean interval. */
} busy_key_t;

static busy_key_t *s_self (const sim_t *sim)
{
    return scene_state (sim);
}

/* ---- the clients ---- */

static visitor_t *s_open (sim_t *sim, purpose_t purpose)
{
    busy_key_t *self = s_self (sim);
    visitor_t *client = self->clients;
    while (client->began_us > 0 && client < self->clients + CLIENTS_COUNT - 1)
        client++;
    if (client->began_us > 0)
        sim_fail (sim, self->checker, "%u commands wait", CLIENTS_COUNT);
    *client = (visitor_t){.purpose = purpose, .began_us = sim->now_us, .min = self->highest};
    self->open[purpose]++;
    return client;
}

static void s_send (sim_t *sim, purpose_t purpose, uint64_t gateway, const char *command)
{
    uint32_t number = (uint32_t) (s_open (sim, purpose) - s_self (sim)->clients);
    gateways_send (sim, (uint32_t) gateway, number, "%s", command);
}

static void s_release (sim_t *sim, visitor_t *client)
{
    busy_key_t *self = s_self (sim);
    self->open[client->purpose]--;
    self->replies[client->purpose].count++;
    self->replies[client->purpose].waited_us += sim->now_us - client->began_us;
    *client = (visitor_t){0};
}

static void s_close (sim_t *sim, visitor_t *client, int64_t number)
{
    busy_key_t *self = s_self (sim);
    if (self->rises && number < client->min + (client->purpose == WRITER))
        sim_fail (sim, "one-redis", "a client gets %" PRId64 " after another has got %" PRId64,
                  number, client->min);
    self->highest = MAX_OF (self->highest, number);
    if (client->purpose == JOB)
        self->last = number;
    s_release (sim, client);
}

static void s_listen (sim_t *sim, const gateway_news_t *news)
{
    bytes_t reply = news->reply;
    if (!news->ends)
        return;
    trace_bytes (&sim->trace, sim->now_us, reply, "client %u gets %.*s", news->client,
                 (int) reply.size - 2, (const char *) reply.data);
    if (reply.data[0] == '-' && !bytes_begin (reply, bytes_text ("-ERR no such key")))
        sim_fail (sim, s_self (sim)->checker, "with all nodes up, client %u gets %.*s",
                  news->client, (int) reply.size - 2, (const char *) reply.data);
    const uint8_t *line_end = memchr (reply.data, '\n', reply.size);
    size_t at = reply.data[0] == '$' ? (size_t) (line_end - reply.data) + 1 : 1;
    s_close (sim, &s_self (sim)->clients[news->client],
             one_redis_number (bytes_view (reply.data + at, reply.size - at)));
}

static bool s_comes (sim_t *sim, uint64_t apart_us)
{
    return apart_us > 0 && rng_below (&s_self (sim)->rng, apart_us) < MS_US;
}

static const node_t *s_draw_node (sim_t *sim)
{
    return &sim->nodes[rng_below (&s_self (sim)->rng, sim->plan.nodes_count)];
}

/*  A decided get waits for the writers before it. On slow disks, that can outlast its time-out. */
static void s_take_get (sim_t *sim, visitor_t *client)
{
    const scene_call_t *call = client->call;
    const value_list_t *values = &call->reply.values;
    if (call->status == STATUS_OK) {
        s_close (sim, client,
                 call->reply.count +
                     (values->count > 0 ? one_redis_number (values->items[0].bytes) : 0));
        return;
    }
    uint64_t waited_ms = (sim->now_us - client->began_us) / MS_US;
    if (waited_ms < sim->plan.settings.timeout_ms)
        sim_fail (sim, s_self (sim)->checker, "a decided get is %s after %" PRIu64 " ms",
                  status_name (call->status), waited_ms);
    sim_measure (sim, "shares-the-key", GRADE_MISSED, "a decided get misses its time-out");
    s_release (sim, client);
}

/*  Lets a millisecond pass, in which a writer may come. */
static void s_tick (sim_t *sim)
{
    busy_key_t *self = s_self (sim);
    if (self->writers > 0 && s_comes (sim, self->apart_us))
        s_send (sim, WRITER, rng_below (&self->rng, self->writers), self->write);
    sim_pass (sim, sim->now_us + MS_US, false);
    for (size_t i = 0; self->open[READER] > 0 && i < CLIENTS_COUNT; i++) {
        const scene_call_t *call = self->clients[i].call;
        if (call != NULL && call->status != STATUS_NO_NODE)
            s_take_get (sim, &self->clients[i]);
    }
}

static void s_await (sim_t *sim, purpose_t purpose)
{
    uint64_t until_us = sim->now_us + 60 * SECOND_US;
    while (s_self (sim)->open[purpose] > 0 && !sim->failed && sim->now_us < until_us)
        s_tick (sim);
    if (s_self (sim)->open[purpose] > 0)
        sim_fail (sim, "answered", "%u commands get no reply", s_self (sim)->open[purpose]);
}

static void s_begin (sim_t *sim, const char *checker, uint32_t gateways, const char *options)
{
    busy_key_t *self = memory_new (1, sizeof *self);
    scene_set_state (sim, self);
    rng_seed (&self->rng, sim->plan.seed ^ 0x62757379);
    self->checker = checker;
    gateways_start (sim, gateways, options, s_listen);
    scene_pass (sim, 1);
}

static void s_end (sim_t *sim)
{
    gateways_stop (sim);
    free (s_self (sim));
    scene_set_state (sim, NULL);
}

static void s_plan (scenario_t *plan, void (*play) (sim_t *sim))
{
    scene_plan (plan, plan->seed / 2 % 2 == 0 ? 3 : 5, 3, play);
    plan->flush_us = 500;
    plan->link_delay_us = 100;
    plan->link_jitter_us = 1000;
    plan->settings.timeout_ms = 1000;
    plan->settings.value_bytes = MAX_OF (plan->settings.value_bytes, 100);
    plan->settings.large_bytes = 0;
}

/* ---- readers ---- */

static uint64_t s_mean_ms (const replies_t *replies)
{
    return replies->waited_us / MAX_OF (replies->count, 1) / MS_US;
}

/*  Returns the buyers' mean wait. The intervals are those of readers; 0: there are none. */
static uint64_t s_sell (sim_t *sim, uint64_t redis_us, uint64_t native_us)
{
    busy_key_t *self = s_self (sim);
    request_t get = {0};
    GIVE (request, &get, decided, true);
    self->replies[WRITER] = self->replies[READER] = (replies_t){0};
    self->writers = GATEWAYS_MAX_COUNT;
    for (unsigned ms = 0, calls = 0; ms < SALE_S * 1000 && !sim->failed; ms++) {
        if (s_comes (sim, redis_us))
            s_send (sim, READER, rng_below (&self->rng, GATEWAYS_MAX_COUNT), "GET " NAMES_SCENE);
        if (s_comes (sim, native_us) && calls++ < NATIVE_COUNT)
            s_open (sim, READER)->call = scene_send (sim, s_draw_node (sim), OP_GET, get);
        s_tick (sim);
    }
    self->writers = 0;
    s_await (sim, WRITER);
    s_await (sim, READER);
    trace_say (&sim->trace, sim->now_us, "scene: buyers wait %" PRIu64 " ms, and readers %" PRIu64,
               s_mean_ms (&self->replies[WRITER]), s_mean_ms (&self->replies[READER]));
    return s_mean_ms (&self->replies[WRITER]);
}

static void s_play_readers (sim_t *sim)
{
    static const uint32_t flushes_us[] = {160000, 100000, 40000};
    s_begin (sim, "available", GATEWAYS_MAX_COUNT,
             sim->plan.seed % 2 == 0 ? "--exact * --no-discovery" : "--exact *");
    busy_key_t *self = s_self (sim);
    self->rises = true;
    self->write = "INCR " NAMES_SCENE;
    self->apart_us = 50 * MS_US;
    s_sell (sim, 0, 0); /* So the nodes know only fast disks, and the gateways their rivals. */
    sim->plan.flush_us = flushes_us[(sim->plan.seed - 1) % 3];
    uint64_t alone_ms = s_sell (sim, 0, 0);
    for (unsigned native = 0; native < 2 && !sim->failed; native++) {
        uint64_t beside_ms =
            native ? s_sell (sim, 0, SALE_S * SECOND_US / NATIVE_COUNT) : s_sell (sim, 12500, 0);
        uint64_t readers_ms = s_mean_ms (&self->replies[READER]);
        sim_measure (
            sim, "shares-the-key",
            checker_class_grade_cost (MAX_OF (beside_ms, readers_ms), 2 * alone_ms, 6 * alone_ms),
            WAITS, alone_ms, beside_ms, readers_ms);
    }
    s_end (sim);
}

bool busy_key_readers (scenario_t *plan)
{
    s_plan (plan, s_play_readers);
    if (plan->seed % 5 == 0)
        plan->settings.durability = DURABILITY_PERIODIC;
    return true;
}

/* ---- a large key ---- */

static void s_fill (sim_t *sim)
{
    char names[ITEMS_COUNT][8];
    bytes_t words[2 + 2 * ITEMS_COUNT] = {bytes_text ("ZADD"), bytes_text (NAMES_SCENE)};
    for (unsigned i = 0; i < ITEMS_COUNT; i++) {
        snprintf (names[i], sizeof names[i], "%u", i);
        words[2 + 2 * i] = bytes_text ("0");
        words[3 + 2 * i] = bytes_text (names[i]);
    }
    uint32_t client = (uint32_t) (s_open (sim, JOB) - s_self (sim)->clients);
    gateways_send_words (sim, 0, client, words, sizeof words / sizeof *words);
    s_await (sim, JOB);
    s_self (sim)->highest = 0;
}

/*  Two workers sell without a pause, and so many others read. Returns the sellers' mean wait. */
static uint64_t s_rank (sim_t *sim, unsigned readers)
{
    busy_key_t *self = s_self (sim);
    uint64_t until_us = sim->now_us + SECOND_US;
    self->replies[WRITER] = self->replies[READER] = (replies_t){0};
    while (sim->now_us < until_us && !sim->failed) {
        uint64_t gateway = rng_below (&self->rng, gateways_of (sim)->count);
        if (self->open[WRITER] < 2)
            s_send (sim, WRITER, gateway, "ZINCRBY " NAMES_SCENE " 1 7");
        if (self->open[READER] < readers)
            s_send (sim, READER, gateway, "ZSCORE " NAMES_SCENE " 7");
        s_tick (sim);
    }
    s_await (sim, WRITER);
    s_await (sim, READER);
    return s_mean_ms (&self->replies[WRITER]);
}

static void s_play_ranking (sim_t *sim)
{
    s_begin (sim, "available", sim->plan.seed % 2 == 0 ? 3 : 1, "");
    busy_key_t *self = s_self (sim);
    s_fill (sim);
    self->rises = true;
    sim->plan.flush_us = 20000;
    uint64_t alone_ms = s_rank (sim, 0), beside_ms = s_rank (sim, 4);
    uint64_t readers_ms = s_mean_ms (&self->replies[READER]);
    grade_t writers = checker_class_grade_cost (beside_ms, 3 * alone_ms, 9 * alone_ms);
    grade_t readers = checker_class_grade_cost (2 * readers_ms, beside_ms, 3 * beside_ms);
    sim_measure (sim, "shares-the-key", MAX_OF (writers, readers), WAITS, alone_ms, beside_ms,
                 readers_ms);
    s_end (sim);
}

bool busy_key_ranking (scenario_t *plan)
{
    s_plan (plan, s_play_ranking);
    plan->settings.value_bytes = MAX_OF (plan->settings.value_bytes, 100 * ITEMS_COUNT);
    return true;
}

/* ---- RENAME ---- */

/*  Returns the number in the reply. */
static int64_t s_run_job (sim_t *sim, const char *command)
{
    s_send (sim, JOB, JOB_GATEWAY, command);
    s_await (sim, JOB);
    return s_self (sim)->last;
}

/*  Starts these writers. The gateways have forgotten their rivals by then. */
static void s_let_write (sim_t *sim, uint32_t writers, const char *command)
{
    busy_key_t *self = s_self (sim);
    self->writers = 0;
    s_await (sim, WRITER);
    scene_pass (sim, writers > 0 ? 11 : 0);
    self->writers = writers;
    self->write = command;
    for (unsigned ms = 0; ms < 500 && !sim->failed; ms++)
        s_tick (sim);
}

static void s_check_sum (sim_t *sim, int64_t taken, uint64_t count)
{
    taken += s_run_job (sim, "GETDEL " NAMES_SCENE);
    if (taken != (int64_t) count)
        sim_fail (sim, "renames", "%" PRId64 " of %" PRIu64 " increments count", taken, count);
}

static void s_drain_gateways (sim_t *sim, uint32_t writers)
{
    int64_t taken = 0;
    s_self (sim)->replies[WRITER].count = 0;
    s_let_write (sim, writers, "INCR " NAMES_SCENE);
    for (unsigned i = 0; i < RENAMES_COUNT; i++) {
        s_run_job (sim, "RENAME " NAMES_SCENE " " OTHER_KEY);
        taken += s_run_job (sim, "GETDEL " OTHER_KEY);
    }
    s_let_write (sim, 0, NULL);
    s_check_sum (sim, taken, s_self (sim)->replies[WRITER].count);
}

/*  The increments come faster than the steps of the RENAME, and outlast it. */
static void s_drain_natives (sim_t *sim)
{
    const scene_call_t *calls[NATIVE_COUNT];
    request_t add = {0};
    uint64_t count = 0;
    GIVE (request, &add, amount, 1);
    s_run_job (sim, "SET " NAMES_SCENE " 0");
    s_send (sim, JOB, JOB_GATEWAY, "RENAME " NAMES_SCENE " " OTHER_KEY);
    while (s_self (sim)->open[JOB] > 0 && count < NATIVE_COUNT) {
        calls[count++] = scene_send (sim, s_draw_node (sim), OP_ADD, add);
        sim_pass (sim, sim->now_us + sim->plan.flush_us / 2, false);
    }
    if (s_self (sim)->open[JOB] > 0)
        sim_fail (sim, "renames", "a RENAME lasts as long as the native increments");
    for (size_t i = 0; i < count; i++)
        scene_reach (sim, scene_wait (sim, calls[i])->status == STATUS_OK, "an add is stored");
    s_check_sum (sim, s_run_job (sim, "GETDEL " OTHER_KEY), count);
}

static void s_rename_both_ways (sim_t *sim, uint32_t writers, const char *command)
{
    s_let_write (sim, writers, command);
    for (unsigned i = 0; i < RENAMES_COUNT; i++) {
        s_run_job (sim, "SET " OTHER_KEY " 1");
        s_run_job (sim, "RENAME " OTHER_KEY " " NAMES_SCENE);
        s_run_job (sim, "RENAME " NAMES_SCENE " " OTHER_KEY);
    }
}

static void s_play_rename (sim_t *sim)
{
    static const uint32_t flushes_us[] = {20000, 100000, 4000};
    s_begin (sim, "renames", GATEWAYS_MAX_COUNT, sim->plan.seed % 2 == 0 ? "--no-discovery" : "");
    busy_key_t *self = s_self (sim);
    sim->plan.flush_us = flushes_us[(sim->plan.seed - 1) % 3];
    self->apart_us = MAX_OF (sim->plan.flush_us / 3, 4 * MS_US);
    for (uint32_t writers = 1; writers <= JOB_GATEWAY; writers++)
        s_drain_gateways (sim, writers);
    s_drain_natives (sim);
    s_rename_both_ways (sim, 1, "SET " NAMES_SCENE " 7");
    s_rename_both_ways (sim, 1, "INCR " NAMES_SCENE);
    for (unsigned i = 0; i < RENAMES_COUNT; i++) {
        s_send (sim, JOB, JOB_GATEWAY + 1, "RENAME " OTHER_KEY " " NAMES_SCENE);
        s_run_job (sim, "RENAME " NAMES_SCENE " " OTHER_KEY);
        s_run_job (sim, "SET " OTHER_KEY " 1");
    }
    s_let_write (sim, 0, NULL);
    s_end (sim);
}

bool busy_key_rename (scenario_t *plan)
{
    s_plan (plan, s_play_rename);
    return true;
}
