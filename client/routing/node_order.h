/*  node_order.h - chooses the node for a try, among the given nodes and the learned members.
 *
 *  `rank_t` in node_order.c is the order, and tests/client/cases.json has examples. A learned
 *  member is a candidate only while all given nodes are ejected or worse (node_health.h), or after
 *  they have refused the call as `unavailable`. If no better node is left, a failed one is still
 *  tried.
 *
 *  The client's region is that of the first given node that has named one.
 */
#ifndef CARTWHEEL_NODE_ORDER_H
#define CARTWHEEL_NODE_ORDER_H

#include "client/call.h"

struct dispatch;
struct link;

typedef struct {
    size_t link_count, node_count; /* Link i below `link_count` leads to node i % node_count. */
    size_t members_end;            /* The learned members below this link may serve the request. */
    size_t first;                  /* Among equal links, the next one from here is chosen. */
    uint64_t asked;                /* has the bit of each node that the call has tried */
    uint64_t homes;                /* has the bit of each node that direct_routing.h prefers */
    uint64_t after_id; /* Unless it is 0, another node must have answered a later request. */
    bool connects;     /* A link without a connection is as good as one with it. */
    bool spills;       /* The given nodes have refused, so learned members may serve. */
} node_choice_t;

/*  Returns the bit in `asked` of the link's node. Beyond 64 nodes, those with one bit count as
 *  one. */
uint64_t node_order_bit (node_choice_t choice, size_t link);
/*  Returns the link for a try. */
size_t node_order_choose (const cw_client_t *client, node_choice_t choice, uint64_t now_ms);
/*  Returns true if a try need not wait at `link`: another candidate is not in `asked`, responds,
 *  and is given or ready. */
bool node_order_has_other (const cw_client_t *client, node_choice_t choice, size_t link,
                           uint64_t now_ms);
/*  Returns true if all given nodes are ejected or worse. */
bool node_order_needs_members (const cw_client_t *client, uint64_t now_ms);

/*  Whether the client may stay with the node: it has named the same region as the first node of
 *  cw_new, or neither has named one. */
bool node_order_is_local (const cw_client_t *client, size_t node);
/*  Whether the link leads to a token's spare port, which is closed while the secret stays. */
bool node_order_is_unused_spare (const cw_client_t *client, size_t node);

/*  Counts and logs that calls leave a node, because of this job. */
void node_order_report (cw_client_t *client, struct dispatch *job, const struct link *link,
                        const char *reason);
/*  Records a success, with the region that it names, if any. A given node becomes the current one,
 *  unless that is merely slow. So the client returns there by itself. */
void node_order_served (cw_client_t *client, size_t node, bytes_t region);
/*  Records the time of a small reply. Returns true if that makes the node slow in its region. */
bool node_order_timed (cw_client_t *client, size_t node, unsigned class, uint32_t took_ms,
                       uint64_t now_ms);

typedef enum {
    NODES_ALL_REFUSE,   /* Each node refuses the connection, or is of another cluster. */
    NODES_ALL_SILENT,   /* Each node that does not refuse is unresponsive. */
    NODES_ONE_RESPONDS, /* or has not been found unresponsive yet */
} node_reach_t;
/*  Judges the given nodes, and the other nodes to which the client has a connection. */
node_reach_t node_order_reach (const cw_client_t *client);

#endif
