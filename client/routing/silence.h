/*  silence.h - tells a frozen node from a slow one.
 *
 *  A node answers a `ping` without its disk or its peers. So if a try waits and its connection is
 *  quiet, the client pings the node. A node that sends nothing at all for the link's *patience* is
 *  *silent*, and so is one that accepts no connection. The client pings its other nodes at the same
 *  time, so that several frozen nodes cost one wait.
 *
 *  All clients of a gateway share the list of silent nodes. They keep pinging those nodes. An
 *  answer or a new connection ends the silence. Other clients have no list: the node's tries end,
 *  and that counts as any other failure (node_order.h).
 */
#ifndef CARTWHEEL_CLIENT_SILENCE_H
#define CARTWHEEL_CLIENT_SILENCE_H

#include <stdatomic.h>

#include "client/client.h"

#define SILENCE_NODES_COUNT 1024u

/*  The digests of silent endpoints, for several threads. Zeroed: none. If two digests need the same
 *  place, the later one stays. */
typedef struct silence {
    _Atomic uint64_t nodes[SILENCE_NODES_COUNT];
    atomic_bool is_checked; /* One of the clients has an event loop, where it can wait for nodes. */
} silence_t;

/*  Returns true if the node to which the link leads is on the list. */
bool silence_holds (const cw_client_t *client, const link_t *link);
/*  Returns true if most nodes behind the first `count` links are silent. A node counts once, and is
 *  silent if all its links are: those to its spare port, and to the shards that the ring names. */
bool silence_holds_most (const cw_client_t *client, size_t count);
/*  Returns true if the link's node is silent, and another client will notice its return. A blocking
 *  call then need not wait for a connection to it. */
bool silence_is_checked (const cw_client_t *client, const link_t *link);
/*  Records that the link's node is silent. */
void silence_note (cw_client_t *client, link_t *link);

/*  Records the reply to a try, which ends a silence. */
void silence_take_reply (cw_client_t *client, link_t *link, uint64_t now_ms);
/*  Records any message, or the end of a handshake. It may have arrived long ago, between two
 *  blocking calls. So it ends a silence only if no other client checks the node. */
void silence_take_message (cw_client_t *client, link_t *link, uint64_t now_ms);
/*  Call it when no whole message is left. Part of a large reply may have come, before any pong. */
void silence_take_bytes (link_t *link, uint64_t now_ms);

/*  A link's oldest try. */
typedef struct {
    uint64_t began_ms;  /* when it began to wait for the node; UINT64_MAX: there is none */
    uint32_t silent_ms; /* of its patience.h. A gateway's list goes by the client's time-out. */
} silence_wait_t;

/*  Returns when the link is due for silence_watch. */
uint64_t silence_due_ms (const cw_client_t *client, const link_t *link, silence_wait_t wait);
/*  Pings the link's node, or finds it silent, if that is due. The link must have been read since
 *  `now_ms`. The first `watched` links of the client are pinged with it. Returns true if it has
 *  just found the node silent. */
bool silence_watch (cw_client_t *client, link_t *link, silence_wait_t wait, size_t watched,
                    uint64_t now_ms);
/*  Pings and reads the silent given nodes, unless another client checks them. No try may be in
 *  flight. */
void silence_catch_up (cw_client_t *client, uint64_t now_ms);

#endif
