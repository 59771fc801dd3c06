/*  transport.h - carries the messages of an actor to and from (node, actor).
 *
 *      to an actor of this node      a batch of pointers over inproc, in one frame (mailbox.h)
 *      to replica or gossip there    a DEALER, to the ROUTER that this actor binds (peer_sockets.h)
 *      to any other actor there      our ROUTER, to the connection of that actor's newest frame
 *      to gossip at an endpoint      the DEALER that a member with this endpoint has
 *      back to a node that greets    our ROUTER, to the connection of that greeting
 *
 *  Nothing waits. Without room or a connection, a message is lost and counted. Ring snapshots that
 *  pass through the actor name the members. The head of a frame is checked before its record is
 *  decoded. If it comes from another cluster or a non-member, it is refused, except by gossip. If
 *  its type does not travel, or it is damaged, it is refused too. While the node knows no cluster,
 *  it refuses all senders, and counts none as a stranger.
 */
#ifndef CARTWHEEL_TRANSPORT_H
#define CARTWHEEL_TRANSPORT_H

#include "messages/message.h"
#include "connection_limit.h"
#include "drop_counters.h"
#include "messages/resolver.h"
#include "mailbox.h"
#include "socket.h"

typedef struct {
    const prefix_t *prefix;
    role_id_t role;
    uint64_t nonce;       /* of the process, in the head of each frame; not 0 */
    listen_t peers;       /* the ROUTER for other nodes; without an endpoint there is none */
    const curve_t *curve; /* NULL: connections are in the clear */
    resolver_t *resolver; /* must outlive the transport; NULL: host names cannot be reached */
    /* Connects to each member's replica (gossip: its gossip) in advance. In a large cluster
     * connections are opened on demand instead, and closed when they are idle. */
    bool eager;
    drop_counters_t *drops; /* the caller's; must outlive the transport */
    uint64_t memory_bytes;  /* as in setup_t */
} transport_options_t;

typedef struct transport transport_t;

/*  NULL if the ROUTER cannot be bound, with the sentence in `why`. */
transport_t *transport_new (const transport_options_t *options, char *why);
void transport_destroy (transport_t **self_p);

/*  The limit of the ROUTER for other nodes, or NULL. */
connection_limit_t *transport_limit (transport_t *self);

/*  Takes this node's id, and the members with their endpoints, from a ring snapshot. */
void transport_learn (transport_t *self, const snapshot_t *snapshot);

/*  In a large cluster, closes the connections that have been idle. Call it about once a second. */
void transport_close_idle (transport_t *self);

/*  Takes the keys of all nodes that have certificates. An unknown endpoint has one of these. A
 *  node whose key is gone loses its connections. The result is as in transport_rekey. */
int transport_trust (transport_t *self, const allowed_keys_t *allowed_keys, char *why);

/*  Gives the sockets the keys of the keyring's stage. Returns 0, or -1 with a sentence in `why` if
 *  the ROUTER cannot be bound again. */
int transport_rekey (transport_t *self, const keyring_t *keyring, char *why);

/*  Takes the message, and makes this actor its sender. It leaves with the next transport_flush at
 *  the latest. Messages to one address keep their order. */
void transport_send (transport_t *self, address_t to, message_t **message_p);
/*  Works like transport_send, to the gossip at an endpoint, whichever node that is. */
void transport_send_endpoint (transport_t *self, bytes_t endpoint, message_t **message_p);
/*  Works like transport_send, over the connection of the last `greet`. */
void transport_send_back (transport_t *self, message_t **message_p);
/*  Sends all that waits; only that for other nodes. */
void transport_flush (transport_t *self);
void transport_flush_peers (transport_t *self);

/*  The items to poll (poll.h) before the next transport_next. The first TRANSPORT_SPARE are the
 *  caller's. Valid until the next call. */
#define TRANSPORT_SPARE 4
zmq_pollitem_t *transport_items (transport_t *self, size_t *count);
/*  To be called right after that poll: input_drained, if the ROUTER has nothing. */
void transport_report_idle_port (const transport_t *self);
/*  When that poll must end, in the time of host_now_us; UINT64_MAX: at any time. */
uint64_t transport_wake_us (const transport_t *self);

/*  The next message of the sockets that are ready, which the caller owns. NULL: poll again. Each
 *  socket gives LIMIT_DRAIN_MESSAGES at most, and the rest of one batch or bundle. */
message_t *transport_next (transport_t *self);

#endif
