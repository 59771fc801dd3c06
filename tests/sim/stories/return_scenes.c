/*  return_scenes.c - see return_scenes.h. */
#include "return_scenes.h"

#include <stdio.h>

#include "scene.h"
#include "simulator/checkers/remote_links.h"
#include "simulator/faults.h"
#include "simulator/names.h"
#include "simulator/network.h"
#include "simulator/sim_node.h"
#include "tests/sim/gateways/gateways.h"

/* Nodes and gateways have noticed a failure, or its end, after this time. */
constexpr uint64_t NOTICED_S = 12;
constexpr uint64_t AWAY_US = 40'000'000; /* The writes without the owners take less. */
#define KEYS_COUNT 24u
#define SPARE_COUNT 2u /* further keys, which no read repairs */
constexpr uint64_t TEXT_BYTES = 64;

typedef enum {
    VERB_SET,
    VERB_INCR,
    VERB_DEL,
    VERB_GET,
    VERB_EXPIRE,
    VERB_SETNX,
    VERB_COUNT
} played_verb_t;

typedef struct {
    sim_t *sim;
    rng_t rng;
    unsigned values[KEYS_COUNT + SPARE_COUNT]; /* as in one Redis; 0: the key is absent */
    char command[TEXT_BYTES];                  /* the last one, ... */
    char reply[TEXT_BYTES];                    /* ... and what one Redis answers */
} play_t;

/* ---- commands ---- */

/*  Lets one Redis answer the command. */
static void s_model (play_t *self, played_verb_t verb, unsigned *value, unsigned given)
{
    unsigned number = verb == VERB_INCR ? *value + 1 : (*value > 0) != (verb == VERB_SETNX);
    if (verb == VERB_SET)
        snprintf (self->reply, TEXT_BYTES, "+OK\r\n");
    else if (verb != VERB_GET)
        snprintf (self->reply, TEXT_BYTES, ":%u\r\n", number);
    else if (*value == 0)
        snprintf (self->reply, TEXT_BYTES, "$-1\r\n");
    else
        snprintf (self->reply, TEXT_BYTES, "$%d\r\n%u\r\n", snprintf (NULL, 0, "%u", *value),
                  *value);
    if (verb == VERB_SET || (verb == VERB_SETNX && *value == 0))
        *value = given;
    else if (verb == VERB_INCR || verb == VERB_DEL)
        *value = verb == VERB_INCR ? number : 0;
}

/*  Sends a command that must be served. */
static bytes_t s_send (play_t *self, const node_t *site, played_verb_t verb, uint32_t key)
{
    static const char *const verbs[] = {"SET", "INCR", "DEL", "GET", "EXPIRE", "SETNX"};
    unsigned given = 10000 + (unsigned) rng_below (&self->rng, 80000);
    char name[32], rest[16] = "";
    names_burst (key, name, sizeof name);
    if (verb == VERB_SET || verb >= VERB_EXPIRE)
        snprintf (rest, sizeof rest, " %u", given);
    snprintf (self->command, TEXT_BYTES, "%s %s%s", verbs[verb], name, rest);
    s_model (self, verb, &self->values[key], given);
    bytes_t reply = gateways_ask (self->sim, (uint32_t) site->index, self->command);
    if (bytes_begin (reply, bytes_text ("-")))
        sim_fail (self->sim, "available", "%s gets %.*s", self->command, (int) reply.size - 2,
                  (const char *) reply.data);
    return reply;
}

/*  Writes each key with SET or DEL. If the site has a majority of the votes, INCR works too. */
static void s_write_all (play_t *self, const node_t *site, bool decides)
{
    for (uint32_t key = 0; key < KEYS_COUNT + SPARE_COUNT; key++) {
        played_verb_t verb = (played_verb_t) rng_below (&self->rng, VERB_GET);
        bool fits = verb == VERB_INCR ? decides : self->values[key] != 0;
        s_send (self, site, fits ? verb : VERB_SET, key);
    }
}

/*  Sends a command that must have the reply of one Redis. */
static void s_check (play_t *self, const node_t *site, played_verb_t verb, uint32_t key)
{
    bytes_t reply = s_send (self, site, verb, key);
    if (!bytes_equal (reply, bytes_text (self->reply)))
        sim_fail (self->sim, "redis-read", "with all nodes in reach, %s misses an answered write",
                  self->command);
    if (gateways_of (self->sim)->counted)
        sim_fail (self->sim, "needless-merge", "with all nodes in reach, %s counts as merged",
                  self->command);
}

/*  Tries each key through the gateway beside `site`, or through any if that is NULL. */
static void s_check_all (play_t *self, const node_t *site)
{
    sim_t *sim = self->sim;
    for (uint32_t key = 0; key < KEYS_COUNT && !sim->failed; key++) {
        const node_t *at = site ? site : &sim->nodes[rng_below (&self->rng, GATEWAYS_MAX_COUNT)];
        s_check (self, at, (played_verb_t) rng_below (&self->rng, VERB_COUNT), key);
        s_check (self, at, VERB_GET, key);
        sim_pass (sim, sim->now_us + rng_below (&self->rng, 1 + key * UINT64_C (100000)), false);
    }
}

/*  Starts the gateways, gives half of the keys a value, and holds repair back. */
static void s_open (play_t *self, sim_t *sim, uint32_t gateways)
{
    *self = (play_t){.sim = sim};
    rng_seed (&self->rng, sim->plan.seed ^ 0x72657475726e);
    gateways_start (sim, gateways, "", NULL);
    scene_pass (sim, 2);
    for (uint32_t key = 0; key < KEYS_COUNT; key += 2)
        s_check (self, sim->nodes, (played_verb_t) rng_below (&self->rng, VERB_DEL), key);
    scene_pass (sim, NOTICED_S);
    scene_hold_repair (sim, true);
}

/* ---- the owners of one region ---- */

/*  Only the owners in `back` answer, and they know of hints that they cannot get. */
static void s_check_silence (play_t *self, unsigned back)
{
    sim_t *sim = self->sim;
    gateways_stop (sim);
    gateways_start (sim, GATEWAYS_MAX_COUNT, "--no-merge --no-discovery", NULL);
    scene_pass (sim, 2);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        sim->nodes[i].port_closed = !(back >> i & 1);
    const node_t *site = &sim->nodes[__builtin_ctz (back)];
    for (uint32_t i = 0; i < SPARE_COUNT && site->index < GATEWAYS_MAX_COUNT; i++) {
        s_send (self, site, i == 0 ? VERB_GET : VERB_INCR, KEYS_COUNT + i);
        if (!gateways_of (sim)->counted)
            sim_fail (sim, "redis-read", "%s may miss a write, and is not counted", self->command);
    }
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        sim->nodes[i].port_closed = false;
}

static void s_play_owners (sim_t *sim)
{
    play_t self;
    s_open (&self, sim, GATEWAYS_MAX_COUNT);
    unsigned count = sim->plan.seed % 4 == 0 ? 3 : 2, away = 0;
    uint64_t back_us = sim->now_us + AWAY_US;
    for (unsigned i = 0; i < count; i++) {
        node_t *owner = scene_owner (sim, (uint8_t) ((sim->plan.seed + i) % 3));
        away |= 1u << owner->index;
        scene_take_away (sim, owner, (scene_away_t) rng_below (&self.rng, SCENE_CUT_OFF + 1),
                         AWAY_US);
    }
    scene_pass (sim, NOTICED_S);
    /* A SET without any owner does not replace a counter, so it gets only the absent keys. */
    const node_t *site = &sim->nodes[__builtin_ctz (~away)];
    for (uint32_t key = 0; count == 3 && key < KEYS_COUNT + SPARE_COUNT; key++)
        if (self.values[key] == 0)
            s_send (&self, site, VERB_SET, key);
    if (count == 2)
        s_write_all (&self, site, false);
    scene_reach (sim, sim->now_us < back_us, "the owners miss the writes");
    sim_pass (sim, back_us, false);
    scene_pass (sim, sim->plan.nodes_count > LIMIT_MESH_COUNT ? NOTICED_S : 3);
    s_check_all (&self, NULL);
    s_check_silence (&self, away);
    gateways_stop (sim);
    scene_hold_repair (sim, false);
}

bool return_scenes_owners (scenario_t *plan)
{
    scene_plan (plan, plan->seed % 5 == 0 ? 12 : 5, 3, s_play_owners);
    return true;
}

/* ---- a whole region ---- */

static void s_check_local (sim_t *sim, const node_t *east, const node_t *west)
{
    SCENE_AWAIT (sim, 120, !scene_has_hint (east), "the outbox is delivered");
    scene_pass (sim, NOTICED_S);
    scene_hold_repair (sim, true);
    faults_cut_region (sim, west, sim->now_us + NOTICED_S * UINT64_C (1000000));
    scene_ask (sim, east, OP_PUT, scene_value ("new"));
    scene_pass (sim, 2 * NOTICED_S);
    scene_reach (sim, scene_has_hint (east), "an outbox waits after a cut");
    uint64_t began_us = sim->now_us;
    scene_ask (sim, west, OP_GET, (request_t){0});
    sim_measure (sim, "local", remote_links_grade (sim, sim->now_us - began_us),
                 "a get waits for the link after a cut");
    scene_hold_repair (sim, false);
}

static void s_play_site (sim_t *sim)
{
    play_t self;
    const node_t *east = &sim->nodes[0], *west = &sim->nodes[1];
    scene_ask_replicas (sim, sim->plan.first_n);
    scene_await_voters (sim);
    s_open (&self, sim, 2);
    uint64_t back_us = sim->now_us + AWAY_US;
    for (size_t i = 1; i < sim->plan.nodes_count; i += 2)
        scene_take_away (sim, &sim->nodes[i], (scene_away_t) rng_below (&self.rng, SCENE_CUT_OFF),
                         AWAY_US);
    scene_pass (sim, NOTICED_S);
    s_write_all (&self, east, true);
    scene_ask (sim, east, OP_PUT, scene_value ("old"));
    sim_pass (sim, back_us + 1000, false);
    if (!scene_shows (scene_ask (sim, west, OP_GET, (request_t){0}), "old"))
        sim_fail (sim, "stale-read", "the first get after a return misses a write");
    scene_pass (sim, 3);
    gateways_restart (sim, 1); /* So it stays with its own region. */
    s_check_all (&self, west);
    gateways_stop (sim);
    scene_hold_repair (sim, false);
    s_check_local (sim, east, west);
}

bool return_scenes_site (scenario_t *plan)
{
    uint8_t n = plan->seed % 3 == 0 ? 3 : 1;
    scene_plan_regions (plan, 2, 2u * n, n, s_play_site);
    plan->settings.r = plan->settings.w = n / 2 + 1;
    return true;
}

/* ---- a delivery during a get ---- */

static bool s_asks_holder (const message_t *message)
{
    return message->type == MESSAGE_read && message->read.hint;
}

static void s_play_delivery (sim_t *sim)
{
    node_t *node = scene_owner (sim, 0);
    const node_t *holders[] = {scene_fallback (sim, 0), scene_fallback (sim, 1)};
    request_t one = {0};
    GIVE (request, &one, r, 1);
    scene_all_work (sim, "hints", false);
    for (uint8_t slot = 0; slot < 3; slot++)
        scene_take_away (sim, scene_owner (sim, slot), SCENE_CUT_OFF, AWAY_US);
    scene_pass (sim, NOTICED_S);
    scene_ask (sim, holders[0], OP_PUT, scene_value ("new"));
    sim_pass (sim, sim->now_us + AWAY_US, false);
    scene_reach (sim, !scene_shows (scene_ask (sim, node, OP_GET, one), "new"),
                 "a get with r = 1 takes one owner's word");
    node->holds = s_asks_holder;
    const scene_call_t *get = scene_send (sim, node, OP_GET, scene_patient ((request_t){0}));
    SCENE_AWAIT (sim, 1, sim->held.count > 0, "a get asks the holders");
    scene_all_work (sim, "hints", true);
    SCENE_AWAIT (sim, 5, !scene_has_hint (holders[0]) && !scene_has_hint (holders[1]),
                 "the hints are delivered");
    node->holds = NULL;
    network_release (sim);
    if (!scene_shows (&scene_wait (sim, get)->reply, "new"))
        sim_fail (sim, "stale-read", "a get misses a write that was delivered while it ran");
}

bool return_scenes_delivery (scenario_t *plan)
{
    scene_plan (plan, 5, 3, s_play_delivery);
    return true;
}
