/*  test_dispatcher.c - the dispatcher against model nodes, on a virtual clock.
 *
 *  The model replaces zmtp.c and clock.c, so this is a program of its own. It drives the dispatcher
 *  as a foreign event loop does: time jumps to the next message, or to dispatcher_due_ms.
 */
#include <criterion/criterion.h>
#include <inttypes.h>
#include <string.h>

#include "client/routing/health_check.h"
#include "messages/minmax.h"
#include "model_nodes.h"

/* ---- the caller ---- */

static void s_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    (void) argument;
    data_request_init (prepared, &((task_t *) job)->call);
    if (((task_t *) job)->call.op == CW_ADD)
        data_request_add_options (prepared, &(cw_call_options_t){.amount = 1});
    if (model.op) {
        prepared->call.request = (request_t){.has = 0};
        GIVE (request, &prepared->call.request, op, bytes_text (model.op));
    }
    prepared->call.schema = NULL;
}

static void s_begin (uint64_t seed, const char *endpoints, dispatcher_options_t options)
{
    memset (&model, 0, sizeof model);
    model.seed = seed;
    model.now_ms = 1000;
    rng_seed (&model.rng, seed);
    model.client = cw_new (endpoints, TIMEOUT_MS);
    model.client->mode = CLIENT_COMMAND;
    model.client->id = 0;
    options.prepare = s_prepare;
    model.dispatcher = dispatcher_new (model.client, &options);
}

static void s_end (void)
{
    dispatcher_destroy (&model.dispatcher);
    cw_destroy (&model.client);
}

static uint32_t s_extension_ms (dispatch_t *job)
{
    (void) job;
    if (model.extensions == 0)
        return 0;
    model.extensions--;
    return TIMEOUT_MS;
}

static task_t *s_start (size_t number, cw_op_t op)
{
    task_t *task = &model.tasks[number];
    bytes_write_number (task->put_id, number, 2);
    task->call = (cw_call_t){.op = op, .key = {task->put_id, 2}, .options.put_id = task->put_id};
    task->job =
        (dispatch_t){.timeout_ms = TIMEOUT_MS, .link = (uint32_t) number, .pace = model.pace};
    task->job.may_merge = model.may_merge;
    task->job.extension_ms = model.extensions > 0 ? s_extension_ms : NULL;
    dispatcher_start (model.dispatcher, &task->job);
    return task;
}

static void s_judge (task_t *task, const dispatch_outcome_t *outcome)
{
    task->call.status = outcome->status;
    cr_assert_eq (task->ends++, 0, "seed %" PRIu64 "", model.seed);
    if (outcome->status == CW_OK)
        cr_assert ((task->call.op == CW_ADD ||
                    bytes_equal (outcome->context, bytes_view (task->put_id, 2))) &&
                       (task->call.op == CW_GET || task->stored_ms > 0),
                   "seed %" PRIu64 ": the reply is another job's", model.seed);
    else if (outcome->status == CW_UNKNOWN)
        cr_assert_neq (task->call.op, CW_GET, "seed %" PRIu64 ": a read is in doubt", model.seed);
    else
        cr_assert (task->stored_ms == 0 && outcome->message[0], "seed %" PRIu64 ": stored, but %s",
                   model.seed, cw_status_name (outcome->status));
}

/*  Runs the loop until `until_ms`, or with UINT64_MAX until no job is pending. */
static void s_run (uint64_t until_ms)
{
    for (unsigned spins = 0; until_ms < UINT64_MAX ? model.now_ms < until_ms
                                                   : dispatcher_pending (model.dispatcher) > 0;) {
        struct pollfd items[2 * NODES];
        size_t count = dispatcher_poll (model.dispatcher, items);
        uint64_t next_ms = MIN_OF (until_ms, dispatcher_due_ms (model.dispatcher));
        for (size_t i = 0; i < count; i++)
            next_ms = MIN_OF (next_ms, model_event_ms (model.client->links[i].zmtp));
        spins = next_ms > model.now_ms ? 0 : spins + 1;
        if (next_ms == UINT64_MAX || spins > 10)
            cr_assert_fail ("seed %" PRIu64 ": the loop sleeps for ever, or spins", model.seed);
        model.now_ms = MAX_OF (model.now_ms, next_ms);
        for (size_t i = 0; i < count; i++)
            items[i].revents =
                model_event_ms (model.client->links[i].zmtp) <= model.now_ms ? POLLIN : 0;
        dispatcher_wake (model.dispatcher, items);
        dispatch_outcome_t outcome;
        for (dispatch_t *job; (job = dispatcher_next (model.dispatcher, &outcome));)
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
        model.pace = seed % 6 == 0 ? PACE_SHEDS : PACE_NONE;
        for (size_t i = 0; i < JOBS; i++) {
            node_t *node = &model.nodes[model_random (NODES)];
            if (model_random (20) == 0)
                *node = (node_t){.dead = model_random (3) == 0,
                                 .acts[1] = model_random (2) ? SERVES : (act_t) model_random (ACTS),
                                 .percent = (unsigned) model_random (30)};
            if (model_random (20) == 0)
                model.last_void = model.last_ticket;
            s_start (i, model_random (3) == 0 ? CW_ADD : model_random (2) ? CW_GET : CW_PUT);
            s_run (model.now_ms + (model_random (4) ? 0 : model_random (200)));
        }
        bool batch = s_users[seed % 3].batch;
        s_run (batch ? UINT64_MAX : model.now_ms + TIMEOUT_MS);
        for (task_t *task = model.tasks; task < model.tasks + JOBS; task++) {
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
            model.tasks[0] = (task_t){0};
            model.nodes[0].asked = 0;
            model.last_void = i == 2 ? model.last_ticket : 0;
            s_start (0, CW_ADD);
            s_run (UINT64_MAX);
            cr_assert_eq (model.tasks[0].call.status, CW_OK);
            cr_assert_eq (model.nodes[0].asked, requests[i]);
        }
        s_end ();
    }
}

Test (dispatcher, a_failed_node_takes_only_its_own_tickets_along)
{
    s_begin (0, "a b", s_users[1]);
    s_run (model.now_ms + 100);
    s_start (0, CW_ADD);
    s_start (1, CW_ADD);
    s_run (UINT64_MAX);
    model.nodes[0].dead = true;
    s_run (model.now_ms + TRAVEL_MS);
    for (unsigned i = 2; i-- > 0;) {
        model.tasks[i] = (task_t){0};
        model.nodes[1].asked = 0;
        s_start (i, CW_ADD);
        s_run (UINT64_MAX);
        cr_expect_eq (model.nodes[1].asked, 2 - i);
    }
    s_end ();
}

Test (dispatcher, a_cached_ticket_is_used_only_while_it_is_fresh)
{
    static const struct {
        uint64_t work_ms, pause_ms;
        unsigned requests;
    } rows[] = {{0, COUNTER_FRESH_MS / 2, 1}, {0, COUNTER_FRESH_MS, 2}, {COUNTER_ASKED_MS, 0, 2}};
    for (size_t i = 0; i < 9; i++) {
        s_begin (0, "a", s_users[i / 3]);
        model.nodes[0].work_ms = rows[i % 3].work_ms;
        s_start (0, CW_ADD);
        s_run (UINT64_MAX);
        s_run (model.now_ms + rows[i % 3].pause_ms);
        model.tasks[0] = (task_t){0};
        model.nodes[0].asked = 0;
        s_start (0, CW_ADD);
        s_run (UINT64_MAX);
        cr_expect_eq (model.nodes[0].asked, rows[i % 3].requests, "case %zu", i);
        s_end ();
    }
}

Test (dispatcher, an_increment_is_not_sent_at_the_end_of_its_time)
{
    for (size_t user = 0; user < 2; user++) {
        s_begin (0, "a", s_users[user]);
        s_run (model.now_ms + 100);
        model.nodes[0].work_ms = TIMEOUT_MS - DISPATCH_LEFT_MS / 2; /* for the ticket */
        const task_t *task = s_start (0, CW_ADD);
        s_run (UINT64_MAX);
        cr_expect_eq (task->call.status, CW_TIMEOUT, "%s", cw_status_name (task->call.status));
        cr_expect_eq (model.nodes[0].asked, 1, "the increment was sent");
        s_end ();
    }
}

Test (dispatcher, a_cached_ticket_goes_to_no_other_node)
{
    s_begin (0, "a b", s_users[0]);
    s_start (0, CW_ADD);
    s_run (UINT64_MAX);
    model.nodes[0].acts[1] = REFUSES;
    s_start (1, CW_GET);
    s_run (UINT64_MAX);
    model.tasks[0] = (task_t){0};
    model.nodes[1].asked = 0;
    s_start (0, CW_ADD);
    s_run (UINT64_MAX);
    cr_expect_eq (model.nodes[1].asked, 2, "it has fetched a new one");
    s_end ();
}

Test (dispatcher, no_job_fails_while_only_one_node_does)
{
    for (uint64_t seed = 0; seed < 6 * ACTS; seed++) {
        s_begin (seed, s_endpoints[1 + seed / 3 % 2], s_users[seed % 3]);
        for (size_t i = 0; i < JOBS; i++) {
            if (i == JOBS / 3)
                model.nodes[0] =
                    (node_t){.dead = seed / 6 == SERVES, .acts[1] = (act_t) (seed / 6)};
            s_start (i, model_random (2) ? CW_GET : CW_PUT);
            s_run (model.now_ms + model_random (10));
        }
        s_run (UINT64_MAX);
        for (task_t *task = model.tasks; task < model.tasks + JOBS; task++)
            cr_assert_eq (task->call.status, CW_OK, "seed %" PRIu64 ": %d", seed,
                          task->call.status);
        s_end ();
    }
}

Test (dispatcher, a_write_in_doubt_returns_to_its_node_and_a_refusal_leaves_it_unknown)
{
    s_begin (0, "a b", s_users[0]);
    model.nodes[0] = (node_t){.acts = {HANGS_UP, REFUSES}, .change_ms = model.now_ms + 10};
    model.nodes[1].acts[1] = REFUSES;
    task_t *put = s_start (0, CW_PUT);
    s_run (UINT64_MAX);
    cr_expect_eq (put->call.status, CW_UNKNOWN);
    cr_expect (model.nodes[0].asked == 2 && model.nodes[1].asked == 1 &&
               model.last == &model.nodes[1]);
    put = s_start (1, CW_PUT);
    s_run (UINT64_MAX);
    cr_expect_eq (put->call.status, CW_UNAVAILABLE);
    cr_expect (model.nodes[0].asked == 3 && model.nodes[1].asked == 2, "each node is asked once");
    s_end ();
}

Test (dispatcher, overloaded_does_not_say_whether_a_majority_is_missing)
{
    const act_t firsts[] = {SWALLOWS, DOUBTS}; /* Only the second says that it is. */
    for (size_t i = 0; i < 2; i++) {
        s_begin (0, "a b", s_users[0]);
        model.nodes[0] = (node_t){.acts = {firsts[i], SHEDS}, .change_ms = model.now_ms + 100};
        model.nodes[1].acts[1] = SHEDS;
        task_t *put = s_start (0, CW_PUT);
        s_run (UINT64_MAX);
        cr_expect_eq (put->call.status, CW_UNKNOWN);
        cr_expect_eq (put->job.lacked_time, firsts[i] == SWALLOWS);
        s_end ();
    }
}

Test (dispatcher, a_write_in_doubt_at_one_node_twice_goes_to_the_other)
{
    s_begin (0, "a b", s_users[0]);
    model.nodes[0].acts[1] = DOUBTS;
    task_t *put = s_start (0, CW_PUT);
    s_run (UINT64_MAX);
    cr_expect_eq (put->call.status, CW_OK);
    cr_expect (model.nodes[0].asked == 2 && model.nodes[1].asked == 1);
    s_end ();
}

Test (dispatcher, only_a_write_in_doubt_gets_more_time)
{
    for (unsigned i = 0; i < 3; i++) {
        s_begin (0, "a", s_users[0]);
        model.extensions = i == 2 ? 2 : 1;
        model.nodes[0] =
            (node_t){.acts = {SWALLOWS, SERVES}, .change_ms = model.now_ms + 2 * TIMEOUT_MS};
        task_t *task = s_start (0, i == 0 ? CW_GET : CW_PUT);
        s_run (UINT64_MAX);
        cr_expect_eq (task->call.status, i == 0 ? CW_TIMEOUT : i == 1 ? CW_UNKNOWN : CW_OK);
        cr_expect (task->job.stalled && model.extensions == (i == 0), "case %u", i);
        s_end ();
    }
}

Test (dispatcher, a_late_reply_is_counted_and_dropped)
{
    s_begin (0, "a b", s_users[0]);
    model.nodes[0].acts[1] = ANSWERS_LATE;
    task_t *get = s_start (0, CW_GET);
    s_run (model.now_ms + 2 * LATE_MS);
    cr_expect (get->call.status == CW_OK && get->ends == 1);
    cr_expect (model.client->traffic.late == 1 && model.client->traffic.resends == 1);
    cr_expect_eq (dispatcher_due_ms (model.dispatcher), UINT64_MAX);
    s_end ();
}

/*  Runs one job, which must succeed. Returns its time. */
static uint64_t s_time (cw_op_t op)
{
    uint64_t began_ms = model.now_ms;
    model.tasks[0] = (task_t){0};
    s_start (0, op);
    s_run (UINT64_MAX);
    cr_assert_eq (model.tasks[0].call.status, CW_OK);
    return model.now_ms - began_ms;
}

Test (dispatcher, a_slow_write_is_sent_once)
{
    for (size_t i = 0; i < 6; i++) {
        s_begin (0, "a b c", s_users[i / 2]);
        s_run (model.now_ms + 100);
        s_time (CW_ADD); /* It leaves a ticket. */
        for (size_t k = 0; k < NODES; k++)
            model.nodes[k].work_ms = TIMEOUT_MS * 3 / 4;
        s_time (i % 2 ? CW_ADD : CW_PUT);
        cr_expect_eq (model.client->traffic.resends, 0);
        s_end ();
    }
}

Test (dispatcher, a_write_leaves_a_frozen_or_cut_off_node_once_it_has_expired_there)
{
    const node_t sick[] = {
        {.frozen = true}, {.acts = {SWALLOWS, REFUSES}, .change_ms = 1100}, {.acts[1] = SWALLOWS}};
    for (size_t i = 0; i < 3; i++) {
        s_begin (0, "a b", s_users[0]);
        s_time (CW_PUT);
        model.nodes[0] = sick[i];
        cr_expect_lt (s_time (CW_PUT), i < 2 ? 520 : 770);
        cr_expect_eq (model.nodes[0].asked, 1);
        cr_expect_leq (model.nodes[0].until_ms, model.tasks[0].job.try.began_ms + TRAVEL_MS);
        s_end ();
    }
}

Test (dispatcher, if_all_nodes_seem_frozen_a_late_answer_counts)
{
    static const cw_op_t ops[] = {CW_GET, CW_PUT, CW_ADD};
    for (size_t i = 0; i < 9; i++) {
        s_begin (0, s_endpoints[i / 3], s_users[0]);
        s_time (CW_ADD);
        for (size_t k = 0; k < NODES; k++)
            model.nodes[k].lag_ms = TIMEOUT_MS / 5;
        /* Later jobs meet the pongs of earlier ones. The fifth greets another node. */
        for (size_t k = 0; k < 6; k++)
            cr_expect_lt (s_time (ops[i % 3]), (k == 4 ? 2 : 1) * (TIMEOUT_MS / 5 + 20),
                          "case %zu, job %zu", i, k);
        s_end ();
    }
}

Test (dispatcher, a_forgotten_connection_gives_way_to_a_new_one)
{
    static const cw_op_t ops[] = {CW_GET, CW_PUT, CW_ADD};
    for (size_t i = 0; i < 3; i++) {
        s_begin (0, "a", s_users[0]);
        s_time (CW_ADD);
        model.last_forgotten = link_connection_id (model.client->links);
        uint64_t took_ms = s_time (ops[i]);
        /* The node may begin the first try of a put for as long as its `until` says. */
        cr_expect_eq (took_ms < 600, ops[i] != CW_PUT, "%" PRIu64 " ms", took_ms);
        s_end ();
    }
}

/*  Behind a balancer, the new connection leads to another node. The first may only be paused. */
Test (dispatcher, no_new_connection_takes_a_leave_or_a_write_without_a_deadline)
{
    for (int leaves = 0; leaves < 2; leaves++) {
        s_begin (0, "a", s_users[0]);
        model.client->mode = CLIENT_LIBRARY;
        model.op = leaves ? "leave" : NULL;
        link_t *link = model.client->links;
        cr_assert (link_connected (link));
        health_check_take_handshake (model.client, link, model.now_ms);
        model.last_forgotten = link_connection_id (link);
        health_check_take_silence (link, model.now_ms);
        const task_t *task = s_start (0, leaves ? CW_GET : CW_PUT);
        s_run (UINT64_MAX);
        cr_expect_eq (task->call.status, leaves ? CW_TIMEOUT : CW_UNKNOWN);
        cr_expect_eq (model.nodes[0].asked, 0);
        model.op = NULL;
        s_time (CW_GET);
        s_end ();
    }
}

Test (dispatcher, the_first_try_of_a_hedged_read_still_counts)
{
    const node_t seconds[] = {
        {.work_ms = 2000}, {.dead = true}, {.frozen = true}, {.acts[1] = REFUSES}};
    for (size_t i = 0; i < 4; i++) {
        s_begin (0, "a b", s_users[0]);
        model.nodes[0].work_ms = 2000;
        model.nodes[1] = seconds[i];
        cr_expect_lt (s_time (CW_GET), 2020);
        cr_expect (model.nodes[0].asked == 1 && model.nodes[1].asked == !seconds[i].dead);
        s_end ();
    }
}

/*  Returns how many of so many puts the first node gets. Each has a second. */
static unsigned s_count_at_first (unsigned puts)
{
    model.nodes[0].asked = 0;
    for (; puts > 0; puts--) {
        uint64_t next_ms = model.now_ms + 1000;
        s_time (CW_PUT);
        s_run (next_ms);
    }
    return model.nodes[0].asked;
}

Test (dispatcher, a_slow_node_is_left_until_it_is_well)
{
    s_begin (0, "a b c", s_users[0]);
    model.nodes[0].work_ms = 200;
    cr_expect_eq (s_count_at_first (10), 4);
    cr_expect_eq (s_count_at_first (42), 2);
    model.nodes[0].work_ms = 0;
    s_count_at_first (20);
    cr_expect_eq (s_count_at_first (30), 30);
    s_end ();
}

Test (dispatcher, among_equally_slow_nodes_a_client_settles)
{
    for (int dead = 0; dead < 2; dead++) {
        s_begin (0, "a b c", s_users[0]);
        for (size_t i = 0; i < NODES; i++)
            model.nodes[i] = (node_t){.work_ms = 400, .dead = dead && i == 2};
        s_count_at_first (30);
        cr_expect_eq (s_count_at_first (100), 100);
        s_end ();
    }
}

Test (dispatcher, a_batch_on_a_slow_line_repeats_nothing)
{
    s_begin (0, "a", s_users[2]);
    model.nodes[0].gap_ms = 100;
    for (size_t i = 0; i < JOBS; i++)
        s_start (i, CW_GET);
    s_run (UINT64_MAX);
    cr_expect (model.nodes[0].asked == JOBS && model.tasks[JOBS - 1].call.status == CW_OK);
    s_end ();
}

/*  Makes the only node refuse until the window is at its minimum, and then serve slowly. */
static void s_begin_crowded (size_t user, dispatch_pace_t pace)
{
    s_begin (0, "a", s_users[user]);
    model.pace = pace;
    model.nodes[0] = (node_t){.acts = {SHEDS, SERVES}, .change_ms = model.now_ms + 100};
    s_start (0, CW_PUT);
    s_run (model.now_ms + 1000);
    model.nodes[0].gap_ms = 100;
    model.nodes[0].asked = 0;
}

Test (dispatcher, a_job_that_yields_never_fails_for_waiting)
{
    s_begin_crowded (1, PACE_YIELDS);
    for (size_t i = 1; i < JOBS; i++)
        s_start (i, CW_PUT);
    s_run (UINT64_MAX);
    for (size_t i = 1; i < JOBS; i++)
        cr_assert_eq (model.tasks[i].call.status, CW_OK);
    cr_expect (model.nodes[0].asked == JOBS - 1 && model.now_ms > 5 * TIMEOUT_MS);
    s_end ();
}

Test (dispatcher, while_all_nodes_are_overloaded_a_refused_job_is_not_sent_again)
{
    s_begin (0, "a b c", s_users[0]);
    for (size_t i = 0; i < NODES; i++)
        model.nodes[i].acts[1] = SHEDS;
    static const unsigned requests[] = {3, 6, 7, 8, 9, 12};
    for (size_t i = 0; i < 6; i++) {
        cr_expect_eq (s_start (i, CW_PUT)->ends, 0);
        s_run (model.now_ms + (i == 4 ? 2500 : 900));
        cr_expect_eq (model.tasks[i].call.status, CW_OVERLOADED);
        cr_expect_eq (model.nodes[0].asked + model.nodes[1].asked + model.nodes[2].asked,
                      requests[i]);
    }
    s_end ();
}

Test (dispatcher, after_a_stop_only_writes_in_flight_are_awaited)
{
    s_begin (0, "a", s_users[1]);
    model.nodes[0].acts[1] = SWALLOWS;
    task_t *get = s_start (0, CW_GET), *put = s_start (1, CW_PUT);
    s_run (model.now_ms + 100);
    dispatcher_stop (model.dispatcher);
    s_run (model.now_ms + 100);
    cr_expect (get->ends == 1 && put->ends == 0);
    s_run (UINT64_MAX);
    cr_expect (put->call.status == CW_UNKNOWN && model.nodes[0].asked == 2);
    s_end ();
}

Test (dispatcher, after_a_stop_a_write_that_waits_for_its_connection_ends_at_once)
{
    s_begin (0, "a", s_users[1]);
    model.nodes[0].dead = true;
    task_t *put = s_start (0, CW_PUT);
    dispatcher_stop (model.dispatcher);
    s_run (model.now_ms + 1);
    cr_expect (put->ends == 1 && put->call.status == CW_NO_NODE);
    s_end ();
}

/*  Runs a get after a pause, and returns the time that it takes to end with this status. */
static uint64_t s_time_get (size_t number, cw_status_t status)
{
    s_run (model.now_ms + 100);
    uint64_t began_ms = model.now_ms;
    const task_t *task = s_start (number, CW_GET);
    s_run (UINT64_MAX);
    cr_assert_eq (task->call.status, status, "get %zu", number);
    return model.now_ms - began_ms;
}

Test (dispatcher, a_frozen_member_delays_no_merging_try)
{
    s_begin (1, "a", s_users[0]);
    model.client->mode = CLIENT_LIBRARY;
    model.discovers = model.may_merge = true;
    for (size_t i = 0; i < 3; i++)
        s_time_get (i, CW_OK);
    model.nodes[0].acts[1] = REFUSES;
    s_time_get (3, CW_OK);
    s_time_get (4, CW_OK);
    cr_assert_eq (model.nodes[1].asked + model.nodes[2].asked, 2);
    model.nodes[1].frozen = model.nodes[2].frozen = true;
    cr_assert_lt (s_time_get (5, CW_UNAVAILABLE), 2 * DISPATCH_HURRIED_MS);
    cr_assert_eq (model.nodes[1].asked + model.nodes[2].asked, 2);
    s_end ();
}
