/*  failed_handshakes.h - finds the address of connections whose CURVE handshake fails.
 *
 *  A handshake fails if the client has no certificate, or takes this node for another one. libzmq
 *  does not ask the ZAP handler about these. Its notices name only a descriptor, which is closed by
 *  then. So the addresses of the newest connections are kept until their handshakes end.
 *
 *  A client without CURVE may hang up within its greeting. Any other connection that just ends,
 *  such as a TCP probe, was not refused.
 *
 *  Each failure is sent to zap.c, which logs it. Nodes that try the keys of other nodes
 *  (peer_sockets.h) fail many times. From nodes, only connections without CURVE are therefore
 *  reported.
 */
#ifndef CARTWHEEL_FAILED_HANDSHAKES_H
#define CARTWHEEL_FAILED_HANDSHAKES_H

#include "socket.h"

typedef struct failed_handshakes failed_handshakes_t;

/*  The notices of libzmq that failed_handshakes_notice needs. */
#define FAILED_HANDSHAKES_EVENTS                                \
    (ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | \
     ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL | ZMQ_EVENT_DISCONNECTED)

/*  For the socket with CURVE that is bound at `listen`. */
failed_handshakes_t *failed_handshakes_new (listen_t listen);
void failed_handshakes_destroy (failed_handshakes_t **self_p);
void failed_handshakes_notice (failed_handshakes_t *self, int event, uint32_t value);

#endif
