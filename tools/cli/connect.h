/*  connect.h - creates clients that use --certificate and --server-key, if those were given. */
#ifndef CARTWHEEL_TOOLS_CONNECT_H
#define CARTWHEEL_TOOLS_CONNECT_H

#include "messages/bytes.h"
#include "options.h"

/*  A client of all nodes of the command line. Returns NULL if an endpoint is invalid. */
cw_client_t *connect_cluster (const options_t *options);

/*  A client of the i-th node of the command line, at `endpoint`. Returns NULL if the endpoint is
 *  invalid or its --server-key is missing. */
cw_client_t *connect_node (const options_t *options, const char *endpoint, size_t i,
                           int timeout_ms);

/*  A client of a member whose endpoint and key the cluster reported. `key` is in Z85, or empty
 *  without CURVE. Returns NULL if the endpoint is invalid. */
cw_client_t *connect_member (const options_t *options, const char *endpoint, bytes_t key,
                             int timeout_ms);

/*  The public key of the i-th node of the command line; NULL: it has no --server-key. */
const uint8_t *connect_server_key (const options_t *options, size_t i);

#endif
