/*  usual_node.h - a gateway chooses the given node that it asks first, so that gateways with the
 *  same list spread over it.
 *
 *  It takes a node of its own machine, or else any, at random. Only nodes of the client's ring
 *  count, and that ring has the homes of the first node's region (direct_routing.h). It chooses
 *  once, because requests that stay together fill their bundles. No request waits for the choice.
 *
 *  After a failure the gateway moves on. It returns once the node is ready again, or a rolling
 *  restart would leave all gateways on one node. Without discovery, the usual node is the first.
 */
#ifndef CARTWHEEL_CLIENT_USUAL_NODE_H
#define CARTWHEEL_CLIENT_USUAL_NODE_H

#include "client/call.h"

/*  Call it after each reply to a bulk request. It greets the given nodes, and changes
 *  `client->current` when they have answered, or have had their time, and to return. */
void usual_node_choose (cw_client_t *client, uint64_t now_ms);
/*  Moves a gateway from its current node, which is slow, to the next one of its region that has not
 *  failed. It moves once a second at most. */
void usual_node_leave (cw_client_t *client, uint64_t now_ms);

#endif
