/*  silence.h - lets a gateway tell a frozen node from a slow one, and avoid it until it answers.
 *
 *  A node answers a `ping` without its disk or its peers. So if a try waits and its connection is
 *  quiet, the client pings the node. A node that sends nothing at all for the link's *patience* is
 *  *silent*, and so is one that accepts no connection. The client pings its other nodes at the same
 *  time, so that several frozen nodes cost one wait.
 *
 *  All clients of a gateway share the list of silent nodes. They keep pinging those nodes. An
 *  answer or a new connection ends the silence. Other clients have no list, and send no pings.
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

/*  Returns true if the node to which the link leads is silent. */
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
void silence_take_reply (cw_client_t *client, link_t *link, uint64_t took_ms, uint64_t now_ms);
/*  Records any message, or the end of a handshake. It may have arrived long ago, between two
 *  blocking calls. So it ends a silence only if no other client checks the node. */
void silence_take_message (cw_client_t *client, link_t *link, uint64_t now_ms);
/*  Records that bytes have come. They may be part of a large reply, behind which a ping waits. */
void silence_hear (link_t *link, uint64_t now_ms);

/*  Returns a time limit that the node's recent replies have met with ease. It is at least the
 *  link's patience, so a node that lets it pass without a word is silent by then. */
uint32_t silence_brief_ms (const cw_client_t *client, const link_t *link, uint64_t now_ms);

/*  Returns when the link is due for silence_watch. Its oldest try began at `began_ms`, which is
 *  UINT64_MAX if it has none. */
uint64_t silence_due_ms (const cw_client_t *client, const link_t *link, uint64_t began_ms);
/*  Pings the link's node, or finds it silent, if that is due. The link must have been read since
 *  `now_ms`. The first `watched` links of the client are pinged with it. */
void silence_watch (cw_client_t *client, link_t *link, uint64_t began_ms, size_t watched,
                    uint64_t now_ms);
/*  Pings and reads the silent given nodes, unless another client checks them. No try may be in
 *  flight. */
void silence_catch_up (cw_client_t *client, uint64_t now_ms);

#endif
