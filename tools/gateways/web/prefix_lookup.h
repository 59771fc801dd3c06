/*  prefix_lookup.h - /api/prefixes: which prefixes fill the disk, as in `cartwheel prefixes`. */
#ifndef CARTWHEEL_PREFIX_LOOKUP_H
#define CARTWHEEL_PREFIX_LOOKUP_H

#include "tools/gateways/http/gateway.h"

/*  Reads a sample in a worker thread, and responds. The caller has checked the client's rights. */
void prefix_lookup_begin (exchange_t *exchange);

#endif
