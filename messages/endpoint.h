/*  endpoint.h - parses tcp://HOST:PORT, for nodes, clients and tools.
 *
 *  endpoint_split only separates host and port, for callers that connect. endpoint_parse also
 *  validates the host, so that a configuration can be refused before a socket is opened.
 */
#ifndef CARTWHEEL_ENDPOINT_H
#define CARTWHEEL_ENDPOINT_H

#include <stdint.h>

#include "bytes.h"
#include "limits.h"

/*  Room for an endpoint that is made of any host and port, with its NUL. */
constexpr uint64_t ENDPOINT_TEXT_BYTES = LIMIT_ENDPOINT_BYTES + 16;

typedef enum { HOST_NAME, HOST_IPV4, HOST_IPV6 } host_kind_t;

typedef struct {
    host_kind_t kind;
    char host[LIMIT_ENDPOINT_BYTES + 1]; /* as written, without the brackets of an IPv6 address */
    uint8_t address[16]; /* 4 bytes of an IPv4 address, 16 of an IPv6 one, 0 of a name */
    uint16_t port;
} endpoint_t;

/*  NULL, or a constant phrase about the error, to be printed after the text. `host` is a view into
 *  the text, without the brackets of an IPv6 address. It is printable, but need not be a valid
 *  host. */
const char *endpoint_split (bytes_t text, bytes_t *host, uint16_t *port);

/*  Writes the endpoint of a host, with brackets where it is an IPv6 address. */
void endpoint_write (char text[ENDPOINT_TEXT_BYTES], bytes_t host, uint16_t port);

/*  Writes the endpoint with `ports` added to its port. Returns false if the result is invalid. */
bool endpoint_shift (bytes_t endpoint, uint16_t ports, char text[ENDPOINT_TEXT_BYTES]);

/*  The fault that is returned, by this address, for a text that has not the form at all. */
extern const char endpoint_malformed[];

/*  As endpoint_split. Refuses `*` as host or port, and port 0. */
const char *endpoint_parse (const char *text, endpoint_t *self);

/*  All addresses of the machine: 0.0.0.0 or [::]. */
bool endpoint_wildcard (const endpoint_t *self);

/*  Whether the address is loopback, private (RFC 1918, RFC 4193) or link-local. A name is not. */
bool endpoint_is_private (const endpoint_t *self);
/*  Returns true for an address that only this machine can reach. A name is none. */
bool endpoint_is_loopback (const endpoint_t *self);

/*  The same host, as far as the text tells, and the same port. */
bool endpoint_same (const endpoint_t *a, const endpoint_t *b);

/*  Both cannot be bound by one machine: the same port, and the same address or all of them. */
bool endpoint_clash (const endpoint_t *a, const endpoint_t *b);

#endif
