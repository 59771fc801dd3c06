/*  test_many.c - cases of cw_many that the shared table, tests/client/cases.json, cannot express.
 */
#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/cartwheel.h"
#include "messages/limits.h"
#include "server.h"
#include "tests/loopback.h"

constexpr uint64_t PATIENCE_MS = 20'000;

static cw_call_t s_get (const char *key)
{
    return (cw_call_t){.op = CW_GET, .key = {key, strlen (key)}};
}

Test (many, nothing_is_fine)
{
    cw_client_t *client = cw_new (loopback_endpoint ().text, 100);
    cr_expect_eq (cw_many (client, NULL, 0), 0);
    cr_expect_str_eq (cw_error (client), "");
    cw_destroy (&client);
}

Test (many, what_no_node_would_take_is_not_sent)
{
    static char long_key[LIMIT_KEY_BYTES + 2];
    memset (long_key, 'k', sizeof long_key - 1);
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_call_t calls[] = {s_get (""), s_get ("key"), s_get (long_key)};
    cr_expect_eq (cw_many (client, calls, 3), 2);
    cr_expect_eq (calls[0].status, CW_BAD_REQUEST);
    cr_expect_eq (calls[1].status, CW_OK);
    cr_expect_eq (calls[2].status, CW_TOO_LARGE);
    cr_expect_eq (calls[1].result.count, 1);
    cr_expect_not_null (strstr (cw_error (client), "2 of 3"));
    cw_result_clear (&calls[1].result);
    cw_destroy (&client);
    server_stop (server);
    cr_expect_eq (server->count, 1);
    server_destroy (&server);
}

Test (many, results_carry_a_chain_of_calls)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_call_t calls[] = {s_get ("one"), s_get ("two")};
    cr_assert_eq (cw_many (client, calls, 2), 0);
    for (size_t i = 0; i < 2; i++) {
        calls[i].op = i ? CW_PUT : CW_DELETE;
        calls[i].value = (cw_bytes_t){"v", 1};
        calls[i].options.context = calls[i].result.context; /* which the call frees */
    }
    cr_assert_eq (cw_many (client, calls, 2), 0);
    cr_expect_gt (calls[0].result.acks, 0);
    cr_expect_null (calls[1].options.put_id, "one that was drawn is the call's own");
    cw_result_clear (&calls[0].result);
    cw_result_clear (&calls[1].result);
    cw_destroy (&client);
    server_stop (server);
    cr_assert_eq (server->count, 4);
    for (size_t i = 2; i < 4; i++)
        cr_expect (bytes_equal (server->requests[i].context, bytes_text ("context of a get")));
    server_destroy (&server);
}

Test (many, a_flood_of_other_replies_ends_with_the_time)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_FLOOD));
    cw_client_t *client = cw_new (server->endpoint, 400);
    cw_options_t patient = {.timeout_ms = PATIENCE_MS};
    cw_call_t call = s_get ("key");
    cr_assert_eq (cw_get (client, "key", 3, &patient, &call.result), CW_OK);
    cr_expect_eq (cw_many (client, &call, 1), 1);
    cr_expect_eq (call.status, CW_TIMEOUT);
    cw_result_clear (&call.result);
    cw_destroy (&client);
    server_destroy (&server);
}

/*  A node reads all gets together, and their values may be large. */
Test (many, gets_are_few_until_one_is_answered)
{
    enum { COUNT = 30 };
    step_t steps[SERVER_REQUESTS] = {STEP_OK};
    for (size_t i = 1; i < SERVER_REQUESTS; i++)
        steps[i] = STEP_SILENT;
    server_t *server = server_new (steps, SERVER_REQUESTS);
    cw_client_t *client = cw_new (server->endpoint, 200);
    cw_options_t patient = {.timeout_ms = PATIENCE_MS};
    cw_call_t calls[COUNT];
    for (size_t i = 0; i < COUNT; i++)
        calls[i] = s_get ("key");
    cr_assert_eq (cw_get (client, "key", 3, &patient, &calls[0].result), CW_OK);
    cw_result_clear (&calls[0].result);
    cr_expect_eq (cw_many (client, calls, COUNT), COUNT);
    cw_destroy (&client);
    server_stop (server);
    cr_expect_lt (server->count, 1 + COUNT, "%zu", server->count);
    server_destroy (&server);
}

/*  The status of the first of `count` puts to a silent node. */
static cw_status_t s_put_many (size_t count, int timeout_ms)
{
    static const char value[800000]; /* so that few are under way, as the server wants it */
    step_t steps[SERVER_REQUESTS] = {STEP_OK};
    for (size_t i = 1; i < SERVER_REQUESTS; i++)
        steps[i] = STEP_SILENT;
    server_t *server = server_new (steps, SERVER_REQUESTS);
    cw_client_t *client = cw_new (server->endpoint, timeout_ms);
    cw_options_t patient = {.timeout_ms = PATIENCE_MS};
    cr_assert_eq (cw_put (client, "key", 3, "value", 5, &patient, NULL), CW_OK);
    cw_call_t *calls = calloc (count, sizeof *calls);
    cr_assert_not_null (calls);
    for (size_t i = 0; i < count; i++)
        calls[i] = (cw_call_t){.op = CW_PUT, .key = {"key", 3}, .value = {value, sizeof value}};
    cr_expect_eq (cw_many (client, calls, count), count);
    cw_status_t status = calls[0].status;
    free (calls);
    cw_destroy (&client);
    server_destroy (&server);
    return status;
}

/*  The time-out excludes the time in which the library prepares the calls. */
Test (many, time_begins_when_all_are_ready)
{
    cr_expect_eq (s_put_many (300000, 30), CW_UNKNOWN);
}

Test (many, options_may_have_the_size_of_a_later_release)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_fields_t fields = {0};
    cw_call_t calls[] = {s_get ("one"), {.op = CW_PUT, .key = {"two", 3}}, s_get ("three")};
    struct {
        cw_call_options_t known;
        uint64_t later;
    } with[] = {{.known = {.fields = &fields}},
                {.known = {.ttl = 60, .field = {"milk", 4}}},
                {.known = {.ttl = 60}}};
    cr_expect_eq (cw_many_with (client, calls, &with[0].known, 3), 3);
    cr_expect (strstr (cw_error (client), "with[0].size"), "%s", cw_error (client));
    with[0].known.size = sizeof *with;
    cr_expect_eq (cw_many_with (client, calls, &with[0].known, 3), 1);
    cr_expect_eq (calls[2].status, CW_BAD_REQUEST, "a get has no ttl");
    server_stop (server);
    cr_assert_eq (server->count, 2);
    cr_expect (server->requests[0].fields);
    cr_expect_eq (server->requests[1].ttl, 60);
    cr_expect (bytes_equal (server->requests[1].field, bytes_text ("milk")));
    cw_fields_clear (&fields);
    cw_result_clear (&calls[0].result);
    cw_result_clear (&calls[1].result);
    cw_destroy (&client);
    server_destroy (&server);
}
