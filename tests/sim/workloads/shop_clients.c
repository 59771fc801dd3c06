/*  shop_clients.c - see shop_clients.h. */
#include "shop_clients.h"

#include <stdlib.h>

#include "counter_clients.h"
#include "messages/memory.h"
#include "scenario_changes.h"
#include "simulator/random_clients.h"
#include "simulator/workload.h"
#include "tests/sim/checkers/blind_writes.h"
#include "tests/sim/checkers/counts.h"
#include "tests/sim/checkers/shop_history.h"
#include "tests/sim/checkers/shop_mints.h"
#include "tests/sim/checkers/shop_replies.h"
#include "tests/sim/checkers/shop_space.h"

#define TRIES_MAX 5u
#define COMMON_COUNT 2u
constexpr uint64_t LONG_TTL_MS = LIMIT_TTL_S * 500ull; /* beyond the error of any clock */

typedef enum { USE_COUNT, USE_SESSION, USE_CART, USES } use_t;

typedef enum {
    STAGE_READ,   /* the operation ends with this read */
    STAGE_BASIS,  /* it reads the context for its write */
    STAGE_TICKET, /* it asks for the ticket of its write */
    STAGE_WRITE
} stage_t;

typedef struct {
    uint32_t own; /* the key that only this client uses */
    uint32_t key; /* the key of the present operation */
    stage_t stage;
    shop_write_t draft;  /* the present write, until it is sent */
    shop_write_t *write; /* the present write in the history, once it is sent */
    bytes_t ticket;      /* the ticket of the present write, owned, or no bytes */
} shopper_t;

typedef struct {
    shopper_t *items; /* one for each client */
    uint32_t common[COMMON_COUNT];
    uint32_t used; /* the number of keys that have been taken */
} shop_clients_t;

static shop_clients_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &shop_clients_workload);
}

static bool s_has (const sim_t *sim, unsigned option)
{
    return scenario_has_option (&sim->plan, &shop_clients_workload, option);
}

static bool s_one_in (rng_t *rng, uint64_t count)
{
    return rng_below (rng, count) == 0;
}

/* ---- drawing a write ---- */

static use_t s_use (const sim_t *sim, uint32_t key)
{
    return s_has (sim, SHOP_RESETS) ? USE_COUNT : (use_t) ((key + sim->plan.seed) % USES);
}

static unsigned s_draw_field (const sim_t *sim, rng_t *rng, uint32_t key)
{
    if (s_use (sim, key) == USE_CART || s_one_in (rng, 8))
        return 1u << rng_below (rng, NAMES_FIELDS);
    return s_use (sim, key) == USE_SESSION ? SHOP_OWN : 1u << key % 2;
}

/*  Most ends come within a few operations. Half of the counts never end, because an end excuses a
 *  missing add. */
static uint64_t s_draw_ttl (const sim_t *sim, rng_t *rng, uint32_t key)
{
    if (s_one_in (rng, 4) || s_has (sim, SHOP_RESETS) ||
        (s_use (sim, key) == USE_COUNT && key % 4 < 2))
        return LONG_TTL_MS;
    return scenario_wait (rng, sim->plan.mean_think_us / (s_one_in (rng, 2) ? 500 : 100));
}

static void s_draw_changes (const sim_t *sim, rng_t *rng, uint32_t key, shop_write_t *write)
{
    for (uint64_t left = 1 + rng_below (rng, 4); left > 0; left--) {
        unsigned field = s_draw_field (sim, rng, key);
        if (s_one_in (rng, 4))
            write->deletes |= field;
        else if (s_one_in (rng, 5) != (s_use (sim, key) == USE_COUNT))
            write->adds |= field;
        else
            write->puts |= field;
    }
    write->puts &= ~write->adds;
}

static shop_write_t s_draw_write (const sim_t *sim, rng_t *rng, uint32_t key)
{
    static const op_t ops[USES][10] = {
        [USE_COUNT] = {OP_ADD, OP_ADD, OP_ADD, OP_ADD, OP_DELETE, OP_DELETE, OP_DELETE, OP_WRITE,
                       OP_WRITE, OP_EXPIRE},
        [USE_SESSION] = {OP_PUT, OP_PUT, OP_PUT, OP_DELETE, OP_WRITE, OP_WRITE, OP_EXPIRE,
                         OP_EXPIRE, OP_EXPIRE, OP_PERSIST},
        [USE_CART] = {OP_PUT, OP_PUT, OP_ADD, OP_DELETE, OP_DELETE, OP_WRITE, OP_WRITE, OP_WRITE,
                      OP_WRITE, OP_EXPIRE}};
    op_t op = ops[s_use (sim, key)][rng_below (rng, sizeof ops[0] / sizeof ops[0][0])];
    if (s_has (sim, SHOP_FOLDS) && s_one_in (rng, 2))
        op = OP_ADD;
    unsigned field = s_draw_field (sim, rng, key);
    shop_write_t write = {.op = op,
                          .puts = op == OP_PUT ? field : 0,
                          .adds = op == OP_ADD ? field : 0,
                          .deletes = op == OP_DELETE ? field : 0};
    if (op == OP_WRITE)
        s_draw_changes (sim, rng, key, &write);
    if (write.deletes & SHOP_OWN)
        write.deletes = SHOP_ALL;
    if (op == OP_EXPIRE || ((op == OP_WRITE || op == OP_ADD) && s_one_in (rng, 3)))
        write.key_end.ttl_ms = s_draw_ttl (sim, rng, key);
    else if (op == OP_PERSIST || (op == OP_WRITE && s_one_in (rng, 2)))
        write.key_end.ttl_ms = SHOP_NEVER;
    else
        write.keep_ttl = write.puts != 0 && s_one_in (rng, 4);
    if (write.puts != 0 && !write.keep_ttl && s_one_in (rng, op == OP_PUT ? 2 : 5))
        write.value_end.ttl_ms = (s_draw_ttl (sim, rng, key) / 1000 + 1) * 1000;
    return write;
}

/*  Draws the write of a Redis SET. */
static shop_write_t s_draw_blind (const sim_t *sim, rng_t *rng, uint32_t key)
{
    return (shop_write_t){.op = OP_WRITE,
                          .replace = true,
                          .puts = SHOP_OWN,
                          .deletes = SHOP_ALL,
                          .key_end.ttl_ms =
                              s_one_in (rng, 2) ? SHOP_NEVER : s_draw_ttl (sim, rng, key)};
}

/* ---- requests ---- */

/*  Appends a change for each of the fields. */
static void s_describe_changes (const shop_write_t *write, op_t op, unsigned fields,
                                change_list_t *changes)
{
    for (uint8_t field = 0; field < NAMES_FIELDS; field++) {
        if (!(fields >> field & 1))
            continue;
        change_t *change = &changes->items[changes->count++];
        GIVE (change, change, op, bytes_text (op_name (op)));
        if (field > 0)
            GIVE (change, change, field, names_field (field));
        if (op == OP_ADD)
            GIVE (change, change, amount, (int64_t) 1 << 2 * write->id[1]);
        if (op == OP_PUT)
            GIVE (change, change, value, bytes_view (write->id, sizeof write->id));
        if (op == OP_PUT && write->value_end.ttl_ms > 0)
            GIVE (change, change, ttl, (uint32_t) (write->value_end.ttl_ms / 1000));
    }
}

/*  The request borrows `room`, which holds two changes for each field. */
static void s_describe (const shop_write_t *write, change_t *room, request_t *request)
{
    change_list_t changes = {.items = room};
    s_describe_changes (write, OP_PUT, write->puts, &changes);
    s_describe_changes (write, OP_ADD, write->adds, &changes);
    s_describe_changes (write, OP_DELETE, write->deletes == SHOP_ALL ? SHOP_OWN : write->deletes,
                        &changes);
    if (write->op == OP_WRITE)
        GIVE (request, request, changes, changes);
    else if (room->field.size > 0)
        GIVE (request, request, field, room->field);
    if (write->op == OP_PUT)
        GIVE (request, request, value, room->value);
    if (write->op == OP_PUT && room->ttl > 0)
        GIVE (request, request, ttl, room->ttl);
    if (write->op == OP_ADD)
        GIVE (request, request, amount, room->amount);
    else
        GIVE (request, request, put_id, bytes_view (write->id, sizeof write->id));
    if (write->basis.context.size > 0)
        GIVE (request, request, context, bytes_lend (write->basis.context));
    if (write->key_end.ttl_ms > 0 && write->key_end.ttl_ms != SHOP_NEVER)
        GIVE (request, request, ttl_ms, write->key_end.ttl_ms);
    if (write->key_end.ttl_ms == SHOP_NEVER && write->op == OP_WRITE)
        GIVE (request, request, persist, true);
    if (write->keep_ttl)
        GIVE (request, request, keep_ttl, true);
    if (write->replace)
        GIVE (request, request, replace, true);
}

/*  Half of the own keys get default quorums alone. */
static bool s_keeps_defaults (const sim_t *sim, const shopper_t *self)
{
    return self->key == self->own && self->key % 8 < 4 && shop_history_knows_quorums (sim);
}

/*  Sends to any node, so that homes often know less than their clients. */
static void s_ask (sim_t *sim, uint32_t client, stage_t stage, request_spec_t spec)
{
    shopper_t *self = &s_self (sim)->items[client];
    self->stage = stage;
    spec.client = client;
    spec.key = self->key;
    spec.explain |= s_keeps_defaults (sim, self); /* It tells whether a fallback has counted. */
    spec.change = NO_CHANGE;
    sim->clients[client].home =
        (uint32_t) rng_below (&sim->clients[client].rng, sim->plan.nodes_count);
    random_clients_ask (sim, client, &spec, random_clients_choose_node (sim, client));
}

/*  The other own keys, and half of the common keys, get strict quorums alone. */
static bool s_draw_strict (const sim_t *sim, const shopper_t *self, rng_t *rng)
{
    if (s_keeps_defaults (sim, self))
        return false;
    return self->key == self->own || (self->key % 8 >= 4 && !s_has (sim, SHOP_RESETS)) ||
           s_one_in (rng, 5);
}

/*  Reads at least these fields. */
static void s_read (sim_t *sim, uint32_t client, stage_t stage, unsigned fields)
{
    const shopper_t *self = &s_self (sim)->items[client];
    rng_t *rng = &sim->clients[client].rng;
    request_spec_t spec = {.op = stage == STAGE_READ && s_one_in (rng, 6) ? OP_TTL : OP_GET};
    bool all = __builtin_popcount (fields) != 1 || s_one_in (rng, 2);
    spec.strict = s_draw_strict (sim, self, rng);
    spec.r = !spec.strict && !s_keeps_defaults (sim, self) && !s_one_in (rng, 3);
    spec.field = all ? 0 : (uint8_t) __builtin_ctz (fields);
    if (spec.op == OP_GET) {
        spec.fields = spec.explain = all;
        spec.times = !s_one_in (rng, 4);
        spec.newest = s_one_in (rng, 6);
    }
    key_name_t names[NAMES_FIELDS];
    request_t rest = {0};
    /* A kept state serves no get with `fields`, so this one names all fields instead. */
    if (spec.fields && sim->plan.settings.kept_bytes > 0) {
        for (uint8_t field = 0; field < NAMES_FIELDS; field++)
            names[field].bytes = names_field (field);
        GIVE (request, &rest, only, ((key_name_list_t){names, NAMES_FIELDS}));
        spec.rest = &rest;
    }
    s_ask (sim, client, stage, spec);
}

static void s_try (sim_t *sim, uint32_t client)
{
    shopper_t *self = &s_self (sim)->items[client];
    change_t room[2 * NAMES_FIELDS] = {0};
    request_t request = {0};
    s_describe (self->write, room, &request);
    if (sim->plan.first_n == 0)
        GIVE (request, &request, w, self->write->w);
    if (self->ticket.size > 0)
        GIVE (request, &request, ticket, bytes_lend (self->ticket));
    if (HAS (request, &request, put_id) && self->write->sent > self->write->refused)
        GIVE (request, &request, again, true);
    self->write->sent++;
    self->write->tried_us = sim->now_us;
    s_ask (sim, client, STAGE_WRITE,
           (request_spec_t){.op = self->write->op,
                            .strict = self->write->strict,
                            .own_write = self->write->id[1] + 1u,
                            .rest = &request});
    client_t *own = &sim->clients[client];
    /* After a broken connection, a gateway sends the write again at once. */
    if (self->write->replace && self->write->sent == 1 && sim->plan.on[FAULT_IMPATIENT] &&
        s_one_in (&own->rng, 2))
        sim_after (sim, scenario_magnitude (&own->rng, 100, 5000),
                   (action_t){.kind = ACTION_CLIENT, .who = client, .life = own->generation});
}

/*  Enters the draft into the history, and sends it. NULL: it has no context. */
static void s_write (sim_t *sim, uint32_t client, const shop_basis_t *basis)
{
    shopper_t *self = &s_self (sim)->items[client];
    rng_t *rng = &sim->clients[client].rng;
    shop_key_t *key = shop_history_key (sim, self->key);
    if (key->count == SHOP_WRITES_MAX) {
        random_clients_rest (sim, client);
        return;
    }
    shop_write_t *write = self->write = &key->writes[key->count];
    bool may_lower_w = !scenario_loses (&sim->plan) && !scenario_reconfigures (&sim->plan) &&
                       !s_keeps_defaults (sim, self);
    *write = self->draft;
    write->id[0] = (uint8_t) self->key;
    write->id[1] = (uint8_t) key->count++;
    write->strict = s_draw_strict (sim, self, rng);
    write->w = !write->strict && may_lower_w && !write->replace && !s_one_in (rng, 3)
                   ? 1
                   : sim->plan.settings.w;
    write->sent_us = sim->now_us;
    if (basis != NULL)
        write->basis = shop_history_copy (basis);
    blind_writes_sent (key, write);
    const uint32_t *shown = write->basis.shown.of;
    trace_say (
        &sim->trace, sim->now_us,
        "write %u of key-%u: %s, puts %x, adds %x, deletes %x, ttl %lld, of values %lld%s%s, "
        "%s %x %x %x %x",
        write->id[1], self->key, op_name (write->op), write->puts, write->adds, write->deletes,
        (long long) write->key_end.ttl_ms, (long long) write->value_end.ttl_ms,
        write->keep_ttl  ? ", keep_ttl"
        : write->replace ? ", replace"
                         : "",
        write->strict ? ", strict" : "", basis != NULL ? "saw" : "blind", shown[0], shown[1],
        shown[2], shown[3]);
    if (write->adds != 0 && !s_one_in (rng, 4))
        s_ask (sim, client, STAGE_TICKET, (request_spec_t){.op = OP_ADD});
    else
        s_try (sim, client);
}

/* ---- operations ---- */

static uint32_t s_choose_key (sim_t *sim, shopper_t *self, rng_t *rng)
{
    shop_clients_t *all = s_self (sim);
    if (s_has (sim, SHOP_FOLDS))
        return s_one_in (rng, 2) ? self->key : (uint32_t) rng_below (rng, sim->plan.keys_count);
    if (s_one_in (rng, 30)) /* a key that may have rested for long */
        return (uint32_t) rng_below (rng, all->used);
    bool own = s_one_in (rng, s_has (sim, SHOP_RESETS) ? 10 : 2);
    uint32_t *key = own ? &self->own : &all->common[rng_below (rng, COMMON_COUNT)];
    if (shop_history_key (sim, *key)->count == SHOP_WRITES_MAX ||
        (own && shop_history_key (sim, *key)->server.left))
        *key =
            all->used < sim->plan.keys_count ? all->used++ : (uint32_t) rng_below (rng, all->used);
    return *key;
}

static void s_begin (sim_t *sim, uint32_t client)
{
    shopper_t *self = &s_self (sim)->items[client];
    rng_t *rng = &sim->clients[client].rng;
    bytes_clear (&self->ticket);
    bool blind = s_has (sim, SHOP_BLIND) && s_one_in (rng, 4);
    self->draft = (blind ? s_draw_blind : s_draw_write) (sim, rng, self->key);
    const shop_basis_t *old =
        &shop_history_key (sim, self->key)->bases[rng_below (rng, SHOP_BASES_COUNT)];
    unsigned replaces = self->draft.puts | self->draft.deletes;
    if (blind)
        s_write (sim, client, old->context.size > 0 && s_one_in (rng, 4) ? old : NULL);
    else if (s_one_in (rng, 4))
        s_read (sim, client, STAGE_READ, replaces);
    else if (replaces == 0 || (self->draft.deletes == 0 && s_one_in (rng, 3)))
        s_write (sim, client, NULL);
    else if (self->key != self->own && old->context.size > 0 && s_one_in (rng, 2))
        s_write (sim, client, old);
    else
        s_read (sim, client, STAGE_BASIS, replaces);
}

/*  Repeats the write if that is safe. Otherwise gives up. */
static void s_again (sim_t *sim, uint32_t client)
{
    const shopper_t *self = &s_self (sim)->items[client];
    if (self->stage == STAGE_WRITE && self->write->sent < TRIES_MAX &&
        (self->write->adds == 0 || self->ticket.size > 0))
        s_try (sim, client);
    else
        random_clients_rest (sim, client);
}

static void s_act (sim_t *sim, uint32_t client)
{
    if (sim->clients[client].state == CLIENT_WAITING)
        s_again (sim, client);
    else if (random_clients_take_op (sim, client)) {
        shopper_t *self = &s_self (sim)->items[client];
        self->key = s_choose_key (sim, self, &sim->clients[client].rng);
        s_begin (sim, client);
    }
}

static void s_receive (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame)
{
    uint32_t client = sim->history.attempts[attempt].client;
    shopper_t *self = &s_self (sim)->items[client];
    if (status == STATUS_OK && self->stage == STAGE_WRITE)
        self->write->done_us = sim->now_us;
    if (status != STATUS_OK && status != STATUS_NOT_FOUND)
        s_again (sim, client);
    else if (self->stage == STAGE_BASIS)
        s_write (sim, client, shop_history_key (sim, self->key)->bases);
    else if (self->stage == STAGE_TICKET) {
        self->ticket = counter_clients_ticket (status, frame);
        s_try (sim, client);
    } else if (self->stage == STAGE_WRITE && s_one_in (&sim->clients[client].rng, 3))
        s_read (sim, client, STAGE_READ, SHOP_ALL);
    else if (s_one_in (&sim->clients[client].rng, 3))
        random_clients_rest (sim, client);
    else if (random_clients_take_op (sim, client))
        s_begin (sim, client); /* at once, so that an owner may still lack the last write */
}

/*  An add without `own_write` only asks for a ticket. */
static void s_judge_write (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame)
{
    if (sim->history.attempts[attempt].own_write > 0)
        shop_replies_write (sim, attempt, status, frame);
    else
        counts_answer (sim, attempt, status, frame);
}

static bool s_may_be_changed (const sim_t *sim, const call_t *attempt)
{
    return shop_history_key (sim, attempt->key)->writes[attempt->own_write - 1].replace;
}

static bool s_was_resent (const sim_t *sim, const call_t *attempt)
{
    return shop_history_key (sim, attempt->key)->writes[attempt->own_write - 1].sent > 1;
}

static void s_create (sim_t *sim)
{
    shop_clients_t *self = workload_open (sim, &shop_clients_workload, sizeof *self);
    self->items = memory_new (sim->plan.clients_count, sizeof *self->items);
    for (uint32_t i = 0; i < COMMON_COUNT; i++)
        self->common[i] = self->used++;
    for (uint32_t i = 0; i < sim->plan.clients_count; i++)
        self->items[i].own = self->used++;
    /* A mint is judged before the history notes the clock of its step. */
    shop_mints_begin (sim, s_has (sim, SHOP_RESETS));
    shop_history_begin (sim);
    shop_space_begin (sim, s_has (sim, SHOP_FOLDS));
}

static void s_clear (sim_t *sim)
{
    for (uint32_t i = 0; i < sim->plan.clients_count; i++)
        bytes_clear (&s_self (sim)->items[i].ticket);
    free (s_self (sim)->items);
}

static const main_clients_t s_clients = {
    .act = s_act,
    .receive = s_receive,
    .judge_write = s_judge_write,
    .judge_read = shop_replies_read,
    .may_be_changed = s_may_be_changed,
    .was_resent = s_was_resent,
};

const workload_t shop_clients_workload = {
    .name = "shop",
    .options = {"resets", "folds", "blind"},
    .has_expiring_keys = true,
    .main_clients = &s_clients,
    .create = s_create,
    .clear = s_clear,
};
