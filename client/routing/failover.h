/*  failover.h - keeps a client's one list of nodes: the given ones, then the learned members.
 *
 *  Each member of the directory has a link, which stays closed until node_order.h may need it. The
 *  client then *searches*: it connects to two members at a time, until one has answered `status`
 *  with our cluster's id. So no try waits for a member that is out of reach while a given node
 *  could serve it. docs/reference/failover.md has the rules. No function blocks.
 */
#ifndef CARTWHEEL_CLIENT_FAILOVER_H
#define CARTWHEEL_CLIENT_FAILOVER_H

#include "client/call.h"

struct link;

constexpr uint64_t FAILOVER_CONNECT_MS = 250; /* Then the search goes on to further members. */

/*  Returns false if the request is about the node that gets it. */
bool failover_is_for_any_member (const request_t *request);
/*  Returns true if the client knows members, and one of them may get this request. */
bool failover_suits (const cw_client_t *client, const request_t *request);

/*  Asks the link's node for the members, if that is due. */
void failover_learn (cw_client_t *client, struct link *link, uint64_t now_ms);
/*  Lets the search run for FAILOVER_CONNECT_MS, although a given node responds. */
void failover_search (cw_client_t *client, uint64_t now_ms);
/*  Does the work that no try waits for: the list, health checks, the search and the cluster check.
 *  It uses the first `limit` links. It may add links and move them all, but each keeps its index.
 *  The caller reads the links. Returns true if it wants another call within some ms. */
bool failover_tend (cw_client_t *client, size_t limit, uint64_t now_ms);
/*  Returns true if failover_tend awaits an answer on this link, which nobody has polled. */
bool failover_awaits (cw_client_t *client, size_t index, uint64_t now_ms);
/*  Reads those links and calls failover_tend, for a client without jobs. With `doubts`, a cluster
 *  check begins when it is due: the caller has met a stranger on a connection of its own. */
void failover_tend_idle (cw_client_t *client, size_t limit, bool doubts);

#endif
