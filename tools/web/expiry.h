/*  expiry.h - /api/expiry: how long each value of a key lives. A plain get does not tell that, so
 *  the key's whole state is read. */
#ifndef CARTWHEEL_WEB_EXPIRY_H
#define CARTWHEEL_WEB_EXPIRY_H

#include "tools/http/gateway.h"

/*  Answers an array of `field`, `value` and `ttl` (seconds; null: the value stays) for the visit's
 *  key. The array is empty where no value expires. */
void expiry_begin (visit_t *visit);

#endif
