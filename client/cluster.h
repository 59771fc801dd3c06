/*  cluster.h - cw_find_cluster in two steps, for the command, which also takes a secret.
 */
#ifndef CARTWHEEL_CLUSTER_H
#define CARTWHEEL_CLUSTER_H

#include "cartwheel.h"
#include "messages/credentials.h"

/*  As cw_find_cluster, but a token is not applied. `token->own.secret` says if there is one. */
int cluster_find (cw_cluster_t *cluster, const char *endpoints, credentials_t *token, char *why,
                  size_t size);
/*  Gives the cluster these keys. With `spare`, the spare ports follow its endpoints. */
void cluster_secure (cw_cluster_t *cluster, const credentials_t *token);
/*  A client of these endpoints; NULL as from cw_new. */
cw_client_t *cluster_connect (const char *endpoints, const credentials_t *token, int timeout_ms);

#endif
