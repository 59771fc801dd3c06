/*  batcher_rig.c - see batcher_rig.h. The linker leads the gateway's calls to the `__wrap_`
 *  functions.
 */
#include "batcher_rig.h"

#include <signal.h>
#include <sys/socket.h>

#include "core/hash.h"
#include "core/key/object.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tests/tools/command_line.h"
#include "tools/gateways/redis/connection.h"
#include "tools/gateways/redis/batches/job_queue.h"
#include "tools/gateways/redis/batches/batcher.h"
#include "tools/gateways/redis/sentinel/sentinel.h"

#define NAMED_COUNT 26u /* clients; the story does not show what the others do */
#define CLIENTS_COUNT (NAMED_COUNT + 60u)
constexpr int64_t SERVICE_MS = 20;
#define ORDERS_COUNT 1024u
constexpr uint64_t STEP_BYTES = 2048;
constexpr uint64_t BEGIN_US = 1'000'000'000;
constexpr int64_t TICK_MS = 500;

typedef struct {
    service_t service;
    connections_t connections;
    sentinel_t sentinel;
    int clients[CLIENTS_COUNT]; /* sockets; 0: none */
    caller_t *callers[CLIENTS_COUNT];
    int *leaving; /* the client that leaves as the next request is sent, or NULL */
    login_t login;
    login_attempt_t *attempt;    /* that waits for `token proven` */
    order_t *open[ORDERS_COUNT]; /* the oldest first */
    size_t open_count;
    order_t *others[ORDERS_COUNT];
    size_t others_sent, others_answered;
    bool serves, moved, silent;
    uint64_t now_us;
    uint64_t
        lease_ids[UINT8_MAX + 1]; /* of the last ask for a turn, by the first byte of its key */
} rig_t;

static rig_t s_rig;

static void s_leave (int *client)
{
    if (*client > 0)
        close (*client);
    *client = 0;
}

/* ---- the multiplexer and the clock; each line of the outcome is an event ---- */

void __wrap_multiplexer_start (multiplexer_t *self, order_t *order);
void __wrap_multiplexer_move (multiplexer_t *self, const login_t *login);
bool __wrap_multiplexer_is_silent (const multiplexer_t *self);
void __wrap_login_table_try (login_table_t *self, bytes_t token, bool again,
                             login_attempt_t *attempt);
uint64_t __wrap_clock_now_us (void), __wrap_clock_now_ms (void), __real_clock_now_us (void);

void __wrap_multiplexer_start (multiplexer_t *self, order_t *order)
{
    (void) self;
    const request_t *request = order->request;
    if (s_rig.leaving)
        s_leave (s_rig.leaving);
    s_rig.leaving = NULL;
    cr_assert_lt (s_rig.open_count + s_rig.others_sent, ORDERS_COUNT);
    if (bytes_begin (request->key, bytes_text ("other"))) {
        s_rig.others[s_rig.others_sent++] = order;
        return;
    }
    s_rig.open[s_rig.open_count++] = order;
    if (HAS (request, request, step)) {
        bool asks = bytes_equal (request->step, bytes_text ("ask"));
        uint64_t *lease_id = &s_rig.lease_ids[request->key.data[0]];
        cr_assert (asks || request->holder == *lease_id);
        cases_note ("-> turn %.*s %.*s%s\n", SHOWN (request->key), SHOWN (request->step),
                    asks && request->holder == *lease_id ? " again" : "");
        *lease_id = request->holder;
        return;
    }
    cases_note ("-> %.*s %.*s%s", SHOWN (request->op), SHOWN (request->key),
                request->changes.count > 0 ? " " : "");
    cases_take (redis_rig_show_changes (request));
    if (HAS (request, request, if_unchanged))
        cases_note (" if %" PRIu64, bytes_read_number (request->if_unchanged.data, 8));
    cases_note ("%s%s%s%s%s\n", request->decided ? " decided" : "", request->merge ? " merge" : "",
                request->replace ? " replace" : "", request->again ? " again" : "",
                request->strict ? "" : " sloppy");
}

void __wrap_multiplexer_move (multiplexer_t *self, const login_t *login)
{
    (void) self, (void) login;
    s_rig.moved = true;
}

bool __wrap_multiplexer_is_silent (const multiplexer_t *self)
{
    (void) self;
    return s_rig.silent;
}

void __wrap_login_table_try (login_table_t *self, bytes_t token, bool again,
                             login_attempt_t *attempt)
{
    (void) self, (void) again;
    attempt->verdict = bytes_equal (token, bytes_text ("known")) ? LOGIN_GOOD : LOGIN_WAITS;
    attempt->login = &s_rig.login;
    s_rig.attempt = attempt;
}

uint64_t __wrap_clock_now_us (void)
{
    return s_rig.now_us > 0 ? s_rig.now_us : __real_clock_now_us ();
}

uint64_t __wrap_clock_now_ms (void)
{
    return __wrap_clock_now_us () / 1000;
}

static get_reply_t s_key (const char *text)
{
    uint8_t tag[LIMIT_TAG_BYTES] = {0};
    char *rest = NULL;
    if (!strncmp (text, "tag ", 4))
        bytes_write_number (tag, strtoull (text + 4, &rest, 10), 8);
    if (rest && *rest == '.')
        bytes_write_number (tag + 8, strtoull (rest + 1, &rest, 10), 8);
    text = rest ? rest + (*rest == ' ') : text;
    get_reply_t got = redis_rig_read (strcmp (text, "none") != 0 ? text : "");
    GIVE (get_reply, &got, status, bytes_text (strcmp (text, "none") != 0 ? "ok" : "not_found"));
    GIVE (get_reply, &got, tag, bytes_copy (tag, sizeof tag));
    GIVE (get_reply, &got, revision, bytes_read_number (tag, 8));
    GIVE (get_reply, &got, now, RIG_NOW_MS);
    return got;
}

static get_reply_t s_state (const char *fields)
{
    object_t state = {0};
    for (uint64_t actor = 1; *fields == ' '; actor++) {
        bytes_t field = bytes_view (fields + 1, strcspn (fields + 1, " "));
        fields += 1 + field.size;
        object_t result;
        context_t reply;
        write_t write = {.context = &(context_t){0},
                         .field = bytes_equal (field, bytes_text ("=")) ? (bytes_t){0} : field,
                         .value = bytes_text ("v"),
                         .dot = {actor, 1},
                         .hlc = actor};
        object_mint (&state, &write, &result, &reply);
        context_clear (&reply);
        object_clear (&state);
        state = result;
    }
    get_reply_t got = {0};
    GIVE (get_reply, &got, object, object_encode (&state));
    object_clear (&state);
    return got;
}

/*  The client library reads the reply to a write, as it would that of a node. */
static void s_give_written (order_t *order, data_request_t *decoded, const char *status)
{
    static const uint8_t tag[LIMIT_TAG_BYTES] = {[7] = 99};
    write_reply_t reply = {0};
    bool contested = !strcmp (status, "contested");
    status = contested ? "ok" : status;
    GIVE (write_reply, &reply, status, bytes_text (status));
    if (!strcmp (status, "ok")) {
        GIVE (write_reply, &reply, context, bytes_text ("written"));
        GIVE (write_reply, &reply, tag, bytes_view (tag, sizeof tag));
        GIVE (write_reply, &reply, revision, 99);
        GIVE (write_reply, &reply, acks, 2);
        GIVE (write_reply, &reply, uncontested, !contested);
        GIVE (write_reply, &reply, replaced, true);
    }
    buffer_t frame = {.maximum = STEP_BYTES};
    char message[CALL_MESSAGE_CHARS] = "";
    cr_assert_eq (codec_encode (&write_reply_schema, &reply, &frame), 0);
    order->call.status = call_read (&decoded->call, &reply, buffer_view (&frame), message);
    snprintf (order->why, sizeof order->why, "%.200s", message);
    buffer_clear (&frame);
}

static void s_give_turn (order_t *order, const char *text)
{
    turn_reply_t reply = {0};
    GIVE (turn_reply, &reply, status, bytes_text ("ok"));
    GIVE (turn_reply, &reply, waited, !strcmp (text, "waited"));
    GIVE (turn_reply, &reply, granted, reply.waited || !strcmp (text, "granted"));
    buffer_t frame = {.maximum = STEP_BYTES};
    cr_assert_eq (codec_encode (&turn_reply_schema, &reply, &frame), 0);
    order->reply = buffer_view (&frame);
    order->done (order);
    buffer_clear (&frame);
}

static order_t *s_take (size_t index)
{
    order_t *order = s_rig.open[index];
    for (s_rig.open_count--; index < s_rig.open_count; index++)
        s_rig.open[index] = s_rig.open[index + 1];
    return order;
}

static absence_t s_absence (const char *text)
{
    static const char *const names[] = {"no_owner", "doubtful", "likely"};
    for (size_t i = 0; i < COUNT_OF (names); i++)
        if (!strcmp (text, names[i]))
            return (absence_t){(absence_level_t) (ABSENCE_NO_OWNER + i), true, RIG_NOW_MS};
    return (absence_t){0};
}

static void s_answer (order_t *order, const char *text)
{
    bool resent = !strncmp (text, "resent ", 7);
    text += resent ? 7 : 0;
    order->job.in_doubt = resent;
    bool hinted = !strncmp (text, "hinted ", 7);
    text += hinted ? 7 : 0;
    bool behind = !strncmp (text, "behind ", 7);
    text += behind ? 7 : 0;
    bool expiring = !strncmp (text, "expiring ", 9);
    text += expiring ? 9 : 0;
    order->job.absence = s_absence (text);
    text = order->job.absence.level != ABSENCE_UNSAID ? "unavailable" : text;
    data_request_t decoded;
    data_request_init (&decoded, &order->call);
    decoded.call.request = *order->request;
    order->job.lacked_time = !strncmp (text, "late ", 5);
    text += order->job.lacked_time ? 5 : 0;
    order->job.answered = strncmp (text, "silent ", 7) != 0;
    s_rig.silent &= !order->job.answered;
    order->job.stalled = !order->job.answered || !strncmp (text, "slow ", 5);
    text = order->job.stalled ? strchr (text, ' ') + 1 : text;
    bytes_t word = bytes_view (text, strcspn (text, " "));
    order->call.status = CW_OK;
    for (cw_status_t status = CW_BAD_REQUEST; status <= CW_CHANGED; status++)
        if (bytes_equal (word, bytes_text (cw_status_name (status))))
            order->call.status = status;
    order->reason = reason_find (bytes_text (text + word.size + (text[word.size] == ' ')));
    snprintf (order->why, sizeof order->why, "(%.200s)", text);
    if (order->raw) {
        s_give_turn (order, text);
        return;
    }
    order->job.status = order->call.status;
    uint32_t extension_ms = order->call.status == CW_UNKNOWN ? order->extension_ms (order) : 0;
    if (extension_ms > 0) {
        cases_note ("-> resend %u\n", extension_ms);
        s_rig.open[s_rig.open_count++] = order;
        return;
    }
    if (order->call.status == CW_OK && order->call.op == CW_GET)
        decoded.reply.got = order->whole ? s_state (text + strlen ("state")) : s_key (text);
    else if (order->call.status == CW_OK)
        s_give_written (order, &decoded, text);
    if (hinted)
        decoded.reply.got.no_owner = true;
    if (behind)
        decoded.reply.got.catching_up = true;
    if (expiring)
        decoded.reply.got.context =
            context_seal (&(context_t){0}, hash_bytes (order->request->key),
                          (seen_times_t){.lifetime.ends_ms = decoded.reply.got.ends});
    bool good = order->call.status == CW_OK || order->call.status == CW_NOT_FOUND;
    order->decoded = good ? &decoded : NULL;
    order->done (order);
}

/* ---- the gateway and its clients ---- */

static void s_note_replies (size_t client)
{
    char text[STEP_BYTES];
    int socket = s_rig.clients[client];
    ssize_t size = socket > 0 ? recv (socket, text, sizeof text, 0) : 0;
    if (size <= 0)
        return;
    cases_note ("%c< ", (char) ('a' + client));
    for (ssize_t i = 0; i < size - 1; i++)
        if (text[i] != '\r')
            cases_note ("%c", text[i] == '\n' ? ' ' : text[i]);
    cases_note ("\n");
}

/*  One pass of the server's loop. */
static void s_pass (void)
{
    event_base_loop (s_rig.connections.base, EVLOOP_NONBLOCK | EVLOOP_ONCE);
    connections_begin_pass (&s_rig.connections);
    connections_tend (&s_rig.connections);
    do {
        connections_work (&s_rig.connections);
        batcher_send (s_rig.service.batcher);
    } while (!STAILQ_EMPTY (&s_rig.service.woken));
    for (size_t i = 0; i < NAMED_COUNT; i++)
        s_note_replies (i);
}

/*  The loop sleeps for as long as the batches allow. */
static void s_wait (long left_ms)
{
    while (left_ms > 0) {
        long max_ms =
            s_rig.serves ? SERVICE_MS - (long) (s_rig.now_us / 1000 % SERVICE_MS) : TICK_MS;
        long wait_ms = batcher_wait_ms (s_rig.service.batcher, MIN_OF (left_ms, max_ms));
        wait_ms += wait_ms == 0;
        s_rig.now_us += 1000 * (uint64_t) wait_ms;
        left_ms -= wait_ms;
        if (s_rig.serves && wait_ms == max_ms && s_rig.others_answered < s_rig.others_sent)
            s_answer (s_rig.others[s_rig.others_answered++], "none");
        s_pass ();
    }
}

static void s_say (int *client, const char *commands)
{
    int pair[2];
    if (*client == 0) {
        cr_assert_eq (socketpair (AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair), 0);
        connections_accept (&s_rig.connections, pair[0], false);
        *client = pair[1];
        s_rig.callers[client - s_rig.clients] = (caller_t *) LIST_FIRST (&s_rig.connections.all);
    }
    cr_assert (dprintf (*client, "%s\n", commands) > 0 || s_rig.service.stopping_since_ms > 0);
}

static void s_crowd (const char *verb, bool serves)
{
    static unsigned serial;
    for (size_t i = 0; i < 300; i++) {
        char command[32];
        snprintf (command, sizeof command, "%s other%u", verb, serial++);
        s_say (&s_rig.clients[NAMED_COUNT + i / 5], command);
    }
    s_rig.serves = serves;
}

static void s_flood (const char *format)
{
    const char *place = strstr (format, "%s");
    for (unsigned i = 0; i < 600; i++) {
        char command[64];
        snprintf (command, sizeof command, "%.*sother%u%s", (int) (place - format), format, i,
                  place + 2);
        s_say (&s_rig.clients[NAMED_COUNT + i / 10], command);
    }
}

/*  Returns whether the step is one that begins with the name of a client. */
static bool s_act (size_t client, const char *action)
{
    if (!strcmp (action, " leaves"))
        s_leave (&s_rig.clients[client]);
    else if (!strcmp (action, " leaves soon"))
        s_rig.leaving = &s_rig.clients[client];
    else if (!strcmp (action, " half-closes"))
        shutdown (s_rig.clients[client], SHUT_WR);
    else if (!strcmp (action, " logs in"))
        login_hold (&s_rig.callers[client]->login, &s_rig.login);
    else if (!strcmp (action, " is a sentinel's"))
        s_rig.callers[client]->on_sentinel_port = true;
    else if (!strcmp (action, " is huge")) {
        s_rig.callers[client]->request_bytes += LIMIT_REDIS_HELD_BYTES;
        s_rig.service.figures.held_bytes += LIMIT_REDIS_HELD_BYTES;
    } else if (!strcmp (action, " is clogged"))
        s_rig.callers[client]->reply_bytes += LIMIT_REDIS_UNREAD_BYTES + 1;
    else if (!strcmp (action, " is unclogged")) {
        s_rig.callers[client]->reply_bytes -= LIMIT_REDIS_UNREAD_BYTES + 1;
        caller_wake (s_rig.callers[client]);
    } else
        return false;
    return true;
}

/*  Returns whether the step is possible, or has happened. */
static bool s_step (const char *step)
{
    char *events = cases_outcome (), *rest;
    if (!strncmp (step, "->", 2) || step[1] == '<') {
        size_t size = strcspn (events, "\n");
        char event[STEP_BYTES];
        snprintf (event, sizeof event, "%.*s", (int) size, events);
        if (size == 0 || !cases_match (step, event))
            return false;
        memmove (events, events + size + 1, strlen (events + size));
        return true;
    }
    if (*events)
        return false;
    if (!strncmp (step, "merged ", 7))
        return s_rig.service.figures.merged == strtoull (step + 7, NULL, 10);
    if (!strncmp (step, "spared ", 7))
        return s_rig.service.figures.spared == strtoull (step + 7, NULL, 10);
    if (!strncmp (step, "connections ", 12))
        return s_rig.service.figures.connections == strtoull (step + 12, NULL, 10);
    if (!strncmp (step, "others ", 7))
        return s_rig.others_sent == strtoull (step + 7, NULL, 10);
    if (!strncmp (step, "moved ", 6))
        return s_rig.moved == (step[6] == '1');
    if (!strncmp (step, "<-", 2)) {
        size_t index = step[2] == ' ' ? 0 : strtoull (step + 2, &rest, 10) - 1;
        if (index >= s_rig.open_count)
            return false;
        s_answer (s_take (index), strchr (step, ' ') + 1);
    } else if (*step == '+')
        s_wait (strtol (step + 1, NULL, 10));
    else if (step[1] == '>')
        s_say (&s_rig.clients[*step - 'a'], step + 3);
    else if (!strncmp (step, "sleeps ", 7))
        s_rig.now_us += 1000 * strtoull (step + 7, NULL, 10);
    else if (!strcmp (step, "busy") || !strcmp (step, "stuck"))
        s_crowd ("GET", *step == 'b');
    else if (!strcmp (step, "rush") || !strcmp (step, "jam"))
        s_crowd ("DEL", *step == 'r');
    else if (!strcmp (step, "silence") || !strcmp (step, "nodes answer"))
        s_rig.silent = *step == 's';
    else if (!strcmp (step, "loaded"))
        s_rig.service.batcher->due.places[FLOW_LARGE_WRITES] = UINT32_MAX;
    else if (!strcmp (step, "stops"))
        s_rig.service.stopping_since_ms = s_rig.now_us / 1000;
    else if (!strcmp (step, "unsurveyed"))
        s_rig.service.cluster.n = 0;
    else if (!strcmp (step, "regions"))
        s_rig.service.cluster.multi_region = true;
    else if (!strcmp (step, "sends away"))
        connections_close_for_failover (&s_rig.connections);
    else if (!strcmp (step, "publishes"))
        connections_publish (&s_rig.connections, "c", "event");
    else if (!strcmp (step, "users")) {
        s_rig.service.logins = (login_table_t *) &s_rig.login; /* Only the wrapper gets it. */
        s_rig.service.requires_auth = true;
    } else if (!strcmp (step, "token proven")) {
        s_rig.attempt->verdict = LOGIN_GOOD;
        s_rig.attempt->done (s_rig.attempt->argument);
    } else if (!strncmp (step, "flood ", 6))
        s_flood (step + 6);
    else if (!s_act ((size_t) (*step - 'a'), step + 1))
        return false;
    s_pass ();
    return true;
}

static void s_begin (const options_t *options)
{
    service_t *service = &s_rig.service;
    signal (SIGPIPE, SIG_IGN);
    s_rig = (rig_t){.now_us = BEGIN_US};
    s_rig.connections =
        (connections_t){.service = service, .base = event_base_new (), .max = CLIENTS_COUNT};
    service->options = options;
    key_patterns_init (&service->patterns, options);
    s_rig.connections.pass_ms = BEGIN_US / 1000;
    service->max_wait_ms = options_number (options, "--max-wait");
    service->sentinel = options_given (options, "--sentinel") ? &s_rig.sentinel : NULL;
    service->no_merge = options_given (options, "--no-merge");
    service->slow_log.min_us = 1000 * (uint64_t) options_number (options, "--slowlog");
    service->cluster = (cluster_facts_t){
        LIMIT_VALUE_BYTES, .partitions = 64, .n = 3, .r = 2, .w = 2, .reach = REACH_NODE};
    STAILQ_INIT (&service->woken);
    service->batcher = batcher_new (service, NULL);
}

static void s_end (void)
{
    for (size_t i = 0; i < CLIENTS_COUNT; i++)
        s_leave (&s_rig.clients[i]);
    connections_abort_all (&s_rig.connections);
    while (s_rig.service.figures.connections > 0 || s_rig.service.turn_steps > 0) {
        while (s_rig.open_count > 0)
            s_answer (s_take (0), "no_node");
        while (s_rig.others_answered < s_rig.others_sent)
            s_answer (s_rig.others[s_rig.others_answered++], "no_node");
        s_wait (TICK_MS);
    }
    cases_outcome ()[0] = '\0';
    batcher_destroy (&s_rig.service.batcher);
    script_cache_clear (&s_rig.service.scripts);
    slow_log_clear (&s_rig.service.slow_log);
    key_patterns_clear (&s_rig.service.patterns);
    event_base_free (s_rig.connections.base);
    s_rig.now_us = 0;
}

void batcher_rig_run (const batcher_case_t *cases, size_t count)
{
    for (const batcher_case_t *row = cases; row < cases + count; row++) {
        char step[STEP_BYTES];
        command_line_t line;
        int size = *row->story == '-' ? (int) strcspn (row->story, "|") : 0;
        snprintf (step, sizeof step, "redis %.*s", size, row->story);
        cr_assert (command_line_parse (&line, step));
        line.options.timeout_ms = (int) options_number (&line.options, "--timeout");
        line.options.r = options_number (&line.options, "--r");
        line.options.w = options_number (&line.options, "--w");
        line.options.strict = options_given (&line.options, "--strict");
        s_begin (&line.options);
        const char *at = row->story + (size > 0 ? size + 2 : 0);
        while (*at) {
            const char *end = strstr (at, " | ");
            snprintf (step, sizeof step, "%.*s", (int) (end ? end - at : (long) strlen (at)), at);
            if (!s_step (step))
                break;
            at += strlen (step) + (end ? 3 : 0);
        }
        cr_expect (!*at && !*cases_outcome () && s_rig.open_count == 0,
                   "%s: `%s` happens before `%s`, with %zu open requests", row->name,
                   cases_outcome (), at, s_rig.open_count);
        s_end ();
        command_line_clear (&line);
    }
}
