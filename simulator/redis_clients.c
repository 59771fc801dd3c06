/*  redis_clients.c - see redis_clients.h. */
#include "redis_clients.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "clocks.h"
#include "core/hash.h"
#include "core/key/paxos.h"
#include "messages/memory.h"
#include "names.h"
#include "side_requests.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/one_redis.h"
#include "simulator/checkers/replies.h"

#define BURST_COUNT 3u /* commands of each client */
#define TRIES_MAX 5u
#define ROUNDS_MAX 12u      /* reads of one command */
#define RESEND_US 20000000u /* after the read */
#define CONNECTION_BYTES 5u /* Each kind of client has another length. */

typedef struct {
    uint64_t turn; /* An action or a reply of an earlier turn is ignored. */
    unsigned key, left;
    redis_command_t *command; /* NULL: it rests */
    unsigned rounds, tries;   /* reads of that command; writes since the last read */
    uint64_t read_us;
    status_t status;      /* of the last request; STATUS_NO_NODE until its reply */
    bytes_t context, tag; /* of the last read; owned */
    uint64_t guess_us;    /* the last `guess_time` */
    bytes_t shown;        /* by the last `ok` of a write; owned */
    unsigned shown_key;
} redis_client_t;

typedef struct redis_clients {
    rng_t rng;
    redis_client_t items[REDIS_CLIENTS_COUNT];
    uint64_t burst_us; /* The clients that rest begin again together, at this time. */
    unsigned key;      /* They then race for this key. */
} redis_clients_t;

static bool s_one_in (sim_t *sim, uint64_t count)
{
    return rng_below (&sim->redis_clients->rng, count) == 0;
}

static uint32_t s_index (const sim_t *sim, const redis_client_t *client)
{
    return (uint32_t) (client - sim->redis_clients->items);
}

static unsigned s_number (const sim_t *sim, const redis_client_t *client)
{
    return (unsigned) (client->command - sim->redis->keys[client->key].commands);
}

static void s_wake (sim_t *sim, redis_client_t *client, uint64_t delay_us)
{
    sim_after (
        sim, delay_us,
        (action_t){.kind = ACTION_REDIS, .who = s_index (sim, client), .life = ++client->turn});
}

/* ---- requests ---- */

static const node_t *s_draw_node (sim_t *sim)
{
    rng_t *rng = &sim->redis_clients->rng;
    if (sim->healed)
        return membership_draw (sim, rng);
    const node_t *node = &sim->nodes[rng_below (rng, sim->plan.nodes_count)];
    return node->up ? node : &sim->nodes[rng_below (rng, sim->plan.nodes_count)];
}

static void s_send (sim_t *sim, redis_client_t *client, op_t op, request_t *request)
{
    rng_t *rng = &sim->redis_clients->rng;
    const node_t *node = s_draw_node (sim);
    char name[32];
    GIVE (request, request, op, bytes_text (op_name (op)));
    GIVE (request, request, key, names_redis (client->key, name, sizeof name));
    if (client->command->verb <= REDIS_ADD)
        side_requests_use_majority (sim, request, op != OP_GET);
    if (op != OP_GET)
        side_requests_limit (sim, node, request);
    bool impatient = !node->up || (op == OP_WRITE && s_one_in (sim, 12));
    s_wake (sim, client,
            impatient ? scenario_magnitude (rng, 200, 100000)
                      : node->settings.timeout_ms * UINT64_C (1000) + SIM_SLACK_US);
    client->status = STATUS_NO_NODE;
    letter_t *letter = side_requests_letter (
        request, client->turn * REDIS_CLIENTS_COUNT + s_index (sim, client), CONNECTION_BYTES);
    trace_bytes (&sim->trace, sim->now_us, letter->frame,
                 "%s: command %u, %s %" PRId64 ", sends a %s to node%zu", name,
                 s_number (sim, client), one_redis_verb (client->command->verb),
                 client->command->argument, op_name (op), node->index + 1);
    sim_after (sim, scenario_between (rng, 10, 300),
               (action_t){.kind = ACTION_ARRIVE, .who = (uint32_t) node->index, .letter = letter});
}

static void s_begin_round (const sim_t *sim, redis_client_t *client)
{
    client->command->fate = REDIS_VOID;
    client->rounds++;
    client->tries = 0;
    client->read_us = sim->now_us;
    client->command->guessed = false;
}

static void s_read (sim_t *sim, redis_client_t *client)
{
    request_t request = {0};
    GIVE (request, &request, fields, true); /* as a gateway asks (coordinator/sparing.h) */
    GIVE (request, &request, times, true);
    GIVE (request, &request, newest, true);
    if (client->command->verb > REDIS_ADD)
        GIVE (request, &request, decided, true);
    s_begin_round (sim, client);
    s_send (sim, client, OP_GET, &request);
}

static change_t *s_change (request_t *request, const char *op)
{
    change_t *change = &request->changes.items[request->changes.count++];
    GIVE (change, change, op, bytes_text (op));
    return change;
}

static void s_list_changes (const redis_command_t *command, char text[24], request_t *request)
{
    if (command->verb == REDIS_INCR) {
        change_t *add = s_change (request, "add");
        GIVE (change, add, amount, command->argument);
        return;
    }
    s_change (request, "delete");
    if (command->verb != REDIS_DEL && command->verb != REDIS_GETDEL) {
        snprintf (text, 24, "%" PRId64, command->argument);
        change_t *put = s_change (request, "put");
        GIVE (change, put, value, bytes_text (text));
    }
}

static void s_offer_guess (const sim_t *sim, const redis_client_t *client, request_t *write)
{
    GIVE (request, write, show, true);
    if (!client->command->guessed)
        return;
    write->has &= ~(CODEC_BIT (request, merge) | CODEC_BIT (request, context));
    GIVE (request, write, guess, s_number (sim, client) % 3 == 0 ? 0 : client->guess_us);
}

static void s_write (sim_t *sim, redis_client_t *client)
{
    redis_command_t *command = client->command;
    uint8_t id[LIMIT_PUT_ID_BYTES] = {(uint8_t) s_number (sim, client), (uint8_t) client->rounds};
    change_t changes[2] = {{0}};
    char text[24];
    request_t request = {0};
    command->fate = REDIS_UNSURE;
    if (client->tries++ == 0)
        command->wrote_us = sim->now_us;
    if (command->verb == REDIS_ADD) {
        GIVE (request, &request, amount, command->argument);
        s_send (sim, client, OP_ADD, &request);
        return;
    }
    GIVE (request, &request, changes, ((change_list_t){changes, 0}));
    s_list_changes (command, text, &request);
    GIVE (request, &request, put_id, bytes_view (id, sizeof id));
    GIVE (request, &request, context, bytes_lend (client->context));
    if (command->verb > REDIS_ADD) {
        GIVE (request, &request, if_unchanged, bytes_lend (client->tag));
        GIVE (request, &request, merge, true);
    }
    if (client->tries > 1)
        GIVE (request, &request, again, true);
    if (sim->plan.guesses && HAS (request, &request, if_unchanged))
        s_offer_guess (sim, client, &request);
    s_send (sim, client, OP_WRITE, &request);
}

/* ---- guesses ---- */

static void s_note_read (redis_client_t *client, const get_reply_t *got)
{
    redis_command_t *command = client->command;
    command->seen = (redis_string_t){.has_value = got->values.count > 0,
                                     .has_count = HAS (get_reply, got, count),
                                     .count = got->count};
    for (size_t i = 0; got->values.count > 0 && i < got->values.items[0].bytes.size; i++)
        command->seen.value = command->seen.value * 10 + got->values.items[0].bytes.data[i] - '0';
    bytes_clear (&client->context);
    bytes_clear (&client->tag);
    client->context = bytes_copy (got->context.data, got->context.size);
    client->tag = bytes_copy (got->tag.data, got->tag.size);
}

/*  Sends the command's write without a read. Returns false if it would change nothing. */
static bool s_guess (sim_t *sim, redis_client_t *client)
{
    char name[32];
    get_reply_t got = {0};
    uint64_t hash = hash_bytes (names_redis (client->key, name, sizeof name));
    if (client->shown.size > 0 && client->shown_key == client->key)
        codec_decode (&get_reply_schema, client->shown, &got, NULL);
    else
        GIVE (get_reply, &got, tag, paxos_encode_tag ((revision_tag_t){.digest = hash}));
    s_note_read (client, &got);
    codec_clear (&get_reply_schema, &got);
    if (!one_redis_writes (client->command->verb, client->command->seen))
        return false;
    s_begin_round (sim, client);
    client->command->guessed = true;
    s_write (sim, client);
    return true;
}

/* ---- a client's next step ---- */

static redis_verb_t s_draw_verb (sim_t *sim, unsigned key)
{
    static const redis_verb_t verbs[][8] = {
        {REDIS_SET, REDIS_SET, REDIS_SET, REDIS_INCR, REDIS_INCR, REDIS_INCR, REDIS_INCR},
        {REDIS_SET, REDIS_SET, REDIS_SET, REDIS_GETDEL, REDIS_GETDEL, REDIS_GETDEL, REDIS_INCR},
        {REDIS_SET, REDIS_SET, REDIS_INCR, REDIS_INCR, REDIS_DEL, REDIS_SETNX, REDIS_SETXX}};
    if (key == REDIS_TALLY)
        return s_one_in (sim, 2) ? REDIS_ADD : REDIS_INCR;
    return verbs[key % 3][rng_below (&sim->redis_clients->rng, 8)];
}

static void s_begin (sim_t *sim, redis_client_t *client, redis_verb_t verb)
{
    redis_key_t *key = &sim->redis->keys[client->key];
    int64_t number = key->count++;
    client->command = &key->commands[number];
    *client->command = (redis_command_t){
        .verb = verb, .argument = (number + 1) * REDIS_VALUES_APART, .began_us = sim->now_us};
    if (verb == REDIS_ADD || verb == REDIS_INCR)
        client->command->argument = client->key == REDIS_TALLY ? INT64_C (1) << 2 * number : 1;
    client->rounds = client->tries = 0;
    if (verb > REDIS_ADD && verb != REDIS_LOOK && sim->plan.guesses && client->guess_us > 0 &&
        s_one_in (sim, 2) && s_guess (sim, client))
        return;
    (verb == REDIS_ADD ? s_write : s_read) (sim, client);
}

/*  The last command of a key is left for redis_clients_finish. */
static bool s_is_full (const sim_t *sim, unsigned key)
{
    return sim->redis->keys[key].count >= REDIS_COMMANDS_COUNT - 1;
}

static void s_rest (sim_t *sim, redis_client_t *client)
{
    redis_clients_t *self = sim->redis_clients;
    if (self->burst_us <= sim->now_us) {
        self->burst_us = sim->now_us + scenario_wait (&self->rng, 8 * side_requests_pace_us (sim));
        if (s_is_full (sim, sim->redis->used - 1))
            one_redis_open_key (sim);
        self->key = s_one_in (sim, 4) ? REDIS_TALLY : sim->redis->used - 1;
    }
    client->command = NULL;
    client->key = self->key;
    client->left = self->key == REDIS_TALLY ? s_one_in (sim, 2) : BURST_COUNT;
    s_wake (sim, client, self->burst_us - sim->now_us + scenario_magnitude (&self->rng, 10, 5000));
}

/*  Returns true if the command goes on with another request. */
static bool s_continue (sim_t *sim, redis_client_t *client)
{
    const redis_command_t *command = client->command;
    bool reads =
        client->tries == 0 ? client->status != STATUS_OK : client->status == STATUS_CHANGED;
    bool may_write = client->tries < TRIES_MAX && sim->now_us < client->read_us + RESEND_US;
    if (command->ended_us > 0 || command->verb == REDIS_ADD ||
        (reads ? client->rounds == ROUNDS_MAX : !may_write))
        return false;
    (reads ? s_read : s_write) (sim, client);
    return true;
}

void redis_clients_act (sim_t *sim, uint32_t number, uint64_t turn)
{
    redis_client_t *client = &sim->redis_clients->items[number];
    if (client->turn != turn || sim->clients_left == 0 ||
        (client->command != NULL && s_continue (sim, client)))
        return;
    if (client->left == 0 || s_is_full (sim, client->key)) {
        s_rest (sim, client);
        return;
    }
    client->left--;
    s_begin (sim, client, s_draw_verb (sim, client->key));
}

/* ---- replies ---- */

static void s_take_read (sim_t *sim, redis_client_t *client, const get_reply_t *got)
{
    redis_command_t *command = client->command;
    s_note_read (client, got);
    client->status = STATUS_OK;
    if (one_redis_writes (command->verb, command->seen))
        return;
    command->fate = REDIS_READ;
    command->ended_us = sim->now_us;
}

/*  Takes what a reply says for guesses. The key that a refusal shows counts as a decided read. */
static void s_take_shown (sim_t *sim, redis_client_t *client, bytes_t frame)
{
    write_reply_t reply;
    get_reply_t got;
    if (codec_decode (&write_reply_schema, frame, &reply, NULL) != 0)
        return;
    client->guess_us = reply.guess_time > 0 ? reply.guess_time : client->guess_us;
    if (reply.shown.size > 0 && codec_decode (&get_reply_schema, reply.shown, &got, NULL) != 0)
        sim_fail (sim, "contract", "a reply shows redis-%u in a wrong form", client->key);
    else if (reply.shown.size > 0) {
        bytes_clear (&client->shown);
        client->shown = bytes_copy (reply.shown.data, reply.shown.size);
        client->shown_key = client->key;
        if (client->status == STATUS_CHANGED) {
            s_begin_round (sim, client);
            s_take_read (sim, client, &got);
        }
        codec_clear (&get_reply_schema, &got);
    }
    codec_clear (&write_reply_schema, &reply);
}

bool redis_clients_have (bytes_t connection)
{
    return connection.size == CONNECTION_BYTES;
}

void redis_clients_answer (sim_t *sim, bytes_t connection, bytes_t frame)
{
    uint64_t number = bytes_read_number (connection.data, connection.size);
    redis_client_t *client = &sim->redis_clients->items[number % REDIS_CLIENTS_COUNT];
    redis_command_t *command = client->command;
    status_t status = replies_status (frame);
    get_reply_t got; /* A write's reply is decoded like that of a get. */
    if (client->turn != number / REDIS_CLIENTS_COUNT)
        return;
    if (status == STATUS_COUNT || status == STATUS_BAD_REQUEST ||
        codec_decode (&get_reply_schema, frame, &got, NULL) != 0) {
        sim_fail (sim, "contract", "a request about redis-%u is answered wrongly", client->key);
        return;
    }
    sim->score.statuses[status]++;
    client->status = status;
    if (client->tries == 0 && (status == STATUS_OK || status == STATUS_NOT_FOUND))
        s_take_read (sim, client, &got);
    else if (status == STATUS_OK) {
        command->fate = REDIS_WRITTEN;
        command->ended_us = sim->now_us;
    } else if (status == STATUS_CHANGED || (status == STATUS_UNAVAILABLE && client->tries == 1))
        command->fate = REDIS_VOID;
    s_take_shown (sim, client, frame);
    trace_bytes (&sim->trace, sim->now_us, frame,
                 "redis-%u: command %u gets %s, and has seen %" PRId64 " + %" PRId64, client->key,
                 s_number (sim, client), status_name (status), command->seen.value,
                 command->seen.count);
    bool fails = client->status != STATUS_OK && status != STATUS_CHANGED;
    s_wake (sim, client,
            scenario_magnitude (&sim->redis_clients->rng, 10,
                                fails               ? 1000000
                                : s_one_in (sim, 4) ? 20000
                                                    : 500));
    codec_clear (&get_reply_schema, &got);
}

/* ---- start and end ---- */

void redis_clients_start (sim_t *sim)
{
    redis_clients_t *self = sim->redis_clients = memory_new (1, sizeof *self);
    sim->redis = memory_new (1, sizeof *sim->redis);
    rng_seed (&self->rng, sim->plan.seed ^ 0x7265646973);
    for (size_t i = 0; sim->plan.skewed && i < sim->plan.nodes_count; i++)
        clocks_set (&sim->nodes[i], ((int64_t) (i % 3) - 1) * REDIS_SKEW_MS);
    one_redis_open_key (sim); /* the tally */
    one_redis_open_key (sim);
    for (unsigned i = 0; i < REDIS_CLIENTS_COUNT; i++)
        s_rest (sim, &self->items[i]);
}

static void s_await (sim_t *sim, const redis_client_t *client)
{
    uint64_t until_us = sim->now_us + sim->plan.settings.timeout_ms * 1000ull + SIM_SLACK_US;
    while (client->status == STATUS_NO_NODE && !sim->failed && sim->now_us < until_us)
        sim_pass (sim, sim->now_us + 10000, false);
}

void redis_clients_finish (sim_t *sim)
{
    redis_client_t *client = sim->redis_clients->items;
    for (client->key = 0; client->key < sim->redis->used && !sim->failed; client->key++) {
        s_begin (sim, client, REDIS_LOOK);
        s_await (sim, client);
        char name[32];
        request_t inspect = {0}; /* Only a read finds a damaged record. */
        GIVE (request, &inspect, op, bytes_text (op_name (OP_INSPECT)));
        GIVE (request, &inspect, key, names_redis (client->key, name, sizeof name));
        sim_after (sim, 1,
                   (action_t){.kind = ACTION_ARRIVE,
                              .who = (uint32_t) s_draw_node (sim)->index,
                              .letter = side_requests_letter (&inspect, 0, CONNECTION_BYTES)});
    }
    sim_pass (sim, sim->now_us + sim->plan.settings.timeout_ms * 1000ull, false);
    one_redis_check (sim);
}

void redis_clients_clear (sim_t *sim)
{
    for (unsigned i = 0; sim->redis_clients != NULL && i < REDIS_CLIENTS_COUNT; i++) {
        bytes_clear (&sim->redis_clients->items[i].context);
        bytes_clear (&sim->redis_clients->items[i].tag);
        bytes_clear (&sim->redis_clients->items[i].shown);
    }
    free (sim->redis_clients);
    free (sim->redis);
}
