/*  ttl_lookup.h - /api/expiry: the remaining life of each value of a key.
 *
 *  A plain get does not report it, so the key's whole state is read. */
#ifndef CARTWHEEL_TTL_LOOKUP_H
#define CARTWHEEL_TTL_LOOKUP_H

#include "tools/http/gateway.h"

/*  Responds with an array of `field`, `value` and `ttl` (seconds; null: no expiry). The array is
 *  empty if no value expires. */
void expiry_begin (exchange_t *exchange);

#endif
