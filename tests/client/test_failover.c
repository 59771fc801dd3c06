/*  test_failover.c - libcartwheel with several nodes, some of them dead, slow or unable to serve.
 */
#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

#include "client/call.h"
#include "client/client.h"
#include "client/dispatch/retry.h"
#include "quiet_clock.h"
#include "server.h"
#include "tests/loopback.h"

constexpr uint64_t TIMEOUT_MS = 6'000;
/*  A call takes less than this, unless one of its tries times out. */
constexpr uint64_t PROMPT_MS = 1'000;

static cw_status_t s_put (cw_client_t *client)
{
    return cw_put (client, "key", 3, "value", 5, NULL, NULL);
}

static cw_status_t s_get (cw_client_t *client)
{
    cw_result_t result = {0};
    cw_status_t status = cw_get (client, "key", 3, NULL, &result);
    cw_result_clear (&result);
    return status;
}

static cw_client_t *s_client_of (const char *first, const char *second, const char *third)
{
    char endpoints[256];
    snprintf (endpoints, sizeof endpoints, "%s %s %s", first, second, third);
    return cw_new (endpoints, TIMEOUT_MS);
}

static void s_note (void *argument, const char *sentence)
{
    snprintf (argument, 256, "%s", sentence);
}

Test (failover, the_log_names_who_failed_and_why)
{
    server_t *busy = server_new (STEPS (STEP_OVERLOADED));
    server_t *good = server_new (STEPS (STEP_OK));
    cw_client_t *client = s_client_of (busy->endpoint, good->endpoint, "");
    char noted[256] = "";
    cw_set_log (client, s_note, noted);
    cr_expect_eq (s_get (client), CW_OK);
    cr_expect (strstr (noted, busy->endpoint) && strstr (noted, "after the other nodes"), "%s",
               noted);
    cw_destroy (&client);
    server_destroy (&busy);
    server_destroy (&good);
}

/*  Makes a server send the reply that STEP_LATE has held back. */
static void s_release (void *server, const char *sentence)
{
    (void) sentence;
    cw_client_t *other = cw_new (((server_t *) server)->endpoint, TIMEOUT_MS);
    s_get (other);
    cw_destroy (&other);
}

Test (failover, a_blocking_read_returns_to_its_first_try_if_the_hedge_is_refused)
{
    server_t *late = server_new (STEPS (STEP_LATE, STEP_OK));
    server_t *refusing = server_new (STEPS (STEP_UNAVAILABLE));
    cw_client_t *client = s_client_of (late->endpoint, refusing->endpoint, "");
    late->value_limit = refusing->value_limit = 1000; /* Both answer pings. */
    cw_set_log (client, s_release, late);
    cw_result_t result = {0};
    cr_assert_eq (cw_get (client, "key", 3, NULL, &result), CW_OK);
    cr_expect_arr_eq (result.values[0].data, "v1", 2);
    cr_expect_eq (client->traffic.resends, 1);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&late);
    server_destroy (&refusing);
}

Test (failover, a_port_that_accepts_needs_no_node_started)
{
    server_t *busy = server_new (STEPS (STEP_OVERLOADED, STEP_OVERLOADED));
    const endpoint_text_t closed = loopback_endpoint ();
    const char *const endpoints[] = {closed.text, busy->endpoint};
    for (size_t i = 0; i < 2; i++) {
        cw_client_t *client = cw_new (endpoints[i], TIMEOUT_MS);
        cr_expect_neq (s_get (client), CW_OK);
        cr_expect_eq (call_finds_nothing_at (client, endpoints[i]), i == 0);
        cw_destroy (&client);
    }
    server_destroy (&busy);
}

Test (failover, one_dead_and_one_slow_node_cost_one_call)
{
    server_t *slow = server_new (STEPS (STEP_SILENT, STEP_SILENT, STEP_SILENT));
    server_t *good = server_new (STEPS (STEP_OK));
    cw_client_t *client = s_client_of (loopback_endpoint ().text, slow->endpoint, good->endpoint);
    cr_expect_eq (s_get (client), CW_OK);
    for (int i = 0; i < 10; i++) {
        uint64_t began_ms = clock_now_ms ();
        cr_expect_eq (s_put (client), CW_OK);
        cr_expect_lt (clock_now_ms () - began_ms, PROMPT_MS);
    }
    server_stop (slow);
    server_stop (good);
    cr_expect_eq (slow->count, 1);
    cr_expect_eq (good->count, 12, "a ping, and each call");
    cw_traffic_t traffic;
    cw_traffic (client, &traffic);
    cr_expect_eq (traffic.failovers, 2);
    cw_destroy (&client);
    server_destroy (&slow);
    server_destroy (&good);
}

/*  However much time the call has. */
Test (failover, a_silent_node_is_not_waited_for_long)
{
    server_t *silent = server_new (STEPS (STEP_SILENT, STEP_SILENT, STEP_SILENT));
    server_t *good = server_new (STEPS (STEP_OK));
    cw_client_t *client = s_client_of (silent->endpoint, good->endpoint, "");
    cw_options_t options = {.timeout_ms = 60000};
    uint64_t began_ms = clock_now_ms ();
    cr_expect_eq (cw_put (client, "key", 3, "value", 5, &options, NULL), CW_OK);
    uint64_t took_ms = clock_now_ms () - began_ms;
    cr_expect_geq (took_ms, 1000);
    cr_expect_lt (took_ms, 1000 + PROMPT_MS);
    server_stop (silent);
    cr_expect_eq (silent->count, 1);
    cr_expect_eq (silent->requests[0].timeout, LIMIT_TIMEOUT_MS);
    cw_destroy (&client);
    server_destroy (&silent);
    server_destroy (&good);
}

Test (failover, a_node_that_dies_in_the_middle_costs_no_error)
{
    server_t *first = server_new (STEPS (STEP_OK, STEP_CLOSE));
    server_t *second = server_new (STEPS (STEP_OK));
    server_t *third = server_new (STEPS (STEP_OK));
    cw_client_t *client = s_client_of (first->endpoint, second->endpoint, third->endpoint);
    cr_expect_eq (s_put (client), CW_OK);
    server_destroy (&first);
    uint64_t began_ms = clock_now_ms ();
    cr_expect_eq (s_put (client), CW_OK);
    cr_expect_eq (s_put (client), CW_OK);
    cr_expect_lt (clock_now_ms () - began_ms, 2 * PROMPT_MS);
    server_destroy (&second);
    cr_expect_eq (s_put (client), CW_OK);
    server_stop (third);
    cr_expect_eq (third->count, 1);
    cw_destroy (&client);
    server_destroy (&third);
}

/*  After an error that concerns only one node, the client asks the next with the same put_id. */
Test (failover, a_node_that_cannot_serve_is_left)
{
    const step_t steps[] = {STEP_UNAVAILABLE, STEP_OVERLOADED, STEP_READ_ONLY};
    for (size_t i = 0; i < 3; i++) {
        server_t *first = server_new (STEPS (steps[i]));
        server_t *second = server_new (STEPS (steps[i]));
        server_t *third = server_new (STEPS (STEP_OK));
        cw_client_t *client = s_client_of (first->endpoint, second->endpoint, third->endpoint);
        uint64_t began_ms = clock_now_ms ();
        cr_expect_eq (s_put (client), CW_OK);
        cr_expect_lt (clock_now_ms () - began_ms, 2 * PROMPT_MS);
        cr_expect_eq (s_put (client), CW_OK);
        server_stop (first);
        server_stop (second);
        server_stop (third);
        cr_assert_eq (first->count, 1);
        cr_assert_eq (second->count, 1);
        cr_assert_eq (third->count, 2);
        cr_expect (bytes_equal (first->requests[0].put_id, third->requests[0].put_id));
        cw_destroy (&client);
        server_destroy (&first);
        server_destroy (&second);
        server_destroy (&third);
    }
}

/*  The node may know the put_id, so it is asked once more before anyone else is. */
Test (failover, an_unknown_write_goes_to_the_same_node_once_more)
{
    server_t *first = server_new (STEPS (STEP_UNKNOWN, STEP_UNKNOWN));
    server_t *second = server_new (STEPS (STEP_OVERLOADED));
    server_t *third = server_new (STEPS (STEP_OK));
    cw_client_t *client = s_client_of (first->endpoint, second->endpoint, third->endpoint);
    cw_options_t options = {.context = {"ctx", 3}};
    cr_expect_eq (cw_put (client, "key", 3, "value", 5, &options, NULL), CW_OK);
    server_stop (first);
    server_stop (second);
    server_stop (third);
    cr_assert_eq (first->count, 2);
    cr_assert_eq (second->count, 1);
    cr_assert_eq (third->count, 1);
    const request_t *sent = &third->requests[0];
    cr_expect (bytes_equal (sent->put_id, first->requests[0].put_id));
    cr_expect (bytes_equal (sent->put_id, first->requests[1].put_id));
    cr_expect (bytes_equal (sent->context, bytes_text ("ctx")));
    cw_destroy (&client);
    server_destroy (&first);
    server_destroy (&second);
    server_destroy (&third);
}

/*  The first node may have stored it: that the others refuse says nothing about that. */
Test (failover, refusals_elsewhere_do_not_end_a_doubt)
{
    server_t *first = server_new (STEPS (STEP_CLOSE, STEP_CLOSE, STEP_CLOSE, STEP_CLOSE));
    server_t *second = server_new (STEPS (STEP_UNAVAILABLE, STEP_UNAVAILABLE, STEP_UNAVAILABLE));
    server_t *third = server_new (STEPS (STEP_UNAVAILABLE, STEP_UNAVAILABLE, STEP_UNAVAILABLE));
    cw_client_t *client = s_client_of (first->endpoint, second->endpoint, third->endpoint);
    cr_expect_eq (s_put (client), CW_UNKNOWN);
    cw_destroy (&client);
    server_destroy (&first);
    server_destroy (&second);
    server_destroy (&third);
}

Test (failover, busy_nodes_get_fewer_tries)
{
    server_t *busy[2];
    for (size_t i = 0; i < 2; i++)
        busy[i] = server_new (STEPS (STEP_OVERLOADED, STEP_OVERLOADED, STEP_OVERLOADED));
    cw_client_t *client = s_client_of (busy[0]->endpoint, busy[1]->endpoint, "");
    for (size_t i = 0; i < 3; i++)
        cr_expect_eq (s_get (client), CW_OVERLOADED);
    const dispatch_t call = {.timeout_ms = TIMEOUT_MS, .blocking = true, .deadline_ms = UINT64_MAX};
    uint32_t rest_ms = retry_rest_ms (&call, client, client->retry_budget.spent_until_ms - 1);
    cr_expect (rest_ms >= 250 && rest_ms <= 750);
    cr_expect_eq (retry_rest_ms (&call, client, client->retry_budget.spent_until_ms), 0);
    cw_destroy (&client);
    server_stop (busy[0]);
    server_stop (busy[1]);
    cr_expect_eq (busy[0]->count + busy[1]->count, 2 + 2 + 1);
    for (size_t i = 0; i < 2; i++) {
        cr_expect_gt (busy[i]->requests[1].timeout, TIMEOUT_MS / 2);
        server_destroy (&busy[i]);
    }
}
