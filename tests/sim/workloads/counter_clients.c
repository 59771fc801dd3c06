/*  counter_clients.c - see counter_clients.h. */
#include "counter_clients.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "scenario_changes.h"
#include "simulator/random_clients.h"
#include "simulator/sim_node.h"
#include "tests/sim/checkers/counts.h"

#define TRIES_MAX 6u
#define ADDS_MAX_COUNT 26u /* More adds to one key would exceed the limit of a count. */

typedef struct {
    uint32_t add;   /* the number of the client's present add, or NO_CHANGE while it reads */
    bytes_t ticket; /* the ticket of the present add, owned, or no bytes */
    bool asks;      /* the request only asks for a ticket */
    bool blind;     /* the add has no ticket, so it cannot be repeated */
    bool doubtful;  /* some try may have been counted */
    uint32_t tries;
    bytes_t next; /* a ticket that came with a reply, owned */
    uint32_t next_key;
} counter_client_t;

typedef struct {
    uint32_t *places;        /* the next digit of each key */
    counter_client_t *items; /* one for each client */
} counter_clients_t;

static counter_clients_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &counter_clients_workload);
}

static void s_clear (sim_t *sim)
{
    counter_clients_t *self = s_self (sim);
    for (uint32_t i = 0; i < sim->plan.clients_count; i++) {
        bytes_clear (&self->items[i].ticket);
        bytes_clear (&self->items[i].next);
    }
    free (self->places);
    free (self->items);
}

/*  Sends the next try of the client's add. */
static void s_send (sim_t *sim, uint32_t client)
{
    counter_client_t *self = &s_self (sim)->items[client];
    rng_t *rng = &sim->clients[client].rng;
    added_once_t *add = &counts_history (sim)->adds[self->add];
    request_spec_t spec = {.op = OP_ADD,
                           .client = client,
                           .key = add->key,
                           .change = NO_CHANGE,
                           .strict = rng_below (rng, 2) == 0};
    self->asks = self->ticket.size == 0 && !self->blind;
    if (!self->asks) {
        add->sent++;
        spec.add = self->add + 1;
        spec.amount = (int64_t) 1 << 2 * add->place;
        spec.ticket = self->ticket;
    }
    self->tries++;
    random_clients_ask (sim, client, &spec, random_clients_choose_node (sim, client));
}

static void s_drop_ticket (counter_client_t *self)
{
    bytes_clear (&self->ticket);
}

/*  Begins a read with the node's default r, or an add. */
static void s_begin (sim_t *sim, uint32_t client)
{
    counter_client_t *self = &s_self (sim)->items[client];
    rng_t *rng = &sim->clients[client].rng;
    uint32_t key = (uint32_t) rng_below (rng, sim->plan.keys_count);
    s_drop_ticket (self);
    self->add = NO_CHANGE;
    self->tries = 0;
    if (rng_below (rng, 3) == 0 || s_self (sim)->places[key] == ADDS_MAX_COUNT) {
        request_spec_t spec = {
            .op = OP_GET, .client = client, .key = key, .change = NO_CHANGE, .strict = true};
        random_clients_ask (sim, client, &spec, random_clients_choose_node (sim, client));
        return;
    }
    self->add = counts_history (sim)->adds_count++;
    bool blackout = scenario_has_option (&sim->plan, &counter_clients_workload, COUNTS_BLACKOUT);
    for (size_t i = 0; blackout && self->add == 0 && i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].up)
            sim_node_kill (sim, &sim->nodes[i], FAULT_KILL);
    counts_history (sim)->adds[self->add] =
        (added_once_t){.key = key, .place = s_self (sim)->places[key]++};
    self->doubtful = false;
    self->blind = rng_below (rng, 8) == 0;
    if (!self->blind && self->next.size > 0 && self->next_key == key)
        self->ticket = bytes_take (&self->next);
    bytes_clear (&self->next);
    s_send (sim, client);
}

/*  Repeats the add, or gives it up. */
static void s_again (sim_t *sim, uint32_t client)
{
    const counter_client_t *self = &s_self (sim)->items[client];
    if (self->add == NO_CHANGE || self->tries == TRIES_MAX || (self->blind && self->doubtful))
        random_clients_rest (sim, client);
    else
        s_send (sim, client);
}

static void s_act (sim_t *sim, uint32_t client)
{
    client_t *self = &sim->clients[client];
    counter_client_t *adder = &s_self (sim)->items[client];
    if (self->state == CLIENT_WAITING) {
        adder->doubtful = adder->doubtful || !adder->asks;
        s_again (sim, client);
        return;
    }
    if (random_clients_take_op (sim, client))
        s_begin (sim, client);
}

bytes_t counter_clients_ticket (status_t status, bytes_t frame)
{
    add_reply_t added;
    error_reply_t failure;
    bytes_t ticket = {0};
    if (status == STATUS_OK && codec_decode (&add_reply_schema, frame, &added, NULL) == 0) {
        ticket = bytes_copy (added.ticket.data, added.ticket.size);
        codec_clear (&add_reply_schema, &added);
    } else if (status != STATUS_OK &&
               codec_decode (&error_reply_schema, frame, &failure, NULL) == 0) {
        ticket = bytes_copy (failure.ticket.data, failure.ticket.size);
        codec_clear (&error_reply_schema, &failure);
    }
    return ticket;
}

static void s_receive (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame)
{
    uint32_t client = sim->history.attempts[attempt].client;
    counter_client_t *self = &s_self (sim)->items[client];
    if (self->add == NO_CHANGE) {
        random_clients_rest (sim, client);
        return;
    }
    bytes_t ticket = counter_clients_ticket (status, frame);
    if (status == STATUS_OK && !self->asks) {
        self->next = ticket;
        self->next_key = counts_history (sim)->adds[self->add].key;
        random_clients_rest (sim, client);
        return;
    }
    self->doubtful = self->doubtful || status == STATUS_UNKNOWN;
    bool gone = ticket.size > 0 && !self->asks; /* the client's own ticket is void */
    bool anew = !self->doubtful && rng_below (&sim->clients[client].rng, 2) == 0;
    if (ticket.size > 0 || anew)
        s_drop_ticket (self);
    if (ticket.size > 0)
        self->ticket = ticket;
    if (gone && self->doubtful) /* the outcome of the add cannot be known */
        random_clients_rest (sim, client);
    else
        s_again (sim, client);
}

static void s_create (sim_t *sim)
{
    counter_clients_t *self = workload_open (sim, &counter_clients_workload, sizeof *self);
    self->places = memory_new (sim->plan.keys_count, sizeof *self->places);
    self->items = memory_new (sim->plan.clients_count, sizeof *self->items);
    counts_begin (sim);
}

static const main_clients_t s_clients = {
    .act = s_act,
    .receive = s_receive,
    .judge_write = counts_answer,
};

const workload_t counter_clients_workload = {
    .name = "counts",
    .options = {"blackout"},
    .main_clients = &s_clients,
    .create = s_create,
    .clear = s_clear,
};
