/*  last_owner.c - see last_owner.h. */
#include "last_owner.h"

#include <inttypes.h>
#include <stdio.h>

#include "available.h"
#include "core/key/key_expiry.h"
#include "scene.h"
#include "simulator/checkers/inventory.h"
#include "simulator/names.h"
#include "simulator/sim_node.h"
#include "tests/sim/gateways/gateways.h"

#define NODES_COUNT 5u
/* Nodes and gateways have noticed a failure, or its end, after this time. */
constexpr uint64_t NOTICED_S = 12;
/* The first expiry time outlasts the renewal, which waits for NOTICED_S. */
constexpr uint64_t EXPIRY_S = 30;
constexpr uint64_t COMMAND_BYTES = 64;
#define RELAXED_FROM 1000u /* The keys from this number on are relaxed. */
#define OPTIONS "--relaxed burst-1???"

/*  What the last owner has missed. Each has two keys: a string, and then a hash. */
enum { MISSED_KEY, MISSED_EXPIRY, MISSED_RENEWAL, MISSED_DELETE, MISSED_COUNT };
#define KEYS_COUNT (2u * MISSED_COUNT)

typedef struct {
    rng_t rng;
    node_t *owners[3], *fallbacks[2]; /* The first owner is the last one. */
    uint32_t keys;                    /* the number of keys that were used */
    bool relaxes;                     /* the strings that the last owner takes for absent */
    char command[COMMAND_BYTES];      /* the last one */
    bytes_t reply;                    /* to it */
} last_owner_t;

static last_owner_t *s_self (const sim_t *sim)
{
    return scene_state (sim);
}

/* ---- commands ---- */

/*  Gateway i stands beside node i, and the last node has none. */
static const node_t *s_site (const node_t *one, const node_t *other)
{
    return one->index < GATEWAYS_MAX_COUNT ? one : other;
}

/*  Sends VERB KEY REST through the gateway beside `site`. Returns whether the reply is no error. */
static bool s_say (sim_t *sim, const node_t *site, const char *verb, uint32_t key, const char *rest)
{
    last_owner_t *self = s_self (sim);
    char name[32];
    names_burst (key, name, sizeof name);
    snprintf (self->command, sizeof self->command, "%s %s%s", verb, name, rest);
    self->reply = gateways_ask (sim, (uint32_t) site->index, self->command);
    return self->reply.size > 0 && self->reply.data[0] != '-';
}

static void s_prepare (sim_t *sim, const node_t *site, const char *verb, uint32_t key,
                       const char *rest)
{
    scene_reach (sim, s_say (sim, site, verb, key, rest), "two owners serve a command");
}

static void s_try (sim_t *sim, const node_t *site, available_row_t row, const char *verb,
                   uint32_t key, const char *rest)
{
    s_say (sim, site, verb, key, rest);
    if (!sim->failed)
        available_check_command (sim, site, row, s_self (sim)->command, s_self (sim)->reply);
}

/*  Tries each row of the table on new keys, and then on relaxed ones. A cart that is a set stays
 *  writeable only there. */
static void s_visit (sim_t *sim, const node_t *site)
{
    static const struct {
        available_row_t row;
        const char *verb, *rest;
    } commands[] = {
        {AVAILABLE_SET, "SET", " anna EX 3600"}, {AVAILABLE_WRITE, "HSET", " milk 2"},
        {AVAILABLE_COUNT, "SADD", " milk"},      {AVAILABLE_COUNT, "INCR", ""},
        {AVAILABLE_COUNT, "ZINCRBY", " 2 tea"},  {AVAILABLE_READ, "GET", ""},
        {AVAILABLE_READ, "HGETALL", ""},         {AVAILABLE_MAJORITY, "DEL", ""},
        {AVAILABLE_MAJORITY, "EXPIRE", " 60"},   {AVAILABLE_MAJORITY, "SETNX", " anna"},
    };
    for (size_t i = 0; i < sizeof commands / sizeof *commands && !sim->failed; i++)
        s_try (sim, site, commands[i].row, commands[i].verb, s_self (sim)->keys++,
               commands[i].rest);
    for (size_t i = 0; i < sizeof commands / sizeof *commands && !sim->failed; i++)
        s_try (sim, site, available_relax (commands[i].row), commands[i].verb,
               RELAXED_FROM + s_self (sim)->keys++, commands[i].rest);
    const scene_call_t *get = scene_wait (sim, scene_send (sim, site, OP_GET, (request_t){0}));
    available_check_get (sim, site, get->status, get->frame);
}

/* ---- nodes ---- */

static void s_lose (sim_t *sim, node_t *node)
{
    if (rng_below (&s_self (sim)->rng, 2) == 0)
        sim_node_fall (sim, node, FAULT_KILL);
    else
        scene_cut (sim, node, true);
}

/*  Lets all nodes run, and mends all links. */
static void s_heal (sim_t *sim)
{
    for (node_t *node = sim->nodes; node < sim->nodes + NODES_COUNT; node++)
        scene_cut (sim, node, false);
    for (node_t *node = sim->nodes; node < sim->nodes + NODES_COUNT; node++)
        if (!node->up)
            scene_start (sim, node);
    scene_pass (sim, NOTICED_S);
}

/* ---- the acts ---- */

static void s_write_old (sim_t *sim, const node_t *site, uint32_t key)
{
    s_prepare (sim, site, key % 2 ? "HSET" : "SET", key, key % 2 ? " old old" : " old");
}

/*  The fallbacks are cut off too, so that no hint tells the last owner what it has missed. */
static void s_leave_behind (sim_t *sim)
{
    last_owner_t *self = s_self (sim);
    const node_t *site = s_site (self->owners[1], self->owners[2]);
    node_t *const away[] = {self->owners[0], self->fallbacks[0], self->fallbacks[1]};
    char expiry[16];
    snprintf (expiry, sizeof expiry, " %" PRIu64, EXPIRY_S);
    for (uint32_t key = 2 * MISSED_EXPIRY; key < KEYS_COUNT; key++) {
        s_write_old (sim, site, key);
        if (key / 2 == MISSED_RENEWAL)
            s_prepare (sim, site, "EXPIRE", key, expiry);
    }
    scene_pass (sim, 2);
    for (size_t i = 0; i < 3; i++)
        scene_cut (sim, away[i], true);
    scene_pass (sim, NOTICED_S);
    for (uint32_t kind = 0; kind < 2; kind++) {
        s_write_old (sim, site, 2 * MISSED_KEY + kind);
        s_prepare (sim, site, "EXPIRE", 2 * MISSED_EXPIRY + kind, " 1");
        s_prepare (sim, site, "EXPIRE", 2 * MISSED_RENEWAL + kind, " 3600");
        s_prepare (sim, site, "DEL", 2 * MISSED_DELETE + kind, "");
    }
    for (size_t i = 0; i < 3; i++)
        scene_cut (sim, away[i], false);
    s_lose (sim, self->owners[1]);
    s_lose (sim, self->owners[2]);
    scene_pass (sim, EXPIRY_S);
}

/*  Returns true if a reader of the owner's record finds this value, in any field. */
static bool s_shows (sim_t *sim, const node_t *owner, uint32_t key, const char *value)
{
    char name[32];
    object_t object;
    key_expiries_t ends;
    bool shows = false;
    inventory_load (sim, owner->store, names_burst (key, name, sizeof name), INVENTORY_OWN,
                    &object);
    key_expiry_collect (&object, &ends);
    for (size_t i = 0; i < object.siblings.count; i++) {
        const sibling_t *version = &object.siblings.items[i];
        shows |= sibling_is (version, KINDS_LIVE) &&
                 bytes_equal (version->value, bytes_text (value)) &&
                 key_expiry_visible_until (&ends, version) > object_hlc (&object) >> 16;
    }
    object_clear (&object);
    return shows;
}

static void s_check_keys (sim_t *sim)
{
    static const char *const missed[] = {"the key", "its expiry time", "its renewal", "its delete"};
    for (uint32_t key = 0; key < KEYS_COUNT; key++)
        for (size_t i = 0; i < 3; i++) {
            const node_t *owner = s_self (sim)->owners[i];
            bool stays = key / 2 == MISSED_KEY || key / 2 == MISSED_RENEWAL;
            bool old = s_shows (sim, owner, key, "old");
            if (!s_shows (sim, owner, key, "new") || (stays && !old))
                sim_fail (sim, "lost-write", "key %u lacks a value; its last owner had missed %s",
                          key, missed[key / 2]);
            if (old && !stays)
                sim_fail (sim, "resurrection",
                          "key %u has its old value; its last owner had missed %s", key,
                          missed[key / 2]);
        }
}

static void s_write_at_last_owner (sim_t *sim)
{
    last_owner_t *self = s_self (sim);
    size_t stays = rng_below (&self->rng, 2);
    const node_t *site = s_site (self->owners[0], self->fallbacks[stays]);
    scene_reach (sim,
                 !s_shows (sim, self->owners[0], 2 * MISSED_KEY, "old") &&
                     s_shows (sim, self->owners[0], 2 * MISSED_DELETE, "old"),
                 "the last owner has missed writes");
    for (uint32_t key = 0; key < KEYS_COUNT; key += 2) {
        if (self->relaxes && (key / 2 == MISSED_KEY || key / 2 == MISSED_RENEWAL)) {
            s_try (sim, site, AVAILABLE_READ, "DEL", key, "");
            s_try (sim, site, AVAILABLE_READ, "SET", key, " new NX");
        } else
            s_try (sim, site, AVAILABLE_SET, "SET", key, " new");
        s_try (sim, site, AVAILABLE_WRITE, "HSET", key + 1, " new new");
    }
    s_visit (sim, site);
    s_lose (sim, self->fallbacks[!stays]);
    scene_pass (sim, NOTICED_S);
    s_visit (sim, site);
}

static void s_write_without_owner (sim_t *sim)
{
    last_owner_t *self = s_self (sim);
    const node_t *site = s_site (self->fallbacks[0], self->fallbacks[1]);
    for (size_t i = 0; i < 3; i++) {
        s_lose (sim, self->owners[i]);
        scene_pass (sim, NOTICED_S);
        s_visit (sim, site);
    }
    s_lose (sim, self->fallbacks[site == self->fallbacks[0]]);
    scene_pass (sim, NOTICED_S);
    s_visit (sim, site);
}

static void s_play (sim_t *sim)
{
    last_owner_t self = {.fallbacks = {scene_fallback (sim, 0), scene_fallback (sim, 1)},
                         .keys = KEYS_COUNT,
                         .relaxes = sim->plan.seed % 2 == 1};
    scene_set_state (sim, &self);
    rng_seed (&self.rng, sim->plan.seed ^ 0x6f776e6572);
    for (uint8_t i = 0; i < 3; i++)
        self.owners[i] = scene_owner (sim, (uint8_t) ((sim->plan.seed + i) % 3));
    gateways_start (sim, GATEWAYS_MAX_COUNT,
                    self.relaxes ? OPTIONS " --relaxed burst-[04]" : OPTIONS, NULL);
    scene_pass (sim, 2);
    s_leave_behind (sim);
    s_write_at_last_owner (sim);
    s_heal (sim);
    scene_pass (sim, UINT64_C (3) * sim->plan.settings.repair_s);
    s_check_keys (sim);
    s_write_without_owner (sim);
    s_heal (sim);
    gateways_stop (sim);
    scene_set_state (sim, NULL);
}

bool last_owner_direct (scenario_t *plan)
{
    scene_plan (plan, NODES_COUNT, 3, s_play);
    return true;
}
