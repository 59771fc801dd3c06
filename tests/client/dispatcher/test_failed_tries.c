/*  test_failed_tries.c - when one try is given up, and what follows it.
 *
 *  Each test puts one job and its nodes into a situation that a whole run seldom meets, and asks
 *  retry.h, try_queue.h or dispatch.h directly.
 */
#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

#include "client/dispatch/retry.h"
#include "client/dispatch/try_queue.h"
#include "client/routing/cluster_check.h"
#include "client/routing/directory.h"
#include "client/routing/failover.h"
#include "client/routing/greeting.h"
#include "client/routing/health_check.h"
#include "model_nodes.h"

enum { SLOW_MS = TIMEOUT_MS * 2 / 3 };

static cw_client_t *s_client;
static directory_t *s_directory;
static dispatch_t s_job;
static try_queue_t s_queue;

static void s_end (void)
{
    free (s_job.message);
    cw_destroy (&s_client);
    directory_destroy (&s_directory);
}

TestSuite (failed_tries, .fini = s_end);

/*  Begins a try of the job at this link. */
static void s_try (size_t link)
{
    s_job.link = (uint32_t) link;
    s_job.try.id = ++s_client->id;
    s_job.try.began_ms = model.now_ms;
    s_job.try.until_ms = model.now_ms + TIMEOUT_MS;
    s_job.try.limits = try_limits_of (TIMEOUT_MS, TRY_READ, 0, 0);
    try_queue_open (&s_queue, &s_client->links[link], clock_now_us ());
}

/*  Makes a library's client with connected links, and a read whose try is at the first one. */
static void s_begin (const char *endpoints)
{
    s_end ();
    memset (&model, 0, sizeof model);
    model.now_ms = 1000;
    s_client = cw_new (endpoints, TIMEOUT_MS);
    s_client->id = 0;
    for (size_t i = 0; i < s_client->given; i++)
        cr_assert (link_connected (&s_client->links[i]));
    s_job = (dispatch_t){.timeout_ms = TIMEOUT_MS};
    dispatch_begin (&s_job, s_client, s_client->given, false, model.now_ms);
    s_try (0);
}

static void s_begin_service (const char *endpoints)
{
    s_begin (endpoints);
    directory_lend (s_directory = directory_new (), s_client);
}

/*  Adds a learned member that has no connection, and returns its link. */
static size_t s_add_member (bool ready)
{
    char endpoint[32];
    snprintf (endpoint, sizeof endpoint, "tcp://c:%zu", s_client->count);
    size_t link = call_add_link (s_client, endpoint, NULL);
    s_client->links[link].member = (link_member_t){.listed = true, .ready = ready};
    s_job.members_end = (uint32_t) s_client->count;
    return link;
}

static void s_freeze (size_t link)
{
    health_check_take_silence (&s_client->links[link], model.now_ms);
}

static node_state_t s_state (size_t link)
{
    return link_state (&s_client->links[link], model.now_ms);
}

/* ---- the ends of a try ---- */

static retry_step_t s_refuse_for (cw_status_t status, reason_t reason)
{
    dispatch_refuse (&s_job, status, reason, "");
    return retry_after_refusal (&s_job, s_client, model.now_ms);
}

static retry_step_t s_refuse (cw_status_t status)
{
    return s_refuse_for (status, REASON_NONE);
}

static retry_step_t s_tell_absence (void)
{
    dispatch_refuse (&s_job, CW_UNAVAILABLE, REASON_NONE, "");
    s_job.absence.level = ABSENCE_UNREAD;
    s_job.got_absence = true;
    return retry_after_refusal (&s_job, s_client, model.now_ms);
}

static retry_step_t s_time_out (void)
{
    return retry_after_flying_timeout (&s_job, s_client, model.now_ms);
}

static retry_step_t s_break (void)
{
    return retry_after_break (&s_job, s_client, model.now_ms);
}

static retry_step_t s_time_out_held (void)
{
    return retry_after_held_timeout (&s_job, s_client, model.now_ms);
}

static retry_step_t s_fail_to_connect (void)
{
    return retry_after_no_connection (&s_job, s_client, model.now_ms);
}

static uint64_t s_held_expiry_ms (void)
{
    return try_queue_held_expiry_ms (&s_queue, &s_job, s_client, model.now_ms);
}

static uint64_t s_flying_expiry_ms (void)
{
    return try_queue_flying_expiry_ms (&s_queue, &s_job, s_client, model.now_ms);
}

static bool s_spills (void)
{
    return dispatch_choice (&s_job, 0).spills;
}

/* ---- the request ---- */

static data_request_t s_prepared;

static request_t *s_make (cw_op_t op)
{
    static const uint8_t put_id[CW_PUT_ID_BYTES] = {1};
    cw_call_t call = {.op = op, .key = {"k", 1}, .options.put_id = op == CW_PUT ? put_id : NULL};
    data_request_init (&s_prepared, &call);
    return &s_prepared.call.request;
}

Test (failed_tries, a_write_begins_in_doubt_if_its_caller_or_an_earlier_call_says_so)
{
    s_begin ("a");
    for (int i = 0; i < 4; i++) {
        request_t *request = s_make (CW_PUT);
        if (i == 1)
            GIVE (request, request, again, true);
        if (i == 0 || i == 2)
            GIVE (request, request, if_unchanged, bytes_text ("tag"));
        dispatch_begin (&s_job, s_client, 1, false, model.now_ms);
        dispatch_prepare (&s_job, s_client, &s_prepared);
        cr_expect_eq (s_job.in_doubt, i == 1 || i == 2, "case %d", i);
        s_job.status = CW_UNKNOWN;
        dispatch_conclude (&s_job, s_client, (char[CALL_MESSAGE_CHARS]){0});
    }
}

Test (failed_tries, the_fields_of_a_request_decide_its_kind_and_class)
{
    const try_kind_t kinds[] = {TRY_ONCE, TRY_ONCE, TRY_READ, TRY_READ, TRY_PLAIN};
    const unsigned classes[] = {OUTLIER_WIDE, 0, OUTLIER_WIDE, OUTLIER_WIDE, OUTLIER_WRITE};
    for (int i = 0; i < 5; i++) {
        s_begin ("a");
        request_t *request = s_make (CW_GET);
        switch (i) {
        case 0: GIVE (request, request, decided, true); break;
        case 1: GIVE (request, request, holder, 1); break;
        case 2: GIVE (request, request, quorum, bytes_text ("each")); break;
        case 3: cw_set_quorum (s_client, CW_QUORUM_EACH); break;
        case 4: GIVE (request, request, op, bytes_text ("restore")); break;
        }
        dispatch_prepare (&s_job, s_client, &s_prepared);
        cr_expect (s_job.request.kind == kinds[i] && s_job.request.class == classes[i], "case %d",
                   i);
        cr_expect (s_job.request.strict == (i == 0) && s_job.request.plain == (i == 4), "case %d",
                   i);
    }
}

Test (failed_tries, a_job_for_one_node_is_not_hedged)
{
    for (int for_one_node = 0; for_one_node < 2; for_one_node++) {
        s_begin ("a b");
        s_job.for_one_node = for_one_node;
        s_make (CW_GET);
        const request_t *request = dispatch_prepare (&s_job, s_client, &s_prepared);
        dispatch_choose (&s_job, s_client, request, false, 2, 2, model.now_ms);
        cr_expect_eq (try_queue_hedge_ms (&s_job, s_client) == UINT64_MAX, for_one_node);
    }
}

Test (failed_tries, a_quiet_member_must_answer_a_greeting_unless_it_stands_in)
{
    for (int stands_in = 0; stands_in < 2; stands_in++) {
        s_begin ("a");
        size_t member = s_add_member (true);
        cr_assert (link_open (&s_client->links[member]) == 0 &&
                   link_connected (&s_client->links[member]));
        s_refuse_for (CW_UNAVAILABLE, stands_in ? REASON_ASK_ANOTHER : REASON_NONE);
        s_try (member);
        buffer_t buffer;
        buffer_init (&buffer, 1024);
        cr_expect_eq (dispatch_encode (&s_job, s_client, s_make (CW_GET), 0, model.now_ms,
                                       s_job.deadline_ms, &buffer),
                      stands_in);
        buffer_clear (&buffer);
    }
}

/* ---- a pass ---- */

Test (failed_tries, only_a_service_skips_unresponsive_nodes_and_not_if_all_are)
{
    s_begin ("a b");
    s_freeze (1);
    cr_expect_eq (s_refuse (CW_UNAVAILABLE), RETRY_NOW);
    s_begin_service ("a b");
    s_freeze (1);
    cr_expect_eq (s_refuse (CW_UNAVAILABLE), RETRY_NEVER);
    s_begin_service ("a b");
    s_freeze (0);
    s_freeze (1);
    cr_expect_eq (s_time_out (), RETRY_NOW);
    cr_expect_eq (s_job.pass.asked, 1);
}

Test (failed_tries, silence_of_most_nodes_means_a_lost_majority_unless_a_refusal_has_come)
{
    for (int i = 0; i < 3; i++) {
        s_begin_service ("a b c");
        s_freeze (2);
        if (i > 0)
            s_freeze (1);
        if (i == 2)
            s_refuse (CW_OVERLOADED);
        s_time_out ();
        cr_expect_eq (s_job.lacked_time, i != 1, "case %d", i);
    }
}

static void s_take_refusal (cw_status_t status, const char *reason)
{
    error_reply_t refusal = {0};
    GIVE (error_reply, &refusal, status, bytes_text (cw_status_name (status)));
    GIVE (error_reply, &refusal, reason, bytes_text (reason));
    buffer_t frame;
    buffer_init (&frame, SIZE_MAX);
    cr_assert_eq (codec_encode (&error_reply_schema, &refusal, &frame), 0);
    dispatch_take_reply (&s_job, s_client, status, &(write_reply_t){0}, buffer_view (&frame), "");
    buffer_clear (&frame);
}

Test (failed_tries, a_node_that_has_left_does_not_make_busy_nodes_a_lost_majority)
{
    for (int i = 0; i < 3; i++) {
        s_begin_service ("a b c");
        if (i > 0)
            s_take_refusal (CW_OVERLOADED, "");
        s_take_refusal (CW_UNAVAILABLE, i < 2 ? "ask_another" : "");
        cr_expect_eq (s_job.lacked_time, i == 1, "case %d", i);
    }
}

Test (failed_tries, without_a_majority_a_strict_request_gets_no_second_pass_unless_in_doubt)
{
    for (int i = 0; i < 3; i++) {
        s_begin_service ("a b c");
        s_freeze (1);
        s_freeze (2);
        s_job.request.strict = i > 0;
        s_job.in_doubt = i == 2;
        model.now_ms += SLOW_MS;
        cr_expect_eq (s_refuse (CW_UNAVAILABLE), i == 1 ? RETRY_NEVER : RETRY_NOW, "case %d", i);
    }
}

Test (failed_tries, a_slow_failure_counts_only_at_a_given_node)
{
    for (size_t link = 0; link < 2; link++) {
        s_begin ("a");
        s_add_member (true);
        s_job.request.prefers_first_owner = true;
        s_try (link);
        model.now_ms += SLOW_MS;
        s_time_out ();
        s_refuse (CW_UNAVAILABLE);
        cr_expect_eq (s_job.slow_refusals, link == 0 ? 2 : 0);
        cr_expect_eq (s_job.refusals, 0);
    }
}

Test (failed_tries, a_pass_over_64_nodes_ends_with_the_last)
{
    char endpoints[2 * 64 + 1] = "";
    for (size_t i = 0; i < sizeof endpoints - 1; i++)
        endpoints[i] = i % 2 ? ' ' : 'a';
    s_begin (endpoints);
    s_job.persists = true;
    for (size_t i = 0; i < 64; i++) {
        s_try (i);
        cr_assert_eq (s_break (), i < 63 ? RETRY_NOW : RETRY_AFTER_PAUSE);
    }
    cr_expect_eq (s_job.pass.asked, 0);
}

Test (failed_tries, after_many_tries_a_job_pauses_and_keeps_its_place_in_the_pass)
{
    s_begin ("a b");
    s_job.persists = true;
    s_job.tries = 100;
    cr_expect_eq (s_break (), RETRY_AFTER_PAUSE);
    cr_expect_eq (s_job.pass.asked, 1);
}

Test (failed_tries, a_job_that_persists_ends_only_for_a_lasting_refusal)
{
    const cw_status_t statuses[] = {CW_UNAVAILABLE, CW_INTERNAL, CW_FORBIDDEN};
    for (size_t i = 0; i < 3; i++) {
        s_begin ("a");
        s_job.persists = true;
        cr_expect_eq (s_refuse (statuses[i]), i == 0 ? RETRY_AFTER_PAUSE : RETRY_NEVER);
    }
}

Test (failed_tries, a_write_in_doubt_returns_only_to_a_node_that_responds)
{
    for (int frozen = 0; frozen < 2; frozen++) {
        s_begin ("a b");
        s_job.request.write = true;
        if (frozen)
            s_freeze (0);
        cr_expect_eq (s_break (), RETRY_NOW);
        cr_expect (s_job.in_doubt && s_job.try.repeats_at_node == !frozen);
    }
}

Test (failed_tries, a_small_write_that_has_expired_at_a_busy_node_raises_its_mean)
{
    for (int i = 0; i < 3; i++) {
        s_begin ("a");
        s_job.request.kind = i == 2 ? TRY_LARGE : TRY_PLAIN;
        s_job.try.kept_until_ms = model.now_ms + 500;
        model.now_ms += 600;
        s_refuse (i == 1 ? CW_UNAVAILABLE : CW_OVERLOADED);
        cr_expect_eq (s_client->links[0].health.outlier.mean_ms[0], i == 0 ? 600 : 0);
        cr_expect (s_job.refusals == 0 && s_job.slow_refusals == 1);
    }
}

/* ---- learned members ---- */

Test (failed_tries, a_refused_job_spills_to_each_member_once_and_to_two_at_most)
{
    for (size_t members = 1; members <= 3; members += 2) {
        s_begin ("a");
        for (size_t i = 0; i < members; i++)
            s_add_member (true);
        size_t link = 0;
        while (s_refuse (CW_UNAVAILABLE) == RETRY_NOW) {
            cr_assert (s_spills ());
            s_try (++link);
        }
        cr_expect_eq (link, members == 1 ? 1 : 2);
    }
}

Test (failed_tries, any_member_stands_in_while_all_given_nodes_stop)
{
    s_begin ("a");
    s_job.may_merge = true;
    for (size_t i = 0; i < 3; i++)
        s_add_member (true);
    for (size_t link = 1; link <= 3; link++) {
        cr_assert_eq (s_refuse_for (CW_UNAVAILABLE, REASON_ASK_ANOTHER), RETRY_NOW);
        s_try (link);
        cr_expect_eq (s_job.pass.spill.until_ms, model.now_ms + FAILOVER_CONNECT_MS);
        s_queue.connection_id = 1; /* It needs no greeting then, so the try has its whole time. */
        cr_expect_eq (s_held_expiry_ms (), model.now_ms + TIMEOUT_MS);
        model.now_ms += 10;
    }
    cr_expect_eq (s_refuse_for (CW_UNAVAILABLE, REASON_ASK_ANOTHER), RETRY_NEVER);
}

Test (failed_tries, the_wait_for_a_member_is_brief_only_after_unavailable_with_a_way_out)
{
    for (int i = 0; i < 5; i++) {
        s_begin ("a");
        size_t member = s_add_member (false);
        s_job.may_merge = i == 1 || i == 3;
        s_job.request.is_turn_step = i == 2;
        if (i == 3)
            cr_assert_eq (s_time_out (), RETRY_NOW);
        else
            cr_assert_eq (s_refuse_for (CW_UNAVAILABLE, i == 4 ? REASON_ASK_ANOTHER : REASON_NONE),
                          RETRY_NOW);
        s_try (member);
        cr_expect_eq (s_held_expiry_ms () - model.now_ms,
                      i == 1 || i == 2 ? DISPATCH_HURRIED_MS : FAILOVER_CONNECT_MS, "case %d", i);
    }
}

Test (failed_tries, no_member_stands_in_for_one_of_two_given_nodes)
{
    s_begin ("a b");
    size_t member = s_add_member (true);
    s_refuse (CW_UNAVAILABLE);
    s_try (1);
    cr_assert_eq (s_refuse_for (CW_UNAVAILABLE, REASON_ASK_ANOTHER), RETRY_NOW);
    s_try (member);
    s_queue.connection_id = 1;
    cr_expect_eq (s_held_expiry_ms (), model.now_ms + FAILOVER_CONNECT_MS);
}

Test (failed_tries, a_member_uses_up_a_try_only_if_it_was_ready_and_gets_no_repeat)
{
    s_begin ("a");
    size_t member = s_add_member (false);
    s_refuse (CW_UNAVAILABLE);
    s_try (member);
    cr_expect_eq (s_fail_to_connect (), RETRY_NOW);
    cr_expect (s_job.pass.spill.count == 0 && s_job.pass.asked == 1 && s_state (member) == NODE_UP);
    s_client->links[member].member.ready = true;
    s_job.request.write = true;
    cr_expect_eq (s_break (), RETRY_NOW);
    cr_expect_eq (s_job.pass.spill.count, 0);
    cr_expect_eq (s_fail_to_connect (), RETRY_NEVER);
    cr_expect_eq (s_job.pass.spill.count, 1);
}

Test (failed_tries, a_try_leaves_a_member_that_is_not_ready_if_it_fails_or_another_can_serve)
{
    for (int frozen = 0; frozen < 2; frozen++) {
        s_begin ("a");
        s_try (s_add_member (false));
        s_job.pass.asked = frozen ? 1 : 0;
        if (frozen)
            s_freeze (1);
        cr_expect_eq (s_held_expiry_ms (), 0);
    }
}

/* ---- an absence ---- */

Test (failed_tries, after_an_absence_each_healthy_node_is_asked_once)
{
    s_begin ("a b");
    cr_expect_eq (s_tell_absence (), RETRY_NOW);
    cr_expect_eq (s_state (0), NODE_UP);
    s_try (1);
    cr_expect_eq (s_break (), RETRY_NEVER);
    s_begin ("a b");
    s_freeze (1);
    cr_expect_eq (s_tell_absence (), RETRY_NEVER);
}

Test (failed_tries, an_absence_does_not_excuse_the_next_node)
{
    s_begin ("a b");
    cr_expect_eq (s_tell_absence (), RETRY_NOW);
    model.nodes[1].denies = true;
    s_try (1);
    s_fail_to_connect ();
    cr_expect_eq (s_job.reason, REASON_UNKNOWN_TOKEN);
    cr_expect_neq (s_state (1), NODE_UP);
}

Test (failed_tries, after_an_absence_the_write_keeps_most_of_the_time)
{
    for (int i = 0; i < 3; i++) {
        s_begin ("a b");
        model.now_ms += i < 2 ? TIMEOUT_MS / 3 : 0;
        s_job.timeout_ms = i == 1 ? 0 : TIMEOUT_MS; /* A batch has no such limit. */
        s_job.tries = i == 2 ? 100 : 0;
        cr_expect_eq (s_tell_absence (), i == 1 ? RETRY_NOW : RETRY_NEVER, "case %d", i);
    }
}

Test (failed_tries, after_an_absence_a_member_gets_a_brief_wait)
{
    for (int at_owner = 0; at_owner < 2; at_owner++) {
        s_begin ("a");
        size_t member = s_add_member (true);
        node_health_observe (&s_client->links[0].health, SEEN_STALL, model.now_ms);
        cr_assert_eq (s_tell_absence (), RETRY_NOW);
        cr_expect_eq (s_job.pass.spill.until_ms, model.now_ms + DISPATCH_HURRIED_MS);
        s_try (member);
        s_job.try.at_owner = at_owner;
        cr_expect_eq (s_tell_absence (), RETRY_NEVER);
        cr_expect_eq (s_job.pass.spill.count, !at_owner);
    }
}

/* ---- owners ---- */

Test (failed_tries, a_failure_at_an_owner_uses_up_no_try_at_a_given_node)
{
    for (int i = 0; i < 3; i++) {
        s_begin ("a");
        s_add_member (true);
        s_try (i == 0 ? 1 : 0);
        s_job.members_end = 0;
        s_job.try.at_owner = true;
        s_job.request.prefers_first_owner = i != 1;
        cr_expect_eq (s_refuse (CW_UNAVAILABLE), i == 2 ? RETRY_NEVER : RETRY_NOW, "case %d", i);
        cr_expect (s_job.pass.asked == (i == 2) && s_job.refusals == (i == 2) &&
                   s_job.avoids_owners);
    }
}

Test (failed_tries, an_owner_that_has_timed_out_must_answer_a_new_greeting)
{
    s_begin ("a");
    link_t *link = s_client->links;
    link_edit_connection (link)->greeting.answered = true;
    s_job.try.at_owner = true;
    s_time_out ();
    cr_expect (!greeting_is_answered (link));
}

Test (failed_tries, an_owner_without_a_connection_gets_a_short_wait_and_is_then_unresponsive)
{
    s_begin ("a");
    s_try (s_add_member (false));
    s_job.try.at_owner = true;
    cr_expect_eq (s_held_expiry_ms (), model.now_ms + 100);
    cr_expect_eq (s_fail_to_connect (), RETRY_NOW);
    cr_expect_eq (s_state (1), NODE_UNRESPONSIVE);
    cr_expect (s_job.status == CW_NO_NODE && !s_job.avoids_owners);
}

Test (failed_tries, a_read_at_a_quiet_owner_is_hedged_sooner)
{
    s_begin ("a b");
    s_job.try.watch = WATCH_HEDGE;
    cr_expect_eq (try_queue_hedge_ms (&s_job, s_client), model.now_ms + TRY_SILENT_MS);
    s_job.try.at_owner = true;
    cr_expect_eq (try_queue_hedge_ms (&s_job, s_client), model.now_ms + TRY_SILENT_MS / 2);
}

/* ---- a try that is not sent ---- */

Test (failed_tries, a_refused_token_ends_a_job_unless_it_spills)
{
    s_begin ("a");
    model.nodes[0].denies = true;
    cr_expect_eq (s_fail_to_connect (), RETRY_NEVER);
    cr_expect (s_job.status == CW_FORBIDDEN && s_job.reason == REASON_UNKNOWN_TOKEN);
    s_begin ("a");
    size_t member = s_add_member (true);
    cr_assert_eq (link_open (&s_client->links[member]), 0);
    model.nodes[2].denies = true;
    s_refuse (CW_UNAVAILABLE);
    s_try (member);
    cr_expect_eq (s_fail_to_connect (), RETRY_NEVER);
    cr_expect_eq (s_job.status, CW_UNAVAILABLE);
}

Test (failed_tries, a_stranger_ends_a_job_only_if_the_client_expects_a_cluster)
{
    for (int expects = 0; expects < 2; expects++) {
        s_begin ("a");
        s_client->links[0].host_cluster = 1;
        cluster_check_expect (s_client, bytes_text (expects ? "ours" : ""));
        greeting_note_cluster (s_client->links, bytes_text ("theirs"));
        cr_expect_eq (s_time_out_held (), expects ? RETRY_NEVER : RETRY_NOW);
        cr_expect (s_job.status == CW_NO_NODE && strstr (s_job.message, "another cluster"));
    }
}

Test (failed_tries, a_node_of_no_cluster_counts_as_unavailable_but_hides_no_reply)
{
    for (int i = 0; i < 3; i++) {
        s_begin ("a");
        link_t *link = s_client->links;
        link->host_cluster = 1;
        link_edit_connection (link)->named = (link_named_t){.membership = LINK_IN_NO_CLUSTER};
        s_job.status = i == 1 ? CW_OVERLOADED : CW_NO_NODE;
        s_job.skips_cluster_check = i == 2;
        s_time_out_held ();
        cr_expect_eq (s_job.status, i == 0 ? CW_UNAVAILABLE : i == 1 ? CW_OVERLOADED : CW_TIMEOUT);
        cr_expect_eq (s_job.reason, i == 0 ? REASON_ASK_ANOTHER : REASON_NONE);
    }
}

Test (failed_tries, a_node_is_not_ejected_while_the_first_cluster_check_holds_its_try)
{
    for (int named = 0; named < 2; named++) {
        s_begin_service ("a b");
        greeting_note_cluster (s_client->links, bytes_text (named ? "ours" : ""));
        s_time_out_held ();
        cr_expect_eq (s_state (0), named ? NODE_BACKING_OFF : NODE_EJECTED);
        cr_expect_eq (s_job.status, named ? CW_NO_NODE : CW_TIMEOUT);
    }
}

Test (failed_tries, a_connection_to_a_member_does_not_count_as_reaching_a_node)
{
    s_begin ("a");
    s_try (s_add_member (true));
    s_time_out_held ();
    cr_expect_eq (s_job.status, CW_NO_NODE);
}

/* ---- the times of a try ---- */

Test (failed_tries, an_unverified_link_is_left_sooner_if_another_is_given)
{
    for (int others = 0; others < 2; others++) {
        s_begin (others ? "a b" : "a");
        s_queue.unverified = true;
        cr_expect_eq (s_held_expiry_ms () - model.now_ms, others ? 100 : s_job.try.limits.stuck_ms);
    }
}

Test (failed_tries, a_probed_try_is_stuck_only_if_its_node_answers_others_and_pings)
{
    s_begin ("a");
    s_job.try.watch = WATCH_PROBE;
    cr_expect_eq (s_flying_expiry_ms (), model.now_ms + TIMEOUT_MS);
    s_client->links[0].watch.answered_id = s_job.try.id + 1;
    cr_expect_eq (s_flying_expiry_ms (), model.now_ms + s_job.try.limits.stuck_ms);
    s_freeze (0);
    cr_expect_eq (s_flying_expiry_ms (), model.now_ms + TIMEOUT_MS);
}

Test (failed_tries, only_a_service_watches_a_job_for_one_node)
{
    for (int service = 0; service < 2; service++) {
        (service ? s_begin_service : s_begin) ("a b");
        s_job.for_one_node = true;
        s_job.state = DISPATCH_FLYING;
        TAILQ_INSERT_TAIL (&s_queue.flying, &s_job, queue);
        model.now_ms += TRY_SILENT_MS / 2;
        try_queue_watch (&s_queue, 1, s_client, model.now_ms, &(uint64_t){0});
        cr_expect_eq (s_client->links[0].queries[QUERY_PING].pending, service);
        s_freeze (0);
        s_client->links[1].watch.answered_id = s_client->id + 1;
        cr_expect_eq (s_flying_expiry_ms (), service ? 0 : s_job.try.until_ms);
    }
}
