/*  test_input_budget.c - the bounds of a port, for connections that this test reads as libzmq would.
 *  tests/cluster/test_input_memory.py tries them with libzmq.
 */
#include <criterion/criterion.h>
#include <string.h>
#include <sys/socket.h>

#include "tools/daemon/input_budget.h"
#include "tools/daemon/zmtp_scanner.h"

constexpr uint64_t MEMORY_BYTES = 128 << 20; /* so the budget is INPUT_BUDGET_MIN_BYTES */
#define FEED(link, text) s_feed (link, text, sizeof text - 1)
#define LARGE_HEAD "\2\0\0\0\0\0\x10\0\0" /* of 1 MiB */

typedef struct {
    int node, client;
} link_t;

static int s_listen (input_port_t port)
{
    int listener = socket (AF_UNIX, SOCK_STREAM, 0);
    input_budget_hooks.bind (&(input_t){.port = port, .memory_bytes = MEMORY_BYTES});
    input_budget_listen (listener);
    input_budget_hooks.bind (NULL);
    return listener;
}

/*  Reads what the budget allows. Returns 1 if all is read, 0 if it pauses, and -1 if it refuses. */
static int s_read (link_t link)
{
    uint8_t buffer[8192];
    while (recvfrom (link.node, buffer, 1, MSG_PEEK, NULL, NULL) == 1) {
        ssize_t size = input_budget_allowance (link.node, buffer, sizeof buffer);
        if (size <= 0)
            return (int) size;
        size = recvfrom (link.node, buffer, (size_t) size, 0, NULL, NULL);
        if (!input_budget_received (link.node, buffer, (size_t) size))
            return -1;
    }
    return 1;
}

static int s_feed (link_t link, const void *data, size_t size)
{
    cr_assert_eq (send (link.client, data, size, MSG_NOSIGNAL), (ssize_t) size);
    return s_read (link);
}

static link_t s_accept (int listener)
{
    int pair[2];
    cr_assert_eq (socketpair (AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair), 0);
    cr_assert (input_budget_accept (listener, pair[0]));
    return (link_t){pair[0], pair[1]};
}

static link_t s_connect (int listener, const char *mechanism)
{
    link_t link = s_accept (listener);
    uint8_t greeting[ZMTP_GREETING_BYTES] = {0xff, [9] = 0x7f, 3};
    memcpy (greeting + 12, mechanism, strlen (mechanism) + 1);
    s_feed (link, greeting, sizeof greeting);
    cr_assert_eq (*mechanism == 'C' ? FEED (link, "\4\1H\4\1I") : FEED (link, "\4\1R"), 1);
    return link;
}

static int s_resume (void)
{
    bool waiting;
    return input_budget_resume (&waiting);
}

Test (input_budget, large_frames_wait_at_their_own_port_only)
{
    int clients = s_listen (INPUT_CLIENT), peers = s_listen (INPUT_PEER);
    link_t first = s_connect (clients, "NULL"), late = s_connect (clients, "NULL");
    cr_assert_eq (FEED (first, LARGE_HEAD), 1);
    for (unsigned i = 1; i < INPUT_BUDGET_MIN_BYTES >> 20; i++)
        cr_assert_eq (FEED (s_connect (clients, "NULL"), LARGE_HEAD), 1);
    cr_assert_eq (FEED (late, "\1\0" LARGE_HEAD), 0);
    cr_assert_eq (FEED (s_connect (clients, "NULL"), "\1\0\0\1x"), 1, "a small request passes");
    cr_assert_eq (FEED (s_connect (peers, "NULL"), LARGE_HEAD), 1, "a member passes");
    cr_assert_eq (s_resume (), -1);
    input_budget_close (first.node);
    cr_assert_eq (s_resume (), late.node);
    cr_assert_eq (s_read (late), 1);
}

Test (input_budget, strangers_do_not_hold_up_members)
{
    int peers = s_listen (INPUT_PEER);
    link_t member = s_connect (peers, "CURVE");
    input_budget_decrypted (&member, (const uint8_t *) "\0x", 2);
    for (unsigned i = 0; i < INPUT_BUDGET_MIN_BYTES >> 20; i++)
        cr_assert_eq (FEED (s_connect (peers, "CURVE"), LARGE_HEAD), 1);
    cr_assert_eq (FEED (s_connect (peers, "CURVE"), LARGE_HEAD), 0);
    cr_assert_eq (FEED (member, LARGE_HEAD), 1);
}

Test (input_budget, small_requests_wait_for_the_actor)
{
    int clients = s_listen (INPUT_CLIENT), result = 1;
    link_t eager = s_connect (clients, "NULL");
    for (unsigned i = 0; i < INPUT_BUDGET_MIN_BYTES / 8192 && result == 1; i++)
        result = FEED (eager, "\1\0\0\1x");
    cr_assert_eq (result, 0);
    cr_assert_eq (FEED (s_connect (clients, "NULL"), "\1\0\0\1x"), 1, "a first request passes");
    input_budget_hooks.drained (INPUT_PEER);
    cr_assert_eq (s_resume (), -1);
    input_budget_hooks.drained (INPUT_CLIENT);
    cr_assert_eq (s_resume (), eager.node);
    cr_assert_eq (s_read (eager), 1);
}

Test (input_budget, heartbeats_neither_count_nor_end_a_message)
{
    link_t link = s_connect (s_listen (INPUT_CLIENT), "NULL");
    int result = 1;
    for (unsigned i = 0; i < 1000; i++)
        cr_assert_eq (FEED (link, "\4\7\4PING\0\0"), 1);
    for (unsigned i = 0; i < 1000 && result == 1; i++)
        result = FEED (link, "\1\1x\4\7\4PING\0\0\4\2\1X");
    cr_assert_eq (result, -1);
}

Test (input_budget, a_late_decryption_counts_for_its_own_connection)
{
    static const uint8_t part[1 << 20] = {1};
    int clients = s_listen (INPUT_CLIENT);
    link_t endless = s_connect (clients, "CURVE");
    input_budget_decrypted (&endless, part, 1);
    link_t other = s_connect (clients, "CURVE");
    for (unsigned i = 0; i <= INPUT_BUDGET_SURPLUS_BYTES >> 20; i++)
        input_budget_decrypted (&endless, part, sizeof part);
    cr_assert_eq (input_budget_allowance (endless.node, (char[1]){}, 1), -1);
    cr_assert_eq (FEED (other, "\0\1x"), 1);
}

Test (input_budget, refuses_frames_that_it_could_not_count)
{
    int clients = s_listen (INPUT_CLIENT);
    cr_assert_eq (FEED (s_connect (clients, "CURVE"), "\1\1x"), -1, "a flag outside the box");
    cr_assert_eq (FEED (s_accept (clients), "\1\0"), -1, "ZMTP 1");
    cr_assert_eq (FEED (s_accept (clients), "\xff\0\0\0\0\0\0\0\1\x7f\1\5" LARGE_HEAD), -1);
    cr_assert_eq (FEED (s_accept (clients), "\xff\0\0\0\0\0\0\0\1\x7f\1\5\0\0" LARGE_HEAD), 1,
                  "ZMTP 2, whose handshake is an identity");
}

Test (input_budget, connections_fit_into_the_memory)
{
    int clients = s_listen (INPUT_CLIENT), file = 2000; /* No call uses these descriptors. */
    while (input_budget_accept (clients, file))
        file++;
    cr_assert_eq (file - 2000, 1024);
    cr_assert (input_budget_accept (s_listen (INPUT_PEER), file));
    input_budget_close (2000);
    cr_assert (input_budget_accept (clients, 2000));
}
