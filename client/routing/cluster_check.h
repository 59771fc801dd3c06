/*  cluster_check.h - lets a connection carry requests only after its node has named our cluster.
 *
 *  The dispatcher asks here before each try. A greeting or a reply to `status` names the cluster,
 *  for one connection. A *stranger* is a node that names another cluster, or belongs to none.
 *
 *  A client's cluster is that of its directory. A stranger at a given address begins a *check*: the
 *  client asks its whole list of nodes for `status`, and affinity.h judges the answers. The time
 *  between two calls does not count as a node's silence. A client for a learned member
 *  *expects* a fixed cluster instead.
 *
 *  An address that a host name had earlier may belong to anyone now. So a stranger counts only if a
 *  fresh lookup confirms its address. For that, a client without discovery remembers the cluster
 *  behind each name.
 */
#ifndef CARTWHEEL_CLIENT_CLUSTER_CHECK_H
#define CARTWHEEL_CLIENT_CLUSTER_CHECK_H

#include "client/call.h"

struct link;

/*  Makes each request to a stranger fail at once with CW_NO_NODE, without being sent. An empty id
 *  ends that. NULL is ignored, and so is a client with a service's directory. */
void cluster_check_expect (cw_client_t *client, bytes_t id);
/*  Takes the id from a reply to the caller's own `status`, since a node can change its cluster and
 *  keep its connections. Returns CW_OK, or fails the call if the client expects another one. */
cw_status_t cluster_check_take (cw_client_t *client, size_t link, bytes_t id);
/*  Returns true if a node has named another cluster than that of cluster_check_expect. One that
 *  names none may be a member that starts. */
bool cluster_check_met_stranger (const cw_client_t *client);

/*  Greets a given node if its connection has yet to name our cluster. */
void cluster_check_greet (const cw_client_t *client, struct link *link);
/*  Records the reply to the link's own `status`. */
void cluster_check_take_status (const cw_client_t *client, struct link *link,
                                const status_reply_t *status);
/*  Tells the health of the first `count` links who is a stranger, and begins or advances a check
 *  among them. Returns true while one goes on. */
bool cluster_check_tend (cw_client_t *client, size_t count, uint64_t now_ms);
/*  Returns true if the link's connection has named our cluster. */
bool cluster_check_is_ours (const cw_client_t *client, const struct link *link);
/*  Returns true if the link's connection may carry a request. */
bool cluster_check_admits (const cw_client_t *client, const struct link *link);
/*  Returns true if the link leads to a stranger. While an answer is awaited, a link is neither
 *  admitted nor rejected. */
bool cluster_check_rejects (const cw_client_t *client, const struct link *link);
/*  Says why the link is rejected. A client that expects a cluster asks again in its next try. */
void cluster_check_refuse (const cw_client_t *client, struct link *link,
                           char message[CALL_MESSAGE_CHARS]);

#endif
