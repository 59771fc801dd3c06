/*  host_address.h - HOST[:PORT] of --listen, --join and --node; what this machine knows of a host.
 *
 *  Look-ups block, so these functions are for the time before the node starts.
 */
#ifndef CARTWHEEL_HOST_ADDRESS_H
#define CARTWHEEL_HOST_ADDRESS_H

#include "messages/endpoint.h"

#define HOST_ADDRESS_PORT 7101u /* the default port for clients */

/*  Accepts a name or an address, with or without tcp:// and a port. An IPv6 address needs brackets
 *  only before a port. */
bool host_address_parse (const char *text, endpoint_t *endpoint);
/*  The addresses of a host with its port, IPv4 first. Returns their number. */
size_t host_address_resolve (const endpoint_t *host, endpoint_t addresses[LIMIT_ADDRESSES_COUNT]);
/*  The address of this machine that reaches the host. Sends nothing. False if there is none. */
bool host_address_route (const endpoint_t *host, endpoint_t *own);
/*  0 if that port of the address can be bound, or else the errno. Port 0 is any. */
int host_address_try (const endpoint_t *address, unsigned port);
bool host_address_is_loopback (const endpoint_t *address);

#endif
