/*  random_clients.c - see random_clients.h. */
#include "random_clients.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "simulator/checkers/excuses.h"
#include "simulator/checkers/ttl.h"
#include "simulator/checkers/membership.h"
#include "faults.h"
#include "simulator/checkers/replies.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "sim_node.h"
#include "simulator/checkers/open_regions.h"
#include "simulator/checkers/read_quorum.h"
#include "simulator/checkers/stores.h"
#include "workload.h"
#include "names.h"

constexpr uint64_t LONG_TTL_S = 100'000; /* no run takes so long */

/*  Deliberately wrong requests; s_expected has the status of each. */
typedef enum {
    MISTAKE_NONE,
    MISTAKE_DAMAGED_CONTEXT,
    MISTAKE_FOREIGN_CONTEXT,
    MISTAKE_QUORUM,
    MISTAKE_VALUE,
    MISTAKE_CUT_SHORT,
    MISTAKE_OP,
    MISTAKE_COUNT
} mistake_t;

static const status_t s_expected[] = {STATUS_OK,          STATUS_BAD_CONTEXT, STATUS_BAD_CONTEXT,
                                      STATUS_BAD_REQUEST, STATUS_TOO_LARGE,   STATUS_BAD_REQUEST,
                                      STATUS_BAD_REQUEST};

static void s_number (uint8_t *data, uint64_t number)
{
    for (int i = 0; i < 8; i++)
        data[i] = (uint8_t) (number >> (56 - 8 * i));
}

/*  The attempt of a connection. Each attempt has its own connection. */
static uint32_t s_attempt (const sim_t *sim, bytes_t connection)
{
    uint64_t number = 0;
    for (size_t i = 0; i < connection.size && i < 8; i++)
        number = number << 8 | connection.data[i];
    return connection.size == 8 && number > 0 && number <= sim->history.attempts_count
               ? (uint32_t) (number - 1)
               : UINT32_MAX;
}

/* ---- requests ---- */

/*  The deadline of a write, by the node's clock; 0: the request has none. */
static uint64_t s_until (const sim_t *sim, const request_spec_t *spec, const node_t *node)
{
    uint32_t timeout_ms = spec->timeout_ms ? spec->timeout_ms : node->settings.timeout_ms;
    return history_is_write (spec->op) && !spec->mistake
               ? sim_node_now_us (sim, node) / 1000 + timeout_ms
               : 0;
}

static void s_describe_write (const sim_t *sim, const request_spec_t *spec, const node_t *node,
                              request_t *request)
{
    const past_write_t *change = &sim->history.changes[spec->change];
    if (!change->remove)
        GIVE (request, request, value, bytes_view (change->value.data, change->value.size));
    if (change->ttl_s > 0)
        GIVE (request, request, ttl, change->ttl_s);
    if (change->field > 0)
        GIVE (request, request, field, names_field (change->field));
    if (change->context.size > 0)
        GIVE (request, request, context, bytes_view (change->context.data, change->context.size));
    if (change->has_put_id)
        GIVE (request, request, put_id, bytes_view (change->put_id, sizeof change->put_id));
    if (change->has_put_id && change->sent > 1)
        GIVE (request, request, again, true);
    if (change->w != node->settings.w && sim->plan.first_n == 0)
        GIVE (request, request, w, change->w);
}

static void s_describe_add (const request_spec_t *spec, request_t *request)
{
    if (spec->amount != 1)
        GIVE (request, request, amount, spec->amount);
    if (spec->ticket.size > 0)
        GIVE (request, request, ticket, bytes_lend (spec->ticket));
}

static void s_describe (const sim_t *sim, const request_spec_t *spec, const node_t *node, char *key,
                        size_t size, request_t *request)
{
    GIVE (request, request, op, bytes_text (op_name (spec->op)));
    bool data = spec->op == OP_GET || spec->op == OP_TTL || history_is_write (spec->op);
    uint64_t until_ms = s_until (sim, spec, node);
    if (until_ms > 0)
        GIVE (request, request, until, until_ms);
    if (data || spec->op == OP_INSPECT)
        GIVE (request, request, key, names_key (spec->key, key, size));
    if (spec->rest == NULL && (spec->op == OP_PUT || spec->op == OP_DELETE))
        s_describe_write (sim, spec, node, request);
    if (spec->rest == NULL && spec->op == OP_ADD)
        s_describe_add (spec, request);
    if (spec->times)
        GIVE (request, request, times, true);
    if (spec->newest)
        GIVE (request, request, newest, true);
    if (spec->fields && !HAS (request, request, only))
        GIVE (request, request, fields, true);
    if (spec->field > 0)
        GIVE (request, request, field, names_field (spec->field));
    if (spec->r > 0)
        GIVE (request, request, r, spec->r);
    if (data && spec->strict)
        GIVE (request, request, strict, true);
    if (data && spec->explain)
        GIVE (request, request, explain, true);
    if (spec->timeout_ms > 0)
        GIVE (request, request, timeout, spec->timeout_ms);
    if (spec->floor)
        GIVE (request, request, floor,
              bytes_view (spec->floor->context.data, spec->floor->context.size));
    if (spec->op == OP_KEYS)
        GIVE (request, request, partition, spec->partition);
    if (spec->after.size > 0)
        GIVE (request, request, after, spec->after);
    if (spec->limit > 0)
        GIVE (request, request, limit, spec->limit);
    if (spec->seed)
        GIVE_ADMIN (request, seed, bytes_text (spec->seed));
    if (spec->merge)
        GIVE (request, request, merge, true);
    if (spec->member)
        GIVE_ADMIN (request, node, bytes_text (spec->member));
    if (spec->replicated)
        GIVE_ADMIN (request, replicated, true);
    if (spec->n > 0)
        GIVE_ADMIN (request, n, spec->n);
    if (spec->work) {
        GIVE_ADMIN (request, work, bytes_text (spec->work));
        GIVE_ADMIN (request, state, bytes_text (spec->pause ? "pause" : "run"));
    }
}

/*  Puts the mistake into the request. `scratch` gets the memory that it allocates. */
static void s_spoil (sim_t *sim, const request_spec_t *spec, request_t *request, bytes_t *scratch)
{
    rng_t *rng = &sim->rng_clients;
    switch ((mistake_t) spec->mistake) {
    case MISTAKE_DAMAGED_CONTEXT:
        *scratch = bytes_copy (request->context.data, request->context.size);
        if (rng_below (rng, 4) == 0)
            scratch->size -= 1 + rng_below (rng, scratch->size - 1);
        else
            scratch->data[rng_below (rng, scratch->size)] ^= (uint8_t) (1u << rng_below (rng, 8));
        GIVE (request, request, context, bytes_view (scratch->data, scratch->size));
        break;
    case MISTAKE_FOREIGN_CONTEXT: GIVE (request, request, key, bytes_text ("another key")); break;
    case MISTAKE_QUORUM:
        if (spec->op == OP_GET)
            GIVE (request, request, r, sim->plan.settings.n + 1u);
        else
            GIVE (request, request, w, sim->plan.settings.n + 1u);
        break;
    case MISTAKE_VALUE:
        *scratch = bytes_own (memory_new (sim->plan.settings.value_bytes + 1, 1),
                              sim->plan.settings.value_bytes + 1);
        GIVE (request, request, value, bytes_view (scratch->data, scratch->size));
        break;
    case MISTAKE_OP: GIVE (request, request, op, bytes_text ("steal")); break;
    case MISTAKE_NONE:
    case MISTAKE_CUT_SHORT:
    case MISTAKE_COUNT: break;
    }
}

/*  Whether the request has the quorum `each`. A strict `own_write` has, so that its workload's
 *  checkers hold in all regions. */
static bool s_draw_each (sim_t *sim, const request_spec_t *spec)
{
    if (sim->plan.regions_count == 0 || sim->plan.plot == PLOT_BACKLOG ||
        !(spec->op == OP_GET || spec->op == OP_KEYS || history_is_write (spec->op)))
        return false;
    return (spec->own_write > 0 && spec->strict) || rng_below (&sim->rng_clients, 4) == 0;
}

static bytes_t s_frame (sim_t *sim, const request_spec_t *spec, const node_t *node, uint64_t number)
{
    char key[32];
    uint8_t id[10] = {0xc4, 8};
    bytes_t scratch = {0};
    request_t request = spec->rest != NULL ? *spec->rest : (request_t){0};
    s_describe (sim, spec, node, key, sizeof key, &request);
    if (sim->history.attempts[number - 1].scope.each)
        GIVE (request, &request, quorum, bytes_text ("each"));
    s_spoil (sim, spec, &request, &scratch);
    s_number (id + 2, number);
    id[1] = number % 2 ? 8 : 0xcf; /* bin of 8 bytes, or uint 64 */
    GIVE (request, &request, id, number % 2 ? bytes_view (id, 10) : bytes_view (id + 1, 9));
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
    (void) codec_encode (&request_schema, &request, &buffer);
    if (spec->mistake == MISTAKE_CUT_SHORT)
        buffer.size = rng_below (&sim->rng_clients, buffer.size);
    bytes_clear (&scratch);
    return buffer_take (&buffer);
}

uint32_t random_clients_send (sim_t *sim, const request_spec_t *spec, const node_t *node)
{
    const settings_t *settings = &node->settings;
    uint32_t timeout_ms = spec->timeout_ms ? spec->timeout_ms : settings->timeout_ms;
    uint32_t index = history_add_attempt (
        &sim->history,
        (call_t){.client = spec->client,
                 .op = spec->op,
                 .key = spec->key,
                 .field = spec->field,
                 .fields = spec->fields,
                 .times = spec->times,
                 .newest = spec->newest,
                 .own_write = spec->own_write,
                 .change = spec->mistake ? NO_CHANGE : spec->change,
                 .add = spec->add,
                 .expects = s_expected[spec->mistake],
                 .nameless = spec->mistake == MISTAKE_CUT_SHORT,
                 .late_mistake = spec->mistake == MISTAKE_QUORUM,
                 .names_member = spec->member != NULL,
                 .r = spec->r                 ? spec->r
                      : sim->plan.first_n > 0 ? 1
                                              : settings->r,
                 .strict = spec->strict,
                 .scope = {.region = node->region, .each = s_draw_each (sim, spec)},
                 .ticket = (spec->rest ? spec->rest->ticket : spec->ticket).size > 0,
                 .explain = spec->explain,
                 .usual = spec->timeout_ms == 0,
                 .quiet = replies_quiet (sim, sim->now_us),
                 .floor = spec->floor ? set_copy (&sim->history, spec->floor->shown) : NULL,
                 .before = spec->floor ? spec->floor->elapsed : (elapsed_t){0},
                 .sent_us = sim->now_us,
                 .bad_disk = excuses_bad_disk (sim, spec->key, sim->now_us),
                 .until_ms = s_until (sim, spec, node),
                 .due_us = (uint64_t) timeout_ms * 1000 + SIM_SLACK_US,
                 .node = (uint32_t) node->index});
    if (spec->change != NO_CHANGE && !spec->mistake) {
        past_write_t *change = &sim->history.changes[spec->change];
        change->sent_us = change->sent++ == 0 ? sim->now_us : change->sent_us;
        change->tried_us = sim->now_us;
        read_quorum_sent (sim, spec->change);
    }
    uint8_t connection[8];
    s_number (connection, index + 1);
    letter_t *letter = letter_new (ROLE_COORDINATOR);
    letter->client = bytes_copy (connection, sizeof connection);
    letter->frame = s_frame (sim, spec, node, index + 1);
    sim->score.attempts++;
    trace_bytes (&sim->trace, sim->now_us, letter->frame,
                 "client%u sends attempt %u to node%zu: %s of key-%u, change %d", spec->client,
                 index + 1, node->index + 1, op_name (spec->op), spec->key, (int) spec->change);
    sim_after (sim, scenario_between (&sim->rng_clients, 10, 300),
               (action_t){.kind = ACTION_ARRIVE, .who = (uint32_t) node->index, .letter = letter});
    return index;
}

/* ---- operations ---- */

const node_t *random_clients_choose_node (sim_t *sim, uint32_t client)
{
    client_t *self = &sim->clients[client];
    const node_t *node = &sim->nodes[self->home];
    for (int i = 0; i < 3; i++) {
        if (i > 0 || rng_below (&self->rng, 4) == 0)
            node = &sim->nodes[rng_below (&self->rng, sim->plan.nodes_count)];
        if ((node->up && membership_has (node)) || rng_below (&self->rng, 10) == 0)
            break;
    }
    return node;
}

void random_clients_ask (sim_t *sim, uint32_t client, const request_spec_t *spec,
                         const node_t *node)
{
    client_t *self = &sim->clients[client];
    self->attempt = random_clients_send (sim, spec, node);
    self->state = CLIENT_WAITING;
    self->generation++;
    uint64_t wait = sim->history.attempts[self->attempt].due_us + rng_below (&self->rng, 200000);
    if (scenario_chance (&self->rng, sim->plan.rate[FAULT_IMPATIENT])) {
        wait = 1 + rng_below (&self->rng, wait / (1u << rng_below (&self->rng, 10)) + 1);
        sim->score.faults[FAULT_IMPATIENT]++;
    }
    sim_after (sim, wait,
               (action_t){.kind = ACTION_CLIENT, .who = client, .life = self->generation});
}

static uint8_t s_quorum (const sim_t *sim, client_t *self, uint8_t usual)
{
    if (sim->plan.first_n > 0)
        return usual;
    uint32_t nodes = membership_nodes (sim);
    uint32_t max = MIN_OF (sim->plan.settings.n, nodes);
    bool read = usual == 0; /* a removed node may not know that yet, and must not answer alone */
    bool alone = sim->plan.founds_alone || scenario_merges (&sim->plan) ||
                 (read && scenario_expels (&sim->plan));
    uint8_t min = alone ? 2 : 1;
    uint8_t drawn = rng_below (&self->rng, 3) ? usual : (uint8_t) (1 + rng_below (&self->rng, max));
    return drawn > 0 && drawn < min ? min : drawn;
}

static size_t s_value_size (const sim_t *sim, client_t *self)
{
    if (sim->plan.plot == PLOT_BACKLOG)
        return sim->plan.value_bytes;
    size_t max = sim->plan.settings.value_bytes;
    uint64_t kind = rng_below (&self->rng, 200);
    if (kind == 0)
        return MIN_OF (max, 100000);
    if (kind < 10)
        return HISTORY_VALUE_BYTES;
    return HISTORY_VALUE_BYTES + rng_below (&self->rng, sim->plan.value_bytes);
}

/*  Adds a new put or delete to the history, and returns its number. */
static uint32_t s_new_change (sim_t *sim, uint32_t client, uint32_t key, bool remove,
                              const knowledge_t *basis)
{
    client_t *self = &sim->clients[client];
    uint32_t index = history_add_change (&sim->history, key, remove, basis);
    if (index == NO_CHANGE)
        return index;
    past_write_t *change = &sim->history.changes[index];
    change->w = s_quorum (sim, self, sim->plan.settings.w);
    change->strict = rng_below (&self->rng, 2) == 0;
    /* The others must have it when the removed node halts. */
    if (change->w == 1 && scenario_expels (&sim->plan))
        change->strict = false;
    change->has_put_id = rng_below (&self->rng, 10) < (remove ? 2 : 7);
    if (sim->history.latest && remove) /* the checker finds the delete's version by its put_id */
        change->has_put_id = true;
    for (size_t i = 0; i < sizeof change->put_id; i++)
        change->put_id[i] = (uint8_t) rng_next (&self->rng);
    if (!remove)
        change->value = history_value (index, key, s_value_size (sim, self));
    if (!remove && sim->plan.expires && rng_below (&self->rng, 3) > 0)
        change->ttl_s = rng_below (&self->rng, 4) > 0
                            ? (uint32_t) scenario_between (&self->rng, 1, 20)
                            : LONG_TTL_S;
    uint8_t field = sim->plan.fields ? (uint8_t) rng_below (&self->rng, NAMES_FIELDS) : 0;
    if (field > 0 || (sim->plan.fields && !remove))
        history_narrow (&sim->history, index, field);
    return index;
}

/*  With FAULT_WORK, sometimes turns the request into a pause or resume of background work. */
static void s_operate (sim_t *sim, client_t *self, request_spec_t *spec)
{
    static const char *const works[] = {"transfers", "hints", "anti_entropy", "all"};
    if (!sim->plan.on[FAULT_WORK] || rng_below (&self->rng, 2))
        return;
    spec->op = OP_BACKGROUND;
    spec->work = works[rng_below (&self->rng, 4)];
    spec->pause = rng_below (&self->rng, 2) == 0;
    sim->score.faults[FAULT_WORK]++;
}

/*  A random request: mostly reads, and writes that follow reads. */
static request_spec_t s_draw_request (sim_t *sim, uint32_t client)
{
    static const uint32_t timeouts[] = {0, 0, 0, 30, 300, 1500};
    static const op_t others[] = {OP_PING, OP_KEYS, OP_INSPECT, OP_RING, OP_STATUS, OP_STATS};
    client_t *self = &sim->clients[client];
    request_spec_t spec = {.op = OP_GET, .client = client, .change = NO_CHANGE};
    spec.key = (uint32_t) rng_below (&self->rng, sim->plan.keys_count);
    spec.timeout_ms = scenario_patient (&sim->plan) ? 0 : timeouts[rng_below (&self->rng, 6)];
    spec.strict = rng_below (&self->rng, 2) == 0 || sim->plan.expires;
    spec.explain = rng_below (&self->rng, 4) == 0 || sim->plan.partial_cuts;
    const knowledge_t *basis = history_recall (&sim->history, &self->rng, spec.key, client);
    uint64_t dice = rng_below (&self->rng, 100);
    if (dice < 45) {
        bool blind = basis == NULL || rng_below (&self->rng, 5) == 0;
        spec.op = OP_PUT;
        spec.change = s_new_change (sim, client, spec.key, false, blind ? NULL : basis);
    } else if (dice < 45 + sim->plan.deletes && basis) {
        spec.op = OP_DELETE;
        spec.change = s_new_change (sim, client, spec.key, true, basis);
    } else if (dice < 93 && !sim->plan.reads_off) {
        spec.r = s_quorum (sim, self, 0);
        /* Only a session can show that an expired value has returned. */
        spec.floor = rng_below (&self->rng, 3) == 0 || sim->plan.expires ? basis : NULL;
        spec.fields = sim->plan.fields && rng_below (&self->rng, 2);
        if (sim->plan.fields && !spec.fields)
            spec.field = (uint8_t) rng_below (&self->rng, NAMES_FIELDS);
    } else {
        spec.op = others[rng_below (&self->rng, sizeof others / sizeof others[0])];
        spec.partition = (uint32_t) rng_below (&self->rng, sim->plan.settings.partitions);
        s_operate (sim, self, &spec);
    }
    if (spec.change == NO_CHANGE && (spec.op == OP_PUT || spec.op == OP_DELETE))
        spec.op = OP_PING;
    return spec;
}

/*  Sometimes makes the request invalid. */
static void s_err (sim_t *sim, client_t *self, request_spec_t *spec)
{
    if (rng_below (&self->rng, 30))
        return;
    mistake_t mistake = (mistake_t) (1 + rng_below (&self->rng, MISTAKE_COUNT - 1));
    bool write = spec->op == OP_PUT || spec->op == OP_DELETE;
    bool context = write && sim->history.changes[spec->change].context.size > 1;
    bool fits = mistake == MISTAKE_CUT_SHORT || mistake == MISTAKE_OP;
    fits = fits || (mistake == MISTAKE_QUORUM && (write || spec->op == OP_GET));
    fits = fits || (mistake == MISTAKE_VALUE && spec->op == OP_PUT);
    fits = fits ||
           (context && (mistake == MISTAKE_DAMAGED_CONTEXT || mistake == MISTAKE_FOREIGN_CONTEXT));
    spec->mistake = fits ? (int) mistake : MISTAKE_NONE;
}

bool random_clients_take_op (sim_t *sim, uint32_t client)
{
    if (sim->ops_left == 0) {
        sim->clients[client].state = CLIENT_DONE;
        sim->clients[client].generation++;
        sim->clients_left--;
        return false;
    }
    sim->ops_left--;
    sim->score.operations++;
    return true;
}

/*  The change of an invalid request does not count as sent, so its value must never be seen. */
static void s_begin (sim_t *sim, uint32_t client)
{
    client_t *self = &sim->clients[client];
    if (!random_clients_take_op (sim, client))
        return;
    self->tries = 1;
    if (sim->plan.plot == PLOT_BACKLOG) {
        request_spec_t put = {.op = OP_PUT, .client = client, .key = sim->ops_left};
        put.change = s_new_change (sim, client, put.key, false, NULL);
        if (sim->plan.distant_zone) /* No client waits for the link. */
            sim->history.changes[put.change].w = 2;
        put.strict = sim->history.changes[put.change].strict;
        random_clients_ask (
            sim, client, &put,
            &sim->nodes[put.key % 2 * (sim->plan.regions_count + sim->plan.distant_zone)]);
        return;
    }
    request_spec_t spec = s_draw_request (sim, client);
    s_err (sim, self, &spec);
    if (spec.change != NO_CHANGE)
        spec.strict = sim->history.changes[spec.change].strict;
    random_clients_ask (sim, client, &spec, random_clients_choose_node (sim, client));
}

void random_clients_rest (sim_t *sim, uint32_t client)
{
    client_t *self = &sim->clients[client];
    self->state = CLIENT_IDLE;
    self->generation++;
    bool rests = sim->plan.rest_us > 0 && rng_below (&self->rng, 32) == 0;
    sim_after (sim, scenario_wait (&self->rng, rests ? sim->plan.rest_us : sim->plan.mean_think_us),
               (action_t){.kind = ACTION_CLIENT, .who = client, .life = self->generation});
}

/*  Repeats the write if that is safe, mostly at the same node. Otherwise gives up. */
static void s_again (sim_t *sim, uint32_t client)
{
    client_t *self = &sim->clients[client];
    call_t last = sim->history.attempts[self->attempt];
    bool safe = last.change != NO_CHANGE &&
                (sim->history.changes[last.change].has_put_id || last.op == OP_DELETE);
    if (!safe || self->tries == HISTORY_TRIES || rng_below (&self->rng, 4) == 0) {
        random_clients_rest (sim, client);
        return;
    }
    self->tries++;
    request_spec_t spec = {.op = last.op,
                           .client = client,
                           .key = last.key,
                           .change = last.change,
                           .strict = sim->history.changes[last.change].strict};
    const node_t *same = &sim->nodes[last.node];
    random_clients_ask (sim, client, &spec,
                        rng_below (&self->rng, 8) ? same
                                                  : random_clients_choose_node (sim, client));
}

void random_clients_act (sim_t *sim, uint32_t client)
{
    if (sim->main_clients)
        sim->main_clients->act (sim, client);
    else if (sim->clients[client].state == CLIENT_WAITING)
        s_again (sim, client);
    else
        s_begin (sim, client);
}

void random_clients_start (sim_t *sim)
{
    for (uint32_t i = 0; i <= sim->plan.clients_count; i++) {
        rng_seed (&sim->clients[i].rng, rng_next (&sim->rng_clients));
        sim->clients[i].home = (uint32_t) rng_below (&sim->rng_clients, sim->plan.nodes_count);
        if (i < sim->plan.clients_count)
            random_clients_rest (sim, i);
    }
}

/* ---- replies ---- */

void random_clients_taken (sim_t *sim, const node_t *node, bytes_t connection)
{
    uint32_t index = s_attempt (sim, connection);
    call_t *attempt = &sim->history.attempts[index];
    attempt->life = node->life;
    open_regions_observe (sim, attempt);
    if (attempt->change != NO_CHANGE)
        ttl_sent (sim, node, &sim->history.changes[attempt->change]);
    attempt->late = attempt->until_ms > 0 && sim_node_now_us (sim, node) / 1000 > attempt->until_ms;
    uint64_t wait = attempt->due_us;
    attempt->due_us = sim->now_us + wait;
    sim_after (sim, wait, (action_t){.kind = ACTION_DEADLINE, .life = index});
}

void random_clients_deadline (sim_t *sim, uint32_t index)
{
    const call_t *attempt = &sim->history.attempts[index];
    const node_t *node = &sim->nodes[attempt->node];
    if (attempt->answers > 0 || !node->up || node->life != attempt->life)
        return;
    if (node->resumed_us + SIM_SLACK_US > sim->now_us)
        sim_after (sim, node->resumed_us + SIM_SLACK_US - sim->now_us,
                   (action_t){.kind = ACTION_DEADLINE, .life = index});
    else
        sim_fail (sim, "answered",
                  "node%zu has not answered attempt %u, a %s of key-%u, within its time",
                  node->index + 1, index + 1, op_name (attempt->op), attempt->key);
}

void random_clients_answer (sim_t *sim, const node_t *node, bytes_t connection, bytes_t frame)
{
    uint32_t index = s_attempt (sim, connection);
    trace_bytes (&sim->trace, sim->now_us, frame, "node%zu answers attempt %u", node->index + 1,
                 index + 1);
    call_t *attempt = index == UINT32_MAX ? NULL : &sim->history.attempts[index];
    if (!attempt || attempt->node != node->index || attempt->life != node->life) {
        sim_fail (sim, "answered", "node%zu answers a client that did not ask", node->index + 1);
        return;
    }
    if (attempt->answers++ > 0) {
        sim_fail (sim, "answered", "node%zu answers attempt %u twice", node->index + 1, index + 1);
        return;
    }
    replies_check (sim, index, frame);
    if (attempt->change != NO_CHANGE && replies_status (frame) == STATUS_OK) {
        if (index % (sim->main_clients ? 64 : 4) == 0) /* copying every disk is slow */
            stores_check_durable (sim, attempt);
        faults_acknowledged (sim);
    }
    if (attempt->add + attempt->own_write > 0 && replies_status (frame) == STATUS_OK)
        faults_acknowledged (sim);
    if (!sim->healed && scenario_chance (&sim->rng_network, sim->plan.rate[FAULT_LOSS] / 4))
        return; /* the client's connection broke */
    letter_t *letter = letter_new (ROLE_COORDINATOR);
    letter->client = bytes_copy (connection.data, connection.size);
    letter->frame = bytes_copy (frame.data, frame.size);
    sim_after (sim, scenario_between (&sim->rng_clients, 10, 300),
               (action_t){.kind = ACTION_REPLY, .letter = letter});
}

void random_clients_receive (sim_t *sim, const letter_t *letter)
{
    uint32_t index = s_attempt (sim, letter->client);
    const call_t *attempt = &sim->history.attempts[index];
    client_t *self = &sim->clients[attempt->client];
    status_t status = replies_learn (sim, index, letter->frame);
    if (attempt->client > sim->plan.clients_count) {
        sim->observers->operator_answered (sim, index, status);
        return;
    }
    if (self->state != CLIENT_WAITING || self->attempt != index)
        return; /* the client has given this attempt up */
    if (attempt->client == sim->plan.clients_count) {
        bytes_clear (&sim->answer);
        sim->answer = bytes_copy (letter->frame.data, letter->frame.size);
        sim->answered = true;
        self->state = CLIENT_IDLE;
    } else if (sim->main_clients)
        sim->main_clients->receive (sim, index, status, letter->frame);
    else if (status == STATUS_UNKNOWN || status == STATUS_OVERLOADED ||
             status == STATUS_UNAVAILABLE)
        s_again (sim, attempt->client);
    else
        random_clients_rest (sim, attempt->client);
}
