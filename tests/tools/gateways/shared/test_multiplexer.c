/*  test_multiplexer.c - which requests of a gateway share their connections. */
#include <arpa/inet.h>

#include "tests/tools/cases.h"
#include "tools/gateways/shared/multiplexer.h"

constexpr uint64_t KB = 1024;

static dispatcher_t *s_chosen;

void __wrap_dispatcher_start (dispatcher_t *self, dispatch_t *job);

void __wrap_dispatcher_start (dispatcher_t *self, dispatch_t *job)
{
    (void) job;
    s_chosen = self;
}

/*  Returns a socket that holds a free port, and writes its endpoint. */
static int s_reserve (char *endpoint, size_t size)
{
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl (INADDR_LOOPBACK)}};
    socklen_t length = sizeof address;
    int node = socket (AF_INET, SOCK_STREAM, 0);
    cr_assert (bind (node, (struct sockaddr *) &address, length) == 0 &&
               getsockname (node, (struct sockaddr *) &address, &length) == 0);
    snprintf (endpoint, size, "tcp://127.0.0.1:%u", ntohs (address.sin_port));
    return node;
}

Test (multiplexer, small_requests_share_no_connection_with_those_of_4_kb)
{
    enum { SMALL, MEDIUM, LARGE, SIZES };
    static const struct {
        const char *name;
        dispatch_pace_t pace;
        uint32_t sent_bytes, read_bytes;
        size_t size;
    } cases[] = {
        {"a small read", PACE_NONE, 0, 0, SMALL},
        {"a read of 4 KB", PACE_NONE, 0, 4 * KB, MEDIUM},
        {"a read of 16 KB", PACE_NONE, 0, 16 * KB, LARGE},
        {"a read just below 4 KB", PACE_NONE, 0, 4 * KB - 1, SMALL},
        {"a read just below 16 KB", PACE_NONE, 0, 16 * KB - 1, MEDIUM},
        {"a put just below 4 KB", PACE_SHEDS, 4 * KB - 1, 0, SMALL},
        {"a put of 4 KB", PACE_SHEDS, 4 * KB, 0, MEDIUM},
        {"a put of 100 KB", PACE_SHEDS, 100 * KB, 0, MEDIUM},
        {"a put of 900 KB", PACE_SHEDS, 900 * KB, 0, LARGE},
        {"a put that may have a turn", PACE_NONE, 100 * KB, 0, SMALL},
    };
    static const uint8_t value[900 * KB];
    char endpoint[32];
    int node = s_reserve (endpoint, sizeof endpoint);
    const options_t options = {.endpoints = endpoint, .timeout_ms = 3000, .no_discovery = true};
    multiplexer_t *multiplexer = multiplexer_new (&options, true);
    order_t orders[COUNT_OF (cases)];
    const dispatcher_t *first[SIZES] = {0};
    EACH_ROW (row, cases) {
        order_t *order = &orders[row - cases];
        *order = (order_t){.call = {.op = row->sent_bytes > 0 ? CW_PUT : CW_GET,
                                    .value = {value, row->sent_bytes}},
                           .pace = row->pace,
                           .read_bytes = row->read_bytes};
        s_chosen = NULL;
        multiplexer_start (multiplexer, order);
        cr_assert (s_chosen, "%s is not sent", row->name);
        if (!first[row->size])
            first[row->size] = s_chosen;
        for (size_t size = 0; size < SIZES; size++)
            cr_expect_eq (s_chosen == first[size], size == row->size, "%s takes the wrong path",
                          row->name);
    }
    multiplexer_destroy (&multiplexer);
    close (node);
}
