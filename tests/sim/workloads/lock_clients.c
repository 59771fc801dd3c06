/*  lock_clients.c - see lock_clients.h. */
#include "lock_clients.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "scenario_changes.h"
#include "side_requests.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/replies.h"
#include "simulator/names.h"
#include "simulator/workload.h"
#include "tests/sim/checkers/chosen_writes.h"
#include "tests/sim/checkers/linearizable.h"

#define CLIENTS_COUNT 4u
#define TRIES_MAX 5u
/* After this time, a purge may have removed the first try. */
constexpr uint64_t RESEND_US = 30'000'000;
constexpr uint64_t TTL_MS = 3'000;
/* The longer connection ids are those of random_clients.h. */
constexpr uint64_t CONNECTION_BYTES = 4;

typedef enum { USE_LOCK, USE_MIXED, USE_LEASE, USES } use_t;
typedef enum { CALL_DECIDED, CALL_STRICT, CALL_INSPECT, CALL_WRITE } call_kind_t;

typedef struct {
    call_kind_t kind;
    unsigned client, key, number, tries;
    const node_t *node;
    lock_view_t view;
    status_t status; /* STATUS_NO_NODE until its reply */
} lock_call_t;

typedef struct {
    uint64_t generation; /* An action of an earlier generation is ignored. */
    bool busy;           /* `call` is its present request. */
    size_t call;
    bytes_t context; /* the context of the last reply that has succeeded; owned */
} lock_client_t;

typedef struct {
    rng_t rng;
    lock_client_t items[CLIENTS_COUNT];
    lock_call_t *calls;
    size_t calls_count;
    uint64_t burst_us; /* The clients that rest begin again together, at this time. */
    unsigned key;      /* the key for which the clients race from `burst_us` on */
} lock_clients_t;

static lock_clients_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &lock_clients_workload);
}

static bool s_one_in (sim_t *sim, uint64_t count)
{
    return rng_below (&s_self (sim)->rng, count) == 0;
}

static use_t s_use (const sim_t *sim, unsigned key)
{
    return (use_t) ((key + sim->plan.seed) % USES);
}

static void s_wake (sim_t *sim, unsigned client, uint64_t delay_us)
{
    uint64_t generation = ++s_self (sim)->items[client].generation;
    sim_after (sim, delay_us,
               (action_t){.kind = ACTION_WORKLOAD,
                          .workload = &lock_clients_workload,
                          .who = client,
                          .life = generation});
}

/* ---- requests ---- */

static void s_send (sim_t *sim, lock_call_t call, op_t op, request_t *request)
{
    lock_clients_t *self = s_self (sim);
    const node_t *node = sim->healed ? membership_draw (sim, &self->rng)
                                     : &sim->nodes[rng_below (&self->rng, sim->plan.nodes_count)];
    /* Most writes to a busy key have one coordinator, as those of gateways do. */
    const node_t *usual = &sim->nodes[call.key % sim->plan.first_count];
    if (scenario_has_option (&sim->plan, &lock_clients_workload, LOCKS_BUSY) && !sim->healed &&
        usual->up && !s_one_in (sim, call.kind == CALL_WRITE ? 8 : 2))
        node = usual;
    uint64_t timeout_us = node->settings.timeout_ms * (uint64_t) 1000;
    char name[32];
    GIVE (request, request, op, bytes_text (op_name (op)));
    GIVE (request, request, key, names_lock (call.key, name, sizeof name));
    if (call.kind == CALL_WRITE)
        side_requests_limit (sim, node, request);
    call.view = (lock_view_t){.sent_us = sim->now_us,
                              .floor = linearizable_history (sim)->keys[call.key].reported};
    call.status = STATUS_NO_NODE;
    call.node = node;
    self->calls = memory_grow (self->calls, self->calls_count, sizeof *self->calls);
    self->calls[self->calls_count] = call;
    self->items[call.client].busy = true;
    self->items[call.client].call = self->calls_count;

    letter_t *letter = side_requests_letter (request, self->calls_count, CONNECTION_BYTES);
    trace_bytes (&sim->trace, sim->now_us, letter->frame, "lock-%u: call %zu to node%zu, %s %u",
                 call.key, self->calls_count++, node->index + 1, op_name (op), call.number);
    sim_after (sim, scenario_between (&self->rng, 10, 300),
               (action_t){.kind = ACTION_ARRIVE, .who = (uint32_t) node->index, .letter = letter});
    bool impatient = !node->up || (call.kind == CALL_WRITE && s_one_in (sim, 6));
    s_wake (sim, call.client,
            impatient ? scenario_magnitude (&self->rng, 200, 100000) : timeout_us + SIM_SLACK_US);
}

static void s_read (sim_t *sim, unsigned client, unsigned key, call_kind_t kind)
{
    request_t request = {0};
    if (kind != CALL_INSPECT)
        GIVE (request, &request, fields, true);
    if (kind == CALL_DECIDED)
        GIVE (request, &request, decided, true);
    if (kind == CALL_STRICT)
        side_requests_use_majority (sim, &request, false);
    s_send (sim, (lock_call_t){.kind = kind, .client = client, .key = key},
            kind == CALL_INSPECT ? OP_INSPECT : OP_GET, &request);
}

static void s_try (sim_t *sim, unsigned client, unsigned key, unsigned number)
{
    static const op_t ops[] = {OP_WRITE, OP_PUT, OP_DELETE, OP_WRITE, OP_PUT, OP_ADD, OP_DELETE};
    lock_write_t *write = &linearizable_history (sim)->keys[key].writes[number];
    uint8_t id[LIMIT_PUT_ID_BYTES] = {(uint8_t) number};
    op_t op = ops[write->kind];
    request_t request = {0};
    change_t changes[2] = {0};
    GIVE (change, &changes[0], op, bytes_text ("delete"));
    GIVE (change, &changes[1], op, bytes_text ("put"));
    GIVE (change, &changes[1], field, bytes_text ("owner"));
    GIVE (change, &changes[1], value, bytes_view (id, 1));
    if (write->kind == LOCK_REPLACE)
        GIVE (request, &request, changes, ((change_list_t){changes, 2}));
    if (op == OP_PUT || op == OP_ADD)
        GIVE (request, &request, field, bytes_text (write->kind == LOCK_PUT ? "owner" : "plain"));
    if (op == OP_PUT)
        GIVE (request, &request, value, bytes_view (id, 1));
    if (op == OP_ADD)
        GIVE (request, &request, amount, (int64_t) 1 << number);
    else
        GIVE (request, &request, put_id, bytes_view (id, sizeof id));
    if (write->expires_us > 0)
        GIVE (request, &request, ttl_ms, TTL_MS);
    if (write->merges)
        GIVE (request, &request, merge, true);
    if (write->kind == LOCK_PLAIN_DELETE || write->merges)
        GIVE (request, &request, context, bytes_lend (s_self (sim)->items[client].context));
    if (write->kind < LOCK_PLAIN_PUT)
        GIVE (request, &request, if_unchanged, bytes_view (write->basis.tag, LIMIT_TAG_BYTES));
    else
        side_requests_use_majority (sim, &request, true);
    if (write->tries > 0)
        GIVE (request, &request, again, true);
    linearizable_tried (sim, key, number);
    lock_call_t call = {
        .kind = CALL_WRITE, .client = client, .key = key, .number = number, .tries = write->tries};
    s_send (sim, call, op, &request);
}

/*  Sends a new write that is based on the reply to `call`. */
static void s_write (sim_t *sim, lock_call_t call, lock_kind_t kind)
{
    lock_key_t *key = &linearizable_history (sim)->keys[call.key];
    lock_write_t write = {
        .kind = kind, .basis = call.view, .sent_us = sim->now_us, .floor = key->reported};
    for (unsigned i = 0; i < key->count; i++)
        if (kind == LOCK_REPLACE || kind == LOCK_DELETE || kind == LOCK_PLAIN_DELETE ||
            (kind == LOCK_PUT && key->writes[i].kind < LOCK_PLAIN_PUT))
            write.removes |= call.view.shown & (uint64_t) 1 << i;
    if (s_use (sim, call.key) == USE_LEASE && kind != LOCK_DELETE)
        write.expires_us = sim->now_us + (TTL_MS - 1) * (uint64_t) 1000;
    write.merges = kind == LOCK_REPLACE && call.kind == CALL_DECIDED && key->count % 3 > 0 &&
                   s_use (sim, call.key) == USE_MIXED;
    trace_say (&sim->trace, sim->now_us, "lock-%u: write %u of kind %d saw %llx at revision %llu",
               call.key, key->count, kind, (unsigned long long) call.view.shown,
               (unsigned long long) call.view.revision);
    key->writes[key->count] = write;
    sim->score.operations++;
    s_try (sim, call.client, call.key, key->count++);
}

/* ---- a client's next step ---- */

static lock_kind_t s_draw_kind (sim_t *sim, const lock_call_t *call)
{
    static const lock_kind_t kinds[USES][8] = {
        [USE_LOCK] = {LOCK_PUT, LOCK_PUT, LOCK_PUT, LOCK_DELETE, LOCK_DELETE},
        [USE_MIXED] = {LOCK_PUT, LOCK_PUT, LOCK_DELETE, LOCK_PLAIN_PUT, LOCK_PLAIN_PUT,
                       LOCK_PLAIN_INCREMENT, LOCK_PLAIN_DELETE},
        [USE_LEASE] = {LOCK_RENEW, LOCK_RENEW, LOCK_RENEW, LOCK_DELETE}};
    lock_kind_t kind = kinds[s_use (sim, call->key)][rng_below (&s_self (sim)->rng, 8)];
    bool vain = (kind == LOCK_RENEW && call->view.shown == 0) ||
                (kind == LOCK_PLAIN_DELETE && call->kind == CALL_WRITE);
    return vain ? LOCK_REPLACE : kind;
}

/*  The last write of a key is left for s_finish. */
static bool s_is_full (const sim_t *sim, unsigned key)
{
    return linearizable_history (sim)->keys[key].count >= LOCK_WRITES_COUNT - 1;
}

static void s_rest (sim_t *sim, unsigned client)
{
    lock_clients_t *self = s_self (sim);
    if (self->burst_us <= sim->now_us) {
        self->burst_us = sim->now_us + scenario_wait (&self->rng, 8 * side_requests_pace_us (sim));
        if (s_is_full (sim, linearizable_history (sim)->used - 1) || s_one_in (sim, 16))
            linearizable_open_key (sim);
        self->key = s_one_in (sim, 4)
                        ? (unsigned) rng_below (&self->rng, linearizable_history (sim)->used)
                        : linearizable_history (sim)->used - 1;
    }
    self->items[client].busy = false;
    s_wake (sim, client, self->burst_us - sim->now_us + scenario_magnitude (&self->rng, 10, 20000));
}

static bool s_succeeded (const lock_call_t *call)
{
    return call->status == STATUS_OK || (call->status == STATUS_NOT_FOUND && call->tries == 0);
}

static void s_act (sim_t *sim, const action_t *action)
{
    uint32_t client = action->who;
    lock_clients_t *self = s_self (sim);
    if (self->items[client].generation != action->life || sim->clients_left == 0)
        return;
    if (!self->items[client].busy) {
        s_read (sim, client, self->key, CALL_DECIDED);
        return;
    }
    lock_call_t call = self->calls[self->items[client].call];
    const lock_write_t *write = &linearizable_history (sim)->keys[call.key].writes[call.number];
    bool conditional = call.kind == CALL_WRITE && write->kind < LOCK_PLAIN_PUT;
    bool goes_on =
        call.kind == CALL_DECIDED || (conditional && !write->merges && s_one_in (sim, 4));
    if (s_succeeded (&call) && goes_on && !s_is_full (sim, call.key))
        s_write (sim, call, s_draw_kind (sim, &call));
    else if (conditional && call.status != STATUS_OK && write->refused_us == 0 &&
             write->tries < TRIES_MAX && sim->now_us < write->sent_us + RESEND_US &&
             !s_one_in (sim, 8))
        s_try (sim, client, call.key, call.number);
    else if (call.kind == CALL_WRITE && s_one_in (sim, 2))
        s_read (sim, client, call.key, s_one_in (sim, 2) ? CALL_DECIDED : CALL_STRICT);
    else
        s_rest (sim, client);
}

/* ---- replies ---- */

/*  Passes a successful reply to the checker. A write's reply is decoded like that of a get. */
static void s_learn (sim_t *sim, lock_call_t *call, const get_reply_t *got)
{
    lock_view_t *view = &call->view;
    view->revision = got->revision;
    if (got->tag.size > 0)
        memcpy (view->tag, got->tag.data, sizeof view->tag);
    for (size_t i = 0; i < got->fields.count; i++) {
        const field_values_t *field = &got->fields.items[i];
        view->shown |= (uint64_t) field->count;
        for (size_t k = 0; k < field->values.count; k++)
            view->shown |= (uint64_t) 1 << field->values.items[k].bytes.data[0];
    }
    trace_say (&sim->trace, sim->now_us, "lock-%u: it shows %llx at revision %llu", call->key,
               (unsigned long long) view->shown, (unsigned long long) view->revision);
    if (call->kind != CALL_WRITE) {
        linearizable_read (sim, call->key, view, call->kind == CALL_DECIDED);
        return;
    }
    const lock_write_t *write = &linearizable_history (sim)->keys[call->key].writes[call->number];
    view->sent_us = write->basis.sent_us;
    view->shown = (write->basis.shown & ~write->removes) | (uint64_t) (write->kind <= LOCK_PUT)
                                                               << call->number;
    sim->score.revisions += write->acked_us == 0 && got->revision > 0;
    linearizable_acked (sim, call->key, call->number, got->revision);
}

static bool s_owns (bytes_t connection)
{
    return connection.size == CONNECTION_BYTES;
}

static void s_answer (sim_t *sim, bytes_t connection, bytes_t frame)
{
    lock_clients_t *self = s_self (sim);
    size_t index = bytes_read_number (connection.data, connection.size);
    lock_call_t *call = &self->calls[index];
    lock_client_t *client = &self->items[call->client];
    status_t status = replies_status (frame);
    get_reply_t got;
    if (call->status != STATUS_NO_NODE || status == STATUS_COUNT || status == STATUS_BAD_REQUEST ||
        codec_decode (&get_reply_schema, frame, &got, NULL) != 0) {
        sim_fail (sim, "decides", "call %zu is answered twice, or wrongly", index);
        return;
    }
    trace_bytes (&sim->trace, sim->now_us, frame, "lock-%u: call %zu is %s", call->key, index,
                 status_name (status));
    call->status = status;
    sim->score.statuses[status]++;
    if (call->kind == CALL_WRITE)
        linearizable_answered (sim, call->key, call->number);
    if (s_succeeded (call) && call->kind != CALL_INSPECT)
        s_learn (sim, call, &got);
    else if (status == STATUS_CHANGED &&
             call->tries == linearizable_history (sim)->keys[call->key].writes[call->number].tries)
        linearizable_refused (sim, call->key, call->number);
    else if (status == STATUS_UNAVAILABLE && call->kind == CALL_DECIDED)
        chosen_writes_unavailable (sim, call->node, call->key, call->view.sent_us);
    chosen_writes_check (sim, linearizable_history (sim));
    if (client->busy && client->call == index) {
        if (s_succeeded (call)) {
            bytes_clear (&client->context);
            client->context = bytes_copy (got.context.data, got.context.size);
        }
        s_wake (sim, call->client,
                scenario_magnitude (&self->rng, 10, s_one_in (sim, 4) ? 200000 : 500));
    }
    codec_clear (&get_reply_schema, &got);
}

/* ---- start and end ---- */

static void s_start (sim_t *sim)
{
    workload_open (sim, &lock_clients_workload, sizeof (lock_clients_t));
    linearizable_begin (sim);
    rng_seed (&s_self (sim)->rng, sim->plan.seed ^ 0x6c6f636b73);
    linearizable_open_key (sim);
    for (uint64_t i = scenario_between (&s_self (sim)->rng, 2, CLIENTS_COUNT); i-- > 0;)
        s_rest (sim, (unsigned) i);
}

/*  Returns the last call, once it has its reply or has timed out. */
static lock_call_t s_await (sim_t *sim)
{
    const lock_clients_t *self = s_self (sim);
    const lock_call_t *call = &self->calls[self->calls_count - 1];
    uint64_t until_us = sim->now_us + sim->plan.settings.timeout_ms * 1000ull + SIM_SLACK_US;
    while (call->status == STATUS_NO_NODE && !sim->failed && sim->now_us < until_us)
        sim_pass (sim, sim->now_us + 10000, false);
    return *call;
}

static void s_finish (sim_t *sim)
{
    for (unsigned key = 0; key < linearizable_history (sim)->used && !sim->failed; key++) {
        lock_call_t call = {.status = STATUS_NO_NODE};
        for (unsigned i = 0; i < 2 * TRIES_MAX && call.status != STATUS_CHANGED &&
                             !(call.kind == CALL_WRITE && s_succeeded (&call));
             i++) {
            if (call.kind == CALL_WRITE)
                s_try (sim, 0, key, call.number);
            else if (s_succeeded (&call))
                s_write (sim, call, LOCK_DELETE);
            else
                s_read (sim, 0, key, CALL_DECIDED);
            call = s_await (sim);
            if (!s_succeeded (&call))
                sim_pass (sim, sim->now_us + 1000000, false);
        }
        bool has_majority = 2 * membership_nodes (sim) > membership_replicas (sim);
        if (!s_succeeded (&call) && call.status != STATUS_CHANGED && has_majority &&
            !linearizable_history (sim)->keys[key].forfeit)
            sim_fail (sim, "decides", "at rest, lock-%u is %s", key, status_name (call.status));
        s_read (sim, 0, key, CALL_INSPECT); /* Only a read finds a damaged record. */
        s_await (sim);
    }
}

static void s_clear (sim_t *sim)
{
    for (unsigned i = 0; i < CLIENTS_COUNT; i++)
        bytes_clear (&s_self (sim)->items[i].context);
    free (s_self (sim)->calls);
}

const workload_t lock_clients_workload = {
    .name = "locks",
    .options = {"busy"},
    .has_expiring_keys = true,
    .start = s_start,
    .finish = s_finish,
    .clear = s_clear,
    .act = s_act,
    .owns_connection = s_owns,
    .answer = s_answer,
};
