/*  usual_node.h - a gateway chooses the given node that it asks first, so that gateways with the
 *  same list spread over it.
 *
 *  It takes a node of its own machine, or else any, at random. Only nodes of the client's ring
 *  count, and that ring has the homes of the first node's region (homes.h). It chooses once,
 *  because requests that stay together fill their bundles. No request waits for the choice.
 */
#ifndef CARTWHEEL_CLIENT_USUAL_NODE_H
#define CARTWHEEL_CLIENT_USUAL_NODE_H

#include "client.h"

/*  Call it after each reply to a bulk request. It greets the given nodes, and changes
 *  `client->current` when they have answered, or have had their time. */
void usual_node_choose (cw_client_t *client, uint64_t now_ms);

#endif
