/*  redis_clients.c - see redis_clients.h. */
#include "redis_clients.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "redis_requests.h"
#include "scenario_changes.h"
#include "side_requests.h"
#include "simulator/checkers/membership.h"
#include "simulator/checkers/replies.h"
#include "simulator/clocks.h"
#include "simulator/names.h"
#include "simulator/operator.h"
#include "simulator/workload.h"
#include "tests/sim/checkers/one_redis.h"
#include "tests/sim/gateways/gateways.h"

#define BURST_COUNT 3u                   /* commands of each client */
constexpr uint64_t CONNECTION_BYTES = 5; /* Each kind of client has another length. */
#define STRIKES_ONE_IN 48u /* So many commands begin between two faults of gateways. */
constexpr uint64_t PAUSE_MAX_US = 5'000'000;
constexpr uint64_t STALL_MAX_US = 12'000'000; /* of all nodes at once */
constexpr uint64_t REPLY_MAX_US = 60'000'000; /* after the faults */
#define PIPELINE_COUNT 16u /* So many commands make a gateway treat them as a pipeline. */
/* The patience of a client that hangs up; its commands have arrived by then. */
constexpr uint64_t PATIENCE_MIN_US = 400;
constexpr uint64_t PATIENCE_MAX_US = 8'000'000;
/*  A gateway may stand still for nearly its time-out of 3 s, before that of a command begins. */
constexpr uint64_t ABANDONED_US = 2 * 3'000'000 + SIM_SLACK_US;

/*  A command that a gateway has yet to answer. */
typedef struct open_command {
    redis_command_t *command;
    unsigned key;
    uint32_t serial;  /* the command's `serial` in gateway_news_t; a MULTI has that of its EXEC */
    bool alone;       /* It is in no pipeline. */
    uint64_t left_us; /* when its client hung up; 0: it waits */
    TAILQ_ENTRY (open_command) link;
} open_command_t;

typedef struct {
    uint64_t generation; /* An action or a node's reply of an earlier generation is ignored. */
    unsigned key, left;
    redis_command_t *native; /* the command for which the client awaits a node's reply, or NULL */
    /* The client's number at the gateway. Modulo the number of clients, it is the client's
     * index. */
    uint32_t connection;
    uint32_t sent;    /* the number of commands sent on the present connection */
    unsigned awaited; /* the number of replies awaited on the present connection */
    TAILQ_HEAD (open_commands, open_command)
    open; /* also those of the connections that it has closed */
} redis_client_t;

typedef struct {
    rng_t rng;
    redis_client_t items[REDIS_CLIENTS_COUNT];
    uint64_t burst_us; /* The clients that rest begin again together, at this time. */
    unsigned key;      /* the key for which the clients race from `burst_us` on */
    bool merges;       /* The gateways may merge. */
    bool relaxed;      /* The tally is a key of --sessions, so all its writes merge. */
} redis_clients_t;

bool redis_clients_use_all_types (const scenario_t *plan)
{
    return scenario_has_option (plan, &redis_clients_workload, REDIS_ALL_TYPES);
}

/*  Returns true if a script of the operator cuts links or ends nodes. */
static bool s_is_disrupted (const scenario_t *plan)
{
    for (size_t i = 0; i < plan->reconfigs_count; i++)
        if (plan->reconfigs[i].script != NULL && plan->reconfigs[i].script->disrupts)
            return true;
    return false;
}

static redis_clients_t *s_self (const sim_t *sim)
{
    return workload_state (sim, &redis_clients_workload);
}

static bool s_one_in (sim_t *sim, uint64_t count)
{
    return rng_below (&s_self (sim)->rng, count) == 0;
}

static uint32_t s_index (const sim_t *sim, const redis_client_t *client)
{
    return (uint32_t) (client - s_self (sim)->items);
}

static uint32_t s_gateway (const sim_t *sim, const redis_client_t *client)
{
    return s_index (sim, client) % gateways_of (sim)->count;
}

static void s_wake (sim_t *sim, redis_client_t *client, uint64_t delay_us)
{
    sim_after (sim, delay_us,
               (action_t){.kind = ACTION_WORKLOAD,
                          .workload = &redis_clients_workload,
                          .who = s_index (sim, client),
                          .life = ++client->generation});
}

static bool s_has_failed (const redis_command_t *command)
{
    return command->outcome == REDIS_VOID || command->outcome == REDIS_UNSURE;
}

static void s_end (sim_t *sim, unsigned key, redis_command_t *command, redis_outcome_t outcome)
{
    static const char *const outcomes[] = {[REDIS_VOID] = "void",
                                           [REDIS_READ] = "as a read",
                                           [REDIS_UNSURE] = "in doubt",
                                           [REDIS_WRITTEN] = "as a write"};
    char name[32];
    buffer_t text;
    command->outcome = outcome;
    command->ended_us = s_has_failed (command) ? 0 : sim->now_us;
    names_redis (key, name, sizeof name);
    buffer_init (&text, LIMIT_SENTENCE_BYTES);
    redis_model_write (&command->request, name, &text);
    for (size_t i = 0; i < text.size; i++)
        text.data[i] = text.data[i] == '\n' ? ';' : text.data[i];
    redis_model_write_reply (&command->reply, &text);
    trace_say (&sim->trace, sim->now_us, "%s: command %td of %.6f by %u ends %s%s: %.*s", name,
               command - one_redis_history (sim)->keys[key].commands,
               (double) command->began_us / 1e6, command->connection, outcomes[outcome],
               command->merged ? " and merged" : "", (int) text.size, (const char *) text.data);
    buffer_clear (&text);
}

/*  Lets the client go on after its last command: soon, or later after a failure. */
static void s_go_on (sim_t *sim, redis_client_t *client, const redis_command_t *last)
{
    uint64_t max_us = s_has_failed (last) ? 1000000 : s_one_in (sim, 4) ? 20000 : 500;
    s_wake (sim, client, scenario_magnitude (&s_self (sim)->rng, 10, max_us));
}

/* ---- native requests ---- */

static const node_t *s_draw_node (sim_t *sim)
{
    rng_t *rng = &s_self (sim)->rng;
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
        GIVE (request, &request, amount, client->native->request.steps[0].argument);
        side_requests_use_majority (sim, &request, true);
        side_requests_limit (sim, node, &request);
        client->native->outcome = REDIS_UNSURE;
    } else if (op == OP_GET) {
        GIVE (request, &request, fields, true);
        GIVE (request, &request, newest, true);
        GIVE (request, &request, decided, true);
    }
    s_wake (sim, client, node->up ? node->settings.timeout_ms * 1000ull + SIM_SLACK_US : 1000);
    letter_t *letter = side_requests_letter (
        &request, client->generation * REDIS_CLIENTS_COUNT + s_index (sim, client),
        CONNECTION_BYTES);
    sim_after (sim, scenario_between (&s_self (sim)->rng, 10, 300),
               (action_t){.kind = ACTION_ARRIVE, .who = (uint32_t) node->index, .letter = letter});
}

static bool s_owns (bytes_t connection)
{
    return connection.size == CONNECTION_BYTES;
}

static void s_answer (sim_t *sim, bytes_t connection, bytes_t frame)
{
    uint64_t number = bytes_read_number (connection.data, connection.size);
    redis_client_t *client = &s_self (sim)->items[number % REDIS_CLIENTS_COUNT];
    redis_command_t *command = client->native;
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
    int64_t value = got.values.count > 0 ? one_redis_number (got.values.items[0].bytes) : 0;
    bool exists = got.values.count > 0 || HAS (get_reply, &got, count);
    command->reply = (redis_reply_t){{exists ? value + got.count : REDIS_NIL}, 1};
    codec_clear (&get_reply_schema, &got);
    redis_outcome_t outcome = status == STATUS_UNAVAILABLE ? REDIS_VOID : command->outcome;
    bool shows_all = (one_redis_history (sim)->keys[client->key].uses & ~(unsigned) REDIS_EXPIRY) ==
                     REDIS_STRING;
    if ((status == STATUS_OK || status == STATUS_NOT_FOUND) && shows_all)
        outcome = command->at_rest ? REDIS_READ : REDIS_WRITTEN;
    s_end (sim, client->key, command, outcome);
    client->native = NULL;
    s_go_on (sim, client, command);
}

/* ---- the replies of gateways ---- */

static void s_close (sim_t *sim, redis_client_t *client, open_command_t *open,
                     redis_outcome_t outcome)
{
    s_end (sim, open->key, open->command, outcome);
    if (open->left_us == 0 && --client->awaited == 0)
        s_go_on (sim, client, open->command);
    TAILQ_REMOVE (&client->open, open, link);
    free (open);
}

/*  A merged write may be missing at a majority, and has no place in the order of its key. An
 *  increment of the tally must still count once at most. */
static void s_note_merge (sim_t *sim, const open_command_t *open)
{
    open->command->merged = true;
    if (open->key != REDIS_TALLY && open->command->wrote_us > 0)
        one_redis_forfeit (&one_redis_history (sim)->keys[open->key], open->command->began_us);
}

static void s_note_write (sim_t *sim, const open_command_t *open)
{
    open->command->outcome = REDIS_UNSURE;
    open->command->wrote_us = sim->now_us;
    if (open->alone && open->left_us > 0 && sim->now_us > open->left_us + SIM_SLACK_US &&
        sim->now_us > open->command->began_us + ABANDONED_US)
        sim_fail (sim, "abandoned", "a write of redis-%u begins long after its client has left",
                  open->key);
}

/*  Returns true if each request finds its quorum. Some stories without faults kill owners or cut
 *  them off, and some clusters have too few nodes for their settings, or will have. */
static bool s_is_calm (const scenario_t *plan)
{
    const settings_t *settings = &plan->settings;
    int nodes = (int) (plan->first_count - plan->shards_count);
    for (size_t i = 0; i < plan->reconfigs_count; i++) {
        reconfig_kind_t kind = plan->reconfigs[i].kind;
        if (kind != RECONFIG_JOIN && kind != RECONFIG_LEAVE)
            return false;
        nodes -= kind == RECONFIG_LEAVE;
    }
    return scenario_calm (plan) && !s_is_disrupted (plan) && nodes > settings->n / 2 &&
           nodes >= MAX_OF (settings->r, settings->w);
}

static void s_check_merge (sim_t *sim, unsigned key, const gateway_news_t *news)
{
    if (((news->merged || news->catching_up) && s_is_calm (&sim->plan)) ||
        (news->merged && !s_self (sim)->merges))
        sim_fail (sim, "needless-merge", "a command on redis-%u has merged", key);
}

static void s_listen (sim_t *sim, const gateway_news_t *news)
{
    redis_client_t *client = &s_self (sim)->items[news->client % REDIS_CLIENTS_COUNT];
    open_command_t *open = TAILQ_FIRST (&client->open);
    while (open && (open->command->connection != news->client || open->serial != news->serial))
        open = TAILQ_NEXT (open, link);
    if (open == NULL) /* MULTI and the commands behind it are answered before their EXEC. */
        return;
    redis_command_t *command = open->command;
    bool fails = news->ends && news->reply.data[0] == '-' &&
                 !bytes_begin (news->reply, bytes_text ("-WRONGTYPE "));
    if (!fails)
        command->reply = redis_model_read (news->reply);
    if (!news->ends) {
        s_note_write (sim, open);
        return;
    }
    s_check_merge (sim, open->key, news);
    if (news->merged || (open->key == REDIS_TALLY && s_self (sim)->relaxed && news->changed))
        s_note_merge (sim, open);
    bool refused = bytes_begin (news->reply, bytes_text ("-TRYAGAIN ")) ||
                   bytes_begin (news->reply, bytes_text ("-NOPERM "));
    if (fails && !refused && command->wrote_us == 0)
        sim_fail (sim, "contract", "a command that has not written gets %.*s",
                  (int) news->reply.size - 2, (const char *) news->reply.data);
    command->acknowledged = !fails && news->changed;
    if (refused)
        s_close (sim, client, open, REDIS_VOID);
    else if (fails || news->changed || one_redis_is_emptied (command))
        s_close (sim, client, open, fails || command->merged ? REDIS_UNSURE : REDIS_WRITTEN);
    else
        s_close (sim, client, open, command->merged ? REDIS_VOID : REDIS_READ);
}

/* ---- faults ---- */

/*  Pauses all nodes, so that commands wait for them. */
static void s_stall (sim_t *sim)
{
    rng_t *rng = &s_self (sim)->rng;
    uint64_t until_us = sim->now_us + scenario_between (rng, 1000, STALL_MAX_US);
    trace_say (&sim->trace, sim->now_us, "all nodes are paused");
    sim->changed_us = sim->now_us;
    for (node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++) {
        uint64_t own_us = until_us + scenario_magnitude (rng, 1, 500000);
        if (node->up && own_us > node->paused_until_us) {
            node->paused_until_us = own_us;
            node->resumed_us = MAX_OF (node->resumed_us, own_us);
        }
    }
}

/*  Nothing tells whether the open writes of a killed gateway have merged. */
static void s_kill (sim_t *sim, uint32_t gateway)
{
    redis_clients_t *self = s_self (sim);
    gateways_restart (sim, gateway);
    for (redis_client_t *one = self->items; one < self->items + REDIS_CLIENTS_COUNT; one++) {
        if (s_gateway (sim, one) != gateway)
            continue;
        one->sent = 0;
        for (open_command_t *open = TAILQ_FIRST (&one->open), *next; open; open = next) {
            next = TAILQ_NEXT (open, link);
            if (self->merges)
                s_note_merge (sim, open);
            s_close (sim, one, open, open->command->outcome);
        }
    }
}

/*  Pauses or kills a gateway, or pauses all nodes. */
static void s_strike (sim_t *sim)
{
    redis_clients_t *self = s_self (sim);
    uint32_t gateway = (uint32_t) rng_below (&self->rng, gateways_of (sim)->count);
    fault_t fault = s_one_in (sim, 2) ? FAULT_PAUSE : FAULT_KILL;
    if (!sim->plan.on[fault] || sim->healed)
        return;
    sim->score.faults[fault]++;
    if (fault == FAULT_KILL)
        s_kill (sim, gateway);
    else if (redis_clients_use_all_types (&sim->plan) && !sim->plan.lasting &&
             !sim->faults_paused && s_one_in (sim, 2))
        s_stall (sim);
    else
        gateways_pause (sim, gateway, scenario_magnitude (&self->rng, 1000, PAUSE_MAX_US));
}

/*  The client gives up its open commands, and goes on with a new connection. */
static void s_hang_up (sim_t *sim, redis_client_t *client)
{
    gateways_hang_up (sim, s_gateway (sim, client), client->connection);
    for (open_command_t *open = TAILQ_FIRST (&client->open); open; open = TAILQ_NEXT (open, link))
        if (open->left_us == 0)
            open->left_us = sim->now_us;
    client->connection += REDIS_CLIENTS_COUNT;
    client->sent = client->awaited = 0;
}

/* ---- a client's next step ---- */

static void s_open_key (sim_t *sim)
{
    unsigned uses = REDIS_STRING;
    if (redis_clients_use_all_types (
            &sim->plan)) /* After a wrong clock, no expiry time could be judged. */
        uses = redis_requests_draw_uses (&s_self (sim)->rng, one_redis_history (sim)->used,
                                         one_redis_history (sim)->misled_us == 0);
    one_redis_open_key (sim, uses);
}

/*  The last commands of a key are left for s_finish. */
static bool s_is_full (const sim_t *sim, unsigned key)
{
    return one_redis_history (sim)->keys[key].count >=
           REDIS_COMMANDS_COUNT - 1 - redis_clients_use_all_types (&sim->plan);
}

/*  Returns the key that gets the next commands, unless they are for the tally. */
static unsigned s_newest_key (sim_t *sim)
{
    unsigned last = one_redis_history (sim)->used - 1;
    if (s_is_full (sim, last) || one_redis_history (sim)->keys[last].forfeit_us < UINT64_MAX)
        s_open_key (sim);
    return one_redis_history (sim)->used - 1;
}

/*  Begins a command on the client's key. One for a gateway is appended to `lines`. */
static redis_command_t *s_begin (sim_t *sim, redis_client_t *client, redis_request_t request,
                                 buffer_t *lines)
{
    redis_key_t *key = &one_redis_history (sim)->keys[client->key];
    redis_command_t *command = &key->commands[key->count++];
    *command = (redis_command_t){
        .request = request, .connection = client->connection, .began_us = sim->now_us};
    if (one_redis_is_native (&request)) {
        client->native = command;
        s_ask_node (sim, client, request.steps[0].verb == REDIS_ADD ? OP_ADD : OP_GET);
        return command;
    }
    char name[32];
    names_redis (client->key, name, sizeof name);
    client->sent += redis_model_write (&request, name, lines);
    client->awaited++;
    open_command_t *open = memory_new (1, sizeof *open);
    *open = (open_command_t){.command = command, .key = client->key, .serial = client->sent};
    TAILQ_INSERT_TAIL (&client->open, open, link);
    return command;
}

/*  Sends the lines, if there are any, and clears them. */
static void s_send (sim_t *sim, redis_client_t *client, buffer_t *lines)
{
    if (lines->size > 0) {
        TAILQ_LAST (&client->open, open_commands)->alone = client->awaited == 1;
        gateways_send_pipeline (sim, s_gateway (sim, client), client->connection,
                                buffer_view (lines));
    }
    buffer_clear (lines);
}

/*  Begins one command or a pipeline. A pipeline goes on with the next key when its own is full. */
static void s_begin_any (sim_t *sim, redis_client_t *client, buffer_t *lines)
{
    rng_t *rng = &s_self (sim)->rng;
    uint64_t count = !s_one_in (sim, 4)   ? 1
                     : s_one_in (sim, 12) ? PIPELINE_COUNT
                                          : scenario_between (rng, 2, 4);
    for (; count > 0 && !s_is_full (sim, client->key); count--) {
        const redis_key_t *key = &one_redis_history (sim)->keys[client->key];
        s_begin (sim, client, redis_requests_draw (rng, key, client->key), lines);
        if (count > 1 && s_is_full (sim, client->key))
            client->key = s_newest_key (sim);
    }
    if (s_one_in (sim, 4)) /* If this comes before the last reply, the client hangs up. */
        s_wake (sim, client, scenario_magnitude (rng, PATIENCE_MIN_US, PATIENCE_MAX_US));
}

static void s_rest (sim_t *sim, redis_client_t *client)
{
    redis_clients_t *self = s_self (sim);
    if (self->burst_us <= sim->now_us) {
        self->burst_us = sim->now_us + scenario_wait (&self->rng, 8 * side_requests_pace_us (sim));
        unsigned newest = s_newest_key (sim);
        self->key = s_one_in (sim, 4) ? REDIS_TALLY : newest;
    }
    client->key = self->key;
    client->left = self->key == REDIS_TALLY ? s_one_in (sim, 2) : BURST_COUNT;
    s_wake (sim, client, self->burst_us - sim->now_us + scenario_magnitude (&self->rng, 10, 5000));
}

static void s_act (sim_t *sim, const action_t *action)
{
    redis_client_t *client = &s_self (sim)->items[action->who];
    if (client->generation != action->life)
        return;
    client->native = NULL; /* A node has not answered in time, if there is one. */
    if (client->awaited > 0)
        s_hang_up (sim, client);
    if (sim->clients_left == 0)
        return;
    if (client->left == 0 || s_is_full (sim, client->key)) {
        s_rest (sim, client);
        return;
    }
    if (s_one_in (sim, STRIKES_ONE_IN))
        s_strike (sim);
    client->left--;
    buffer_t lines;
    buffer_init (&lines, LIMIT_PEER_FRAME_BYTES);
    const redis_key_t *key = &one_redis_history (sim)->keys[client->key];
    if (redis_clients_use_all_types (&sim->plan))
        s_begin_any (sim, client, &lines);
    else
        s_begin (sim, client, redis_requests_draw_on_string (&s_self (sim)->rng, key, client->key),
                 &lines);
    s_send (sim, client, &lines);
}

/* ---- start and end ---- */

static void s_start (sim_t *sim)
{
    /* Without `each`, the writes of two regions have no order. */
    static const char *const options[] = {
        "--quorum each", "--quorum each --no-merge --no-discovery", "--quorum each --no-merge",
        "--quorum each", "--quorum each --no-merge --exact redis-*[05]",
        /* The last three are only for the clients of all types. */
        "--quorum each --timeout 3000", "--quorum each --sessions php=redis-0*",
        "--quorum each --sessions php=redis-*[13579] --exact redis-*[13579]"};
    redis_clients_t *self = workload_open (sim, &redis_clients_workload, sizeof *self);
    one_redis_begin (sim, redis_clients_use_all_types (&sim->plan));
    rng_seed (&self->rng, sim->plan.seed ^ 0x7265646973);
    bool skewed = scenario_has_option (&sim->plan, &redis_clients_workload, REDIS_CLOCKS_DIFFER);
    for (size_t i = 0; skewed && i < sim->plan.nodes_count; i++)
        clocks_set (&sim->nodes[i], ((int64_t) (sim->nodes[i].first % 3) - 1) * REDIS_SKEW_MS);
    size_t count = sizeof options / sizeof *options;
    size_t choice = redis_clients_use_all_types (&sim->plan) ? rng_below (&self->rng, count)
                                                             : sim->plan.seed / 2 % (count - 3);
    size_t skipped = sim->plan.regions_count > 0 ? 0 : strlen (options[0]);
    self->merges = strstr (options[choice], "--no-merge") == NULL;
    self->relaxed = strstr (options[choice], "=redis-0") != NULL;
    gateways_start (sim, (uint32_t) scenario_between (&self->rng, 2, GATEWAYS_MAX_COUNT),
                    options[choice] + skipped, s_listen);
    s_open_key (sim); /* the tally */
    s_open_key (sim);
    for (unsigned i = 0; i < REDIS_CLIENTS_COUNT; i++) {
        self->items[i].connection = i;
        TAILQ_INIT (&self->items[i].open);
        s_rest (sim, &self->items[i]);
    }
}

static bool s_waits (const redis_client_t *client)
{
    return client->native != NULL || !TAILQ_EMPTY (&client->open);
}

static void s_await (sim_t *sim, const redis_client_t *client)
{
    uint64_t until_us = sim->now_us + REPLY_MAX_US;
    while (s_waits (client) && !sim->failed && sim->now_us < until_us)
        sim_pass (sim, sim->now_us + 10000, false);
    if (s_waits (client))
        sim_fail (sim, "answered", "a command on redis-%u gets no reply", client->key);
}

static void s_read_at_rest (sim_t *sim, redis_client_t *client, redis_request_t request)
{
    buffer_t lines;
    buffer_init (&lines, LIMIT_PEER_FRAME_BYTES);
    redis_command_t *read = s_begin (sim, client, request, &lines);
    read->at_rest = true;
    s_send (sim, client, &lines);
    s_await (sim, client);
    read->left_proposal = one_redis_has_proposal (sim, client->key);
}

static void s_finish (sim_t *sim)
{
    redis_client_t *client = s_self (sim)->items;
    for (unsigned i = 0; i < REDIS_CLIENTS_COUNT; i++)
        s_await (sim, &client[i]);
    for (unsigned key = 0; redis_clients_use_all_types (&sim->plan) &&
                           key < one_redis_history (sim)->used && !sim->failed;
         key++) {
        client->key = key;
        s_read_at_rest (sim, client,
                        redis_requests_read_all (&one_redis_history (sim)->keys[key], key));
    }
    gateways_stop (sim);
    for (client->key = 0; client->key < one_redis_history (sim)->used && !sim->failed;
         client->key++) {
        s_read_at_rest (sim, client, (redis_request_t){{{.verb = REDIS_LOOK}}, 1});
        s_ask_node (sim, client, OP_INSPECT); /* Only a read finds a damaged record. */
    }
    sim_pass (sim, sim->now_us + sim->plan.settings.timeout_ms * 1000ull, false);
    one_redis_check (sim);
}

static void s_clear (sim_t *sim)
{
    for (unsigned i = 0; i < REDIS_CLIENTS_COUNT; i++)
        for (open_command_t *open = TAILQ_FIRST (&s_self (sim)->items[i].open), *next; open;
             open = next) {
            next = TAILQ_NEXT (open, link);
            free (open);
        }
}

const workload_t redis_clients_workload = {
    .name = "redis",
    .options = {"all types", "clocks differ"},
    .rank = 1,
    .has_expiring_keys = true,
    .start = s_start,
    .finish = s_finish,
    .clear = s_clear,
    .act = s_act,
    .owns_connection = s_owns,
    .answer = s_answer,
};
