/*  direct_routing.h - direct routing (Dynamo 6.4): a call starts at one of its key's homes.
 *
 *  No request waits for routing. The client requests the ring after an answered call, on the same
 *  connection, and reads the reply during the next call. It connects to a home when a key of
 *  that home is used. Until the connection is up, or if the table is wrong, node_order.h chooses
 *  the node: any node serves any key.
 *
 *  Replies do not announce ring changes. The table is refreshed by age, as in Dynamo, and sooner
 *  after a failure. Each early refresh that finds no change doubles the next delay, up to the age.
 *
 *  An address of the ring may lead to another cluster by now. So a node that was not given must
 *  name the ring's cluster id in a greeting, on each connection.
 */
#ifndef CARTWHEEL_DIRECT_ROUTING_H
#define CARTWHEEL_DIRECT_ROUTING_H

#include "client/client.h"
#include "routing_table.h"

typedef struct direct_routing {
    routing_table_t route;
    bool asked;            /* a ring request is pending */
    size_t asked_link;     /* the link of the last ring request */
    uint64_t asked_ms;     /* time of the last ring request */
    uint64_t due_ms;       /* time of the next ring request */
    bool doubted;          /* A node has failed since the last ring request. */
    uint64_t early_due_ms; /* replaces `due_ms` while `doubted` holds */
    unsigned doublings;    /* of the delay of a refresh after a failure */
    uint64_t confirmed_ms; /* when a node last confirmed this ring */
} direct_routing_t;

/*  The client keeps the links that were added. */
void direct_routing_destroy (direct_routing_t **self_p);

/*  Returns the home to try first, or `otherwise` if no home is connected and healthy. `homes` gets
 *  the node_order_bit of each home. */
size_t direct_routing_first (cw_client_t *client, bytes_t key, bool write, size_t otherwise,
                             uint64_t *homes, uint64_t now_ms);
/*  Adopts a ring that has arrived, if any. Links keep their indexes, but a closed one that was not
 *  given may pass to a new node. */
void direct_routing_take (cw_client_t *client);
/*  Returns true if the link is connected to a node of the ring's cluster. If the node has yet to
 *  show that, a greeting is sent. */
bool direct_routing_admits (const cw_client_t *client, link_t *link);
/*  Opens the node's link if it is closed. Returns -1 if there are too many connections. */
int direct_routing_open (cw_client_t *client, size_t node, uint64_t now_ms);
/*  Records the latency of a reply. */
void direct_routing_served (cw_client_t *client, size_t node, bool write, uint64_t took_us);
/*  Records a node's failure, which may mean that the ring has changed. */
void direct_routing_doubt (cw_client_t *client);
/*  Ends a call: requests the ring from the node if a refresh is due. */
void direct_routing_ask (cw_client_t *client, size_t node, uint64_t now_ms);

#endif
