/*  gateway_process.c - see gateway_process.h. */
#include "gateway_process.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "client/routing/directory.h"
#include "gateway_machine.h"
#include "messages/memory.h"
#include "tools/cli/shell_line.h"
#include "tools/gateways/http/tag.h"
#include "tools/gateways/redis/connection.h"
#include "tools/gateways/redis/intake.h"
#include "tools/gateways/redis/batches/batcher.h"

#define JOBS_MAX_COUNT 64u /* of a connection; each has a bit in `writes` */
constexpr uint64_t LOOK_MS = 500;
constexpr uint64_t SURVEY_MS = 10'000;
constexpr uint64_t SURVEY_AGAIN_MS = 200; /* after a failure */

typedef struct redis_connection {
    caller_t caller; /* must be the first member */
    uint32_t client;
    bytes_t input; /* the client's commands; owned */
    size_t parsed; /* bytes of `input` */
    uint64_t arrived_ms;
    job_t *next_job;   /* It is parsed, and waits to be started. */
    size_t job_count;  /* the length of caller.jobs */
    uint32_t answered; /* commands */
    uint64_t writes;   /* A bit for each job: the listener knows of the write that is under way. */
    TAILQ_ENTRY (redis_connection) busy;
} redis_connection_t;

typedef struct gateway_process {
    order_t survey; /* must be the first member */
    request_t ring;
    uint64_t survey_ms; /* when the next one is due; UINT64_MAX: one is under way */
    sim_gateway_t *gateway;
    shell_line_t line;
    options_t options;
    service_t service;
    login_t logins[GATEWAY_TOKENS_COUNT];
    connections_t loop;           /* It has no sockets, and only notices a standstill. */
    redis_connection_t **clients; /* by their numbers; NULL: not connected */
    size_t clients_count;
    size_t http_count;                    /* open calls */
    TAILQ_HEAD (, redis_connection) busy; /* those with an open command */
    struct pollfd items[MULTIPLEXER_POLL_COUNT];
} process_t;

static login_t *s_login (process_t *self, uint32_t client)
{
    return options_given (&self->options, "--users") ? &self->logins[client % GATEWAY_TOKENS_COUNT]
                                                     : NULL;
}

/* ---- the cluster's settings ---- */

static void s_surveyed (order_t *order)
{
    process_t *self = (process_t *) order;
    cluster_facts_t *facts = &self->service.cluster;
    ring_reply_t ring = {0};
    if (order->call.status == CW_OK)
        codec_decode_or_empty (&ring_reply_schema, order->reply, &ring);
    self->survey_ms = clock_now_ms () + (ring.partitions > 0 ? SURVEY_MS : SURVEY_AGAIN_MS);
    if (ring.partitions > 0)
        *facts = (cluster_facts_t){.value_bytes = self->gateway->value_bytes,
                                   .partitions = ring.partitions,
                                   .n = ring.n,
                                   .r = ring.r,
                                   .w = ring.w,
                                   .multi_region = ring.region.size > 0,

                                   .reach = REACH_NODE};
    codec_clear (&ring_reply_schema, &ring);
}

static void s_survey (process_t *self)
{
    if (clock_now_ms () < self->survey_ms || self->gateway->ends)
        return;
    self->survey_ms = UINT64_MAX;
    GIVE (request, &self->ring, op, bytes_text ("ring"));
    self->survey = (order_t){.call.options.timeout_ms = self->options.timeout_ms,
                             .request = &self->ring,
                             .raw = true,
                             .done = s_surveyed};
    multiplexer_start (self->service.multiplexer, &self->survey);
}

/* ---- the calls of the HTTP gateway, as in its single_key.c ---- */

typedef struct {
    order_t order; /* must be the first member */
    replace_t replace;
    words_t words;
    uint8_t put_id[CW_PUT_ID_BYTES];
    process_t *process;
    uint32_t client;
} http_call_t;

static void s_end_http (order_t *order)
{
    http_call_t *self = (http_call_t *) order;
    sim_gateway_t *gateway = self->process->gateway;
    bool served = order->call.status == CW_OK ||
                  (order->call.status == CW_NOT_FOUND && order->call.op == CW_GET);
    const gateway_news_t news = {.client = self->client,
                                 .reply = bytes_text (served ? "+OK\r\n" : "-ERR\r\n"),
                                 .ends = true};
    if (!gateway->ends)
        gateway->listener (gateway->sim, &news);
    self->process->http_count--;
    cw_result_clear (&order->call.result);
    bytes_clear (&self->replace.context);
    free (self->words.items);
    free (self);
}

static void s_begin_http (process_t *process, uint32_t client, words_t words)
{
    http_call_t *self = memory_new (1, sizeof *self);
    *self = (http_call_t){.words = words, .process = process, .client = client};
    order_t *order = &self->order;
    bytes_write_number (self->put_id, rng_next (&process->gateway->rng), sizeof (uint64_t));
    bytes_t value = words.count > 2 ? words.items[2] : (bytes_t){0};
    bool deletes = bytes_equal (words.items[0], bytes_text ("HTTP-DELETE"));
    bool if_present = bytes_equal (words.items[0], bytes_text ("HTTP-IF-PRESENT"));
    *order = (order_t){
        .call = {.op = deletes           ? CW_DELETE
                       : words.count > 2 ? CW_PUT
                                         : CW_GET,
                 .key = {words.items[1].data, words.items[1].size},
                 .value = {value.data, value.size},
                 .options = {.timeout_ms = process->options.timeout_ms, .put_id = self->put_id}},
        .login = s_login (process, client),
        .replace = &self->replace,
        .pace = PACE_SHEDS,
        .done = s_end_http};
    self->replace.read.over_damage = self->replace.read.best_effort = true;
    self->replace.hot.deadline_ms = clock_now_ms () + (uint64_t) process->options.timeout_ms;
    self->replace.hot.repeatable = !deletes && !if_present;
    self->replace.condition = if_present ? REPLACE_PRESENT : REPLACE_ANY;
    self->replace.method =
        tag_method (&(tag_t){.kind = if_present ? TAG_ANY : TAG_NONE}, order->call.op);
    replace_init (&self->replace, &order->call, &order->with);
    process->http_count++;
    multiplexer_start (process->service.multiplexer, order);
}

/* ---- clients ---- */

static redis_connection_t *s_connect (process_t *self, uint32_t client)
{
    if (client >= self->clients_count) {
        size_t count = 2 * (size_t) client + 1;
        self->clients = memory_resize (self->clients, count, sizeof (redis_connection_t *));
        while (self->clients_count < count)
            self->clients[self->clients_count++] = NULL;
    }
    if (self->clients[client] != NULL)
        return self->clients[client];
    redis_connection_t *connection = self->clients[client] = memory_new (1, sizeof *connection);
    connection->client = client;
    connection->caller = (caller_t){.service = &self->service,
                                    .id = client + 1u,
                                    .socket = gateway_machine_descriptor (),
                                    .login = s_login (self, client),
                                    .window = JOB_PIPELINE_COUNT};
    TAILQ_INIT (&connection->caller.jobs);
    return connection;
}

/*  Returns the words of the connection's next command. */
static words_t s_parse (redis_connection_t *connection)
{
    bytes_t input = connection->input;
    words_t words = {0};
    resp_parser_t parser;
    resp_parser_init (&parser);
    connection->parsed += resp_parser_feed (
        &parser, bytes_view (input.data + connection->parsed, input.size - connection->parsed),
        &words);
    resp_parser_clear (&parser);
    assert (words.count > 0);
    return words;
}

static void s_take_input (process_t *self, redis_connection_t *connection, bytes_t commands)
{
    assert (connection->input.size == 0);
    connection->input = bytes_lend (commands);
    connection->parsed = 0;
    words_t words = s_parse (connection);
    connection->input = (bytes_t){0};
    if (bytes_begin (words.items[0], bytes_text ("HTTP"))) {
        s_begin_http (self, connection->client, words);
        return;
    }
    free (words.items);
    connection->input = bytes_copy (commands.data, commands.size);
    connection->parsed = 0;
    connection->arrived_ms = clock_now_ms ();
    TAILQ_INSERT_TAIL (&self->busy, connection, busy);
    caller_wake (&connection->caller);
}

static void s_receive (sim_gateway_t *gateway, uint32_t client, bytes_t commands)
{
    gateway_machine_enter (gateway);
    redis_connection_t *connection = s_connect (gateway->process, client);
    if (commands.size == 0)
        connection->caller.socket = -1;
    else
        s_take_input (gateway->process, connection, commands);
    gateway_machine_enter (NULL);
}

/*  `place` is that of the job among the connection's open ones, from 0. */
static void s_tell (const process_t *self, const redis_connection_t *connection, const job_t *job,
                    uint32_t place, bytes_t reply)
{
    const gateway_news_t news = {.client = connection->client,
                                 .serial = connection->answered + place + 1,
                                 .reply = reply,
                                 .ends = job->state == JOB_DONE,
                                 .changed = job->changed || job->on_key.maybe_stored,
                                 .merged = job->command.merged,
                                 .catching_up = job->command.catching_up};
    if (!self->gateway->ends)
        self->gateway->listener (self->gateway->sim, &news);
}

/*  Answers the oldest job, or starts the next one, as in connection.c. Returns whether it could. */
static bool s_step (process_t *self, redis_connection_t *connection)
{
    caller_t *caller = &connection->caller;
    job_t *job = TAILQ_FIRST (&caller->jobs);
    if (job != NULL && job->state == JOB_DONE) {
        s_tell (self, connection, job, 0, buffer_view (&job->action.reply.buffer));
        TAILQ_REMOVE (&caller->jobs, job, sibling);
        job_destroy (&job);
        connection->job_count--;
        connection->answered++;
        connection->writes >>= 1;
        return true;
    }
    if (connection->next_job == NULL && connection->parsed < connection->input.size &&
        (job == NULL || (!job->command.exclusive && connection->job_count < caller->window))) {
        connection->next_job = intake_take (caller, s_parse (connection));
        job_note_arrival (connection->next_job, connection->arrived_ms);
    }
    if (connection->next_job == NULL || (connection->next_job->command.exclusive && job != NULL))
        return false;
    TAILQ_INSERT_TAIL (&caller->jobs, connection->next_job, sibling);
    connection->job_count++;
    assert (connection->job_count <= JOBS_MAX_COUNT);
    caller->since_idle.pipelines |= connection->job_count >= JOB_PIPELINE_COUNT;
    batcher_start_job (connection->next_job);
    connection->next_job = NULL;
    return true;
}

static void s_serve (process_t *self, redis_connection_t *connection)
{
    while (s_step (self, connection))
        ;
    if (connection->job_count > 0 || connection->input.size == 0)
        return;
    bytes_clear (&connection->input);
    TAILQ_REMOVE (&self->busy, connection, busy);
    caller_note_idle (&connection->caller);
}

/*  Appends the replies that a job has so far. DEL and EXEC have theirs in their children. Returns
 *  true if the job has changed its key. */
static bool s_collect (const job_t *job, buffer_t *replies)
{
    bool changed = job->changed;
    if (TAILQ_EMPTY (&job->children))
        buffer_append (replies, job->action.reply.buffer.data, job->action.reply.buffer.size);
    for (job_t *child = TAILQ_FIRST (&job->children); child; child = TAILQ_NEXT (child, sibling))
        changed |= s_collect (child, replies);
    return changed;
}

/*  If a write's outcome stays unknown, only this tells the checkers what its commands have read. */
static void s_tell_writes (process_t *self)
{
    for (redis_connection_t *one = TAILQ_FIRST (&self->busy); one; one = TAILQ_NEXT (one, busy)) {
        uint64_t writes = 0;
        uint32_t place = 0;
        for (const job_t *job = TAILQ_FIRST (&one->caller.jobs); job;
             job = TAILQ_NEXT (job, sibling), place++) {
            buffer_t replies;
            buffer_init (&replies, LIMIT_REDIS_REPLY_BYTES);
            if (job->state != JOB_DONE && s_collect (job, &replies))
                writes |= UINT64_C (1) << place;
            if ((writes & ~one->writes) >> place & 1)
                s_tell (self, one, job, place, buffer_view (&replies));
            buffer_clear (&replies);
        }
        one->writes = writes;
    }
}

/* ---- the loop, as in redis_server.c ---- */

static long s_pass (sim_gateway_t *gateway)
{
    process_t *self = gateway->process;
    service_t *service = &self->service;
    gateway_machine_enter (gateway);
    multiplexer_poll (service->multiplexer, self->items);
    connections_begin_pass (&self->loop);
    multiplexer_cork (service->multiplexer, true);
    multiplexer_work (service->multiplexer, self->items);
    s_survey (self);
    do {
        for (caller_t *caller; (caller = STAILQ_FIRST (&service->woken));) {
            s_serve (self, (redis_connection_t *) caller);
            STAILQ_REMOVE_HEAD (&service->woken, woken);
            caller->is_woken = false;
        }
        batcher_send (service->batcher);
    } while (!STAILQ_EMPTY (&service->woken));
    multiplexer_cork (service->multiplexer, false);
    s_tell_writes (self);
    long wait_ms =
        multiplexer_wait_ms (service->multiplexer, batcher_wait_ms (service->batcher, LOOK_MS));
    gateway_machine_enter (NULL);
    return wait_ms;
}

/* ---- start and stop ---- */

/*  options_resolve would search this machine for a cluster and its token. */
static void s_read_options (process_t *self, const char *endpoints)
{
    options_t *options = &self->options;
    char text[256];
    int size = snprintf (text, sizeof text, "redis %s", self->gateway->options);
    shell_line_split (&self->line, text, (size_t) size);
    if (options_parse (options, (int) self->line.count, self->line.items) != 0 ||
        options_parse_quorum (options_text (options, "--quorum"), &options->quorum) != 0)
        abort ();
    options->timeout_ms = (int) options_number (options, "--timeout");
    options->endpoints = memory_string (endpoints);
    options->no_discovery = options_given (options, "--no-discovery");
    options->directory = directory_new ();
    unsetenv ("CARTWHEEL_DISCOVERY");
}

static void s_start (sim_gateway_t *gateway, const char *endpoints)
{
    gateway_machine_enter (gateway);
    process_t *self = gateway->process = memory_new (1, sizeof *self);
    service_t *service = self->loop.service = &self->service;
    self->gateway = gateway;
    TAILQ_INIT (&self->busy);
    s_read_options (self, endpoints);
    for (size_t slot = 0; slot < GATEWAY_TOKENS_COUNT; slot++) {
        login_t *login = &self->logins[slot];
        *login =
            (login_t){&self->options, .slot = slot, .serial = 1, .user = slot > 0, .references = 1};
    }
    service->options = &self->options;
    key_patterns_init (&service->patterns, &self->options);
    service->cluster.value_bytes = LIMIT_VALUE_BYTES;
    service->no_merge = options_given (&self->options, "--no-merge");
    service->slow_log.min_us = UINT64_MAX;
    service->began_ms = service->standstill_end_ms = self->loop.pass_ms = clock_now_ms ();
    STAILQ_INIT (&service->woken);
    TAILQ_INIT (&service->pings);
    service->multiplexer = multiplexer_new (&self->options, false);
    service->batcher = batcher_new (service, service->multiplexer);
    gateway_machine_enter (NULL);
}

/*  Only a job that has ended can be freed. So the process runs on, cut off, until all have. */
static void s_stop (sim_gateway_t *gateway)
{
    process_t *self = gateway->process;
    service_t *service = &self->service;
    do
        gateway->ahead_us += 1000 * (uint64_t) (1 + s_pass (gateway));
    while (!TAILQ_EMPTY (&self->busy) || service->turn_steps > 0 || self->http_count > 0 ||
           self->survey_ms == UINT64_MAX);
    gateway->ahead_us += 1000 * (uint64_t) self->options.timeout_ms;
    s_pass (gateway); /* It frees the keys that rest. */
    gateway_machine_enter (gateway);
    for (size_t i = 0; i < self->clients_count; i++) {
        if (self->clients[i] != NULL)
            batcher_forget (&self->clients[i]->caller);
        free (self->clients[i]);
    }
    batcher_destroy (&service->batcher);
    multiplexer_destroy (&service->multiplexer);
    slow_log_clear (&service->slow_log);
    key_patterns_clear (&service->patterns);
    options_clear (&self->options);
    shell_line_clear (&self->line);
    free (self->clients);
    free (self);
    gateway->process = NULL;
    gateway_machine_enter (NULL);
}

const gateway_program_t gateway_process_program = {s_start, s_stop, s_receive, s_pass};
