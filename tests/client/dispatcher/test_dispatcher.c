/*  test_dispatcher.c - the dispatcher against model nodes, on a virtual clock.
 *
 *  This file replaces zmtp.c and clock.c, so it is a program of its own. It drives the dispatcher
 *  as a foreign event loop does: time jumps to the next message, or to dispatcher_due_ms.
 */
#include <criterion/criterion.h>
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "client/client.h"
#include "client/dispatcher.h"
#include "core/rng.h"
#include "messages/memory.h"

enum { NODES = 3, JOBS = 300, TIMEOUT_MS = 3000, TRAVEL_MS = 5, LATE_MS = 3 * TIMEOUT_MS };

/*  A node's reaction to a request. */
typedef enum {
    SERVES,
    REFUSES,
    SHEDS,
    DOUBTS,   /* stores a write, and answers `unknown` */
    SWALLOWS, /* stores a write, and never answers */
    ANSWERS_LATE,
    RECEIVES_LATE,
    HANGS_UP, /* stores a write, and closes the connection */
    ACTS
} act_t;

typedef struct {
    bool dead;
    act_t acts[2];    /* for the first requests, and after `change_ms` */
    unsigned percent; /* of the requests get a random act instead */
    uint64_t gap_ms;  /* between two replies, on a slow line */
    uint64_t change_ms, free_ms;
    unsigned asked;
} node_t;

typedef struct packet {
    struct packet *next;
    uint64_t at_ms;
    bytes_t frame;
} packet_t;

struct zmtp {
    node_t *node;
    uint64_t number, connections, again_ms, hang_up_ms;
    packet_t *replies; /* by time */
    bytes_t lent;
};

typedef struct {
    dispatch_t job; /* must be the first member */
    cw_call_t call;
    uint8_t put_id[CW_PUT_ID_BYTES]; /* begins with the job's number, which is its key too */
    unsigned ends;
    uint64_t stored_ms; /* the latest time at which a node stores it; 0: never */
    uint64_t ticket;    /* with which an add was counted */
} task_t;

static struct {
    uint64_t seed, now_ms, last_id;
    uint64_t last_ticket, last_void; /* tickets are numbered from 1 */
    rng_t rng;
    node_t nodes[NODES];
    const node_t *last;   /* that was asked */
    dispatch_pace_t pace; /* of new jobs */
    task_t tasks[JOBS];
    cw_client_t *client;
    dispatcher_t *dispatcher;
} s;

/* ---- the model ---- */

uint64_t clock_now_ms (void)
{
    return s.now_ms;
}

uint64_t clock_now_us (void)
{
    return 1000 * s.now_ms;
}

static uint64_t s_random (uint64_t bound)
{
    return rng_next (&s.rng) % bound;
}

zmtp_t *zmtp_new (const char *endpoint, const cw_certificate_t *own, const uint8_t *node)
{
    (void) own;
    (void) node;
    zmtp_t *self = memory_new (1, sizeof *self);
    self->node = &s.nodes[endpoint[strlen ("tcp://")] - 'a'];
    return self;
}

static void s_pop (zmtp_t *self)
{
    packet_t *packet = self->replies;
    bytes_clear (&self->lent);
    self->lent = packet->frame;
    self->replies = packet->next;
    free (packet);
}

static void s_close (zmtp_t *self)
{
    while (self->replies)
        s_pop (self);
    self->number = self->hang_up_ms = 0;
    self->again_ms = s.now_ms + 10;
}

void zmtp_destroy (zmtp_t **self_p)
{
    s_close (*self_p);
    bytes_clear (&(*self_p)->lent);
    free (*self_p);
    *self_p = NULL;
}

bool zmtp_ready (zmtp_t *self)
{
    if (self->number == 0 && !self->node->dead && s.now_ms >= self->again_ms)
        self->number = ++self->connections;
    return self->number != 0;
}

/*  When a connection has its next event. */
static uint64_t s_event_ms (const zmtp_t *self)
{
    if (self->number != 0 && self->node->dead)
        return 0;
    return MIN (self->replies ? self->replies->at_ms : UINT64_MAX,
                self->hang_up_ms ? self->hang_up_ms : UINT64_MAX);
}

int zmtp_receive (zmtp_t *self, bytes_t *body)
{
    if (s_event_ms (self) > s.now_ms)
        return 0;
    if (self->node->dead || !self->replies || self->replies->at_ms > s.now_ms) {
        s_close (self);
        return 0;
    }
    s_pop (self);
    *body = bytes_lend (self->lent);
    return 1;
}

/*  Each node's clock is far from the others'. */
static uint64_t s_node_clock (const node_t *node, uint64_t time_ms)
{
    return time_ms + (uint64_t) (node - s.nodes + 1) * 1000000;
}

static uint64_t s_ticket (const request_t *request)
{
    return bytes_read_number (request->ticket.data, request->ticket.size);
}

static bool s_is_void (const request_t *request)
{
    return s_ticket (request) > 0 && s_ticket (request) <= s.last_void;
}

static void s_reply (zmtp_t *self, const request_t *request, const char *status, uint64_t read_ms,
                     uint64_t at_ms)
{
    write_reply_t reply = {0};
    GIVE (write_reply, &reply, status, bytes_text (status));
    GIVE (write_reply, &reply, id, request->id);
    GIVE (write_reply, &reply, context, request->key);
    GIVE (write_reply, &reply, clock, s_node_clock (self->node, read_ms));
    buffer_t buffer;
    buffer_init (&buffer, 1024);
    uint8_t ticket[8];
    bytes_write_number (ticket, ++s.last_ticket, sizeof ticket);
    add_reply_t added = {0};
    GIVE (add_reply, &added, status, reply.status);
    GIVE (add_reply, &added, id, reply.id);
    GIVE (add_reply, &added, clock, reply.clock);
    GIVE (add_reply, &added, count, 1);
    GIVE (add_reply, &added, ticket, bytes_view (ticket, sizeof ticket));
    if (HAS (request, request, amount) && (!strcmp (status, "ok") || s_is_void (request)))
        cr_assert_eq (codec_encode (&add_reply_schema, &added, &buffer), 0);
    else
        cr_assert_eq (codec_encode (&write_reply_schema, &reply, &buffer), 0);
    packet_t **place = &self->replies, *packet = memory_new (1, sizeof *packet);
    while (*place && (*place)->at_ms <= at_ms)
        place = &(*place)->next;
    *packet = (packet_t){*place, at_ms, buffer_take (&buffer)};
    *place = packet;
}

static void s_serve (zmtp_t *self, const request_t *request)
{
    node_t *node = self->node;
    task_t *task = &s.tasks[bytes_read_number (request->key.data, 2)];
    bool puts = task->call.op == CW_PUT, write = puts || request->amount != 0;
    uint64_t id = bytes_read_number (request->id.data + 2, 8);
    if (id <= s.last_id || task->ends > 0 || write != HAS (request, request, until) ||
        (puts && memcmp (request->put_id.data, task->put_id, CW_PUT_ID_BYTES)))
        cr_assert_fail ("seed %" PRIu64 ": a try has a wrong id, until or put_id, or comes late",
                        s.seed);
    s.last_id = id;
    node->asked++;
    s.last = node;
    act_t act = s_random (100) < node->percent ? (act_t) s_random (ACTS)
                                               : node->acts[s.now_ms >= node->change_ms];
    uint64_t read_ms = s.now_ms + (act == RECEIVES_LATE ? LATE_MS : 1 + s_random (TRAVEL_MS));
    if (write && s_node_clock (node, read_ms) > request->until)
        act = SHEDS;
    if (s_is_void (request))
        act = REFUSES;
    if (write && act != REFUSES && act != SHEDS) {
        if (!puts && (!s_ticket (request) || (task->ticket && task->ticket != s_ticket (request))))
            cr_assert_fail ("seed %" PRIu64 ": an add can count twice", s.seed);
        task->ticket = s_ticket (request);
        task->stored_ms = MAX (task->stored_ms, read_ms);
    }
    const char *status = act == REFUSES  ? "unavailable"
                         : act == SHEDS  ? "overloaded"
                         : act != DOUBTS ? "ok"
                         : write         ? "unknown"
                                         : "timeout";
    uint64_t at_ms = read_ms + (act == ANSWERS_LATE ? LATE_MS : 1);
    if (node->gap_ms > 0)
        at_ms = node->free_ms = MAX (at_ms, node->free_ms + node->gap_ms);
    if (act == HANGS_UP && !self->hang_up_ms)
        self->hang_up_ms = read_ms;
    if (act != HANGS_UP && act != SWALLOWS)
        s_reply (self, request, status, read_ms, at_ms);
}

int zmtp_send (zmtp_t *self, bytes_t body)
{
    request_t request;
    if (self->number == 0 || codec_decode (&request_schema, body, &request, NULL))
        cr_assert_fail ("seed %" PRIu64 ": a request is malformed, or has no connection", s.seed);
    if (!self->node->dead && bytes_equal (request.op, bytes_text ("ping")))
        s_reply (self, &request, "ok", s.now_ms + 1, s.now_ms + 2);
    else if (!self->node->dead && !bytes_equal (request.op, bytes_text ("status")))
        s_serve (self, &request);
    codec_clear (&request_schema, &request);
    return 0;
}

uint64_t zmtp_number (const zmtp_t *self)
{
    return self->number;
}

struct pollfd zmtp_pollfd (const zmtp_t *self)
{
    return (struct pollfd){.fd = self->number ? 3 : -1, .events = POLLIN};
}

zmtp_stage_t zmtp_stage (const zmtp_t *self)
{
    return self->number ? ZMTP_ADMITTED : ZMTP_UNCONNECTED;
}

const char *zmtp_failure (const zmtp_t *self)
{
    return self->node->dead ? "it is dead" : "";
}

void zmtp_process (zmtp_t *self)
{
    (void) self;
}

void zmtp_cork (zmtp_t *self, bool corked)
{
    (void) self;
    (void) corked;
}

void zmtp_redirect (zmtp_t *self, const char *endpoint, const uint8_t *node)
{
    (void) self, (void) endpoint, (void) node;
    abort (); /* these nodes name no members */
}

bool zmtp_is_denied (const zmtp_t *self)
{
    return zmtp_is_refused (self);
}

bool zmtp_meets_other_key (const zmtp_t *self)
{
    return zmtp_is_refused (self);
}

bool zmtp_is_refused (const zmtp_t *self)
{
    (void) self;
    return false;
}

void zmtp_resume (zmtp_t *self)
{
    (void) self;
}

void zmtp_wait (zmtp_t *self, uint64_t most_ms)
{
    cr_assert_fail ("%p blocks for %" PRIu64 " ms", (void *) self, most_ms);
}

void zmtp_await (zmtp_t *self, uint64_t most_ms)
{
    zmtp_wait (self, most_ms);
}

/* ---- the caller ---- */

static void s_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    (void) argument;
    data_request_init (prepared, &((task_t *) job)->call);
    if (((task_t *) job)->call.op == CW_ADD)
        data_request_add_options (prepared, &(cw_call_options_t){.amount = 1});
    prepared->call.schema = NULL;
}

static void s_begin (uint64_t seed, const char *endpoints, dispatcher_options_t options)
{
    memset (&s, 0, sizeof s);
    s.seed = seed;
    s.now_ms = 1000;
    rng_seed (&s.rng, seed);
    s.client = cw_new (endpoints, TIMEOUT_MS);
    s.client->greets = true;
    s.client->id = 0;
    options.prepare = s_prepare;
    s.dispatcher = dispatcher_new (s.client, &options);
}

static void s_end (void)
{
    dispatcher_destroy (&s.dispatcher);
    cw_destroy (&s.client);
}

static task_t *s_start (size_t number, cw_op_t op)
{
    task_t *task = &s.tasks[number];
    bytes_write_number (task->put_id, number, 2);
    task->call = (cw_call_t){.op = op, .key = {task->put_id, 2}, .options.put_id = task->put_id};
    task->job = (dispatch_t){.timeout_ms = TIMEOUT_MS,
                             .try_ms = dispatch_try_ms (NODES, TIMEOUT_MS),
                             .link = (uint32_t) number,
                             .pace = s.pace};
    dispatcher_start (s.dispatcher, &task->job);
    return task;
}

static void s_judge (task_t *task, const dispatch_outcome_t *outcome)
{
    task->call.status = outcome->status;
    cr_assert_eq (task->ends++, 0, "seed %" PRIu64 "", s.seed);
    if (outcome->status == CW_OK)
        cr_assert ((task->call.op == CW_ADD ||
                    bytes_equal (outcome->context, bytes_view (task->put_id, 2))) &&
                       (task->call.op == CW_GET || task->stored_ms > 0),
                   "seed %" PRIu64 ": the reply is another job's", s.seed);
    else if (outcome->status == CW_UNKNOWN)
        cr_assert_neq (task->call.op, CW_GET, "seed %" PRIu64 ": a read is in doubt", s.seed);
    else
        cr_assert (task->stored_ms == 0 && outcome->message[0], "seed %" PRIu64 ": stored, but %s",
                   s.seed, cw_status_name (outcome->status));
}

/*  Runs the loop until `until_ms`, or with UINT64_MAX until no job is pending. */
static void s_run (uint64_t until_ms)
{
    for (unsigned spins = 0;
         until_ms < UINT64_MAX ? s.now_ms < until_ms : dispatcher_pending (s.dispatcher) > 0;) {
        struct pollfd items[2 * NODES];
        size_t count = dispatcher_poll (s.dispatcher, items);
        uint64_t next_ms = MIN (until_ms, dispatcher_due_ms (s.dispatcher));
        for (size_t i = 0; i < count; i++)
            next_ms = MIN (next_ms, s_event_ms (s.client->links[i].zmtp));
        spins = next_ms > s.now_ms ? 0 : spins + 1;
        if (next_ms == UINT64_MAX || spins > 10)
            cr_assert_fail ("seed %" PRIu64 ": the loop sleeps for ever, or spins", s.seed);
        s.now_ms = MAX (s.now_ms, next_ms);
        for (size_t i = 0; i < count; i++)
            items[i].revents = s_event_ms (s.client->links[i].zmtp) <= s.now_ms ? POLLIN : 0;
        dispatcher_wake (s.dispatcher, items);
        dispatch_outcome_t outcome;
        for (dispatch_t *job; (job = dispatcher_next (s.dispatcher, &outcome));)
            s_judge ((task_t *) job, &outcome);
    }
}

/*  The options of the gateway, the bulk commands and cw_many. */
static const dispatcher_options_t s_users[] = {
    {0}, {.persists = true, .connections = 4}, {.persists = true, .batch = true}};

static const char *const s_endpoints[] = {"a", "a b", "a b c"};

/* ---- tests ---- */

Test (dispatcher, each_job_ends_once_in_time_and_with_a_true_status)
{
    unsigned seen[CW_NO_NODE + 1] = {0};
    for (uint64_t seed = 0; seed < 180; seed++) {
        s_begin (seed, s_endpoints[seed / 3 % 3], s_users[seed % 3]);
        s.pace = seed % 6 == 0 ? PACE_SHEDS : PACE_NONE;
        for (size_t i = 0; i < JOBS; i++) {
            node_t *node = &s.nodes[s_random (NODES)];
            if (s_random (20) == 0)
                *node = (node_t){.dead = s_random (3) == 0,
                                 .acts[1] = s_random (2) ? SERVES : (act_t) s_random (ACTS),
                                 .percent = (unsigned) s_random (30)};
            if (s_random (20) == 0)
                s.last_void = s.last_ticket;
            s_start (i, s_random (3) == 0 ? CW_ADD : s_random (2) ? CW_GET : CW_PUT);
            s_run (s.now_ms + (s_random (4) ? 0 : s_random (200)));
        }
        bool batch = s_users[seed % 3].batch;
        s_run (batch ? UINT64_MAX : s.now_ms + TIMEOUT_MS);
        for (task_t *task = s.tasks; task < s.tasks + JOBS; task++) {
            if (task->ends != 1 || (!batch && task->stored_ms > task->job.deadline_ms + TRAVEL_MS))
                cr_assert_fail ("seed %" PRIu64 ": a job ends or is stored after its deadline",
                                seed);
            seen[task->call.status]++;
        }
        s_end ();
    }
    cr_assert (seen[CW_OK] && seen[CW_UNKNOWN] && seen[CW_TIMEOUT] && seen[CW_NO_NODE] &&
               seen[CW_UNAVAILABLE] && seen[CW_OVERLOADED]);
}

Test (dispatcher, an_add_uses_the_last_ticket_and_replaces_a_void_one)
{
    static const unsigned requests[] = {2, 1, 3};
    for (uint64_t seed = 0; seed < 3; seed++) {
        s_begin (seed, "a", s_users[seed]);
        for (size_t i = 0; i < 3; i++) {
            s.tasks[0] = (task_t){0};
            s.nodes[0].asked = 0;
            s.last_void = i == 2 ? s.last_ticket : 0;
            s_start (0, CW_ADD);
            s_run (UINT64_MAX);
            cr_assert_eq (s.tasks[0].call.status, CW_OK);
            cr_assert_eq (s.nodes[0].asked, requests[i]);
        }
        s_end ();
    }
}

Test (dispatcher, a_failed_node_takes_only_its_own_tickets_along)
{
    s_begin (0, "a b", s_users[1]);
    s_run (s.now_ms + 100);
    s_start (0, CW_ADD);
    s_start (1, CW_ADD);
    s_run (UINT64_MAX);
    s.nodes[0].dead = true;
    s_run (s.now_ms + 100);
    for (unsigned i = 0; i < 2; i++) {
        s.tasks[i] = (task_t){0};
        s.nodes[1].asked = 0;
        s_start (i, CW_ADD);
        s_run (UINT64_MAX);
        cr_expect_eq (s.nodes[1].asked, 2 - i);
    }
    s_end ();
}

Test (dispatcher, no_job_fails_while_only_one_node_does)
{
    for (uint64_t seed = 0; seed < 6 * ACTS; seed++) {
        s_begin (seed, s_endpoints[1 + seed / 3 % 2], s_users[seed % 3]);
        for (size_t i = 0; i < JOBS; i++) {
            if (i == JOBS / 3)
                s.nodes[0] = (node_t){.dead = seed / 6 == SERVES, .acts[1] = (act_t) (seed / 6)};
            s_start (i, s_random (2) ? CW_GET : CW_PUT);
            s_run (s.now_ms + s_random (10));
        }
        s_run (UINT64_MAX);
        for (task_t *task = s.tasks; task < s.tasks + JOBS; task++)
            cr_assert_eq (task->call.status, CW_OK, "seed %" PRIu64 ": %d", seed,
                          task->call.status);
        s_end ();
    }
}

Test (dispatcher, a_write_in_doubt_returns_to_its_node_and_a_refusal_leaves_it_unknown)
{
    s_begin (0, "a b", s_users[0]);
    s.nodes[0] = (node_t){.acts = {SWALLOWS, REFUSES}, .change_ms = s.now_ms + 100};
    s.nodes[1].acts[1] = REFUSES;
    task_t *put = s_start (0, CW_PUT);
    s_run (UINT64_MAX);
    cr_expect_eq (put->call.status, CW_UNKNOWN);
    cr_expect (s.nodes[0].asked == 2 && s.nodes[1].asked == 1 && s.last == &s.nodes[1]);
    put = s_start (1, CW_PUT);
    s_run (UINT64_MAX);
    cr_expect_eq (put->call.status, CW_UNAVAILABLE);
    cr_expect (s.nodes[0].asked == 3 && s.nodes[1].asked == 2, "each node is asked once");
    s_end ();
}

Test (dispatcher, a_write_in_doubt_at_one_node_twice_goes_to_the_other)
{
    s_begin (0, "a b", s_users[0]);
    s.nodes[0].acts[1] = DOUBTS;
    task_t *put = s_start (0, CW_PUT);
    s_run (UINT64_MAX);
    cr_expect_eq (put->call.status, CW_OK);
    cr_expect (s.nodes[0].asked == 2 && s.nodes[1].asked == 1);
    s_end ();
}

Test (dispatcher, a_late_reply_is_counted_and_dropped)
{
    s_begin (0, "a b", s_users[0]);
    s.nodes[0].acts[1] = ANSWERS_LATE;
    task_t *get = s_start (0, CW_GET);
    s_run (s.now_ms + 2 * LATE_MS);
    cr_expect (get->call.status == CW_OK && get->ends == 1);
    cr_expect (s.client->traffic.late == 1 && s.client->traffic.failovers == 1);
    cr_expect_eq (dispatcher_due_ms (s.dispatcher), UINT64_MAX);
    s_end ();
}

Test (dispatcher, a_batch_on_a_slow_line_repeats_nothing)
{
    s_begin (0, "a", s_users[2]);
    s.nodes[0].gap_ms = 100;
    for (size_t i = 0; i < JOBS; i++)
        s_start (i, CW_GET);
    s_run (UINT64_MAX);
    cr_expect (s.nodes[0].asked == JOBS && s.tasks[JOBS - 1].call.status == CW_OK);
    s_end ();
}

/*  Makes the only node refuse until the window is at its minimum, and then serve slowly. */
static void s_begin_crowded (size_t user, dispatch_pace_t pace)
{
    s_begin (0, "a", s_users[user]);
    s.pace = pace;
    s.nodes[0] = (node_t){.acts = {SHEDS, SERVES}, .change_ms = s.now_ms + 100};
    s_start (0, CW_PUT);
    s_run (s.now_ms + 1000);
    s.nodes[0].gap_ms = 100;
    s.nodes[0].asked = 0;
}

Test (dispatcher, excess_jobs_are_refused_unsent_and_others_pass_them)
{
    s_begin_crowded (0, PACE_SHEDS);
    for (size_t i = 1; i < JOBS - 1; i++)
        s_start (i, CW_PUT);
    cr_expect_eq (s.nodes[0].asked, 2);
    s.pace = PACE_NONE;
    task_t *probe = s_start (JOBS - 1, CW_GET);
    cr_expect_eq (s.nodes[0].asked, 3);
    s_run (UINT64_MAX);
    unsigned seen[CW_NO_NODE + 1] = {0};
    for (size_t i = 1; i < JOBS; i++)
        seen[s.tasks[i].call.status]++;
    cr_expect_eq (probe->call.status, CW_OK);
    cr_expect (seen[CW_OK] >= 20 && seen[CW_OK] == s.nodes[0].asked);
    cr_expect_eq (seen[CW_OK] + seen[CW_OVERLOADED], JOBS - 1);
    s_end ();
}

Test (dispatcher, a_job_that_yields_never_fails_for_waiting)
{
    s_begin_crowded (1, PACE_YIELDS);
    for (size_t i = 1; i < JOBS; i++)
        s_start (i, CW_PUT);
    s_run (UINT64_MAX);
    for (size_t i = 1; i < JOBS; i++)
        cr_assert_eq (s.tasks[i].call.status, CW_OK);
    cr_expect (s.nodes[0].asked == JOBS - 1 && s.now_ms > 5 * TIMEOUT_MS);
    s_end ();
}

Test (dispatcher, while_all_nodes_are_overloaded_a_refused_job_is_not_sent_again)
{
    s_begin (0, "a b c", s_users[0]);
    for (size_t i = 0; i < NODES; i++)
        s.nodes[i].acts[1] = SHEDS;
    static const unsigned requests[] = {3, 4, 5, 8};
    for (size_t i = 0; i < 4; i++) {
        cr_expect_eq (s_start (i, CW_PUT)->ends, 0);
        s_run (s.now_ms + 400);
        cr_expect_eq (s.tasks[i].call.status, CW_OVERLOADED);
        cr_expect_eq (s.nodes[0].asked + s.nodes[1].asked + s.nodes[2].asked, requests[i]);
    }
    s_end ();
}

Test (dispatcher, after_a_stop_only_writes_in_flight_are_awaited)
{
    s_begin (0, "a", s_users[1]);
    s.nodes[0].acts[1] = SWALLOWS;
    task_t *get = s_start (0, CW_GET), *put = s_start (1, CW_PUT);
    s_run (s.now_ms + 100);
    dispatcher_stop (s.dispatcher);
    s_run (s.now_ms + 100);
    cr_expect (get->ends == 1 && put->ends == 0);
    s_run (UINT64_MAX);
    cr_expect (put->call.status == CW_UNKNOWN && s.nodes[0].asked == 2);
    s_end ();
}
