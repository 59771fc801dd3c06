/*  node_order.h - chooses the node that a call tries first, and the node that it tries next.
 *
 *  Nodes that the call has not tried come first, and among them nodes without a recent failure.
 *  Ties go to the client's region, then nodes that are not shunned as slow (outlier.h), then the
 *  key's homes (direct_routing.h), then the nodes of cw_new. Silent nodes (silence.h) come after
 *  all others. The client's region is that of the first node of cw_new that has named one.
 *
 *  A failed node is avoided for half a second, doubling with each failure up to 16 s. A reply ends
 *  the backoff. If no other node is left, an avoided node is still tried. In place of a slow node,
 *  one that has not failed since its last reply is preferred.
 */
#ifndef CARTWHEEL_NODE_ORDER_H
#define CARTWHEEL_NODE_ORDER_H

#include "client/client.h"

typedef struct {
    size_t links, nodes; /* link i leads to node i % nodes */
    size_t first;        /* among equal links, the next one from here is chosen */
    uint64_t asked;      /* has the bit of each node that the call has tried */
    bool connects;       /* a link without a connection is as good as one with it */
} node_choice_t;

/*  Returns the node's bit in `asked`. Beyond 64 nodes, those that share a bit count as one. */
uint64_t node_order_bit (size_t node);
/*  Returns the link for a try. */
size_t node_order_choose (const cw_client_t *client, node_choice_t choice, uint64_t now_ms);

/*  Whether the node has failed recently. */
bool node_order_is_avoided (const cw_client_t *client, size_t node, uint64_t now_ms);

/*  Whether the client may stay with the node: it has named the same region as the first node of
 *  cw_new, or neither has named one. */
bool node_order_is_local (const cw_client_t *client, size_t node);

/*  Makes the client avoid the node for a while, without logging or counting a failover. */
void node_order_avoid (link_t *link, uint64_t now_ms);
/*  Records and logs a failure: no connection, no reply, or one that sends the client elsewhere. */
void node_order_failed (cw_client_t *client, size_t node, const char *reason, uint64_t now_ms);
/*  Records a reply, with the region that it names, if any. The node becomes the current one,
 *  unless that is merely shunned. So the client returns there by itself. */
void node_order_served (cw_client_t *client, size_t node, bytes_t region);
/*  Records the time of a small reply, and compares it with the given nodes of that region. */
void node_order_timed (cw_client_t *client, size_t node, unsigned class, uint32_t took_ms,
                       uint64_t now_ms);

#endif
