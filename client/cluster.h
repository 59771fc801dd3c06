/*  cluster.h - the two steps of cw_find_cluster. Between them, the `cartwheel` command may replace
 *  the token by the keys of the cluster's secret.
 */
#ifndef CARTWHEEL_CLUSTER_H
#define CARTWHEEL_CLUSTER_H

#include "cartwheel.h"
#include "messages/credentials.h"

/*  Works like cw_find_cluster, but returns a token in `token` instead of applying its keys, and
 *  keeps the order of its nodes. `token->own.has_secret_key` is true if one was found. */
int cluster_find (cw_cluster_t *cluster, const char *endpoints, credentials_t *token, char *why,
                  size_t size);
/*  Gives the cluster the token's keys. If `token->spare` is set, each endpoint is listed a second
 *  time with its spare port, on which a node listens while the secret changes. */
void cluster_secure (cw_cluster_t *cluster, const credentials_t *token);
/*  Returns a client of these endpoints with the token's keys, or NULL as cw_new does. */
cw_client_t *cluster_connect (const char *endpoints, const credentials_t *token, int timeout_ms);

#endif
