/*  test_process.c - the client in its process: forks, exhausted descriptors, and leaks after failed
 *  calls.
 */
#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "client/routing/greeting.h"
#include "messages/limits.h"
#include "server.h"

constexpr uint64_t PATIENCE_MS = 20'000;

Test (process, after_a_fork_both_go_on)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    cr_assert_eq (cw_get (client, "key", 3, NULL, &result), CW_OK);
    pid_t child = fork ();
    if (child == 0) { /* Criterion's own end of a process would wait for its threads */
        for (int i = 0; i < 10; i++)
            if (cw_get (client, "key", 3, NULL, &result) != CW_OK)
                _exit (1);
        _exit (0);
    }
    for (int i = 0; i < 10; i++)
        cr_expect_eq (cw_get (client, "key", 3, NULL, &result), CW_OK);
    int status;
    cr_assert_eq (waitpid (child, &status, 0), child);
    cr_expect (WIFEXITED (status) && WEXITSTATUS (status) == 0);
    cr_expect_eq (cw_get (client, "key", 3, NULL, &result), CW_OK, "the child has ended its own");
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&server);
}

Test (process, says_that_there_are_no_file_descriptors_and_goes_on_later)
{
    server_t *server = server_new (STEPS (STEP_OK));
    struct rlimit usual, none;
    cr_assert_eq (getrlimit (RLIMIT_NOFILE, &usual), 0);
    none = usual;
    none.rlim_cur = STDERR_FILENO + 1;
    cw_result_t result = {0};
    cw_options_t brief = {.timeout_ms = 100};
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cr_assert_eq (setrlimit (RLIMIT_NOFILE, &none), 0);
    cw_status_t status = cw_get (client, "key", 3, &brief, &result);
    cr_assert_eq (setrlimit (RLIMIT_NOFILE, &usual), 0);
    cr_expect_eq (status, CW_NO_NODE);
    cr_expect_not_null (strstr (cw_error (client), "file descriptor"), "%s", cw_error (client));
    cr_expect_eq (cw_get (client, "key", 3, NULL, &result), CW_OK);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_destroy (&server);
}

/*  cartwheel.h advises it: the context is that of the result, which the first try was given too. */
Test (process, a_write_in_doubt_is_sent_again_with_the_context_of_its_result)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_UNKNOWN, STEP_UNKNOWN, STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cw_result_t result = {0};
    uint8_t put_id[CW_PUT_ID_BYTES];
    cw_put_id (put_id);
    cr_assert_eq (cw_get (client, "key", 3, NULL, &result), CW_OK);
    cw_options_t options = {.context = result.context, .put_id = put_id};
    cr_assert_eq (cw_put (client, "key", 3, "value", 5, &options, &result), CW_UNKNOWN);
    cr_expect_eq (result.count, 0);
    cr_assert_eq (cw_put (client, "key", 3, "value", 5, &options, &result), CW_OK);
    cw_result_clear (&result);
    cw_destroy (&client);
    server_stop (server);
    cr_assert_eq (server->count, 4);
    cr_expect (bytes_equal (server->requests[3].context, bytes_text ("context of a get")));
    server_destroy (&server);
}

/*  If it were sent, a value far over the limit would end the connection. */
Test (process, a_value_that_is_too_large_stays_here_and_stops_no_other)
{
    static uint8_t value[2000000];
    server_t *server = server_new (STEPS (STEP_OK));
    atomic_store (&server->value_limit, 1000000);
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cr_expect_eq (cw_put (client, "key", 3, value, sizeof value, NULL, NULL), CW_TOO_LARGE);
    cr_expect_not_null (strstr (cw_error (client), "1000000"), "%s", cw_error (client));
    cw_call_t calls[3];
    for (size_t i = 0; i < 3; i++)
        calls[i] = (cw_call_t){
            .op = CW_PUT, .key = {"key", 3}, .value = {value, i == 1 ? sizeof value : 10}};
    cr_expect_eq (cw_many (client, calls, 3), 1);
    cr_expect_eq (calls[1].status, CW_TOO_LARGE);
    for (size_t i = 0; i < 3; i += 2) {
        cr_expect_eq (calls[i].status, CW_OK);
        cw_result_clear (&calls[i].result);
    }
    cw_destroy (&client);
    server_stop (server);
    cr_expect_eq (server->count, 2);
    server_destroy (&server);
}

Test (process, a_close_behind_an_unread_reply_leaves_no_write_in_doubt)
{
    server_t *server = server_new (STEPS (STEP_OK));
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    link_t *link = &client->links[0];
    cr_assert_eq (cw_put (client, "key", 3, "", 0, NULL, NULL), CW_OK);
    greeting_send (link);
    struct pollfd item = {.fd = link_pollfd (link).fd, .events = POLLIN};
    cr_assert_eq (poll (&item, 1, PATIENCE_MS), 1);
    server_destroy (&server);
    item.events = POLLRDHUP;
    cr_assert_eq (poll (&item, 1, PATIENCE_MS), 1);
    link->answered_us = 0; /* long ago */
    cr_expect_eq (cw_put (client, "key", 3, "", 0, &(cw_options_t){.timeout_ms = 100}, NULL),
                  CW_NO_NODE);
    cw_destroy (&client);
}
