/*  test_client.c - libcartwheel against a node that is silent, late, broken or lying. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/cartwheel.h"
#include "client/transport/link.h"
#include "messages/memory.h"
#include "quiet_clock.h"
#include "server.h"
#include "tests/loopback.h"

constexpr uint64_t TIMEOUT_MS = 400;
/*  For calls that are expected to be answered: long, so that a slow machine does not fail them. */
constexpr uint64_t PATIENCE_MS = 20'000;
/*  Half of the time of a call whose first try gets no answer, and whose second one does. */
constexpr uint64_t ANSWER_MS = 1'500;

static const uint8_t s_put_id[CW_PUT_ID_BYTES] = "0123456789abcde";

static bool s_is (cw_bytes_t run, const char *text)
{
    return run.size == strlen (text) && !memcmp (run.data, text, run.size);
}

static cw_status_t s_get (cw_client_t *client, cw_result_t *result)
{
    return cw_get (client, "key", 3, NULL, result);
}

static cw_status_t s_put (cw_client_t *client, cw_result_t *result)
{
    return cw_put (client, "key", 3, "value", 5, NULL, result);
}

/*  A client that is already connected, so that the short time-out is for its requests alone. */
static cw_client_t *s_connected (const server_t *server, int timeout_ms)
{
    cw_client_t *client = cw_new (server->endpoint, timeout_ms);
    cw_result_t result = {0};
    cw_options_t options = {.timeout_ms = PATIENCE_MS};
    cr_assert_eq (cw_get (client, "key", 3, &options, &result), CW_OK);
    cw_result_clear (&result);
    return client;
}

/* ---- requests and replies ---- */

Test (client, refuses_what_is_no_list_of_endpoints)
{
    cr_expect_null (cw_new ("", 1000));
    cr_expect_null (cw_new (NULL, 1000));
    cr_expect_null (cw_new ("  ", 1000));
    cr_expect_null (cw_new ("http://127.0.0.1:7101", 1000));
    cr_expect_null (cw_new ("tcp://127.0.0.1:7101 127.0.0.1:port", 1000));
    cr_expect_null (cw_new ("tcp://127.0.0.1:7101", 0));
    cr_expect_null (cw_new ("tcp://127.0.0.1:7101", -1));
    cw_client_t *client = cw_new (" tcp://127.0.0.1:7101  127.0.0.1:7201,localhost ", 1000);
    cr_assert_not_null (client);
    cr_expect_str_eq (cw_error (client), "");
    cw_destroy (&client);
    cr_expect_null (client);
    cw_destroy (&client);
}

Test (client, names_each_status)
{
    cr_expect_str_eq (cw_status_name (CW_OK), "ok");
    cr_expect_str_eq (cw_status_name (CW_TOO_MANY_SIBLINGS), "too_many_siblings");
    cr_expect_str_eq (cw_status_name (CW_INTERNAL), "internal");
    cr_expect_str_eq (cw_status_name (CW_NO_NODE), "no_node");
}

Test (client, get_answers_every_sibling_and_the_context)
{
    server_t *server = server_new (STEPS (STEP_SIBLINGS, STEP_NOT_FOUND));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    cr_assert_eq (s_get (client, &result), CW_OK);
    cr_assert_eq (result.count, 3);
    cr_expect (s_is (result.values[0], "v1"));
    cr_expect_eq (result.values[1].size, 0);
    cr_expect (result.values[2].size == 2 && !memcmp (result.values[2].data, "\0\xff", 2));
    cr_expect (s_is (result.context, "context of a get"));
    cr_expect_str_eq (cw_error (client), "");

    cr_assert_eq (s_get (client, &result), CW_NOT_FOUND);
    cr_expect_eq (result.count, 0);
    cr_expect (s_is (result.context, "context of a get"));
    cw_result_clear (&result);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, sends_each_option_as_the_contract_names_it)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_OK, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    cw_options_t get = {.r = 2, .strict = true, .explain = true, .floor = {"floor", 5}};
    cw_options_t put = {.w = 3, .context = {"ctx", 3}, .put_id = s_put_id, .timeout_ms = 5000};
    cr_assert_eq (cw_get (client, "a\0b", 3, &get, &result), CW_OK);
    cr_assert_eq (cw_put (client, "key", 3, "", 0, &put, &result), CW_OK);
    cr_expect_eq (result.acks, 2);
    cr_expect (s_is (result.context, "context of a put"));
    cr_assert_eq (cw_delete (client, "key", 3, NULL, NULL), CW_OK);
    server_stop (server);

    cr_assert_eq (server->count, 3);
    const request_t *sent = &server->requests[0];
    cr_expect (bytes_equal (sent->op, bytes_text ("get")));
    cr_expect (bytes_equal (sent->key, bytes_view ("a\0b", 3)));
    cr_expect (HAS (request, sent, r) && sent->r == 2 && sent->strict && sent->explain);
    cr_expect (bytes_equal (sent->floor, bytes_text ("floor")));
    cr_expect (!HAS (request, sent, w) && !HAS (request, sent, put_id));
    cr_expect (HAS (request, sent, timeout) && sent->timeout <= LIMIT_TIMEOUT_MS);
    sent = &server->requests[1];
    cr_expect (bytes_equal (sent->op, bytes_text ("put")));
    cr_expect (HAS (request, sent, value) && sent->value.size == 0);
    cr_expect (bytes_equal (sent->context, bytes_text ("ctx")));
    cr_expect (bytes_equal (sent->put_id, bytes_view (s_put_id, CW_PUT_ID_BYTES)));
    cr_expect (sent->w == 3 && !HAS (request, sent, strict));
    cr_expect (sent->timeout > 1000 && sent->timeout < 5000);
    sent = &server->requests[2];
    cr_expect (bytes_equal (sent->op, bytes_text ("delete")));
    cr_expect (HAS (request, sent, context) && sent->context.size == 0);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&server);
}

/*  Programs of release 0.3.0 bring these structs along. */
#if UINTPTR_MAX == UINT64_MAX
static_assert (sizeof (cw_options_t) == 56 && sizeof (cw_result_t) == 56 &&
                   sizeof (cw_call_t) == 160 && sizeof (cw_traffic_t) == 56 &&
                   sizeof (cw_page_t) == 48 && sizeof (cw_reply_t) == 16 &&
                   sizeof (cw_certificate_t) == 64 && sizeof (cw_candidate_t) == 24 &&
                   sizeof (cw_plan_t) == 48,
               "they may not grow: what is new has a struct that begins with its size");
#endif

Test (client, a_put_says_more_with_a_struct_that_can_grow)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_OK, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    const cw_put_options_t with = {.size = sizeof with, .ttl = 1800};
    const cw_put_options_t older = {.size = sizeof older.size, .ttl = 1800};
    const cw_put_options_t wrong = {.size = sizeof wrong, .ttl = LIMIT_TTL_S + 1};
    cr_assert_eq (cw_put_with (client, "key", 3, "x", 1, NULL, &with, NULL), CW_OK);
    cr_assert_eq (cw_put_with (client, "key", 3, "x", 1, NULL, &older, NULL), CW_OK);
    cr_assert_eq (cw_put_with (client, "key", 3, "x", 1, NULL, NULL, NULL), CW_OK);
    cr_assert_eq (cw_put_with (client, "key", 3, "x", 1, NULL, &wrong, NULL), CW_BAD_REQUEST);
    server_stop (server);
    cr_assert_eq (server->count, 3);
    cr_expect (HAS (request, &server->requests[0], ttl) && server->requests[0].ttl == 1800);
    cr_expect (!HAS (request, &server->requests[1], ttl), "the caller's struct ends before it");
    cr_expect (!HAS (request, &server->requests[2], ttl));
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, a_result_may_feed_the_next_request)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    cr_assert_eq (s_get (client, &result), CW_OK);
    cw_options_t options = {.context = result.context};
    cr_assert_eq (
        cw_put (client, "key", 3, result.values[0].data, result.values[0].size, &options, &result),
        CW_OK);
    options.context = result.context;
    cr_assert_eq (cw_put (client, "key", 3, "x", 1, &options, &result), CW_OK);
    server_stop (server);
    cr_expect (bytes_equal (server->requests[1].context, bytes_text ("context of a get")));
    cr_expect (bytes_equal (server->requests[1].value, bytes_text ("v1")));
    cr_expect (bytes_equal (server->requests[2].context, bytes_text ("context of a put")));
    /* Each of them has an id of its own for its retries. */
    cr_expect (!bytes_equal (server->requests[1].put_id, server->requests[2].put_id));
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, pages_through_keys)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_page_t page = {0};
    cr_assert_eq (cw_keys (client, 7, (cw_bytes_t){0}, 2, &page), CW_OK);
    cr_assert_eq (page.count, 2);
    cr_expect (s_is (page.keys[0], "k1"));
    cr_expect (page.keys[1].size == 2 && page.next.size == 2);
    cr_assert_eq (cw_keys (client, 7, page.next, 0, &page), CW_OK);
    cr_expect_eq (page.count, 0);
    cr_expect_eq (page.next.size, 0);
    server_stop (server);
    cr_expect (server->requests[0].partition == 7 && server->requests[0].limit == 2);
    cr_expect (bytes_equal (server->requests[1].after, bytes_view ("k\0", 2)));
    cw_page_clear (&page);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, hands_other_replies_over_whole)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_reply_t reply = {0};
    error_reply_t head;
    cr_assert_eq (cw_ping (client, &reply), CW_OK);
    cr_assert_eq (
        codec_decode (&error_reply_schema, bytes_view (reply.data, reply.size), &head, NULL), 0);
    cr_expect (bytes_equal (head.status, bytes_text ("ok")));
    codec_clear (&error_reply_schema, &head);
    cr_expect_eq (cw_status (client, &reply), CW_OK);
    cr_expect_eq (cw_ring (client, &reply), CW_OK);
    cr_expect_eq (cw_stats (client, &reply), CW_OK);
    cr_expect_eq (cw_inspect (client, "key", 3, &reply), CW_OK);
    cr_expect_eq (cw_inspect (client, "", 0, &reply), CW_BAD_REQUEST);
    cr_expect_null (reply.data);
    server_stop (server);
    const char *const ops[] = {"ping", "status", "ring", "stats", "inspect"};
    cr_assert_eq (server->count, 5);
    for (size_t i = 0; i < 5; i++)
        cr_expect (bytes_equal (server->requests[i].op, bytes_text (ops[i])));
    cw_reply_clear (&reply);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, asks_for_a_plan_of_nodes_and_names)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_reply_t reply = {0};
    char long_name[LIMIT_NAME_BYTES + 2] = "";
    memset (long_name, 'x', LIMIT_NAME_BYTES + 1);
    const cw_candidate_t nodes[] = {{.name = "d", .zone = "east", .weight = 2}, {.name = "e"}};
    const char *const names[] = {"a", "b", "", long_name};
    cw_plan_t plan = {
        .join = nodes, .join_count = 2, .leave = names, .leave_count = 2, .lose = names};
    cr_expect_eq (cw_plan (client, &plan, &reply), CW_OK);
    cr_expect_not_null (reply.data);
    cr_expect_eq (cw_plan (client, &(cw_plan_t){0}, &reply), CW_OK);
    cr_expect_eq (cw_plan (client, &(cw_plan_t){.lose = names, .lose_count = 3}, &reply),
                  CW_BAD_REQUEST);
    cr_expect_null (reply.data);
    cr_expect_eq (cw_plan (client, &(cw_plan_t){.leave = names + 3, .leave_count = 1}, &reply),
                  CW_BAD_REQUEST);
    const cw_candidate_t far = {.name = "f", .zone = long_name};
    cr_expect_eq (cw_plan (client, &(cw_plan_t){.join = &far, .join_count = 1}, &reply),
                  CW_BAD_REQUEST);
    plan.join_count = LIMIT_CANDIDATES_COUNT + 1;
    cr_expect_eq (cw_plan (client, &plan, &reply), CW_BAD_REQUEST);
    server_stop (server);
    cr_assert_eq (server->count, 2);
    const request_t *request = &server->requests[0];
    cr_expect (bytes_equal (request->op, bytes_text ("plan")));
    cr_assert_eq (request->admin.join.count, 2);
    cr_expect (bytes_equal (request->admin.join.items[0].zone, bytes_text ("east")));
    cr_expect_eq (request->admin.join.items[0].weight, 2);
    cr_expect (!HAS (candidate, &request->admin.join.items[1], zone));
    cr_expect (!HAS (candidate, &request->admin.join.items[1], weight));
    cr_assert_eq (request->admin.leave.count, 2);
    cr_expect (bytes_equal (request->admin.leave.items[1].name, bytes_text ("b")));
    cr_expect_eq (request->admin.lose.count, 0);
    cw_reply_clear (&reply);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, refuses_sizes_that_no_node_takes_without_asking)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    char *large = memory_new (LIMIT_VALUE_BYTES + 1, 1);
    cr_expect_eq (cw_get (client, "", 0, NULL, &result), CW_BAD_REQUEST);
    cr_expect_neq (cw_error (client)[0], 0);
    cr_expect_eq (cw_get (client, large, LIMIT_KEY_BYTES + 1, NULL, &result), CW_TOO_LARGE);
    cr_expect_eq (cw_put (client, "k", 1, large, LIMIT_VALUE_BYTES + 1, NULL, &result),
                  CW_TOO_LARGE);
    cr_expect_eq (cw_delete (client, large, LIMIT_KEY_BYTES + 1, NULL, NULL), CW_TOO_LARGE);
    free (large);
    server_stop (server);
    cr_expect_eq (server->count, 0);
    cw_destroy (&client);
    server_destroy (&server);
}

/* ---- missing, late and wrong replies ---- */

Test (client, a_new_connection_knows_no_clock_of_the_one_before)
{
    server_t *server = server_new (STEPS (STEP_OK));
    link_t link;
    link_init (&link, server->endpoint, NULL, NULL, NULL);
    for (int i = 0; i < 2; i++) {
        cr_assert_eq (link_open (&link), 0);
        for (uint64_t until_ms = clock_now_ms () + PATIENCE_MS; !link_connected (&link);) {
            cr_assert_lt (clock_now_ms (), until_ms);
            struct pollfd item = link_pollfd (&link);
            poll (&item, 1, 100);
        }
        cr_expect_eq (link_clock (&link, 1000), 0);
        link_set_clock (&link, 5000, 900, clock_now_ms ());
        cr_expect_eq (link_clock (&link, 1000), 5100);
        link_close (&link);
    }
    link_clear (&link);
    server_stop (server);
    server_destroy (&server);
}

Test (client, resends_a_put_with_the_same_put_id_and_context)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_SILENT, STEP_OK));
    cw_client_t *client = s_connected (server, 2 * ANSWER_MS);
    cw_options_t options = {.context = {"ctx", 3}};
    cr_assert_eq (cw_put (client, "key", 3, "value", 5, &options, NULL), CW_OK);
    cw_traffic_t traffic;
    cw_traffic (client, &traffic);
    cr_expect (traffic.requests == 2 && traffic.resends == 1 && traffic.failovers == 0);
    server_stop (server);
    cr_assert_eq (server->count, 3);
    const request_t *sent = server->requests + 1;
    cr_expect_eq (sent[0].put_id.size, CW_PUT_ID_BYTES);
    cr_expect (bytes_equal (sent[0].put_id, sent[1].put_id));
    cr_expect (bytes_equal (sent[0].context, sent[1].context));
    cr_expect (bytes_equal (sent[0].value, sent[1].value));
    cr_expect (!bytes_equal (sent[0].id, sent[1].id), "each try has an id of its own");
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, drops_a_late_reply_to_an_earlier_try)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_LATE, STEP_OK));
    cw_client_t *client = s_connected (server, TIMEOUT_MS);
    cw_result_t result = {0};
    cr_assert_eq (s_get (client, &result), CW_TIMEOUT);
    cw_options_t options = {.timeout_ms = PATIENCE_MS};
    cr_assert_eq (cw_get (client, "key", 3, &options, &result), CW_OK);
    cr_expect (s_is (result.values[0], "v3"), "not v2, which was for the request before");
    cw_traffic_t traffic;
    cw_traffic (client, &traffic);
    cr_expect_eq (traffic.late, 1);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, drops_a_second_reply)
{
    server_t *server = server_new (STEPS (STEP_TWICE, STEP_TWICE, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    const char *const expected[] = {"v1", "v2", "v3"};
    for (size_t i = 0; i < 3; i++) {
        cr_assert_eq (s_get (client, &result), CW_OK);
        cr_expect (s_is (result.values[0], expected[i]));
    }
    cw_traffic_t traffic;
    cw_traffic (client, &traffic);
    cr_expect_eq (traffic.late, 2);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, drops_garbage_and_waits_on)
{
    server_t *server = server_new (STEPS (STEP_GARBAGE));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    cr_assert_eq (s_get (client, &result), CW_OK);
    cr_expect (s_is (result.values[0], "v1"));
    cw_traffic_t traffic;
    cw_traffic (client, &traffic);
    cr_expect_eq (traffic.refused, 5);
    cr_expect_eq (traffic.resends, 0);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, a_flood_of_other_replies_does_not_keep_it)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_FLOOD));
    cw_client_t *client = s_connected (server, TIMEOUT_MS);
    cw_result_t result = {0};
    cr_expect_eq (s_get (client, &result), CW_TIMEOUT);
    cw_traffic_t traffic;
    cw_traffic (client, &traffic);
    cr_expect_gt (traffic.late, 0);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, refuses_a_reply_that_lacks_what_it_promises)
{
    const step_t steps[] = {STEP_NO_STATUS, STEP_ODD_STATUS, STEP_NO_FIELDS};
    for (size_t i = 0; i < 3; i++) {
        server_t *server = server_new (STEPS (steps[i], steps[i]));
        cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
        cw_result_t result = {0};
        cr_expect_eq (s_get (client, &result), CW_INTERNAL, "step %zu", i);
        cr_expect_neq (cw_error (client)[0], 0);
        cr_expect_null (result.values);
        cr_expect_eq (s_put (client, &result), CW_INTERNAL, "step %zu", i);
        cw_destroy (&client);
        server_destroy (&server);
    }
}

Test (client, tells_silence_from_doubt)
{
    server_t *server = server_new (
        STEPS (STEP_OK, STEP_SILENT, STEP_SILENT, STEP_SILENT, STEP_SILENT, STEP_SILENT));
    cw_client_t *client = s_connected (server, TIMEOUT_MS);
    cw_result_t result = {0};
    uint64_t began_ms = clock_now_ms ();
    cr_expect_eq (s_get (client, &result), CW_TIMEOUT);
    cr_expect_eq (s_put (client, &result), CW_UNKNOWN);
    cr_expect_eq (cw_delete (client, "key", 3, NULL, NULL), CW_UNKNOWN);
    cr_expect_neq (cw_error (client)[0], 0);
    uint64_t took_ms = clock_now_ms () - began_ms;
    cr_expect_geq (took_ms, 3 * TIMEOUT_MS);
    cr_expect_lt (took_ms, 3 * TIMEOUT_MS + 5000);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, a_refusal_after_a_silent_try_leaves_the_doubt)
{
    server_t *server =
        server_new (STEPS (STEP_OK, STEP_SILENT, STEP_UNAVAILABLE, STEP_UNAVAILABLE));
    cw_client_t *client = s_connected (server, TIMEOUT_MS);
    cr_expect_eq (s_put (client, NULL), CW_UNKNOWN);
    cw_destroy (&client);
    server_destroy (&server);
    /* An error that the first try would also have got leaves no doubt. */
    server = server_new (STEPS (STEP_OK, STEP_SILENT, STEP_BAD_CONTEXT));
    client = s_connected (server, 2 * ANSWER_MS);
    cr_expect_eq (s_put (client, NULL), CW_BAD_CONTEXT);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (client, sends_again_at_once_when_the_connection_breaks)
{
    server_t *server = server_new (STEPS (STEP_CLOSE, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    uint64_t began_ms = clock_now_ms ();
    cr_assert_eq (s_put (client, NULL), CW_OK);
    /* A try has half of the time; a silent node would have taken all of that. */
    cr_expect_lt (clock_now_ms () - began_ms, PATIENCE_MS / 2);
    server_stop (server);
    cr_assert_eq (server->count, 2);
    cr_expect (bytes_equal (server->requests[0].put_id, server->requests[1].put_id));
    cw_destroy (&client);
    server_destroy (&server);
}

/* ---- statuses ---- */

Test (client, reports_each_status_with_its_sentence)
{
    for (step_t step = STEP_BAD_REQUEST; step <= STEP_INTERNAL; step++) {
        cw_status_t expected = (cw_status_t) (CW_BAD_REQUEST + (step - STEP_BAD_REQUEST));
        server_t *server = server_new (STEPS (step, step));
        cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
        cw_result_t result = {0};
        cr_expect_eq (s_get (client, &result), expected, "%s", cw_status_name (expected));
        cr_expect_str_eq (cw_error (client), "do [31m this instead");
        cw_destroy (&client);
        server_destroy (&server);
    }
}

Test (client, sends_an_unknown_write_once_more)
{
    server_t *server = server_new (STEPS (STEP_UNKNOWN, STEP_OK, STEP_UNKNOWN, STEP_UNKNOWN));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cr_expect_eq (s_put (client, NULL), CW_OK);
    cr_expect_eq (s_put (client, NULL), CW_UNKNOWN);
    server_stop (server);
    cr_assert_eq (server->count, 4);
    cr_expect (bytes_equal (server->requests[0].put_id, server->requests[1].put_id));
    cw_destroy (&client);
    server_destroy (&server);
}

/* ---- several nodes ---- */

static cw_client_t *s_client_of (const char *first, const char *second, int timeout_ms)
{
    char endpoints[160];
    snprintf (endpoints, sizeof endpoints, "%s %s", first, second);
    return cw_new (endpoints, timeout_ms);
}

/*  A server that never answers. */
#define SILENT STEPS (STEP_SILENT, STEP_SILENT, STEP_SILENT, STEP_SILENT, STEP_SILENT, STEP_SILENT)

Test (client, goes_on_to_the_next_node_and_stays_there)
{
    server_t *first = server_new (SILENT);
    server_t *second = server_new (STEPS (STEP_OK));
    cw_client_t *client = s_client_of (first->endpoint, second->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    cw_traffic_t went, stayed;
    cr_assert_eq (s_get (client, &result), CW_OK);
    cw_traffic (client, &went);
    cr_expect_gt (went.failovers, 0);
    cr_assert_eq (s_get (client, &result), CW_OK);
    cw_traffic (client, &stayed);
    cr_expect_eq (stayed.failovers, went.failovers);
    server_stop (second);
    cr_expect_eq (second->count, 3, "a ping, and both gets");
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&first);
    server_destroy (&second);
}

Test (client, a_put_leaves_a_frozen_node)
{
    server_t *first = server_new (SILENT);
    server_t *second = server_new (STEPS (STEP_OK));
    cw_client_t *client = s_client_of (first->endpoint, second->endpoint, PATIENCE_MS);
    cr_assert_eq (s_put (client, NULL), CW_OK);
    server_stop (first);
    server_stop (second);
    cr_assert_eq (first->count, 1);
    cr_assert_eq (second->count, 2, "a ping, and the put");
    cr_expect (bytes_equal (first->requests[0].put_id, second->requests[1].put_id));
    cw_destroy (&client);
    server_destroy (&first);
    server_destroy (&second);
}

Test (client, asks_each_node_once_when_they_refuse)
{
    const step_t steps[] = {STEP_UNAVAILABLE, STEP_OVERLOADED, STEP_READ_ONLY};
    const cw_status_t expected[] = {CW_UNAVAILABLE, CW_OVERLOADED, CW_READ_ONLY};
    for (size_t i = 0; i < 3; i++) {
        server_t *first = server_new (STEPS (steps[i], steps[i]));
        server_t *second = server_new (STEPS (steps[i], STEP_OK));
        cw_client_t *client = s_client_of (first->endpoint, second->endpoint, PATIENCE_MS);
        cr_expect_eq (s_put (client, NULL), expected[i]);
        cr_expect_eq (s_put (client, NULL), CW_OK);
        server_stop (first);
        server_stop (second);
        cr_expect_eq (first->count, 2);
        cr_expect_eq (second->count, 2);
        cw_destroy (&client);
        server_destroy (&first);
        server_destroy (&second);
    }
}

Test (client, says_that_no_node_was_reached)
{
    const endpoint_text_t dead = loopback_endpoint ();
    cw_client_t *client = cw_new (dead.text, TIMEOUT_MS);
    cw_result_t result = {0};
    cr_expect_eq (s_get (client, &result), CW_NO_NODE);
    cr_expect_eq (s_put (client, &result), CW_NO_NODE, "nothing was sent, so there is no doubt");
    cr_expect_not_null (strstr (cw_error (client), dead.text));
    cw_destroy (&client);
    /* A node that is there makes up for it. */
    server_t *server = server_new (STEPS (STEP_OK));
    client = s_client_of (dead.text, server->endpoint, PATIENCE_MS);
    cr_expect_eq (s_put (client, NULL), CW_OK);
    cw_destroy (&client);
    server_destroy (&server);
}
