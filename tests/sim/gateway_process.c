/*  gateway_process.c - see gateway_process.h. */
#include "gateway_process.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "client/routing/directory.h"
#include "gateway_machine.h"
#include "messages/memory.h"
#include "tools/cli/shell_line.h"
#include "tools/gateways/redis/connection.h"
#include "tools/gateways/redis/intake.h"
#include "tools/gateways/redis/batches/batcher.h"

#define LOOK_MS 500
#define SURVEY_MS 10000u
#define SURVEY_AGAIN_MS 200u /* after a failure */

typedef struct redis_connection {
    caller_t caller; /* must be the first member */
    uint32_t client;
    words_t words; /* of the command, until it starts */
    uint64_t arrived_ms;
    bool writes; /* The listener knows of the write that is under way. */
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
        codec_decode (&ring_reply_schema, order->reply, &ring, NULL);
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
    bool served = order->call.status == CW_OK || order->call.status == CW_NOT_FOUND;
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
    *order = (order_t){
        .call = {.op = words.count > 2 ? CW_PUT : CW_GET,
                 .key = {words.items[1].data, words.items[1].size},
                 .value = {value.data, value.size},
                 .options = {.timeout_ms = process->options.timeout_ms, .put_id = self->put_id}},
        .login = s_login (process, client),
        .replace = &self->replace,
        .pace = PACE_SHEDS,
        .done = s_end_http};
    self->replace.read.over_damage = self->replace.read.best_effort = true;
    self->replace.hot.deadline_ms = clock_now_ms () + (uint64_t) process->options.timeout_ms;
    self->replace.hot.repeatable = true;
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
                                    .window = 1};
    TAILQ_INIT (&connection->caller.jobs);
    return connection;
}

static void s_receive (sim_gateway_t *gateway, uint32_t client, bytes_t command)
{
    gateway_machine_enter (gateway);
    redis_connection_t *connection = s_connect (gateway->process, client);
    if (command.size == 0) {
        connection->caller.socket = -1;
        gateway_machine_enter (NULL);
        return;
    }
    assert (connection->words.count == 0 && TAILQ_EMPTY (&connection->caller.jobs));
    resp_parser_t parser;
    resp_parser_init (&parser);
    resp_parser_feed (&parser, command, &connection->words);
    resp_parser_clear (&parser);
    assert (connection->words.count > 0);
    if (bytes_equal (connection->words.items[0], bytes_text ("HTTP"))) {
        s_begin_http (gateway->process, client, connection->words);
        connection->words = (words_t){0};
    } else {
        connection->arrived_ms = clock_now_ms ();
        TAILQ_INSERT_TAIL (&gateway->process->busy, connection, busy);
        caller_wake (&connection->caller);
    }
    gateway_machine_enter (NULL);
}

static void s_tell (const process_t *self, const redis_connection_t *connection, const job_t *job)
{
    const gateway_news_t news = {.client = connection->client,
                                 .reply = buffer_view (&job->action.reply.buffer),
                                 .ends = job->state == JOB_DONE,
                                 .merged = job->command.merged,
                                 .catching_up = job->command.catching_up};
    if (!self->gateway->ends)
        self->gateway->listener (self->gateway->sim, &news);
}

static void s_serve (process_t *self, redis_connection_t *connection)
{
    caller_t *caller = &connection->caller;
    job_t *job = TAILQ_FIRST (&caller->jobs);
    if (connection->words.count > 0) {
        job = intake_take (caller, connection->words);
        connection->words = (words_t){0};
        job_note_arrival (job, connection->arrived_ms);
        TAILQ_INSERT_TAIL (&caller->jobs, job, sibling);
        batcher_start_job (job);
    }
    if (job == NULL || job->state != JOB_DONE)
        return;
    s_tell (self, connection, job);
    TAILQ_REMOVE (&self->busy, connection, busy);
    TAILQ_REMOVE (&caller->jobs, job, sibling);
    job_destroy (&job);
    caller_note_idle (caller);
    connection->writes = false;
}

/*  If a write's outcome stays unknown, only this tells the checkers what its commands have read. */
static void s_tell_writes (process_t *self)
{
    for (redis_connection_t *one = TAILQ_FIRST (&self->busy); one; one = TAILQ_NEXT (one, busy)) {
        const job_t *job = TAILQ_FIRST (&one->caller.jobs);
        if (!TAILQ_EMPTY (&job->children)) /* DEL has one for its key. */
            job = TAILQ_FIRST (&job->children);
        if (job->changed && !one->writes)
            s_tell (self, one, job);
        one->writes = job->changed;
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
