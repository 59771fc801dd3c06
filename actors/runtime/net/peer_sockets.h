/*  peer_sockets.h - connections to the ROUTERs of other nodes: one DEALER for each endpoint.
 *
 *  A frame to a peer that is not connected is lost at once, so a dead peer costs nothing. Only the
 *  first connection has frames wait for it, a second at most. Other nodes name endpoints too, so
 *  sockets that no member needs are few: the one that was idle longest is closed.
 *
 *  libzmq gets addresses alone. If a host name has several, they are tried in turn, and the
 *  connection follows its name. libzmq makes a lost connection again. If it has given up, the next
 *  frame does.
 *
 *  With CURVE, the side that connects needs the other node's public key. A member's key is known.
 *  For a seed, gossip tries the keys of all nodes. A wrong one costs some ms (README.md).
 */
#ifndef CARTWHEEL_PEER_SOCKETS_H
#define CARTWHEEL_PEER_SOCKETS_H

#include "messages/codec.h"
#include "messages/resolver.h"
#include "send_window.h"
#include "socket.h"

typedef struct peer_sockets peer_sockets_t;
typedef struct peer_socket peer_socket_t;

typedef struct {
    uint64_t message_bytes; /* the largest ZeroMQ message that may come back */
    size_t fragment_bytes;  /* a larger frame travels in fragments */
    uint32_t frames;        /* that wait in each queue */
    size_t spare;           /* sockets beside those that are kept */
    send_window_t *whole;   /* of all peers; must outlive the sockets */
    const curve_t *curve;   /* NULL: in the clear */
    resolver_t *resolver;   /* must outlive the sockets; NULL: host names cannot be reached */
    bool tries_keys;        /* with CURVE */
} peer_sockets_options_t;

peer_sockets_t *peer_sockets_new (peer_sockets_options_t options);
void peer_sockets_destroy (peer_sockets_t **self_p);

/*  With CURVE: replaces the keys to try, which are sorted (messages/key_list.h). With certificates,
 *  no socket stays connected to another key. Returns true if one of the previous keys is gone. */
bool peer_sockets_trust (peer_sockets_t *self, const public_key_list_t *keys);

/*  Takes the keys of a new secret. With `both`, connections with the former keys stay, and a failed
 *  handshake is repeated with the other keys. */
void peer_sockets_rekey (peer_sockets_t *self, const curve_t *curve, bool both);

/*  So many frames may wait for a first connection; 1 at the start. One more replaces the oldest.
 *  A queue of 1 takes no frame above 1 MB. All queues together hold LIMIT_PEER_BYTES at most. */
void peer_sockets_queue (peer_sockets_t *self, size_t frames);

/*  The socket for `endpoint`, opened if there is none. With CURVE, `key` is the node's, or empty if
 *  it is not known. With `keep`, the socket is valid until peer_sockets_renew, else until the next
 *  peer_sockets_get. NULL if `endpoint` is no tcp://HOST:PORT, there is no key, or no file
 *  descriptor is left. */
peer_socket_t *peer_sockets_get (peer_sockets_t *self, bytes_t endpoint, bytes_t key, bool keep);

/*  These three say which sockets are needed. After peer_sockets_renew, none is. peer_sockets_keep
 *  adds the one for an endpoint and key. peer_sockets_prune closes all others but `spare`. */
void peer_sockets_renew (peer_sockets_t *self);
void peer_sockets_keep (peer_sockets_t *self, bytes_t endpoint, bytes_t key);
void peer_sockets_prune (peer_sockets_t *self);

/*  Closes the connections that had nothing to send for `idle_us`, because each takes about 85 KB at
 *  both ends. The next frame opens a new one, and waits for it as for the first. Pointers stay
 *  valid. */
void peer_sockets_suspend (peer_sockets_t *self, uint64_t idle_us);

/*  Sends the frame as fragments_send does, or keeps it for the first connection. Never waits. 0, or
 *  -1 if a frame is lost: this one, for example because the peer's window is full, or one that
 *  waited. */
int peer_socket_send (peer_socket_t *self, bytes_t *frame);
/*  Returns false while frames wait for the first connection. */
bool peer_socket_was_connected (const peer_socket_t *self);

/*  Connects to endpoints whose host names had no address before, if they have one. To be called
 *  before each wait. The wait must end at the time that is returned; UINT64_MAX: at any time. */
uint64_t peer_sockets_look (peer_sockets_t *self);

/*  Whether the items of the last peer_sockets_items are outdated. */
bool peer_sockets_changed (const peer_sockets_t *self);
size_t peer_sockets_count (const peer_sockets_t *self);
/*  Fills peer_sockets_count items of a poll, and as many `watches`. Returns whether a key is being
 *  tried: only then do the watches need a poll. */
bool peer_sockets_items (peer_sockets_t *self, zmq_pollitem_t *items, zmq_pollitem_t *watches);
/*  Marks in the same items which sockets were written since the last call. */
void peer_sockets_note_used (peer_sockets_t *self, zmq_pollitem_t *items);
/*  To be called if the i-th watch is readable: the key was right, or the next one is tried. */
void peer_sockets_notice (peer_sockets_t *self, size_t i);
/*  Closes the socket of the i-th item for a while, because a message of several parts has begun. No
 *  node sends one. If the connection broke while the rest was read, libzmq would abort. */
void peer_sockets_reject (peer_sockets_t *self, size_t i);
/*  To be called if the socket of the i-th item has room: sends the frames that wait for it. 0, or
 *  -1 if one is lost. */
int peer_sockets_connected (peer_sockets_t *self, size_t i);

#endif
