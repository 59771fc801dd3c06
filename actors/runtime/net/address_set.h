/*  address_set.h - addresses of this machine that a node binds together.
 *
 *  A socket that binds one of them binds the others too, with the same port. A container in several
 *  networks needs that: a wildcard would also bind its public addresses.
 *
 *  A running node survives the loss of an address. It goes on serving at its other addresses, and
 *  at the lost one when that returns.
 */
#ifndef CARTWHEEL_ADDRESS_SET_H
#define CARTWHEEL_ADDRESS_SET_H

#include <string.h>

#include "messages/endpoint.h"

typedef struct {
    endpoint_t items[LIMIT_ADDRESSES_COUNT]; /* numeric; their ports mean nothing */
    size_t count;
} address_set_t;

/*  Returns true if the set has the endpoint's address. */
static inline bool address_set_has (const address_set_t *self, const endpoint_t *endpoint)
{
    for (size_t i = 0; i < self->count; i++)
        if (!strcmp (self->items[i].host, endpoint->host))
            return true;
    return false;
}

#endif
