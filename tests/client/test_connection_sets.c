/*  test_connection_sets.c - which calls of one client share their connections. */
#include <criterion/criterion.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "client/clock.h"
#include "client/loop/loop.h"
#include "server.h"

constexpr uint64_t PATIENCE_MS = 20'000;

static const char s_large[100000];

static void s_done (void *argument, cw_call_t *call, const char *error)
{
    (void) argument;
    (void) error;
    cw_result_clear (&call->result);
}

static void s_start_get (cw_client_t *client, cw_call_t *call, const char *key)
{
    *call = (cw_call_t){.op = CW_GET, .key = {key, strlen (key)}};
    cw_start (client, call, NULL, s_done, NULL);
    cw_process (client);
}

static size_t s_count_sets (cw_client_t *client)
{
    const connection_set_t *sets = loop_hold (client)->sets;
    size_t count = 0;
    for (size_t i = 0; i < SETS_COUNT; i++)
        count += sets[i].client != NULL;
    loop_release (client);
    return count;
}

Test (connection_sets, a_lone_caller_has_one_set_and_a_put_foretells_a_large_read)
{
    server_t *server = server_new (STEPS (STEP_OK, STEP_OK, STEP_SILENT, STEP_SILENT, STEP_SILENT));
    server->value_limit = sizeof s_large;
    cw_client_t *client = cw_new (server->endpoint, PATIENCE_MS);
    cr_assert_eq (cw_put (client, "photo", 5, s_large, sizeof s_large, NULL, NULL), CW_OK);
    cr_assert_eq (cw_put (client, "cart", 4, "milk", 4, NULL, NULL), CW_OK);
    cw_call_t calls[3];
    s_start_get (client, &calls[0], "cart");
    s_start_get (client, &calls[1], "name");
    cr_expect_eq (s_count_sets (client), 1);
    s_start_get (client, &calls[2], "photo");
    cr_expect_eq (s_count_sets (client), 2);
    cw_destroy (&client);
    server_destroy (&server);
}

/*  Runs the client's loop until `fd` is readable. */
static void s_await (cw_client_t *client, int fd)
{
    struct pollfd items[] = {{.fd = fd, .events = POLLIN},
                             {.fd = cw_fd (client), .events = POLLIN}};
    for (uint64_t until_ms = clock_now_ms () + PATIENCE_MS / 2; !items[0].revents;) {
        cr_assert_lt (clock_now_ms (), until_ms, "the client neither connects nor sends");
        poll (items, 2, 100);
        cw_process (client);
    }
}

Test (connection_sets, small_requests_pass_a_reply_that_turns_out_large)
{
    static const char greeting[64] = "\xff\0\0\0\0\0\0\0\1\x7f\3\0NULL";
    /* READY, an empty delimiter, and the beginning of a frame of 1 MiB. */
    static const char begun[] = "\4\6\5READY\1\0\2\0\0\0\0\0\x10\0\0value";
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl (INADDR_LOOPBACK)}};
    int listener = socket (AF_INET, SOCK_STREAM, 0);
    cr_assert (bind (listener, (struct sockaddr *) &address, sizeof address) == 0 &&
               getsockname (listener, (struct sockaddr *) &address, &(socklen_t){sizeof address}) ==
                   0 &&
               listen (listener, 2) == 0);
    char endpoint[32];
    snprintf (endpoint, sizeof endpoint, "127.0.0.1:%u", ntohs (address.sin_port));
    cw_client_t *client = cw_new (endpoint, PATIENCE_MS);
    cw_call_t calls[2];
    s_start_get (client, &calls[0], "photo");
    s_await (client, listener);
    int peer = accept (listener, NULL, NULL);
    cr_assert (send (peer, greeting, sizeof greeting, MSG_MORE) > 0 &&
               send (peer, begun, sizeof begun, 0) > 0);
    char seen[1024] = "";
    for (size_t size = 0; !memmem (seen, size, "photo", 5);) {
        s_await (client, peer);
        ssize_t got = recv (peer, seen + size, sizeof seen - size, 0);
        cr_assert_gt (got, 0);
        size += (size_t) got;
    }
    cr_expect_eq (s_count_sets (client), 1);
    s_start_get (client, &calls[1], "cart");
    cr_expect_eq (s_count_sets (client), 2);
    cw_destroy (&client);
    close (peer);
    close (listener);
}
