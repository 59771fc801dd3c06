/*  node_order.h - chooses the node that a call tries first, and the node that it tries next.
 *
 *  Nodes that the call has not tried come first, and among them nodes without a recent failure.
 *  Ties go to the client's region, then the key's homes (homes.h), then the nodes of cw_new.
 *  The client's region is that of the first node of cw_new that has named one.
 *
 *  A failed node is avoided for half a second, doubling with each failure up to 16 s. A reply ends
 *  the backoff. If no other node is left, an avoided node is still tried.
 */
#ifndef CARTWHEEL_NODE_ORDER_H
#define CARTWHEEL_NODE_ORDER_H

#include "call.h"

/*  Returns the node of cw_new that replied last, unless it is avoided or far. */
size_t node_order_first (const cw_client_t *client, uint64_t now_ms);
/*  Returns the node to try after `from`, or `from` itself if the call may use no other. */
size_t node_order_next (const cw_client_t *client, size_t from, uint64_t now_ms);

/*  Whether the node has failed recently. */
bool node_order_is_avoided (const cw_client_t *client, size_t node, uint64_t now_ms);

/*  Whether the node is known to be outside the client's region. */
bool node_order_is_far (const cw_client_t *client, size_t node);
/*  Whether the client may stay with the node: it has named the same region as the first node of
 *  cw_new, or neither has named one. */
bool node_order_is_local (const cw_client_t *client, size_t node);

/*  Records that the current call tries the node. */
void node_order_tried (cw_client_t *client, size_t node);
/*  Records a failure: no connection, no reply, or a reply that sends the client elsewhere. */
void node_order_failed (cw_client_t *client, size_t node, uint64_t now_ms);
/*  Reports a node's failure to the program's log callback. */
void node_order_log (const cw_client_t *client, size_t node, const char *reason);
/*  Both, for one of many tries in flight. Those that fail together count as one failure. */
void node_order_avoid (cw_client_t *client, size_t node, const char *reason, uint64_t now_ms);
/*  Records a reply, with the region that it names, if any. */
void node_order_served (cw_client_t *client, size_t node, bytes_t region);

#endif
