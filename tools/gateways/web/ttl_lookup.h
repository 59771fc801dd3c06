/*  ttl_lookup.h - /api/expiry: the remaining life of each value of a key.
 *
 *  It reads the key's whole state. */
#ifndef CARTWHEEL_TTL_LOOKUP_H
#define CARTWHEEL_TTL_LOOKUP_H

#include "tools/gateways/http/gateway.h"

/*  Responds with an array of `field`, `value` and `ttl` (seconds; null: no expiry). The array is
 *  empty if no value expires. */
void expiry_begin (exchange_t *exchange);

#endif
