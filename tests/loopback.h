/*  loopback.h - endpoints for tests and benchmarks, on a loopback address that no other process
 *  uses. On 127.0.0.1, another process may take a port that was free a moment ago. The Python tests
 *  use 127.64.0.0/10 (cluster/lib/harness.py); these addresses are above that range.
 */
#ifndef CARTWHEEL_TEST_LOOPBACK_H
#define CARTWHEEL_TEST_LOOPBACK_H

#include <arpa/inet.h>
#include <assert.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

typedef struct {
    char text[64];
} endpoint_text_t;

/*  The ports that this process has given out: their servers may not have bound them yet. Weak, so
 *  that all files of a program share the list. */
__attribute__ ((weak)) atomic_bool loopback_given[UINT16_MAX + 1];

/*  A port of the host that is free at this moment. */
static inline uint16_t loopback_port (uint32_t host)
{
    /* Not a ZeroMQ socket, which would go on listening for a while after it was closed. */
    int probe = socket (AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl (host)}};
    socklen_t size = sizeof address;
    int rc = bind (probe, (struct sockaddr *) &address, size);
    if (rc == 0)
        rc = getsockname (probe, (struct sockaddr *) &address, &size);
    assert (rc == 0);
    close (probe);
    return ntohs (address.sin_port);
}

/*  A TCP endpoint without a listener. No other call returns the same endpoint. */
static inline endpoint_text_t loopback_endpoint (void)
{
    uint32_t pid = (uint32_t) getpid ();
    uint32_t host =
        127u << 24 | (192 + pid / 65024 % 63) << 16 | pid / 254 % 256 << 8 | (1 + pid % 254);
    uint16_t port = loopback_port (host);
    while (atomic_exchange (&loopback_given[port], true))
        port = loopback_port (host);
    endpoint_text_t endpoint;
    snprintf (endpoint.text, sizeof endpoint.text, "tcp://127.%u.%u.%u:%d", host >> 16 & 255,
              host >> 8 & 255, host & 255, port);
    return endpoint;
}

#endif
