/*  redis_claims.c - see redis_claims.h. */
#include "redis_claims.h"

#include <stdio.h>
#include <string.h>

#include "client/dispatch/prior_read.h"
#include "scene.h"
#include "tests/sim/checkers/redis_model.h"
#include "tests/sim/gateways/gateways.h"

/* Nodes and gateways have noticed a cut, or its end, after this time. */
constexpr uint64_t NOTICED_S = 12;
constexpr uint64_t REPLY_S = 40;
#define ROUNDS_COUNT 2u /* of each phase */

typedef enum { HEALTHY, JUST_CUT, NOTICED, HEALED, PHASES_COUNT } phase_t;

/*  In a round, each gateway gets each kind of claim from a client of its own. */
enum { INCR, HINCRBY, ZINCRBY, DEL, GET_DEL, SADD, SREM, HDEL, ZREM, TRIM, HSET, KINDS_COUNT };
#define COUNTERS_COUNT DEL
#define CLIENTS_COUNT (GATEWAYS_MAX_COUNT * KINDS_COUNT)
#define WRITER CLIENTS_COUNT /* These two clients make no claims. */
#define RENEWER (CLIENTS_COUNT + 1)
#define RACES_COUNT 10u
static_assert (PHASES_COUNT <= 10 / ROUNDS_COUNT, "a round has one digit, and a number one bit");

/*  The key of a code ends in the number of its round, for which `#` stands. */
static const struct {
    const char *name, *lines;
    bool merges;      /* It is served on both sides of a cut. */
    const char *fill; /* makes the key, with a second item that keeps it in being */
} s_kinds[] = {
    [INCR] = {"INCR", "INCR order\n", .merges = false},
    [HINCRBY] = {"HINCRBY", "HINCRBY stock tea 1\n", .merges = false},
    [ZINCRBY] = {"ZINCRBY", "ZINCRBY sold 1 tea\n", .merges = false},
    [DEL] = {"DEL", "DEL code-#\n", .merges = true},
    [GET_DEL] = {"MULTI GET DEL", "MULTI\nGET voucher-#\nDEL voucher-#\nEXEC\n", .merges = false},
    [SADD] = {"SADD", "SADD paid #\n", .merges = false},
    [SREM] = {"SREM", "SREM seats #\n", .fill = "SADD seats other #\n"},
    [HDEL] = {"HDEL", "HDEL gifts #\n", .fill = "HSET gifts other 1 # 1\n"},
    [ZREM] = {"ZREM", "ZREM due #\n", .fill = "ZADD due 99 other # #\n"},
    [TRIM] = {"ZREMRANGEBYSCORE", "ZREMRANGEBYSCORE jobs # #\n", .merges = true,
              .fill = "ZADD jobs 99 other # #\n"},
    [HSET] = {"HSET", "HSET cart tea #\n", .merges = true},
};

typedef struct {
    rng_t rng;
    phase_t phase;
    unsigned round, awaited;
    unsigned side;                   /* the nodes on one side of the cut, with a bit for each */
    unsigned deleted[2], doubted[2]; /* DELs of this round on each side: served, and refused */
    uint64_t given[COUNTERS_COUNT];  /* a bit for each number */
    int64_t counted[COUNTERS_COUNT]; /* increments that may have taken effect */
    unsigned redeemed[KINDS_COUNT];  /* in this round */
    int64_t shown;                   /* the last reply to RENEWER */
    unsigned served[PHASES_COUNT], refused[PHASES_COUNT]; /* increments */
} redis_claims_t;

static redis_claims_t *s_self (const sim_t *sim)
{
    return scene_state (sim);
}

/* ---- replies ---- */

static void s_take_number (sim_t *sim, unsigned kind, bytes_t reply)
{
    redis_claims_t *self = s_self (sim);
    bool refused = bytes_begin (reply, bytes_text ("-TRYAGAIN "));
    self->refused[self->phase] += refused;
    self->counted[kind] += !refused;
    if (reply.data[0] == '-')
        return;
    int64_t number = redis_model_read (reply).numbers[0];
    if (number < 1 || number > 63 || (self->given[kind] >> number & 1))
        sim_fail (sim, "given-once", "%s gives the number %lld twice", s_kinds[kind].name,
                  (long long) number);
    self->given[kind] |= UINT64_C (1) << (number & 63);
    self->served[self->phase]++;
}

static void s_listen (sim_t *sim, const gateway_news_t *news)
{
    redis_claims_t *self = s_self (sim);
    unsigned kind = news->client % KINDS_COUNT;
    bool queues = kind == GET_DEL && news->reply.size > 0 && news->reply.data[0] == '+';
    if (!news->ends || queues)
        return;
    self->awaited--;
    bool fails = news->reply.data[0] == '-';
    if (news->client == RENEWER)
        self->shown = redis_model_read (news->reply).numbers[0];
    unsigned side = self->side >> news->client / KINDS_COUNT & 1;
    self->deleted[side] += kind == DEL && !fails;
    if (news->client >= CLIENTS_COUNT)
        scene_reach (sim, !fails, "the keys are written");
    else if (kind < COUNTERS_COUNT)
        s_take_number (sim, kind, news->reply);
    else if (kind == DEL && bytes_begin (news->reply, bytes_text ("-TRYAGAIN " PRIOR_READ_DOUBT)))
        self->doubted[side]++;
    else if (fails && s_kinds[kind].merges && self->phase == NOTICED)
        sim_fail (sim, "available", "in a cut, %s gets %.*s", s_kinds[kind].name,
                  (int) news->reply.size - 2, (const char *) news->reply.data);
    else if (!fails && kind != HSET && redis_model_read (news->reply).numbers[0] == 1 &&
             ++self->redeemed[kind] > 1)
        sim_fail (sim, "given-once", "%s redeems code %u twice", s_kinds[kind].name, self->round);
}

static void s_await (sim_t *sim)
{
    SCENE_AWAIT (sim, REPLY_S, s_self (sim)->awaited == 0, "each command has its reply");
}

/*  Sends the lines with the round's digit in place of each `#`. */
static void s_send (sim_t *sim, uint32_t gateway, uint32_t client, const char *text, unsigned round)
{
    char lines[96];
    snprintf (lines, sizeof lines, "%s", text);
    for (char *mark; (mark = strchr (lines, '#'));)
        *mark = (char) ('0' + round);
    s_self (sim)->awaited++;
    gateways_send_pipeline (sim, gateway, client, bytes_text (lines));
}

/* ---- the acts ---- */

/*  Plain SETs give the codes no revision, so only the rule for DEL makes them decided. The first
 *  counter has a value, and the others are bare. */
static void s_write_keys (sim_t *sim)
{
    for (unsigned round = 0; round < PHASES_COUNT * ROUNDS_COUNT && !sim->failed; round++) {
        s_send (sim, 0, WRITER, "MSET code-# 1 voucher-# 1 order 0\n", round);
        s_await (sim);
        for (unsigned kind = 0; kind < KINDS_COUNT && !sim->failed; kind++) {
            if (s_kinds[kind].fill)
                s_send (sim, 0, WRITER, s_kinds[kind].fill, round);
            s_await (sim);
        }
    }
    scene_pass (sim, 2);
}

/*  A GETEX that shows the old value has come before the SET, whose value then never expires. */
static void s_race_renewal (sim_t *sim, unsigned round)
{
    s_send (sim, 0, WRITER, "SET plan-# 1 EX 600\n", round);
    s_await (sim);
    s_send (sim, 1 + round % 3, RENEWER, "GETEX plan-# EX 900\n", round);
    s_send (sim, 0, WRITER, "SET plan-# 2\n", round);
    s_await (sim);
    bool renewed_old = s_self (sim)->shown == 1;
    s_send (sim, 0, RENEWER, "TTL plan-#\n", round);
    s_await (sim);
    if (renewed_old && s_self (sim)->shown != -1)
        sim_fail (sim, "one-redis", "GETEX shows the old value of plan-%u, and renews the new one",
                  round);
}

/*  Returns true if the side has a single owner, which cannot say that a key is missing. */
static bool s_has_one_owner (sim_t *sim, unsigned side)
{
    unsigned owners = 0;
    for (uint8_t slot = 0; slot < sim->plan.settings.n && sim->plan.regions_count == 0; slot++)
        owners += (s_self (sim)->side >> scene_owner (sim, slot)->index & 1) == side;
    return owners == 1;
}

/*  A DEL that finds the code is served. One that comes after it, on a side with one owner, is a
 *  delete of a missing key, and is refused. The last gateway of each side sends one such DEL. */
static void s_check_deletes (sim_t *sim)
{
    redis_claims_t *self = s_self (sim);
    for (unsigned side = 0; side < 2 && !sim->failed; side++) {
        bool alone = s_has_one_owner (sim, side);
        if (self->doubted[side] > 0 && (!alone || self->deleted[side] == 0))
            sim_fail (sim, "available", "in a cut, a DEL is refused although %s",
                      alone ? "its side has the code" : "two owners are in reach");
        uint32_t gateway = GATEWAYS_MAX_COUNT - 1;
        while (gateway > 0 && (self->side >> gateway & 1) != side)
            gateway--;
        self->doubted[side] = 0;
        self->awaited++;
        gateways_send (sim, gateway, gateway * KINDS_COUNT + DEL, "DEL code-%u", self->round);
        s_await (sim);
        if (self->doubted[side] != alone)
            sim_fail (sim, "available", "with %s in reach, the DEL of a missing key is %s",
                      alone ? "one owner" : "two owners", alone ? "served" : "refused");
    }
}

static void s_play_round (sim_t *sim)
{
    redis_claims_t *self = s_self (sim);
    memset (self->redeemed, 0, sizeof self->redeemed);
    self->deleted[0] = self->deleted[1] = self->doubted[0] = self->doubted[1] = 0;
    uint32_t first = (uint32_t) rng_below (&self->rng, CLIENTS_COUNT);
    for (uint32_t i = 0; i < CLIENTS_COUNT; i++) {
        uint32_t client = (first + i) % CLIENTS_COUNT;
        s_send (sim, client / KINDS_COUNT, client, s_kinds[client % KINDS_COUNT].lines,
                self->round);
    }
    s_await (sim);
    for (unsigned kind = 0; kind < COUNTERS_COUNT; kind++)
        if (self->given[kind] >> self->counted[kind] > 1)
            sim_fail (sim, "given-once", "%s counts a refused increment", s_kinds[kind].name);
    if (self->phase == NOTICED)
        s_check_deletes (sim);
    for (unsigned kind = DEL; kind < HSET; kind++)
        if (self->phase == HEALTHY || self->phase == HEALED)
            scene_reach (sim, self->redeemed[kind] == 1, "one client redeems each code");
    self->round++;
}

/*  Ends the links between the nodes in `side`, which has a bit for each, and all others. */
static void s_cut (sim_t *sim, unsigned side, uint64_t until_us)
{
    sim->changed_us = sim->now_us;
    for (size_t from = 0; from < sim->plan.nodes_count; from++)
        for (size_t to = 0; to < sim->plan.nodes_count; to++)
            if ((side >> from & 1) != (side >> to & 1))
                sim->links[from][to].dead_until_us = until_us;
}

static void s_play (sim_t *sim, unsigned side)
{
    redis_claims_t self = {.side = side};
    scene_set_state (sim, &self);
    rng_seed (&self.rng, sim->plan.seed ^ 0x636c61696d73);
    gateways_start_given (sim, GATEWAYS_MAX_COUNT, (uint32_t[]){1, 2, 4, 8}, "", s_listen);
    scene_pass (sim, 2);
    s_write_keys (sim);
    for (unsigned i = 0; i < RACES_COUNT && sim->plan.regions_count == 0 && !sim->failed; i++)
        s_race_renewal (sim, i);
    for (; self.phase < PHASES_COUNT && !sim->failed; self.phase++) {
        if (self.phase == JUST_CUT || self.phase == HEALED)
            s_cut (sim, side, self.phase == JUST_CUT ? UINT64_MAX / 2 : sim->now_us);
        if (self.phase >= NOTICED)
            scene_pass (sim, NOTICED_S);
        for (unsigned i = 0; i < ROUNDS_COUNT && !sim->failed; i++)
            s_play_round (sim);
    }
    scene_reach (sim, self.served[NOTICED] > 0 && self.refused[NOTICED] > 0,
                 "one side of the cut counts, and the other is refused");
    scene_reach (sim, self.served[HEALED] > 0, "the counting goes on after the cut");
    gateways_stop (sim);
    scene_set_state (sim, NULL);
}

/*  The small side has one owner and one fallback, or two owners. The last node has no gateway. */
static void s_play_cut (sim_t *sim)
{
    const node_t *owner = scene_owner (sim, (uint8_t) (sim->plan.seed % 3));
    const node_t *other = sim->plan.seed / 3 % 3 > 0
                              ? scene_fallback (sim, (unsigned) (sim->plan.seed % 2))
                              : scene_owner (sim, (uint8_t) ((sim->plan.seed + 1) % 3));
    s_play (sim, 1u << owner->index | 1u << other->index);
}

bool redis_claims_cut (scenario_t *plan)
{
    scene_plan (plan, 5, 3, s_play_cut);
    return true;
}

static void s_play_regions (sim_t *sim)
{
    scene_ask_replicas (sim, 3);
    scene_await_voters (sim);
    s_play (sim, 0x15);
}

bool redis_claims_regions (scenario_t *plan)
{
    return scene_plan_regions (plan, 2, 6, 3, s_play_regions);
}
