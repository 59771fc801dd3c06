/*  inspection.h - /api/inspect: the replicas of a key, read by a worker thread of the proxy. */
#ifndef CARTWHEEL_INSPECTION_H
#define CARTWHEEL_INSPECTION_H

#include "proxy.h"

/*  Suspends the connection until the exchange has its `code` and `text`: JSON, or an error message.
 *  The proxy must be connected. gateway_completed frees the exchange. */
exchange_t *inspection_begin (proxy_t *proxy, bytes_t key, struct MHD_Connection *connection);

#endif
