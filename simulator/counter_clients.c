/*  counter_clients.c - see counter_clients.h. */
#include "counter_clients.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "sim_node.h"

#define TRIES_MAX 6u

void counter_clients_clear (sim_t *sim)
{
    counter_clients_t *self = sim->counter_clients;
    if (self == NULL)
        return;
    for (uint32_t i = 0; i < sim->plan.clients_count; i++) {
        bytes_clear (&self->items[i].ticket);
        bytes_clear (&self->items[i].next);
    }
    free (self->adds);
    free (self->places);
    free (self->items);
    free (self);
    sim->counter_clients = NULL;
}

/*  Sends the next try of the client's add. */
static void s_send (sim_t *sim, uint32_t client)
{
    counter_client_t *self = &sim->counter_clients->items[client];
    rng_t *rng = &sim->clients[client].rng;
    added_once_t *add = &sim->counter_clients->adds[self->add];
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
    counter_client_t *self = &sim->counter_clients->items[client];
    rng_t *rng = &sim->clients[client].rng;
    uint32_t key = (uint32_t) rng_below (rng, sim->plan.keys_count);
    s_drop_ticket (self);
    self->add = NO_CHANGE;
    self->tries = 0;
    if (rng_below (rng, 3) == 0 || sim->counter_clients->places[key] == COUNTER_CLIENTS_MAX) {
        request_spec_t spec = {
            .op = OP_GET, .client = client, .key = key, .change = NO_CHANGE, .strict = true};
        random_clients_ask (sim, client, &spec, random_clients_choose_node (sim, client));
        return;
    }
    self->add = sim->counter_clients->adds_count++;
    for (size_t i = 0; sim->plan.blackout && self->add == 0 && i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].up)
            sim_node_kill (sim, &sim->nodes[i], FAULT_KILL);
    sim->counter_clients->adds[self->add] =
        (added_once_t){.key = key, .place = sim->counter_clients->places[key]++};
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
    const counter_client_t *self = &sim->counter_clients->items[client];
    if (self->add == NO_CHANGE || self->tries == TRIES_MAX || (self->blind && self->doubtful))
        random_clients_rest (sim, client);
    else
        s_send (sim, client);
}

static void s_act (sim_t *sim, uint32_t client)
{
    client_t *self = &sim->clients[client];
    counter_client_t *adder = &sim->counter_clients->items[client];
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
    counter_client_t *self = &sim->counter_clients->items[client];
    if (self->add == NO_CHANGE) {
        random_clients_rest (sim, client);
        return;
    }
    bytes_t ticket = counter_clients_ticket (status, frame);
    if (status == STATUS_OK && !self->asks) {
        self->next = ticket;
        self->next_key = sim->counter_clients->adds[self->add].key;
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

void counter_clients_init (sim_t *sim)
{
    counter_clients_t *self = memory_new (1, sizeof *self);
    self->adds = memory_new (sim->plan.ops_count, sizeof *self->adds);
    self->places = memory_new (sim->plan.keys_count, sizeof *self->places);
    self->items = memory_new (sim->plan.clients_count, sizeof *self->items);
    self->users = (users_t){.act = s_act, .receive = s_receive};
    sim->counter_clients = self;
    sim->users = &self->users;
}
