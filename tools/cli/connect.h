/*  connect.h - creates clients with the token or the certificates of the command. */
#ifndef CARTWHEEL_TOOLS_CONNECT_H
#define CARTWHEEL_TOOLS_CONNECT_H

#include "client/cluster.h"
#include "client/routing/cluster_check.h"
#include "options.h"

#define LOGIN_NODES_COUNT 8u /* A gateway's login uses at most so many given nodes. */

/*  A client of all nodes of the command line. Returns NULL if an endpoint is invalid. */
cw_client_t *connect_cluster (const options_t *options);
/*  Works like connect_cluster, with the token's keys. The token's own endpoints are not used. */
cw_client_t *connect_user (const options_t *options, const credentials_t *token);

/*  Returns a client of one node, whose public key is `node`, or NULL if the endpoint is invalid.
 *  While the secret changes, the client uses the command's server key, and also the spare port.
 *  For a learned member, call cluster_check_expect with the id of the view that has listed it. */
cw_client_t *connect_member (const options_t *options, const char *endpoint,
                             const cw_certificate_t *node, int timeout_ms);
/*  Decodes a member's `key` from a reply to `status`. Returns false if a needed key is missing. */
bool connect_member_key (const options_t *options, bytes_t text, uint8_t key[CW_KEY_BYTES]);

/*  The public key of the i-th node of the command line; NULL: it has no --server-key. */
const uint8_t *connect_server_key (const options_t *options, size_t i);

#endif
