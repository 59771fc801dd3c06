/*  redis_clients.c - see redis_clients.h. */
#include "redis_clients.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "clocks.h"
#include "gateways.h"
#include "messages/memory.h"
#include "names.h"
#include "side_requests.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/one_redis.h"
#include "simulator/checkers/replies.h"

#define BURST_COUNT 3u      /* commands of each client */
#define CONNECTION_BYTES 5u /* Each kind of client has another length. */
#define STRIKES_ONE_IN 48u  /* So many commands begin between two faults of gateways. */
#define PAUSE_MAX_US 5000000u
#define REPLY_MAX_US 60000000u /* after the faults */

typedef struct {
    uint64_t generation; /* An action or a node's reply of an earlier generation is ignored. */
    unsigned key, left;
    redis_command_t *command; /* It waits for the reply to this one; NULL: it does not. */
} redis_client_t;

typedef struct redis_clients {
    rng_t rng;
    redis_client_t items[REDIS_CLIENTS_COUNT];
    uint64_t burst_us; /* The clients that rest begin again together, at this time. */
    unsigned key;      /* They then race for this key. */
    bool merges;       /* The gateways may merge. */
} redis_clients_t;

static bool s_one_in (sim_t *sim, uint64_t count)
{
    return rng_below (&sim->redis_clients->rng, count) == 0;
}

static uint32_t s_index (const sim_t *sim, const redis_client_t *client)
{
    return (uint32_t) (client - sim->redis_clients->items);
}

static uint32_t s_gateway (const sim_t *sim, const redis_client_t *client)
{
    return s_index (sim, client) % sim->gateways->count;
}

static bool s_is_native (const redis_command_t *command)
{
    return command->verb == REDIS_ADD || command->verb == REDIS_LOOK;
}

static void s_wake (sim_t *sim, redis_client_t *client, uint64_t delay_us)
{
    sim_after (sim, delay_us,
               (action_t){.kind = ACTION_REDIS,
                          .who = s_index (sim, client),
                          .life = ++client->generation});
}

/*  Ends the client's command. The next one follows soon, or later after a failure. */
static void s_end (sim_t *sim, redis_client_t *client, redis_outcome_t outcome)
{
    redis_command_t *command = client->command;
    bool fails = outcome == REDIS_VOID || outcome == REDIS_UNSURE;
    command->outcome = outcome;
    command->ended_us = fails ? 0 : sim->now_us;
    trace_say (&sim->trace, sim->now_us,
               "redis-%u: command %td, %s %" PRId64 ", ends %s%s, and has seen %" PRId64,
               client->key, command - sim->redis->keys[client->key].commands,
               one_redis_verb (command->verb), command->argument,
               !fails                  ? "well"
               : outcome == REDIS_VOID ? "void"
                                       : "in doubt",
               command->merged ? " and merged" : "", command->seen.value + command->seen.count);
    client->command = NULL;
    uint64_t max_us = fails ? 1000000 : s_one_in (sim, 4) ? 20000 : 500;
    s_wake (sim, client, scenario_magnitude (&sim->redis_clients->rng, 10, max_us));
}

/* ---- native requests ---- */

static const node_t *s_draw_node (sim_t *sim)
{
    rng_t *rng = &sim->redis_clients->rng;
    if (sim->healed)
        return membership_draw (sim, rng);
    const node_t *node = &sim->nodes[rng_below (rng, sim->plan.nodes_count)];
    return node->up ? node : &sim->nodes[rng_below (rng, sim->plan.nodes_count)];
}

static void s_ask_node (sim_t *sim, redis_client_t *client, op_t op)
{
    const node_t *node = s_draw_node (sim);
    char name[32];
    request_t request = {0};
    GIVE (request, &request, op, bytes_text (op_name (op)));
    GIVE (request, &request, key, names_redis (client->key, name, sizeof name));
    if (op == OP_ADD) {
        GIVE (request, &request, amount, client->command->argument);
        side_requests_use_majority (sim, &request, true);
        side_requests_limit (sim, node, &request);
        client->command->outcome = REDIS_UNSURE;
    } else if (op == OP_GET) {
        GIVE (request, &request, fields, true);
        GIVE (request, &request, newest, true);
        GIVE (request, &request, decided, true);
    }
    s_wake (sim, client, node->up ? node->settings.timeout_ms * 1000ull + SIM_SLACK_US : 1000);
    letter_t *letter = side_requests_letter (
        &request, client->generation * REDIS_CLIENTS_COUNT + s_index (sim, client),
        CONNECTION_BYTES);
    sim_after (sim, scenario_between (&sim->redis_clients->rng, 10, 300),
               (action_t){.kind = ACTION_ARRIVE, .who = (uint32_t) node->index, .letter = letter});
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
    get_reply_t got; /* The reply to an add is decoded like that of a get. */
    if (client->generation != number / REDIS_CLIENTS_COUNT || command == NULL)
        return;
    if (status == STATUS_COUNT || status == STATUS_BAD_REQUEST ||
        codec_decode (&get_reply_schema, frame, &got, NULL) != 0) {
        sim_fail (sim, "contract", "a request about redis-%u is answered wrongly", client->key);
        return;
    }
    sim->score.statuses[status]++;
    command->seen = (redis_string_t){.has_value = got.values.count > 0,
                                     .has_count = HAS (get_reply, &got, count),
                                     .count = got.count};
    if (got.values.count > 0)
        command->seen.value = one_redis_number (got.values.items[0].bytes);
    codec_clear (&get_reply_schema, &got);
    if (status == STATUS_OK || status == STATUS_NOT_FOUND)
        s_end (sim, client, command->verb == REDIS_ADD ? REDIS_WRITTEN : REDIS_READ);
    else
        s_end (sim, client, status == STATUS_UNAVAILABLE ? REDIS_VOID : command->outcome);
}

/* ---- commands ---- */

static void s_ask_gateway (sim_t *sim, const redis_client_t *client)
{
    const redis_command_t *command = client->command;
    uint32_t gateway = s_gateway (sim, client), number = s_index (sim, client);
    const char *verb = one_redis_verb (command->verb);
    char name[32];
    names_redis (client->key, name, sizeof name);
    if (command->verb == REDIS_SETXX)
        gateways_send (sim, gateway, number, "SET %s %" PRId64 " XX", name, command->argument);
    else if (command->verb == REDIS_INCR)
        gateways_send (sim, gateway, number, "INCRBY %s %" PRId64, name, command->argument);
    else if (command->verb == REDIS_SET || command->verb == REDIS_SETNX)
        gateways_send (sim, gateway, number, "%s %s %" PRId64, verb, name, command->argument);
    else
        gateways_send (sim, gateway, number, "%s %s", verb, name);
}

/*  Returns the string that a command has found, as far as its reply shows it. */
static redis_string_t s_seen (const redis_command_t *command, bytes_t reply)
{
    const uint8_t *line_end = memchr (reply.data, '\n', reply.size);
    const uint8_t *digits = (reply.data[0] == '$' ? line_end : reply.data) + 1;
    int64_t number =
        one_redis_number (bytes_view (digits, reply.size - (size_t) (digits - reply.data)));
    bool exists = !bytes_equal (reply, bytes_text ("$-1\r\n"));
    if (command->verb == REDIS_DEL || command->verb == REDIS_SETNX)
        return (redis_string_t){.has_value = (number == 1) == (command->verb == REDIS_DEL)};
    if (command->verb == REDIS_INCR) {
        number -= command->argument;
        exists = number != 0;
    }
    int64_t count = number % REDIS_VALUES_APART;
    return (redis_string_t){exists, count > 0, number - count, count};
}

/*  A merged write may be missing at a majority, and has no place in the order of its key. An
 *  increment of the tally must still count once at most. */
static void s_note_merge (sim_t *sim, const redis_client_t *client)
{
    client->command->merged = true;
    sim->redis->keys[client->key].forfeit |=
        client->key != REDIS_TALLY && client->command->wrote_us > 0;
}

static void s_listen (sim_t *sim, const gateway_news_t *news)
{
    redis_client_t *client = &sim->redis_clients->items[news->client];
    redis_command_t *command = client->command;
    bool fails = news->reply.data[0] == '-';
    if (!fails)
        command->seen = s_seen (command, news->reply);
    if (!news->ends) {
        command->outcome = REDIS_UNSURE;
        command->wrote_us = sim->now_us;
        return;
    }
    if (news->merged)
        s_note_merge (sim, client);
    /* These stories kill owners, or cut them off. */
    bool calm = scenario_calm (&sim->plan) && !sim->plan.double_removal &&
                !sim->plan.duplicate_name && !sim->plan.split_brain;
    if (((news->merged || news->catching_up) && calm) ||
        (news->merged && !sim->redis_clients->merges))
        sim_fail (sim, "needless-merge", "a command on redis-%u has merged", client->key);
    bool refused = bytes_begin (news->reply, bytes_text ("-TRYAGAIN ")) ||
                   bytes_begin (news->reply, bytes_text ("-NOPERM "));
    if (fails && !refused && command->wrote_us == 0)
        sim_fail (sim, "contract", "a command that has not written gets %.*s",
                  (int) news->reply.size - 2, (const char *) news->reply.data);
    if (refused)
        s_end (sim, client, REDIS_VOID);
    else if (fails || one_redis_writes (command->verb, command->seen))
        s_end (sim, client, fails || news->merged ? REDIS_UNSURE : REDIS_WRITTEN);
    else
        s_end (sim, client, news->merged ? REDIS_VOID : REDIS_READ);
}

/* ---- a client's next step ---- */

/*  Pauses or kills a gateway. Nothing tells whether the open writes of a killed one have merged. */
static void s_strike (sim_t *sim)
{
    redis_clients_t *self = sim->redis_clients;
    uint32_t gateway = (uint32_t) rng_below (&self->rng, sim->gateways->count);
    fault_t fault = s_one_in (sim, 2) ? FAULT_PAUSE : FAULT_KILL;
    if (!sim->plan.on[fault] || sim->healed)
        return;
    sim->score.faults[fault]++;
    if (fault == FAULT_PAUSE) {
        gateways_pause (sim, gateway, scenario_magnitude (&self->rng, 1000, PAUSE_MAX_US));
        return;
    }
    gateways_restart (sim, gateway);
    for (redis_client_t *one = self->items; one < self->items + REDIS_CLIENTS_COUNT; one++) {
        if (one->command == NULL || s_is_native (one->command) || s_gateway (sim, one) != gateway)
            continue;
        if (self->merges)
            s_note_merge (sim, one);
        s_end (sim, one, one->command->outcome);
    }
}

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
    unsigned number = key->count++;
    client->command = &key->commands[number];
    *client->command = (redis_command_t){
        .verb = verb, .argument = one_redis_value (number), .began_us = sim->now_us};
    if (verb == REDIS_ADD || verb == REDIS_INCR)
        client->command->argument = client->key == REDIS_TALLY ? INT64_C (1) << 2 * number : 1;
    if (s_is_native (client->command))
        s_ask_node (sim, client, verb == REDIS_ADD ? OP_ADD : OP_GET);
    else
        s_ask_gateway (sim, client);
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
        if (s_is_full (sim, sim->redis->used - 1) || sim->redis->keys[sim->redis->used - 1].forfeit)
            one_redis_open_key (sim);
        self->key = s_one_in (sim, 4) ? REDIS_TALLY : sim->redis->used - 1;
    }
    client->key = self->key;
    client->left = self->key == REDIS_TALLY ? s_one_in (sim, 2) : BURST_COUNT;
    s_wake (sim, client, self->burst_us - sim->now_us + scenario_magnitude (&self->rng, 10, 5000));
}

void redis_clients_act (sim_t *sim, uint32_t number, uint64_t generation)
{
    redis_client_t *client = &sim->redis_clients->items[number];
    if (client->generation != generation)
        return;
    client->command = NULL; /* A node has not answered in time, if there is one. */
    if (sim->clients_left == 0)
        return;
    if (client->left == 0 || s_is_full (sim, client->key)) {
        s_rest (sim, client);
        return;
    }
    if (s_one_in (sim, STRIKES_ONE_IN))
        s_strike (sim);
    client->left--;
    s_begin (sim, client, s_draw_verb (sim, client->key));
}

/* ---- start and end ---- */

void redis_clients_start (sim_t *sim)
{
    /* Without `each`, the writes of two regions have no order. */
    static const char *const options[] = {
        "--quorum each", "--quorum each --no-merge --no-discovery", "--quorum each --no-merge",
        "--quorum each", "--quorum each --no-merge --exact redis-*[05]"};
    redis_clients_t *self = sim->redis_clients = memory_new (1, sizeof *self);
    sim->redis = memory_new (1, sizeof *sim->redis);
    rng_seed (&self->rng, sim->plan.seed ^ 0x7265646973);
    for (size_t i = 0; sim->plan.clocks_differ && i < sim->plan.nodes_count; i++)
        clocks_set (&sim->nodes[i], ((int64_t) (sim->nodes[i].first % 3) - 1) * REDIS_SKEW_MS);
    size_t choice = sim->plan.seed / 2 % (sizeof options / sizeof *options);
    size_t skipped = sim->plan.regions_count > 0 ? 0 : strlen (options[0]);
    self->merges = strstr (options[choice], "--no-merge") == NULL;
    gateways_start (sim, (uint32_t) scenario_between (&self->rng, 2, GATEWAYS_MAX_COUNT),
                    options[choice] + skipped, s_listen);
    one_redis_open_key (sim); /* the tally */
    one_redis_open_key (sim);
    for (unsigned i = 0; i < REDIS_CLIENTS_COUNT; i++)
        s_rest (sim, &self->items[i]);
}

static void s_await (sim_t *sim, const redis_client_t *client)
{
    uint64_t until_us = sim->now_us + REPLY_MAX_US;
    while (client->command != NULL && !sim->failed && sim->now_us < until_us)
        sim_pass (sim, sim->now_us + 10000, false);
    if (client->command != NULL)
        sim_fail (sim, "answered", "a command on redis-%u gets no reply", client->key);
}

void redis_clients_finish (sim_t *sim)
{
    redis_client_t *client = sim->redis_clients->items;
    for (unsigned i = 0; i < REDIS_CLIENTS_COUNT; i++)
        s_await (sim, &client[i]);
    gateways_stop (sim);
    for (client->key = 0; client->key < sim->redis->used && !sim->failed; client->key++) {
        s_begin (sim, client, REDIS_LOOK);
        s_await (sim, client);
        s_ask_node (sim, client, OP_INSPECT); /* Only a read finds a damaged record. */
    }
    sim_pass (sim, sim->now_us + sim->plan.settings.timeout_ms * 1000ull, false);
    one_redis_check (sim);
}

void redis_clients_clear (sim_t *sim)
{
    free (sim->redis_clients);
    free (sim->redis);
}
